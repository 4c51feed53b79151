"""A setting acts as its name says or is an error, and a measure's name means the same everywhere."""
import csv
import re

import pytest
from pytest import approx

PASS, FAIL, USAGE, UNSURE = 0, 1, 2, 3


def system(expect, **more):
    return {"duration": "60s", "queues": {"q": {}}, "producers": {"web": {"queue": "q", "rate": "10/s"}},
            "consumers": {"w": {"queue": "q", "service": "5ms"}}, "expect": expect} | more


def run(crashq, scenario, *options, status):
    text = crashq("run", crashq.write("s.yaml", scenario), *options, status=status).stdout
    return crashq.result(), text


def with_attempts(outage, **more):
    return system({"messages.failed": 0}, producers={"web": {"queue": "q", "every": "100ms", "retry": {"attempts": 3, "timeout": "1s"}}},
                  faults=[{"at": "10s", "kill": "n1", "restart": outage}], **more)


def test_three_attempts_of_a_second_do_not_outlast_a_long_outage(crashq):
    result, _ = run(crashq, with_attempts("30s"), "--set=cluster.verify=true", status=FAIL)
    assert result["messages"]["failed"] == approx(10 * (result["outage"]["publish"]["longest"] - 3.3), abs=3), "3.3 s: the timeouts and two backoffs"
    run(crashq, with_attempts("1s"), status=PASS)


def test_a_real_library_counts_only_sends(crashq):
    run(crashq, with_attempts("30s", profile="rabbitmq"), status=PASS)


def bridge(**worker):
    return {"duration": "75s", "cluster": {"nodes": 2, "verify": True}, "queues": {"mqtt": {}, "target": {}},
            "producers": {"device": {"queue": "mqtt", "every": "33333us"}},
            "consumers": {"bridge": {"queue": "mqtt", "publish-to": "target"} | worker, "reader": {"queue": "target"}},
            "faults": [{"at": "20s", "kill": "n2", "restart": "18s"}], "expect": {"lost": 0}}


LIMITS = {"deadline": "10ms", "retry": {"attempts": 1}}


def test_a_bridge_that_acknowledges_first_loses_what_it_gives_up(crashq):
    result, _ = run(crashq, bridge(ack="first", publisher=LIMITS), status=FAIL)
    assert result["messages"]["lost_total"] == approx(18 * 30, abs=10) and result["messages"]["duplicated"] == 0


@pytest.mark.parametrize("worker", [{"publisher": LIMITS}, {"ack": "first"}], ids=["it acknowledges afterwards", "it has no limit"])
def test_any_other_bridge_publishes_again(crashq, worker):
    run(crashq, bridge(**worker), status=PASS)


def test_a_queue_without_room_is_an_error_whose_correction_meets_erlangs_formula(crashq):
    scenario = ("duration: 30m\ncluster: {client-detector: {timeout: never}}\nnetwork: {latency: 0s}\nqueues: {q: {max-length: 0, overflow: reject}}\n"
                "producers: {p: {queue: q, rate: 3/s}}\nconsumers: {c: {queue: q, count: 5, prefetch: 1, service: exponential(1s)}}\n")
    assert "overflow: drop-head}}" in crashq("run", crashq.write("s.yaml", scenario), status=USAGE).stderr
    messages = run(crashq, scenario.replace("reject", "drop-head"), status=PASS)[0]["messages"]
    assert messages["lost_total"] / messages["attempted"] == approx(.11, abs=.015)


@pytest.mark.parametrize("expect", [{"max-outage": "5s"}, {"availability": "99.9%"}, {"completion.max": "5s"}])
def test_a_fault_that_only_the_warm_up_saw_tests_nothing(crashq, expect):
    scenario = system(expect, faults=[{"at": "5s", "kill": "n1", "restart": "15s"}]) | {"warm-up": "30s"}
    assert run(crashq, scenario, status=UNSURE)[0]["expectations"][0]["advice"].endswith("--set warm-up=5s")
    run(crashq, scenario, "--set=warm-up=5s", status=FAIL)
    run(crashq, scenario | {"expect": {"lost": 0}}, status=PASS)


def test_a_failure_of_several_runs_counts_them_and_names_the_worst(crashq):
    scenario = system({"publish-outage": "4s"}, duration="20s", faults=[{"at": "5s", "pause": "n1", "for": "uniform(1s..8s)"}])
    result, text = run(crashq, scenario, "--runs=12", status=FAIL)
    with open(crashq.directory / "out/latest/runs.csv") as file:
        outages = {int(row["seed"]): float(row["value"]) for row in csv.DictReader(file) if row["measure"] == "outage.publish.longest"}
    worst, failed = max(outages, key=outages.get), sum(value > 4 for value in outages.values())
    assert worst != min(seed for seed, value in outages.items() if value > 4), "otherwise the first failure would do"
    expectation, = result["expectations"]
    assert (expectation["seed"], expectation["failed_runs"], expectation["actual"]) == (worst, failed, approx(outages[worst]))
    assert f"in seed {worst}, expected at most 4s ({failed} of 12 runs failed, and this is the worst)" in text


@pytest.mark.parametrize("name, limit", [("max-outage", "1s"), ("max-stop", "1s"), ("availability", "99%")])
def test_a_short_name_covers_delivery_in_measure_too(crashq, name, limit):
    result, _ = run(crashq, system({name: limit}, faults=[{"at": "10s", "kill": "consumer w", "restart": "20s"}]), status=FAIL)
    assert result["outage"]["publish"]["longest"] == 0
    value = re.search(r"^ +latest +([.0-9]+) [s%]$", crashq("report", "out/latest", "--measure", name).stdout, re.M)[1]
    assert float(value) == approx(result["expectations"][0]["actual"] * (100 if "%" in limit else 1), rel=1e-3)


def test_publish_outage_covers_only_publishing_in_measure_too(crashq):
    run(crashq, system({"publish-outage": "1s"}, faults=[{"at": "10s", "kill": "consumer w", "restart": "20s"}]), status=PASS)
    short, full = (crashq("report", "out/latest", "--measure", name).stdout for name in ("publish-outage", "outage.publish.longest"))
    assert short == full


def test_tune_minimizes_the_outage_of_delivery_too(crashq):
    scenario = system({}, vary={"faults.kill1.restart": ["20s", "5s", "10s"]}, faults=[{"at": "10s", "kill": "consumer w", "restart": "30s"}])
    text = crashq("tune", crashq.write("s.yaml", scenario), "--minimize=max-outage", "--runs=6").stdout
    assert crashq.result()["tune"]["measure"] == "outage.overall.longest" and re.search("best candidate is .*5s", text)


def test_the_file_of_init_for_kafka_is_healthy(crashq):
    crashq("init", "--profile=kafka")
    assert "idle" not in crashq("run", "scenario.yaml").stderr
    assert crashq.result()["jobs"]["load"] < .6


@pytest.mark.parametrize("replication, setting", [("none", "max-in-flight=1"), ("passive-sync", "idempotent=true")])
def test_the_order_is_undecided_if_a_kafka_client_could_retry_out_of_order(crashq, replication, setting):
    scenario = system({"reordered": 0}, profile="kafka", duration="30s", cluster={"nodes": 3}, faults=[{"at": "5s", "power-off": "leader", "restart": "5s"}])
    scenario["producers"]["web"]["idempotent"], scenario["queues"]["q"]["replication"] = False, replication
    assert run(crashq, scenario, status=UNSURE)[0]["expectations"][0]["advice"].endswith(f"--set producers.web.{setting}")
    run(crashq, scenario, f"--set=producers.web.{setting}", status=PASS)
