"""The standard table teaches what is true of the designs, whatever the clients' defaults and the window are."""
import re

import pytest
from crashq_plugin import sized
from failure_table import NORMAL, SHOP, cells, compare, decision, means, on_terminal, overview, reason, shown, system

RUNS = sized(2, 10)


def slower(crashq, name):
    return [design for (design, row), cell in shown(crashq).items() if row == name and cell.shade != NORMAL]


@pytest.mark.parametrize("node", sized(["n2"], ["n1", "n2", "n3"]))
def test_a_slow_follower_slows_only_passive_sync_wherever_a_client_starts(crashq, node):
    compare(crashq, SHOP, "all", "slow-follower", f"--set=consumers.worker.connect={node}", f"--set=producers.web.connect={node}", runs=RUNS)
    assert [design for design, share in means(crashq, "slow-follower", "availability").items() if share < 0.99] == ["passive-sync"]
    assert slower(crashq, "slow-follower") == ["passive-sync"]
    assert shown(crashq)["passive-sync", "slow-follower"].words == "0.6", "a round trip to the follower"


@pytest.mark.explains
def test_passive_sync_waits_for_a_slow_follower_because_every_replica_must_confirm(crashq):
    compare(crashq, SHOP, "passive-sync,quorum", "slow-follower")
    assert reason(crashq, "slow-follower") == "passive-sync waits for every replica (confirm-after: all)"


@pytest.mark.explains
def test_slow_links_name_the_prefetch_that_makes_each_job_wait_for_them(crashq):
    compare(crashq, SHOP, "passive-sync", "slow-network")
    assert reason(crashq, "slow-network") == "round trips (prefetch: 1)"


def test_passive_sync_and_quorum_fail_over_equally_fast(crashq):
    compare(crashq, SHOP, "passive-sync,quorum", "machine-dies", runs=sized(5, 10))
    for measure in "slowest", "stop", "wait":
        passive, quorum = means(crashq, "machine-dies", measure).values()
        assert passive == pytest.approx(quorum, rel=0.12) and 2 < passive < 3.5


def test_active_waits_for_its_confirms_when_two_machines_die(crashq):
    compare(crashq, SHOP, "active", "two-machines", runs=RUNS)
    assert means(crashq, "two-machines", "slowest")["active"] < 1, "the last replica delivers unconfirmed jobs"
    assert float(shown(crashq)["active", "two-machines"].words) == pytest.approx(5, abs=1)


def test_only_passive_async_goes_on_when_the_producers_are_cut_off_with_the_leader(crashq):
    compare(crashq, SHOP, "all", "producers-split", runs=RUNS)
    words = {design: cell.words for (design, row), cell in shown(crashq).items() if row == "producers-split"}
    assert words.pop("passive-async").startswith("lost ")
    assert [float(wait) for wait in words.values()] == pytest.approx([11] * 3, abs=1)


def test_a_cell_does_not_depend_on_the_window(crashq):
    tables = []
    for options in [], ["--set=duration=160s"]:
        compare(crashq, SHOP, "quorum", "machine-dies,slow-network", *options, runs=RUNS)
        tables.append([means(crashq, name)["quorum"] for name in ("machine-dies", "slow-network")] + overview(crashq, "if only that happens, once a day"))
    assert tables[0] == tables[1]


def test_passive_async_loses_messages_in_one_row_and_gets_a_warning(crashq):
    faults = sized("process-dies,machine-dies,leader-isolated,producers-split,two-machines", "standard")
    text = compare(crashq, SHOP, "passive-async,passive-sync", faults, runs=RUNS)
    assert [name for name, cell in cells(crashq).items() if cell["lost"]["hits"] > 0] == [("passive-async", "producers-split")]
    assert decision(text)[1].endswith("can lose messages whenever the leader fails.")


@pytest.mark.explains
def test_a_stopped_workers_claim_is_short_and_is_named(crashq):
    mail = system(worker={"count": 6, "prefetch": 1, "service": "uniform(100ms..300ms)"}, producer={"count": 3}, network={"latency": "1ms"})
    compare(crashq, mail, "active", "workers-restart", runs=sized(3, 10))
    assert 3 < means(crashq, "workers-restart", "slowest")["active"] < 5
    assert "claim" in reason(crashq, "workers-restart")


def test_the_slow_follower_leads_no_other_queue(crashq):
    scenario = system(network={"latency": "1ms"}, queues={"q": {}, "other": {}})
    scenario["producers"]["rare"], scenario["consumers"]["idle"] = {"queue": "other", "rate": "2/s"}, {"queue": "other"}
    compare(crashq, scenario, "passive-async,passive-sync,quorum", "slow-follower")
    assert slower(crashq, "slow-follower") == ["passive-sync"]
    assert "follower_leads" not in crashq.result("r")["generated"]
    scenario["queues"]["third"], scenario["producers"]["third"] = {}, {"queue": "third", "rate": "1/s"}
    crashq("compare", crashq.write("s.yaml", scenario), "--replication=quorum", "--faults=slow-follower", "--runs=2", "--out=r", "--force", status=(0, 3))
    assert crashq.result("r")["generated"]["follower_leads"] == "other"


@pytest.mark.explains
def test_the_demo_fits_100_columns_and_45_lines(crashq):
    """The terminal folds a long command, which then still can be copied."""
    status, output = on_terminal(crashq, ("compare", SHOP, "--replication=all", "--faults=standard", f"--runs={RUNS}", "--out=r"), columns=100)
    lines = re.split(r"\033\[[\d?]*[A-Za-z]|\r", output)[-1].splitlines()
    assert status == 0 and lines[0].startswith("shop · ") and lines[2].startswith("To lose nothing, use passive-sync or quorum")
    assert len(lines) <= 45 and all(len(line) <= 100 for line in lines if not re.match("(explain|next) +crashq ", line))
    assert [output.rpartition("shop · ")[2].count(f"\n{row} ") for row in ("Loss", "no failure")] == [1, 1], "no table is split"
