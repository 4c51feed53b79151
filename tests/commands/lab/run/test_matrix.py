"""The table of designs and failures: its columns, rows, claims and formats."""
# Requires: gnuplot
import csv
import html
import io
import re
import shlex
import xml.etree.ElementTree as xml

import pytest
import yaml

CRASH = [{"at": "1s", "stall": "consumer worker", "for": "1s"}, {"at": "uniform(1.5s..2s)", "kill": "leader", "restart": "1s"}]
POWER = [{"at": "1s", "power-off": "leader", "restart": "2s"}]


def system(**more):
    return {"name": "shop", "duration": "4s", "drain": {"for": "10s"}, "cluster": {"nodes": 3}, "queues": {"orders": {}},
            "producers": {"web": {"queue": "orders", "rate": "30/s"}}, "consumers": {"worker": {"queue": "orders"}},
            "fault-sets": {"crash": CRASH, "power": POWER}, **more}


def compare(crashq, scenario, designs="all", faults="crash,power", *more, status=0):
    options = [f"--{name}={value}" for name, value in (("replication", designs), ("faults", faults)) if value is not None]
    return crashq("compare", crashq.write("s.yaml", scenario), *options, "--out=r", "--force", *more, status=status)


def cells(crashq):
    matrix = crashq.result("r")["matrix"]
    return {(variant, row["name"]): cell for row in matrix["fault_sets"] for variant, cell in zip(matrix["variants"], row["cells"])}


def design(crashq, name):
    return yaml.safe_load(crashq("run", "r/scenario.yaml", "--only", name, "--explain").stdout)


def test_only_significant_differences_are_claimed(crashq):
    text = compare(crashq, system()).stdout
    assert cells(crashq)["passive-sync", "power"]["publish_stop"]["worse_than"] == ["active"]
    assert cells(crashq)["passive-sync", "none"]["confirm_median"]["worse_than"][:2] == ["active", "passive-async"]
    assert cells(crashq)["passive-async", "none"]["confirm_median"]["worse_than"] == []
    assert re.search(r"^Passive-async .*confirmed fastest, but lost messages in . of 2 failures \([\d.]+ with \S+\)", text, re.M)
    assert "confirmed more slowly" not in compare(crashq, system(), "all", "crash", "--runs=2").stdout


def test_the_summary_gives_each_design_its_gains_and_costs(crashq):
    text = compare(crashq, system(consumers={"worker": {"queue": "orders", "dedupe": {}}}), "active,passive,quorum", "crash").stdout
    assert re.search(r"^Active lost nothing.*, but .*sent more bytes", text, re.M)
    assert re.search(r"^Passive-sync .*lost nothing.*, but .*confirmed more slowly", text, re.M)
    assert re.search(r"missing from a replica: active \d+", text)


def test_the_backup_of_a_pair_takes_over_only_if_the_user_allows_it(crashq):
    assert "passive-sync in 'crash', only 1 of 2 nodes" in compare(crashq, system(cluster={"nodes": 2}), "passive,quorum", "crash", "--runs=2").stdout
    assert cells(crashq)["passive-sync", "crash"]["publish_stop"]["blamed"] > 1
    compare(crashq, system(cluster={"nodes": 2, "partition-handling": "ignore"}), "passive", "crash", "--runs=2")
    assert cells(crashq)["passive-sync", "crash"]["publish_stop"]["blamed"] < 0.5


def test_active_gets_no_credit_for_a_dedupe_that_the_others_lack(crashq):
    scenario = system(consumers={"worker": {"queue": "orders", "count": 8, "prefetch": 1, "service": "200ms"}})
    assert "Only active gets the shared 'dedupe'" in compare(crashq, scenario, "active,passive", "crash").stdout
    active, passive = (cells(crashq)[name, "crash"]["duplicated"] for name in ("active", "passive-sync"))
    assert passive["blamed"] > 3 + active["blamed"] and passive["worse_than"] == []
    scenario["variants"] = {"shared": {"consumers.worker.dedupe.shared": True}, "plain": {}}
    compare(crashq, scenario | {"queues": {"orders": {"replication": "passive"}}}, None, "crash")
    assert cells(crashq)["plain", "crash"]["duplicated"]["worse_than"] == ["shared"], "these columns are meant to compare it"


@pytest.mark.explains
def test_a_limit_that_slows_a_design_without_faults_is_named(crashq):
    scenario = system(network={"latency": "12ms"}, consumers={"worker": {"queue": "orders", "prefetch": 1}}, drain={"for": "1m"})
    assert re.search("'prefetch' held messages back .* with quorum", compare(crashq, scenario, "passive,quorum", "crash", "--runs=2").stdout)


@pytest.mark.explains
def test_the_command_for_a_failover_names_its_timeout(crashq):
    text = compare(crashq, system(), "passive", "machine-dies", "--runs=2", "--verbose").stdout
    crashq(*shlex.split(re.search("^failover +crashq (.*)", text, re.M)[1]))
    assert "timeout" in crashq.result()["summary"]["proof"]["timeout"]["key"]


def test_a_rare_loss_shows_its_frequency(crashq):
    text = compare(crashq, system(queues={"orders": {"ship": {"every": "8ms"}}}), "passive-async,quorum", "crash", "--runs=60").stdout
    lost = cells(crashq)["passive-async", "crash"]["lost"]
    assert 0 < lost["estimate"]["value"] < 0.1
    assert re.search(rf"^crash\*? +\| {lost['estimate']['value']:.3f} ", text, re.M)
    assert re.search(f"runs with a loss</td><td[^>]*>{lost['hits']}\\sof\\s60<", crashq("report", "r", "--as=html").stdout)


def test_a_fault_is_blamed_only_for_the_excess(crashq):
    scenario = system(measures={"deadline": "20ms"}, consumers={"worker": {"queue": "orders", "service": "exponential(10ms)"}})
    scenario["fault-sets"]["idle"] = [{"at": "1s", "pause": "n3", "for": "1ms"}]
    compare(crashq, scenario, "quorum", "idle,power")
    calm, idle, power = (cells(crashq)["quorum", name]["late"] for name in ("none", "idle", "power"))
    assert calm["blamed"] > 0.1 and idle["blamed"] == 0
    assert power["blamed"] == pytest.approx(power["estimate"]["value"] - calm["blamed"])


def test_a_dead_dependency_is_a_delivery_stop(crashq):
    scenario = system(dependencies={"db": {"service": "1ms"}}, consumers={"worker": {"queue": "orders", "calls": "db", "job-retry": {}}},
                      **{"fault-sets": {"db-dies": [{"at": "1s", "kill": "dependency db", "restart": "2s"}]}})
    compare(crashq, scenario, "passive", "db-dies", "--runs=2")
    assert cells(crashq)["passive-sync", "db-dies"]["delivery_stop"]["blamed"] == pytest.approx(2, abs=0.05)


def test_an_overload_is_said_first(crashq):
    scenario = system(consumers={"worker": {"queue": "orders", "service": "100ms"}}, duration="20s", drain={"for": "2m"})
    for faults in "crash", None:
        text = compare(crashq, scenario, "passive,quorum", faults, "--runs=2").stdout
        assert re.match(r"With .*the system is overloaded: it can finish only [\d.]+ of \d+ jobs/s", text.split("\n\n")[1])


def test_a_design_that_the_fault_missed_is_not_ranked(crashq):
    split = [{"at": "1s", "partition": [["n1"], ["n2", "n3"]], "for": "2s"}]
    text = compare(crashq, system(**{"fault-sets": {"split": split}}), "active,passive", "split", status=3).stdout
    stop = cells(crashq)["passive-sync", "split"]["publish_stop"]
    assert stop["blamed"] > 1 and stop["worse_than"] == []
    assert cells(crashq)["active", "split"]["untested"] in text and re.search(r"^split +\| not tested", text, re.M)


def test_cells_that_cannot_run_say_why_in_every_format(crashq):
    compare(crashq, system(cluster={"nodes": 1}), "none,quorum", "crash,slow-follower", "--runs=2", status=3)
    assert "more than one node" in cells(crashq)["quorum", "crash"]["untested"]
    assert "no followers" in cells(crashq)["none", "slow-follower"]["untested"]
    assert "untested" not in cells(crashq)["none", "crash"]
    for form in "text", "markdown", "html", "latex":
        assert "cannot run" in crashq("report", "r", "--as", form).stdout
    assert len(xml.fromstring(crashq("report", "r", "--as=junit").stdout).findall(".//error")) == 4 + 1


def test_every_plot_copes_with_a_missing_cell(crashq):
    scenario = system(**{"fault-sets": {"other": [{"at": "1s", "kill": "follower"}], "crash": CRASH}})
    compare(crashq, scenario, "none,quorum", "other,crash", "--runs=2", status=3)
    for kind in re.findall(r"^  (\w+)", crashq("list", "plots").stdout, re.M):
        crashq("plot", "r", "--kind", kind, "-o", "p.svg", status=0 if kind == "matrix" else (0, 2))


@pytest.mark.parametrize("change, designs, faults, advice", [
    ({}, "raft", "crash", "passive-async"),
    ({}, "", "crash", "passive-async"),
    ({}, "all", "crush", "crash, power, process-dies"),
    ({}, "all", "missing.yml", "missing.yml"),
    ({"cluster": {"nodes": 1}}, "all", "standard", "nodes: 3"),
    ({"cluster": {"nodes": 1}}, "none", "slow-follower", "no fault set can run"),
    ({"producers": {"web": {"queue": "orders", "rate": "30/s", "messages": 10}}}, "all", "standard", "without 'messages'"),
    ({"fault-sets": {"crash": [{"at": "1s", "kill": "n9"}], "power": POWER}}, "all", "power", "no node 'n9'"),
    ({"fault-sets": {"crash": {"faults": CRASH, "seed": 1}}}, "all", "crash", "a fault set is"),
    ({"fault-sets": {"standard": CRASH}}, "all", "standard", "reserved"),
])
def test_bad_input_is_rejected_before_anything_runs(crashq, change, designs, faults, advice):
    assert advice in compare(crashq, system(**change), designs, faults, status=2).stderr
    assert not (crashq.directory / "r").exists()


def test_each_design_gets_its_advocates_settings(crashq):
    scenario = system(queues={"orders": {"replication": "passive", "ship": {"every": "7ms"}, "min-in-sync": 2, "fsync": "never"}},
                      consumers={"worker": {"queue": "orders", "count": 3}}, variants={"old": {}})
    done = compare(crashq, scenario, "all", None, "--runs=2", "--set=variants.active.queues.orders.catch-up=true")
    assert "replaces these variants" in done.stderr and "catch-up: true, confirm-after: majority, dedupe: {shared: true}" in done.stdout
    active, lazy, sync, quorum = (design(crashq, variant["name"]) for variant in crashq.result("r")["variants"])
    assert active["consumers"]["worker"]["dedupe"]["shared"] and active["queues"]["orders"]["confirm-after"] == "majority"
    assert [(one["queues"]["orders"]["ship"]["every"], one["queues"]["orders"]["min-in-sync"]) for one in (lazy, sync)] == [("7ms", 2), ("7ms", 2)]
    assert quorum["cluster"]["routing"] == "auto" and quorum["queues"]["orders"]["fsync"] == "never"


def test_the_files_variants_get_the_faults_that_the_slowest_one_needs(crashq):
    variants = {"slow": {"cluster.detector.timeout": "20s"}, "quick": {"cluster.detector.timeout": "100ms"}}
    scenario = system(queues={"orders": {"replication": "passive"}}, producers={"web": {"queue": "orders", "rate": "2/s"}}, variants=variants)
    compare(crashq, scenario, None, "machine-dies", "--runs=2")
    unit = crashq.result("r")["generated"]["time_unit"]
    assert 40 < cells(crashq)["slow", "machine-dies"]["publish_stop"]["blamed"] < int(unit.removesuffix("s"))


def test_an_edited_copy_of_the_standard_faults_is_fitted_too(crashq):
    sets = yaml.safe_load(crashq("example", "standard-faults").stdout.replace("100ms", "1s"))["fault-sets"]
    crashq.write("mine.yml", {"fault-sets": {"wan": sets["slow-network"]}})
    compare(crashq, system(), "passive", "mine.yml", "--runs=2")
    assert cells(crashq)["passive-sync", "wan"]["publish_stop"]["blamed"] == pytest.approx(4, abs=0.1)


def test_a_set_overrides_expectations_and_each_cell_is_a_test_case(crashq):
    sets = {"strict": POWER, "lenient": {"faults": POWER, "expect": {"max-outage": "1m"}}}
    scenario = system(expect={"max-outage": "1s"}, faults=[{"at": "0s", "kill": "all"}], duration="10s", **{"fault-sets": sets})
    text = compare(crashq, scenario, "active,passive", "strict,lenient", "--runs=2", status=1).stdout
    assert re.search(r"cells that pass +\| 3 of 3 +\| 2 of 3", text)
    cases = xml.fromstring(crashq("report", "r", "--as=junit").stdout).findall(".//testcase")
    assert len(cases) == 6 + 1 and [case.get("name") for case in cases if len(case)] == ["passive-sync with strict", "verdict"]
    crashq(*shlex.split(re.search("^explain +crashq (.*)", text, re.M)[1]), status=1)
    crashq("replay", "out/latest", status=1)


def test_shards_and_the_stored_scenario_give_the_same_result(crashq):
    arguments = ["compare", crashq.write("s.yaml", system()), "--replication=active,passive", "--faults=process-dies", "--runs=2"]
    crashq(*arguments, "--out=r")
    for shard in 1, 2:
        crashq(*arguments, f"--shard={shard}/2", f"--out=shard{shard}")
    crashq("merge", "shard1", "shard2", "--out=merged")
    crashq("compare", "r/scenario.yaml", "--runs=2", "--out=again")
    assert crashq.result("merged") == crashq.result("again") == crashq.result("r")
    crashq(*arguments, "--out=r", "--resume")


def test_all_formats_show_the_same_cell_and_keep_text_as_text(crashq):
    scenario = system(description="a shop", **{"fault-sets": {"crash": {"faults": CRASH, "description": "<b>`x`</b>"}}})
    text = compare(crashq, scenario, "all", "crash").stdout
    lost = cells(crashq)["passive-async", "crash"]["lost"]
    words = f"{lost['estimate']['value']:.1f}"
    crashq("plot", "r", "-o", "p.svg", "--data")
    page, picture = crashq("report", "r", "--as=html").stdout, (crashq.directory / "p.svg").read_text()
    for output in text, page, picture, crashq("report", "r", "--as=markdown").stdout, crashq("report", "r", "--as=latex").stdout:
        assert re.search(rf"[ >]{re.escape(words)}[ <~]", output) and "fsyncs per message" in output
    assert all("<b>`x`" not in output and "<b>`x`</b>" in html.unescape(output) for output in (page, picture))
    assert f"--only passive-async --set faults=crash --seed {cells(crashq)['passive-async', 'crash']['worst_run']['seed']} " in page
    for table in crashq("report", "r", "--as=csv").stdout, (crashq.directory / "p.csv").read_text():
        assert max(float(row["value"]) for row in csv.DictReader(io.StringIO(table)) if row["row"] == "lost") == lost["estimate"]["value"]
