"""A hunt ends early only if every seed fails in the same way, and the user has not chosen its length."""
import re

import pytest

SYSTEM = {
    "duration": "1s",
    "queues": {"orders": {"fsync": "never"}},
    "producers": {"web": {"queue": "orders", "rate": "20/s"}},
    "consumers": {"worker": {"queue": "orders", "service": "200ms"}},
    "expect": {"lost": 0},
}
POWER_OFF = {"at": "800ms", "power-off": "n1", "restart": "100ms", "disk": "wipe"}
ALWAYS = SYSTEM | {"faults": [POWER_OFF]}


def hunt(crashq, scenario, *options, out="hunt", status=1):
    return crashq("hunt", crashq.write("s.yaml", scenario), *options, "--out", out, status=status)


def test_thirty_equal_failures_give_the_result_of_thirty_seeds(crashq):
    hunt(crashq, ALWAYS, "--jobs", 5)
    hunt(crashq, ALWAYS, "--jobs", 1, "--runs", 30, out="thirty")
    assert crashq.result("hunt") == crashq.result("thirty")
    assert [cause["seeds"] for cause in crashq.result("hunt")["causes"]] == [30]


@pytest.mark.parametrize("options", [["--runs", 40], ["--runs", 40, "--for", "1h"]], ids=["runs", "runs and time"])
def test_a_chosen_length_is_respected(crashq, options):
    assert "ended early" not in hunt(crashq, ALWAYS, *options).stdout
    assert crashq.result("hunt")["runs"] == 40


def test_the_note_continues_the_search(crashq):
    options = re.search(r"ended early.* add (.*)\.", hunt(crashq, ALWAYS).stdout)[1].split()
    hunt(crashq, ALWAYS, "--resume")
    assert crashq.result("hunt")["runs"] == 30
    hunt(crashq, ALWAYS, *options)
    assert crashq.result("hunt")["runs"] == 1000


def test_a_passing_seed_keeps_the_search_going(crashq):
    hunt(crashq, SYSTEM | {"faults": [POWER_OFF | {"at": "uniform(10ms..400ms)"}], "expect": {"lost": 0, "messages.forgotten": "any"}})
    result = crashq.result("hunt")
    assert result["runs"] == 1000 and len(result["causes"]) == 1


def test_a_second_cause_keeps_the_search_going(crashq):
    hunt(crashq, SYSTEM | {"faults": [POWER_OFF, {"at": "uniform(700ms..850ms)", "kill": "n1", "restart": "1ms", "disk": "wipe"}]})
    result = crashq.result("hunt")
    assert len(result["causes"]) == 2 and sum(cause["seeds"] for cause in result["causes"]) == 1000
