"""Trials give the same result on any number of cores, and delay no verdict."""
import os
import pty
import signal
import subprocess

import pytest
from advice import CASES, SHIPPED

pytestmark = pytest.mark.explains


@pytest.mark.parametrize("budget", [[], ["--rerun-budget", 33]], ids=["the usual budget", "a budget that ends"])
def test_the_result_does_not_depend_on_the_threads(crashq, budget):
    for jobs in 1, 5:
        crashq("run", CASES / "wrong-fix.yaml", *budget, "--jobs", jobs, "--out", f"jobs-{jobs}", status=1)
    assert (crashq.directory / "jobs-1/result.json").read_bytes() == (crashq.directory / "jobs-5/result.json").read_bytes()
    summary = crashq.result("jobs-1")["summary"]
    assert summary["fix_search"]["runs"] > 5 and ("fix" in summary) == (not budget)


FAILOVER = """
duration: 40s
cluster: {nodes: 3, detector: {timeout: 3s}, client-detector: {timeout: 500ms}}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, rate: 10/s, max-in-flight: 1, connect-timeout: 1s}}
consumers: {w: {queue: q, count: 2, service: 50ms, connect-timeout: 1s}}
faults: [{at: 3s, power-off: leader of q, restart: 20s}]
expect: {max-outage: 4s}
"""


def test_searches_that_run_ahead_change_no_byte(crashq):
    for jobs in 1, 2, 8:
        crashq("run", crashq.write("s.yaml", FAILOVER), "--jobs", jobs, "--out", f"jobs-{jobs}", status=1)
    assert len({(crashq.directory / f"jobs-{jobs}/result.json").read_bytes() for jobs in (1, 2, 8)}) == 1
    summary = crashq.result("jobs-1")["summary"]
    assert "timeout" in summary["proof"] and summary["fix_search"]["runs"] > 0


def test_a_trial_means_what_its_arguments_mean_to_run(crashq):
    crashq("run", crashq.write("s.yaml", FAILOVER), status=1)
    timeout = crashq.result()["summary"]["proof"]["timeout"]
    crashq("run", "s.yaml", *(f"--set={key}={timeout['tried']}" for key in timeout.get("keys", [timeout["key"]])), status=(0, 1))
    assert crashq.result()["outage"][timeout["of"]]["longest"] == pytest.approx(timeout["remaining"])


def on_terminal(crashq, *arguments, interrupt_at=None):
    """The exit code, and all that was printed. The terminal has no size, so no line wraps."""
    reader, writer = pty.openpty()
    text = ""
    with subprocess.Popen([os.environ["CRASHQ"], *map(str, arguments)], cwd=crashq.directory, stdout=writer, stderr=subprocess.DEVNULL,
                          env={**os.environ, "NO_COLOR": "1"}) as process:
        os.close(writer)
        while True:
            try:
                part = os.read(reader, 4096).decode()
            except OSError:  # Linux has no end of file here
                part = ""
            if not part:
                break
            text += part
            if interrupt_at and interrupt_at in text:
                process.send_signal(signal.SIGINT)
                interrupt_at = None
    os.close(reader)
    return process.returncode, text.replace("\r\n", "\n")


def test_a_terminal_gets_the_same_text_as_a_pipe(crashq):
    command = ["run", CASES / "costly-fix.yaml", "--out", "result", "--force"]
    assert on_terminal(crashq, *command) == (1, crashq(*command, status=1).stdout)


def test_the_verdict_comes_before_the_reruns_and_an_interrupt_keeps_the_result(crashq):
    status, text = on_terminal(crashq, "run", SHIPPED / "studies/replication.yaml", "--only", "passive-primary", "--set", "expect.lost=0",
                               "--seed", 3, "--jobs", 1, interrupt_at="FAIL")
    result = crashq.result()
    assert status == 130 and text.count("FAIL") == 1 and "was interrupted" in text
    assert result["verdict"] == "violated" and result["summary"]["proof"]["interrupted"] and "fix" not in result["summary"]
