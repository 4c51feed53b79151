"""`lost: 0` passes by a guarantee or by evidence, and never by luck."""
import shlex

import pytest
from crashq_plugin import sized

from service_systems import safe, unsafe

PASS, FAIL, UNSURE = 0, 1, 3
POWER_LOSS = [{"at": "10s", "power-off": "n1", "restart": "5s"}]


def system(queue=None, worker=None, faults=POWER_LOSS, **more):
    return {"duration": "20s", "queues": {"q": {"fsync": "never"} if queue is None else queue}, "producers": {"web": {"queue": "q", "rate": "10/s"}},
            "consumers": {"w": {"queue": "q", "service": "1ms"} | (worker or {})}, "faults": faults, "expect": {"lost": 0}} | more


def failover(**queue):
    """The worker is busy most of the time, so the fault usually meets a message."""
    return system({"replication": "passive-async", **queue}, {"service": "90ms"}, [{"at": "10s", "power-off": "leader", "restart": "5s"}],
                  cluster={"nodes": 3}, network={"latency": "1ms"})


def run(crashq, scenario, *options, status, command="run"):
    text = crashq(command, crashq.write("s.yaml", scenario), *options, status=status).stdout
    return crashq.result(), text


def advised(result):
    advice = next(one["advice"] for one in result["expectations"] if not one["tested"])
    return shlex.split(advice[advice.index("--"):].split(". ")[0])


@pytest.mark.parametrize("expect", [{"lost": 0}, {"lost": "0%"}, {"queues.q.lost": 0}, {"harm": {"outage": "any", "duplicates": "any"}}])
def test_a_fault_that_meets_an_empty_queue_is_unsure_and_the_advice_finds_the_loss(crashq, expect):
    result, _ = run(crashq, system(expect=expect), status=UNSURE)
    assert "no fault met any of its messages" in result["expectations"][0]["why"]
    result, _ = run(crashq, system(expect=expect), *advised(result), status=FAIL)
    assert max(one.get("failed_runs", 0) for one in result["expectations"]) == 10


@pytest.mark.parametrize("scenario", [
    system({}), system(faults=[]), system(faults=[{"at": "10s", "kill": "n1", "restart": "1s"}]),
    system(faults=[{"at": "10s", "kill": "consumer w", "restart": "1s"}]),
    system(cluster={"nodes": 2}, faults=[{"at": "10s", "power-off": "n2", "restart": "1s"}]),
    system({"ttl": "1h"}), system(expect={"lost": "at most 5"}), system(expect={"messages.lost_total": 0}),
], ids=["fsync", "no fault", "the disk survives a kill", "a worker that acknowledges late", "another node", "a TTL", "some loss is permitted", "a full path"])
def test_one_run_is_enough_with_a_guarantee(crashq, scenario):
    result, text = run(crashq, scenario, status=PASS)
    assert "evidence_runs" not in result["expectations"][0] and "no guarantee" not in text


def test_a_permitted_loss_after_delivery_needs_no_evidence(crashq):
    scenario = system({}, {"ack": "auto"}, [{"at": "10s", "kill": "consumer w", "restart": "1s"}])
    run(crashq, scenario, status=UNSURE)
    run(crashq, scenario, "--set=expect.messages.unprocessed=any", status=PASS)


def test_ten_runs_that_met_messages_pass_but_are_called_no_guarantee(crashq):
    run(crashq, failover(), "--runs=9", status=UNSURE)
    result, text = run(crashq, failover(), "--runs=20", status=PASS)
    assert 10 <= result["expectations"][0]["evidence_runs"] <= 20 and "but no guarantee" in text


def test_a_delay_is_no_evidence_for_a_crash(crashq):
    faults = [{"at": "2s", "delay": "10ms", "for": "3s"}, *POWER_LOSS]
    run(crashq, system(faults=faults), "--runs=12", status=UNSURE)


def test_a_message_that_is_acknowledged_to_a_dead_leader_is_forgotten(crashq):
    scenario = failover(ship={"every": "1s"}) | {"faults": [{"at": "10.5s", "power-off": "leader", "restart": "8s"}]}
    scenario["consumers"]["w"] |= {"count": 10, "service": "500ms"}
    result, _ = run(crashq, scenario, status=UNSURE)
    assert result["messages"]["forgotten"] > 0 == result["messages"]["lost_total"]


def test_a_hunt_needs_the_same_evidence(crashq):
    assert "no fault met any of its messages" in run(crashq, system(), "--runs=5", command="hunt", status=UNSURE)[1]
    run(crashq, failover(), "--runs=20", command="hunt", status=PASS)


def test_one_power_loss_cannot_take_what_three_kafka_brokers_have(crashq):
    kafka = system({"replication": "passive-sync"}, {"commit": "manual"}, [{"at": "10s", "power-off": "leader", "restart": "1s"}],
                   profile="kafka", cluster={"nodes": 3})
    run(crashq, kafka, status=PASS)
    run(crashq, kafka | {"faults": [{"at": "10s", "power-off": "all", "restart": "1s"}]}, status=(FAIL, UNSURE))


def test_only_the_next_name_adds_a_fault(crashq):
    file = crashq.write("s.yaml", system({}))
    assert "there is no 'stall1'" in crashq("run", file, "--set=faults.stall1={at: 1s, stall: consumer w, for: 1s}", status=2).stderr


@pytest.mark.parametrize("seed", range(1000, sized(1014, 1200)))
def test_no_unsafe_queue_passes_in_one_run_and_the_advice_decides(crashq, seed):
    result, _ = run(crashq, unsafe(seed), status=(FAIL, UNSURE))
    if not result["expectations"][0]["tested"]:
        run(crashq, unsafe(seed), *advised(result), status=(PASS, FAIL))


def test_healthy_systems_pass(crashq):
    seeds, unsure = range(1000, sized(1024, 1300)), 0
    for seed in seeds:
        result, _ = run(crashq, safe(seed), status=(PASS, UNSURE))
        if not all(one["tested"] for one in result["expectations"]):
            unsure += 1
            run(crashq, safe(seed), *advised(result), status=PASS)
    assert unsure <= .02 * len(seeds)
