"""Faults between nodes miss active replication, whose nodes have no links to each other."""
import re

import pytest

DURING = {"at": "10s", "for": "10s"}
SYSTEM = {"duration": "30s", "cluster": {"nodes": 3, "detector": {"timeout": "1s"}}, "queues": {"orders": {"replication": "passive"}},
          "producers": {"web": {"queue": "orders", "rate": "20/s"}}, "consumers": {"worker": {"queue": "orders"}},
          "variants": {name: {"queues": {"orders": {"replication": name}}} for name in ("active", "passive")}}
LOSS_BETWEEN_NODES = {**DURING, "degrade": "all <-> all", "loss": "30%"}
LOSS_ON_EVERY_LINK = [{**LOSS_BETWEEN_NODES, "degrade": f"all <-> {end}"} for end in ("all", "producer web", "consumer worker")]


def compare(crashq, faults, *arguments, status, **changes):
    """Returns the output."""
    return crashq("compare", crashq.write("designs.yaml", {**SYSTEM, "faults": faults, **changes}), *arguments, status=status).stdout


def summary(output):
    """The sentences between the verdict and the scorecard."""
    return output.split("\n\n")[1]


def variants(crashq):
    return {variant["name"]: variant for variant in crashq.result()["variants"]}


def test_loss_between_nodes_does_not_rank_active(crashq):
    output = compare(crashq, [LOSS_BETWEEN_NODES], "--runs", 20, status=3)
    assert summary(output) == "Passive had a publishing outage of 6.7 s on average."
    assert "does not rank active" in output
    assert variants(crashq)["active"]["vacuous"].endswith(
        "active nodes have no links to each other. To include the clients' links, replace 'degrade' and 'loss' by 'packet-loss: 30%'")
    assert summary(crashq("report", "out/latest", status=(0, 3)).stdout) == summary(output)


def test_a_missed_design_does_not_hide_its_loss(crashq):
    wipe = [{"at": "3s", "stall": "consumer worker", "for": "2s"}, {"at": "4s", "kill": "all", "disk": "wipe", "restart": "1s"}]
    assert "lost there" in compare(crashq, [*wipe, LOSS_BETWEEN_NODES], "--runs", 2, status=3)
    assert "lost there" not in compare(crashq, [LOSS_BETWEEN_NODES], "--runs", 2, status=3)


def test_one_packet_loss_reaches_both_designs(crashq):
    assert "does not rank" not in compare(crashq, [{**DURING, "packet-loss": "30%"}], "--runs", 20, "--set=variants.active.queues.orders.confirm-after=all", status=0)
    outages_s = {name: variant["scorecard"]["publish_outage"]["value"] for name, variant in variants(crashq).items()}
    assert outages_s == pytest.approx({"active": 9.3, "passive": 10}, rel=0.05)


def test_the_advice_avoids_a_double_loss_on_the_links_of_clients(crashq):
    compare(crashq, LOSS_ON_EVERY_LINK, "--runs", 2, status=3)
    assert variants(crashq)["active"]["vacuous"].endswith("It adds to any 'degrade' of a client, so remove those")


def test_the_other_designs_are_still_ranked(crashq):
    designs = {**SYSTEM["variants"], "patient": {"cluster.detector.timeout": "8s"}}
    output = compare(crashq, [{**DURING, "partition": [["n1"], ["n2", "n3"]]}], "--runs", 6, variants=designs, status=3)
    assert {"passive", "patient", "active"} & set(re.findall(r"\w+", summary(output).lower())) == {"passive", "patient"}


@pytest.mark.parametrize("arguments", [
    ["--vary", "cluster.detector.timeout=1s,4s"],
    ["--vary", "cluster.detector.timeout=1s,4s", "--only", "active"],
    ["--vary", "queues.orders.replication=active,passive,quorum", "--only", "passive"],
], ids=["variants", "only missed points", "replication"])
def test_a_sweep_does_not_rank_its_missed_points(crashq, arguments):
    output = compare(crashq, [LOSS_BETWEEN_NODES], "--runs", 3, *arguments, status=3)
    sentences = output.split("\n", 2)[2].split("Fault:")[0]
    assert "active" not in sentences.lower() and "no clear difference" not in sentences
    assert "active nodes have no links to each other" in output


@pytest.mark.parametrize("fault, advice", [
    ({"degrade": "all <-> all", "latency": "+50ms"}, ["delay: 50ms"]),
    ({"degrade": "all -> n2", "latency": "50ms", "loss": "5%"}, ["delay: 50ms, of: n2", "packet-loss: 5%, of: n2"]),
    ({"degrade": "random <-> all", "loss": "5%"}, ["packet-loss: 5%, of: random"]),
    ({"cut": "n1 <-> n2"}, ["isolate: n1"]),
    ({"cut": "all <-> [n1, n3]"}, ["isolate: [n1, n3]"]),
    ({"cut": "all <-> 2 random replicas of orders"}, ["isolate: 2 random replicas of orders"]),
    ({"partition": [["n1", "n2"], ["n3"]]}, ["isolate: n3"]),
    ({"partition": ["all", "leader"]}, ["isolate: leader of orders"]),
    ({"delay": "50ms", "of": "n2 <-> n3"}, ["of: n2"]),
], ids=str)
def test_the_advice_reaches_every_design(crashq, fault, advice):
    short = {"duration": "3s", "faults": [{"at": "1s", "for": "1s", **fault}]}
    crashq("compare", crashq.write("designs.yaml", {**SYSTEM, **short}), "--runs", 2, status=3)
    assert re.findall(r"'([\w-]+: [^']*)'", variants(crashq)["active"]["vacuous"]) == advice
    kept = "delay: 50ms, " if "delay" in fault else ""
    faults = ", ".join(f"{{at: 1s, for: 1s, {kept}{keys}}}" for keys in advice)
    crashq("compare", "designs.yaml", "--runs", 2, "--set", f"faults=[{faults}]", status=0)
    assert [variant["struck"]["counted"] for variant in variants(crashq).values()] == [2, 2]


def test_random_cuts_get_advice_too(crashq):
    failures = {"mtbf": "1s", "mttr": "100ms"}
    compare(crashq, [{"failures": {**failures, "kind": "cut"}}], "--runs", 2, duration="5s", status=3)
    assert "replace 'cut' by 'isolate'" in variants(crashq)["active"]["vacuous"]
    compare(crashq, [{"failures": {**failures, "kind": "isolate"}}], "--runs", 2, duration="5s", status=0)


def test_a_partition_of_clients_is_not_blamed_on_the_design(crashq):
    compare(crashq, [{**DURING, "partition": ["producer web", "consumer worker"]}], "--runs", 2, status=3)
    assert all(variant["vacuous"].endswith("its targets had no connections to each other") for variant in variants(crashq).values())
