"""Each file in cases/ has time that is easy to miss, or a deadline that is easy to guess wrong."""
from pathlib import Path

import pytest

CASES = Path(__file__).parent / "cases"


def run(crashq, case, *options, status=0):
    crashq("run", CASES / f"{case}.yaml", *options, status=status)
    return crashq.result()


def jobs_of(crashq, case, variant, target, status):
    return run(crashq, case, "--only", variant, "--set", f"expect={{on-time: {target}}}", status=status)["jobs"]


def test_the_time_to_success_includes_retries(crashq):
    result = run(crashq, "retry-latency", "--set", "expect={}")
    jobs = result["jobs"]
    assert jobs["time_to_success"]["p99"] == pytest.approx(120, abs=1)
    assert jobs["failed_attempts"] == result["messages"]["duplicated"] == 280
    assert jobs["typical"]["working"] == pytest.approx(0.05, rel=0.05)
    assert jobs["slowest"]["retrying"] >= 120


def test_a_message_behind_the_claim_of_a_dead_worker_is_stuck(crashq):
    result = run(crashq, "claim", status=1)
    assert result["messages"]["stuck"] == 1
    assert result["outage"]["consumer_wait"] == pytest.approx(300, abs=4)
    assert result["jobs"]["time_to_success"]["max"] == pytest.approx(303, abs=1)


def test_a_stop_of_the_last_stage_stops_the_pipeline(crashq):
    result = run(crashq, "stopped-called-late")
    delivery = result["outage"]["delivery"]
    assert delivery["stopped"] == pytest.approx(10, abs=0.1)
    assert delivery["late"] < result["outage"]["processing"] - 8
    assert result["queues"]["done"]["jobs"]["count"] == result["jobs"]["count"] == 198


def test_the_stages_add_up_to_the_total(crashq):
    result = run(crashq, "outbox-hops")
    total = result["jobs"]["time_to_success"]["mean"]
    assert sum(queue["jobs"]["stage_time"]["mean"] for queue in result["queues"].values()) == pytest.approx(total, rel=1e-4)
    assert result["jobs"]["time_to_success"]["p50"] == pytest.approx(5.5, abs=0.1)


def test_work_on_a_buffer_counts_for_the_jobs_but_not_for_max_stop(crashq):
    result = run(crashq, "busy-but-stopped", status=1)
    assert result["outage"]["delivery"]["stopped"] == pytest.approx(31, abs=0.5)
    assert result["jobs"]["succeeded"] == 100
    early = run(crashq, "busy-but-stopped", "--set", "expect={on-time: 50% within 45.5s}")["jobs"]
    assert early["on_time"] == 0.5  # job N takes 0.9 N + 0.1 s, also while the broker is down


@pytest.mark.parametrize("variant", ["short", "long"])
def test_the_drain_does_not_change_the_share(crashq, variant):
    jobs = jobs_of(crashq, "frozen-drain", variant, "99% within 5s", status=0)
    assert (jobs["count"], jobs["late"], jobs["on_time"]) == (600, 1, pytest.approx(599 / 600))


def test_equal_times_give_equal_shares(crashq):
    buffered, unbuffered = (jobs_of(crashq, "surge", variant, "99% within 60s", status=1) for variant in ["buffered", "unbuffered"])
    assert buffered["count"] == 626
    assert buffered["on_time"] == unbuffered["on_time"]


@pytest.mark.parametrize("deadline, bad, fixed", [("6m", 0.25, 0.5), ("11m", 0.5, 1), ("21m", 1, 1)])
def test_the_slower_variant_is_never_preferred(crashq, deadline, bad, fixed):
    for variant, share in [("bad", bad), ("fixed", fixed)]:
        assert jobs_of(crashq, "four-jobs", variant, f"99% within {deadline}", status=int(share < 1))["on_time"] == share


@pytest.mark.parametrize("deadline, on_time", [("1s", [11, 11]), ("7s", [123, 106])])
def test_killing_a_node_does_not_hide_late_jobs(crashq, deadline, on_time):
    """With deadlines between these, the kill really helps: for a while, the worker has one copy fewer to discard."""
    runs = [jobs_of(crashq, "kill-heals", variant, f"99% within {deadline}", status=(1, 3)) for variant in ["healthy", "killed"]]
    assert [jobs["count"] - jobs["late"] for jobs in runs] == on_time
