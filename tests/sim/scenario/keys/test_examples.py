"""Each worked example gives the numbers that were calculated without crashq, and gives other numbers without its key."""
import csv
import os
import statistics

import pytest
from examples import EXAMPLES, SCALES, at_scale, bounds

SUMMARIES = {"": statistics.mean, "lowest": min, "highest": max}
PASS, FAIL, UNSURE = 0, 1, 3

IS_GATE = not os.environ.get("FULL_SIZE")


def cases(is_in_gate):
    """Makes a test run for each example, at each scale."""
    return pytest.mark.parametrize("example, scale", [
        pytest.param(example, scale, id=f"{example.name}-{scale}")
        for example in EXAMPLES for scale in SCALES if not IS_GATE or is_in_gate(example, scale)])


def simulate(crashq, example, scale, scenario, status):
    """Each measure's values, one for each run that has it. A sweep over one value skips the costly search for causes."""
    for name, lines in at_scale(example.files, scale).items():
        crashq.write(name, "\n".join(lines) + "\n")
    file = crashq.write("example.yaml", {"schema": 4} | scenario)  # without its key, an example can have settings that have no effect
    crashq("run", file, "--vary=cluster.verify=false", f"--runs={example.runs}", "--jobs=1", "--quiet", "--out=out", status=status)
    values = {}
    with open(crashq.directory / "out/runs.csv") as file:
        for *_, measure, value in csv.reader(file):
            if value:
                values.setdefault(measure, []).append(value)
    return values


def disagreements(example, scale, values):
    for subject, expected in at_scale(example.expect, scale).items():
        summary, _, measure = subject.rpartition(" ")
        low, high = bounds(expected)
        if measure not in values:
            yield f"{subject} was not measured, but should be {expected}"
        elif not low <= (seen := SUMMARIES[summary](map(float, values[measure]))) <= high:
            yield f"{subject} is {seen:.6g}, but should be {expected}"


@cases(is_in_gate=lambda example, scale: scale == "small" or example.gate == "both")
def test_agrees(crashq, example, scale):
    values = simulate(crashq, example, scale, example.scenario(scale), status=(PASS, UNSURE))
    if wrong := list(disagreements(example, scale, values)):
        pytest.fail("\n".join([*wrong, f"The calculation: {example.why}"]), pytrace=False)


@cases(is_in_gate=lambda example, scale: scale == "small" and example.gate == "both")
def test_needs_its_key(crashq, example, scale):
    values = simulate(crashq, example, scale, example.control(scale), status=(PASS, FAIL, UNSURE))
    if not list(disagreements(example, scale, values)):
        pytest.fail(f"The example also holds without {example.key}, so it does not test that key.", pytrace=False)
