"""On generated systems, the gate fails a harmful change and names it, and passes a harmless one. FULL_SIZE=1 tests 25 pairs of each."""
import copy
import json
import os
import random

FULL = os.environ.get("FULL_SIZE") == "1"
SEEDS = range(2000, 2025) if FULL else range(int(os.environ.get("PAIRS", 2)))
FAULTS = "machine-dies,workers-restart"


def system(rng):
    timeout = rng.choice([300, 400, 500])
    return {
        "seed": rng.randrange(10**6),
        "cluster": {"nodes": 3, "disk": {"fsync": f"{rng.choice([1, 2, 5])}ms"},
                    "detector": {"timeout": f"{timeout}ms"}, "client-detector": {"timeout": f"{timeout}ms"}},
        "network": {"latency": f"{rng.choice([200, 500, 1000])}us"},
        "queues": {"orders": {"replication": rng.choice(["quorum", "passive"])}},
        "producers": {"web": {"queue": "orders", "rate": f"{rng.randint(4, 8)}/s"}},
        "consumers": {"worker": {"queue": "orders", "count": rng.randint(2, 3), "prefetch": rng.choice([1, 5]),
                                 "service": f"exponential({rng.choice([20, 50])}ms)"}},
        "expect": {"lost": 0, "max-outage": "30s"},
    }


HARMFUL = [("queues.orders.fsync", "never"), ("producers.web.confirms", False), ("queues.orders.replication", "none"),
           ("producers.web.persistent", False), ("consumers.worker.ack", "auto"), ("cluster.detector.timeout", "2s"),
           ("cluster.client-detector.timeout", "2s"), ("consumers.worker.service", "600ms"), ("cluster.boot-time", "15s"),
           ("expect.max-outage", "60s"), ("expect.lost", 3)]
HARMLESS = [("cluster.disk.fsync", "300us"), ("network.latency", "100us"), ("description", "new words"),
            ("consumers.worker.service", "exponential(10ms)"), ("expect.max-outage", "25s"), ("producers.web.size", "200B"),
            ("worker", "clerk"), ("orders", "jobs"), ("web", "api")]


def changed(scenario, key, value):
    if key in ("worker", "orders", "web"):
        return json.loads(json.dumps(scenario).replace(f'"{key}"', f'"{value}"'))
    new = node = copy.deepcopy(scenario)
    *parents, last = key.split(".")
    for parent in parents:
        node = node[parent]
    node[last] = value
    return new


def pair(seed, changes):
    """The changed key, the old scenario and the new one. Neither has a setting without effect, which would be an error."""
    old = system(random.Random(seed))
    key, value = changes[seed % len(changes)]
    if key == "producers.web.persistent":  # a quorum queue ignores it
        old["queues"]["orders"]["replication"] = "passive"
    new = changed(old, key, value)
    if key == "consumers.worker.ack":
        del new["consumers"]["worker"]["prefetch"]
    return key, old, new


def gates(crashq, changes):
    """Yields each seed's changed key, and the result of its gate."""
    for seed in SEEDS:
        key, old, new = pair(seed, changes)
        faults = FAULTS + (",all-machines" if key == "cluster.boot-time" else "")
        crashq("compare", crashq.write("new.yaml", new), "--baseline", crashq.write("old.yaml", old), "--faults", faults, "--jobs", 1, status=(0, 1, 3))
        yield key, crashq.result()


def test_a_harmful_change_fails_and_is_named(crashq):
    missed = [key for key, result in gates(crashq, HARMFUL)
              if result["verdict"] != "violated" or key not in [change["key"] for change in result["baseline"]["changes"]]]
    print("missed:", missed)
    assert len(missed) <= len(SEEDS) * 5 // 100


def test_a_harmless_change_passes(crashq):
    failed = [(key, result["baseline"]["findings"]) for key, result in gates(crashq, HARMLESS) if result["verdict"] != "held"]
    print("failed:", failed)
    assert len(failed) <= len(SEEDS) * 2 // 100


def test_a_file_passes_against_itself_even_if_it_is_harmful(crashq):
    for seed in SEEDS[:22]:
        _, _, harmful = pair(seed, HARMFUL)
        file = crashq.write("same.yaml", harmful)
        crashq("compare", file, "--baseline", file, "--faults", FAULTS, "--jobs", 1)
        assert {finding["kind"] for finding in crashq.result()["baseline"]["findings"]} <= {"known", "undecided"}
