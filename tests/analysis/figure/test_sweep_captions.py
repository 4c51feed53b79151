"""Sweeps have latency curves, and no plot ranks what depends on automatic deadlines."""
# Requires: gnuplot
import pytest
from test_captions import TOP, assert_said_once, plot

SURGE = TOP / "tests/analysis/jobs/cases/surge.yaml"
SMALL = {"duration": "2s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "50/s"}}, "consumers": {"c": {"queue": "q"}}}


def test_a_sweep_has_short_captions_and_latency_curves(crashq):
    crashq("run", crashq.write("s.yaml", SMALL), "--runs", 6, "--jobs", 1, "--vary", "network.latency=1ms,20ms", "--vary", "consumers.c.prefetch=5,9",
           "--vary", "consumers.c.count=1,2")
    for options in (), ("--kind", "compare", "--against", "network.latency=1ms"), ("--where", "consumers.c.count=1"):
        assert_said_once(*plot(crashq, *options)[:2])
    caption, _, table = plot(crashq, "--kind", "latency", "--measure", "confirm.p50", "--where", "consumers.c.count=2")
    assert "Curves: all messages of 6 runs" in caption
    for variant in {row["variant"] for row in table}:
        curve = [float(row["latency"]) for row in table if row["variant"] == variant and row["low"] == ""]
        assert len(curve) > 1 and min(curve) == pytest.approx(0.04 if "20ms" in variant else 0.002, rel=0.1)


@pytest.mark.parametrize("sweep", [[], ["--vary", "network.latency=1ms"]])
def test_no_plot_ranks_what_depends_on_automatic_deadlines(crashq, sweep):
    crashq("compare", SURGE, "--runs", 2, "--jobs", 1, *sweep, status=1)
    late = "availability.delivery.requests"
    _, picture, table = plot(crashq, "--kind", "compare", "--measure", f"{late},latency.completion.mean")
    differences = {row["measure"]: row["difference"] for row in table if row["variant"] != "buffered"}
    assert differences[late] == "" and differences["latency.completion.mean"] != ""
    assert picture.count("Not comparable") == 1 and "only bounds" not in picture
    caption, picture, _ = plot(crashq, "--measure", late)
    assert "Not comparable" in picture and "ranged" not in caption
