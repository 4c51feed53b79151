"""The usual questions of a newcomer, in questions/, and the laws of the measures that answer them."""
import csv
import json
import os
import pathlib
import random
import re

import pytest

QUESTIONS = pathlib.Path(__file__).parent / "questions"
SEEDS = range(60 if os.environ.get("FULL_SIZE") else 2)
PASS, FAIL, UNSURE = 0, 1, 3
ANY_VERDICT = (PASS, FAIL, UNSURE)
FAST_DETECTORS = {"detector": {"timeout": "300ms"}, "client-detector": {"timeout": "300ms"}}


def run(crashq, scenario, *options, status=ANY_VERDICT, command="run"):
    """`scenario` is the name of a question, or a mapping."""
    path = QUESTIONS / f"{scenario}.yaml" if isinstance(scenario, str) else crashq.write("s.yaml", scenario)
    return json.loads(crashq(command, path, "--json", "--quiet", "--force", *options, status=status).stdout)


def by_seed(crashq, measure):
    """The values in the runs.csv of the last result."""
    with open(crashq.directory / "out/latest/runs.csv") as rows:
        return {int(it["seed"]): float(it["value"]) for it in csv.DictReader(rows) if it["measure"] == measure}


def system(queue=None, producer=None, consumer=None, **keys):
    return {"duration": "10s", "queues": {"q": queue or {}}, "producers": {"p": {"queue": "q", "every": "10ms"} | (producer or {})},
            "consumers": {"c": {"queue": "q"} | (consumer or {})}} | keys


# Every 100th of 1000 messages is dead-lettered.
POISONED = system({"dead-letter": {"queue": "dead"}}, {"messages": 1000}, {"reject": {"poison-every": 100, "requeue": False}}, duration="11s")
POISONED["queues"]["dead"] = {}


# ---- percentages


def test_the_share_of_dead_letters(crashq):
    result = run(crashq, "dead-letter-share", status=PASS)
    assert result["expectations"][0]["limit"] == result["messages"]["attempted"] // 1000
    run(crashq, "dead-letter-share", "--set=consumers.worker.job-retry.attempts=2", status=FAIL)  # 5 % of 5 % is 0.25 %


def test_the_share_of_jobs_that_outlast_a_visibility_timeout(crashq):
    run(crashq, "visibility-timeout", status=FAIL)
    run(crashq, "visibility-timeout", "--set=queues.orders.consumer-timeout=45s", status=PASS)


@pytest.mark.parametrize("name, condition, status", [
    ("dead-lettered", "1%", PASS), ("dead-lettered", "0.99%", FAIL), ("dead-lettered", "at most 1 %", PASS), ("dead-lettered", "< 1%", FAIL),
    ("dead-lettered", "0%", FAIL), ("dead-lettered", "0.5%..2%", PASS), ("dead-lettered", "more than 1%", FAIL),
    ("dead-lettered", "250%", PASS), ("dead-lettered", "1.1% +- 10%", PASS), ("dead-lettered", "11 +- 10%", PASS),
    ("queues.q.dead-lettered", "0.9%", FAIL), ("producers.p.duplicated", "1%", PASS),
    ("messages.delivered", "99%", PASS), ("messages.delivered", "101%", FAIL),
    ("queues.dead.messages.dead_letters_received", "5%", UNSURE),
])
def test_a_percentage_is_a_share_of_the_attempted_messages(crashq, name, condition, status):
    run(crashq, POISONED | {"expect": {name: condition}}, status=status)


@pytest.mark.parametrize("limit, status", [("1%", PASS), ("< 1%", FAIL), ("0.9%", FAIL)])
def test_a_limit_of_harm_can_be_a_percentage(crashq, limit, status):
    dropping = system(None, {"messages": 1000}, POISONED["consumers"]["c"], duration="11s")
    run(crashq, dropping | {"expect": {"harm": {"unfinished-messages": limit}}}, status=status)


def test_a_queue_has_its_own_denominator(crashq):
    scenario = json.loads(json.dumps(POISONED))
    scenario["queues"]["other"] = {}
    scenario["producers"]["more"] = {"queue": "other", "every": "10ms", "messages": 1000}
    result = run(crashq, scenario | {"expect": {"dead-lettered": "0.5%", "queues.q.dead-lettered": "0.5%"}})
    assert [(it["limit"], it["actual"], it["held"]) for it in result["expectations"]] == [(10, 10, True), (5, 10, False)]


def test_each_run_has_its_own_denominator(crashq):
    scenario = system(None, None, {"reject": {"probability": "10%"}}) | {"producers": {"p": {"queue": "q", "rate": "10/s"}}}
    run(crashq, scenario | {"expect": {"duplicated": "any", "messages.attempted": "any"}}, "--runs=20")
    attempted = by_seed(crashq, "messages.attempted")
    shares = {seed: 100 * count / attempted[seed] for seed, count in by_seed(crashq, "messages.duplicated").items()}
    worst = max(shares, key=shares.get)
    run(crashq, scenario | {"expect": {"duplicated": f"{shares[worst] + 0.001:.4f}%"}}, "--runs=20", status=PASS)
    failed = run(crashq, scenario | {"expect": {"duplicated": f"{shares[worst] - 0.001:.4f}%"}}, "--runs=20", status=FAIL)
    assert failed["expectations"][0]["seed"] == worst


@pytest.mark.parametrize("keys", [{"expect": {"elections.held": "1%"}}, {"horizon": "1y", "expect": {"lost": "1%"}}, {"expect": {"lost": "at least 0%"}}])
def test_a_percentage_without_a_meaning_is_an_error(crashq, keys):
    crashq("validate", crashq.write("s.yaml", system(**keys)), status=2)


def test_a_percentage_covers_the_whole_window_of_a_load_that_could_end_early(crashq):
    scenario = system(None, None, {"service": "5ms"}, duration="60s", faults=[{"at": "2002ms", "kill": "consumer c", "restart": "100ms"}])
    scenario["load-ends"] = "recovered"
    assert run(crashq, scenario | {"expect": {"redelivered": "at most 60"}})["messages"]["attempted"] < 3000
    assert run(crashq, scenario | {"expect": {"redelivered": "1%"}})["expectations"][0]["limit"] == 60


def test_a_check_permits_the_loss_that_a_percentage_permits(crashq):
    scenario = system({"durable": False}, check={"messages": 1, "kills": 1, "faults": 1, "reorderings": 0})
    crashq("check", crashq.write("s.yaml", scenario | {"expect": {"lost": "0%"}}), status=FAIL)
    crashq("check", crashq.write("s.yaml", scenario | {"expect": {"lost": "1%"}}), status=UNSURE)


@pytest.mark.parametrize("old, new, status", [("1%", "0", PASS), ("1%", "0.5%", PASS), ("1%", "2%", FAIL), ("5", "1%", FAIL)])
def test_a_baseline_notices_a_weaker_percentage(crashq, old, new, status):
    files = [crashq.write(name, system(duration="2s", expect={"duplicated": f"at most {limit}"})) for name, limit in [("new.yaml", new), ("old.yaml", old)]]
    crashq("compare", files[0], "--baseline", files[1], "--runs=10", status=status)


# ---- redeliveries and resent publishes


def test_the_redeliveries_of_a_crashing_consumer(crashq):
    assert 0 < run(crashq, "prefetch-redelivery")["expectations"][0]["actual"] <= 9 * 100


def test_the_retries_after_an_outage(crashq):
    text = (QUESTIONS / "retry-storm.yaml").read_text()
    for written, corrected in re.findall(r"\d \| (.*)\n +try \| (.*)", crashq("validate", QUESTIONS / "retry-storm.yaml", status=2).stderr):
        text = text.replace(written, corrected)
    crashq("run", crashq.write("s.yaml", text), "--quiet", status=PASS)
    assert crashq.result()["expectations"][0]["measure"] == "messages.resent"


@pytest.mark.parametrize("replication", ["none", "active", "passive-sync", "quorum"])
def test_nothing_is_repeated_without_a_fault(crashq, replication):
    expect = {"redelivered": 0, "resent": 0, "split-brain": 0, "drain-time": "100ms"}
    run(crashq, system({"replication": replication}, duration="2s", cluster={"nodes": 3}, expect=expect), status=PASS)


def test_a_dead_letter_is_no_redelivery(crashq):
    scenario = POISONED | {"consumers": POISONED["consumers"] | {"undertaker": {"queue": "dead"}}}
    assert run(crashq, scenario)["messages"]["redelivered"] == 0


@pytest.mark.parametrize("seed", SEEDS)
def test_repetitions_are_those_in_the_trace(crashq, seed):
    rng = random.Random(seed)
    queue = [{}, {"replication": "quorum"}, {"replication": "passive", "kind": "log"}][seed % 3]
    faults = [{"at": f"{rng.randrange(1000, 2000)}ms", "kill": "consumer c", "restart": "300ms"},
              {"at": f"{rng.randrange(2500, 3000)}ms", "pause": "n1", "for": "1500ms"}]
    member = {"session-timeout": "500ms", "heartbeat-interval": "100ms"} if "kind" in queue else {}
    scenario = system(queue, {"retry": {"timeout": "200ms"}}, {"service": "12ms"} | member, duration="5s", cluster={"nodes": 3} | FAST_DETECTORS, faults=faults)
    counts = run(crashq, scenario)["messages"]
    events = [json.loads(line) for line in crashq("trace", "out/latest", "--all", "--as=jsonl", status=ANY_VERDICT).stdout.splitlines()]
    delivered = [it["message"] for it in events if it["event"] == "delivered"]
    assert counts["redelivered"] == len(delivered) - len(set(delivered)) > 0
    assert counts["resent"] == sum(it["event"] == "published" and it["again"] for it in events) > 0


# ---- the time to clear a backlog


def test_the_drain_time_of_a_burst(crashq):
    """The burst leaves 16,000 messages, and the workers gain 200 a second. The load ends before they are done."""
    assert 70 < run(crashq, "burst-drain", "--set=expect.drain-time=any")["outage"]["drain_time"] < 80


@pytest.mark.parametrize("seed", SEEDS)
def test_a_backlog_clears_at_the_spare_capacity(crashq, seed):
    rng = random.Random(seed)
    workers, stall_s = rng.choice([2, 3, 4]), rng.choice([1, 2, 3])
    queue, consumer = [({}, {"prefetch": 1}), ({}, {"prefetch": 1000}), ({}, {"ack": "auto"}), ({"replication": "quorum"}, {}),
                       ({"kind": "log", "partitions": workers}, {}), ({"replication": "passive"}, {"ack-every": 5})][seed % 6]
    scenario = system(queue, {"every": "50ms"}, consumer | {"count": workers, "service": f"{workers * 30}ms"}, duration="15s", cluster={"nodes": 3},
                      faults=[{"at": "2s", "stall": "consumer c", "for": f"{stall_s}s"}])
    assert run(crashq, scenario)["outage"]["drain_time"] == pytest.approx(stall_s * 20 / (1000 / 30 - 20), abs=0.45)


STALLED = system(None, {"every": "20ms"}, {"service": "15ms"}, faults=[{"at": "1s", "stall": "consumer c", "for": "5s"}], expect={"drain-time": "20s"})


@pytest.mark.parametrize("setting", ["duration=10s", "drain.for=1s", "faults.stall1.for=20s"], ids=["load ends", "run ends", "fault goes on"])
def test_a_backlog_that_outlasts_the_load_is_unsure(crashq, setting):
    advice = run(crashq, STALLED, f"--set={setting}", status=UNSURE)["expectations"][0]["advice"]
    assert "--set duration=" in advice


def test_the_advice_for_a_cut_backlog_decides_it(crashq):
    options = re.findall(r"--set \S+", run(crashq, STALLED, status=UNSURE)["expectations"][0]["advice"])
    assert run(crashq, STALLED, *" ".join(options).split(), status=PASS)["outage"]["drain_time"] == pytest.approx(15, abs=0.5)


def test_a_batch_is_cleared_when_its_last_job_starts(crashq):
    scenario = system(None, {"every": "1ms", "messages": 100}, {"service": "200ms"}, duration="1s", expect={"drain-time": "21s"})
    assert run(crashq, scenario, status=PASS)["outage"]["drain_time"] == pytest.approx(98 * 0.2, abs=0.05)


def test_ordinary_queueing_at_the_end_of_the_load_is_no_doubt(crashq):
    scenario = system(None, None, {"service": "exponential(40ms)"}, duration="60s", expect={"drain-time": "60s"})
    run(crashq, scenario | {"producers": {"p": {"queue": "q", "rate": "18/s"}}}, "--runs=30", status=PASS)


def test_processed_messages_that_wait_for_a_batch_of_acks_are_no_backlog(crashq):
    scenario = system({"dispatch": "random"}, {"every": "20ms"}, {"count": 7, "service": "exponential(20ms)", "ack-every": 20})
    assert run(crashq, scenario)["outage"]["drain_time"] < 0.3


def test_a_queue_without_consumers_has_no_drain_time(crashq):
    result = run(crashq, POISONED)
    assert result["queues"]["dead"]["outage"]["drain_time"] is None and result["outage"]["drain_time"] < 0.1


# ---- split brain


def split(replication, **cluster):
    producers = {name: {"queue": "q", "every": "50ms", "connect": node} for name, node in [("here", "n1"), ("there", "n3")]}
    faults = [{"at": "2s", "partition": [["n1", "producer here"], ["n2", "n3", "producer there", "consumer c"]], "for": "5s"}]
    return system({"replication": replication}, cluster={"nodes": 3} | FAST_DETECTORS | cluster, faults=faults) | {"producers": producers}


def test_a_paused_leader_confirms_nothing_after_its_successor_is_elected(crashq):
    assert run(crashq, "gc-pause", status=PASS)["two_primaries"] > 0


def test_both_sides_of_a_partition_confirm_messages(crashq):
    result = run(crashq, split("passive", **{"partition-handling": "ignore"}) | {"expect": {"split-brain": 0}}, status=FAIL)
    assert result["messages"]["split_brain"] == pytest.approx(result["two_primaries"] * 20, abs=2)
    assert result["messages"]["split_brain"] <= result["messages"]["lost"]


def test_a_split_brain_is_unsure_without_confirms(crashq):
    run(crashq, system({"replication": "passive"}, {"confirms": False}, cluster={"nodes": 3}, expect={"split-brain": 0}), status=UNSURE)


@pytest.mark.parametrize("routing", ["redirect", "forward"])
def test_a_quorum_queue_never_has_a_split_brain(crashq, routing):
    faults = [{"every": "exponential(2s)", action: target, "for": "uniform(10ms..2s)"} for action, target in
              [("pause", "leader"), ("partition", [["leader", "producer here"], "all"]), ("cut", "leader -> follower")]]
    scenario = split("quorum", routing=routing) | {"faults": faults, "expect": {"split-brain": 0, "two_primaries": "any"}}
    run(crashq, scenario, f"--runs={5 * len(SEEDS)}", status=PASS)
    assert max(by_seed(crashq, "two_primaries").values()) > 0


# ---- an outage of publishing alone


def test_a_publishing_outage_leaves_out_delivery(crashq):
    scenario = system(faults=[{"at": "1s", "kill": "consumer c", "restart": "6s"}, {"at": "8s", "pause": "n1", "for": "1s"}])
    limits = {"publish-outage": "2s", "queues.q.publish-outage": "500ms", "max-outage": "2s"}
    assert [it["held"] for it in run(crashq, scenario | {"expect": limits})["expectations"]] == [True, False, False]


# ---- other commands

ASKED = {"redelivered": "0.01%", "resent": "50%", "split-brain": 0, "drain-time": "30s"}
CRASHING = system(None, None, {"service": "8ms"}, duration="4s", faults=[{"at": "1004ms", "kill": "consumer c", "restart": "200ms"}], expect=ASKED)
MEASURES = ["messages.redelivered", "messages.resent", "messages.split_brain", "outage.drain_time"]


@pytest.mark.parametrize("command, options", [
    ("run", ["--runs=3"]), ("compare", ["--runs=2", "--replication=none,quorum", "--set=cluster.nodes=3"]),
    ("compare", ["--runs=2", "--faults=workers-restart", "--replication=none,quorum", "--set=cluster.nodes=3"]),
], ids=["run", "compare", "table"])
def test_results_have_the_new_measures(crashq, command, options):
    printed = crashq(command, crashq.write("s.yaml", CRASHING), *options, status=FAIL).stdout
    assert "redelivered" in printed and "redelivered" in crashq("report", "out/latest", status=ANY_VERDICT).stdout
    assert all(by_seed(crashq, measure) for measure in MEASURES)


@pytest.mark.parametrize("runs", [1, 3])
def test_the_scorecard_shows_an_expected_measure_that_passed(crashq, runs):
    printed = crashq("run", crashq.write("s.yaml", STALLED), "--set=duration=30s", f"--runs={runs}").stdout
    assert re.search(r"time to clear a backlog +15 s", printed)


def test_a_hunt_finds_a_failed_percentage_that_replays(crashq):
    crashq("hunt", crashq.write("s.yaml", CRASHING), "--runs=3", status=FAIL)
    found, = (crashq.directory / "out/latest").glob("redelivered-*")
    assert "redelivered" in crashq("replay", found, status=FAIL).stdout


def test_tune_minimizes_the_drain_time(crashq):
    result = run(crashq, STALLED | {"duration": "30s", "expect": {}}, "--vary=consumers.c.count=1,4", "--minimize=drain-time", "--runs=6", command="tune", status=PASS)
    assert "consumers.c.count = 4" in result["tune"]["conclusion"][0]
