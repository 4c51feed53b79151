"""crashq shrink --keep-design"""
import pathlib

import yaml

CLUSTER = pathlib.Path(__file__).with_name("drops-cluster.yaml")


def stored(crashq, folder):
    """The scenario with all its defaults."""
    return yaml.load(yaml.load((crashq.directory / folder / "repro.yaml").read_text(), yaml.BaseLoader)["scenario"], yaml.BaseLoader)


def design(crashq, folder):
    scenario = stored(crashq, folder)
    for producer in scenario["producers"].values():
        for key in "count", "rate", "every":
            producer.pop(key, None)
    return {key: scenario.get(key) for key in ("cluster", "network", "queues", "producers", "consumers", "dependencies", "measures")}


def test_the_default_lists_what_it_removed_and_warns(crashq):
    crashq("run", CLUSTER, "--seed", 7, "--set", "duration=5s", "--out", "s", status=1)
    said = crashq("shrink", "s", "--jobs", 1, "--out", "small").stderr
    assert stored(crashq, "small")["cluster"]["nodes"] == "1"
    assert "cluster.nodes=3" in said and "queues.orders.replication=passive" in said and "fsync" not in said
    assert "do not test fixes" in said and "crashq shrink s --keep-design" in said


def test_three_replicas_stay(crashq):
    crashq("run", CLUSTER, "--seed", 7, "--set", "duration=5s", "--out", "s", status=1)
    said = crashq("shrink", "s", "--keep-design", "--jobs", 1, "--out", "small").stderr
    assert design(crashq, "small") == design(crashq, "s") and "warning" not in said
    assert stored(crashq, "small")["duration"] == "2s" and "chaos" not in str(stored(crashq, "small")["faults"])


def test_a_hunt_keeps_the_design(crashq):
    crashq.write("lossy.yaml", {"duration": "3s", "cluster": {"nodes": 3}, "queues": {"q": {"durable": False}}, "expect": {"lost": 0},
                                "producers": {"p": {"queue": "q", "every": "500ms"}}, "faults": [{"at": "2s", "kill": "all"}]})
    crashq("hunt", "lossy.yaml", "--runs", 1, "--jobs", 1, "--out", "hunt", status=1)
    assert stored(crashq, "hunt/lost-0-failed-after-kill")["cluster"]["nodes"] == "3"
