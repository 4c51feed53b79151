"""The verdict on real programs: their processes, their protocol errors and their ledgers reach it."""

import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys

import pytest

PROGRAMS = pathlib.Path(__file__).with_name("mistakes.py")
SCENARIO = """
queues: {orders: {}, statistics: {}, jobs: {}}
producers: {web: {queue: jobs, every: 1ms, messages: 6}}
program: {patience: 100ms, may-lose: statistics}
"""
FINDINGS = {
    "stale_tag": ("unknown_delivery_tags", "had an unknown delivery tag"),
    "dead_sender": ("stalled_publishers", "queue statistics, process 2 of 2"),
    "web_handler": ("wanted_not_done", "(id '2'"),
    "ack_first": ("acknowledged_not_done", "never done (web.1/3, queue jobs"),
}


def crashq(folder, *words, **more):
    return subprocess.run(["crashq", *words], cwd=folder, capture_output=True, text=True, timeout=120, check=False, **more)


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    folder = tmp_path_factory.mktemp("verdicts")
    (folder / "scenario.yaml").write_text(SCENARIO)

    def serve(case):
        out = "--out=" + "-".join(case)
        return crashq(folder, "serve", "scenario.yaml", "--port=0", out, "--", sys.executable, PROGRAMS, *case)

    cases = [(name, mode) for name in FINDINGS for mode in ("good", "bug")]
    with concurrent.futures.ThreadPoolExecutor(len(cases)) as pool:
        return folder, dict(zip(cases, pool.map(serve, cases)))


@pytest.mark.parametrize("name", FINDINGS)
@pytest.mark.parametrize("mode, status", [("good", 0), ("bug", 1)])
def test_a_program_gets_its_verdict_and_keeps_it_in_its_result(runs, name, mode, status):
    folder, done = runs[0], runs[1][name, mode]
    assert done.returncode == status, done.stdout + done.stderr
    program = json.loads((folder / f"{name}-{mode}" / "result.json").read_text())["program"]
    finding, words = FINDINGS[name]
    assert program[finding] == status, done.stdout
    for text in (done.stdout, crashq(folder, "report", f"{name}-{mode}", "--as=text").stdout):
        assert any(words in line for line in text.splitlines() if line.startswith("FAIL ")) == (status == 1)
    again = crashq(folder, "replay", f"{name}-{mode}", "--json")
    assert (again.returncode, json.loads(again.stdout)["program"]) == (status, program)


def test_a_ledger_of_the_user_counts_from_its_end_and_stays(tmp_path):
    (tmp_path / "ledger").write_text("want old\n")
    script = 'cd /; echo "want new" >>"$CRASHQ_LEDGER"'
    done = crashq(tmp_path, "serve", "--port=0", "--", "sh", "-c", script, env=os.environ | {"CRASHQ_LEDGER": "ledger"})
    assert done.returncode == 1 and "1 requested job is neither done nor in a queue (id 'new')" in done.stdout
    assert (tmp_path / "ledger").read_text() == "want old\nwant new\n"
    done = crashq(tmp_path, "serve", "--port=0", "--", "true", env=os.environ | {"CRASHQ_LEDGER": "/dev/null"})
    assert done.returncode == 4 and "to a regular file" in done.stderr


def test_a_temporary_ledger_is_removed(tmp_path):
    done = crashq(tmp_path, "serve", "--port=0", "--quiet", "--", "sh", "-c", 'ls "$CRASHQ_LEDGER"')
    assert done.returncode == 0 and done.stdout and not os.path.exists(done.stdout.strip())
