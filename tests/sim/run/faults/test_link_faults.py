"""`delay` and `packet-loss`.

The law: any set of them gives the same run as one `degrade` for each direction of each link, with the sum of the delays and the
combined probability of a loss.
"""
import csv
import itertools
import json
import os
import random

import pytest

SYSTEMS = 400 if os.environ.get("FULL_SIZE") else 6
DURING = {"at": "1s", "for": "2s"}
CLIENT_ZONES = {"producer p": "a", "consumer c": "b"}
SINGLE = {"duration": "4s", "network": {"latency": "1ms"}, "cluster": {"nodes": 1}, "queues": {"q": {"fsync": "never"}},
          "producers": {"p": {"queue": "q", "every": "100ms"}}, "consumers": {"c": {"queue": "q"}}}
CLUSTER = {**SINGLE, "cluster": {"nodes": 3, "zones": 3}, "queues": {"q": {"replication": "quorum"}}}


def run(crashq, scenario, faults, *arguments, status=0):
    crashq("run", crashq.write("run.yaml", {**scenario, "faults": faults}), "--quiet", *arguments, status=status)
    return crashq.result()


def injections(crashq):
    """The rows of faults.csv, without the names of the faults."""
    with open(crashq.directory / "out/latest/faults.csv") as file:
        return [row[2:] for row in list(csv.reader(file))[1:]]


class System:
    """Two to five nodes in two zones, a producer in zone a, and a consumer in zone b."""

    def __init__(self, rng):
        self.rng = rng
        self.nodes = [f"n{number}" for number in range(1, rng.randint(2, 5) + 1)]
        self.zones = {**dict(zip(self.nodes, itertools.cycle("ab"))), **CLIENT_ZONES}
        self.replication = rng.choice(["active", "passive", "quorum"])
        self.directions = [pair for pair in itertools.permutations(self.zones, 2) if self.has_link(pair)]

    def has_link(self, pair):
        nodes = sum(end in self.nodes for end in pair)
        return nodes == 1 or (nodes == 2 and self.replication != "active")

    def scenario(self):
        return {"duration": "4s", "network": {"latency": "1ms", "between-zones": "2ms"},
                "cluster": {"nodes": len(self.nodes), "zones": 2}, "queues": {"q": {"replication": self.replication}},
                "producers": {"p": {"queue": "q", "rate": "20/s", "zone": "a"}}, "consumers": {"c": {"queue": "q", "zone": "b"}}}

    def members(self, target):
        if target == "all":
            return self.nodes
        return [actor for actor, zone in self.zones.items() if target in (actor, f"zone {zone}")]

    def links(self):
        """A random value of `of`, and the directions that it names."""
        targets = ["all", "zone a", "zone b", *self.zones]
        if self.rng.random() < 0.6:
            target = self.rng.choice([None, *targets])
            return target, [pair for pair in self.directions if set(pair) & set(self.members(target or "all"))]
        one, other = self.rng.sample(targets, 2)
        arrow = self.rng.choice(["->", "<->"])
        named = set(itertools.product(self.members(one), self.members(other)))
        hit = [pair for pair in self.directions if pair in named or (arrow == "<->" and pair[::-1] in named)]
        return (f"{one} {arrow} {other}", hit) if hit else self.links()


@pytest.mark.parametrize("seed", range(SYSTEMS))
def test_faults_combine_into_one_degrade_for_each_direction(crashq, seed):
    system = System(random.Random(seed))
    delay_ms, passing = dict.fromkeys(system.directions, 0), dict.fromkeys(system.directions, 1.0)
    faults = []
    for action in ["delay"] * system.rng.randint(1, 3) + ["packet-loss"] * system.rng.randint(0, 3):
        of, directions = system.links()
        amount = system.rng.randint(1, 20) if action == "delay" else system.rng.choice([10, 20])
        faults.append({**DURING, action: f"{amount}{'ms' if action == 'delay' else '%'}", **({"of": of} if of else {})})
        for pair in directions:
            delay_ms[pair] += amount if action == "delay" else 0
            passing[pair] *= 1 if action == "delay" else 1 - amount / 100
    degrades = [{**DURING, "degrade": " -> ".join(pair), "latency": f"+{delay_ms[pair]}ms", "loss": f"{100 - 100 * passing[pair]:.4f}%"}
                for pair in system.directions if delay_ms[pair] > 0 or passing[pair] < 1]
    actual, expected = (run(crashq, system.scenario(), listed, "--seed", seed + 1) for listed in (faults, degrades))
    assert (actual["latency"], actual["messages"]) == (expected["latency"], expected["messages"]), faults


def test_the_late_answer_of_an_active_replica_ends_the_wait_for_it(crashq):
    """Retransmissions hold back the confirms of n1 until after the load, while those of n2 complete every publish."""
    active = {"duration": "4s", "network": {"latency": "1ms", "between-zones": "2ms"}, "cluster": {"nodes": 2, "zones": 2},
              "queues": {"q": {"replication": "active"}}, "producers": {"p": {"queue": "q", "rate": "20/s", "zone": "a"}},
              "consumers": {"c": {"queue": "q", "zone": "b"}}}
    faults = [{**DURING, "delay": "13ms", "of": "consumer c"}, {**DURING, "delay": "19ms", "of": "zone a -> all"},
              {**DURING, "packet-loss": "20%", "of": "all"}, {**DURING, "packet-loss": "10%", "of": "n1"}]
    assert run(crashq, active, faults, "--seed", 191)["broken"] == []


def test_a_loss_is_independent_of_a_degrade_and_of_the_network(crashq):
    lossy = {**SINGLE, "network": {"latency": "1ms", "loss": "10%"}}
    degrade = {**DURING, "degrade": "producer p <-> n1"}
    both = run(crashq, lossy, [{**DURING, "packet-loss": "20%", "of": "producer p"}, {**degrade, "loss": "30%"}])
    assert both["latency"] == run(crashq, lossy, [{**degrade, "loss": "44%"}])["latency"]


def test_losses_can_combine_to_a_dead_link(crashq):
    result = run(crashq, SINGLE, [{**DURING, "packet-loss": "99%"}] * 5)
    assert result["latency"]["confirm"]["max"] > 1.9


def test_each_delay_takes_its_own_samples_of_a_distribution(crashq):
    """The sum of two independent uniform(0..100ms) has its 90th percentile at 155 ms. One sample taken twice would give 180 ms."""
    slow = {**SINGLE, "duration": "1000s", "producers": {"p": {"queue": "q", "every": "500ms"}}}
    confirm = run(crashq, slow, [{"at": "0s", "delay": "uniform(0ms..100ms)", "of": "producer p -> n1"}] * 2)["latency"]["confirm"]
    assert confirm["mean"] == pytest.approx(0.102, rel=0.04)
    assert confirm["p90"] == pytest.approx(0.157, rel=0.04)


@pytest.mark.parametrize("faults", [
    [{"delay": "900ms"}],
    [{"delay": "300ms"}, {"delay": "600ms", "of": "n1"}],
    [{"delay": "900ms", "of": "producer p <-> n1"}, {"delay": "900ms", "of": "n1 <-> consumer c"}],
    [{"delay": "900ms", "of": "producer p -> n1"}, {"delay": "900ms", "of": "n1 -> producer p"}],
    [{"degrade": "producer p <-> n1", "latency": "+300ms"}, {"delay": "600ms"}],
], ids=["one", "stacked", "separate links", "separate directions", "on a degrade"])
def test_permanent_delays_count_as_distance(crashq, faults):
    """In each case, the slowest link has 900 ms more, which raises the automatic deadline above its minimum of 5 s."""
    patient = {**SINGLE, "duration": "20s", "cluster": {"nodes": 1, "client-detector": {"timeout": "60s"}}}
    far = run(crashq, {**patient, "network": {"latency": "901ms"}}, [])
    delayed = run(crashq, patient, [{"at": "0s", **fault} for fault in faults])
    assert delayed["outage"]["deadline"] == far["outage"]["deadline"] > 5


@pytest.mark.parametrize("keys", [
    {"delay": "30ms"}, {"delay": "30ms", "of": "2 random"}, {"delay": "30ms", "of": "producer p -> random"},
    {"delay": "30ms", "of": "zone b"}, {"packet-loss": "20%", "of": "random"}, {"packet-loss": "20%", "of": "n1 <-> n2"},
], ids=str)
def test_the_explicit_faults_of_a_seed_reproduce_its_run(crashq, keys):
    fault = {"every": "uniform(900ms..1100ms)", "for": "uniform(100ms..500ms)", **keys}
    random_run, random_injections = run(crashq, CLUSTER, [fault]), injections(crashq)
    shown = crashq("run", "run.yaml", "--show-faults").stdout
    assert "random" not in shown
    fixed = "".join(f"{key}: {json.dumps(value)}\n" for key, value in CLUSTER.items())
    crashq("run", crashq.write("fixed.yaml", fixed + shown), "--quiet")
    assert (crashq.result()["latency"], injections(crashq)) == (random_run["latency"], random_injections)


@pytest.mark.parametrize("of, targets", [("all", "all links"), ("n2", "n2"), ("zone b", "zone b"), ("n2 -> n1", "n2 -> n1")])
def test_a_result_names_the_targets_briefly(crashq, of, targets):
    run(crashq, CLUSTER, [{"when": {"event": "confirmed", "nth": 3}, "for": "1s", "delay": "5ms", "of": of}])
    assert [targets in row for row in injections(crashq)] == [True]


@pytest.mark.parametrize("fault, message", [
    ({"delay": "n1 <-> n2"}, "'delay' takes an amount, and 'of' takes a target: write {delay: 200ms, of: n1}"),
    ({"packet-loss": ["n1", "n2"]}, "write {packet-loss: 10%, of: n1}"),
    ({"packet-loss": "100%"}, "'packet-loss' must be at most 99%"),
    ({"delay": "1ms", "of": "n9"}, "there is no node 'n9'"),
    ({"delay": "1ms", "of": "producer p <-> consumer c"}, "a link connects two nodes, or a node and a client"),
    ({"kill": "n1", "of": "n2"}, "'of' works only with delay and packet-loss"),
])
def test_an_invalid_fault_is_rejected_with_the_reason(crashq, fault, message):
    file = crashq.write("bad.yaml", {**CLUSTER, "faults": [{"at": "1s", **fault}]})
    assert message in crashq("run", file, status=2).stderr
