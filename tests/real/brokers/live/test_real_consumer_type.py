"""The key `consumer-type` on a real NATS server, which real_consumer_type installs in BROKER_DIR."""
import os

import pytest

WORKERS = """
duration: 10s
measures: {deadline: 1s}
queues: {q: {}}
producers: {p: {queue: q, every: 100ms}}
consumers: {c: {queue: q, count: 3, prefetch: 2, service: 10ms}}
faults: [{at: 1s, stall: consumer c.1, for: 8s}]
"""
PULL = "queues.q.consumer-type=pull"


def real_broker() -> list[str]:
    return ["--broker=nats", "--broker-dir", os.environ["BROKER_DIR"], "--jobs=1"]


def run(crashq, *changes: str, status: int = 0) -> dict:
    crashq("run", crashq.write("s.yaml", WORKERS), *real_broker(), *(f"--set={change}" for change in changes), status=status)
    return crashq.result()


@pytest.mark.parametrize("kind, held", [("pull", 2), ("push", 6), ("auto", 2)])
def test_a_stalled_worker_holds_its_own_prefetch_or_the_sum(crashq, kind: str, held: int) -> None:
    assert run(crashq, f"queues.q.consumer-type={kind}")["messages"]["stuck"] == held


def test_a_push_consumer_loses_messages_to_a_worker_behind_a_silent_node(crashq) -> None:
    """tests/sim/run/brokers/test_silent_workers.py expects the same of the simulator."""
    result = run(crashq, "queues.q.consumer-type=push", "cluster={nodes: 3, placement: n1}", "producers.p.connect=n1",
                 "consumers.c={queue: q, ack: auto, connect: n2}", "faults=[{at: 2s, power-off: n2, restart: 10s}]")
    assert result["messages"]["lost"] == pytest.approx(8 * 10, abs=2)


@pytest.mark.parametrize("change", ["consumers.c.prefetch=1", "consumers.c.prefetch=unlimited", "consumers.c.ack=auto"])
def test_pulling_delays_no_job(crashq, change: str) -> None:
    result = run(crashq, PULL, "faults=[]", change)
    assert result["messages"]["consumed"] == result["messages"]["attempted"]
    assert result["latency"]["completion"]["max"] < 0.05


def test_a_worker_pulls_again_after_another_server_has_forgotten_its_requests(crashq) -> None:
    result = run(crashq, PULL, "cluster={nodes: 3, placement: n1}", "consumers.c.connect=n2", "duration=20s",
                 "faults=[{at: 2s, kill: n1, restart: 1s}]")
    assert result["messages"]["consumed"] >= result["messages"]["acknowledged"] > 100


def test_a_worker_pulls_again_as_soon_as_a_leader_has_handed_over(crashq) -> None:
    result = run(crashq, PULL, "cluster={nodes: 3, placement: n1}", "queues.q.replication=quorum", "producers.p.connect=n2",
                 "consumers.c.connect=n2", "duration=5s", "faults=[{at: 2s, stop: n1}]")
    assert result["latency"]["completion"]["max"] < 0.5


@pytest.mark.parametrize("arguments", [[], ["--vary=queues.q.consumer-type=pull,push"]])
def test_the_output_names_the_server_without_verbose(crashq, arguments: list[str]) -> None:
    assert "measured on NATS" in crashq("run", crashq.write("s.yaml", WORKERS), *real_broker(), "--set=duration=2s", *arguments).stdout
