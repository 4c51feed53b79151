"""The table of designs and failures: its columns, rows, claims and formats."""
# Requires: gnuplot
import html
import re
import shlex
import xml.etree.ElementTree as xml

import pytest
import yaml
from failure_table import cells, csv_rows, decision, overview, shown, svg_text

CRASH = [{"at": "1s", "stall": "consumer worker", "for": "1s"}, {"at": "uniform(1.5s..2s)", "kill": "leader", "restart": "1s"}]
POWER = [{"at": "1s", "power-off": "leader", "restart": "2s"}]


def system(**more):
    return {"name": "shop", "duration": "4s", "drain": {"for": "10s"}, "cluster": {"nodes": 3}, "queues": {"orders": {}},
            "producers": {"web": {"queue": "orders", "rate": "30/s"}}, "consumers": {"worker": {"queue": "orders"}},
            "fault-sets": {"crash": CRASH, "power": POWER}, **more}


def compare(crashq, scenario, designs="all", faults="crash,power", *more, status=0):
    options = [f"--{name}={value}" for name, value in (("replication", designs), ("faults", faults)) if value is not None]
    return crashq("compare", crashq.write("s.yaml", scenario), *options, "--out=r", "--force", *more, status=status)


def design(crashq, name):
    return yaml.safe_load(crashq("run", "r/scenario.yaml", "--only", name, "--explain").stdout)


def test_only_significant_differences_are_claimed(crashq):
    text = compare(crashq, system()).stdout
    assert cells(crashq)["passive-sync", "power"]["publish_stop"]["worse_than"] == ["active"]
    assert cells(crashq)["passive-sync", "none"]["confirm_median"]["worse_than"][:2] == ["active", "passive-async"]
    assert cells(crashq)["passive-async", "none"]["confirm_median"]["worse_than"] == []
    assert "passive-sync and quorum wait longer with power" in text
    assert "active confirms 0.15 ms sooner" in compare(crashq, system(), "active,passive", "crash").stdout
    assert "sooner" not in compare(crashq, system(), "active,passive", "crash", "--runs=2").stdout


def test_the_overview_gives_each_design_its_gains_and_costs(crashq):
    text = compare(crashq, system(consumers={"worker": {"queue": "orders", "dedupe": {}}}), "active,passive,quorum", "crash").stdout
    assert re.findall(r"^(\w+)  ", text, re.M)[:4] == ["Loss", "Availability", "Latency", "Cost"]
    assert overview(crashq, "failures that lost messages") == overview(crashq, "duplicated them") == ["none"] * 3
    for row, keys, factor in ("confirm: median / p99, ms", ["confirm_median"], 1000), ("bytes / fsyncs per message", ["bytes_per_message", "fsyncs_per_message"], 1):
        for words, name in zip(overview(crashq, row), ("active", "passive-sync", "quorum"), strict=True):
            stored = [factor * cells(crashq)[name, "none"][key]["estimate"]["value"] for key in keys]
            assert [float(number) for number in words.split("/")][:len(keys)] == pytest.approx(stored, rel=0.05)
    stop = cells(crashq)["quorum", "crash"]["stop"]
    assert overview(crashq, "stop with crash")[2] == f"{stop['least']:.1f}-{stop['most']:.1f} s"
    assert overview(crashq, "if only that happens, once a day")[2] == f"{100 - stop['estimate']['value'] / 864:.3f} %"
    assert cells(crashq)["active", "crash"]["divergent"]["estimate"]["value"] > 0


def test_a_scenario_with_a_description_shows_its_tables(crashq):
    text = compare(crashq, system(description="a shop"), "passive", "crash", "--runs=2").stdout
    assert "\nLoss " in text and "\nno failure " in text
    page = crashq("report", "r", "--as=html").stdout
    assert page.index("<figure") < page.rindex('class="matrix"') < page.index("About this scenario")


def test_the_backup_of_a_pair_takes_over_only_if_the_user_allows_it(crashq):
    assert "passive-sync in the row 'crash', only 1 of 2 nodes" in compare(crashq, system(cluster={"nodes": 2}), "passive,quorum", "crash", "--runs=2").stdout
    assert cells(crashq)["passive-sync", "crash"]["publish_stop"]["blamed"] > 0.9, "until the restart"
    compare(crashq, system(cluster={"nodes": 2, "partition-handling": "ignore"}), "passive", "crash", "--runs=2")
    assert cells(crashq)["passive-sync", "crash"]["publish_stop"]["blamed"] < 0.5


def test_active_gets_no_credit_for_a_dedupe_that_the_others_lack(crashq):
    scenario = system(consumers={"worker": {"queue": "orders", "count": 8, "prefetch": 1, "service": "200ms"}})
    text = compare(crashq, scenario, "active,passive", "crash").stdout
    assert "Only active gets the shared 'dedupe'" in text and decision(text)[0].startswith("Active and passive-sync lose nothing")
    active, passive = (cells(crashq)[name, "crash"]["duplicated"] for name in ("active", "passive-sync"))
    assert passive["blamed"] > 3 + active["blamed"] and not re.search("duplicat|waits less", " ".join(decision(text)))


@pytest.mark.explains
def test_a_limit_that_slows_a_design_without_faults_is_named(crashq):
    scenario = system(network={"latency": "12ms"}, consumers={"worker": {"queue": "orders", "prefetch": 1}}, drain={"for": "1m"})
    assert re.search("'prefetch' held messages back .* with quorum", compare(crashq, scenario, "passive,quorum", "crash", "--runs=2").stdout)


@pytest.mark.explains
def test_a_failover_names_its_timeout(crashq):
    text = compare(crashq, system(), "passive", "machine-dies", "--runs=2").stdout
    cause = cells(crashq)["passive-sync", "machine-dies"]["cause"]
    assert cause["settings"][0]["keys"] == ["cluster.detector.timeout"] and cause["remaining"] < cause["value"] / 2
    assert "heartbeats (detector.timeout: 2s)" in text and re.search("^try +for a shorter stop, lower both cluster.detector.timeout", text, re.M)
    crashq(*shlex.split(re.search("^explain +crashq (.*)", text, re.M)[1]))
    assert "timeout" in crashq.result()["summary"]["proof"]["timeout"]["key"]


def test_a_rare_loss_shows_its_frequency(crashq):
    text = compare(crashq, system(queues={"orders": {"ship": {"every": "8ms"}}}), "passive-async,quorum", "crash", "--runs=60").stdout
    lost = cells(crashq)["passive-async", "crash"]["lost"]
    assert 0 < lost["estimate"]["value"] < 0.1
    assert re.search(r"^crash +lost 1 ", text, re.M) and re.search(rf"^Passive-async lost 1 of \d+ messages in {lost['hits']} of 60 runs", text, re.M)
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
    assert cells(crashq)["active", "split"]["untested"] in text and re.search(r"^split +not tested", text, re.M)
    assert "ctive" not in " ".join(decision(text))


def test_cells_that_cannot_run_say_why_in_every_format(crashq):
    compare(crashq, system(cluster={"nodes": 1}), "none,quorum", "crash,slow-follower", "--runs=2", status=3)
    assert "more than one node" in cells(crashq)["quorum", "crash"]["untested"]
    assert "no followers" in cells(crashq)["none", "slow-follower"]["untested"]
    assert "untested" not in cells(crashq)["none", "crash"]
    for form in "text", "markdown", "html", "latex":
        assert "cannot run" in crashq("report", "r", "--as", form).stdout.replace("~", " ")
    assert len(xml.fromstring(crashq("report", "r", "--as=junit").stdout).findall(".//error")) == 4 + 1


def test_every_plot_copes_with_a_missing_cell(crashq):
    scenario = system(**{"fault-sets": {"other": [{"at": "1s", "kill": "follower"}], "crash": CRASH}})
    compare(crashq, scenario, "none,quorum", "other,crash", "--runs=2", status=3)
    for kind in re.findall(r"^  (\w+)", crashq("list", "plots").stdout, re.M):
        crashq("plot", "r", "--kind", kind, "-o", "p.svg", status=0 if kind in ("matrix", "waits") else (0, 2))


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
    assert "replaces these variants" in done.stderr and "catch-up: true, confirm-after: majority, dedupe: {shared: true, claim-timeout: 15s}" in done.stdout
    active, lazy, sync, quorum = (design(crashq, variant["name"]) for variant in crashq.result("r")["variants"])
    assert active["consumers"]["worker"]["dedupe"]["shared"] and active["queues"]["orders"]["confirm-after"] == "majority"
    assert [(one["queues"]["orders"]["ship"]["every"], one["queues"]["orders"]["min-in-sync"]) for one in (lazy, sync)] == [("7ms", 2), ("7ms", 2)]
    assert quorum["cluster"]["routing"] == sync["cluster"]["routing"] and quorum["queues"]["orders"]["fsync"] == "never"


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
    assert overview(crashq, "failures that pass") == ["2 of 2", "1 of 2"]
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
    scenario = system(queues={"orders": {"ship": {"every": "300ms"}}}, **{"fault-sets": {"crash": {"faults": CRASH, "description": "when <b>`x`</b> & $y_1 | 5%"}}})
    text = compare(crashq, scenario, "passive-async,quorum", "crash").stdout
    lost = cells(crashq)["passive-async", "crash"]["lost"]
    words = f"lost {lost['estimate']['value'] * 10 / lost['hits']:.0f}"
    assert shown(crashq)["passive-async", "crash"].words == words
    page, markdown, latex, junit = (crashq("report", "r", "--as", form).stdout for form in ("html", "markdown", "latex", "junit"))
    assert all(words in re.sub(r"[~\s]", " ", output) and "fsyncs per message" in output for output in (text, page, markdown, latex, junit))
    title = "<b>`x`</b> & $y_1 | 5%"
    assert title in text and title in xml.fromstring(junit).find(".//system-out").text
    assert "<b>`x`" not in page and title in html.unescape(page)
    markdown = re.sub("```.*?```", "", markdown, flags=re.S)
    assert not re.search(r"(?<!\\)(<b>|`x|\| 5%)", markdown) and title in markdown.replace("\\", "").replace("&lt;", "<").replace("&amp;", "&")
    assert r"\& \$y\_1" in latex and not re.search(r"(?<!\\)\$y|5%", latex)
    assert f"--only passive-async --set faults=crash --seed {cells(crashq)['passive-async', 'crash']['worst_run']['seed']} " in page
    tables = [crashq("report", "r", "--as=csv").stdout]
    for kind in "waits", "matrix":
        picture = svg_text(crashq, "--kind", kind)
        assert words in picture and title in picture
        tables.append((crashq.directory / "p.csv").read_text())
    for table in tables:
        assert max(float(row["value"]) for row in csv_rows(table) if row["row"] == "lost") == lost["estimate"]["value"]


def test_odd_names_stay_text(crashq):
    """Gnuplot and LaTeX would read these characters as commands."""
    names, title = ("a_b_c", "x-", "NaN"), "ß @{1}^2 \\n \"y'z <i>%s&amp;"
    sets = {"power_1": {"faults": POWER, "description": "when " + title}}
    scenario = system(queues={"orders": {"replication": "quorum"}}, variants={name: {} for name in names}, **{"fault-sets": sets})
    text = compare(crashq, scenario, None, "power_1", "--runs=2").stdout
    page = crashq("report", "r", "--as=html").stdout
    assert "<i>%s" not in page and r"a\_b\_c" in crashq("report", "r", "--as=latex").stdout.replace(r"\allowbreak{}", "")
    for output in text, html.unescape(page), svg_text(crashq), svg_text(crashq, "--kind=matrix"):
        assert all(name in output for name in (*names, title))
    assert {row["variant"] for row in csv_rows((crashq.directory / "r/waits.csv").read_text())} == set(names)
