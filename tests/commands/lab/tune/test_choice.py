"""--faults with --vary: a verdict for each candidate over all failures, and tune's choice among them. FULL_SIZE=1 tests 20 grids."""
import csv
import os
import pathlib
import random

import pytest

PAYMENTS = pathlib.Path(__file__).parents[1] / "run/cases/payments.yaml"
SEEDS = range(1000, 1020) if os.environ.get("FULL_SIZE") == "1" else range(int(os.environ.get("GRIDS", 2)))
TIMEOUT = "cluster.detector.timeout"
SHOP = """duration: 10s
cluster: {nodes: 3, detector: {timeout: 300ms}, client-detector: {timeout: 300ms}}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 5/s, connect-timeout: 200ms}}
consumers: {worker: {queue: orders, count: 2, service: 10ms, connect-timeout: 200ms}}
fault-sets:
  crash: [{at: uniform(1s..2s), kill: leader, restart: 1s}]
  dark: [{at: uniform(1s..2s), power-off: leader, restart: 6s}]
  double: [{at: 1s, kill: n1, restart: 5s}, {at: uniform(2s..3s), kill: n2, restart: 5s}]
"""


def verdicts(crashq):
    return {candidate["name"]: candidate["verdict"] for candidate in crashq.result()["choice"]["candidates"]}


def test_compare_gives_each_candidate_its_worst_failure(crashq):
    crashq("compare", PAYMENTS, "--faults", "zone-dies,gc-pause", "--vary", "cluster.nodes=3,5", "--vary", f"{TIMEOUT}=8s,2s", "--runs", 2,
           "--set", "producers.api.rate=2/s", status=1)
    choice = crashq.result()["choice"]
    assert choice["best"] == "nodes-3_timeout-2s"
    assert [(one["verdict"], one["worst"]["fault_set"], one["worst"]["actual"] > 15) for one in choice["candidates"]] == [
        ("violated", "zone-dies", True), ("held", "zone-dies", False)] * 2


def test_tune_drops_a_failed_candidate_at_once_and_repeats_from_its_result(crashq):
    options = ["--faults", "crash,double", "--vary", "cluster.nodes=7,5,3", "--set", "expect.max-outage=3s"]
    crashq("tune", crashq.write("s.yaml", SHOP), *options, "--jobs", 1, "--out", "first")
    choice = crashq.result("first")["choice"]
    assert [(one["verdict"], one["runs"]) for one in choice["candidates"]] == [(None, 3), ("held", 30), ("violated", 3)]
    crashq("tune", "first/scenario.yaml", "--jobs", 2)
    assert crashq.result()["choice"] == choice
    assert "cluster.nodes = 5" in crashq("report", "first", "--as", "markdown").stdout


def test_tune_fails_if_no_candidate_passes(crashq):
    crashq("tune", crashq.write("s.yaml", SHOP), "--faults", "double", "--vary", "cluster.nodes=3,4", "--set", "expect.max-outage=3s", status=1)
    assert crashq.result()["choice"]["best"] is None


def test_a_varied_value_replaces_that_of_set_in_the_chosen_variant(crashq):
    file = crashq.write("s.yaml", SHOP + "variants: {a: {cluster.nodes: 4}, b: {duration: 9s}}\nexpect: {max-outage: 3s}\n")
    crashq("compare", file, "--faults", "double", "--only", "a", "--set", "cluster.nodes=3", "--vary", "cluster.nodes=3,5", "--runs", 2, status=1)
    assert verdicts(crashq) == {"a_nodes-3": "violated", "a_nodes-5": "held"}


def test_each_candidate_loses_the_disks_of_its_own_replicas(crashq):
    crashq("tune", crashq.write("s.yaml", SHOP), "--faults", "process-dies,disks-replaced", "--vary", "cluster.nodes=3,5", "--set", "expect.lost=0", "--out", "first")
    assert crashq.result("first")["choice"]["best"] == "nodes-3"
    for nodes in (3, 5):
        explained = crashq("run", "first/scenario.yaml", "--only", f"nodes-{nodes}", "--set", "faults=disks-replaced", "--explain").stdout
        assert explained.count("disk: wipe") == nodes


def test_the_summary_mentions_a_cheaper_candidate_that_could_not_be_tested(crashq):
    file = crashq.write("s.yaml", SHOP.replace("n2", "n4").replace("nodes: 3", "nodes: 5"))
    done = crashq("tune", file, "--faults", "crash,double", "--vary", "cluster.nodes=3,5", "--set", "expect.lost=0")
    assert "1 cheaper candidate could not be fully tested: cluster.nodes = 3" in done.stdout


@pytest.mark.parametrize("command", ["compare", "tune"])
def test_a_candidate_that_fails_longer_faults_than_its_own_is_named(crashq, command):
    options = [crashq.write("s.yaml", SHOP), "--faults", "producers-split", "--set", "expect.max-outage=10s"]
    assert "lengthened" not in crashq(command, *options, "--vary", f"{TIMEOUT}=300ms,200ms").stdout
    done = crashq(command, *options, "--vary", f"{TIMEOUT}=300ms,12s", status=1)
    generated = crashq.result()["generated"]
    assert (list(generated["time_unit_alone"]), generated["time_unit_for"]) == (["timeout-300ms"], "timeout-12s")
    assert "for timeout-12s. Tested alone, timeout-300ms" in done.stdout


def test_the_worst_failure_against_a_limit_of_zero_is_the_largest_loss(crashq):
    sets = "".join(f"  {name}: [{{at: 1s, stall: consumer worker, for: 7s}}, {{at: {at}, kill: all, disk: wipe, restart: 1s}}]\n" for name, at in [("few", "3s"), ("many", "7s")])
    crashq("compare", crashq.write("s.yaml", SHOP + sets), "--faults", "few,many", "--vary", "cluster.nodes=3,5", "--set", "expect.lost=0", "--runs", 2, status=1)
    assert [one["worst"]["fault_set"] for one in crashq.result()["choice"]["candidates"]] == ["many", "many"]


def test_tune_never_recommends_a_fault(crashq):
    done = crashq("tune", PAYMENTS, "--vary", "faults=zone-dies,gc-pause", "--minimize", "max-outage", status=2)
    assert "--faults" in done.stderr
    crashq("tune", PAYMENTS, "--vary", "faults=zone-dies,gc-pause", "--faults", "upgrade", status=2)


@pytest.mark.parametrize("seed", SEEDS)
def test_tune_chooses_as_the_full_table_does_with_half_of_its_runs(crashq, seed):
    rng = random.Random(seed)
    file = crashq.write("s.yaml", SHOP + f"expect: {{lost: 0, max-outage: {rng.choice([2, 3, 4, 8])}s}}\n")
    timeouts = ",".join(rng.sample(["200ms", "400ms", "700ms", "1s", "2s"], 3))
    other = rng.choice(["cluster.nodes=5,3", "consumers.worker.count=3,1"])
    options = [file, "--faults", rng.choice(["crash,dark", "dark,double"]), "--vary", other, "--vary", f"{TIMEOUT}={timeouts}", "--runs", 10, "--seed", 100 * seed]
    goal = ["--minimize", "confirm.max"] if seed % 3 == 2 else []
    crashq("compare", *options, status=(0, 1, 3))
    table, full = crashq.result(), verdicts(crashq)
    best = table["choice"]["best"]
    if goal:
        best = best_by_slowest_confirm(crashq, [name for name in full if full[name] == "held"])
    crashq("tune", *options, *goal, status=(0, 1, 3))
    choice = crashq.result()["choice"]
    print(seed, best, choice["runs_used"], choice["runs_of_table"])
    assert choice["best"] == best
    assert all(verdict in (None, full[name]) for name, verdict in verdicts(crashq).items())
    assert 2 * choice["runs_used"] <= 10 * len(table["points"])


def best_by_slowest_confirm(crashq, passing):
    sums = {}
    for run in csv.DictReader((crashq.directory / "out/latest/runs.csv").read_text().splitlines()):
        if run["measure"] == "latency.confirm.max":
            sums[run["variant"], run["faults"]] = sums.get((run["variant"], run["faults"]), 0) + float(run["value"])
    return min(reversed(passing), key=lambda name: max(total for (variant, _), total in sums.items() if variant == name), default=None)
