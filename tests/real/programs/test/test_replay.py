"""`crashq replay RESULT -- COMMAND` runs a finding again with the user's program."""

import json
import os

import pytest
from crashq_plugin import Crashq

SCENARIO = {"duration": "12s", "cluster": {"nodes": 1}, "queues": {"orders": {}}, "program": {"patience": "10s"},
            "producers": {"shop": {"queue": "orders", "every": "2s"}}}


def worker(*habits: str) -> list[str]:
    return ["--", os.environ["SUBJECT"], "worker", *habits]


def find(crashq: Crashq) -> str:
    """Returns the printed result."""
    return crashq("test", crashq.write("shop.yaml", SCENARIO), "--only", "disconnect", "--out", "result", *worker("forgets"), status=1).stdout


def test_a_finding_fails_until_the_program_is_fixed(crashq: Crashq) -> None:
    assert "crashq replay result/finding-1 -- " in find(crashq)
    for path in "result", "result/finding-1":
        again = json.loads(crashq("replay", path, "--json", *worker("forgets"), status=1).stdout)
        assert again["test"]["findings"][0]["key"] == crashq.result("result")["test"]["findings"][0]["key"]
        crashq("replay", path, *worker())
    assert json.loads(crashq("replay", "--json", "--", "result/finding-1", status=1).stdout)["identical"]
    crashq("serve", "--virtual-time", "--discard-writes", "result/finding-1/scenario.yaml", *worker("forgets"), status=1)


def test_only_a_result_of_test_takes_a_command(crashq: Crashq) -> None:
    scenario = crashq.write("shop.yaml", {**SCENARIO, "faults": [{"at": "3s", "disconnect": "program"}]})
    crashq("serve", "--virtual-time", scenario, "--set", "duration=30s", "--out", "served", *worker("forgets"), status=1)
    assert "repeat the 'crashq serve' command" in crashq("replay", "served", *worker(), status=2).stderr
    crashq("run", crashq.write("plain.yaml", {"duration": "3s", "queues": {"orders": {}}, "producers": SCENARIO["producers"]}), "--out", "run")
    assert "has no program" in crashq("replay", "run", *worker(), status=2).stderr


@pytest.mark.parametrize("stored", [{"program": {"roles": {"worker": {"command": "./sent"}}}}, {"broker": {"name": "nats", "dir": "FOLDER"}},
                                    {"broker": {"name": "FOLDER/recipe.yaml"}}])
def test_no_stored_path_is_executed(crashq: Crashq, stored: dict[str, object]) -> None:
    """The scripts write to a pipe, because a confined program cannot create a file."""
    find(crashq)
    os.mkfifo(crashq.directory / "started")
    for name in "sent", "nats-server":
        (crashq.directory / crashq.write(name, f"#!/bin/sh\necho 1<>{crashq.directory}/started\n")).chmod(0o755)
    crashq.write("recipe.yaml", {"version": f"{crashq.directory}/sent", "start": f"{crashq.directory}/sent", "ports": [1]})
    crashq.write("result/finding-1/scenario.yaml", json.dumps(stored).replace("FOLDER", str(crashq.directory)))
    with open(os.open(crashq.directory / "started", os.O_RDWR | os.O_NONBLOCK), "rb") as pipe:
        crashq("replay", "result/finding-1", "--", "true", status=2 if "broker" in stored else 3)
        assert pipe.read() is None


def test_a_stored_option_cannot_open_the_network(crashq: Crashq) -> None:
    find(crashq)
    result = crashq.result("result")
    result["test"]["serve_options"].append("--share-network")
    crashq.write("result/result.json", result)
    assert "--share-network" in crashq("replay", "result/finding-1", *worker(), status=2).stderr
