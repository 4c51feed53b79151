"""crashq plot --kind map"""
# Requires: gnuplot
import csv

SCENARIO = """
duration: 2s
drain: {for: 0s}
queues: {q: {}}
producers: {p: {queue: q, every: 10ms}}
consumers: {w: {queue: q, prefetch: 1, service: 100ms}}
vary: {consumers.w.count: [1, 2, 3], consumers.w.service: [100ms, 400ms]}
"""


def test_each_cell_has_the_value_of_its_combination(crashq):
    crashq("compare", crashq.write("s.yaml", SCENARIO), "--runs", 2, status=(0, 3))
    crashq("plot", "out/latest", "--kind", "map", "--measure", "jobs.succeeded", "--data", "-o", "map.svg")
    rows = list(csv.DictReader((crashq.directory / "map.csv").open()))
    svg = (crashq.directory / "map.svg").read_text()
    assert len(rows) == 6
    for row in rows:
        jobs = int(row["consumers.w.count"]) * (round(2 / float(row["consumers.w.service"])) - 1)
        assert float(row["value"]) == jobs
        assert f">{jobs}<" in svg


def test_a_sweep_over_one_key_is_rejected(crashq):
    crashq("compare", crashq.write("s.yaml", SCENARIO.replace(", consumers.w.service: [100ms, 400ms]", "")), "--runs", 2, status=(0, 3))
    assert "two varied keys" in crashq("plot", "out/latest", "--kind", "map", "-o", "map.svg", status=2).stderr
