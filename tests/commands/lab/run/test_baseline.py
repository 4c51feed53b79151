"""compare --baseline: what fails the gate, what passes it, and its inputs and outputs."""
import os
import pathlib
import re
import subprocess
import xml.etree.ElementTree

import pytest

HERE = pathlib.Path(__file__).parent
PAYMENTS = (HERE / "cases/payments.yaml").read_text().replace("rate: 15/s", "rate: 2/s")
WEAKER = PAYMENTS.replace("detector: {timeout: 1s}", "detector: {timeout: 3s}").replace("replication: quorum", "replication: quorum, fsync: never")
SHOP = """name: shop
duration: 8s
cluster: {nodes: 3, detector: {timeout: 300ms}, client-detector: {timeout: 300ms}}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, rate: 5/s}}
consumers: {worker: {queue: orders, count: 2, service: 10ms}}
faults: [{at: 2s, kill: leader of orders, restart: 1s}]
expect: {lost: 0, max-outage: 6s}
"""
NO_FSYNC = SHOP.replace("quorum", "quorum, fsync: never")


def gate(crashq, old, new, *options, status):
    crashq("compare", crashq.write("new.yaml", new), "--baseline", crashq.write("old.yaml", old), *options, status=status)
    return crashq.result()["baseline"]


def found(result, kind):
    return [finding["subject"] for finding in result["findings"] if finding["kind"] == kind]


def test_a_cheaper_version_that_meets_its_expectations_fails(crashq):
    result = gate(crashq, PAYMENTS, WEAKER, "--faults", "zone-dies", status=1)
    assert {change["key"] for change in result["changes"]} == {"cluster.detector.timeout", "cluster.client-detector.timeout", "queues.payments.fsync"}
    assert (found(result, "guarantee"), found(result, "worse"), found(result, "faster")) == (["durability"], ["zone-dies"], ["none"])


def test_without_the_option_all_fault_sets_run_and_show_a_new_loss(crashq):
    sets = "fault-sets: {dark: [{at: 1s, isolate: consumer worker, for: 3s}, {at: 3s, power-off: all, restart: 1s}]}\n"
    result = gate(crashq, SHOP + sets, NO_FSYNC, status=1)
    assert {row["name"] for row in crashq.result()["matrix"]["fault_sets"]} == {"none", "dark", "own-faults"}
    assert found(result, "loss") == found(result, "failed") == ["dark"]


def test_compared_files_share_their_fault_sets(crashq):
    crashq("compare", crashq.write("v1.yaml", PAYMENTS), crashq.write("v2.yaml", WEAKER), "--faults", "zone-dies", "--runs", 2, status=3)
    assert [row["name"] for row in crashq.result()["matrix"]["fault_sets"]] == ["none", "zone-dies"]


def test_stored_results_can_be_compared_and_be_the_baseline(crashq):
    crashq("run", crashq.write("v1.yaml", SHOP), "--out", "v1")
    crashq("run", crashq.write("v2.yaml", NO_FSYNC), "--out", "v2")
    crashq("compare", "v1", "v2", "--runs", 2)
    assert [variant["name"] for variant in crashq.result()["variants"]] == ["v1", "v2"]
    crashq("compare", "v2.yaml", "--baseline", "v1", "--out", "gate", status=1)
    crashq("compare", "v2.yaml", "--baseline", "gate")


def test_the_standard_rows_of_a_stored_table_are_no_change(crashq):
    file = crashq.write("s.yaml", re.sub(r"faults: .*\n", "", SHOP))
    crashq("compare", file, "--faults", "process-dies", "--runs", 2, "--out", "table")
    crashq("compare", file, "--baseline", "table")
    assert crashq.result()["baseline"]["changes"] == [] and len(crashq.result()["matrix"]["fault_sets"]) == 2


def test_a_stored_result_starts_no_program(crashq):
    crashq("run", crashq.write("v1.yaml", SHOP), "--out", "v1")
    crashq.write("v1/scenario.yaml", SHOP + "broker: {name: nats, workload: {command: touch started}}\n")
    for arguments in (["v1.yaml", "--baseline", "v1"], ["v1.yaml", "v1"]):
        assert "starts no program" in crashq("compare", *arguments, status=2).stderr
    assert not (crashq.directory / "started").exists()


@pytest.mark.parametrize("old, new, weaker", [
    ("{lost: 0, max-outage: 6s}", "{lost: 0, max-outage: 7s}", True),
    ("{lost: 0, max-outage: 6s}", "{lost: 0}", True),
    ("{lost: 0}", "{lost: 0, messages.forgotten: any}", True),
    ("{on-time: 50% within 5s}", "{on-time: 50% within 6s}", True),
    ("{harm: {outage: 6s, duplicates: 5}}", "{harm: {outage: 6s, duplicates: any}}", True),
    ("{lost: 0, max-outage: 6s}", "{max-outage: 5000ms, lost: at most 0}", False),
    ("{lost: 0}", "{lost: 0, max-outage: 6s}", False),
])
def test_only_a_weaker_expectation_fails(crashq, old, new, weaker):
    versions = [SHOP.replace("{lost: 0, max-outage: 6s}", expect) for expect in (old, new)]
    assert len(found(gate(crashq, *versions, status=int(weaker)), "expectation")) == weaker


def test_a_longer_threshold_and_a_looser_limit_of_one_set_are_weaker(crashq):
    more = "measures: {min-outage: %s}\nfault-sets: {blip: {faults: [{at: 1s, delay: 50ms, for: 2s}], expect: {max-outage: %s}}}\n"
    result = gate(crashq, SHOP + more % ("1s", "3s"), SHOP + more % ("2s", "4s"), status=1)
    assert found(result, "expectation") == ["measures.min-outage", "max-outage at most 3s"]
    gate(crashq, SHOP + more % ("1s", "3s"), SHOP + more % ("2s", "4s"), "--accept", ",".join(change["key"] for change in result["changes"]), status=0)


def test_an_easier_failure_does_not_hide_a_regression(crashq):
    old = SHOP.replace("kill: leader of orders, restart: 1s", "power-off: leader, restart: 5s")
    new = SHOP.replace("300ms", "1500ms")
    assert found(gate(crashq, old, new, status=1), "worse") == ["own-faults"]


def test_a_failure_that_no_longer_suits_the_scenario_is_not_tested(crashq):
    old = SHOP.replace("nodes: 3", "nodes: 5").replace("leader of orders", "n5")
    assert found(gate(crashq, old, SHOP, status=1), "unsure") == ["own-faults"]


def test_a_row_that_is_undecided_in_both_versions_is_in_the_verdict(crashq):
    """The run ends before the jobs are done, and before their deadline."""
    undecided = SHOP.replace("lost: 0, max-outage: 6s", "on-time: 99% within 1h").replace("rate: 5/s", "every: 1s, messages: 2").replace("10ms", "5min")
    undecided += "drain: {for: 1s}\n"
    done = crashq("compare", crashq.write("new.yaml", undecided), "--baseline", "new.yaml", status=0)
    assert found(crashq.result()["baseline"], "undecided") == ["none", "own-faults"]
    assert "both versions are undecided in 2 rows" in " ".join(done.stdout.split())


def test_new_names_and_a_failure_of_both_versions_pass(crashq):
    old = SHOP.replace("max-outage: 6s", "queues.orders.duplicated: 99")
    result = gate(crashq, old, old.replace("orders", "jobs").replace("worker", "clerk"), status=0)
    assert all(change["accepted"] for change in result["changes"])
    failing = SHOP.replace("lost: 0", "confirm.p99: 1us")
    assert found(gate(crashq, failing, failing, status=0), "known") == ["none", "own-faults"]


def test_an_accepted_change_leaves_the_others_tested(crashq):
    new = NO_FSYNC.replace("max-outage: 6s", "max-outage: 7s")
    result = gate(crashq, SHOP, new, "--accept", "queues.orders.fsync", status=1)
    assert (found(result, "guarantee"), len(found(result, "expectation"))) == ([], 1)
    gate(crashq, SHOP, new, "--accept", "queues.orders,expect.max-outage", status=0)


@pytest.mark.parametrize("addition, options, reason", [
    ("variants: {a: {duration: 9s}}", [], "add --only"),
    ("vary: {cluster.nodes: [3, 5]}", [], "is a sweep"),
    ("", ["--runs", 3], "--runs 10"),
    ("", ["--replication", "all"], "one design"),
    ("", ["--shard", "1/2"], "one machine"),
])
def test_versions_that_cannot_be_compared_say_why(crashq, addition, options, reason):
    done = crashq("compare", crashq.write("new.yaml", SHOP), "--baseline", crashq.write("old.yaml", SHOP + addition), *options, status=2)
    assert reason in done.stderr


def test_the_recipe_for_ci_fails_a_weaker_version_until_a_commit_accepts_it(crashq):
    recipe = re.search(r"```bash\n(.*?)```", (HERE.parents[3] / "docs/guides/design-review.md").read_text(), re.S)[1]
    path = f"{pathlib.Path(os.environ['CRASHQ']).parent}:{os.environ['PATH']}"

    def shell(script):
        return subprocess.run(["bash", "-c", script], cwd=crashq.directory, env={"PATH": path, "FAULTS": "process-dies"}, capture_output=True).returncode

    commit = "git add design.yaml && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m change"
    crashq.write("design.yaml", SHOP)
    assert shell(f"git init -q && {commit} && git update-ref refs/remotes/origin/main HEAD") == 0
    crashq.write("design.yaml", NO_FSYNC)
    assert (shell(commit), shell(recipe)) == (0, 1)
    cases = xml.etree.ElementTree.parse(crashq.directory / "junit.xml").iter("testcase")
    assert [case.get("name") for case in cases if case.find("failure") is not None] == ["guarantees", "safety settings", "verdict"]
    assert "queues.orders.fsync" in (crashq.directory / "comment.md").read_text().split("<details>")[0]
    assert (shell(f"{commit} -m 'Accept: queues.orders.fsync'"), shell(recipe)) == (0, 0)
    crashq.write("design.yaml", "queues: {")
    assert shell(recipe) == 2
    assert "PASS" not in (crashq.directory / "comment.md").read_text() and not (crashq.directory / "junit.xml").exists()
