"""`kill` and `stop` of a producer. Each expected value is calculated from the scenario alone.

A frame takes 80 ms, and the producer fails from 2.0505 s to 5.0505 s. At the crash, the messages that came due after 1.8905 s
have no confirm yet, and those after 1.9705 s have not reached the node.
"""
import collections
import re

import pytest
from sweeps import measured

KILL = {"at": "2050.5ms", "kill": "producer web", "restart": "3s"}
STOP = {"at": "2050.5ms", "stop": "producer web", "restart": "3s"}

Load = collections.namedtuple("Load", "every total down unconfirmed on_the_wire")
both_rates = pytest.mark.parametrize("load", [Load("100ms", 80, 30, 2, 1), Load("1ms", 8000, 3000, 160, 80)], ids=["10/s", "1000/s"])


def scenario(producer, *faults, queue=None, nodes=1, **more):
    return {"duration": "8s", "drain": {"for": "20s"}, "cluster": {"nodes": nodes, "verify": True}, "network": {"latency": "80ms"},
            "queues": {"q": {"fsync": "never", **(queue or {})}}, "producers": {"web": {"queue": "q", **producer}},
            "consumers": {"c": {"queue": "q", "service": "10us", **({} if queue and "kind" in queue else {"prefetch": 1000})}},
            "faults": list(faults), **more}


def counts(crashq, given):
    """The attempted messages, the failed publishes, and the jobs that never succeeded."""
    values, _ = measured(crashq, given)
    assert values["messages.lost"] == [0]
    return values["messages.attempted"][0], values["messages.failed"][0], values["jobs.count"][0] - values["jobs.succeeded"][0]


@both_rates
@pytest.mark.parametrize("queue, nodes", [({}, 1), ({"kind": "log", "partitions": 3}, 1), ({"replication": "active"}, 3)],
                         ids=["plain", "lanes", "active"])
def test_a_kill_fails_unconfirmed_messages_but_those_that_were_sent_succeed(crashq, load, queue, nodes):
    given = scenario({"every": load.every}, KILL, queue=queue, nodes=nodes)
    assert counts(crashq, given) == (load.total, load.down + load.unconfirmed, load.down)


@pytest.mark.parametrize("every, down, unconfirmed", [("100ms", 30, 3), ("2ms", 1500, 160)])
def test_an_idempotent_producer_goes_on_after_its_restart(crashq, every, down, unconfirmed):
    """A confirm takes two round trips, so the messages after 1.7305 s have none."""
    given = scenario({"every": every, "idempotent": True}, KILL, queue={"replication": "passive"}, nodes=3)
    assert counts(crashq, given)[1:] == (down + unconfirmed, down)


def test_replicas_agree_after_an_undo_behind_failed_messages(crashq):
    """n1 takes the first messages after the restart alone, and discards them when it rejoins. The producer is then down again."""
    given = scenario({"every": "100ms", "idempotent": True}, {**KILL, "restart": "1s"}, {"at": "3.5s", "kill": "producer web"},
                     {"at": "2.5s", "cut": "n1 <-> [n2, n3]", "for": "4s"}, queue={"replication": "passive"}, nodes=3,
                     network={"latency": "1ms"})
    crashq("run", crashq.write("s.yaml", given))


@both_rates
def test_a_kill_can_lose_the_frames_on_the_wire(crashq, load):
    given = scenario({"every": load.every}, {**KILL, "in-flight": "lost"})
    assert counts(crashq, given) == (load.total, load.down + load.unconfirmed, load.down + load.on_the_wire)


@both_rates
def test_an_immediate_restart_fails_only_the_unconfirmed_messages(crashq, load):
    assert counts(crashq, scenario({"every": load.every}, {**KILL, "restart": "0s"})) == (load.total, load.unconfirmed, 0)


@both_rates
def test_a_stop_waits_for_its_confirms(crashq, load):
    assert counts(crashq, scenario({"every": load.every}, STOP)) == (load.total, load.down, load.down)


@pytest.mark.parametrize("every, down, batched", [("100ms", 30, 20), ("1ms", 3000, 2050)])
def test_a_kill_loses_the_open_batch_and_a_stop_sends_it(crashq, every, down, batched):
    producer = {"every": every, "batch": {"linger": "2500ms", "size": "10MiB"}, "max-in-flight": "unlimited"}
    assert counts(crashq, scenario(producer, KILL))[1:] == (down + batched, down + batched)
    assert counts(crashq, scenario(producer, STOP))[1:] == (down, down)


@pytest.mark.parametrize("back, unsent", [("10s", 0), ("12s", 10)])
def test_a_stop_waits_10_s_for_a_node(crashq, back, unsent):
    """Ten messages come due between the two faults, and 130 during the stop. The node returns at 11.05 s or at 13.05 s."""
    given = scenario({"every": "100ms", "retry": {"backoff": "10ms"}}, {"at": "1.09s", "kill": "n1", "restart": back},
                     {**STOP, "restart": "13s"}, duration="16s", network={"latency": "1ms"})
    assert counts(crashq, given) == (160, 130 + unsent, 130 + unsent)


@both_rates
def test_failed_messages_are_late_and_a_publish_outage(crashq, load):
    values, _ = measured(crashq, scenario({"every": load.every}, STOP, expect={"on-time": "99% within 1s"}))
    assert values["jobs.on_time"] == [pytest.approx(5 / 8)]
    assert values["outage.publish.longest"] == [pytest.approx(3, abs=0.01)]  # three of the eight seconds


@pytest.mark.parametrize("producer", [{"rate": "200/s"}, {"rate": {"0s": "10/s", "8s": "400/s"}}, {"arrivals": "arrivals.csv"}],
                         ids=["poisson", "curve", "trace"])
def test_the_same_messages_come_due_as_without_the_fault(crashq, producer):
    crashq.write("arrivals.csv", "time_s\n" + "".join(f"{0.013 * i:.3f}\n" for i in range(1, 600)))
    surge = [{"at": "3s", "overload": "producer web", "factor": 3, "for": "4s"}] if "rate" in producer else []
    paused = {"at": "1s", "pause": "producer web", "for": "2s"}
    attempted = counts(crashq, scenario(producer, *surge))[0]
    assert attempted > 500
    for faults in [KILL], [STOP], [KILL, paused], [STOP, paused]:
        assert counts(crashq, scenario(producer, *surge, *faults))[0] == attempted


def test_failed_messages_count_towards_the_limit(crashq):
    assert counts(crashq, scenario({"every": "100ms", "messages": 25}, STOP)) == (25, 5, 5)


@pytest.mark.parametrize("in_flight", [1, 100])
def test_a_closed_loop_attempts_nothing_while_it_is_down(crashq, in_flight):
    producer = {"closed-loop": {"in-flight": in_flight}, "messages": 20 * in_flight}
    assert counts(crashq, scenario(producer, KILL)) == (20 * in_flight, in_flight, 0)
    assert counts(crashq, scenario(producer, STOP)) == (20 * in_flight, 0, 0)


def test_the_lanes_of_a_producer_restart_together(crashq):
    given = scenario({"every": "100ms"}, {**KILL, "restart": "uniform(1s..3s)"}, queue={"kind": "log", "partitions": 3})
    crashq("run", crashq.write("s.yaml", given), "--out", "run", status=(0, 1))
    assert "web.1p0, web.1p1, web.1p2 started again" in crashq("trace", "run").stdout


@pytest.mark.parametrize("action", ["kill", "stop", "power-off"])
def test_the_crash_of_a_zone_spares_its_producers(crashq, action):
    given = scenario({"every": "100ms", "zone": "b"}, {"at": "2s", action: "zone b", "restart": "3s"},
                     cluster={"nodes": 2, "zones": ["a", "b"]})
    assert counts(crashq, given) == (80, 0, 0)


def test_a_check_says_that_it_crashes_no_producer(crashq):
    given = {"queues": {"q": {}}, "producers": {"web": {"queue": "q", "every": "1s", "messages": 1}}, "consumers": {"c": {"queue": "q"}},
             "faults": [KILL], "expect": {"lost": 0}, "check": {"faults": 1}}
    assert "never crashes a producer" in " ".join(crashq("check", crashq.write("s.yaml", given), status=3).stdout.split())


@pytest.mark.parametrize("command", [["run", "--set", "horizon=1y"], ["run", "--set", "broker.name=nats"], ["serve"]], ids=" ".join)
def test_other_engines_reject_it_with_its_line(crashq, command):
    crashq.write("s.yaml", """queues: {q: {}}
producers: {web: {queue: q, rate: 10/s}}
consumers: {c: {queue: q}}
faults:
  - failures: {of: producer web}
""")
    assert re.search(r"s.yaml:5:\d+: .*kill'? or '?stop'? (of )?a producer", crashq(command[0], "s.yaml", *command[1:], status=2).stderr)
