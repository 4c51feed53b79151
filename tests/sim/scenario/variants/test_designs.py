"""A design means the same in a file, in --set and in --replication."""
import copy
import os
import pathlib
import random

import pytest
import yaml

CASES = pathlib.Path(__file__).parents[1] / "designs"
DESIGNS = ["active", "passive-async", "passive-sync", "quorum", "none"]
ANY_VERDICT = (0, 1, 3)


def system(queue=None, worker=None, web=None, **more):
    return {"name": "s", "duration": "3s", "drain": {"for": "5s"}, "cluster": {"nodes": 3}, "queues": {"q": queue or {}},
            "producers": {"web": {"queue": "q", "rate": "20/s", **(web or {})}}, "consumers": {"w": {"queue": "q", **(worker or {})}}, **more}


def run(crashq, *arguments):
    crashq("run", *arguments, "--jobs=1", "--out=alone", "--force", status=ANY_VERDICT)
    return crashq.result("alone")


def compare(crashq, file, designs, *more):
    return crashq("compare", file, "--replication", designs, "--runs=2", "--jobs=1", "--out=r", "--force", *more, status=ANY_VERDICT)


def column(crashq, design):
    """The run that the last comparison has stored for a design. It has the first seed, unless a later one is worse."""
    return crashq.result(f"r/{design}")


def assert_column_equals(crashq, design, *arguments):
    stored = column(crashq, design)
    assert run(crashq, *arguments, "--seed", stored["seed"])["fingerprint"] == stored["fingerprint"], design


def settings(crashq, *arguments):
    return yaml.safe_load(crashq("run", "--explain", *arguments).stdout)


def score(entry, row):
    return entry["scorecard"][row]["value"]


def point(crashq, design, faults):
    return next(one for one in crashq.result("r")["points"] if one["variant"] == design and one["values"]["faults"] == faults)


# ---- reported cases ----

def test_leader_crash_has_one_active_design(crashq):
    file = CASES / "leader-crash.yaml"
    alone = run(crashq, file, "--set=duration=32s", "--set=queues.orders.replication=active")
    assert (score(alone, "duplicated"), score(alone, "publish_availability")) == (0, 1)
    compare(crashq, file, "active,passive", "--set=duration=32s")
    assert column(crashq, "active")["fingerprint"] == alone["fingerprint"]


def test_async_becomes_synchronous_by_set(crashq):
    assert score(run(crashq, CASES / "async.yaml"), "lost") > 0
    assert score(run(crashq, CASES / "async.yaml", "--set=queues.q.replication=passive-sync"), "lost") == 0
    done = crashq("validate", CASES / "async.yaml", "--set=queues.q.replication=passive-sync")
    assert "'confirm-after: primary'" in done.stderr and "'ship.every: 500ms'" in done.stderr


def test_zones_row_zone_link_cut_equals_the_file(crashq):
    file, light = CASES / "zones.yaml", ["--set=duration=60s", "--set=producers.api.rate=2/s", "--set=cluster.routing=forward"]
    compare(crashq, file, "quorum", "--faults=zone-link-cut", *light)
    alone = run(crashq, file, "--set=faults=zone-link-cut", "--runs=2", *light)
    cell = point(crashq, "quorum", "zone-link-cut")
    assert cell["verdict"] == alone["verdict"] == "held"
    assert score(cell, "publish_outage") == score(alone, "publish_outage")


def test_two_nodes_keep_their_partition_handling(crashq):
    pair = system({"replication": "passive"}, cluster={"nodes": 2}, duration="20s", faults=[{"at": "1s", "kill": "leader", "restart": "15s"}])
    text = compare(crashq, crashq.write("s.yaml", pair), "passive-async,passive-sync").stdout
    assert [score(one, "publish_stop") > 14 for one in crashq.result("r")["variants"]] == [True, True]
    assert "partition-handling: ignore" in text, "the way out is named"
    assert_column_equals(crashq, "passive-sync", "s.yaml")


@pytest.mark.explains
def test_telemetry_names_the_store_that_overloads_active(crashq):
    text = compare(crashq, CASES / "telemetry.yaml", "active,quorum", "--set=duration=3s", "--set=fault-sets={cut: [{at: 1s, isolate: leader, for: 1s}]}",
                   "--faults=cut").stdout
    (cost,) = [one for one in point(crashq, "active", "none")["design_costs"] if one["key"] == "dedupe.latency"]
    assert cost["setting"] == 0.001 and cost["without"] < 0.1 < 1 < cost["value"]
    assert "design_costs" not in point(crashq, "quorum", "none")
    assert "'dedupe.latency'" in text and "'dedupe.latency'" in crashq("report", "r", "--as=markdown").stdout


# ---- the cause of a bad result ----

@pytest.mark.explains
def test_the_store_is_not_blamed_for_slow_workers(crashq):
    result = run(crashq, crashq.write("s.yaml", system({"replication": "active"}, {"count": 2, "service": "300ms"}, drain={"for": "1m"})))
    assert score(result, "end_to_end_p99") > 3 and "design_costs" not in result


@pytest.mark.explains
def test_the_claim_of_a_dead_worker_is_named(crashq):
    faults = [{"at": "1s", "kill": "consumer w", "restart": "100ms"}]
    scenario = system({"replication": "active"}, {"count": 4, "service": "150ms", "prefetch": 1}, faults=faults, drain={"for": "1m"})
    (cost,) = [one for one in run(crashq, crashq.write("s.yaml", scenario))["design_costs"] if one["key"] == "dedupe.claim-timeout"]
    assert cost["value"] == pytest.approx(15, abs=2) and cost["without"] == pytest.approx(cost["tried"], abs=2)


# ---- what an active queue gets ----

@pytest.mark.parametrize("worker, dedupe", [
    pytest.param({}, {"window": 100000}, id="one worker"),
    pytest.param({"count": 2}, {"shared": True, "claim-timeout": "15s"}, id="several workers"),
    pytest.param({"count": 2, "dedupe": {"window": 9}}, {"shared": True, "window": 9}, id="own window"),
    pytest.param({"count": 2, "dedupe": {"latency": "2ms"}}, {"shared": True, "latency": "2ms"}, id="own latency"),
    pytest.param({"count": 2, "service": "4s"}, {"claim-timeout": "80s"}, id="long jobs"),
    pytest.param({"count": 2, "dedupe": {"shared": False}}, {"shared": False}, id="private stores"),
    pytest.param({"count": 2, "ack-every": 5}, {"shared": False}, id="no shared store is possible"),
    pytest.param({"count": 2, "dedupe": False}, {"window": 0}, id="none"),
])
def test_the_consumers_of_an_active_queue_deduplicate(crashq, worker, dedupe):
    found = settings(crashq, crashq.write("s.yaml", system({"replication": "active"}, worker)))["consumers"]["w"]["dedupe"]
    assert {key: found[key] for key in dedupe} == dedupe


def test_two_groups_share_a_store_and_another_queue_gets_none(crashq):
    scenario = system(queues={"q": {"replication": "active"}, "other": {}}, consumers={"a": {"queue": "q"}, "b": {"queue": "q"}, "c": {"queue": "other"}})
    consumers = settings(crashq, crashq.write("s.yaml", scenario))["consumers"]
    assert consumers["a"]["dedupe"]["shared"] and consumers["b"]["dedupe"]["shared"] and "dedupe" not in consumers["c"]


@pytest.mark.parametrize("nodes, replicas, confirm_after", [(2, 2, "one"), (3, 3, "majority"), (7, 5, "majority")])
def test_an_active_queue_survives_a_node_by_default(crashq, nodes, replicas, confirm_after):
    queue = settings(crashq, crashq.write("s.yaml", system({"replication": "active"}, cluster={"nodes": nodes})))["queues"]["q"]
    assert (queue["replicas"], queue["confirm-after"]) == (replicas, confirm_after)


def test_a_check_works_without_the_default_store_unless_it_is_about_duplicates(crashq):
    crashq.write("s.yaml", system({"replication": "active"}, {"count": 2}, cluster={"nodes": 2}, check={"states": 200}))
    crashq("check", "s.yaml", "--jobs=1", status=(0, 3))
    assert "dedupe.shared" in crashq("check", "s.yaml", "--set=expect.duplicated=0", status=2).stderr


@pytest.mark.parametrize("worker", [{"dedupe": False}, {"count": 2, "dedupe": {"shared": False}}], ids=["no dedupe", "private stores"])
def test_an_older_reproducer_keeps_the_consumers_with_which_it_ran(crashq, worker):
    run(crashq, crashq.write("s.yaml", system({"replication": "active"}, worker)))
    repro = yaml.safe_load((crashq.directory / "alone/repro.yaml").read_text())
    scenario = yaml.load(repro["scenario"], yaml.BaseLoader)
    consumer = scenario["consumers"]["w"]
    consumer["dedupe"] = {"window": consumer["dedupe"]["window"]}
    if consumer["dedupe"]["window"] == "0":
        del consumer["dedupe"]
    crashq.write("old.yaml", repro | {"crashq": "0.9.0", "scenario": yaml.safe_dump(scenario)})
    assert yaml.safe_load(crashq("replay", "old.yaml", "--json").stdout)["identical"]


# ---- switching ----

@pytest.mark.parametrize("queue, web, sets, expected", [
    pytest.param({"replication": "passive", "confirm-after": "all"}, {}, ["replication=passive-async"], {"confirm-after": "primary"}, id="sync to async"),
    pytest.param({"replication": "passive", "confirm-after": "one"}, {}, ["replication=passive-sync"], {"confirm-after": "one"}, id="its own design"),
    pytest.param({"replication": "passive", "confirm-after": "primary"}, {}, ["replication=passive"], {"confirm-after": "primary"}, id="plain passive"),
    pytest.param({"replication": "passive", "confirm-after": "all"}, {}, ["replication=active"], {"confirm-after": "majority"}, id="to active"),
    pytest.param({"replication": "passive"}, {}, ["confirm-after=one", "replication=active"], {"confirm-after": "one"}, id="an earlier set"),
    pytest.param({"replication": "quorum"}, {}, ["confirm-after=primary", "replication=passive"], {"confirm-after": "primary"}, id="an earlier set for passive"),
    pytest.param({"replication": "passive-async", "replicas": 2}, {}, ["replication=quorum"], {"replicas": 2}, id="replicas stay"),
    pytest.param({"replication": "passive-async", "replicas": 2}, {}, ["replication=none"], {"replication": "none"}, id="to none"),
    pytest.param({"replication": "passive"}, {"acks": 1}, ["replication=passive-sync"], {"acks": "auto"}, id="acks of the leader"),
    pytest.param({"replication": "passive"}, {"acks": 1}, ["replication=passive-async"], {"acks": 1}, id="async by its acks"),
])
def test_a_set_replaces_the_keys_of_the_old_design(crashq, queue, web, sets, expected):
    found = settings(crashq, crashq.write("s.yaml", system(queue, web=web)), *(f"--set=queues.q.{one}" for one in sets))
    found = found["queues"]["q"] | found["producers"]["web"]
    assert {key: found[key] for key in expected} == expected


def test_a_set_also_replaces_the_design_of_a_variant(crashq):
    variants = {"lazy": {"queues.q.confirm-after": "primary", "queues.q.ship.every": "1s"}, "other": {"queues.q": {"replication": "active", "confirm-after": "majority"}}}
    crashq.write("s.yaml", system({"replication": "passive"}, variants=variants))
    for name in variants:
        queue = settings(crashq, "s.yaml", "--only", name, "--set=queues.q.replication=passive-sync")["queues"]["q"]
        assert (queue["replication"], queue["confirm-after"], queue["ship"]["every"]) == ("passive", "all", "0s")


@pytest.mark.parametrize("queue, web", [({"confirm-after": "primary"}, {}), ({}, {"acks": 1})], ids=["confirm-after", "acks"])
def test_a_key_that_overrules_the_named_design_is_an_error(crashq, queue, web):
    assert "passive-async" in crashq("validate", crashq.write("s.yaml", system({"replication": "passive-sync", **queue}, web=web)), status=2).stderr


def test_plain_passive_is_the_files_own_passive_design(crashq):
    for designs, names in ("passive,quorum", ["passive-async", "quorum"]), ("passive,passive-async", ["passive-sync", "passive-async"]):
        compare(crashq, CASES / "async.yaml", designs)
        assert [one["name"] for one in crashq.result("r")["variants"]] == names


# ---- generated systems ----

def some(rng, values):
    return {key: value for key, value in values.items() if rng.random() < 0.5}


def generated(rng):
    """A system without any keys of a design."""
    nodes = rng.choice([2, 3, 3, 5, 7])
    cluster = {"nodes": nodes} | some(rng, {"routing": rng.choice(["auto", "forward", "redirect"]), "partition-handling": rng.choice(["ignore", "pause-minority"])})
    worker = some(rng, {"count": rng.randint(2, 4), "service": f"exponential({rng.randint(1, 40)}ms)", "dedupe": rng.choice([{}, {"window": 500}, {"shared": True}])})
    fault = {"at": "1s", **rng.choice([{"kill": "n1", "restart": "1s"}, {"power-off": "n2", "restart": "500ms"}, {"isolate": "n1", "for": "1s"}])}
    scenario = system(some(rng, {"fsync": "never"}), worker, cluster=cluster, faults=[fault])
    if rng.random() < 0.3:
        scenario["consumers"]["second"] = {"queue": "q"}
    return scenario


def with_own_keys(rng, scenario, design):
    """The system with this design, as a user might write it."""
    scenario = copy.deepcopy(scenario)
    election, ship = {"on-disconnect": f"uniform(10ms..{rng.randint(20, 400)}ms)"}, {rng.choice(["every", "delay"]): f"{rng.randint(5, 400)}ms"}
    lazy = rng.choice([{"replication": "passive-async"}, {"replication": "passive", "confirm-after": rng.choice(["primary", "leader"])}])
    keys = {"active": {"replication": "active"} | some(rng, {"confirm-after": rng.choice(["one", "majority", "all"]), "catch-up": True, "replicas": 2}),
            "passive-async": lazy | some(rng, {"ship": ship, "election": election, "replicas": 2}),
            "passive-sync": {"replication": rng.choice(["passive", "passive-sync", "mirrored"])}
            | some(rng, {"confirm-after": rng.choice(["one", "all"]), "ship": ship, "fall-back-after": "50ms", "min-in-sync": 2,
                        "catch-up": False, "failover": "continue", "election": {"kind": "unclean"}}),
            "quorum": {"replication": rng.choice(["quorum", "raft"])} | some(rng, {"election": election, "replicas": 2}),
            "none": some(rng, {"replication": "none"})}[design]
    if design == "passive-async" and scenario["cluster"].get("routing") != "forward" and rng.random() < 0.4:
        keys, scenario["producers"]["web"]["acks"] = {"replication": "passive"}, 1
    scenario["queues"]["q"] |= keys
    return scenario


@pytest.mark.parametrize("seed", range(100 if os.environ.get("FULL_SIZE") else 5))
def test_the_three_ways_to_name_a_design_give_the_same_run(crashq, seed):
    rng = random.Random(seed)
    scenario, own = generated(rng), rng.choice(DESIGNS)
    files = {design: crashq.write(f"{design}.yaml", scenario | {"queues": {"q": scenario["queues"]["q"] | {"replication": design}}}) for design in DESIGNS}
    compare(crashq, files[own], ",".join(DESIGNS))
    for design in DESIGNS:
        assert_column_equals(crashq, design, files[design])
        assert_column_equals(crashq, design, files[own], f"--set=queues.q.replication={design}")


@pytest.mark.parametrize("seed", range(100 if os.environ.get("FULL_SIZE") else 5))
def test_the_column_of_the_own_design_equals_the_file_and_the_others_equal_a_set(crashq, seed):
    rng, own = random.Random(-seed - 1), DESIGNS[seed % len(DESIGNS)]
    file = crashq.write("s.yaml", with_own_keys(rng, generated(rng), own))
    compare(crashq, file, ",".join(DESIGNS))
    assert_column_equals(crashq, own, file)
    assert_column_equals(crashq, own, "r/scenario.yaml", "--only", own)
    for design in DESIGNS:
        assert_column_equals(crashq, design, file, f"--set=queues.q.replication={design}")
