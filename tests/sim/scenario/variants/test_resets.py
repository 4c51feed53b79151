"""No setting is dropped silently, and it does not matter how a setting is given."""
import csv
import json
import os
import random
import shlex

import pytest
import yaml

VARY = "--vary=queues.orders.replication=active,passive"
EAGER = {"replication": "active", "confirm-after": "one"}  # a passive queue that loses this key waits for its dead follower
VARIANTS = {"active": {"queues.orders.replication": "active"}, "passive": {}}


def system(queue=None, **more):
    return {"duration": "30s", "cluster": {"nodes": 3}, "queues": {"orders": {"replication": "passive", **(queue or {})}},
            "producers": {"web": {"queue": "orders", "rate": "10/s"}}, "consumers": {"worker": {"queue": "orders", "dedupe": {}}},
            "faults": [{"at": "10s", "power-off": "n3", "restart": "10s"}], **more}


def last_stop(crashq):
    return crashq.result()["points"][-1]["scorecard"]["publish_stop"]["value"]


def settings(crashq, *arguments):
    return yaml.safe_load(crashq("run", "--explain", *arguments).stdout)


def test_a_note_names_the_dropped_key_and_both_ways_to_keep_it_work(crashq):
    crashq.write("s.yaml", system(EAGER | {"recovery": "active"}))
    notes = crashq("compare", "s.yaml", VARY, "--runs=2").stderr
    assert "'confirm-after: one'" in notes and "keep: [queues.orders.confirm-after]" in notes
    assert "recovery" not in notes, "a passive queue has no such value"
    assert last_stop(crashq) > 2
    for way in "keep=[queues.orders.confirm-after]", "queues.orders.confirm-after=one":
        assert "confirm-after" not in crashq("compare", "s.yaml", VARY, "--runs=2", "--set", way).stderr
        assert last_stop(crashq) == 0
        crashq("compare", "out/latest/scenario.yaml", "--runs=3")
        assert last_stop(crashq) == 0, "the stored file must mean the same"


@pytest.mark.explains
def test_a_rerun_has_the_settings_of_its_point(crashq):
    crashq("compare", crashq.write("s.yaml", system(EAGER)), VARY, "--runs=3", "--set=producers.web.rate=40/s")
    advice = next(row["timeout"] for row in crashq.result()["points"][1]["deciding"].values() if "timeout" in row)
    crashq("run", "s.yaml", "--vary=queues.orders.replication=passive", "--set=producers.web.rate=40/s",
           f"--set={advice['key']}={advice['tried']}", "--seed", advice["seed"])
    assert advice["remaining"] == pytest.approx(last_stop(crashq), abs=0.1)


def test_the_printed_command_repeats_a_point_that_dropped_a_key(crashq):
    file = crashq.write("s.yaml", system(EAGER, expect={"max-outage": "2s"}))
    line = next(line for line in crashq("run", file, VARY, status=1).stdout.splitlines() if line.startswith("next"))
    stop = last_stop(crashq)
    crashq(*shlex.split(line)[2:], status=1)
    assert last_stop(crashq) == stop


@pytest.mark.parametrize("key, value", [("catch-up", True), ("confirm-after", "majority")])
def test_an_override_reaches_the_selected_variant_and_is_stored(crashq, key, value):
    crashq("run", crashq.write("s.yaml", system(variants=VARIANTS)), "--only=active", f"--set=queues.orders.{key}={value}")
    assert settings(crashq, "out/latest/scenario.yaml", "--only=active")["queues"]["orders"][key] == value
    assert (crashq.result()["queues"]["orders"]["divergent_messages"] == 0) == (key == "catch-up")
    crashq("replay", "out/latest")


def test_an_override_must_suit_every_selected_variant(crashq):
    done = crashq("compare", crashq.write("s.yaml", system(variants=VARIANTS)), "--runs=2", "--set=queues.orders.confirm-after=majority", status=2)
    assert done.stderr.startswith("--set:1:29")


@pytest.mark.parametrize("setting", ["confirm-after=primary", "ship.every=1s"])
def test_an_override_that_the_new_kind_lacks_gets_a_note(crashq, setting):
    done = crashq("validate", crashq.write("s.yaml", system(variants=VARIANTS)), f"--set=queues.orders.{setting}")
    assert "does not apply to 'replication: active'" in done.stderr


def test_a_variant_that_is_not_selected_gets_no_note(crashq):
    crashq.write("s.yaml", system({"confirm-after": "one"}, variants=VARIANTS, duration="11s"))
    assert "drops" in crashq("run", "s.yaml", "--only=active").stderr
    assert "drops" not in crashq("run", "s.yaml", "--only=passive").stderr


@pytest.mark.parametrize("keep", ["confirm-after", ["queues.other.ship"], ["queues.orders.shipp"], [["a"]]])
def test_keep_needs_paths_that_exist(crashq, keep):
    assert crashq("validate", crashq.write("s.yaml", system(keep=keep)), status=2).stderr.startswith("s.yaml:")


def random_settings(rng):
    time = f"{int(10 ** rng.uniform(0.5, 3))}ms"
    kind = rng.choice(["active", "passive", "quorum"])
    queue = {"active": {"confirm-after": rng.choice(["one", "majority", "all"]), "catch-up": rng.choice(["true", "false"])},
             "passive": {"confirm-after": rng.choice(["primary", "one", "all"]), "catch-up": rng.choice(["true", "false"]),
                         "ship.every": time, "election.on-disconnect": time, "min-in-sync": 2},
             "quorum": {"election.on-disconnect": f"uniform({time}..2s)", "replicas": 3}}[kind]
    kinds = {"queues.orders.replication": kind, "cluster.detector.kind": rng.choice(["phi", "freshness"])}
    values = {f"queues.orders.{key}": value for key, value in queue.items()} | {"cluster.detector.interval": f"{rng.randint(20, 500)}ms"}
    return kinds, {path: value for path, value in values.items() if rng.random() < 0.7}


def nested(scenario, values):
    scenario = json.loads(json.dumps(scenario))
    for path, value in values.items():
        *parents, key = path.split(".")
        node = scenario
        for parent in parents:
            node = node.setdefault(parent, {})
        node[key] = value
    return scenario


@pytest.mark.parametrize("seed", range(100 if os.environ.get("FULL_SIZE") else 5))
def test_explicit_keys_give_the_same_run_however_they_are_given(crashq, seed):
    """A sweep stores no fingerprints, so the runs are also compared by all their measures."""
    rng = random.Random(seed)
    base = nested(system(duration="3s", drain={"for": "2s"}, faults=[{"at": "1s", "power-off": "n1", "restart": "1s"}]), random_settings(rng)[0])
    kinds, values = random_settings(rng)

    def run(scenario, *arguments):
        crashq("run", crashq.write("s.yaml", scenario), "--runs=2", "--jobs=1", "--force", *arguments, status=(0, 3))
        with open(crashq.directory / "out/latest/runs.csv") as rows:
            return crashq.result().get("fingerprint"), [(row["measure"], row["value"]) for row in csv.DictReader(rows)]

    def options(name, settings):
        return [f"--{name}={path}={value}" for path, value in settings.items()]

    plain = run(nested(base, kinds | values))
    assert plain[0] is not None
    assert run(base | {"variants": {"v": kinds | values}}, "--only=v") == plain
    assert run(base, *options("set", kinds | values)) == plain
    assert run(base | {"variants": {"v": kinds}}, "--only=v", *options("set", values)) == plain
    assert run((crashq.directory / "out/latest/scenario.yaml").read_text(), "--only=v") == plain
    assert run(base, *options("vary", kinds | values))[1] == plain[1]
