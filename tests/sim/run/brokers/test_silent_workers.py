"""A push consumer of NATS keeps sending to a worker behind a silent node, until the route to that node closes."""
import pytest

ONE_WORKER = """
profile: nats-jetstream
duration: 60s
cluster: {nodes: 3}
queues: {q: {replication: quorum, consumer-type: push}}
producers: {web: {queue: q, rate: 20/s}}
consumers: {w: {queue: q, ack: auto, connect: n2}}
faults: [{at: 10s, power-off: n2, restart: 30s}]
expect: {lost: 0}
"""
THREE_WORKERS = """
profile: nats-jetstream
duration: 50s
measures: {deadline: 2s}
cluster: {nodes: 3, placement: n1, verify: true}
queues: {q: {replication: quorum, consumer-type: push, consumer-timeout: 5s}}
producers: {web: {queue: q, every: 50ms, connect: n3}}
consumers:
  a: {queue: q, connect: n1, ack: %(ack)s}
  b: {queue: q, connect: n2, ack: %(ack)s}
  c: {queue: q, connect: n3, ack: %(ack)s}
faults: [{at: 5s, %(fault)s}]
"""
BEFORE_FAULT = 100  # messages


def run(crashq, text: str, *changes: str, status: int = 0) -> dict:
    crashq("run", crashq.write("s.yaml", text), *(f"--set={change}" for change in changes), status=status)
    return crashq.result()


def three_workers(crashq, ack: str, fault: str, *changes: str) -> dict:
    return run(crashq, THREE_WORKERS % {"ack": ack, "fault": fault}, *changes)


@pytest.mark.parametrize("changes", [[], ["queues.q.replication=none"]])
def test_the_only_worker_loses_all_messages_while_its_node_has_no_power(crashq, changes: list[str]) -> None:
    assert run(crashq, ONE_WORKER, *changes, status=1)["messages"]["lost"] == pytest.approx(30 * 20, rel=0.15)


@pytest.mark.parametrize("change", ["queues.q.consumer-type=pull", "consumers.w.ack=manual", "consumers.w.connect=n3",
                                    "faults=[{at: 10s, kill: n2, restart: 30s}]", "faults=[{at: 10s, pause: n2, for: 30s}]"])
def test_nothing_is_lost_without_each_part_of_the_cause(crashq, change: str) -> None:
    assert run(crashq, ONE_WORKER, change, "expect={messages.lost_total: 0}")["messages"]["lost"] == 0


def test_the_loss_ends_when_the_route_closes(crashq) -> None:
    """The third unanswered ping closes it, after 4 to 6 s."""
    detectors = "cluster.detector=[{kind: heartbeat, timeout: 2s}]"
    assert 0 < run(crashq, ONE_WORKER, detectors, status=1)["messages"]["lost"] < 8 * 20


def test_the_trace_explains_the_loss(crashq) -> None:
    run(crashq, ONE_WORKER, status=1)
    assert "behind a silent node" in crashq("trace", "out/latest", "web.1/400").stdout


@pytest.mark.parametrize("node", ["n1", "n2"], ids=["leader", "follower"])
@pytest.mark.parametrize("changes", [[], ["cluster.client-detector.timeout=1s"]], ids=["worker waits", "worker moves"])
def test_a_silent_subscription_gets_an_equal_share(crashq, node: str, changes: list[str]) -> None:
    """A worker that has moved is subscribed twice."""
    messages = three_workers(crashq, "auto", f"power-off: {node}, restart: 46s", *changes)["messages"]
    assert messages["lost"] / (messages["acknowledged"] - BEFORE_FAULT) == pytest.approx(1 / (3 + len(changes)), abs=0.045)
    assert messages["forgotten"] == 0


@pytest.mark.parametrize("node", ["n1", "n2"], ids=["leader", "follower"])
@pytest.mark.parametrize("length, lost", [(40, False), (100, True)])
def test_a_cut_only_delays_that_share_unless_the_route_closes(crashq, node: str, length: int, lost: bool) -> None:
    result = three_workers(crashq, "auto", f"isolate: {node}, for: {length}s", f"duration={length + 10}s", "drain.for=200s")
    assert result["jobs"]["on_time"] < 0.8
    assert (result["messages"]["lost"] > 0) == lost
    assert result["messages"]["forgotten"] == result["messages"]["duplicated"] == 0


@pytest.mark.parametrize("node", ["n1", "n2"], ids=["leader", "follower"])
@pytest.mark.parametrize("ack", ["auto", "manual"])
def test_a_frozen_node_passes_its_messages_on_when_it_wakes(crashq, node: str, ack: str) -> None:
    """The route has closed by then. Only a message that needs an acknowledgement has been repeated."""
    messages = three_workers(crashq, ack, f"pause: {node}, for: 100s", "duration=110s", "drain.for=200s")["messages"]
    assert messages["lost"] == messages["pending"] == 0
    assert messages["duplicated"] > 200 if ack == "manual" else messages["duplicated"] == 0


def test_pending_messages_of_a_silent_worker_stop_the_others(crashq) -> None:
    fault, prefetches = "power-off: n2, restart: 46s", [f"consumers.{name}.prefetch=1" for name in "abc"]
    assert three_workers(crashq, "manual", fault, *prefetches)["jobs"]["on_time"] < 0.2
    assert three_workers(crashq, "manual", fault, *prefetches, "queues.q.consumer-type=pull")["jobs"]["on_time"] > 0.9


@pytest.mark.parametrize("ack", ["auto", "manual"])
def test_a_run_with_a_silent_worker_replays(crashq, ack: str) -> None:
    three_workers(crashq, ack, "pause: n1, for: 20s")
    crashq("replay", "out/latest")
