"""A steady load that exceeds what the workers finish is measured, said first unless messages were lost, and never offered as a fix."""
import os
import random
import re

import pytest
from pytest import approx

PASS, FAIL, UNSURE = 0, 1, 3
ON_TIME = {"on-time": "99% within 30s"}


def system(workers=14, expect=ON_TIME, worker=None, **more):
    """100 jobs arrive each second, and each worker finishes 5."""
    return {"queues": {"jobs": {}}, "producers": {"web": {"queue": "jobs", "rate": "100/s"}}, "expect": expect,
            "consumers": {"worker": {"queue": "jobs", "count": workers, "prefetch": 1, "service": "200ms", **(worker or {})}}} | more


def run(crashq, scenario, *options, status=PASS, command="run"):
    text = crashq(command, crashq.write("s.yaml", scenario), *options, status=status).stdout
    return crashq.result(), " ".join(text.split())


def test_an_overload_is_said_first_although_every_job_was_on_time(crashq):
    result, text = run(crashq, system(), status=UNSURE)
    assert result["jobs"]["overload"] == approx(0.3, abs=0.03)
    assert result["summary"]["reasons"]["overloaded"] == approx({"offered": 100, "finished": 70, "deadline": 30, "late_after": 70}, rel=0.1)
    assert "The system is overloaded" in text and "No message was lost" not in text


@pytest.mark.parametrize("wait_in", ["queue", "worker"])
@pytest.mark.parametrize("limit, overload", [(70, 0.3), (130, 0)])
def test_jobs_that_a_rate_limit_turns_away_are_an_overload(crashq, wait_in, limit, overload):
    worker = {"service": "0s", "calls": "api", "job-retry": {"attempts": "unlimited", "backoff": "10ms..10s", "wait-in": wait_in}}
    scenario = system(expect={"jobs.overload": 0}, worker=worker, duration="30s", dependencies={"api": {"service": "5ms", "rate-limit": f"{limit}/s"}})
    assert run(crashq, scenario, status=FAIL if overload else PASS)[0]["jobs"]["overload"] == approx(overload, abs=0.05)


def test_an_overload_that_cannot_be_measured_says_why(crashq):
    scenario = system(expect={"jobs.overload": 0}, producers={"web": {"queue": "jobs", "rate": "100/s", "messages": 50}})
    assert "there is no steady load" in run(crashq, scenario, status=UNSURE)[1]


@pytest.mark.parametrize("expect, status", [
    pytest.param({}, PASS, id="no-expectation"), pytest.param({"lost": 0}, FAIL, id="failed-loss"), pytest.param(ON_TIME, FAIL, id="late-jobs")])
@pytest.mark.explains
def test_a_loss_and_its_cause_come_before_an_overload(crashq, expect, status):
    scenario = system(expect=expect, queues={"jobs": {"durable": False}}, faults=[{"at": "20s", "kill": "n1", "restart": "1s"}])
    _, text = run(crashq, scenario, status=status)
    assert text.index("were lost because n1") < text.index("is overloaded")


@pytest.mark.parametrize("scenario, status", [
    pytest.param(system(14), FAIL, id="too-few-workers"),
    pytest.param(system(24), PASS, id="enough-workers"),
    pytest.param(system(14, worker={"prefetch": 1000}), FAIL, id="backlog-in-the-buffers"),
    pytest.param(system(40, worker={"service": "0s", "calls": "db"}, dependencies={"db": {"service": "100ms", "concurrency": 7}}),
                 FAIL, id="saturated-dependency"),
    pytest.param(system(500, worker={"service": "exponential(20s)"}, producers={"web": {"queue": "jobs", "rate": "15/s"}}),
                 PASS, id="long-jobs-fill-the-workers"),
    pytest.param(system(24, faults=[{"at": "10s", "slow-cpu": "consumer worker", "factor": 2, "for": "18s"}]), PASS, id="only-in-a-fault"),
    pytest.param(system(24, faults=[{"at": "1s", "pause": "n1", "for": "1s"}]), PASS, id="no-time-without-faults"),
    pytest.param(system(14, faults=[{"at": "1s", "pause": "n1", "for": "1s"}]), FAIL, id="known-from-the-scenario"),
    pytest.param(system(14, faults=[{"at": "1s", "pause": "n1", "for": "1s"}], duration="90s"), FAIL, id="long-after-a-fault"),
    pytest.param(system(14, queues={"jobs": {"max-length": 20}}), FAIL, id="shed-load"),
    pytest.param(system(14, producers={"web": {"queue": "jobs", "rate": "100/s", "messages": 2000}}), UNSURE, id="a-burst"),
])
def test_the_measure_can_be_expected(crashq, scenario, status):
    run(crashq, scenario | {"expect": {"jobs.overload": 0}}, status=status)


def test_a_slight_overload_is_not_rounded_away(crashq):
    _, text = run(crashq, system(20, {}, {"service": "201ms", "prefetch": 10}, duration="1s"))
    finished, offered = re.search(r"can finish only ([0-9.]+) of ([0-9.]+) jobs", text).groups()
    assert (finished, offered) == ("99.5", "100")


def test_no_waits_are_predicted_with_priorities(crashq):
    producers = {name: {"queue": "jobs", "rate": "50/s", "priority": rank} for rank, name in enumerate(["bulk", "urgent"])}
    reason = run(crashq, system(14, {}, queues={"jobs": {"priorities": 2}}, producers=producers))[0]["summary"]["reasons"]["overloaded"]
    assert reason == approx({"offered": 100, "finished": 70}, rel=0.05)


def test_no_waits_are_predicted_if_a_limit_removes_the_excess(crashq):
    reason = run(crashq, system(14, {}, queues={"jobs": {"max-length": 20}}))[0]["summary"]["reasons"]["overloaded"]
    assert reason == approx({"offered": 100, "finished": 70}, rel=0.05)


def test_a_small_queue_is_not_hidden_by_a_large_one(crashq):
    scenario = system(24, {}, queues={"jobs": {}, "reports": {}})
    scenario["producers"]["cron"] = {"queue": "reports", "every": "200ms"}
    scenario["consumers"]["reporter"] = {"queue": "reports", "prefetch": 1, "service": "1s"}
    reason = run(crashq, scenario)[0]["summary"]["reasons"]["overloaded"]
    assert (reason["queue"], reason["finished"]) == ("reports", approx(1, abs=0.1))


@pytest.mark.parametrize("workers, enough", [(7, "28"), (12, "24")])
@pytest.mark.explains
def test_an_overloaded_system_is_no_fix(crashq, workers, enough):
    """14 workers would meet the deadline in this short run."""
    result, _ = run(crashq, system(workers, {"on-time": "99% within 15s"}), status=FAIL)
    assert [change["to"] for change in result["summary"]["fix"]["changes"]] == [enough]


def test_tune_warns_of_an_overloaded_winner(crashq):
    _, text = run(crashq, system(expect={"lost": 0}, duration="10s"), "--minimize", "cost.frames", "--vary", "consumers.worker.count=10,12", "--runs", 6,
                  command="tune")
    assert "With this candidate, the system is overloaded" in text


def test_a_comparison_names_the_overloaded_variant(crashq):
    variants = {"few": {}, "many": {"consumers.worker.count": 24}}
    _, text = run(crashq, system(duration="10s", variants=variants), "--runs", 2, command="compare", status=UNSURE)
    assert "With few, the system is overloaded" in text


def stable_system(seed):
    """The workers are busy for 70 to 89 % of the time."""
    rng = random.Random(seed)
    workers, rate = rng.choice([1, 2, 8, 30]), rng.choice([1, 5, 40])
    mean_us = round(1e6 * rng.uniform(0.7, 0.89) * workers / rate)
    service = rng.choice([f"{mean_us}us", f"exponential({mean_us}us)", f"lognormal(median {round(mean_us / 1.632)}us p99 {round(mean_us * 6.127)}us)"])
    return system(workers, {}, {"service": service, "prefetch": rng.choice([1, 10, 100])}, seed=seed, duration=rng.choice(["10s", "30s", "60s"]),
                  producers={"web": {"queue": "jobs", "rate": f"{rate}/s"}})


@pytest.mark.parametrize("seed", range(100 if os.environ.get("FULL_SIZE") else 5))
def test_a_system_below_90_percent_is_not_overloaded(crashq, seed):
    assert not run(crashq, stable_system(seed), status=(PASS, UNSURE))[0]["jobs"]["overload"]
