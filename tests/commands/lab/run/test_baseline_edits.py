"""compare --baseline passes the harmless edits of a pull request, fails the harmful ones, and names the guilty change."""
import copy
import os
import re
import subprocess

import pytest
from crashq_plugin import sized
from test_baseline import found, gate

BEATS = {"detector": {"timeout": "1s"}, "client-detector": {"timeout": "1s"}}
SHOP = {"duration": "30s", "cluster": {"nodes": 3} | BEATS, "network": {"latency": "1ms"}, "queues": {"orders": {"replication": "passive-sync"}},
        "producers": {"web": {"queue": "orders", "rate": "5/s"}},
        "consumers": {"worker": {"queue": "orders", "count": 2, "prefetch": 1, "service": "exponential(100ms)"}}, "expect": {"lost": 0, "max-outage": "30s"}}
KAFKA = {"profile": "kafka", "duration": "10s", "cluster": {"nodes": 3}, "queues": {"orders": {"replication": "passive-sync", "min-in-sync": 2}},
         "producers": {"web": {"queue": "orders", "rate": "3/s"}}, "consumers": {"worker": {"queue": "orders", "service": "100ms"}}}
MAIL = {"queues.mail": {"replication": "quorum"}, "producers.signup": {"queue": "mail", "rate": "1/s"}, "consumers.mailer": {"queue": "mail", "service": "50ms"}}
RETRIES = {"consumers.worker.reject": {"probability": "5%"}, "consumers.worker.job-retry": {"attempts": 5, "backoff": "100ms..1s"}}
ZONES = {"cluster.zones": {"a": ["n1"], "b": ["n2"], "c": ["n3"]}}
SOME = ("--faults", "process-dies,machine-dies,two-machines")


def edited(scenario, changes):
    """A value of None removes its key."""
    scenario = copy.deepcopy(scenario)
    for path, value in changes.items():
        *parents, key = path.split(".")
        node = scenario
        for parent in parents:
            node = node.setdefault(parent, {})
        node.pop(key) if value is None else node.update({key: value})
    return scenario


def guilty(result):
    return {change["key"] for change in result["changes"] if change["guilty"]}


@pytest.mark.parametrize("base, changes", [
    ({}, MAIL), ({"queues.orders.replication": "quorum"}, {"consumers.worker.count": 3}),
    ({"consumers.worker.count": 4, "consumers.worker.prefetch": 10}, {"cluster.nodes": 5}), ({}, {"producers.web.rate": "7/s"}),
], ids=["a new queue", "one more worker", "five nodes", "more traffic"])
def test_a_harmless_edit_passes(crashq, base, changes):
    old = edited(SHOP, base)
    gate(crashq, old, edited(old, changes), *SOME, status=0)


def test_a_new_queue_is_judged_by_the_expectations(crashq):
    unsafe = MAIL | {"queues.mail": {"ttl": "1ms"}, "consumers.mailer": {"queue": "mail", "service": "2s", "prefetch": 1}}
    result = gate(crashq, SHOP, edited(SHOP, unsafe), status=1)
    assert (found(result, "failed"), found(result, "loss"), found(result, "worse")) == (["none"], [], [])


def test_a_small_queue_cannot_hide_behind_a_slow_one(crashq):
    old = edited(SHOP, MAIL | {"consumers.worker.service": "8s", "consumers.worker.count": 80, "expect": {}})
    assert "slowest job in mail" in str(gate(crashq, old, edited(old, {"consumers.mailer.service": "800ms"}), status=1)["findings"])


@pytest.mark.parametrize("timeout, limit, status", [("1400ms", "30s", 0), ("2s", "60s", 0), ("2s", "15s", 1), ("5s", "60s", 1)])
def test_a_small_change_within_the_limits_is_reported_and_passes(crashq, timeout, limit, status):
    old = edited(SHOP, {"expect.max-outage": limit})
    new = edited(old, {"cluster.detector.timeout": timeout, "cluster.client-detector.timeout": timeout})
    result = gate(crashq, old, new, "--faults=machine-dies", status=status)
    assert found(result, "worse" if status else "slightly-worse") == ["machine-dies"]


def test_a_second_worker_ends_the_order_which_fails_only_if_it_is_expected(crashq):
    old = edited(SHOP, {"consumers.worker.count": 1})
    assert found(gate(crashq, old, SHOP, status=0), "order") == ["fifo"]
    ordered = {"expect.reordered": "at most 1000"}
    assert found(gate(crashq, edited(old, ordered), edited(SHOP, ordered), status=1), "guarantee") == ["fifo"]


@pytest.mark.parametrize("base, key, safer, weaker", [
    (KAFKA, "queues.orders.min-in-sync", 2, 1), (KAFKA, "producers.web.idempotent", True, False), (KAFKA, "consumers.worker.offset-reset", "earliest", "latest"),
    (SHOP, "queues.orders.replicas", 3, 2), (SHOP, "queues.orders.fsync", {"background": "100ms"}, {"background": "10s"}),
    (SHOP, "producers.web.retry.attempts", 10, 3), (SHOP, "producers.web.deadline", "5min", "1min"), (SHOP, "producers.web.ttl", "2h", "1h"),
    (edited(SHOP, RETRIES), "consumers.worker.job-retry.attempts", 9, 8), (SHOP, "consumers.worker.dedupe.window", 10000, 100),
][::sized(3, 1)], ids=lambda value: value if isinstance(value, str) and "." in value else "")
def test_a_weaker_safety_setting_fails_although_no_run_shows_it(crashq, base, key, safer, weaker):
    old, new = (edited(base, {key: value}) for value in (safer, weaker))
    assert len(found(gate(crashq, old, new, status=1), "setting")) == 1
    gate(crashq, new, old, status=0)


def test_a_first_dropped_job_fails(crashq):
    old = edited(SHOP, RETRIES | {"consumers.worker.job-retry.attempts": 3, "consumers.worker.reject.probability": "0.1%"})
    assert found(gate(crashq, old, edited(old, {"consumers.worker.reject.probability": "15%"}), status=1), "drop") == ["none"]


def test_each_zone_is_tested(crashq):
    old = edited(SHOP, ZONES | {"producers.web.rate": "2/s"})
    result = gate(crashq, old, edited(old, {"cluster.zones.b": ["n2", "n3"], "cluster.zones.c": None}), "--faults=standard", status=1)
    assert found(result, "worse") == ["zone-b-dies"] and found(result, "setting") == ["orders"]


def test_removing_the_zones_removes_a_test(crashq):
    assert found(gate(crashq, edited(SHOP, ZONES), SHOP, status=1), "test") == ["zones"]


TIMED = "duration: 30s\nqueues: {q: {}}\nproducers: {web: {queue: q, rate: 5/s}}\nconsumers: {worker: {queue: q, service: empirical(times.csv)}}\n"


@pytest.mark.parametrize("times, status", [("time_ms\n10\n20\n", 0), ("time_ms\n190\n200\n", 1)], ids=["same", "slower"])
def test_a_data_file_belongs_to_its_version(crashq, times, status):
    (crashq.directory / "old").mkdir()
    crashq.write("old/times.csv", "time_ms\n10\n20\n")
    crashq.write("times.csv", times)
    crashq("compare", crashq.write("s.yaml", TIMED), "--baseline", crashq.write("old/s.yaml", TIMED), status=status)
    assert [change["key"] for change in crashq.result()["baseline"]["changes"]] == ["consumers.worker.service"] * status


def test_a_piped_baseline_that_names_a_file_never_passes(crashq):
    crashq.write("times.csv", "time_ms\n10\n20\n")
    command = [os.environ["CRASHQ"], "compare", crashq.write("s.yaml", TIMED), "--baseline=-"]
    assert subprocess.run(command, cwd=crashq.directory, input=TIMED, text=True, capture_output=True).returncode == 3
    assert found(crashq.result()["baseline"], "files") == ["files"]


HARMLESS = {"network.latency": "2ms", "consumers.worker.prefetch": 5}


@pytest.mark.explains
@pytest.mark.parametrize("harmful, harmless", [
    ({"queues.orders.replication": "passive-async"}, HARMLESS),
    ({"cluster.client-detector.timeout": "6s"}, HARMLESS | MAIL),
    ({"cluster.detector.timeout": "6s", "cluster.client-detector.timeout": "6s"}, HARMLESS),
    ({"queues.orders.fsync": "never"}, {"producers.web.rate": "25/s", "consumers.worker.count": 10}),
][:sized(2, 4)], ids=["design", "beside a new queue", "two do the same harm", "more load with more workers"][:sized(2, 4)])
def test_the_guilty_changes_are_named_and_undoing_or_accepting_them_passes(crashq, harmful, harmless):
    new = crashq.write("new.yaml", edited(SHOP, harmful | harmless))
    command = ("compare", new, "--baseline", crashq.write("old.yaml", SHOP), "--faults=machine-dies")
    text = " ".join(crashq(*command, status=1).stdout.split())
    assert guilty(crashq.result()["baseline"]) == set(harmful)
    crashq(*command, "--accept", re.search(r"add --accept (\S+)\.", text)[1])
    crashq.write("new.yaml", edited(SHOP, harmless))
    crashq(*command)


def test_the_report_of_a_gate_repeats_the_gate(crashq):
    gate(crashq, SHOP, edited(SHOP, {"queues.orders.fsync": "never"}), status=1)
    command = re.search(r"crashq (compare new.yaml .*--baseline old.yaml)", crashq("report", "out/latest", "--as=markdown").stdout)[1]
    crashq(*command.split(), status=1)


def test_too_many_candidates_are_called_so(crashq):
    scenario = SHOP | {"vary": {"consumers.worker.prefetch": list(range(1, 102))}}
    assert "at most 100" in crashq("compare", crashq.write("s.yaml", scenario), "--faults=machine-dies", status=2).stderr


@pytest.mark.parametrize("limit", ["1000ms", "500ms"])
def test_an_expectation_that_the_baseline_fails_too_is_no_regression(crashq, limit):
    old = edited(SHOP, {"expect.max-outage": "1s"})
    new = edited(old, MAIL | {"expect.max-outage": limit})
    new["expect"] |= {"queues.orders.delivery.max": "1s", "queues.mail.messages.lost": 0}
    result = gate(crashq, old, new, "--faults=machine-dies", status=0)
    assert found(result, "known") + found(result, "shared") == ["machine-dies"]


@pytest.mark.parametrize("change, status", [({"name": "crash"}, 0), ({"restart": "6s"}, 0), ({"restart": "4s"}, 1), ({"at": "9s"}, 0), ({"kill": "n2"}, 1)])
def test_a_fault_can_be_renamed_and_last_longer(crashq, change, status):
    fault = {"name": "kill", "at": "8s", "kill": "n1", "restart": "5s"}
    gate(crashq, edited(SHOP, {"faults": [fault]}), edited(SHOP, {"faults": [fault | change]}), status=status)


def test_a_new_queue_does_not_move_the_slow_node_to_an_old_leader(crashq):
    old = edited(SHOP, MAIL | {"consumers.mailer.prefetch": 1, "producers.signup.rate": "4/s"})
    gate(crashq, old, edited(old, {"queues.parked": {"replication": "quorum"}}), "--faults=slow-follower", status=0)


PARKS = {"queues.orders": {"replication": "quorum", "delivery-limit": 3, "dead-letter": {"queue": "parked"}}, "queues.parked": {"replication": "quorum"},
         "consumers.worker.reject": {"poison-every": 20, "requeue": True}, "consumers.worker.service": "300ms", "consumers.worker.count": 6, "expect": {}}


@pytest.mark.parametrize("change, status", [({"consumers.triage": {"queue": "parked", "service": "2s"}}, 0), ({"queues.orders.delivery-limit": "unlimited"}, 1)])
def test_dead_letters_may_get_a_consumer_and_must_keep_their_limit(crashq, change, status):
    gate(crashq, edited(SHOP, PARKS), edited(edited(SHOP, PARKS), change), status=status)
