"""Situations in which a fixed buffer would decide the result. Each expected value is calculated from the scenario alone."""
import statistics

import pytest
from sweeps import measured

CASES = []


def case(name, measure, low, high, scenario, runs=1):
    CASES.append(pytest.param(scenario, measure, low, high, runs, id=name))


# Nothing was synced, and the consumer is 100 messages behind. The power loss takes a random share of the records of 5,000 messages, so
# it nearly always takes those of the 100 waiting ones. It would often take fewer from a log that a trim has just synced or shortened.
for replication, nodes in (("none", 1), ("passive", 2)):
    case(f"a trim saves no message with replication {replication}", "messages.lost_total", 96, 101, f"""
duration: 5.2s
cluster: {{nodes: {nodes}}}
queues: {{q: {{replication: {replication}, fsync: never}}}}
producers: {{p: {{queue: q, every: 1ms}}}}
consumers: {{c: {{queue: q, service: 10us}}}}
faults: [{{at: 4.9s, stop: consumer c}}, {{at: 5s, power-off: all, restart: 100ms}}]
drain: {{for: 2s}}
""", runs=8)

# With `fsync: never`, only the first view of each of the three nodes is synced.
case("a trim makes no fsync", "cost.fsyncs", 3, 3, """
duration: 3s
cluster: {nodes: 3}
queues: {q: {replication: passive, fsync: never}}
producers: {p: {queue: q, every: 1ms}}
consumers: {c: {queue: q, service: 10us}}
""")

# The leader dies before the first shipment is due, so all 3 s * 5,000 confirmed messages are lost.
case("operations are not shipped early", "messages.lost_total", 14990, 15000, """
duration: 3.5s
cluster: {nodes: 3}
queues: {q: {replication: passive, confirm-after: primary, ship: {every: 60s}}}
producers: {p: {queue: q, every: 200us}}
faults: [{at: 3s, kill: n1}]
drain: {for: 1s}
""")

# One round trip takes 0.16 s, whatever the rate.
case("distance does not limit a producer", "latency.confirm.p50", 0.16, 0.165, """
duration: 3s
network: {latency: 80ms}
queues: {q: {}}
producers: {p: {queue: q, every: 200us, max-in-flight: unlimited}}
""")

case("distance does not limit replication", "latency.confirm.p50", 0.16, 0.165, """
duration: 3s
cluster: {nodes: 3, zones: [a, b, c]}
network: {between-zones: 80ms}
queues: {q: {replication: passive}}
producers: {p: {queue: q, zone: a, every: 200us, max-in-flight: unlimited}}
drain: {for: 5s}
""")

# 20,000 messages per second and a round trip of 0.16 s keep 3,200 entries uncommitted. The windows are large in both revisions.
case("the Raft log holds the entries of a round trip", "latency.confirm.p50", 0.16, 0.17, """
duration: 2s
cluster: {nodes: 3, zones: [a, b, c], routing: forward, sizes: {window: 65536, forwarded: 65535}}
network: {between-zones: 80ms}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, zone: a, connect: n1, every: 50us, max-in-flight: unlimited}}
drain: {for: 5s}
""")

# 1,000 messages per round trip of 0.16 s are 6,250 per second. Connecting and the first round trip take 0.32 of the 3 s.
case("messages in flight decide the throughput", "throughput.confirmed", 5500, 6250, """
duration: 3s
network: {latency: 80ms}
queues: {q: {}}
producers: {p: {queue: q, closed-loop: {in-flight: 1000}}}
""")

case("max-in-flight decides the throughput", "throughput.confirmed", 5500, 6250, """
duration: 3s
network: {latency: 80ms}
queues: {q: {}}
producers: {p: {queue: q, every: 125us, max-in-flight: 1000}}
drain: {for: 1s}
""")

# A fetch of 1 MiB has 4,000 records, which is enough for 25,000 per second. So a message takes only its two ways of 80 ms.
case("a fetch counts bytes", "latency.completion.p50", 0.16, 0.17, """
duration: 8s
cluster: {sizes: {window: 4096}}
network: {latency: 80ms}
queues: {q: {kind: log}}
producers: {p: {queue: q, count: 4, every: 600us}}
consumers: {c: {queue: q, service: 10us}}
drain: {for: 5s}
""")

# The producer uses a follower, so a confirm takes three round trips.
case("a follower forwards any number of messages", "latency.confirm.p50", 0.48, 0.49, """
duration: 4s
cluster: {nodes: 3, routing: forward}
network: {latency: 80ms}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, connect: n2, every: 1ms}}
""")

# The producer is next to the leader, so a confirm takes one round trip between the zones.
case("a journal sends any number of entries", "latency.confirm.p50", 0.16, 0.33, """
model: journal
duration: 6s
warm-up: 4s
cluster: {nodes: 3, zones: [a, b, c]}
network: {between-zones: 80ms}
queues: {q: {}}
producers: {p: {queue: q, zone: a, every: 1ms}}
""")


@pytest.mark.parametrize("scenario, measure, low, high, runs", CASES)
def test_the_scenario_decides(crashq, scenario, measure, low, high, runs):
    values, _ = measured(crashq, scenario, runs=runs)
    assert low <= statistics.mean(values[measure]) <= high


def test_a_backlog_loses_as_much_as_in_a_log_that_is_never_trimmed(crashq):
    """7,500 messages wait when all nodes lose power."""
    scenario = """
duration: 31s
cluster: {nodes: 3}
queues: {q: {replication: passive, fsync: never}}
producers: {p: {queue: q, every: 2ms}}
consumers: {c: {queue: q, service: 4ms, prefetch: 10}}
faults: [{at: 30s, power-off: all, restart: 1s}]
drain: {for: 2s}
"""
    lost = [measured(crashq, scenario, *options)[0]["messages.lost_total"][0]
            for options in ([], ["--set", "cluster.sizes.log-slack=1GiB"], ["--set", "cluster.sizes.log-slack=64KiB"])]
    assert lost[0] == pytest.approx(lost[1], rel=0.01) and lost[0] > 1000
    assert lost[2] < 700  # a size in the file keeps its effect: 64 KiB hold the records of 683 messages


@pytest.mark.parametrize("replication", ["passive", "quorum"])
def test_a_follower_gets_every_operation_that_it_missed(crashq, replication):
    """So the traffic is the same as without the outage, in which it misses far more than the usual 4,096 operations."""
    scenario = {"duration": "6s", "cluster": {"nodes": 3}, "queues": {"q": {"replication": replication}},
                "producers": {"p": {"queue": "q", "connect": "n1", "every": "500us"}},
                "consumers": {"c": {"queue": "q", "connect": "n1", "service": "10us"}}}
    healthy, _ = measured(crashq, scenario)
    scenario["faults"] = [{"at": "1s", "kill": "n3", "restart": "4s"}]
    caught_up, _ = measured(crashq, scenario)
    resynced, _ = measured(crashq, scenario, "--set", "cluster.sizes.operations=4096")
    assert caught_up["cost.stored_bytes"][0] == pytest.approx(healthy["cost.stored_bytes"][0], rel=0.02)
    assert resynced["cost.stored_bytes"][0] < 0.85 * healthy["cost.stored_bytes"][0]


@pytest.mark.parametrize("replication", ["passive", "quorum"])
def test_a_follower_gets_the_operations_again_that_a_power_loss_took(crashq, replication):
    scenario = {"duration": "4s", "cluster": {"nodes": 3}, "queues": {"q": {"replication": replication, "fsync": "never"}},
                "producers": {"p": {"queue": "q", "connect": "n1", "every": "500us"}},
                "consumers": {"c": {"queue": "q", "connect": "n1", "service": "10us"}},
                "faults": [{"at": "3500ms", "power-off": "n3", "restart": "100ms"}], "drain": {"for": "10s"}}
    usual, _ = measured(crashq, scenario)
    unlimited, _ = measured(crashq, scenario, "--set", "cluster.sizes.operations=1000000")
    assert usual["cost.frames"][0] == pytest.approx(unlimited["cost.frames"][0], rel=0.01)


def test_a_log_is_trimmed_after_the_write_back(crashq):
    """The invariants check each trim, and the log stays bounded, although no fsync ever saves a message."""
    crashq.write("scenario.yaml", """
duration: 150s
cluster: {nodes: 3, verify: true}
queues: {q: {replication: passive, fsync: never}}
producers: {p: {queue: q, every: 20ms}}
consumers: {c: {queue: q}}
faults: [{at: 140s, power-off: all, restart: 1s}]
drain: {for: 100s}
""")
    crashq("hunt", "scenario.yaml", "--runs", 1, "--quiet", "--out", "hunted")
    assert crashq.result("hunted")["marks"]["log-trimmed"]["seeds"] == 1


def test_frames_that_never_left_the_sender_are_no_traffic(crashq):
    """5,000 publishes wait in the socket of a node without power. All 10,000 messages are published and confirmed once, and the
    confirms of a burst share frames."""
    values, _ = measured(crashq, """
duration: 2s
queues: {q: {}}
producers: {p: {queue: q, every: 200us, max-in-flight: unlimited}}
faults: [{at: 1s, isolate: n1, for: 20s}]
drain: {heal: none}
""")
    assert values["cost.bytes"][0] == pytest.approx(10000 * (256 + 65 + 21), rel=0.06)
