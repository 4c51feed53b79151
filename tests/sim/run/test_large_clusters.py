"""Clusters of more than 16 nodes, and producers on many partitions.

The law: moving a scenario's replicas and faults from the lowest to the highest nodes changes no verdict.
"""
import collections
import csv
import json
import os

import pytest

SIZES = [18, 35, 64] if os.environ.get("FULL_SIZE") else [35]
CLIENTS = {"producers": {"p": {"queue": "q", "rate": "40/s", "connect": "a"}}, "consumers": {"w": {"queue": "q", "connect": "b"}}}
ASYNCHRONOUS = {"replication": "passive", "confirm-after": "primary", "ship": {"delay": "500ms"}}
KILL = {"at": "1s", "kill": "a", "restart": "1s"}
PAUSE = {"at": "500ms", "pause": "consumer w", "for": "1s"}

# name: the queue, its faults, whether it loses messages, and further settings of the cluster
CASES = {
    "single": ({"fsync": "never"}, [{"at": "1s", "power-off": "a", "restart": "1s"}, {**KILL, "at": "500ms", "kill": "consumer w"}], True, {}),
    "active": ({"replication": "active", "confirm-after": "majority"}, [KILL], False, {}),
    "passive": ({"replication": "passive"}, [{**KILL, "disk": "wipe"}], False, {}),
    "asynchronous": (ASYNCHRONOUS, [KILL, PAUSE], True, {}),
    "isolated": ({"replication": "passive"}, [{"at": "1s", "isolate": "a", "for": "5s"}], False, {}),
    "quorum": ({"replication": "quorum"}, [{"at": "500ms", "kill": "c", "restart": "1s", "disk": "wipe"}, {**KILL, "at": "2500ms"}], False,
               {"routing": "forward", "sizes": {"operations": 8}}),
}


def cluster(nodes, first, **settings):
    """The nodes a, b and c have the numbers from `first` on, and the queue starts on a."""
    names = [f"n{number}" for number in range(nodes)]
    names[first:first + 3] = "abc"
    return {"nodes": names, "placement": "a", "verify": True, **settings}


def scenario_of(case, nodes, first):
    queue, faults, _, settings = CASES[case]
    return {"duration": "4s", "drain": {"for": "8s"}, "cluster": cluster(nodes, first, **settings), **CLIENTS, "faults": faults,
            "queues": {"q": {**queue, **({"replicas": 3} if "replication" in queue else {})}}}


def run(crashq, scenario):
    crashq("run", crashq.write("scenario.yaml", scenario), "--jobs", 1, "--out", "result", "--force", "--quiet")
    return crashq.result("result")


def summary(result):
    messages = result["messages"]
    return {"verdict": result["verdict"], "loses": messages["lost_total"] > 0, "elections": result["elections"],
            "pending": messages["pending"], "attempted": messages["attempted"]}


@pytest.mark.parametrize("nodes", SIZES)
@pytest.mark.parametrize("case", CASES)
def test_high_nodes_get_the_verdicts_of_low_ones(crashq, case, nodes):
    low, high = (summary(run(crashq, scenario_of(case, nodes, first))) for first in (0, nodes - 3))
    assert low["verdict"] == "held"
    assert low["loses"] == CASES[case][2]
    assert high == low


@pytest.mark.parametrize("nodes", SIZES)
@pytest.mark.parametrize("last", ["a", "b"])
def test_a_partition_waits_for_the_broker_that_was_fenced_last(crashq, nodes, last):
    """It returns with an empty disk, so the other replica discards all messages."""
    first = "b" if last == "a" else "a"
    result = run(crashq, {
        "profile": "kafka-4", "duration": "33s", "drain": {"for": "5s"}, "cluster": cluster(nodes - 1, nodes - 4, controllers=1),
        "queues": {"q": {"replication": "passive", "replicas": 2, "min-in-sync": 2, "election": {"eligible": True}}},
        "producers": {"p": {"queue": "q", "every": "100ms", "messages": 10}},
        "faults": [{"at": "2s", "kill": first, "restart": "16s"}, {"at": "17s", "kill": last, "disk": "wipe", "restart": "12s"}]})
    assert (result["verdict"], result["messages"]["lost"]) == ("held", 10)


@pytest.mark.parametrize("node", [20, 36, 52])
def test_a_consumer_at_a_high_node_keeps_its_messages_in_a_failover(crashq, node):
    consumers = {"slow": {"queue": "q", "connect": f"only n{node}", "service": "200ms"}, "idle": {"queue": "q", "connect": "only n3"}}
    result = run(crashq, {"duration": "1500ms", "cluster": {"nodes": node, "routing": "forward"}, "drain": {"for": "6s"},
                          "queues": {"q": {"replication": "quorum", "replicas": 3}}, "producers": {"p": {"queue": "q", "rate": "30/s"}},
                          "consumers": consumers, "faults": [{"at": "1s", "kill": "n1"}]})
    assert (result["verdict"], result["messages"]["duplicated"], result["elections"]["held"]) == ("held", 0, 1)


def test_a_trace_names_the_high_node_that_had_a_lost_message(crashq):
    result = run(crashq, {**scenario_of("asynchronous", 35, 32), "consumers": {}, "faults": [KILL]})
    lines = crashq("trace", "result", result["first_lost"]["lost"], "--as", "jsonl").stdout.splitlines()
    assert [event["nodes"] for event in map(json.loads, lines) if event.get("event") == "lost"] == [["a"]]


@pytest.mark.parametrize("scenario, advice", [
    ({"cluster": {"nodes": 17}, "queues": {"q": {"replication": "quorum"}}}, "at most 16 replicas"),
    ({"cluster": {"nodes": 62, "controllers": 3}, "profile": "kafka-4", "queues": {"q": {}}}, "at most 64 nodes"),
    ({"cluster": {"nodes": 17}, "model": "journal", "queues": {"q": {}}}, "at most 16 nodes"),
    ({"queues": {"q": {"kind": "log", "partitions": 3000}}, "producers": {"p": {"queue": "q", "count": 7, "rate": "1/s"}}}, "divides 'partitions'"),
])
def test_what_is_still_too_large_is_rejected(crashq, scenario, advice):
    assert advice in crashq("validate", crashq.write("scenario.yaml", scenario), status=2).stderr


def test_many_producers_divide_the_partitions_evenly(crashq):
    """All pairs would be 12,000 clients."""
    scenario = {"duration": "610ms", "drain": {"for": "1s"}, "cluster": {"nodes": 3}, "queues": {"q": {"kind": "log", "partitions": 120}},
                "producers": {"p": {"queue": "q", "count": 100, "every": "50ms"}}, "consumers": {"w": {"queue": "q"}}}
    result = run(crashq, scenario)
    assert (result["verdict"], result["messages"]["consumed"]) == ("held", 1200)
    clients = [row["job"].split("/")[0] for row in csv.DictReader(crashq("trace", "result", "--as", "csv").stdout.splitlines())]
    assert collections.Counter(client.split("p")[2] for client in clients) == {str(partition): 10 for partition in range(120)}


def partitioned(partitions, *faults):
    """Only its failure detectors tell the producer that a node is gone."""
    return {"duration": "12s", "drain": {"for": "8s"}, "cluster": {"nodes": 3, "detector": {"timeout": "1s"}, "client-detector": {"timeout": "1s"}},
            "queues": {"q": {"kind": "log", "replication": "passive", "partitions": partitions}}, "consumers": {"w": {"queue": "q"}},
            "producers": {"p": {"queue": "q", "rate": "60/s", "connect-timeout": "1s", "retry": {"timeout": "never"}}}, "faults": list(faults)}


def heartbeats(result):
    return result["cost"]["frames"] * result["cost"]["heartbeat_share"]


@pytest.mark.parametrize("partitions", [30, 300])
def test_the_heartbeats_of_a_producer_follow_its_brokers(crashq, partitions):
    assert heartbeats(run(crashq, partitioned(partitions))) < 2 * heartbeats(run(crashq, partitioned(3)))


@pytest.mark.parametrize("network, faults", [
    ({"loss": "0.1%"}, []),
    ({}, [{"at": "1s", "kill": "producer p", "restart": "1s"}, {"at": "1500ms", "degrade": "producer p -> all", "latency": "+1ms"}]),
], ids=["lossy", "it connects over a slow link"])
def test_every_connection_has_heartbeats_if_they_can_be_late(crashq, network, faults):
    few, many = (run(crashq, {**partitioned(partitions, *faults), "network": network}) for partitions in (3, 30))
    assert heartbeats(many) > 3 * heartbeats(few)


@pytest.mark.parametrize("action", ["power-off", "pause", "isolate"])
def test_all_partitions_of_a_producer_notice_a_silent_node(crashq, action):
    """The fault lasts until the load ends, so a connection without detectors would hold its messages until then."""
    result = run(crashq, partitioned(30, {"at": "1s", action: "n2"}))
    assert result["verdict"] == "held"
    assert 1 < result["latency"]["confirm"]["max"] < 5


@pytest.mark.parametrize("keys, in_flight, held", [(2, 2, True), (200, 200, True), (200, "unlimited", False)])
def test_a_limit_is_found_among_many_partitions(crashq, keys, in_flight, held):
    scenario = {**partitioned(200), "duration": "1s", "network": {"latency": "50ms"}}
    scenario["producers"]["p"].update({"rate": "3000/s", "keys": keys, "max-in-flight": in_flight})
    limits = {limit.get("key"): limit["held"] for limit in run(crashq, scenario).get("limits", [])}
    assert (limits.get("max-in-flight", 0) > 0.5) == held
