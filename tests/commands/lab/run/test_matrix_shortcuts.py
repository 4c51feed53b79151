"""Compares the tables of generated systems with full-length runs of the same failures."""
import collections
import os
import random

import pytest

FIRST, SYSTEMS = int(os.environ.get("FIRST", 1)), int(os.environ.get("SYSTEMS", 30))
KINDS = "queue", "slow overload", "rate curve", "log", "pipeline", "two queues"
DESIGNS = "active", "passive-async", "passive-sync", "quorum"
SHOWN = "lost", "duplicated", "availability", "slowest", "wait", "stop"


def random_system(rng, kind):
    """Returns a scenario, and the designs to compare."""
    rate, workers, timeout = 10 ** rng.uniform(1.6, 2.2), rng.randint(2, 6), f"{rng.uniform(1, 5):.1f}s"
    job_s = workers / rate * (rng.uniform(1.01, 1.05) if kind == "slow overload" else rng.uniform(0.05, 0.6))
    worker = {"queue": "q", "count": workers, "service": rng.choice(["{}us", "exponential({}us)"]).format(int(job_s * 1e6))}
    limits = {"max-outage": f"{int(10 ** rng.uniform(0.5, 2))}s", "availability": rng.choice(["50%", "90%", "99%"]),
              "on-time": f"{rng.choice([50, 90, 99])}% within {rng.choice([2, 5, 20])}s", "duplicated": f"<= {rng.choice([0, 20, 200])}",
              "completion.p99": f"<= {rng.choice([1, 10, 60])}s"}
    scenario = {"cluster": {"nodes": 3, "detector": {"timeout": timeout}, "client-detector": {"timeout": timeout}},
                "network": {"latency": rng.choice(["200us", "1ms", "3ms"])}, "queues": {"q": {}},
                "producers": {"web": {"queue": "q", "rate": f"{rate:.1f}/s"}},
                "consumers": {"w": worker | {"prefetch": rng.choice([2, 10, 100])}},
                "expect": {"lost": 0, **dict(rng.sample(sorted(limits.items()), rng.randint(0, 2)))}}
    if kind == "rate curve":
        peak_s = int(10 ** rng.uniform(1.5, 4))
        scenario["producers"]["web"]["rate"] = {"0s": f"{rate / 3:.1f}/s", f"{peak_s}s": f"{rate:.1f}/s", f"{2 * peak_s}s": f"{rate / 2:.1f}/s"}
    if kind in ("pipeline", "two queues"):
        scenario["queues"]["other"] = {}
        scenario["consumers"]["last"] = worker | {"queue": "other", "prefetch": 10}
    if kind == "pipeline":
        scenario["consumers"]["w"]["publish-to"] = "other"
    if kind == "two queues":
        scenario["producers"]["rare"] = {"queue": "other", "rate": f"{rate / 20:.1f}/s"}
    if kind == "log":
        scenario |= {"profile": "kafka-4", "cluster": {"nodes": 3}, "queues": {"q": {"partitions": workers}}, "consumers": {"w": worker}}
        return scenario, [rng.choice(DESIGNS[1:3])]
    return scenario, rng.sample(DESIGNS[1:] if kind == "pipeline" else DESIGNS, 2)


def cells_of(crashq, designs, *options):
    crashq("compare", "s.yaml", "--replication", ",".join(designs), "--faults=standard", "--out=r", "--force", *options, status=(0, 1, 3))
    matrix = crashq.result("r")["matrix"]
    return {(row["name"], design): cell for row in matrix["fault_sets"] for design, cell in zip(matrix["variants"], row["cells"]) if "point" in cell}


def test_a_table_says_the_same_as_full_length_runs(crashq):
    counts, wrong = collections.Counter(), []
    for number in range(FIRST, FIRST + SYSTEMS):
        scenario, designs = random_system(random.Random(number), KINDS[number % len(KINDS)])
        crashq.write("s.yaml", scenario)
        quick, full = cells_of(crashq, designs), cells_of(crashq, designs, "--set=load-ends=duration")
        for name, cell in quick.items():
            values = {key: [each[key]["estimate"]["value"] for each in (cell, full[name])] for key in SHOWN if key in cell}
            far = {key: pair for key, pair in values.items() if pair[0] != pytest.approx(pair[1], rel=0.25)}
            counts.update(cells=1, numbers=len(values), far=len(far))
            if far:
                print(f"system {number}, {name}: {far}")
            if cell["verdict"] != full[name]["verdict"] or values["lost"][0] == 0 < values["lost"][1]:
                wrong.append((number, name, cell["verdict"], full[name]["verdict"], values["lost"], scenario["expect"]))
    print(dict(counts))
    assert not wrong, "\n".join(map(str, wrong))
    assert counts["far"] <= 0.02 * counts["numbers"]
