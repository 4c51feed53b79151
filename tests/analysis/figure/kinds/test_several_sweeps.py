"""crashq plot SWEEP SWEEP"""
# Requires: gnuplot
from plotted import Plot

SCENARIO = """
duration: 1s
queues: {q: {}}
producers: {p: {queue: q, every: 10ms}}
consumers: {w: {queue: q}}
"""


def sweep(crashq, out, *keys, runs=2, options=()):
    varied = [word for key in keys for word in ("--vary", key)]
    crashq("compare", crashq.write("s.yaml", SCENARIO), "--runs", runs, "--jobs", 1, "--out", out, *varied, *options)


def test_each_sweep_keeps_its_values(crashq):
    sweep(crashq, "fast", "network.latency=1ms,2ms", "consumers.w.count=1,2")
    sweep(crashq, "slow", "consumers.w.count=1,2", "network.latency=1000us,4ms", runs=3, options=["--set", "consumers.w.service=3ms"])
    both = Plot(crashq, "fast", "slow", "--measure", "completion.p50")
    for name in "fast", "slow":
        alone = [row | {"result": name} for row in Plot(crashq, name, "--measure", "completion.p50").rows]
        own = [row for row in both.rows if row["result"] == name]
        assert len(own) == 4 and all(row in own for row in alone)
    assert "2 to 3 runs" in both.caption and "value_count = 3" in both.script, "1000us is 1ms"

    differences = Plot(crashq, "fast", "slow", "--measure", "completion.p50", "--against", "result=fast", "--where", "latency=1ms")
    assert [round(float(row["difference"]), 3) for row in differences.rows if row["result"] == "slow"] == [0.003, 0.003]
    assert "Curves: all messages" in Plot(crashq, "fast", "slow", "--kind", "cdf").caption


def test_directories_with_the_same_name_stay_apart(crashq):
    for out in "a/out", "b/out":
        sweep(crashq, out, "network.latency=1ms,2ms")
    plot = Plot(crashq, "a/out", "b/out", "--label", "a/out=`echo @old`")
    assert "lines = 2" in plot.script and "`echo @old`" in plot.words and "b/out" in plot.words


def test_other_keys_are_rejected_with_a_fix_that_works(crashq):
    sweep(crashq, "one", "network.latency=1ms,2ms")
    sweep(crashq, "two", "network.latency=1ms,2ms", "consumers.w.count=1,2")
    for order in ("one", "two"), ("two", "one"):
        assert "--vary consumers.w.count=VALUE" in crashq("plot", *order, status=2).stderr
    sweep(crashq, "fixed", "network.latency=1ms,2ms", "consumers.w.count=1")
    assert len(Plot(crashq, "fixed", "two", "--measure", "lost").rows) == 6


def test_a_sweep_plot_rejects_a_plain_run(crashq):
    sweep(crashq, "one", "network.latency=1ms,2ms")
    crashq("run", "s.yaml", "--out", "plain")
    assert "no other results" in crashq("plot", "one", "plain", status=2).stderr


def test_variants_with_the_same_name_show_their_directories(crashq):
    for out in "old", "new":
        crashq("compare", crashq.write("s.yaml", SCENARIO + "variants: {a: {}, b: {}}"), "--runs", 2, "--jobs", 1, "--out", out)
    assert "old/a new/a" in Plot(crashq, "old", "new", "--only", "a", "--kind", "seed-cdf", "--measure", "lost").words
