"""Raft with published bugs: a hunt finds them, and their traces can be read."""
import os
import pathlib
import re
import shlex
import shutil

import pytest

PUBLISHED = pathlib.Path(__file__).parents[1] / "check/cases/published"
RAFT = ["--model", "raft=python3 raft.py"]
RAW_MESSAGE = re.compile(r"\d+(-\d+){5}")


@pytest.fixture
def raft(crashq, model):
    """raft(COMMAND, BUG, OPTION...) runs the command on raft.yml."""
    shutil.copytree(PUBLISHED, crashq.directory, dirs_exist_ok=True)
    return lambda command, bug, *options, status: crashq(
        command, "raft.yml", *RAFT, "--set", f"model-settings.bug={bug}", "--out", "found", *options, status=status)


@pytest.mark.parametrize("bug", ["truncate", "longest", "vote"] if os.environ.get("FULL_SIZE") else ["truncate"])
def test_a_hunt_finds_the_bug_and_its_next_command_repeats_it(crashq, raft, bug):
    output = raft("hunt", bug, "--first", "--runs", 100, status=1).stdout
    crashq(*shlex.split(re.search(r"^next +crashq (.*)", output, re.MULTILINE)[1]), status=1)
    assert not re.search(r"discarded .*, which", crashq("trace", "out/latest", "--all", *RAFT).stdout)
    assert not RAW_MESSAGE.search(output)


def test_a_second_run_fails_no_expectation(crashq, raft):
    raft("hunt", "none", "--runs", 2, "--set", "expect={queues.orders.leader_changes: at most 1}", status=0)


def test_a_chaos_with_a_key_gets_no_second_run(crashq, raft):
    raft("hunt", "truncate", "--runs", 2, "--set", "faults=[{chaos: {keep-majority: true}}]", status=0)


def steps(crashq):
    return [step["events"] for step in crashq.result("found")["traces"][-1]["story"]["steps"]]


def test_a_counterexample_shows_a_vote_and_the_restart_that_forgets_it(crashq, raft):
    raft("check", "vote", "--set", "check={faults: 2, reorderings: 0, messages: 1}", status=1)
    assert any(re.match(r"n\d sends vote \[\d,true\]", step) for step in steps(crashq))
    assert any(re.search(r"started again; n\d changes .*voted: \d -> null", step) for step in steps(crashq))
    assert re.search(r"sends vote to n\d: \[\d,true\]", crashq("trace", "found", "--all", *RAFT).stdout)
