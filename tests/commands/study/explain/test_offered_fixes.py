"""Failures that once got a wrong fix, or none. With FULL_SIZE=1, each fix must also pass 30 seeds that its search has not seen."""
import os

import pytest
from advice import CASES, SHIPPED, arguments_of, settings_of
from crashq_plugin import sized

pytestmark = pytest.mark.explains

FIXES = {
    "a second gap in other seeds": ([CASES / "wrong-fix.yaml", "--runs", 6],
                                    {"consumers.worker.dedupe.shared": "true", "queues.orders.confirm-after": "all"}),
    "the remedy breaks another expectation": ([CASES / "hidden-fix.yaml", "--set", "expect.messages.forgotten=any"],
                                              {"producers.api.confirms": "true"}),
    "the whole remedy": ([CASES / "partial-fix.yaml"], {"producers.web.confirms": "true", "queues.orders.confirm-after": "all"}),
    "poison": ([CASES / "poison.yaml"], {"queues.q.delivery-limit": "5"}),
    "workers despite a bottleneck": ([CASES / "bottleneck.yaml"], {"consumers.worker.count": "20"}),
}
if os.environ.get("FULL_SIZE"):
    FIXES |= {
        "long jobs": ([CASES / "long-poll.yaml"], {"consumers.worker.poll-timeout": "50m"}),
        "two leaders": ([CASES / "split-brain.yaml"], {"queues.jobs.min-in-sync": "2", "queues.jobs.confirm-after": "all"}),
        "rescued messages": ([SHIPPED / "questions/rack-power-cut.yaml", "--set", "expect.lost=0"], {"queues.orders.fsync": "each"}),
        "a setting of RabbitMQ": ([SHIPPED / "questions/partition-healed.yaml", "--set", "expect.lost=0"],
                                  {"cluster.partition-handling": "pause-minority"}),
        "timeouts that hide each other": (
            [SHIPPED / "start-here/machine-dies.yaml", "--only", "passive-sync", "--set", "expect.on-time=99% within 2s",
             "--set", "producers.web.retry.wait=before-attempt", "--set", "consumers.worker.retry.wait=before-attempt"],
            {"cluster.detector.timeout": "200ms", "cluster.client-detector.timeout": "200ms", "producers.web.connect-timeout": "250ms",
             "consumers.worker.connect-timeout": "250ms"}),
    }
EVIDENCE = {"the remedy breaks another expectation": 10}  # runs, for a fix that gives no guarantee


@pytest.mark.parametrize("name", FIXES)
def test_the_fix_holds(crashq, name):
    command, wanted = FIXES[name]
    crashq("run", *command, status=1)
    fix = crashq.result()["summary"]["fix"]
    assert settings_of(fix) == wanted
    without_runs = command[:command.index("--runs")] if "--runs" in command else command
    crashq("run", *without_runs, *arguments_of(fix), "--seed", 1000, "--runs", sized(EVIDENCE.get(name, 1), 30))


def test_a_change_after_which_the_broker_still_forgets_messages_is_no_fix(crashq):
    crashq("run", CASES / "hidden-fix.yaml", status=1)
    assert settings_of(crashq.result()["summary"]["fix"]) == {"producers.api.confirms": "true", "queues.orders.replication": "quorum"}


def test_lucky_seeds_give_no_fix(crashq):
    crashq("run", CASES / "lucky-seeds.yaml", status=1)
    summary = crashq.result()["summary"]
    assert "fix" not in summary and summary["fix_search"]["tried"] > 0 and summary["fix_search"]["untested"] == []


def test_a_fix_names_the_figures_that_got_worse(crashq):
    text = crashq("run", CASES / "costly-fix.yaml", status=1).stdout
    before = crashq.result()
    fix = before["summary"]["fix"]
    crashq("run", CASES / "costly-fix.yaml", *arguments_of(fix))
    slowest = {"measure": "jobs.time_to_success.max", "before": before["jobs"]["time_to_success"]["max"],
               "after": crashq.result()["jobs"]["time_to_success"]["max"]}
    assert slowest in fix["worse"] and "the slowest job goes from 5.4 s to 32 s" in text


def test_a_comparison_offers_a_fix_for_its_variants(crashq):
    text = crashq("compare", CASES / "variants.yaml", "--runs", 6, status=1).stdout
    assert [settings_of(variant["fix"]) for variant in crashq.result()["variants"]] == [{"queues.orders.ttl": "10s"}, {"queues.orders.ttl": "20s"}]
    assert "For short: with --set queues.orders.ttl=10s" in text


def test_a_hunt_offers_a_fix_that_passes_further_seeds(crashq):
    text = crashq("hunt", CASES / "variants.yaml", "--only", "short", "--runs", 5, status=1).stdout
    result = crashq.result()
    assert settings_of(result["fix"]) == {"queues.orders.ttl": "10s"} and "With --set queues.orders.ttl=10s" in text
    assert result["fix"]["seeds"][:2] == [1, 1 + result["runs"]]


def test_a_budget_that_ends_first_leaves_no_fix_and_says_so(crashq):
    text = crashq("run", CASES / "variants.yaml", "--only", "short", "--rerun-budget", 8, status=1).stdout
    summary = crashq.result()["summary"]
    assert "fix" not in summary and settings_of(summary["fix_search"]["untested"][0]) == {"queues.orders.ttl": "10s"}
    assert "ended before it had tested --set queues.orders.ttl=10s" in text
