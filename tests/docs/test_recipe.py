"""The pandas recipe in the tracing guide agrees with crashq's own share on time."""
# Requires: pandas
import pathlib
import re
import subprocess
import sys

import pytest

TOP = pathlib.Path(__file__).parents[2]


def test_the_recipe_prints_the_share_on_time(crashq):
    recipe = re.search(r"```python\n(.*?)```", (TOP / "docs/guides/tracing.md").read_text(), re.S)[1]
    crashq("compare", TOP / "scenarios/lessons/slow-consumer.yaml", "--runs", 3)
    crashq.write("jobs.csv", crashq("trace", "out/latest", "--as", "csv").stdout)
    printed = subprocess.run([sys.executable, "-c", recipe], cwd=crashq.directory, check=True, capture_output=True, text=True).stdout
    for variant in crashq.result()["variants"]:
        share = float(re.search(variant["name"] + r" +([0-9.]+)", printed)[1])
        assert share == pytest.approx(variant["scorecard"]["on_time"]["value"], abs=0.005)
    columns = (crashq.directory / "jobs.csv").read_text().split("\n", 1)[0].split(",")
    assert [state for state in columns[columns.index("fate") + 1:] if state not in printed] == []
