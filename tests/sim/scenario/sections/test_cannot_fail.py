"""An expectation that every run would meet is an error, and the message shows a corrected line."""
import re

import pytest

SYSTEM = """duration: 2s
queues: {q: {}}
producers: {p: {queue: q, rate: 5/s}}
consumers: {c: {queue: q}}
"""


@pytest.mark.parametrize("written, corrected", [
    ("messages.at_risk: 0", "messages.at_risk: exactly 0"),
    ("queues.q.messages.at_risk: {every-run: 0}", "queues.q.messages.at_risk: {every-run: exactly 0}"),
    ("availability: 0%", "availability: exactly 0%"),
    ("on-time: 0% within 1s", "on-time: exactly 0% within 1s"),
    ("error_rate.publish: 100%", "error_rate.publish: exactly 100%"),
    ("throughput.consumed: 0", "throughput.consumed: exactly 0"),
    ("lost: at least 0", "lost: any"),
    ("max-outage: '>= 0s'", "max-outage: 'any'"),
    ("availability: at most 100%", "availability: any"),
    ("availability: 0%..100%", "availability: any"),
    ("availability: 50% +- 100%", "availability: any"),
    ("count failover: at least 0", "count failover: any"),
    ("all failover.recovery: at least 0s", "all failover.recovery: any"),
])
def test_it_is_an_error_with_a_valid_correction(crashq, written, corrected):
    errors = crashq("validate", crashq.write("s.yaml", f"{SYSTEM}expect: {{{written}}}\n"), status=2).stderr
    assert "cannot fail" in errors
    assert re.findall(r"try \| (.*)", errors) == [f"expect: {{{corrected}}}"]
    crashq("validate", crashq.write("s.yaml", f"{SYSTEM}expect: {{{corrected}}}\n"))


@pytest.mark.parametrize("written", ["messages.at_risk: 1", "messages.at_risk: more than 0", "lost: 0", "expired: any", "availability: below 100%",
                                     "availability: 0%..99%", "availability: above 0%", "any failover.recovery: at least 0s"])
def test_a_condition_that_can_fail_or_that_permits_on_purpose_is_valid(crashq, written):
    crashq("validate", crashq.write("s.yaml", f"{SYSTEM}expect: {{{written}}}\n"))


def test_it_is_an_error_in_a_set(crashq):
    assert "cannot fail" in crashq("run", crashq.write("s.yaml", SYSTEM), "--set", "expect={messages.at_risk: 0}", status=2).stderr


def test_a_stored_result_with_one_still_opens(crashq):
    crashq("run", crashq.write("s.yaml", SYSTEM + "faults: [{at: 1s, stall: consumer c, for: 1s}]\nexpect: {lost: at most 77, backlog: 1}\n"),
           "--out", "old", status=1)
    for name in "scenario.yaml", "repro.yaml", "result.json":
        stored = (crashq.directory / "old" / name).read_text()
        assert "at most 77" in stored
        crashq.write(f"old/{name}", stored.replace("at most 77", "at least 0"))
    assert "at least 0" in crashq("report", "old", "--verbose").stdout
    crashq("replay", "old", status=1)
    crashq("shrink", "old")
    crashq("trace", "old", "p.1/1")
    crashq("run", "old/scenario.yaml", "--set", "expect.messages.at_risk=0", status=2)
