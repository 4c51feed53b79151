"""Without candidates, tune shows the settings that matter."""
import csv
import statistics

import pytest
from advice import CASES, arguments_of, settings_of

pytestmark = pytest.mark.explains

# Both the slow detector and the single worker delay the jobs.
FAILOVER = {"duration": "12s", "cluster": {"nodes": 3, "detector": {"timeout": "1s"}, "client-detector": {"timeout": "200ms"}},
            "queues": {"q": {"replication": "passive"}}, "producers": {"p": {"queue": "q", "rate": "8/s"}},
            "consumers": {"w": {"queue": "q", "prefetch": 1, "service": "70ms"}}, "faults": [{"at": "2s", "power-off": "leader", "restart": "5s"}]}


def test_each_row_has_the_mean_that_its_settings_give_and_pairs_beat_their_parts(crashq):
    crashq("tune", crashq.write("s.yaml", FAILOVER), "--minimize", "jobs.time_to_success.mean", "--out", "survey")
    survey = crashq.result("survey")["survey"]
    singles = {key: row["value"] for row in reversed(survey["rows"]) for key in settings_of(row) if len(row["changes"]) == 1}
    best = survey["rows"][0]
    assert len(best["changes"]) == 2 and all(best["value"] < singles[key] < survey["value"] for key in settings_of(best))
    for row in best, survey["rows"][-1]:
        crashq("run", "s.yaml", *arguments_of(row), "--runs", 6, status=(0, 3))
        runs = csv.DictReader((crashq.directory / "out/latest/runs.csv").read_text().splitlines())
        assert row["value"] == pytest.approx(statistics.mean(float(run["value"]) for run in runs if run["measure"] == survey["measure"]), rel=1e-4)
    crashq("plot", "survey", "-o", "bars.svg", "--data")
    table = (crashq.directory / "bars.csv").read_text()
    bars = [abs(float(bar["value"]) - float(bar["current"])) for bar in csv.DictReader(table.splitlines())]
    assert len(bars) == len(survey["rows"]) and bars == sorted(bars, reverse=True)
    assert "The effect of each change. Each bar" in crashq("report", "survey", "--as", "html").stdout


def test_the_expectations_are_the_goal_and_a_trade_off_is_labelled(crashq):
    text = crashq("tune", CASES / "min-in-sync.yaml", "--set", "duration=15s", "--set", "faults=[{at: 2s, stop: n3, restart: 8s}]").stdout
    result = crashq.result()
    best = result["survey"]["rows"][0]
    assert result["survey"]["expectation"].startswith("availability") and result["survey"]["passes"] == 0 and "fix" not in result
    assert (settings_of(best), best["passes"], best["weakens"]) == ({"queues.events.min-in-sync": "2"}, 6, True)
    assert "weaker guarantee: " in text and "weaker guarantee: " in crashq("report", "out/latest", "--as", "text").stdout


def test_it_fails_if_no_change_meets_the_expectations(crashq):
    hopeless = {"duration": "2s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "5/s"}},
                "consumers": {"w": {"queue": "q", "service": "100ms"}}, "expect": {"on-time": "99% within 50ms"}}
    assert "no change that was tried" in crashq("tune", crashq.write("s.yaml", hopeless), status=1).stdout


def test_without_a_goal_it_covers_availability_loss_and_latency(crashq):
    crashq("tune", crashq.write("s.yaml", FAILOVER))
    availability, loss, latency = (result["survey"] for result in [crashq.result(), *crashq.result()["further_surveys"]])
    assert availability["measure"].startswith("availability.") and availability["rows"][0]["value"] > availability["value"]
    assert (loss["measure"], loss["value"]) == ("messages.lost_total", 0)
    assert latency["measure"] == "jobs.time_to_success.max" and latency["rows"][0]["value"] < latency["value"]


def test_the_report_concludes_with_the_target_its_cause_and_the_best_change(crashq):
    crashq("tune", crashq.write("s.yaml", FAILOVER), "--set", "expect.on-time=99% within 400ms", status=1)
    best = crashq.result()["survey"]["rows"][0]
    conclusion, _, tables = crashq("report", "out/latest", "--as", "markdown").stdout.partition("<details>")
    assert all(words in conclusion for words in ["99% within 400ms", "n1 lost power", *settings_of(best)])
    assert len(best["changes"]) > 1 and any(all(key in row for key in settings_of(best)) for row in tables.splitlines())


def test_with_several_failures_it_uses_the_worst(crashq):
    sets = {"fault-sets": {"dies": FAILOVER["faults"], "blip": [{"at": "2s", "delay": "20ms", "for": "1s"}]}, "expect": {"max-outage": "60s"}}
    crashq("tune", crashq.write("s.yaml", FAILOVER | sets), "--faults", "dies,blip")
    assert crashq.result()["worst_fault_set"] == "dies"
