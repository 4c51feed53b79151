"""Without a profile or a client library, all designs get the same clients, and no default of crashq slows one of them down."""
import csv
import io
import re
import statistics

import pytest
from crashq_plugin import sized

HEARTBEATS = {"nodes": 3, "detector": {"timeout": "1s"}, "client-detector": {"timeout": "1s"}}


def system(replication, faults, **changes):
    return {"duration": "20s", "cluster": HEARTBEATS, "network": {"latency": "1ms"}, "queues": {"q": {"replication": replication}},
            "producers": {"p": {"queue": "q", "rate": "10/s"}}, "consumers": {"c": {"queue": "q", "prefetch": 20}}, "faults": faults} | changes


def values(crashq, scenario, measure, runs=5):
    crashq("run", crashq.write("s.yaml", scenario), "--runs", runs, "--out", "r", "--force")
    rows = csv.DictReader(io.StringIO((crashq.directory / "r/runs.csv").read_text()))
    return [float(row["value"]) for row in rows if row["measure"] == measure]


POWER_LOSS = [{"at": "uniform(4s..6s)", "power-off": "leader"}]


@pytest.mark.parametrize("replication", ["passive-async", "passive-sync", "quorum"])
def test_a_dead_leader_costs_no_connect_timeout(crashq, replication):
    assert max(values(crashq, system(replication, POWER_LOSS), "system.longest_stop")) < 4


def test_a_client_with_one_attempt_at_a_time_waits_for_the_dead_leader(crashq):
    producer = {"queue": "q", "rate": "10/s", "heartbeat-timeout": "500ms", "retry": {"wait": "before-attempt"}}
    assert min(values(crashq, system("passive-sync", POWER_LOSS, producers={"p": producer}), "outage.publish.stopped")) > 5


@pytest.mark.parametrize("change", [{"profile": "rabbitmq"}, {"producers": {"p": {"queue": "q", "rate": "10/s", "client": "pika"}}}],
                         ids=["profile", "client"])
def test_real_clients_make_one_attempt_at_a_time(crashq, change):
    crashq("run", crashq.write("s.yaml", system("quorum", [], duration="1s", **change)), "--out", "r")
    settings = (crashq.directory / "r/repro.yaml").read_text()
    assert "wait: " in settings and "wait: overlap" not in settings


def test_a_primary_and_its_backup_stop_for_little_more_than_the_bound_of_the_paper(crashq):
    """Budhiraja et al. (1993) give 1.2 s. The client adds one backoff, and the round trips of a connection."""
    detector = {"kind": "freshness", "interval": "1s", "alpha": "50ms"}
    scenario = system("passive-async", [{"at": "uniform(8s..9s)", "power-off": "leader"}], network={"latency": "50ms"},
                      cluster={"nodes": 2, "partition-handling": "ignore", "detector": detector, "client-detector": detector},
                      producers={"p": {"queue": "q", "every": "50ms"}})
    assert max(values(crashq, scenario, "outage.publish.stopped", runs=20)) <= 1.4


@pytest.mark.parametrize("replication", ["passive-sync", "quorum"])
@pytest.mark.parametrize("delay_ms", sized([150, 400], [5, 20, 80, 150, 240, 400]))
def test_an_election_ends_on_slow_links(crashq, replication, delay_ms):
    faults = [{"at": "2s", "delay": f"{delay_ms}ms"}, {"at": "4.5s", "power-off": "n1"}]
    elected = values(crashq, system(replication, faults, duration="30s"), "longest_failover.elected")
    assert len(elected) == 5 and max(elected) < 20
    assert statistics.median(elected) < 3.5 + 7 * 2 * delay_ms / 1000  # the detection, and a few round trips


def test_making_an_asynchronous_queue_safe_costs_one_round_trip(crashq):
    early = system("passive-async", [])
    safe = early | {"variants": {"safe": {"queues": {"q": {"confirm-after": "all"}}}}}
    crashq("compare", crashq.write("s.yaml", safe), "--only", "base,safe", "--runs", 2)
    medians = [variant["scorecard"]["confirm_median"]["value"] for variant in crashq.result()["variants"]]
    assert medians == pytest.approx([0.0021, 0.0042], abs=0.0003)


@pytest.mark.parametrize("consumer, cluster, claim", [
    ({"service": "uniform(100ms..300ms)"}, HEARTBEATS, "4s"),
    ({"service": "10ms"}, HEARTBEATS, "3s"),
    ({"service": "10ms", "dedupe": {"shared": True}}, HEARTBEATS, "3s"),
    ({"service": "10ms"}, HEARTBEATS | {"client-detector": {"timeout": "60s"}}, "30s"),
    ({"service": "3m"}, HEARTBEATS, "1h"),
    ({"service": "pareto(100ms shape 1.5)"}, HEARTBEATS, "30s"),
    ({"service": "10ms", "dedupe": {"claim-timeout": "7s"}}, HEARTBEATS, "7s"),
], ids=["twenty jobs", "detection", "own store", "slow detection", "long jobs", "heavy tail", "own value"])
def test_a_claim_lasts_only_as_long_as_it_must(crashq, consumer, cluster, claim):
    scenario = system("active", [], duration="1s", cluster=cluster, consumers={"c": {"queue": "q", "count": 2} | consumer})
    crashq("run", crashq.write("s.yaml", scenario), "--out", "r", status=(0, 3))
    assert re.findall(r"claim-timeout\W+(\w+)", (crashq.directory / "r/repro.yaml").read_text()) == [claim]
