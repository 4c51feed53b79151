"""The summary explains the expectation that failed, and blames only causes that a rerun confirms."""
import pytest
from advice import CASES, NO_SEARCH, SHIPPED

pytestmark = pytest.mark.explains

MACHINE = [SHIPPED / "start-here/machine-dies.yaml", "--only", "passive-sync"]
LIMITED = {"duration": "20s", "dependencies": {"api": {"service": "1ms", "rate-limit": "5/s"}}, "queues": {"q": {}},
           "producers": {"p": {"queue": "q", "rate": "10/s"}}, "expect": {"on-time": "99% within 2s"},
           "consumers": {"w": {"queue": "q", "count": 2, "calls": "api", "job-retry": {"attempts": 5, "backoff": "500ms..2s"}}}}


def explain(crashq, *arguments):
    """The printed text, and the summary."""
    return crashq("run", *arguments, *NO_SEARCH, status=1).stdout, crashq.result()["summary"]


def test_the_largest_group_of_late_jobs_comes_first(crashq):
    text, summary = explain(crashq, CASES / "failed-publishes.yaml")
    late = summary["proof"]["harms"][0]
    assert (late["of"], late["fate"], late["amount"], late["late"]) == ("late", "unpublished", 59, 63)
    assert crashq.result()["jobs"]["late"] == 63 and "\n59 of the 63 late jobs were failed publishes because" in text


def test_a_fault_is_no_cause_of_messages_that_are_also_unfinished_without_it(crashq):
    _, summary = explain(crashq, CASES / "false-cause.yaml")
    unfinished = [harm for harm in summary["proof"]["harms"] if harm["of"] in ("unfinished", "in_progress", "kept")]
    assert unfinished and all(harm["finding"] == "no-fault" for harm in unfinished)
    pending = crashq.result()["messages"]["pending"]
    crashq("run", CASES / "false-cause.yaml", "--set", "faults=[]", *NO_SEARCH, status=(0, 1, 3))
    assert crashq.result()["messages"]["pending"] >= pending


def test_two_leaders_are_not_an_early_confirm(crashq):
    reasons = explain(crashq, CASES / "split-brain.yaml")[1]["reasons"]
    assert reasons["loss"] == "two-leaders" and "remedies" not in reasons


def test_publishes_that_min_in_sync_rejects_name_it(crashq):
    text, summary = explain(crashq, CASES / "min-in-sync.yaml")
    assert summary["reasons"]["publishing"] == "min-in-sync" and "'min-in-sync'" in text


def test_a_bottleneck_makes_no_claim_about_more_workers(crashq):
    text, summary = explain(crashq, CASES / "bottleneck.yaml")
    assert summary["reasons"]["bottleneck"]["dependency"] == "db" and "would not" not in text


def test_the_producer_of_a_job_that_holds_the_workers_is_named(crashq):
    text, summary = explain(crashq, CASES / "huge-job.yaml")
    assert summary["proof"]["harms"][0]["long_job"] == {"producer": "huge", "work": 7200} and "a job of producer huge" in text


def test_dropped_jobs_get_their_proved_cause(crashq):
    text, _ = explain(crashq, CASES / "dead-database.yaml", "--set", "consumers.worker.job-retry={}")
    assert "had failed because dependency db was killed at 10 s" in text


def test_a_trial_that_changes_two_timeouts_names_both(crashq):
    text, summary = explain(crashq, CASES / "two-producers.yaml", "--verbose")
    assert summary["proof"]["timeout"]["keys"] == ["producers.web.retry.timeout", "producers.api.retry.timeout"]
    assert "'producers.web.retry.timeout' and 'producers.api.retry.timeout' (15s)" in text


def test_late_jobs_do_not_hide_the_phases_of_a_failover(crashq):
    text, _ = explain(crashq, *MACHINE, "--set", "expect.on-time=99% within 2s")
    assert "jobs were late because n1 lost power" in text and "to detect the failure" in text


def test_the_trace_of_an_outage_shows_where_the_clients_waited(crashq):
    one_attempt = ["--set", "producers.web.retry.wait=before-attempt", "--set", "expect.max-stop=5s"]
    explain(crashq, *MACHINE, *one_attempt)
    assert "web.1     connected to n1, after trying to connect for 3.0 s" in crashq("trace", "out/latest").stdout
    explain(crashq, *MACHINE, *one_attempt, "--set", "faults.power-off1.restart=15s")
    assert "web.1     considers n1 failed, after trying to connect for 5.0 s" in crashq("trace", "out/latest").stdout


def test_a_rate_limit_is_named_instead_of_the_retries(crashq):
    text, summary = explain(crashq, crashq.write("s.yaml", LIMITED))
    calls = crashq.result()["dependencies"]["api"]
    assert abs(summary["reasons"]["rate_limit"]["rejected_share"] - calls["failed_calls"] / calls["calls"]) < 1e-6
    assert "'rate-limit' of dependency api rejected" in text and "retried jobs" not in text
    crashq("run", "s.yaml", "--set", "dependencies.api.rate-limit=100/s")
    assert "rate_limit" not in crashq.result()["summary"]["reasons"]


def test_a_note_of_a_table_names_its_fault_set_in_words(crashq):
    retried = {**LIMITED, "cluster": {"nodes": 3}, "expect": {}}
    crashq("compare", crashq.write("s.yaml", retried), "--replication", "passive-sync,quorum", "--faults", "process-dies", "--runs", 2, status=(0, 3))
    result = crashq.result()
    point = next(point for point in result["points"] if point["values"]["faults"] == "process-dies")
    point["limits"] = [{"key": "prefetch", "held": 3, "untested": True}]
    crashq.write("out/latest/result.json", result)
    assert "with passive-sync under fault set process-dies" in crashq("report", "out/latest", "--as", "text").stdout
