"""An expectation about time or availability passes only if the job records show that the system served its jobs."""
import os
import shlex

import pytest
from pytest import approx

from service_systems import healthy, loaded

PASS, FAIL, UNSURE = 0, 1, 3
FULL_SIZE = bool(os.environ.get("FULL_SIZE"))


def system(expect, worker=None, producer=None, **more):
    return {"duration": "60s", "queues": {"q": {}}, "producers": {"web": producer or {"queue": "q", "rate": "5/s"}},
            "consumers": {"w": {"queue": "q", **(worker or {})}}, "expect": expect} | more


def run(crashq, scenario, *options, status):
    crashq("run", crashq.write("s.yaml", scenario), *options, status=status)
    return crashq.result()


def verdicts(result):
    return ["PASS" if one["held"] else "FAIL" if one["tested"] else "UNSURE" for one in result["expectations"]]


def advised_options(result):
    """The options of each sentence of the advice."""
    advice = next(one["advice"] for one in result["expectations"] if not one["tested"])
    return [shlex.split(sentence[sentence.index("--set"):]) for sentence in advice.split(". ") if "--set" in sentence]


GUARDS = {"availability": "99.9%", "max-outage": "1s"}
REJECTS_ALL = {"reject": {"probability": "100%", "requeue": False}}
DEAD_LETTERS = {"q": {"dead-letter": {"queue": "dead"}}, "dead": {}}
NODE_DOWN = [{"at": "5s", "kill": "n1", "restart": "50s"}]
CLOSED_LOOP = {"queue": "q", "closed-loop": {"in-flight": 1}}
TEN_A_SECOND = {"queue": "q", "rate": "10/s"}
ON_TIME = {"on-time": "99% within 30s"}


def test_a_system_that_drops_every_job_is_not_available(crashq):
    result = run(crashq, system(GUARDS | {"max-stop": "1s", "harm": {"unfinished-messages": 0}}, REJECTS_ALL), status=FAIL)
    assert verdicts(result) == ["FAIL"] * 4
    assert result["availability"]["work"]["uptime"] == 0
    assert result["outage"]["work"]["longest"] == approx(60, abs=2)


@pytest.mark.parametrize("percent", [1, 10, 50])
def test_availability_is_at_most_the_share_of_served_jobs(crashq, percent):
    result = run(crashq, system(GUARDS, {"reject": {"probability": f"{percent}%", "requeue": False}}, {"queue": "q", "rate": "50/s"}), status=FAIL)
    served = result["jobs"]["succeeded"] / result["jobs"]["count"]
    assert result["availability"]["work"]["uptime"] == approx(served)
    assert result["expectations"][0]["actual"] == approx(served)


def test_one_late_job_is_no_downtime_for_the_others(crashq):
    slow = {"queue": "q", "messages": 1, "every": "1s", "job": {"service": "30s"}}
    scenario = system({}, {"count": 4, "prefetch": 1}, measures={"deadline": "2s"})
    scenario["producers"]["slow"] = slow
    result = run(crashq, scenario, status=PASS)
    assert 0.99 < result["queues"]["q"]["availability"]["work"]["uptime"] < 1


def test_a_small_producer_group_is_not_hidden_by_a_large_one(crashq):
    scenario = system({"availability": "99%"}, queues={"q": {}, "mail": {}})
    scenario["producers"] = {"web": {"queue": "q", "rate": "200/s"}, "cron": {"queue": "mail", "every": "50s"}}
    scenario["consumers"]["mailer"] = {"queue": "mail", **REJECTS_ALL}
    assert run(crashq, scenario, status=FAIL)["availability"]["work"]["uptime"] == 0


@pytest.mark.parametrize("queues", [{"q": {}}, DEAD_LETTERS], ids=["dropped", "dead-lettered"])
def test_poison_messages_are_bad_requests(crashq, queues):
    result = run(crashq, system(GUARDS, {"reject": {"poison-every": 3, "requeue": False}}, queues=queues), status=PASS)
    assert result["availability"]["work"]["uptime"] == 1


@pytest.mark.parametrize("more, status", [({}, FAIL), ({"lost": "any"}, PASS)])
def test_messages_without_a_route_are_not_served(crashq, more, status):
    producers = {"new": {"queue": "q", "rate": "5/s"}, "old": {"routing-key": "renamed", "rate": "5/s"}}
    run(crashq, system({"max-outage": "1s"} | more, producers=producers), status=status)


def test_another_expectation_can_permit_dropped_jobs(crashq):
    run(crashq, system(GUARDS | {"messages.dropped": "any"}, REJECTS_ALL), status=PASS)


def test_messages_that_a_dead_node_never_stored_count_against_publishing(crashq):
    scenario = system({}, {"count": 2, "ack": "auto", "service": "15ms"}, {"queue": "q", "rate": "100/s", "confirms": False},
                      faults=[{"at": "20s", "power-off": "n1", "restart": "10s"}])
    result = run(crashq, scenario, status=PASS)
    assert result["availability"]["publish"]["uptime"] == approx(50 / 60, abs=0.01)
    assert result["outage"]["publish"]["count"] == 1


def test_jobs_that_a_crash_loses_from_a_backlog_are_an_outage_but_no_stop(crashq):
    scenario = system({}, {"ack": "auto", "service": "40ms"}, {"queue": "q", "every": "20ms", "messages": 500},
                      faults=[{"at": "8s", "kill": "consumer w", "restart": "100ms"}])
    outage = run(crashq, scenario, status=PASS)["outage"]
    assert outage["work"]["longest"] > 4 and outage["work"]["stopped"] == outage["delivery"]["stopped"] < 1


def test_an_outage_of_failed_publishes_that_is_cut_short_keeps_its_bound(crashq):
    scenario = system({}, None, TEN_A_SECOND | {"deadline": "1s"}, duration="10s", drain={"heal": "none"}, faults=[{"at": "2s", "kill": "n1"}])
    outage = next(one for one in run(crashq, scenario, status=PASS)["summary"]["outages"] if one["of"] == "publish")
    assert outage["bounds"] == {"at_least": approx(outage["end"] - outage["start"]), "at_most": None}


@pytest.mark.parametrize("limit, status", [("11m", PASS), ("1m", UNSURE)])
def test_a_limit_on_single_jobs_settles_a_doubt_if_the_retries_meet_it(crashq, limit, status):
    run(crashq, RETRY_WAIT, "--set", f"expect.delivery.max={limit}", status=status)


def test_waits_during_an_outage_are_not_doubtful(crashq):
    result = run(crashq, system({"availability": "10%"}, faults=NODE_DOWN), status=PASS)
    assert result["availability"]["doubtful"]["waiting"] == approx(0, abs=0.001)


def test_a_known_overload_fails_its_expectation_in_a_short_run(crashq):
    result = run(crashq, system(ON_TIME | {"jobs.overload": 0}, {"service": "110ms"}, TEN_A_SECOND), status=FAIL)
    assert verdicts(result) == ["UNSURE", "FAIL"]
    assert (result["jobs"]["load"], result["jobs"]["overload"]) == approx((1.1, 1 - 1 / 1.1))


LONG_JOB = system({"max-outage": "1m", "availability": "99.9%", "harm": "none"}, {"prefetch": 1, "service": "1s"}, duration="4h",
                  cluster={"client-detector": {"timeout": "10m"}},
                  producers={"web": {"queue": "q", "rate": "1/m"}, "big": {"queue": "q", "every": "1h", "messages": 1, "job": {"service": "2h"}}})
RETRY_WAIT = system({"max-outage": "5s"}, {"calls": "db", "job-retry": {"attempts": 3, "backoff": "10m..10m"}}, TEN_A_SECOND,
                    drain={"for": "20m"}, dependencies={"db": {"service": "10ms"}}, faults=[{"at": "10s", "kill": "dependency db", "restart": "4s"}])
TWO_STAGES = {"first": {"queue": "q", "publish-to": "next"}, "second": {"queue": "next", "service": "130ms"}}


@pytest.mark.parametrize("scenario, why, settled", [
    pytest.param(system(GUARDS, {"queue": "qq"}, queues={"q": {}, "qq": {}}), "nothing consumes queue q", [PASS], id="no-consumer"),
    pytest.param(system(GUARDS, REJECTS_ALL, queues=DEAD_LETTERS), "dead-lettered", [PASS], id="dead-letters"),
    pytest.param(system(GUARDS, None, {"exchange": "all", "rate": "5/s"}, exchanges={"all": {"type": "fanout"}},
                        queues={"q": {}, "invoice": {}}, bindings=[{"exchange": "all", "queue": name} for name in ("q", "invoice")]),
                 "nothing consumes queue invoice", [PASS], id="unread-branch"),
    pytest.param(system(ON_TIME, {"service": "110ms"}, {"queue": "q", "rate": {"0s": "1/s", "10s": "10/s"}}), "110 % of its capacity", [FAIL, PASS],
                 id="curve-that-stays-high"),
    pytest.param(system(ON_TIME, None, TEN_A_SECOND, duration="10s", queues={"q": {}, "next": {}}, consumers=TWO_STAGES), "of its capacity",
                 [FAIL, PASS], id="later-stage"),
    pytest.param(LONG_JOB, "jobs waited", [FAIL], id="long-job"),
    pytest.param(RETRY_WAIT, "jobs waited", [FAIL], id="retry-wait"),
    pytest.param(system(ON_TIME, {"service": "110ms"}, TEN_A_SECOND), "110 % of its capacity", [FAIL, PASS], id="short-overload"),
    pytest.param(system({"completion.p99": "1m"}, {"service": "110ms"}, TEN_A_SECOND), "110 % of its capacity", [FAIL, PASS], id="latency"),
    pytest.param(system({"max-outage": "1m"}, {"service": "30ms"}, producers={name: TEN_A_SECOND for name in "abcd"}), "of its capacity",
                 [FAIL, PASS], id="many-producers"),
    pytest.param(system(ON_TIME, {"service": "20ms"}, CLOSED_LOOP, duration="10s", network={"latency": "5ms"}), "of its capacity", [FAIL, PASS],
                 id="closed-loop-overload"),
    pytest.param(system({"on-time": "99% within 1s"}, None, CLOSED_LOOP, network={"latency": "5ms"}, faults=NODE_DOWN), "closed loop", [FAIL],
                 id="closed-loop-on-time"),
    pytest.param(system({"confirm.p99": "1s"}, None, CLOSED_LOOP, network={"latency": "5ms"}, faults=NODE_DOWN), "closed loop", [FAIL],
                 id="closed-loop-percentile"),
    pytest.param(system({"jobs.time_to_success.p99": "1s"}, None, CLOSED_LOOP, network={"latency": "5ms"}, faults=NODE_DOWN), "closed loop",
                 [FAIL], id="closed-loop-time-to-success"),
    pytest.param(system({"jobs.overload": 0}, None, TEN_A_SECOND | {"messages": 50}), "steady load", [PASS], id="no-steady-load"),
])
def test_an_unsure_verdict_prints_the_options_that_settle_it(crashq, scenario, why, settled):
    result = run(crashq, scenario, status=UNSURE)
    assert all(why in one["why"] for one in result["expectations"])
    for options, status in zip(advised_options(result), settled, strict=True):
        run(crashq, scenario, *options, status=status)


def test_publishing_alone_can_be_tested_without_a_consumer(crashq):
    run(crashq, system({"availability.publish.uptime": "99.9%", "outage.publish.longest": "1s"}, consumers={}), status=PASS)


@pytest.mark.parametrize("expect, status", [
    ({"lost": 0, "duplicated": 0, "throughput.consumed": "at least 5/s"}, PASS),
    ({"confirm.p99": "1s"}, UNSURE),
    ({"queues.idle.availability": "99%", "producers.cron.on-time": "99% within 1s"}, PASS),
    (ON_TIME | {"jobs.overload": "at most 20%"}, PASS),
    ({"producers.web.on-time": "99% within 30s"}, UNSURE),
    ({"queues.q.delivery.p99": "1m"}, UNSURE),
    ({"availability": "at most 99%", "backlog": "more than 10"}, PASS),
    ({"backlog": 1000}, UNSURE),
    ({"max-stop": "1m"}, UNSURE),
    ({"harm": {"outage": "1m"}}, UNSURE),
], ids=str)
def test_an_overload_affects_only_what_waits_for_it(crashq, expect, status):
    scenario = system(expect, {"service": "110ms"}, TEN_A_SECOND, queues={"q": {}, "idle": {}})
    scenario["producers"]["cron"] = {"queue": "idle", "rate": "1/s"}
    scenario["consumers"]["other"] = {"queue": "idle"}
    run(crashq, scenario, status=status)


def test_an_accepted_overload_need_not_be_measurable(crashq):
    result = run(crashq, system({"jobs.overload": "any"}, None, TEN_A_SECOND | {"messages": 50}), status=PASS)
    assert result["jobs"]["overload"] is None


def test_the_peak_of_a_curve_is_no_steady_load(crashq):
    producer = {"queue": "q", "rate": {"0s": "1/s", "10s": "20/s", "20s": "1/s"}}
    assert run(crashq, system(ON_TIME, {"service": "110ms"}, producer), status=PASS)["jobs"]["load"] == approx(0.11)


def test_a_full_load_without_chance_is_no_overload(crashq):
    result = run(crashq, system(ON_TIME, {"service": "300ms", "count": 3}, {"queue": "q", "every": "100ms"}), status=PASS)
    assert result["jobs"]["load"] == approx(1)


@pytest.mark.parametrize("replication", ["passive", "quorum"])
def test_clients_that_look_for_the_first_leader_have_no_outage(crashq, replication):
    names = ["a", "b", "c"]
    scenario = system({"availability": "100%", "harm": "none"}, duration="2s", cluster={"nodes": 3},
                      queues={name: {"replication": replication} for name in names},
                      producers={f"to-{name}": {"queue": name, "rate": "100/s"} for name in names},
                      consumers={f"of-{name}": {"queue": name} for name in names})
    run(crashq, scenario, "--runs", 50, status=PASS)


def test_the_start_up_hides_no_wait_after_a_prompt_first_delivery(crashq):
    """One producer cannot send for a while, but the consumer has already received a message of the other one."""
    scenario = system({}, None, {"queue": "b", "rate": "10/s", "count": 2, "confirms": False}, seed=8, duration="1s", cluster={"nodes": 3},
                      queues={name: {"replication": "passive"} for name in "ab"}, consumers={f"of-{name}": {"queue": name} for name in "ab"})
    outage = run(crashq, scenario, status=PASS)["outage"]
    assert outage["delivery"]["longest"] >= outage["publish"]["longest"] > 0


@pytest.mark.explains
def test_a_harmless_fault_is_not_blamed_for_the_search_for_the_first_leader(crashq):
    scenario = system({}, seed=2, duration="2s", cluster={"nodes": 2}, queues={name: {"replication": "passive"} for name in "ab"},
                      producers={"web": {"queue": "b", "every": "20ms"}}, consumers={f"of-{name}": {"queue": name} for name in "ab"},
                      faults=[{"at": "100ms", "stall": "consumer of-a", "for": "10ms"}])
    harms = run(crashq, scenario, status=PASS)["summary"]["proof"]["harms"]
    assert [(harm["of"], harm["queue"], harm["finding"]) for harm in harms] == [("delivery", "b", "unproved")]


def publish_outages(crashq, producer, faults):
    scenario = system({}, None, {"queue": "q", "every": "100ms"} | producer, duration="20s", measures={"min-outage": "500ms"}, faults=faults)
    return [(period["start"], period["end"]) for period in run(crashq, scenario, status=PASS)["outage"]["publish"]["periods"]]


def test_failed_publishes_do_not_join_outages_at_another_time(crashq):
    pauses = [{"at": at, "pause": "n1", "for": "1s"} for at in ("2s", "3.3s")]
    alone = publish_outages(crashq, {"deadline": "2s"}, pauses)
    assert len(alone) == 2
    assert publish_outages(crashq, {"deadline": "2s"}, [*pauses, {"at": "10s", "kill": "n1", "restart": "5s"}])[:-1] == alone


def test_failed_publishes_join_the_wait_that_follows_them(crashq):
    faults = [{"at": "5s", "power-off": "n1", "restart": "2s"}, {"at": "7s", "isolate": "n1", "for": "0.1s"}, {"at": "7.05s", "kill": "n1", "restart": "2s"}]
    (start, end), = publish_outages(crashq, {"confirms": False}, faults)
    assert start < 5.5 and end > 9


def outcomes(crashq, generate, count):
    return {seed: run(crashq, generate(seed), status=(PASS, FAIL, UNSURE)) for seed in range(count)}


def test_healthy_systems_pass(crashq):
    results = outcomes(crashq, healthy, 100 if FULL_SIZE else 6)
    assert [seed for seed, result in results.items() if result["verdict"] == "violated"] == []
    unsure = {seed: result["vacuous"] for seed, result in results.items() if result["verdict"] == "vacuous"}
    assert len(unsure) <= 0.02 * len(results), unsure


def test_no_overloaded_system_is_on_time(crashq):
    results = outcomes(crashq, lambda seed: loaded(seed, 1.05, 2.2), 60 if FULL_SIZE else 6)
    assert [seed for seed, result in results.items() if result["verdict"] == "held" or result["jobs"]["overload"] == 0] == []


def test_systems_with_spare_capacity_are_not_overloaded(crashq):
    results = outcomes(crashq, lambda seed: loaded(seed, 0.5, 0.9), 60 if FULL_SIZE else 6)
    assert [seed for seed, result in results.items() if result["jobs"]["overload"]] == []
    doubted = [seed for seed, result in results.items() if result["jobs"]["load"] > 1]
    assert len(doubted) <= 0.02 * len(results), doubted
