"""What a result shows next to its numbers does not mislead."""
import json
import pathlib
import re

import pytest

CASES = pathlib.Path(__file__).with_name("cases")


@pytest.mark.explains
def test_an_outage_that_faults_prolong_is_not_regardless_of_them(crashq):
    crashq("run", CASES / "regardless.yaml", "--set", "faults=[]", status=1)
    calm = crashq.result()["scorecard"]["delivery_outage"]["value"]
    text = crashq("run", CASES / "regardless.yaml", status=1).stdout
    assert crashq.result()["scorecard"]["delivery_outage"]["value"] > 1.5 * calm
    assert f"an outage of {calm:.0f} s remains without the faults" in text and "regardless of" not in text


def test_every_table_has_a_title(crashq):
    crashq("run", CASES / "stages.yaml", "--out", "stages")
    captions = re.findall(r"\\caption\{(.*?)Study:", crashq("report", "stages", "--as", "latex").stdout)
    assert all(caption[0].isupper() for caption in captions) and "Stage: jobs, mean time, median and p99. " in captions
    assert captions[0].count("availability and latency") == 1


def odds(text):
    units = {"million": 1e6, "billion": 1e9, "trillion": 1e12}
    return [1 / float(number) / units[unit] for number, unit in re.findall(r"1 in ([0-9.]+) (\w+)", text)]


def test_a_tiny_chance_is_one_in_n(crashq):
    quick = ["--runs", 20, "--precision", "100%", "--set", "faults.failures1.failures.mttr=10s"]
    text = crashq("run", CASES / "eleven-nines.yaml", "--jobs", 1, *quick).stdout
    result = crashq.result()
    chance = result["estimates"][0]["period"]["loss_chance"]
    assert not re.search(r"0\.000001\b", text) and 0 < chance["value"] < 1e-10
    for value in chance["value"], 3.4e-12, 9.99e-7, 1.002e-9:
        chance.update(value=value if value > 1e-14 else 2e-14, low=value / 2, high=value * 1.0005, sampled_low=None)
        crashq.write("out/latest/result.json", json.dumps(result))
        row = re.search(r"chance of a loss .*", crashq("report", "out/latest").stdout)[0]
        assert odds(row)[0] == pytest.approx(chance["value"], rel=0.05, abs=0)


@pytest.mark.parametrize("bandwidth, load", [("100MB/s", None), ("1MB/s", 5), ("10KB/s", 500)])
def test_a_disk_that_falls_behind_unnoticed_is_reported(crashq, bandwidth, load):
    system = {"duration": "5s", "cluster": {"disk": {"bandwidth": bandwidth}}, "queues": {"q": {"kind": "log", "fsync": "never"}},
              "producers": {"p": {"queue": "q", "every": "10ms", "size": "50KB"}}, "consumers": {"c": {"queue": "q"}}}
    text = crashq("run", crashq.write("s.yaml", system), status=(0, 3)).stdout
    assert crashq.result()["summary"]["reasons"].get("disk_load") == (load and pytest.approx(load, rel=0.05))
    assert ("disk is overloaded" in text) == (load is not None)


def test_one_overloaded_disk_among_idle_ones_is_reported(crashq):
    system = {"duration": "5s", "cluster": {"nodes": 3, "disk": {"bandwidth": "2500KB/s"}}, "queues": {"q": {"fsync": "never"}},
              "producers": {"p": {"queue": "q", "every": "10ms", "size": "50KB"}}, "consumers": {"c": {"queue": "q"}}}
    crashq("run", crashq.write("s.yaml", system), status=(0, 3))
    assert crashq.result()["summary"]["reasons"]["disk_load"] == pytest.approx(2, rel=0.05)
