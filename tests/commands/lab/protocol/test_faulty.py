"""Programs that crash, hang, write nonsense or are not deterministic."""
# Requires: ps
import json
import os
import re
import signal
import subprocess
import time

import pytest

DECLARATION = {"protocol": 1, "guarantees": {}, "messages": ["hello"], "timers": {"tick": "delay"}}
MESSAGE = "2-1-0-256-1-7"


def scripted(crashq, declaration=DECLARATION, reply=""):
    """A program that answers each event with the same line."""
    crashq.write("first", json.dumps(declaration) + "\n" if isinstance(declaration, dict) else declaration)
    crashq.write("reply", reply + "\n")
    return ["--model", "pair=cat first; while read -r _; do cat reply; done"]


def is_running(pid):
    state = subprocess.run(["ps", "-o", "stat=", "-p", str(pid)], capture_output=True, text=True).stdout.strip()
    return state != "" and not state.startswith("Z")


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


@pytest.mark.parametrize("declaration, error", [
    ("starting...\n", "not JSON"),
    ({**DECLARATION, "protocol": 2}, "'protocol' must be 1"),
    ({"protocol": 1}, "'guarantees' is missing"),
    ({**DECLARATION, "guarantees": {"durable": []}}, "'durable' is unknown here"),
    ({**DECLARATION, "guarantees": {"durability": ["crash"]}}, "one of kill, power-off"),
    ({**DECLARATION, "timers": {"two words": "delay"}}, "must be a letter"),
    ({**DECLARATION, "timers": {f"t{i}": "delay" for i in range(11)}}, "at most 10 names"),
    ({**DECLARATION, "settings": {"peers": []}}, "a string, a number or a boolean"),
])
def test_a_wrong_declaration_is_a_usage_error(crashq, model, declaration, error):
    assert error in crashq("validate", "pair.yml", *scripted(crashq, declaration), status=2).stderr


def test_empty_lines_windows_line_ends_and_whole_floats_are_accepted(crashq, model):
    crashq("validate", "pair.yml", *scripted(crashq, '\r\n{"protocol": 1.0, "guarantees": {}, "max_nodes": 2.0}\r\n\r\n'))


@pytest.mark.parametrize("value, error", [("pair", "takes a name"), ("broker=true", "already"), ("pair=./absent", "exited with 127")])
def test_a_wrong_option_is_a_usage_error(crashq, model, value, error):
    assert error in crashq("validate", "pair.yml", "--model", value, status=2).stderr


@pytest.mark.parametrize("action, error", [
    ({"do": "jump"}, "'do' must be one of send, write"),
    ({"do": "send", "peer": 2, "name": "hello"}, "'peer' must be an integer from 0 to 1"),
    ({"do": "send", "peer": 1, "name": "bye"}, "'name' must be one of hello"),
    ({"do": "send", "to": 1, "name": "hello"}, "'to' is unknown here"),
    ({"do": "write", "record": 1, "adds": MESSAGE}, "the unchanged message"),
    ({"do": "set_timer", "name": "tick", "ms": 0}, "'ms' must be a number"),
    ({"do": "role", "leader": 0, "term": 1, "members": [1]}, "must include the leader"),
    (None, "'do' must be a string"),
])
def test_a_wrong_action_is_named_with_its_position(crashq, model, action, error):
    reply = json.dumps({"id": 1, "state": 0, "actions": [{"do": "sync"}, action]})
    stderr = crashq("run", "pair.yml", *scripted(crashq, reply=reply), status=4).stderr
    assert "action 2: " in stderr and error in stderr and '"event":"start"' in stderr


@pytest.mark.parametrize("reply, error", [
    ('{"id": 1, "state": 0}', "'id' must be 2"),
    ('{"id": 1}', "'state' is missing"),
    ('{"id": 1, "state": 0} x', "not JSON"),
    ('{"id": 1, "state": 18446744073709551616}', "more than 64 bits|not JSON .number"),  # a newer json-c rejects it by itself
    ('{"id": 1, "state": 0}\n{}', "more than one line"),
])
def test_a_wrong_reply_ends_crashq(crashq, model, reply, error):
    assert re.search(error, crashq("run", "pair.yml", *scripted(crashq, reply=reply), status=4).stderr)


def test_an_endless_line_is_cut_off(crashq, model):
    assert "more than 64 MiB" in crashq("validate", "pair.yml", "--model", "pair=cat /dev/zero", status=2).stderr


@pytest.mark.parametrize("command", ["run", "check"])
@pytest.mark.parametrize("body", [
    "def on_publish(self, *event): super().on_publish(*event); self.send(1, 'stored', -random.random())",
    "seen = []\ndef on_publish(self, *event): super().on_publish(*event); self.seen.append(1); self.send(1, 'stored', -len(self.seen))",
], ids=["random", "hidden state"])
def test_a_program_that_is_not_deterministic_gets_no_verdict(crashq, model, command, body):
    assert "is not deterministic" in crashq(command, "pair.yml", *model("pair", body), status=4).stderr


def test_after_a_crash_the_finished_runs_resume_unless_the_program_changed(crashq, model):
    crashes = """
        def on_start(self, log):
            with open("starts", "a") as starts:
                starts.write(".")
            if os.path.getsize("starts") == 9:  # the first of the third run
                print("out of luck")
                os._exit(7)
            super().on_start(log)"""
    hunt = ["hunt", "pair.yml", "--set", "faults=[]", "--set", "duration=1s", "--runs", 4, "--jobs", 1, "--out", "found"]
    stderr = crashq(*hunt, *model("pair", crashes), status=4).stderr
    assert "out of luck" in stderr and "exited with 7" in stderr
    crashq(*hunt, *model("pair", crashes + " # edited"), "--resume", status=2)
    (crashq.directory / "starts").write_text("." * 100)
    crashq(*hunt, *model("pair", crashes), "--resume")
    assert crashq.result("found")["runs"] == 4
    assert (crashq.directory / "starts").stat().st_size == 100 + 2 * 3


HANGS = """
def on_publish(self, *event):
    with open("pid.new", "w") as pid:
        pid.write(str(os.getpid()))
    os.rename("pid.new", "pid")
    time.sleep(600)
"""


def test_a_hanging_program_is_killed(crashq, model):
    stderr = crashq("run", "pair.yml", *model("pair", HANGS), status=4).stderr
    assert "no whole line for 10 s" in stderr and '"event":"publish"' in stderr
    wait_until(lambda: not is_running((crashq.directory / "pid").read_text()))


def test_no_process_survives_the_death_of_crashq(crashq, model):
    pid = crashq.directory / "pid"
    with subprocess.Popen([os.environ["CRASHQ"], "run", "pair.yml", *model("pair", HANGS)], cwd=crashq.directory) as process:
        wait_until(pid.exists)
        assert is_running(pid.read_text())
        process.send_signal(signal.SIGKILL)
    wait_until(lambda: not is_running(pid.read_text()))
