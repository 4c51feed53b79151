"""The standard failures reach every design of any system, and the table has known numbers."""
import os
import pathlib
import random

import pytest
import yaml


def random_system(rng):
    nodes, job_s = rng.randint(2, 7), 10 ** rng.uniform(-3, 1)
    timeout = f"{int(10 ** rng.uniform(2.5, 3.5))}ms"
    scenario = {"duration": "1s", "warm-up": rng.choice(["0s", "500ms"]), "queues": {}, "producers": {}, "consumers": {},
                "cluster": {"nodes": nodes, "detector": {"timeout": timeout}, "client-detector": {"timeout": timeout}}}
    if rng.random() < 0.4:
        scenario["cluster"]["zones"] = min(nodes, 3)
    for number in range(rng.randint(1, 3)):
        queue, workers = f"jobs.{number}", rng.randint(1, 4)
        scenario["queues"][queue] = {"replicas": rng.randint(2, nodes)} if rng.random() < 0.3 else {}
        scenario["producers"][f"p{number}"] = {"queue": queue, "rate": f"{min(0.4 * workers / job_s, 4):.3f}/s"}
        scenario["consumers"][f"c{number}"] = {"queue": queue, "count": workers, "prefetch": 2, "service": f"{int(job_s * 1e6)}us"}
    return scenario


@pytest.mark.parametrize("seed", range(15 if os.environ.get("FULL_SIZE") else 1))
def test_every_failure_reaches_every_design(crashq, seed):
    rng = random.Random(seed)
    scenario = random_system(rng)
    too_many = any(queue.get("replicas", 0) > 5 for queue in scenario["queues"].values())
    text = crashq("compare", crashq.write("s.yaml", scenario), "--replication=all", "--faults=standard", "--runs=2", "--out=r", status=3 * too_many).stdout
    points = crashq.result("r")["points"]
    assert len(points) == (4 - too_many) * (12 + 2 * ("zones" in scenario["cluster"]))
    assert ("active cannot run: an active queue can have at most 5 replicas" in text) == too_many
    assert all(point["struck"]["counted"] == 2 for point in points)
    tables = [part for part in text.split("\n\n") if "\nLoss " in part or "\nno failure " in part]
    assert len(tables) == 2 and all(len(line) <= 100 for table in tables for line in table.splitlines())


def test_the_follower_of_an_active_queue_is_not_its_leader(crashq):
    """The second queue is placed on n2 first, but has replicas on all nodes."""
    crashq.write("s.yaml", {"cluster": {"nodes": 3, "detector": {"timeout": "300ms"}, "client-detector": {"timeout": "300ms"}}, "queues": {"a": {}, "b": {}},
                            "producers": {"p": {"queue": "b", "rate": "5/s"}}, "consumers": {"c": {"queue": "b"}}})
    crashq("compare", "s.yaml", "--replication=active", "--faults=two-machines", "--runs=2")
    assert all(point["struck"]["counted"] == 2 for point in crashq.result()["points"])


def down(how, target, at, length, **more):
    return [{"at": at, how: target, "restart": length, **more}]


def lasting(how, target, at="10s", length="5s", **more):
    return [{"at": at, how: target, "for": length, **more}]


def links(nodes, **more):
    return sum((lasting("degrade", f"{nodes} <-> {end}", **more) for end in ("all", "producer web", WORKER)), [])


SOON, WORKER = "uniform(9s..11s)", "consumer worker"
# Means of 20 seeds from a separate `crashq compare` for each list of faults, for active, passive-async, passive-sync and quorum.
KNOWN = [
    (lasting("partition", [["n1", "producer web"], ["n2", "n3", WORKER]], SOON),
     dict(lost="0 98 0 0", reordered="203 0 0 0", publish_stop="5.3 3.1 5.6 5.6", late=".15 .21 .30 .44")),
    (down("kill", "n1", SOON, "5s"), dict(lost="0 1.3 0 0", publish_stop="0 .1 .1 .3")),
    (down("power-off", "n1", SOON, "5s"), dict(lost="0 1.5 0 0", publish_stop="0 3.3 4.1 2.9", late=".00 .18 .22 .20", divergent="224")),
    (lasting("isolate", "n1", SOON), dict(lost="0 1.1 0 0", publish_stop="0 3.1 4.5 3.0", late=".00 .15 .25 .20")),
    (links("all", latency="+100ms"), dict(publish_stop=".2 .2 .4 .4", late=".24 .24 .24 .43")),
    (links("all", loss="10%"), dict(publish_stop=".2 .5 .6 .4", late=".15 .18 .18 .35")),
    (links("n3", latency="+300ms"), dict(publish_stop=".0 .0 .6 .0")),
    (down("power-off", "n1", SOON, "10s") + down("power-off", "n2", "15s", "5s"),
     dict(lost="0 5.5 0 0", publish_stop="5.4 6.9 8.4 5.2", late=".00 .51 .57 .61")),
    (lasting("stall", WORKER, "7s", "3s") + down("kill", "n1", "10s", "12s") + down("stop", WORKER, "19s", "500ms"),
     dict(lost="0 20 0 0", duplicated="119", reordered="5.8", late=".13 .11 .14 .24")),
    (lasting("stall", WORKER, "5s", "12s") + sum((down("kill", f"n{i}", f"{6 + 3 * i}s", "1s", disk="wipe") for i in (1, 2, 3)), []),
     dict(lost="218 42 0 0", reordered="243", late=".42 .66 .70 .86")),
]
COSTS = dict(confirm_median=".0021 .0021 .0042 .0041", bytes_per_message="2056 1377 1456 1823", fsyncs_per_message="3.0 1.2 3.0 5.4")


@pytest.mark.full_size
def test_the_table_has_the_numbers_of_separate_comparisons(crashq):
    scenario = yaml.safe_load((pathlib.Path(__file__).parents[4] / "scenarios/start-here/machine-dies.yaml").read_text())
    scenario["variants"]["quorum"] = {"queues.orders.replication": "quorum", "cluster.routing": "forward"}
    for client in scenario["producers"]["web"], scenario["consumers"]["worker"]:  # as in the separate comparisons
        client["retry"] = {"wait": "before-attempt"}
    scenario |= {"duration": "40s", "fault-sets": {f"f{i}": faults for i, (faults, _) in enumerate(KNOWN)}}
    crashq("compare", crashq.write("s.yaml", scenario), "--faults", ",".join(scenario["fault-sets"]), "--runs=20", status=(0, 3))
    rows = crashq.result()["matrix"]["fault_sets"]
    assert len(rows) == 1 + len(KNOWN)
    for row, wanted in zip(rows, [COSTS] + [numbers for _, numbers in KNOWN]):
        for key, numbers in wanted.items():
            for cell, number in zip(row["cells"], numbers.split()):
                digit = 10 ** -len(number.partition(".")[2])
                assert cell[key]["blamed"] == pytest.approx(float(number), abs=0.51 * digit, rel=0.001), (row["name"], key)


@pytest.mark.parametrize("fault, words", [
    ("at: 5s, kill: $replicas, in-turn: true", "must be in T"),
    ("at: uniform(0.4T..9s), kill: $replicas, in-turn: true", "must be in T"),
    ("every: 1T, kill: $replicas, in-turn: true", "must be in T"),
    ("at: 0.4T, kill: all, in-turn: true", "needs the target"),
    ("at: 0.4T, kill: $zone, in-turn: true", "needs the target"),
    ("at: 5s, kill: all, in-turn: true", "needs the target"),
    ("at: 0.4T, kill: $replicas, in-turn: sometimes", "can only be true")])
def test_in_turn_is_rejected_where_it_would_have_no_effect(crashq, fault, words):
    scenario = ("duration: 20s\ncluster: {nodes: 3}\nqueues: {q: {replication: quorum}}\nproducers: {p: {queue: q, rate: 5/s}}\n"
                f"fault-sets:\n  mine: [{{{fault}, restart: 1s}}]\n")
    error = crashq("compare", crashq.write("s.yaml", scenario), "--faults=mine", status=2).stderr
    assert "s.yaml:6:" in error and words in error


def test_a_name_stands_for_the_same_fault_in_an_audit(crashq):
    scenario = {"cluster": {"nodes": 1}, "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "2/s"}}, "consumers": {"c": {"queue": "q"}}}
    crashq("audit", crashq.write("s.yaml", scenario), "--out=r")
    sets = yaml.safe_load(crashq("example", "standard-faults").stdout)["fault-sets"]
    shared = sets.keys() & {failure["name"] for failure in crashq.result("r")["failures"]}
    assert shared == {"process-dies", "machine-dies"}
    for name in shared:
        audited = yaml.safe_load((crashq.directory / "r" / f"{name}-n1.yaml").read_text())
        assert audited["faults"][0].keys() == sets[name]["faults"][0].keys()
