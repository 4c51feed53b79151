"""Distributions over seeds, the phases of a failover, and the default plot of a comparison."""
# Requires: gnuplot
import csv
import math

import pytest
from plotted import Plot, stored

PHASES = "detected", "elected", "first_confirm", "recovery"
CLUSTER = """
duration: 3s
drain: {for: 1s}
cluster: {nodes: 3, detector: {timeout: 200ms}, client-detector: {timeout: 300ms}}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, every: 50ms}}
consumers: {w: {queue: q}}
faults: [{at: 1s, power-off: leader, restart: 1s}]
"""
ELECTIONS = CLUSTER + """
variants:
  quick: {}
  slow: {cluster.detector.timeout: 600ms}
  never: {cluster.detector.timeout: 60s, faults: [{at: 1s, power-off: leader}], drain.heal: none}
  sometimes: {faults: [{at: 1s, power-off: random, restart: 1s}]}
"""


def compare(crashq, scenario, *options):
    crashq("compare", crashq.write("s.yaml", scenario), "--jobs", 1, *options, status=(0, 1, 3))


def test_runs_csv_has_the_longest_phases_of_each_seed(crashq):
    twice = CLUSTER.replace("restart: 1s}", "restart: 500ms}, {at: 2300ms, power-off: leader, restart: 800ms}").replace("duration: 3s", "duration: 4s")
    crashq("run", crashq.write("s.yaml", twice), "--runs", 2, "--out", "runs")
    for seed in 1, 2:
        crashq("run", "s.yaml", "--seed", seed)
        failovers = crashq.result()["failover"]
        assert len(failovers) == 2
        for phase in PHASES:
            assert stored(crashq, f"longest_failover.{phase}", "runs")["base", seed] == max(each[phase] for each in failovers)


def test_a_failover_without_a_confirm_lasts_until_the_next_one_has_one(crashq):
    twice = CLUSTER.replace("restart: 1s}", "restart: 900ms}, {at: 3s, power-off: leader, restart: 900ms}")
    crashq("run", crashq.write("s.yaml", twice), "--set", "duration=8s", "--set", "producers.p.every=6s")
    first, second = crashq.result()["failover"]
    assert first["first_confirm"] is None
    assert crashq.result()["longest_failover"]["first_confirm"] == pytest.approx(second["at"] + second["first_confirm"] - first["at"])


def test_without_confirms_there_is_no_first_confirm(crashq):
    crashq("run", crashq.write("s.yaml", CLUSTER), "--set", "producers.p.confirms=false", status=(0, 1))
    longest = crashq.result()["longest_failover"]
    assert longest["first_confirm"] is None and longest["elected"] > 0.1


def test_the_cdf_of_election_times_has_each_run_and_no_bound_as_a_value(crashq):
    compare(crashq, ELECTIONS, "--runs", 8)
    plot = Plot(crashq, "out/latest", "--kind", "cdf", "--measure", "failover.elected", "--label", 'slow="`echo`" @x')
    times = stored(crashq, "longest_failover.elected")
    for variant in "quick", "slow", "sometimes":
        own = sorted(time for (name, _), time in times.items() if name == variant)
        curve = [(float(row["value"]), float(row["share"])) for row in plot.rows if row["variant"] == variant]
        assert curve == [(time, (rank + 1) / 8) for rank, time in enumerate(own)]
    assert 0 < len(own) < 8 and f"{8 - len(own)} of 8 runs with sometimes" in plot.words
    never = [row for row in plot.rows if row["variant"] == "never"]
    assert {(row["share"], row["low"]) for row in never} == {("", "0")} and never[-1]["high"] == "1"
    assert "shaded band" in plot.words and '"`echo`" @x' in plot.words
    assert "shaded band" in Plot(crashq, "out/latest", "--kind", "cdf", "--measure", "failover.elected", "--label", "notes=").words
    assert "shaded band" not in Plot(crashq, "out/latest", "--kind", "cdf", "--measure", "failover.elected", "--only", "quick").words


def test_a_latency_has_a_distribution_over_messages_and_one_over_seeds(crashq):
    crashq("run", crashq.write("s.yaml", CLUSTER), "--runs", 3)
    assert "share of messages" in Plot(crashq, "out/latest", "--kind", "cdf", "--measure", "confirm.p99").words
    rows = Plot(crashq, "out/latest", "--kind", "seed-cdf", "--measure", "confirm.p99").rows
    assert [float(row["value"]) for row in rows] == sorted(stored(crashq, "latency.confirm.p99").values())


def test_the_runs_of_each_release_have_a_distribution(crashq, releases):
    results = sorted(releases.glob("*/**/compare/runs.csv"))
    assert len(results) >= 9
    for runs in results:
        plot = Plot(crashq, runs.parent, "--kind", "cdf", "--measure", "messages.consumed")
        assert plot.rows[-1]["share"] == "1"


def test_the_phases_of_a_sweep_follow_the_hint(crashq):
    compare(crashq, CLUSTER + "expect: {all failover.elected: 2s}", "--runs", 2, "--vary", "cluster.detector.timeout=200ms,500ms")
    hint = crashq("plot", "out/latest", "--kind", "failover", status=2).stderr.split("Try ")[1].split()
    plot = Plot(crashq, "out/latest", *hint)
    assert [row["measure"] for row in plot.rows[::2]] == [f"longest_failover.{phase}" for phase in PHASES]
    assert "limit_panel[limits] = 2; limit_at[limits] = 2 " in plot.script
    assert "--kind availability" in crashq("plot", "out/latest", "--measure", "outage.publish.periods.end", status=2).stderr


def test_every_measure_of_runs_csv_can_be_plotted(crashq):
    crashq("run", crashq.write("s.yaml", CLUSTER), "--runs", 2)
    rows = csv.DictReader((crashq.directory / "out/latest/runs.csv").open())
    measures = sorted({row["measure"] for row in rows if row["value"] and not row["measure"].startswith(("bounded.", "queues.q."))})
    assert len(measures) > 100
    plot = Plot(crashq, "out/latest", "--kind", "seed-cdf", "--measure", ",".join(measures))
    assert sorted({row["measure"] for row in plot.rows}) == measures


@pytest.mark.parametrize("low, high, text, side", [(0.5, 0.9, "≥ 50 %", 1), (0, 0.4, "≤ 40 %", -1), (0, 1, "unknown", 0)],
                         ids=["two_ends", "upper_bound", "unknown"])
def test_a_range_is_no_measured_value(crashq, low, high, text, side):
    share = "availability.publish.uptime"
    compare(crashq, CLUSTER, "--runs", 2, "--vary", "cluster.nodes=3,5", "--vary", "consumers.w.count=1,2")
    with (crashq.directory / "out/latest/runs.csv").open("a") as runs:
        runs.writelines(f"base,3,1,{seed},bounded.{share}.{end}\n" for seed in (1, 2) for end in (f"at_least,{low}", f"at_most,{high}"))
    assert text in Plot(crashq, "out/latest", "--kind", "map", "--measure", share).words
    for kind, block, column in ("sweep", "points", 3), ("tradeoff", "scores", 0), ("seeds", "centres", 2):
        plot = Plot(crashq, "out/latest", "--kind", kind, "--measure", share)
        value, least, most = plot.block(block)[0][0][column:column + 3]
        assert (most > 1e90) - (least < -1e90) == side
        assert value == {1: low, -1: high}[side] if side else math.isnan(value)
        assert ("An arrow marks a bound" if side else "Unknown with nodes = 3, count = 1") in plot.words
    assert plot.block("runs")[0][0][4] == (side or 1)
    differences = Plot(crashq, "out/latest", "--against", "nodes=5", "--measure", share).rows
    assert [row["low"] for row in differences if row["cluster.nodes"] == "3"][0] == "-inf"


def test_a_measure_can_be_unknown_everywhere(crashq):
    share = "availability.publish.uptime"
    compare(crashq, CLUSTER, "--runs", 2, "--vary", "cluster.nodes=3,5", "--vary", "consumers.w.count=1,2")
    with (crashq.directory / "out/latest/runs.csv").open("a") as runs:
        runs.writelines(f"base,{nodes},{count},{seed},bounded.{share}.{end}\n"
                        for nodes in (3, 5) for count in (1, 2) for seed in (1, 2) for end in ("at_least,0", "at_most,1"))
    for kind in "map", "sweep", "tradeoff", "seeds", "seed-cdf":
        assert "unknown" in Plot(crashq, "out/latest", "--kind", kind, "--measure", share).words.lower()


@pytest.mark.parametrize("variants", ["{a: {}, b: {network.latency: 3ms}}", "{a: {faults: []}, b: {faults: []}}",
                                      "{a: {}, b: {queues.q.replication: passive}}"], ids=["latency", "no_difference", "designs"])
def test_a_comparison_shows_loss_availability_and_latency(crashq, variants):
    compare(crashq, f"{CLUSTER}variants: {variants}", "--runs", 2)
    lost, availability, latency = Plot(crashq, "out/latest").titles()[:3]
    assert lost.startswith("lost") and availability.startswith("availability") and "latency" in latency
