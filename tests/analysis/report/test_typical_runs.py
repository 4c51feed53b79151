"""A comparison shows a typical seed, and names the setting that separates two groups of runs."""
import csv
import re
import statistics

import pytest
import yaml

pytestmark = pytest.mark.explains


def per_seed(crashq, variant, measure):
    rows = csv.DictReader((crashq.directory / "out/latest/runs.csv").open())
    return {int(row["seed"]): float(row["value"]) for row in rows if (row["variant"], row["measure"]) == (variant, measure)}


def test_the_example_is_typical_and_two_groups_get_their_setting(crashq):
    """A client that makes one attempt at a time waits for its connect timeout in some runs."""
    scenario = yaml.safe_load(crashq("example", "machine-dies").stdout)
    for group in scenario["producers"]["web"], scenario["consumers"]["worker"]:
        group["retry"] = {"wait": "before-attempt"}
    crashq.write("dies.yaml", scenario)
    text = crashq("compare", "dies.yaml", "--runs", 20, "--jobs", 1).stdout
    result = crashq.result()
    seed = result.get("typical_seed", result["seed"])
    lazy, sync = (per_seed(crashq, variant, "outage.publish.longest") for variant in ("passive-async", "passive-sync"))
    differences = [sync[one] - lazy[one] for one in lazy]
    assert max(differences) > 2.5 and abs(sync[seed] - lazy[seed] - statistics.mean(differences)) < 1
    lost = per_seed(crashq, "passive-async", "messages.lost_total")
    assert 0 < lost[seed] < 2 * statistics.mean(filter(None, lost.values()))

    for variant in result["variants"][1:]:
        assert variant["run_groups"]["publish_outage"][1]["timeout"]["key"] == "producers.web.connect-timeout"
    fast = sum(outage < 4 for outage in [*lazy.values(), *sync.values()])
    assert re.search(rf"(?m)^note .* in {fast} of their 40 runs .* connect timeout\.", text)
    setting = re.search(r"'connect-timeout: (\w+)'", text)[1]
    crashq("run", "dies.yaml", "--only", "passive-sync", "--runs", 4, "--jobs", 1, "--set", f"producers.web.connect-timeout={setting}")
    assert max(per_seed(crashq, "passive-sync", "outage.publish.longest").values()) < 4 < max(sync[one] for one in range(1, 5))


def test_a_timeout_that_shortens_both_groups_does_not_separate_them(crashq):
    """Each failover waits 3 s for the detector. An alarm then prolongs some by 3 s."""
    alarm = {"when": {"event": "elected"}, "alarm": "n3", "for": "empirical(waits.csv)"}
    producer = {"queue": "q", "every": "100ms", "connect-timeout": "100ms", "retry": {"backoff": "50ms..50ms"}}
    crashq.write("s.yaml", {"duration": "10s", "faults": [{"at": "1s", "power-off": "n1", "restart": "8s"}, alarm],
                            "cluster": {"nodes": 3, "detector": {"timeout": "300ms", "misses": 10}, "client-detector": {"timeout": "200ms"}},
                            "queues": {"q": {"replication": "passive"}}, "producers": {"p": producer}, "drain": {"for": "1s"},
                            "variants": {"one": {}, "other": {"network.latency": "1ms"}}})
    crashq.write("waits.csv", "latency_ms\n100\n3500\n")
    crashq("compare", "s.yaml", "--runs", 8, "--jobs", 1, status=(0, 3))
    groups = crashq.result()["variants"][0]["run_groups"]["publish_outage"]
    assert groups[1]["mean"] - groups[0]["mean"] > 3 and "timeout" not in groups[1]
