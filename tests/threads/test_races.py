"""Runs each command that has threads under ThreadSanitizer, which exits with 66 at the first race."""
import os
import pathlib

import pytest

pytestmark = pytest.mark.explains

TOP = pathlib.Path(__file__).parents[2]
CASES, WORK = TOP / "tests/commands/study/explain/cases", TOP / "tests/bench/work"
SMALL = """
duration: 20s
cluster: {nodes: 3, detector: {timeout: 3s}, client-detector: {timeout: 3s}}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, rate: 10/s, max-in-flight: 1}}
consumers: {w: {queue: q, count: 2, service: 50ms}}
faults: [{at: 3s, power-off: leader of q, restart: 12s}]
expect: {max-outage: 4s}
"""
COMMANDS = {
    "the cause, the timeout, the limit and the fix of a run": ["run", "small.yaml"],
    "a proof that resumes from snapshots": ["run", WORK / "four-faults.yaml"],
    "several seeds": ["run", CASES / "wrong-fix.yaml", "--runs", 6],
    "a strict budget": ["run", "small.yaml", "--rerun-budget", 30],
    "a sweep": ["run", "small.yaml", "--runs", 2, "--vary", "cluster.detector.timeout=1s,3s"],
    "a comparison": ["compare", CASES / "variants.yaml", "--runs", 4],
    "a table": ["compare", "small.yaml", "--replication", "all", "--faults", "standard", "--runs", 2],
    "a survey": ["tune", "small.yaml"],
    "tuning": ["tune", "small.yaml", "--vary", "cluster.detector.timeout=500ms,1s,3s", "--minimize", "max-outage", "--runs", 6],
    "a hunt": ["hunt", CASES / "variants.yaml", "--only", "short", "--runs", 12],
    "a swarm": ["hunt", "--swarm", "--runs", 30],
    "a horizon": ["run", TOP / "scenarios/studies/nines.yaml", "--set", "horizon=3d"],
    "an audit": ["audit", TOP / "tests/commands/deployment/audit/inputs/in-memory.json"],
    "model checking": ["check", TOP / "scenarios/check/no-fsync.yaml"],
}


def test_the_program_has_the_sanitizer():
    assert b"__tsan_init" in pathlib.Path(os.environ["CRASHQ"]).read_bytes()


@pytest.mark.parametrize("name", COMMANDS)
def test_no_race(crashq, monkeypatch, name):
    monkeypatch.setenv("TSAN_OPTIONS", "halt_on_error=1")
    monkeypatch.setenv("G_SLICE", "always-malloc")  # older versions of GLib pass memory between threads behind their own locks
    crashq.write("small.yaml", SMALL)
    crashq(*COMMANDS[name], "--jobs", 4, status=(0, 1, 3))
