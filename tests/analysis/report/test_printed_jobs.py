"""The printed scorecard and summary follow jobs to their end, and use one number for each word."""
import csv
import io
import pathlib
import re
import shutil

import pytest

TESTS = pathlib.Path(__file__).parents[2]
VERDICTS = (0, 1, 3)


def printed(crashq, command, case, *arguments):
    return crashq(command, TESTS / f"analysis/jobs/cases/{case}.yaml", *arguments, status=VERDICTS).stdout


def rows(text):
    """The cells of each table row, by the row's name."""
    cells = (re.split(r"  +", line.strip()) for line in text.splitlines() if line.startswith("  "))
    return {row[0]: row[1:] for row in cells}


def summary(text):
    return text.split("\n\n")[1]


def test_latency_runs_until_success_and_retries_are_named(crashq):
    text = printed(crashq, "run", "retry-latency", "--set", "expect={}")
    assert rows(text)["latency end to end"] == ["median 50 ms, p99 2.0 min, slowest 4.0 min"]
    assert summary(text).splitlines() == ["280 duplicates were processed.", "All of them were retries of failed attempts.",
                                          "Typical jobs spent 50 ms in work; the slowest 1 % spent 2.4 min waiting for a retry."]
    card = crashq.result()["scorecard"]
    assert card["end_to_end_p99"]["value"] < 1 < 120 < card["success_p99"]["value"]


def test_an_expected_completion_latency_has_its_own_row(crashq):
    assert rows(printed(crashq, "run", "retry-latency"))["completion latency, p99"] == ["0.11 s"]


def test_a_comparison_ranks_and_prints_the_time_until_success(crashq):
    text = printed(crashq, "compare", "retry-latency", "--runs", 2, "--vary", "queues.retry.ttl=1s,60s")
    assert rows(text)["end to end, p99"] == ["2.7 s", "2.0 min"]
    assert "p99 latency from 2.7 s to 2.0 min" in summary(text)
    assert "completion latency, p99" in rows(text)


def test_a_stopped_stage_is_not_called_late(crashq):
    table = rows(printed(crashq, "run", "stopped-called-late"))
    assert table["longest stop"] == ["delivery 10 s"]
    assert table["raw"][0] == table["done"][0] == "198"


def test_stages_add_up_to_the_total(crashq):
    table = rows(printed(crashq, "run", "outbox-hops"))
    medians = [float(table[stage][table["stage"].index("median")].split()[0]) for stage in "abcde"]
    assert sum(medians) == pytest.approx(5.5)
    assert table["latency end to end"][0].startswith("median 5.5 s")


def test_the_summary_says_that_work_went_on_during_a_stop(crashq):
    text = printed(crashq, "run", "busy-but-stopped")
    assert "FAIL  max-stop: 31 s" in text and rows(text)["longest stop"] == ["31 s"]
    assert "kept working" in summary(text) and "stopped" not in summary(text)


def test_idle_consumers_are_not_said_to_work(crashq):
    text = printed(crashq, "run", "busy-but-stopped", "--set", "consumers.worker.prefetch=1")
    assert "kept working" not in text and "slowest" in text


def test_different_automatic_deadlines_are_printed_and_not_ranked(crashq):
    text = printed(crashq, "compare", "surge", "--runs", 3)
    assert rows(text)["normal queueing, up to"] == ["3.8 min", "38 s"]
    assert "no clear difference" in summary(text) and "Lateness is not ranked" in text


def test_a_run_prints_its_automatic_deadline(crashq):
    assert rows(printed(crashq, "run", "surge", "--only", "buffered"))["availability"] == ["100 % (waits up to 3.8 min are normal)"]


def test_equal_jobs_are_equally_on_time(crashq):
    text = printed(crashq, "compare", "surge", "--runs", 3, "--set", "expect={on-time: 99% within 60s}")
    buffered, unbuffered = rows(text)["on time, within 60 s"]
    assert buffered == unbuffered and summary(text).startswith("Both")
    assert "normal queueing" not in text


@pytest.mark.parametrize("deadline", ["measures.deadline=5s", "expect.on-time=99% within 5s"])
def test_on_time_replaces_delivery_availability_and_lateness(crashq, deadline):
    shares = {}
    for variant in "healthy", "killed":
        table = rows(printed(crashq, "run", "kill-heals", "--only", variant, "--set", deadline))
        assert table["availability"] == ["publishing 100 %"] and "late" not in table["longest outage"][0]
        shares[variant] = int(re.fullmatch(r"(\d+) % within 5 s", table["on time"][0])[1])
    assert max(shares.values()) < 99
    table = rows(printed(crashq, "compare", "kill-heals", "--runs", 2, "--set", deadline, "--verbose").split("\nThe compared measures")[0])
    assert "on time, within 5 s" in table and "longest stop, delivery" in table
    assert not {"availability, delivery", "longest outage, delivery", "running late, delivery"} & set(table)


@pytest.mark.parametrize("expectation, kept, replaced", [("availability: 50%", "availability, delivery", "longest outage, delivery"),
                                                         ("max-outage: 1m", "longest outage, delivery", "availability, delivery")])
def test_a_row_with_an_expectation_stays(crashq, expectation, kept, replaced):
    table = rows(printed(crashq, "compare", "kill-heals", "--runs", 2, "--set", f"expect={{on-time: 99% within 5s, {expectation}}}"))
    assert kept in table and replaced not in table


def test_shares_with_different_deadlines_are_not_ranked(crashq):
    text = printed(crashq, "compare", "kill-heals", "--only", "healthy", "--runs", 6, "--vary", "measures.deadline=1s,20s")
    assert rows(text)["deadline"] == ["1 s", "20 s"] and "on time" not in summary(text)


def test_the_availability_row_shows_the_tested_number(crashq):
    text = printed(crashq, "run", "kill-heals", "--only", "killed", "--set", "expect.availability=99%")
    assert "FAIL  availability: 77 %" in text and rows(text)["availability"][0].startswith("77 %")


def test_the_lost_row_shows_the_tested_number(crashq):
    text = printed(crashq, "run", "two-of-three", "--only", "unclean", "--set", "duration=80s", "--set", "producers.app.rate=5/s")
    tested = re.search(r"FAIL  lost: (\d+)", text)[1]
    assert rows(text)["lost"][0].startswith(tested + ",")


def test_csv_keeps_its_rows_and_appends_the_new_ones(crashq):
    printed(crashq, "run", "retry-latency", "--set", "expect={on-time: 99% within 30s}")
    values = {row["row"]: row["value"] for row in csv.DictReader(io.StringIO(crashq("report", "out/latest", "--as", "csv").stdout))}
    assert list(values)[-15:] == ["backlog", "on_time", "deadline", "jobs", "success_median", "success_p99", "success_max", "outage_deadline",
                                  "reordered", "bytes_per_message", "work_availability", "work_outage", "work_stop", "work_late",
                                  "forgotten"]
    assert values["delivery_availability"] == "1" and float(values["end_to_end_p99"]) < 1


def test_a_result_without_jobs_prints_whole(crashq, releases):
    shutil.copytree(releases / "7cddf656/results/pipeline", crashq.directory / "old")
    text = crashq("report", "old").stdout
    assert "end to end" in text and "median latency" in text
    assert "not measured" not in text.split("median latency")[0] and "slowest 1 %" not in text


# ---- whose share it is ----

TWO_GROUPS = {"duration": "10s", "queues": {"a": {}, "b": {}},
              "producers": {"fast": {"queue": "a", "every": "1s"}, "slow": {"queue": "b", "every": "1s"}},
              "consumers": {"wa": {"queue": "a", "service": "10ms"}, "wb": {"queue": "b", "count": 5, "service": "3s"}}}


def two_groups(crashq, command, expect, *arguments):
    return crashq(command, crashq.write("two.yaml", {**TWO_GROUPS, "expect": expect}), *arguments, status=VERDICTS).stdout


@pytest.mark.parametrize("expect, cell", [
    ({"producers.fast.on-time": "99% within 1s"}, "100 % within 1 s for producer fast"),
    ({"on-time": "99% within 1s"}, "0 % within 1 s for producer slow"),
    ({"on-time": "99% within 1s", "producers.slow.on-time": "99% within 5s"}, "100 % within 1 s for producer fast"),
    ({"on-time": "99% within 5s"}, "100 % within 5 s"),
], ids=["own target", "worst group", "two deadlines", "all jobs"])
def test_the_on_time_row_names_its_producer(crashq, expect, cell):
    assert rows(two_groups(crashq, "run", expect))["on time"] == [cell]


def test_the_producer_table_has_the_share_on_time(crashq):
    table = rows(two_groups(crashq, "run", {"on-time": "99% within 1s"}))
    assert [table[row][-1] for row in ("producer", "fast", "slow")] == ["on time", "100 %", "0 %"]


@pytest.mark.parametrize("services, row", [("10ms,3s", "on time, within 1 s for producer slow"),
                                           ("10ms,20ms,30ms,2s,3s", "on time for producer slow")], ids=["columns", "ranges"])
def test_a_comparison_names_the_producer_of_its_share(crashq, services, row):
    text = two_groups(crashq, "compare", {"on-time": "99% within 1s"}, "--runs", 3, "--vary", f"consumers.wb.service={services}")
    assert row in rows(text) and "jobs from producer slow on time" in summary(text)


def test_different_worst_producers_are_not_given_one_name(crashq):
    variants = "variants={one: {}, other: {consumers.wa.service: 2s, consumers.wb.service: 10ms}}"
    text = two_groups(crashq, "compare", {"on-time": "99% within 1s"}, "--runs", 2, "--set", variants)
    assert "on time, within 1 s for the worst producer" in rows(text)


# ---- the target of a queue ----

FAN_OUT = {"duration": "10s", "exchanges": {"x": {"type": "fanout"}}, "queues": {"fast": {}, "slow": {}},
           "bindings": [{"exchange": "x", "queue": "fast"}, {"exchange": "x", "queue": "slow"}],
           "producers": {"p": {"exchange": "x", "every": "1s"}},
           "consumers": {"f": {"queue": "fast", "service": "10ms"}, "s": {"queue": "slow", "count": 3, "service": "2s"}}}
STALLED = {"faults": [{"at": "500ms", "stall": "consumer s"}], "drain": {"for": "1s", "heal": "none"}}


@pytest.mark.parametrize("queue, changes, runs, branch", [("fast", {}, 1, "slow"), ("fast", {}, 3, "slow"), ("fast", STALLED, 1, "slow"),
                                                          ("slow", {}, 1, None)], ids=["other", "several runs", "open", "own"])
def test_a_queue_target_says_where_the_time_went(crashq, queue, changes, runs, branch):
    file = crashq.write("fan.yaml", {**FAN_OUT, **changes, "expect": {f"queues.{queue}.on-time": "99% within 1s"}})
    text = crashq("run", file, "--runs", runs, status=1).stdout
    assert "Typical jobs spent" in text and ("slowest branch, queue slow" in text) == (branch is not None)
    assert crashq.result()["expectations"][0].get("slowest_branch") == branch


# ---- rankings ----

def test_differences_leave_out_what_depends_on_automatic_deadlines(crashq):
    table = rows(printed(crashq, "compare", "surge", "--runs", 3, "--verbose").split("seed by seed")[1].split("\n\n")[0])
    assert table["messages delivered in time"] == table["longest delivery outage"] == ["deadlines differ"]
    assert table["completion latency, p99"] != ["deadlines differ"]


def tune_surge(crashq, prefetches, *arguments, status):
    return crashq("tune", TESTS / "analysis/jobs/cases/surge.yaml", "--only", "buffered", "--set", "expect={}", "--runs", 6, "--vary",
                  f"consumers.worker.prefetch={prefetches}", "--maximize", "availability.delivery.uptime", *arguments, status=status).stdout


def test_tune_does_not_rank_by_different_automatic_deadlines(crashq):
    assert "set measures.deadline" in tune_surge(crashq, "1,10", status=3)
    assert "best candidate" in tune_surge(crashq, "1,10", "--set", "measures.deadline=1m", status=0)


def test_tune_does_not_rank_the_current_settings_by_another_deadline(crashq):
    text = tune_surge(crashq, "1", status=0)
    assert "Keep the current" not in text and "a different wait counts as normal" in text


def test_a_plateau_gives_the_point_where_the_verdict_changes(crashq):
    system = {"duration": "100s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "every": "1s"}},
              "consumers": {"c": {"queue": "q", "service": "10ms"}}, "faults": [{"name": "s", "at": "10500ms", "stall": "consumer c", "for": "1s"}],
              "expect": {"on-time": "99% within 2s"}}
    text = crashq("compare", crashq.write("s.yaml", system), "--runs", 3, "--vary", "faults.s.for=1s,2s,6s,40s", status=1).stdout
    assert "the verdict changed from PASS at 2s to FAIL at 6s" in summary(text) and "on time stayed" not in summary(text)
