"""A machine without power sends nothing, not even the data that its TCP was still retransmitting."""
import csv
import json

import pytest

ISOLATE = {"at": "1s", "isolate": "consumer c", "for": "2s"}
POWER_OFF = {"at": "2s", "power-off": "n1", "restart": "30s"}


def system(*faults, rate=10, **keys):
    return {"duration": "3s", "drain": {"for": "20s", "heal": "none"}, "network": {"latency": "1ms"}, "queues": {"q": {"fsync": "never"}},
            "producers": {"p": {"queue": "q", "rate": f"{rate}/s"}}, "consumers": {"c": {"queue": "q", "prefetch": "unlimited"}},
            "faults": list(faults), **keys}


def times(crashq, scenario, event, seed=1):
    """When the consumer saw this event."""
    crashq("run", crashq.write("run.yaml", scenario), "--quiet", "--seed", seed, status=(0, 3))
    events = map(json.loads, crashq("trace", "out/latest", "--all", "--only", "c.1", "--as", "jsonl").stdout.splitlines())
    return [seen["time"] for seen in events if seen["event"] == event and seen["actor"] == "c.1"]


@pytest.mark.parametrize("rate", [10, 100, 1000])
@pytest.mark.parametrize("obstacle", [
    ISOLATE,
    {"at": "1s", "cut": "n1 -> consumer c", "for": "2s"},
    {"at": "1s", "packet-loss": "95%", "of": "consumer c", "for": "2s"},
], ids=["isolate", "cut", "packet-loss"])
def test_no_message_arrives_from_a_machine_without_power(crashq, obstacle, rate):
    assert 0.5 < max(times(crashq, system(obstacle, POWER_OFF, rate=rate), "delivered", seed=rate)) < 2.002


def test_the_data_of_a_connection_that_the_node_had_closed_is_lost_too(crashq):
    scenario = system(ISOLATE, {"at": "1.5s", "kill": "n1", "restart": "100ms"}, POWER_OFF)
    assert max(times(crashq, scenario, "delivered")) < 1.002


def test_the_data_of_a_killed_process_is_lost_when_its_zone_loses_power(crashq):
    faults = ISOLATE, {"at": "1.5s", "kill": "n1", "restart": "30s"}, POWER_OFF | {"power-off": "zone a"}
    scenario = system(*faults, cluster={"nodes": 1, "zones": {"a": ["n1"], "b": []}})
    scenario["consumers"]["c"]["zone"] = "b"
    assert max(times(crashq, scenario, "delivered")) < 1.002


def test_the_kernel_still_sends_the_data_of_a_killed_process(crashq):
    assert max(times(crashq, system(ISOLATE, {"at": "2s", "kill": "n1", "restart": "30s"}), "delivered")) > 3


def test_a_paused_consumer_keeps_the_messages_that_had_reached_its_socket(crashq):
    pause = {"at": "0.5s", "pause": "consumer c", "for": "5s"}
    unpaused, paused = (times(crashq, system(ISOLATE, POWER_OFF, *more, rate=100), "delivered") for more in ([], [pause]))
    assert len(paused) == len(unpaused) and max(paused) >= 5.5


def test_old_heartbeats_do_not_delay_the_detection_of_a_machine_without_power(crashq):
    def detected(isolated_for):
        faults = ISOLATE | {"for": isolated_for}, POWER_OFF
        return times(crashq, system(*faults, cluster={"client-detector": {"timeout": "3s"}}), "suspected")[0]
    assert detected("2s") == detected("30s")


def test_a_connection_that_is_opened_during_the_outage_retransmits_after_the_restart(crashq):
    faults = {"at": "0s", "power-off": "n1", "restart": "100ms"}, ISOLATE
    assert len(times(crashq, system(*faults), "delivered")) == crashq.result()["messages"]["attempted"] > 20


def test_kafka_loses_its_backlog_when_all_machines_lose_power(crashq):
    """So did Kafka 4.4.0, in docs/real/measured-tables.md."""
    scenario = {"profile": "kafka-4", "duration": "20s", "cluster": {"nodes": 3}, "queues": {"q": {"replication": "passive-sync"}},
                "producers": {"p": {"queue": "q", "rate": "5/s"}}, "consumers": {"c": {"queue": "q"}}}
    crashq("compare", crashq.write("kafka.yaml", scenario), "--faults", "all-machines", "--runs", 3, "--quiet")
    rows = csv.reader((crashq.directory / "out/latest/runs.csv").read_text().splitlines())
    assert max(int(value) for *_, measure, value in rows if measure == "messages.lost") > 0
