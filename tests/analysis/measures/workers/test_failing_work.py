"""Attempts that fail or hang at a dependency are no service, and an isolated failure is no outage."""
# Requires: gnuplot
import csv
import os
import random
import re

import pytest
from pytest import approx

PASS, FAIL, UNSURE = 0, 1, 3
KILL = {"at": "10s", "kill": "dependency db", "restart": "60s"}
PAUSE = {"at": "10s", "pause": "dependency db", "for": "60s"}
SLOW = {"at": "10s", "slow-cpu": "dependency db", "factor": 5000, "for": "60s"}
STALL = {"at": "10s", "stall": "consumer worker", "for": "60s"}
GIVE_UP = {"job-retry": {"attempts": 1}}


def system(expect, faults=(KILL,), worker=None, **more):
    worker = {"queue": "jobs", "count": 20, "prefetch": 1, "service": "20ms", "calls": "db", "job-timeout": "200ms",
              "job-retry": {"attempts": 25}} | (worker or {})
    return {"duration": "100s", "drain": {"for": "2m"}, "dependencies": {"db": {"service": "10ms"}}, "queues": {"jobs": {}},
            "producers": {"web": {"queue": "jobs", "rate": "4/s"}},
            "consumers": {"worker": {key: value for key, value in worker.items() if value is not None}},
            "faults": list(faults), "expect": expect} | more


def run(crashq, scenario, status):
    crashq("run", crashq.write("s.yaml", scenario), status=status)
    return crashq.result()


@pytest.mark.parametrize("fault, state", [(KILL, "down"), (PAUSE, "paused"), (SLOW, "busy"), (STALL, None)])
def test_every_short_name_fails_while_no_attempt_succeeds(crashq, fault, state):
    result = run(crashq, system({"harm": "none", "availability": "99.9%", "max-outage": "50s", "max-stop": "50s"}, [fault]), FAIL)
    assert all(item["tested"] and not item["held"] for item in result["expectations"])
    assert result["outage"]["work"]["stopped"] == approx(60, abs=0 if state in ("down", "paused") else 2)
    assert result["availability"]["work"]["uptime"] == approx(0.4, abs=0.02)
    assert result["summary"]["reasons"]["failing_work"].get("state") == state


def test_full_names_and_stored_rows_keep_their_meaning(crashq):
    result = run(crashq, system({"outage.processing": "1s", "outage.delivery.stopped": "1s", "availability.delivery.uptime": "100%"}), PASS)
    assert [result["scorecard"][row]["value"] for row in ("delivery_outage", "work_outage")] == [0, 60]


@pytest.mark.explains
def test_the_summary_names_the_stop_and_its_dependency(crashq):
    text = crashq("run", crashq.write("s.yaml", system({"max-outage": "1s"})), status=FAIL).stdout
    assert "Delivery stopped for 60 s" in text and "because dependency db was down" in text


def test_the_timeline_has_the_stop_in_its_own_columns_and_plots_it(crashq):
    run(crashq, system({}), PASS)
    rows = list(csv.DictReader((crashq.directory / "out/latest/timeline.csv").open()))
    assert ["".join(row[column] for row in rows) for column in ("delivery_stops", "work_stops")] == ["", "10..70"]
    crashq("plot", "out/latest", "-o", "timeline.svg")
    assert re.search(r">60\ss<", (crashq.directory / "timeline.svg").read_text())


def test_calls_that_hang_without_a_timeout_are_a_stop(crashq):
    result = run(crashq, system({"max-stop": "30s"}, [SLOW], {"count": 300, "job-timeout": None, "job-retry": None}), FAIL)
    assert result["outage"]["work"]["stopped"] == approx(50, abs=1)


def test_calls_that_wait_behind_another_queue_are_a_stop(crashq):
    scenario = system({"queues.jobs.max-stop": "15s"}, [], {"count": 100, "job-timeout": None, "job-retry": None},
                      dependencies={"db": {"service": "1s", "concurrency": 10}}, queues={"jobs": {}, "bulk": {}}, duration="40s")
    scenario["producers"] = {"web": {"queue": "jobs", "every": "1s"}, "import": {"queue": "bulk", "every": "1ms", "messages": 200}}
    scenario["consumers"]["importer"] = {"queue": "bulk", "count": 200, "prefetch": 1, "calls": "db"}
    assert run(crashq, scenario, FAIL)["dependencies"]["db"]["longest_stop"]["busy"] == approx(20, abs=1.5)


def test_a_job_that_is_given_up_is_a_failed_request(crashq):
    result = run(crashq, system({"availability": "99.9%"}, worker={"job-retry": {}}), FAIL)
    assert result["availability"]["work"]["requests"] == approx(1 - result["messages"]["dropped"] / result["jobs"]["count"])
    assert result["availability"]["work"]["requests"] == approx(0.4, abs=0.08)


SHEDDING = {"db": {"service": "100ms", "concurrency": 1, "max-length": 0}}


def test_jobs_that_a_saturated_dependency_sheds_lower_the_availability_without_a_stop(crashq):
    result = run(crashq, system({"availability": "99%"}, [], GIVE_UP, dependencies=SHEDDING), FAIL)
    assert result["expectations"][0]["actual"] <= result["availability"]["work"]["requests"] < 0.99
    assert max(result["dependencies"]["db"]["longest_stop"].values()) == 0


def test_a_rejected_job_is_unserved_but_no_failed_request(crashq):
    result = run(crashq, system({"availability": "100%"}, [], GIVE_UP | {"reject": {"probability": "20%"}}), FAIL)
    assert result["availability"]["work"] == {"requests": 1, "uptime": pytest.approx(0.8, abs=0.05)}


def test_a_more_specific_expectation_takes_precedence(crashq):
    run(crashq, system({"availability": "99%", "messages.dropped": "< 200"}, [], GIVE_UP, dependencies=SHEDDING), PASS)
    run(crashq, system({"max-outage": "1s", "outage.work.longest": "70s"}), PASS)
    run(crashq, system({"harm": {"delivery-outage": "70s"}}), PASS)
    run(crashq, system({"harm": {"stuck-messages": "any"}}), FAIL)


def test_a_queue_that_calls_nothing_does_not_stop(crashq):
    scenario = system({"queues.mail.max-stop": "1s", "queues.mail.availability": "100%"}, queues={"jobs": {}, "mail": {}})
    scenario["producers"]["shop"] = {"queue": "mail", "rate": "1/s"}
    scenario["consumers"]["mailer"] = {"queue": "mail"}
    assert run(crashq, scenario, PASS)["queues"]["jobs"]["outage"]["work"]["stopped"] == 60


def test_a_dependency_that_no_call_misses_causes_no_stop(crashq):
    run(crashq, system({"outage.work.longest": 0}, producers={"web": {"queue": "jobs", "every": "1s", "messages": 3}}), PASS)


@pytest.mark.parametrize("drain", [{"for": "2m"}, {"for": "5s", "heal": "none"}], ids=["repaired", "still-down"])
@pytest.mark.parametrize("fault", [{"kill": "dependency db"}, {"slow-cpu": "dependency db", "factor": 5000}], ids=["kill", "slow"])
def test_a_stop_that_outlasts_the_load_is_only_a_bound(crashq, fault, drain):
    run(crashq, system({"max-stop": "1m"}, [{"at": "80s", **fault}], GIVE_UP, drain=drain), UNSURE)


def test_availability_does_not_pass_on_the_first_second_of_a_long_stop(crashq):
    run(crashq, system({"availability": "95%"}, [{"at": "99s", "kill": "dependency db", "restart": "1h"}]), UNSURE)


def test_max_stop_is_rejected_if_attempts_can_fail_without_a_dependency(crashq):
    scenario = system({"max-stop": "1s"}, [], {"calls": None})
    del scenario["dependencies"]
    assert "use 'on-time'" in crashq("run", crashq.write("s.yaml", scenario), status=2).stderr


def test_a_comparison_shows_the_stop_of_every_retry_policy(crashq):
    variants = {name: {"consumers.worker.job-retry": {"attempts": "unlimited", "wait-in": name}} for name in ("queue", "worker")}
    text = crashq("compare", crashq.write("s.yaml", system({}, variants=variants)), "--runs", 3).stdout
    assert [variant["scorecard"]["work_stop"]["value"] for variant in crashq.result()["variants"]] == [60, 60]
    assert "stayed available" not in text


def healthy_system(seed):
    """Up to 5 % of the attempts are rejected, time out or find the dependency full, and are retried quickly."""
    rng = random.Random(seed)
    call_ms, rate = rng.choice([5, 50, 400]), rng.choice([0.2, 2, 10])
    busy = rate * call_ms / 1000
    worker = {"count": 4 + round(6 * busy), "job-timeout": None,
              "job-retry": {"attempts": 20, "backoff": "50ms..400ms", "wait-in": rng.choice(["queue", "worker"])}}
    db = {"service": f"exponential({call_ms}ms)", "concurrency": 2 + round(2 * busy)}
    worker |= rng.choice([{"reject": {"probability": "5%"}}, {"job-timeout": f"{20 + 4 * call_ms}ms"}, {}])
    db |= rng.choice([{"max-length": 0}, {"max-wait": f"{call_ms // 2}ms"}, {}])
    return system({"harm": "none", "availability": "100%", "max-outage": "10ms"}, [], worker, seed=seed, duration="40s",
                  dependencies={"db": db}, producers={"web": {"queue": "jobs", "rate": f"{rate}/s"}})


@pytest.mark.parametrize("seed", range(300 if os.environ.get("FULL_SIZE") else 15))
def test_failures_whose_retries_succeed_change_nothing(crashq, seed):
    result = run(crashq, healthy_system(seed), (PASS, FAIL))
    assert result["outage"]["work"]["longest"] == result["outage"]["processing"]
    assert result["availability"]["work"]["requests"] == 1
