"""A guessed spelling gives the same run as the standard one, however it reaches the scenario."""
# Requires: jsonschema
import csv
import json
import os
import random
import subprocess

import pytest
import yaml

PROCESS = [{"kill": "n1"}, {"power-off": "leader"}, {"stop": "n2"}, {"kill": "consumer worker"}]
NETWORK = [{"isolate": "n1"}, {"partition": [["n1"], ["n2", "n3"]]}, {"cut": "n1 <-> n2"}, {"delay": "30ms"}, {"packet-loss": "20%"}]
OTHER = [{"pause": "n1"}, {"stall": "consumer worker"}]


def system(queue=None, **more):
    return {"duration": "3s", "cluster": {"nodes": 3, "detector": {"timeout": "200ms"}, "client-detector": {"timeout": "200ms"}},
            "queues": {"orders": {"replication": "passive", **(queue or {})}}, "producers": {"web": {"queue": "orders", "rate": "40/s"}},
            "consumers": {"worker": {"queue": "orders", "count": 2, "service": "exponential(20ms)"}}, **more}


def values(draw):
    """The same for guessed values, and for the keys outside faults."""
    time, share, rate = f"{draw.randrange(5, 40)}ms", f"{draw.randrange(5, 50)}%", f"{draw.randrange(5, 90)}/s"
    crash = {"faults": [{"at": "1s", "power-off": "leader"}]}
    zoned = {"cluster": {"nodes": 3, "zones": ["east", "west"]}}

    def queue(guess, usual, **more):
        return {"queue": guess, **more}, {"queue": usual, **more}

    def clients(section, guess, usual, queues=None):
        base = {"queue": "orders", **({"rate": rate} if section == "producers" else {})}
        return tuple({section: {"group": {**base, **keys}}, **(queues or {})} for keys in (guess, usual))

    log = {"queues": {"orders": {"kind": "log", "replication": "passive"}}}
    return {
        "raft": queue({"replication": "raft"}, {"replication": "quorum"}),
        "classic": queue({"replication": "classic"}, {"replication": "none"}),
        "passive-sync": queue({"replication": draw.choice(["passive-sync", "mirrored"])}, {"confirm-after": "all"}),
        "passive-async": queue({"replication": "passive-async"}, {"confirm-after": "primary"}, **crash),
        "passive-async with ship": queue({"replication": "passive-async", "ship": {"every": time}}, {"confirm-after": "primary", "ship": {"every": time}}),
        "leader": queue({"confirm-after": "leader"}, {"confirm-after": "primary"}),
        "least_loaded": queue({"dispatch": "least_loaded"}, {"dispatch": "least-loaded"}),
        "reject-publish": queue({"max-length": 1, "overflow": "reject-publish"}, {"max-length": 1, "overflow": "reject"}),
        "replication-factor": queue({"replication-factor": 2}, {"replicas": 2}),
        "min-insync-replicas": queue({draw.choice(["min-insync-replicas", "min-isr"]): 3}, {"min-in-sync": 3}, **crash),
        "retention": queue({"kind": "log", "retention": time}, {"kind": "log", "retention": {"time": time}}),
        "dead-letter": tuple({"queues": {"orders": {"max-length": 1, "dead-letter": to}, "dead": {}}} for to in ("dead", {"queue": "dead"})),
        "poisson": clients("producers", {"rate": f"poisson({rate})"}, {}),
        "acks": clients("producers", {"acks": -1}, {"acks": "all"}, log),
        "dedupe": clients("consumers", {"dedupe": True}, {"dedupe": {}}, {"queues": {"orders": {"replication": "active"}}}),
        "reject": clients("consumers", {"reject": share}, {"reject": {"probability": share}}),
        "service-time": clients("consumers", {draw.choice(["service-time", "processing-time"]): time}, {"service": time}),
        "delay": ({"network": {"delay": time}}, {"network": {"latency": time}}),
        "brokers": ({"cluster": {"brokers": 5, "partition-handling": "pause_minority"}}, {"cluster": {"nodes": 5, "partition-handling": "pause-minority"}}),
        "duplicates": ({"expect": {"duplicates": 0}}, {"expect": {"duplicated": 0}}),
        "confirm": clients("producers", {"confirm": False}, {"confirms": False}),
        "longest-outage": ({"expect": {"longest-outage": time}}, {"expect": {"max-outage": time}}),
        **{f"{name} per second": ({"expect": {name: f">= {rate}"}}, {"expect": {name: f">= {rate[:-2]}"}})
           for name in ("throughput.offered", "throughput.confirmed", "throughput.consumed")},
        "list of expectations": ({"expect": [{"lost": 0}, {"availability": share}]}, {"expect": {"lost": 0, "availability": share}}),
        "bare zone": tuple({**zoned, "faults": [{"at": "1s", "partition": [[f"{word}east"], [f"{word}west"]]}]} for word in ("", "zone ")),
    }


def pairs(draw):
    """Maps the name of each spelling to the keys of a scenario with it, and to the same keys in the standard spelling."""
    start, length = draw.randrange(100, 1000), draw.randrange(200, 1500)
    at, lasts, end = {"at": f"{start}ms"}, f"{length}ms", f"{start + length}ms"
    process, network, other = draw.choice(PROCESS), draw.choice(NETWORK), draw.choice(OTHER)
    (action, target), = process.items()
    fault = draw.choice([process, network, other])
    standard = {**at, **fault, "restart" if fault is process else "for": lasts}
    down, cut = {**at, **process, "restart": lasts}, {**at, **network, "for": lasts}
    slow, node = {**at, "delay": f"{draw.randrange(10, 90)}ms"}, draw.choice(["n1", "n2"])
    later = {"at": "2600ms", "disconnect": "random"}
    faults = {
        "duration for restart": ([{**at, **process, "duration": lasts}], [down]),
        "duration for for": ([{**at, **network, "duration": lasts}], [cut]),
        "for for restart": ([{**at, **process, "for": lasts}], [down]),
        "time": ([{"time": at["at"], **fault}], [{**at, **fault}]),
        "until": ([{**at, **fault, "until": end}], [standard]),
        "from and until": ([{"from": at["at"], **fault, "until": end}], [standard]),
        "heal all": ([{**at, **fault}, {"at": end, "heal": draw.choice(["all", True])}, later], [standard, later]),
        "heal one": ([{**at, "isolate": node}, slow, {"at": end, "heal": node}], [{**at, "isolate": node, "for": lasts}, slow]),
        "heal twice": ([{"at": "2900ms", "heal": "all"}, {**at, **network}, {"at": end, "heal": "all"}, {"at": "2600ms", **other}],
                       [cut, {"at": "2600ms", **other, "for": "300ms"}]),
        "restart": ([{**at, **process}, {"at": end, "restart": target}], [down]),
        "restart after heal": ([{**at, **process}, slow, {"at": end, "heal": "all"}, {"at": "2600ms", "restart": target}],
                               [{**down, "restart": f"{2600 - start}ms"}, {**slow, "for": lasts}]),
        "crash after heal": ([slow, {"at": end, "heal": "all"}, {"at": "2600ms", "crash": "random"}],
                             [{**slow, "for": lasts}, {"at": "2600ms", "crash": "random"}]),
        "bare group": ([{**at, "pause": "worker.2"}, {**later, "disconnect": "web"}],
                       [{**at, "pause": "consumer worker.2"}, {**later, "disconnect": "producer web"}]),
        "bare group in a link": ([{**slow, "of": f"web -> {node}"}], [{**slow, "of": f"producer web -> {node}"}]),
        "bare group in a partition": ([{**at, "partition": [[node, "web"], ["all", "worker"]]}],
                                      [{**at, "partition": [[node, "producer web"], ["all", "consumer worker"]]}]),
        "bare group in a trigger": ([{"when": {"event": "processed", "of": "worker"}, **fault}],
                                    [{"when": {"event": "processed", "of": "consumer worker"}, **fault}]),
        "between": ([{**slow, "between": [node, "n3"]}], [{**slow, "of": f"{node} <-> n3"}]),
        "between lists": ([{**slow, "between": [["n1", "n2"], "web"]}], [{**slow, "of": "[n1, n2] <-> producer web"}]),
        "node": ([{**slow, "node": node}], [{**slow, "of": node}]),
        "type": ([{**at, "type": action, "target": target, "duration": lasts}], [down]),
        "type crash": ([{**at, "type": "crash", "node": node}], [{**at, "kill": node}]),
        "type delay": ([{**at, "type": "delay", "latency": slow["delay"]}], [slow]),
        "type cut": ([{**at, "type": "cut", "between": [node, "n3"]}], [{**at, "cut": f"{node} <-> n3"}]),
        "loss": ([{**at, "loss": "20%"}], [{**at, "packet-loss": "20%"}]),
    }
    policy, loss = draw.choice(["random", "least-loaded"]), f"{draw.randrange(1, 9)}%"
    return {**{name: ({"faults": guess}, {"faults": usual}) for name, (guess, usual) in faults.items()},
            **values(draw),
            "load-balancing": ({"queue": {"load-balancing": policy}}, {"queue": {"dispatch": policy}}),
            "packet-loss": ({"network": {"packet-loss": loss}}, {"network": {"loss": loss}}),
            "normal": ({"network": {"latency": f"normal({length}us, 50us)"}}, {"network": {"latency": f"normal({length}us sd 50us)"}})}


SPELLINGS = list(pairs(random.Random(0)))


def fingerprint(crashq, scenario, *arguments):
    done = crashq("run", crashq.write("s.yaml", scenario), "--json", "--out=o", "--force", *arguments, status=(0, 1, 3))
    return json.loads(done.stdout)["fingerprint"]


def settings(crashq, scenario, *arguments):
    return yaml.safe_load(crashq("run", crashq.write("s.yaml", scenario), "--explain", *arguments).stdout)


def table(crashq, name):
    return list(csv.DictReader((crashq.directory / "out/latest" / name).read_text().splitlines()))


@pytest.mark.parametrize("name", SPELLINGS)
def test_the_fingerprint_is_the_same(crashq, name):
    for seed in range(1, 1 + (10 if os.environ.get("FULL_SIZE") else 1)):
        guess, usual = pairs(random.Random(f"{name} {seed}"))[name]
        assert fingerprint(crashq, system(**guess, seed=seed)) == fingerprint(crashq, system(**usual, seed=seed)), guess


def test_the_editor_schema_accepts_every_spelling_but_offers_only_the_standard_one(crashq):
    schema = crashq("describe", "schema").stdout
    files = [crashq.write(f"{i}.json", system(**guess)) for i, (guess, _) in enumerate(pairs(random.Random(1)).values())]
    subprocess.run(["jsonschema", *(f"-i{file}" for file in files), crashq.write("schema.json", schema)], cwd=crashq.directory, check=True)
    assert "load-balancing" not in json.loads(schema)["definitions"]["queues.NAME"]["properties"]


@pytest.mark.parametrize("one, other", [("dispatch", "load-balancing"), ("load-balancing", "dispatch")])
def test_a_change_replaces_the_other_spelling(crashq, one, other):
    variants = {"nested": {"queues": {"orders": {other: "random"}}}, "path": {f"queues.orders.{other}": "random"},
                "both": {"queues.orders": {other: "random"}}}
    scenario = system({one: "least-loaded"}, variants=variants)
    for name in variants:
        assert settings(crashq, scenario, "--only", name)["queues"]["orders"]["dispatch"] == "random"
        assert settings(crashq, scenario, "--only", name, f"--set=queues.orders.{one}=weighted")["queues"]["orders"]["dispatch"] == "weighted"
    swept = system(vary={f"queues.orders.{one}": ["random", "least-loaded"]})
    assert "vary" not in settings(crashq, swept, f"--set=queues.orders.{other}=weighted")


@pytest.mark.parametrize("written", [{"restart": "1s"}, {"duration": "1s"}, {"until": "2s"}], ids=str)
@pytest.mark.parametrize("change", ["restart=500ms", "duration=500ms", "for=500ms", "until=1500ms"])
def test_any_length_replaces_any_other(crashq, written, change):
    fault, = settings(crashq, system(faults=[{"at": "1s", "kill": "n1", **written}]), f"--set=faults.kill1.{change}")["faults"]
    assert fault["restart"] == "500ms" and not {"for", "duration", "until"} & set(fault)


@pytest.mark.parametrize("faults", [[{"at": "1s", "isolate": "n1", "until": "2s"}], [{"at": "1s", "isolate": "n1"}, {"at": "2s", "heal": "all"}]],
                         ids=["until", "heal"])
def test_the_end_stays_when_the_start_moves(crashq, faults):
    scenario = system(faults=faults, variants={"early": {"faults.isolate1.at": "500ms"}})
    assert settings(crashq, scenario, "--only=early")["faults"][0]["for"] == "1.5s"
    assert settings(crashq, scenario, "--set=faults.isolate1.at=500ms")["faults"][0]["for"] == "1.5s"
    crashq("run", crashq.write("s.yaml", system(faults=faults)), "--vary=faults.isolate1.at=500ms,1500ms")
    swept, separate = table(crashq, "runs.csv"), []
    for at, length in ("500ms", "1500ms"), ("1500ms", "500ms"):
        crashq("run", crashq.write("s.yaml", system(faults=[{"at": "1s", "isolate": "n1", "for": length}])), f"--vary=faults.isolate1.at={at}")
        separate += table(crashq, "runs.csv")
    assert swept == separate


def test_a_fault_after_an_ending_has_the_same_name_in_paths_and_results(crashq):
    faults = [{"at": "1s", "isolate": "n1"}, {"at": "2s", "heal": "all"}, {"at": "2s", "pause": "n2", "duration": "100ms"}]
    crashq("run", crashq.write("s.yaml", system(faults=faults)), "--set=faults.pause2.at=2.5s")
    assert [(row["fault"], row["begin"], row["end"]) for row in table(crashq, "faults.csv")] == [("isolate1", "1", "2"), ("pause2", "2.5", "2.6")]


def test_fault_sets_are_stored_and_replayed(crashq):
    sets = {"guess": [{"at": "1s", "type": "crash", "node": "worker"}, {"at": "2s", "restart": "worker"}],
            "usual": [{"at": "1s", "kill": "consumer worker", "restart": "1s"}]}
    crashq("compare", crashq.write("s.yaml", system(**{"fault-sets": sets}, variants={"a": {}, "b": {"cluster.nodes": 5}})),
           "--faults=guess,usual", "--runs=2", "--out=table", status=(0, 3))
    stored = (crashq.directory / "table/scenario.yaml").read_text()
    assert fingerprint(crashq, stored, "--only=b", "--set=faults=usual") == fingerprint(crashq, stored, "--only=b", "--set=faults=guess")
    crashq("replay", "o")


def test_a_group_with_the_name_of_a_target_does_not_change_that_target(crashq):
    scenario = system(faults=[{"at": "1s", "pause": name} for name in ("all", "leader", "random")])
    scenario["consumers"] = {name: {"queue": "orders"} for name in ("all", "leader", "random")}
    assert [fault["pause"] for fault in settings(crashq, scenario)["faults"]] == ["all", "leader", "random"]


def test_the_name_of_a_design_leaves_nothing_behind_in_another(crashq):
    scenario = system({"replication": "passive-async"}, variants={"sync": {"queues": {"orders": {"replication": "passive-sync"}}}, "own": {}})
    queue = settings(crashq, scenario, "--only=sync")["queues"]["orders"]
    assert (queue["confirm-after"], queue["ship"]["every"]) == ("all", "0s")
    assert settings(crashq, scenario, "--only=own", "--set=queues.orders.confirm-after=one")["queues"]["orders"]["confirm-after"] == "one"
    designs = "passive-async,passive-sync"
    crashq("compare", crashq.write("s.yaml", system()), f"--vary=queues.orders.replication={designs}", "--runs=2")
    varied = [row["value"] for row in table(crashq, "runs.csv") if row["measure"] == "latency.confirm.p50"]
    crashq("compare", "s.yaml", "--replication", designs, "--runs=2")
    assert varied and varied == [row["value"] for row in table(crashq, "runs.csv") if row["measure"] == "latency.confirm.p50"]
