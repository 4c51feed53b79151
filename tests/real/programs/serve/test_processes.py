"""`kill`, `stop` and `pause` of the program, with real processes. The tests wait for states, and time nothing."""

import contextlib
import os
import pathlib
import pty
import signal
import subprocess
import sys
import time

import pytest

# Notes its ids, among them that of an orphan in a session of its own, and then each SIGTERM.
TREE = """
import os, signal, sys, time
def note(name, text):
    with open(name, "a") as file:
        file.write(f"{text}\\n")
def on_term(*_):
    note("terms", os.getpid())
    if sys.argv[1] == "obeys":
        os._exit(9)
signal.signal(signal.SIGTERM, on_term)
note("ports", os.environ["CRASHQ_SERVER"])
if os.fork() == 0:
    os.setsid()
    if os.fork() != 0:
        os._exit(0)
else:
    os.wait()
note("ids", os.getpid())
while True:
    time.sleep(0.1)
"""


def crashq(*words):
    return subprocess.run(["crashq", *words], capture_output=True, text=True, timeout=120, check=False)


def until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


def noted(name):
    path = pathlib.Path(name)
    return [int(word) for word in path.read_text().split()] if path.exists() else []


def states(ids):
    """T: stopped; S: alive; X: gone."""
    def state(number):
        with contextlib.suppress(OSError):
            letter = pathlib.Path(f"/proc/{number}/stat").read_text().rsplit(") ", 1)[1][0]
            return {"T": "T", "Z": "X", "X": "X"}.get(letter, "S")
        return "X"
    return "".join(map(state, ids))


def fault(text):
    done = crashq("fault", f"--port={noted('ports')[0]}", text)
    assert done.returncode == 0, done.stderr


@contextlib.contextmanager
def tree(manner, stdin=subprocess.DEVNULL):
    command = ["crashq", "serve", "--port=0", "--out=result", "--", sys.executable, "-c", TREE, manner]
    with subprocess.Popen(command, stdin=stdin, stdout=subprocess.DEVNULL, start_new_session=True) as server:
        try:
            until(lambda: len(noted("ids")) == 2)
            yield server, noted("ids")
        finally:
            server.kill()


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_a_kill_ends_all_processes_and_the_result_tells_it():
    with tree("obeys") as (server, first):
        fault("kill: program, restart: 10ms")
        until(lambda: len(noted("ids")) == 4)
        assert states(noted("ids")) == "XXSS" and noted("terms") == []
        server.terminate()
        assert server.wait() == 130
    assert states(noted("ids")) == "XXXX"
    assert "with identical events" in crashq("replay", "result").stdout
    story = crashq("trace", "result").stdout
    assert story.index("killed by fault 'kill1'") < story.index("started again")


@pytest.mark.parametrize("manner, grace", [("obeys", "1h"), ("ignores", "300ms")])
def test_a_stop_kills_only_after_the_grace_time(manner, grace):
    with tree(manner) as (server, first):
        fault("pause: program")
        fault(f"stop: program, grace: {grace}, restart: 0s")
        until(lambda: len(noted("ids")) == 4)
        assert states(first) == "XX"
        assert manner == "ignores" or sorted(noted("terms")) == sorted(first)
        fault("kill: program")
        server.terminate()
        server.wait()
    assert ("killed by fault 'stop2'" in crashq("trace", "result").stdout) == (manner == "ignores")


def test_on_a_terminal_a_pause_spares_crashq_and_other_processes():
    master, terminal = pty.openpty()
    with subprocess.Popen(["sleep", "600"]) as other, tree("obeys", terminal) as (server, ids):
        try:
            assert server.pid in map(os.getpgid, ids)
            fault("pause: program")
            fault("pause: program, for: 0s")
            until(lambda: states(ids) == "TT")
            assert states([server.pid, other.pid]) == "SS"
            fault("heal")
            assert states(ids) == "SS"
        finally:
            other.kill()
            os.close(master)
            os.close(terminal)


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_no_paused_process_outlives_crashq(number):
    with tree("obeys") as (server, ids):
        fault("pause: program")
        os.killpg(server.pid, number)
        until(lambda: states(ids) == "XX")
        assert noted("terms") != []
