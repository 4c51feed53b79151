"""compare --baseline: a change cannot pass by weakening the test, does not fail by luck, and gets the blame that it deserves."""
import json
import re

import pytest
from test_baseline import SHOP, found, gate


@pytest.mark.parametrize("ack", ["first", "auto"])
def test_an_acknowledgement_before_the_work_is_a_lost_guarantee(crashq, ack):
    old = SHOP.replace("faults: [{at: 2s, kill: leader of orders, restart: 1s}]\n", "")
    assert "at-least-once" in found(gate(crashq, old, old.replace("service: 10ms", f"service: 10ms, ack: {ack}"), status=1), "guarantee")


def design(queue, consumer=None):
    return json.dumps({"duration": "2s", "queues": {"orders": queue}, "producers": {"web": {"queue": "orders", "rate": "5/s"}},
                       "consumers": {"worker": {"queue": "orders", "service": "10ms"} | (consumer or {})}})


@pytest.mark.parametrize("old, new, gone", [
    (design({}), design({"ttl": "3s"}), ["keeps-messages"]),
    (design({"ttl": "1m"}), design({"ttl": "3s"}), ["keeps-messages"]),
    (design({"ttl": "3s"}), design({"ttl": "1m"}), []),
    (design({}), design({"max-length": 100}), ["keeps-messages"]),
    (design({}), design({"max-length": 100, "overflow": "reject"}), []),
    (design({}), design({"delivery-limit": 3}), ["keeps-messages"]),
    (design({}, {"dedupe": {}}), design({}), ["dedupe"]),
], ids=["new ttl", "shorter ttl", "longer ttl", "dropping limit", "rejecting limit", "delivery limit", "no dedupe"])
def test_a_new_way_to_lose_or_repeat_a_message_fails_even_if_no_run_meets_it(crashq, old, new, gone):
    assert found(gate(crashq, old, new, status=len(gone)), "guarantee") == gone


BLIP = "fault-sets: {blip: [{at: 1s, delay: 50ms, for: 2s}]}\n"


@pytest.mark.parametrize("new, weaker", [
    (SHOP, ["blip"]),
    (SHOP + BLIP.replace("2s", "1s"), ["blip"]),
    (SHOP.replace("restart: 1s", "restart: 100ms") + BLIP, ["faults"]),
    (SHOP + BLIP.replace("blip", "hiccup").replace("2s", "2000ms"), []),
    (SHOP + BLIP.replace("}]", "}, {at: 4s, delay: 9ms, for: 1s}]"), []),
], ids=["removed", "milder", "milder-faults", "renamed", "extended"])
def test_a_weaker_test_fails_unless_it_is_accepted(crashq, new, weaker):
    result = gate(crashq, SHOP + BLIP, new, status=len(weaker))
    assert found(result, "test") == weaker
    gate(crashq, SHOP + BLIP, new, "--accept", ",".join(change["key"] for change in result["changes"]), status=0)


def test_a_set_with_placeholders_is_compared_as_written(crashq):
    old = SHOP + "fault-sets: {crash: [{at: 0.5T, kill: $leader, restart: 1T}]}\n"
    gate(crashq, old, old.replace("rate: 5/s", "rate: 5/s, connect-timeout: 7s"), "--faults", "crash", status=0)
    assert found(gate(crashq, old, old.replace("1T", "0.5T"), "--faults", "crash", status=1), "test") == ["crash"]


def test_the_standard_failures_come_with_those_of_the_file(crashq):
    gate(crashq, SHOP + BLIP, SHOP + BLIP, "--faults", "standard", "--set", "producers.web.rate=2/s", status=0)
    assert {"machine-dies", "blip", "own-faults"} <= {row["name"] for row in crashq.result()["matrix"]["fault_sets"]}


LABELS, BILLING = "  labels: {replication: quorum}\n", "  billing: {replication: quorum}\n"
PARCELS = f"""cluster: {{nodes: 3, routing: forward}}
queues:
{LABELS}{BILLING}producers:
  depot: {{queue: labels, rate: 6/s}}
  till: {{queue: billing, rate: 5/s}}
consumers:
  printer: {{queue: labels, count: 2, prefetch: 5, service: 10ms}}
  biller: {{queue: billing, prefetch: 2, service: 30ms}}
"""


@pytest.mark.parametrize("new", [
    PARCELS.replace(LABELS + BILLING, BILLING + LABELS),
    PARCELS.replace("count: 2", "count: 3"),
    PARCELS.replace("nodes: 3", "nodes: 5"),
    PARCELS.replace("queues:\n", "queues:\n  audit: {replication: quorum}\n").replace("consumers:\n", "  log: {queue: audit, rate: 1/s}\nconsumers:\n  auditor: {queue: audit}\n"),
], ids=["order", "worker", "nodes", "queue"])
def test_the_luck_of_where_a_client_starts_fails_no_gate(crashq, new):
    gate(crashq, PARCELS, new, "--faults", "slow-network", status=0)
    crashq("compare", "new.yaml", "--baseline", "out/latest", "--out", "next")
    assert crashq.result("next")["baseline"]["changes"] == []


def test_a_group_that_loses_its_client_on_the_leader_is_moved_in_both_versions(crashq):
    old = PARCELS.replace("rate: 6/s", "rate: 20/s").replace("service: 10ms", "service: exponential(40ms)") + "network: {latency: 1ms}\n"
    assert "printer" in found(gate(crashq, old, old.replace("nodes: 3", "nodes: 5"), "--faults", "slow-network", status=0), "placement")


def test_more_workers_may_repeat_as_many_more_jobs(crashq):
    old = re.sub(r"expect: .*\n", "", SHOP).replace("count: 2, service: 10ms", "count: 3, prefetch: 1, service: 500ms")
    old = old.replace("faults: [", "faults: [{at: 0s, stall: consumer worker, for: 1800ms}, ")
    assert "duplicated" not in str(gate(crashq, old, old.replace("count: 3", "count: 6"), status=0)["findings"])
    assert crashq.result()["matrix"]["fault_sets"][1]["cells"][1]["duplicated"]["worse_than"] == ["baseline"]


def test_a_new_producer_leaves_the_baseline_tested(crashq):
    gate(crashq, SHOP, SHOP.replace("producers: {", "producers: {app: {queue: orders, rate: 1/s}, "), "--faults", "producers-split", status=(0, 1))
    assert all(cell["tested"] for row in crashq.result()["matrix"]["fault_sets"] for cell in row["cells"])


def test_a_failure_that_the_change_may_cause_is_not_called_old(crashq):
    old = SHOP.replace("max-outage: 6s", "confirm.p50: 50ms")
    result = gate(crashq, old, old + "network: {latency: 40ms}\n", "--accept", "network", status=0)
    assert (found(result, "known"), found(result, "shared")) == ([], ["none", "own-faults"])
    old = SHOP.replace("max-outage: 6s", "max-outage: 14s")
    crashq("compare", crashq.write("alone.yaml", old), "--faults", "producers-split")
    result = gate(crashq, old, old.replace("rate: 5/s", "rate: 5/s, connect-timeout: 20s"), "--faults", "producers-split", status=(0, 1))
    assert (found(result, "known"), found(result, "shared")) == ([], ["producers-split"])


def test_the_hint_of_a_failed_gate_runs_the_worse_cell(crashq):
    old = SHOP.replace("kill: leader of orders, restart: 1s", "power-off: leader, restart: 5s").replace("expect: {lost: 0, max-outage: 6s}\n", "")
    old += "fault-sets: {dark: [{at: 1s, kill: all, restart: 6s}]}\n"
    done = crashq("compare", crashq.write("new.yaml", old.replace("300ms", "1500ms")), "--baseline", crashq.write("old.yaml", old), status=1)
    assert re.search(r"^explain .*--only current --set faults=own-faults", done.stdout, re.M)


def test_an_accepted_replication_covers_the_keys_that_it_implies(crashq):
    result = gate(crashq, SHOP, SHOP.replace("quorum", "passive-async"), "--accept", "queues.orders.replication", status=0)
    assert {change["key"]: change["accepted"] for change in result["changes"]} == {"queues.orders.replication": True, "queues.orders.confirm-after": True}
