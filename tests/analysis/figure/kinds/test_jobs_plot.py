"""crashq plot --kind jobs"""
# Requires: gnuplot
import csv
import pathlib

import pytest

TESTS = pathlib.Path(__file__).parents[3]


def test_the_bars_have_the_time_in_each_state(crashq):
    crashq("run", TESTS / "analysis/jobs/cases/retry-latency.yaml", "--set", "expect={}")
    caption = crashq("plot", "out/latest", "--kind", "jobs", "--data", "-o", "jobs.svg").stdout
    assert "2.4 min waiting for a retry" in caption
    jobs = crashq.result()["jobs"]
    table = list(csv.DictReader((crashq.directory / "jobs.csv").open()))
    assert len(table) == len(jobs["typical"]) + len(jobs["slowest"])
    for row in table:
        assert float(row["seconds"]) == pytest.approx(jobs[row["jobs"]][row["state"]])
    svg = (crashq.directory / "jobs.svg").read_text()
    assert "retrying" in svg and "claiming" not in svg


def test_a_report_has_the_plot_of_each_variant(crashq):
    crashq("compare", TESTS / "analysis/jobs/cases/kill-heals.yaml", "--runs", 2)
    assert "Mean time in each state" in crashq("report", "out/latest", "--as", "html").stdout


def test_a_result_without_jobs_is_rejected(crashq, releases):
    done = crashq("plot", releases / "7cddf656/results/run", "--kind", "jobs", "-o", "jobs.svg", status=2)
    assert "no times of jobs" in done.stderr


@pytest.mark.parametrize("kind", ["latency", "timeline"])
def test_the_first_attempt_is_not_called_end_to_end(crashq, kind):
    crashq("run", TESTS / "analysis/jobs/cases/retry-latency.yaml", "--set", "expect={}")
    crashq("plot", "out/latest", "--kind", kind, "-o", "plot.svg")
    svg = (crashq.directory / "plot.svg").read_text().replace("-", " ")
    assert "completion" in svg and "end to end" not in svg
