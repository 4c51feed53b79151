"""Packet loss and simultaneous boots on NATS in virtual time. real_table installs the server in BROKER_DIR."""
import csv
import os
import statistics

LOSS = """
duration: 28s
queues: {orders: {}}
producers: {web: {queue: orders, rate: 200/s, size: 4KiB}}
consumers: {worker: {queue: orders}}
faults: [{at: 3s, packet-loss: 10%, for: 20s}]
"""
BLACKOUT = """
duration: 30s
cluster: {nodes: 3, placement: n1, boot-time: 1s}
queues: {q: {replication: none, fsync: each}}
producers: {p: {queue: q, rate: 10/s, connect: n2, retry: {timeout: 2s}}}
consumers: {c: {queue: q, ack: auto}}
faults: [{at: 5s, power-off: all, restart: 15s}]
"""


def median_on_nats(crashq, scenario: str, measure: str, runs: int) -> float:
    crashq("run", crashq.write("s.yaml", scenario), "--broker=nats", "--broker-dir", os.environ["BROKER_DIR"], f"--runs={runs}", "--out=r")
    with open(crashq.directory / "r/runs.csv") as table:
        return statistics.median(float(row["value"]) for row in csv.DictReader(table) if row["measure"] == measure)


def test_packet_loss_builds_a_backlog_of_seconds(crashq) -> None:
    """Under `crashq live`, the slowest job takes about 9 s."""
    assert 4.5 < median_on_nats(crashq, LOSS, "latency.completion.max", 2) < 18


def test_nodes_that_boot_together_usually_keep_their_routes(crashq) -> None:
    """If they boot at one instant, they close each other's routes, and the waiting publishes are rejected."""
    assert median_on_nats(crashq, BLACKOUT, "messages.failed", 7) == 0
