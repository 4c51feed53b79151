"""Results, reports and traces show failed attempts, the use of workers and dependencies, and storms."""
import csv
import io
import json
import pathlib

import pytest
from pytest import approx

TESTS = pathlib.Path(__file__).parents[2]
VERDICTS = (0, 1, 3)
THREE_ATTEMPTS = {"attempts": 3, "backoff": "1s..2s"}


def system(worker, **more):
    return {"duration": "20s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "every": "1s", "messages": 1}},
            "consumers": {"w": {"queue": "q", "prefetch": 1, "service": "0s", **worker}}, **more}


def storm(workers=30, rate=6, fault_for="10s", **more):
    """The database serves 10 calls/s. Once calls time out, each worker sends one a second."""
    return system({"count": workers, "calls": "db", "job-timeout": "1s", "job-retry": {"attempts": 5, "backoff": "1s..1s"}},
                  duration="120s", drain={"for": "0s"}, dependencies={"db": {"concurrency": 1, "service": "100ms"}},
                  producers={"p": {"queue": "q", "rate": f"{rate}/s"}},
                  faults=[{"at": "30s", "slow-cpu": "dependency db", "factor": 5, "for": fault_for}]) | more


def run(crashq, scenario, *options, command="run"):
    text = crashq(command, crashq.write("s.yaml", scenario), *options, status=VERDICTS).stdout
    return crashq.result(), text


def only_job(crashq):
    job, = csv.DictReader(io.StringIO(crashq("trace", "out/latest", "--as", "csv").stdout))
    return job


# ---- job records ----

@pytest.mark.parametrize("wait_in", ["queue", "worker"])
def test_a_job_spends_its_time_in_work_calls_and_waits(crashq, wait_in):
    worker = {"service": "200ms", "calls": "db", "job-timeout": "1s", "job-retry": THREE_ATTEMPTS | {"wait-in": wait_in}}
    result, text = run(crashq, system(worker, dependencies={"db": {"service": "2s"}}))
    job = only_job(crashq)
    assert (job["attempts"], job["fate"]) == ("3", "dropped")
    assert [float(job[state]) for state in ("working", "calling", "retrying")] == approx([0.6, 2.4, 3], abs=0.02)
    assert result["jobs"]["failed_attempts"] == 3
    assert result["consumers"]["w"]["failed_attempts"] == {"timeout": 3, "call": 0, "rejection": 0}
    assert result["consumers"]["w"]["utilisation"] == approx((6 if wait_in == "worker" else 3) / 20, abs=0.001)
    assert result["dependencies"]["db"]["calls"] == result["dependencies"]["db"]["wasted_calls"] == 3
    assert [result["messages"][count] for count in ("dropped", "duplicated", "stuck", "lost_total")] == [1, 0, 0, 0]
    assert "after the last attempt" in text


@pytest.mark.parametrize("queue, ack", [({"kind": "log"}, {}), ({}, {"ack": "auto", "prefetch": 0})], ids=["log", "auto-ack"])
def test_a_discarded_job_is_dropped(crashq, queue, ack):
    scenario = system({"service": "2s", "job-timeout": "1s", "job-retry": THREE_ATTEMPTS | {"wait-in": "worker"}} | ack,
                      queues={"q": queue})
    del scenario["consumers"]["w"]["prefetch"]
    result, _ = run(crashq, scenario)
    assert [result["messages"][count] for count in ("dropped", "pending", "lost_total")] == [1, 0, 0]
    assert only_job(crashq)["fate"] == "dropped"


def test_a_retry_that_comes_too_early_is_no_attempt(crashq):
    result, _ = run(crashq, system({"service": "2s", "job-timeout": "1s", "job-retry": {"attempts": 2, "backoff": "10s..10s"}},
                                   faults=[{"at": "4s", "kill": "n1", "restart": "1s"}]))
    assert only_job(crashq)["attempts"] == "2" and result["jobs"]["failed_attempts"] == 2


def test_a_waiting_retry_is_unfinished_and_not_lost(crashq):
    result, _ = run(crashq, system({"service": "2s", "job-timeout": "1s", "job-retry": {"backoff": "1m..1m"}}, drain={"for": "0s"}))
    assert [result["messages"][count] for count in ("pending", "stuck", "lost_total")] == [1, 0, 0]
    job = only_job(crashq)
    assert job["fate"] == "open" and float(job["retrying"]) > 17


def test_retries_whose_wait_is_over_count_in_the_length_of_their_queue(crashq):
    """Five jobs fail, and come due again while the worker has a long job and another one is ready."""
    producers = {"bad": {"queue": "q", "every": "100ms", "messages": 5, "job": {"calls": "db"}},
                 "long": {"queue": "q", "every": "1s", "messages": 2, "job": {"service": "5s"}}}
    result, _ = run(crashq, system({"job-retry": {"attempts": 2, "backoff": "3s..3s"}}, producers=producers,
                                   dependencies={"db": {"service": "1ms"}}, faults=[{"at": "0s", "kill": "dependency db", "restart": "1s"}]))
    assert result["consumers"]["w"]["failed_attempts"]["call"] == result["dependencies"]["db"]["failed_calls"] == 5
    assert result["queues"]["q"]["length_max"] == result["messages"]["backlog"] - 1 == 6


# ---- measures ----

@pytest.mark.parametrize("retry", [{}, {"job-retry": {"attempts": 1}}], ids=["by-the-worker", "by-job-retry"])
def test_a_rejection_counts_once(crashq, retry):
    result, _ = run(crashq, system({"job-timeout": "1s", "reject": {"probability": "100%", "requeue": False}} | retry))
    assert result["consumers"]["w"]["failed_attempts"] == {"timeout": 0, "call": 0, "rejection": 1}


def test_a_kill_fails_the_calls_in_service_and_in_line(crashq):
    result, _ = run(crashq, system({"count": 4, "calls": "db", "reject": {"requeue": False}},
                                   producers={"p": {"queue": "q", "every": "1s", "messages": 4}},
                                   dependencies={"db": {"concurrency": 1, "service": "1m", "max-length": 2}},
                                   faults=[{"at": "11s", "kill": "dependency db", "restart": "1s"}]))
    db = result["dependencies"]["db"]
    assert (db["calls"], db["failed_calls"], db["wasted_calls"], db["length_max"]) == (4, 4, 0, 2)
    assert db["utilisation"] == approx(0.5, abs=0.001) and db["saturated"] == approx(10, abs=0.7)


def test_utilisation_leaves_out_the_time_in_which_a_worker_is_down(crashq):
    result, _ = run(crashq, system({"service": "2s", "job-timeout": "3s"}, faults=[{"at": "5s", "kill": "consumer w", "restart": "10s"}]))
    assert result["consumers"]["w"]["utilisation"] == approx(0.2, abs=0.001)


def test_a_dependency_can_be_expected_and_must_exist(crashq):
    scenario = system({"calls": "my-db"}, dependencies={"my-db": {"service": "1s"}}, expect={"dependencies.my-db.calls": 2})
    assert run(crashq, scenario)[0]["expectations"][0]["actual"] == 1
    scenario["expect"] = {"dependencies.cache.calls": 0}
    assert "cache" in crashq("run", crashq.write("s.yaml", scenario), status=2).stderr


def test_other_scenarios_have_none_of_this(crashq):
    result, text = run(crashq, system({}))
    assert result["consumers"]["w"]["utilisation"] is result["storm"]["count"] is None
    assert "workers" not in result["breakdown"] and "utilisation" not in text


# ---- storms and bottlenecks ----

@pytest.mark.explains
def test_a_storm_names_its_trigger_and_its_retries(crashq):
    result, text = run(crashq, storm())
    reason = result["summary"]["reasons"]["storm"]
    assert (reason["by"], reason["dependency"], reason["success_share"], reason["waste_share"]) == ("retries", "db", 0, 1)
    assert 3 < reason["attempts_per_job"] <= 5.5
    sentences = text.split("\n\n")[1].splitlines()
    assert len(sentences) == 3 and "never recovered after dependency db slowed down at 30 s" in sentences[0]
    assert "never recovered" in crashq("replay", "out/latest", status=VERDICTS).stdout


@pytest.mark.parametrize("scenario", [storm(workers=5), storm(workers=9, fault_for="40s", rate=5), storm(fault_for="5m"),
                                      storm(rate=11, faults=[]), storm(rate=20, faults=[])],
                         ids=["recovered", "line-drains", "fault-goes-on", "slight-overload", "overload"])
def test_this_is_no_storm(crashq, scenario):
    result, text = run(crashq, scenario)
    assert result["storm"]["count"] == 0 and "never recovered" not in text


def test_a_load_that_was_never_handled_is_no_storm(crashq):
    """The database could serve 8 calls/s, but the run has shown only 2."""
    result, _ = run(crashq, storm(producers={"p": {"queue": "q", "rate": {"0s": "2/s", "30s": "2/s", "31s": "8/s"}}}))
    assert result["dependencies"]["db"]["wasted_calls"] > 500 and result["storm"]["count"] == 0


@pytest.mark.parametrize("warm_up, start", [("0s", "10s"), ("20s", "20s")])
def test_a_short_healthy_start_shows_the_storm_in_every_seed(crashq, warm_up, start):
    fault = {"at": start, "slow-cpu": "dependency db", "factor": 10, "for": "20s"}
    result, _ = run(crashq, storm(faults=[fault], **{"warm-up": warm_up}), "--runs", 8)
    assert result["summary"]["reasons"]["storm"]["runs"] == 8


def test_a_comparison_notes_the_variant_with_a_storm(crashq):
    result, text = run(crashq, storm(variants={"many": {}, "few": {"consumers.w.count": 5}}), "--runs", 2, command="compare")
    assert [variant["reasons"].get("storm", {}).get("runs") for variant in result["variants"]] == [2, None]
    assert "With many, retries kept" in text


def test_a_redelivered_job_that_holds_the_workers_is_named(crashq):
    text = crashq("run", TESTS / "sim/run/workers/hanging-job.yaml", "--only", "as-is", status=1).stdout
    assert crashq.result()["summary"]["reasons"]["repeats"]["by"] == "redeliveries"
    assert "Redelivered jobs held the workers" in text


def test_redeliveries_can_sustain_a_storm(crashq):
    result, _ = run(crashq, storm(consumers={"w": {"queue": "q", "prefetch": 50, "calls": "db"}},
                                  queues={"q": {"consumer-timeout": "2s", "on-timeout": "redeliver"}}))
    assert result["summary"]["reasons"]["storm"]["by"] == "redeliveries"


@pytest.mark.parametrize("workers, slots, bottleneck", [(10, 1, "db"), (1, 1, "db"), (1, 10, None)])
@pytest.mark.explains
def test_an_overload_is_blamed_on_the_dependency_only_if_that_is_saturated(crashq, workers, slots, bottleneck):
    result, text = run(crashq, system({"count": workers, "calls": "db"}, duration="60s", producers={"p": {"queue": "q", "rate": "15/s"}},
                                      dependencies={"db": {"concurrency": slots, "service": "100ms"}}))
    reasons = result["summary"]["reasons"]
    assert reasons.get("bottleneck", {}).get("dependency") == bottleneck
    assert ("capacity" in reasons) == ("consumers" in text.split("\n\n")[1]) == (bottleneck is None)


def test_a_bottleneck_that_serves_abandoned_calls_says_so(crashq):
    result, text = run(crashq, storm(workers=8, faults=[{"at": "30s", "slow-cpu": "dependency db", "factor": 2, "for": "5m"}]))
    assert result["summary"]["reasons"]["bottleneck"]["waste_share"] > 0.25 and "were wasted" in text


def test_a_bottleneck_that_makes_no_job_late_is_not_named(crashq):
    burst = system({"count": 5, "calls": "db"}, dependencies={"db": {"concurrency": 1, "service": "100ms"}},
                   producers={"p": {"queue": "q", "every": "1ms", "messages": 100}})
    assert "bottleneck" in run(crashq, burst | {"measures": {"deadline": "1s"}})[0]["summary"]["reasons"]
    assert "bottleneck" not in run(crashq, burst | {"expect": {"on-time": "99% within 15s"}})[1]


def test_a_shared_bottleneck_says_that_the_groups_compete(crashq):
    text = crashq("run", TESTS / "sim/run/workers/shared-database.yaml", "--only", "as-is", status=1).stdout
    assert crashq.result()["summary"]["reasons"]["bottleneck"]["groups"] == 2 and "several groups share it" in text


def test_retries_that_hold_the_workers_are_named_under_a_missed_deadline(crashq):
    worker = {"calls": "db", "job-retry": {"attempts": 5, "backoff": "1s..1s", "wait-in": "worker"}}
    _, text = run(crashq, system(worker, dependencies={"db": {"service": "1ms"}}, producers={"p": {"queue": "q", "rate": "2/s"}},
                                 faults=[{"at": "2s", "kill": "dependency db", "restart": "15s"}], expect={"on-time": "99% within 1s"}))
    assert "Retried jobs held the workers" in text


def test_jobs_that_fail_forever_are_reported(crashq):
    loop = system({"service": "1s", "reject": {"probability": "100%"}})
    assert run(crashq, loop)[1].split("\n\n")[1].startswith("1 job had not succeeded")
    variants = {"loop": {}, "fine": {"consumers.w.reject.probability": "0%"}}
    assert "With loop, 1 job had not succeeded" in run(crashq, loop | {"variants": variants}, "--runs", 2, command="compare")[1]
    assert "had not succeeded" not in run(crashq, system({"service": "1s", "reject": {"probability": "50%"}}))[1]


def test_a_variant_that_drops_its_slow_jobs_is_not_called_faster(crashq):
    variants = {"drops": {"consumers.w.job-retry.attempts": 1, "dependencies.db.max-length": 0}, "waits": {"consumers.w.count": 5}}
    result, text = run(crashq, storm(fault_for="80s", variants=variants), "--runs", 3, command="compare")
    assert "latency of" not in text.split("\n\n")[1]


# ---- traces ----

def test_a_trace_tells_calls_failures_and_waits(crashq):
    run(crashq, system({"calls": "db", "job-timeout": "1s", "job-retry": THREE_ATTEMPTS}, dependencies={"db": {"service": "1ms"}},
                       faults=[{"at": "0s", "pause": "dependency db", "for": "2500ms"}]))
    events = [json.loads(line) for line in crashq("trace", "out/latest", "p.1/1", "--as", "jsonl").stdout.splitlines()]
    told = [event for event in events if event["event"] in ("called", "attempt-failed", "retry-waits", "retry-due")]
    assert [event["event"] for event in told] == ["called", "attempt-failed", "retry-waits", "retry-due", "called"]
    assert (told[0]["peer"], told[1]["reason"], told[1]["attempt"]) == ("db", "timeout", 1)
    assert told[2]["wait"] == approx(1, abs=0.002)
    assert [event["actor"] for event in events if "fault" in event] == ["db", "db"]


def test_jobs_that_are_rejected_at_any_load_are_no_storm(crashq):
    """By chance, few jobs are rejected early in this run, and many late."""
    worker = {"count": 6, "service": "exponential(50ms)", "calls": "db", "job-timeout": "300ms",
              "job-retry": {"attempts": 2, "backoff": "2s..20s", "wait-in": "worker"}, "reject": {"probability": "25%"}}
    scenario = system(worker, seed=19, duration="40s", producers={"p": {"queue": "q", "rate": "6/s"}},
                      dependencies={"db": {"service": "lognormal(median 40ms p99 500ms)"}},
                      faults=[{"at": "26s", "pause": "n1", "for": "100ms"}])
    assert run(crashq, scenario)[0]["storm"]["count"] == 0
