"""The law of a timeline: whatever the load, its rates are true, legible, and in a unit that fits."""
# Requires: gnuplot
import os
import re

import pytest
from plotted import Plot

SECONDS = {"second": 1, "minute": 60, "hour": 3600, "day": 86400}
# Messages per second, and messages in the run.
LOADS = [(0.0004, 60), (0.004, 100), (1 / 30, 480), (0.3, 200), (3, 3000), (30, 900), (400, 1200), (5000, 2500), (50000, 4000)]
if os.environ.get("FULL_SIZE"):
    LOADS += [(10 ** (power / 2), count) for power in range(-4, 9) for count in (700, 20000)]


def run(crashq, rate, messages, **more):
    producer = {"queue": "q", "rate": f"{rate * 3600:.6f}/h"}
    scenario = {"duration": f"{messages / rate * 1000:.0f}ms", "queues": {"q": {}}, "producers": {"p": producer}, "consumers": {"c": {"queue": "q"}}}
    crashq("run", crashq.write("s.yaml", scenario | more), status=(0, 3))
    return crashq.result()


def windows(plot, index=0):
    """The length and the rate of each step of a curve. The first curves are the offered rates."""
    points = plot.block("curves")[index]
    return [(after[0] - point[0], point[1]) for point, after in zip(points, points[1:])]


@pytest.mark.parametrize("rate, messages", LOADS, ids=[f"{rate:.2g}_per_second_{count}" for rate, count in LOADS])
def test_windows_and_units_fit_the_load(crashq, rate, messages):
    result = run(crashq, rate, messages)
    plot = Plot(crashq, "out/latest", "--measure", "throughput.consumed")
    for index, count in enumerate((result["messages"]["attempted"], result["messages"]["consumed"])):
        steps = windows(plot, index)
        rates = [rate for _, rate in steps]
        assert sum(length * rate for length, rate in steps) == pytest.approx(count)
        assert len(steps) >= 7, "enough windows to show a course"
        assert max(rates) < 4 * rate, "no window shows a single message as a peak"
        assert sum(abs(a - b) for a, b in zip(rates, rates[1:])) < 30 * max(rates), "the line does not fill the panel"
    unit = re.fullmatch(r"processed messages per (\w+)", plot.titles()[0])[1]
    peak = max(rate for _, rate in windows(plot)) * SECONDS[unit]
    assert peak >= 1 and (unit == "second" or peak < 60)
    assert float(re.search(r"high_y = 1.0 \* ([^;]*);", plot.script)[1]) < 8 * rate, "the curve fills its axis"


def test_the_option_sets_the_window_and_the_table_keeps_the_stored_ones(crashq):
    run(crashq, 0.1, 100)
    plot = Plot(crashq, "out/latest", "--window", "7s")
    assert {length for length, _ in windows(plot)} == {7} and "7 s" in plot.caption
    assert [row["time"] for row in plot.rows[:3]] == ["0", "1", "2"]
    assert "such as 10s" in crashq("plot", "out/latest", "--window", "7", status=2).stderr
    assert "--kind timeline" in crashq("plot", "out/latest", "--window", "7s", "--kind", "seeds", status=2).stderr


@pytest.mark.parametrize("measure, column", [("confirm.p99", "confirm_p99"), ("queues.q.length_max", "queue_length")])
def test_merged_windows_keep_the_peaks(crashq, measure, column):
    run(crashq, 0.2, 200, consumers={"c": {"queue": "q", "prefetch": 1}},
        faults=[{"at": "100s", "pause": "n1", "for": "20s"}, {"at": "500s", "stall": "consumer c", "for": "40s"}])
    plot = Plot(crashq, "out/latest", "--measure", measure)
    drawn = [point[1] for point in plot.block("curves")[1] if point[1] >= 0]
    assert max(drawn) == max(float(row[column]) for row in plot.rows if row[column]) > 1
    assert len(drawn) < 40 and "highest value of any 1 s" in plot.words


def test_a_label_keeps_its_unit(crashq):
    run(crashq, 0.1, 100)
    assert Plot(crashq, "out/latest", "--measure", "throughput.consumed", "--y-label", "Jobs per second").titles() == ["Jobs per second"]


def test_results_with_different_stored_windows_keep_their_rates(crashq):
    counts = []
    for name, window in ("a", "2s"), ("b", "3s"):
        counts.append(run(crashq, 0.1, 100, measures={"window": window})["messages"]["attempted"])
        (crashq.directory / "out/latest").resolve().rename(crashq.directory / name)
    plot = Plot(crashq, "a", "b", "--kind", "timeline")
    assert [sum(length * rate for length, rate in windows(plot, index)) for index in (0, 1)] == pytest.approx(counts)
