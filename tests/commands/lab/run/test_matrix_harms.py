"""No harm looks harmless in a table of failures, although many harms make no message wait."""
import random
import re

import pytest
from crashq_plugin import sized
from failure_table import ANY_VERDICT, HARM, NORMAL, UNDER_1MIN, cells, compare, heartbeats, means, overview, shown, system

PROFILES = sized([None, "rabbitmq-4.2", "nats-jetstream", "kafka-4", "lavinmq"],
                 [None, "rabbitmq-3.10", "rabbitmq-3.13", "rabbitmq-4.2", "rabbitmq-4.3", "nats-2.9", "nats-jetstream", "kafka", "kafka-4", "lavinmq"])
each_profile = pytest.mark.parametrize("profile", PROFILES)


def harmed(crashq, profile, scenario, faults):
    """Runs one safe design with these faults, and returns its cell on the page and in the result."""
    design = "passive-sync" if re.match("kafka|lavinmq", profile or "") else "quorum"
    scenario |= {"fault-sets": {"harm": faults}} | ({"profile": profile, "cluster": {"nodes": 3}} if profile else {})
    compare(crashq, scenario, design, "harm", status=ANY_VERDICT)
    page = shown(crashq)
    assert page[design, "none"].shade == NORMAL < page[design, "harm"].shade
    return page[design, "harm"], {key: value["estimate"]["value"] for key, value in cells(crashq)[design, "harm"].items() if isinstance(value, dict) and "estimate" in value}


def seconds(cell):
    return float(cell.words.split()[-1])


@each_profile
def test_failed_publishes_have_their_own_word(crashq, profile):
    scenario = system("2/s", producer={"deadline": "200ms"}, duration="30s")
    cell, stored = harmed(crashq, profile, scenario, [{"at": "5s", "kill": "all", "restart": "10s"}])
    assert cell.shade == HARM and cell.words == f"failed {stored['failed_publishes'] + 0.01:.0f}" and stored["failed_publishes"] > 10
    assert overview(crashq, "made publishes fail") == ["1 of 1"] and "\nfailed: publishes that" in crashq("report", "r").stdout


@each_profile
def test_dropped_jobs_have_their_own_word(crashq, profile):
    scenario = system("2/s", {"calls": "db", "job-retry": {"attempts": 1}}, duration="30s", dependencies={"db": {"service": "1ms"}})
    cell, stored = harmed(crashq, profile, scenario, [{"at": "5s", "kill": "dependency db", "restart": "10s"}])
    assert cell.shade == HARM and cell.words == f"dropped {stored['dropped'] + 0.01:.0f}" and stored["dropped"] > 10
    assert overview(crashq, "dropped them") == ["1 of 1"]


@each_profile
def test_a_stop_between_two_messages_shows_its_length(crashq, profile):
    scenario = system(duration="200s", producers={"web": {"queue": "q", "every": "90s"}})
    cell, stored = harmed(crashq, profile, scenario, [{"at": "100s", "kill": "all", "restart": "10s"}])
    assert stored["slowest"] < 5 and seconds(cell) >= 10 and cell.remark == "not tested", "no job met it"


@each_profile
def test_three_minute_jobs_hide_no_outage(crashq, profile):
    scenario = system(worker={"service": "3m", "count": 4, "prefetch": 1}, duration="15m", drain={"for": "15m"}, producers={"web": {"queue": "q", "every": "200s"}})
    cell, stored = harmed(crashq, profile, scenario, [{"at": "300s", "kill": "all", "restart": "10s"}])
    assert stored["slowest"] >= 180 and UNDER_1MIN <= cell.shade <= HARM
    if not any(means(crashq, "none", "duplicated").values()):  # NATS delivers such a job again every 30 s, and these copies wait
        assert max(means(crashq, "none").values()) < 5, "a job's own work is no wait"


def test_a_stop_shows_although_jobs_usually_wait_longer_behind_others(crashq):
    scenario = system(worker={"service": "3m", "prefetch": 1}, duration="10m", drain={"for": "30m"},
                      producers={"web": {"queue": "q", "count": 2, "every": "400s"}})
    cell, stored = harmed(crashq, None, scenario, [{"at": "100s", "pause": "all", "for": "2s"}])
    assert stored["wait"] == pytest.approx(means(crashq, "none")["quorum"], rel=0.1) and stored["wait"] > 100
    assert cell.words.startswith("stop ") and seconds(cell) == pytest.approx(2, abs=1) and "\nstop: the service stopped" in crashq("report", "r").stdout


def random_system(rng, has_deadline):
    job_s, workers, timeout = 10 ** rng.uniform(-3, 0), rng.randint(1, 4), f"{int(10 ** rng.uniform(2.5, 3.3))}ms"
    service = rng.choice(["{}us", "exponential({}us)"]).format(int(job_s * 1e6))
    return system(f"{min(rng.uniform(0.1, 0.7) * workers / job_s, 6):.3f}/s", {"count": workers, "prefetch": rng.choice([1, 10]), "service": service},
                  duration=f"{rng.randint(5, 60)}s", cluster=heartbeats(timeout, rng.choice([3, 3, 5])), network={"latency": rng.choice(["200us", "1ms", "10ms"])},
                  **{"measures": {"deadline": f"{int(max(job_s * 10, 0.5) * 1000)}ms"}} if has_deadline else {})


@pytest.mark.parametrize("seed", range(sized(1, 20)))
def test_a_harmful_cell_looks_worse_than_its_row_without_faults(crashq, seed):
    rng = random.Random(seed)
    compare(crashq, random_system(rng, has_deadline=seed % 2 == 0), "all", "standard", status=(0, 3))
    page, stored, harmful = shown(crashq), cells(crashq), 0
    for (design, name), cell in stored.items():
        lost, *stops = (cell[key]["estimate"]["value"] for key in ("lost", "publish_stop", "delivery_stop"))
        if name != "none" and (lost > 0 or max(stops) > 1):
            harmful += 1
            assert page[design, name].shade > page[design, "none"].shade, (design, name)
            assert page[design, name].words.startswith("lost ") == (lost > 0), (design, name)
    assert harmful >= 4
    for design, name in rng.sample([key for key, cell in page.items() if re.fullmatch(r"[\d.]+", cell.words)], 3):
        crashq("run", "r/scenario.yaml", "--only", design, "--set", f"faults={name}", "--runs=2", "--out=alone", "--force", status=(0, 3))
        waits = re.findall(r",system\.longest_wait,([^,\n]+)", (crashq.directory / "alone/runs.csv").read_text())
        assert sum(map(float, waits)) / 2 == pytest.approx(seconds(page[design, name]), rel=0.05, abs=0.05)
