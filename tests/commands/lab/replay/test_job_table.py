"""crashq trace RESULT --as csv prints a row for each job."""
import collections
import csv
import decimal
import io

import pytest

RELEASE = "7cddf656/results"
STATES = ["publishing", "delayed", "queued", "buffered", "claiming", "working", "calling", "retrying"]
SCENARIO = {
    "duration": "2s", "seed": 5, "queues": {"q": {}},
    "producers": {"p": {"queue": "q", "every": "100ms", "messages": 10}},
    "consumers": {"c": {"queue": "q", "service": "exponential(30ms)"}},
    "variants": {"good": {}, "bad": {"consumers.c.reject": {"probability": "100%", "requeue": False}}},
}


def jobs(crashq, *arguments):
    done = crashq("trace", *arguments, "--as", "csv")
    assert done.stderr == ""
    return list(csv.DictReader(io.StringIO(done.stdout)))


def runs(table):
    return collections.Counter((job["variant"], job["seed"]) for job in table)


@pytest.fixture
def compared(crashq):
    crashq("compare", crashq.write("s.yaml", SCENARIO), "--runs", 2, "--out", "result")
    return crashq


def test_it_covers_all_variants_and_seeds(compared):
    table = jobs(compared, "result")
    assert list(table[0]) == ["variant", "seed", "job", "due", "confirmed", "started", "done", "attempts", "fate", *STATES]
    assert runs(table) == {(variant, seed): 10 for variant in ("good", "bad") for seed in "56"}


def test_the_states_add_up_and_a_failed_job_is_never_done(compared):
    for job in jobs(compared, "result"):
        if job["variant"] == "good":
            assert (job["fate"], job["attempts"]) == ("succeeded", "1")
            assert sum(decimal.Decimal(job[state]) for state in STATES) == decimal.Decimal(job["done"]) - decimal.Decimal(job["due"])
        else:
            assert (job["fate"], job["done"]) == ("dropped", "")


def test_a_folder_or_a_seed_narrows_it(compared):
    assert set(runs(jobs(compared, "result/good"))) == {("good", "5"), ("good", "6")}
    assert set(runs(jobs(compared, "result", "--seed", 6))) == {("good", "6"), ("bad", "6")}
    assert "from 5 to 6" in compared("trace", "result", "--as", "csv", "--seed", 4, status=2).stderr


def test_the_rows_are_the_jobs_of_the_stored_run(crashq):
    crashq("run", crashq.write("s.yaml", SCENARIO), "--only", "good")
    slowest = max(float(job["done"]) - float(job["due"]) for job in jobs(crashq, "out/latest"))
    assert slowest == pytest.approx(crashq.result()["jobs"]["time_to_success"]["max"])


def test_a_sweep_names_its_combinations(crashq):
    crashq("compare", crashq.write("s.yaml", SCENARIO), "--only", "good", "--runs", 2, "--vary", "consumers.c.prefetch=1,2")
    assert runs(jobs(crashq, "out/latest")) == {(f"good consumers.c.prefetch={n}", seed): 10 for n in (1, 2) for seed in "56"}


def test_a_value_with_commas_stays_in_its_column(crashq):
    scenario = {**SCENARIO, "vary": {"consumers.c.reject": [{"probability": "1%", "requeue": False}, {"probability": "2%"}]}}
    crashq("compare", crashq.write("s.yaml", scenario), "--only", "good", "--runs", 2)
    table = jobs(crashq, "out/latest")
    assert "," in table[0]["variant"] and {job["seed"] for job in table} == {"5", "6"}


def test_a_result_of_an_earlier_release_has_jobs(crashq, releases):
    assert jobs(crashq, releases / RELEASE / "curves")


@pytest.mark.parametrize("arguments, reason", [(["run", "p.1/1", "--as", "csv"], "whole jobs"), (["run", "--all", "--as", "csv"], "whole jobs"),
                                               (["run", "--seed", 1], "needs --as csv"), (["check", "--as", "csv"], "simulated run"),
                                               (["serve", "--as", "csv"], "real")])
def test_other_uses_are_rejected(crashq, releases, arguments, reason):
    done = crashq("trace", releases / RELEASE / arguments[0], *arguments[1:], status=2)
    assert reason in done.stderr and done.stdout == ""
