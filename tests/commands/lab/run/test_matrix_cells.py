"""Each cell of a table of failures shows its longest wait or its harm, and its verdict, in every format."""
# Requires: gnuplot
import base64
import html
import json
import os
import re
import subprocess
import xml.etree.ElementTree as xml

import pytest
from failure_table import (FAIL, HARM, LONGER, NORMAL, PASS, TOP, UNDER_1MIN, UNDER_1S, UNDER_10S, UNSURE, Cell, cells, compare, csv_rows, decision,
                           heartbeats, means, shown, svg_text, system)


def points(crashq):
    return {(point["variant"], point["values"]["faults"]): point for point in crashq.result("r")["points"]}


def scores(scorecard):
    delivery = scorecard.get("work_availability", scorecard["delivery_availability"])["value"]
    return [scorecard["lost"]["value"], scorecard["duplicated"]["value"], min(scorecard["publish_availability"]["value"], delivery),
            scorecard["success_max"]["value"]]


def result_edit(crashq, change):
    result = crashq.result("r")
    change(result)
    crashq.write("r/result.json", json.dumps(result))


def test_the_wait_decides_the_colour_and_duplicates_do_not(crashq):
    payments = system("20/s", {"count": 6, "prefetch": 2, "service": "exponential(160ms)"}, network={"latency": "1ms"})
    compare(crashq, payments | {"cluster": heartbeats("2s")}, "passive-sync", "process-dies,machine-dies,producers-split")
    assert means(crashq, "process-dies", "duplicated")["passive-sync"] > 1
    brief, *longer = (shown(crashq)["passive-sync", name] for name in ("process-dies", "machine-dies", "producers-split"))
    assert brief.shade <= UNDER_1S and [cell.shade for cell in longer] == [UNDER_10S, UNDER_1MIN]


def test_slow_and_stalled_workers_are_an_outage(crashq):
    hang = {"at": "5s", "stall": "consumer w", "for": "100s"}
    sets = {"hang": {"faults": [hang]}, "hang-and-blip": {"faults": [hang, {"at": "110s", "delay": "1ms", "for": "1s"}]},
            "slow-workers": [{"at": "5s", "slow-cpu": "consumer w", "factor": 100, "for": "100s"}]}
    stall = system(worker={"service": "10ms"}, duration="120s", cluster={"nodes": 3}, **{"fault-sets": sets})
    compare(crashq, stall, "passive,quorum", ",".join(sets))
    page = shown(crashq)
    for design in "passive-sync", "quorum":
        assert [page[design, name].shade for name in ("none", *sets)] == [NORMAL, LONGER, LONGER, LONGER]
        assert page[design, "hang"] == page[design, "hang-and-blip"]
        assert all(means(crashq, name, "availability")[design] < 0.2 for name in sets)


def test_failing_work_is_a_stop(crashq):
    scenario = system("20/s", {"calls": "db", "job-retry": {}}, duration="10s", dependencies={"db": {"service": "1ms"}},
                      **{"fault-sets": {"db-dies": [{"at": "1s", "kill": "dependency db", "restart": "2s"}]}})
    compare(crashq, scenario, "passive", "db-dies")
    assert 0.7 < means(crashq, "db-dies", "availability")["passive-sync"] <= 0.8
    assert means(crashq, "db-dies", "stop")["passive-sync"] >= 2 and shown(crashq)["passive-sync", "db-dies"].shade == UNDER_10S


@pytest.mark.parametrize("runs, decided", [(2, False), (10, True)])
def test_few_runs_prove_no_difference(crashq, runs, decided):
    text = compare(crashq, system("10/s", {"dedupe": {}}), "active,passive-sync", "machine-dies", runs=runs)
    assert [cells(crashq)["passive-sync", "machine-dies"][key]["worse_than"] for key in ("availability", "wait")] == [["active"] * decided] * 2
    assert decision(text)[0].startswith("To lose nothing, use active,"), "their ranges are far apart"


def test_the_terminal_has_the_cells_of_the_page_and_verbose_adds_the_designs(crashq):
    text = compare(crashq, system(), "passive-async,quorum", "producers-split")
    page = shown(crashq)
    for title, name in ("no failure", "none"), ("leader and producers are cut off", "producers-split"):
        assert re.search(rf"^{title} +{page['passive-async', name].words} +{page['quorum', name].words}\b", text, re.M)
    assert page["passive-async", "producers-split"].shade == HARM
    assert "replication: quorum" not in text and "replication: quorum" in crashq("report", "r", "--verbose").stdout


def test_measure_gives_the_table_of_another_measure(crashq):
    text = compare(crashq, system(), "active,quorum", "machine-dies", "--measure=availability,confirm.p99")
    assert "Longest wait" not in text and decision(text)[0].startswith("To lose nothing")
    availability, _ = re.findall(r"^leader's machine dies +(.*)", text, re.M)
    stored = [100 * points(crashq)[name, "machine-dies"]["scorecard"]["publish_availability"]["value"] for name in ("active", "quorum")]
    assert [float(number) for number in availability.split("%")[:2]] == pytest.approx(stored, abs=0.5) and stored[1] < 99
    assert availability in crashq("report", "r", "--measure=availability").stdout
    assert "Longest wait" in crashq("report", "r").stdout


def test_an_unknown_measure_is_rejected_before_anything_runs(crashq):
    options = "--replication=quorum", "--faults=machine-dies", "--measure=availabilty", "--out=r"
    assert "availability" in crashq("compare", crashq.write("s.yaml", system()), *options, status=2).stderr
    assert not (crashq.directory / "r").exists()


def test_notes_beyond_the_footer_move_to_verbose(crashq):
    compare(crashq, system(), "passive", "process-dies")
    result_edit(crashq, lambda result: result.update(mismatches=["One.", "Two.", "Three.", "Four."]))
    assert re.findall("^note +(.*)", crashq("report", "r").stdout, re.M) == ["One.", "Two. See --verbose for 2 more notes."]
    assert re.findall("^note +(.*)", crashq("report", "r", "--verbose").stdout, re.M)[:4] == ["One.", "Two.", "Three.", "Four."]


@pytest.mark.explains
def test_a_full_footer_keeps_the_setting_that_slows_a_design(crashq):
    compare(crashq, system("30/s", {"prefetch": 1}, duration="4s", drain={"for": "1m"}, network={"latency": "12ms"}, **{
        "fault-sets": {"crash": [{"at": "1s", "kill": "leader", "restart": "1s"}]}}), "passive,quorum", "crash")
    result_edit(crashq, lambda result: result.update(mismatches=["One.", "Two."]))
    assert "'prefetch'" in re.findall("^note +(.*)", crashq("report", "r").stdout, re.M)[0]


def test_the_page_states_the_window_of_a_row(crashq):
    compare(crashq, system(), "passive", "process-dies")
    result_edit(crashq, lambda result: [row.update(window={"from": 5, "until": 35}) for row in result["matrix"]["fault_sets"]])
    page = crashq("report", "r", "--as=html").stdout
    assert page.count("Measured from 5 s to 35 s.") == 2


def zones(crashq):
    cluster = {"nodes": 3, "zones": 3, "boot-time": "10s", "detector": {"timeout": "2s"}, "client-detector": {"timeout": "2s"}}
    sets = {"zone-dies": [{"at": "uniform(10s..15s)", "power-off": "zone a", "restart": "20s"}],
            "gc-pause": [{"at": "uniform(10s..15s)", "pause": "leader", "for": "3s"}]}
    scenario = system("10/s", {"count": 6, "service": "exponential(50ms)"}, cluster=cluster, expect={"lost": 0, "max-outage": "4s"},
                      network={"between-zones": "lognormal(median 1ms p99 5ms)"}, **{"fault-sets": sets})
    return compare(crashq, scenario, "passive-sync,quorum", "zone-dies,gc-pause", status=1)


def test_with_expectations_every_format_shows_each_verdict(crashq):
    text, page = zones(crashq), shown(crashq)
    assert [page["quorum", name].shade for name in ("none", "zone-dies", "gc-pause")] == [PASS, FAIL, PASS]
    stored = cells(crashq)["quorum", "zone-dies"]
    [failure] = [one for one in stored["expectations"] if not one["held"]]
    assert (stored["verdict"], failure["limit"], stored["worst_run"]["seed"]) == ("violated", 4, failure["seed"])
    got = re.fullmatch(r"FAIL max-outage (\S+) s > 4 s", page["quorum", "zone-dies"].remark)[1]
    assert float(got) == pytest.approx(failure["actual"], rel=0.05)
    assert re.search(r"^zone-dies +[\d.]+ FAIL +[\d.]+ FAIL", text, re.M) and "Quorum fails 'max-outage at most 4s' in 1 row." in text
    assert text.count(" PASS") == 4 and svg_text(crashq).count("FAIL") == 2
    junit = xml.fromstring(crashq("report", "r", "--as=junit").stdout)
    markdown = crashq("report", "r", "--as=markdown").stdout.replace("\\", "")
    for output in crashq("report", "r", "--verbose").stdout, markdown, svg_text(crashq, "--kind=matrix"):
        assert f"{got} s > 4 s" in output and output.count("PASS") >= 4
    assert junit.find(".//system-out").text.count(" PASS") == 4
    assert re.search("max-outage.*at most 4s", junit.find(".//testcase[@name='quorum with zone-dies']/failure").text)
    rows = [row for row in csv_rows(crashq("report", "r", "--as=csv").stdout) if row["configuration"].startswith("quorum")]
    assert all(None not in row and None not in row.values() for row in rows)
    assert [row["statistic"] for row in rows if row["row"] == "verdict"] == ["PASS", "FAIL", "PASS"]
    assert {row["statistic"]: float(row["value"]) for row in rows if row["row"] == "failed:" + failure["measure"]} == \
        pytest.approx({"actual": failure["actual"], "limit": 4})


def test_the_default_plot_shows_one_failure_beside_all_and_opens_the_report(crashq):
    compare(crashq, system(), "passive-async,quorum", "producers-split,machine-dies", runs=3)
    text, data = svg_text(crashq), (crashq.directory / "p.csv").read_text()
    assert "One failure: leader's machine dies" in text and "All failures: mean and range of 3 runs" in text
    assert shown(crashq)["passive-async", "producers-split"].words in text
    assert svg_text(crashq, "--kind=waits") == text != svg_text(crashq, "--kind=matrix")
    assert (crashq.directory / "p.csv").read_text() == data
    waits = {(row["variant"], row["faults"]): float(row["value"]) for row in csv_rows(data) if row["row"] == "wait"}
    assert waits == pytest.approx({name: cell["wait"]["estimate"]["value"] for name, cell in cells(crashq).items()})
    page = crashq("report", "r", "--as=html").stdout
    assert page.index('class="conclusion"') < page.index("<figure") < page.index("<table")
    assert b"One failure" in base64.b64decode(re.search(r'<img [^>]*?src="data:image/svg\+xml;base64,([^"]+)', page)[1])


def test_the_dots_of_the_plot_are_the_jobs_of_one_run(crashq):
    compare(crashq, system(), "active,quorum", "machine-dies", runs=3)
    example, dots = crashq.result("r")["matrix"]["example"], csv_rows((crashq.directory / "r/waits.csv").read_text())
    assert {dot["variant"] for dot in dots} == {"active", "quorum"}
    crashq("run", "r/scenario.yaml", "--only=quorum", "--set=faults=machine-dies", "--seed", example["seed"], "--out=alone")
    run = crashq.result("alone")
    own = [(float(dot["wait"]), float(dot["sent"])) for dot in dots if dot["variant"] == "quorum"]
    wait, sent = max(own)
    assert 0.8 < len(own) / run["jobs"]["count"] <= 1, "jobs that were sent together share a dot"
    assert wait == pytest.approx(run["system"]["longest_wait"], abs=0.5)
    assert example["begin"] - 0.1 < sent < example["begin"] + 1


def test_the_plot_takes_measures(crashq):
    zones(crashq)
    text = svg_text(crashq, "--measure", "outage.publish.longest,confirm.p99")
    rows = csv_rows((crashq.directory / "p.csv").read_text())
    assert {row["row"] for row in rows} == {"outage.publish.longest", "latency.confirm.p99"} and len(rows) == 2 * 6
    for row in rows[::2]:
        assert float(row["value"]) == pytest.approx(points(crashq)[row["variant"], row["faults"]]["scorecard"]["publish_outage"]["value"])
    assert f" {float(rows[-2]['value']):.1f} s " in text and "Longest wait" not in text
    assert "no cell has a value" in crashq("plot", "r", "-o", "p.svg", "--measure", "jobs.on_time", status=2).stderr


def test_the_shades_of_the_plot_differ_in_grey():
    script = (TOP / "plots/matrix.gp").read_text()
    fills = re.findall(r"#(\w\w)(\w\w)(\w\w)", re.search("^array fills.*", script, re.M)[0])
    grey = [sum(weight * int(part, 16) for weight, part in zip((0.299, 0.587, 0.114), fill)) for fill in fills]
    assert all(grey[shade] - grey[shade + 1] >= 12 for shade in range(HARM)) and grey[PASS] - grey[FAIL] > 100


def test_every_format_marks_an_untested_cell_and_a_design_that_the_broker_lacks(crashq):
    compare(crashq, system(expect={"lost": 0}), "active,quorum", "slow-follower")

    def mark(result):
        result["matrix"]["fault_sets"][1]["cells"][0]["tested"] = False
        result["generated"]["unsupported_by"] = {"active": "rabbitmq-4.2"}
    result_edit(crashq, mark)
    assert shown(crashq)["active", "slow-follower"] == Cell("not tested", "", UNSURE)
    reports = {form: crashq("report", "r", "--as", form).stdout for form in ("text", "markdown", "html", "latex", "junit", "csv")}
    assert "untested" in reports["csv"] and "unsupported_by,,rabbitmq-4.2," in reports.pop("csv")
    for output in *reports.values(), svg_text(crashq, "--kind=matrix"):
        assert re.search(r"not[~\s]tested", output) and "not in rabbitmq-4.2" in output
    for output in reports["text"], svg_text(crashq):
        assert "not tested" in output and "Active does not exist in rabbitmq-4.2." in output
    assert xml.fromstring(reports["junit"]).find(".//testcase[@name='active with slow-follower']/skipped") is not None


def pasted(crashq, command):
    empty = crashq.directory / "empty"
    empty.mkdir(exist_ok=True)
    path = f"{os.path.dirname(os.environ['CRASHQ'])}:{os.environ['PATH']}"
    subprocess.run(["sh", "-c", command], cwd=empty, env=os.environ | {"PATH": path}, capture_output=True)
    return crashq.result("empty/out/latest")


def test_the_command_of_each_cell_needs_only_the_page(crashq):
    compare(crashq, system("20/s", description="Costs $5 `now`.\nEND\n"), "active,passive-async", "producers-split,disks-replaced")
    page = crashq("report", "r", "--as=html").stdout
    commands = [html.unescape(code) for code in re.findall(r"<code>(crashq run - .*?)</code>", page, re.S)]
    assert len(commands) == 6 and "\\u000A" not in page
    for command, cell in zip(commands, cells(crashq).values()):
        alone, worst = pasted(crashq, command), cell["worst_run"]
        assert alone["seed"] == worst["seed"] and alone["scorecard"]["lost"]["value"] >= cell["lost"]["estimate"]["value"]
        assert scores(alone["scorecard"]) == pytest.approx([worst[key]["value"] for key in ("lost", "duplicated", "availability", "slowest")])


@pytest.mark.parametrize("path", ["c6186582/results/table", "0eb698f15/results/designs", pytest.param("0eb698f15/results/table", marks=pytest.mark.full_size)],
                         ids=["0.9", "0.10-seeds", "0.10"])
def test_a_stored_table_opens_in_the_new_layout(crashq, releases, path):
    """It has no waits and no guarantees, so its cells show the slowest job, and its decision promises nothing."""
    folder = releases / path
    page = shown(crashq, folder)
    for point in crashq.result(folder)["points"]:
        card, words = point["scorecard"], page[point["variant"], point["values"]["faults"]].words
        if card["lost"]["value"] > 0:
            assert int(words.removeprefix("lost ")) >= round(card["lost"]["value"])
        elif re.fullmatch(r"[\d.]+", words):
            assert float(words) >= 0.9 * card["success_max"]["value"] - 0.05
    text = crashq("report", folder).stdout
    assert 1 <= len(decision(text)) <= 3 and not re.search("loses? nothing", text)
    assert re.search(r"^explain +crashq run .* --seed \d+$", text, re.M)
    for output in text, *(crashq("report", folder, "--as", form).stdout for form in ("markdown", "html", "latex", "junit")):
        assert "failures that lost messages" in output and "Slowest job" in output and not re.search(r"\bnan\b|\(null\)", output)
    assert {"lost", "availability"} <= {row["row"] for row in csv_rows(crashq("report", folder, "--as=csv").stdout)}
    picture = svg_text(crashq, folder=folder)
    assert "slowest job" in picture and "One failure" not in picture and "Slowest job" in svg_text(crashq, "--kind=matrix", folder=folder)
