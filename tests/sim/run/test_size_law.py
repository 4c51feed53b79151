"""The law of internal sizes: making all of them at least 16 times larger moves no row of the scorecard.

A row may move by 5 % plus the noise between seeds. A few scenarios are excused, because their result names the limit.
"""
import math
import os
import random
import statistics

import pytest
from sweeps import measured

SCENARIOS, MESSAGES_MOST = (60, 40000) if os.environ.get("FULL_SIZE") else (6, 6000)
EXCUSED_SHARE = 0.05
SEEDS = 5  # if the first seed differs

# `fetch` is not among them. Like `prefetch`, it is a setting of real consumers, and decides which records they still have after a loss.
LARGE_SIZES = {"operations": 1 << 21, "window": 1 << 18, "log-slack": "1GiB", "dead-letters": 512, "forwarded": 65535, "raft-window": 65535}

# By the path of each row: a difference that is too small to matter, such as one message.
ROWS = {"messages.lost_total": 1, "messages.dropped": 1, "messages.duplicated": 1, "messages.failed": 1, "messages.pending": 1,
        "messages.backlog": 1, "availability.publish.uptime": 0, "availability.delivery.uptime": 0, "outage.publish.longest": 0,
        "outage.processing": 0, "latency.confirm.p50": 0, "latency.confirm.p99": 0, "latency.completion.p50": 0,
        "latency.completion.p99": 0, "throughput.consumed": 0, "cost.frames_per_message": 0}


def time(seconds):
    return f"{max(round(seconds * 1e6), 1)}us"


def log_uniform(chance, low, high):
    return math.exp(chance.uniform(math.log(low), math.log(high)))


def random_queue(chance):
    asynchronous = {"replication": "passive", "confirm-after": "primary"}
    queue = chance.choice([
        {}, {"replication": "passive"}, {"replication": "quorum"}, {"replication": "active"}, asynchronous,
        {**asynchronous, "ship": {chance.choice(["every", "delay"]): time(log_uniform(chance, 0.05, 10))}},
        {"kind": "log", "replication": "passive", "partitions": chance.choice([1, 3])},
    ])
    return {**queue, "fsync": chance.choice(["each", "each", "never", {"group": "20ms"}, {"background": "2m"}])}


def random_faults(chance, duration, queue):
    at, length = time(duration * chance.uniform(0.3, 0.8)), time(log_uniform(chance, 0.5, 60))
    node = chance.choice(["n1", "n3"]) if "replication" in queue else "n1"
    return chance.choice([
        [], [{"at": at, "power-off": "all", "restart": length}], [{"at": at, "power-off": "all", "restart": length}],
        [{"at": at, "power-off": node, "restart": length}], [{"at": at, "kill": node, "restart": length}],
        [{"at": at, "pause": node, "for": length}], [{"at": at, "isolate": node, "for": length}],
        [{"at": at, "kill": "consumer c", "restart": length}],
    ])


def random_scenario(number):
    """The load phase is shorter at high rates, so a long outage there continues into the drain."""
    chance = random.Random(number)
    rate = log_uniform(chance, 10, 50000)
    duration = min(chance.uniform(10, 120), MESSAGES_MOST / rate)
    queue, workers = random_queue(chance), chance.choice([1, 3])
    consumer = {"queue": "q", "count": workers, "service": time(workers / rate * chance.choice([0.1, 0.5, 1.5]))}
    producer = {"queue": "q", "count": 2, "rate": f"{rate / 2:.2f}/s", "max-in-flight": chance.choice([1000, "unlimited"])}
    if queue.get("kind") != "log":
        consumer["prefetch"] = chance.choice([100, 5000])
    if queue.get("replication") == "active":
        consumer["dedupe"] = {}
    return {"duration": time(duration), "drain": {"for": "75s", "heal": "none"}, "cluster": {"nodes": 3, "cpu": "2us"},
            "network": {"latency": chance.choice(["50us", "1ms", "10ms", "80ms"])}, "queues": {"q": queue},
            "producers": {"p": producer}, "consumers": {"c": consumer}, "faults": random_faults(chance, duration, queue)}


def differs(usual, large, negligible):
    if len(usual) != len(large) or not usual:
        return bool(usual) != bool(large)
    noise = 2 * sum(statistics.stdev(values) / math.sqrt(len(values)) for values in (usual, large)) if len(usual) > 1 else 0
    one, other = statistics.mean(usual), statistics.mean(large)
    return abs(one - other) > max(0.05 * max(one, other), negligible) + noise


def moved_rows(crashq, scenario, options):
    """Returns the rows that differ with large sizes, and whether the output with the usual sizes names a limit."""
    enlarged = {**scenario, "cluster": {**scenario["cluster"], "sizes": LARGE_SIZES}}
    for runs in (1, SEEDS):
        usual, printed = measured(crashq, scenario, *options, runs=runs)
        limits = [limit.get("key") for limit in crashq.result("result")["points"][0].get("limits", [])]
        large, _ = measured(crashq, enlarged, runs=runs)
        moved = {row: (usual[row], large[row]) for row, negligible in ROWS.items() if differs(usual[row], large[row], negligible)}
        if not moved:
            break
    # A full TCP buffer holds frames back. The summary has no note for that, because it changes no outage or latency.
    only_traffic = list(moved) == ["cost.frames_per_message"] and "cluster.sizes.window" in limits
    return moved, only_traffic or "note     'cluster.sizes." in printed or "the simulator's limit" in printed


EXCUSED = []


@pytest.mark.parametrize("number", range(SCENARIOS))
def test_larger_sizes_move_no_row(crashq, number):
    scenario = random_scenario(number)
    moved, named = moved_rows(crashq, scenario, [])
    if moved and named:
        EXCUSED.append(number)
        assert len(EXCUSED) <= max(EXCUSED_SHARE * SCENARIOS, 1), f"too many scenarios are excused: {EXCUSED}"
    else:
        assert not moved, scenario


@pytest.mark.full_size
def test_the_law_fails_with_fixed_sizes(crashq):
    small = ["--set", "cluster.sizes={operations: 4096, window: 256, log-slack: 64KiB}"]
    assert any(moved_rows(crashq, random_scenario(number), small)[0] for number in range(SCENARIOS))
