"""Each cell of a table of failures shows its loss, availability, latency and verdict, and no harmful cell looks harmless."""
# Requires: gnuplot
import collections
import csv
import html
import io
import json
import os
import pathlib
import random
import re
import subprocess
import xml.etree.ElementTree as xml

import pytest

FULL, UNDER_100, UNDER_99, UNDER_90, UNDER_50, LOSS, UNSURE, PASS, FAIL = range(9)
FAST = {"nodes": 3, "detector": {"timeout": "1s"}, "client-detector": {"timeout": "1s"}}
Cell = collections.namedtuple("Cell", "numbers remark shade")


def system(rate="5/s", worker=None, **more):
    return {"duration": "40s", "cluster": FAST, "queues": {"q": {}}, "producers": {"web": {"queue": "q", "rate": rate}},
            "consumers": {"w": {"queue": "q", **(worker or {})}}, **more}


def compare(crashq, scenario, designs, faults, runs=2, status=0):
    options = f"--replication={designs}", f"--faults={faults}", f"--runs={runs}", "--out=r"
    return crashq("compare", crashq.write("s.yaml", scenario), *options, status=status).stdout


def shown(crashq, folder="r"):
    """The cells of the page, by design and fault set."""
    page, matrix = crashq("report", folder, "--as=html").stdout, crashq.result(folder)["matrix"]
    found = re.findall(r'<td class="t tone-(\d)"><button[^>]*>(.*?)(?: <small>(.*?)</small>)?</button>', page)
    names = [(variant, row["name"]) for row in matrix["fault_sets"] for variant in matrix["variants"]]
    assert len(found) == len(names)
    plain = lambda text: html.unescape(re.sub("<[^>]*>", "", text))
    return {name: Cell(plain(numbers).split(), plain(remark), int(shade)) for name, (shade, numbers, remark) in zip(names, found)}


def points(crashq):
    return {(point["variant"], point["values"]["faults"]): point for point in crashq.result("r")["points"]}


def amount(text):
    """The value of a number such as "≥0.36s" or "99.7%"."""
    digits, unit = re.fullmatch(r"[≥≤]?([\d.]+|-)(|%|ms|s|min|h)", text).groups()
    return 0 if digits == "-" else float(digits) * {"": 1, "%": 0.01, "ms": 0.001, "s": 1, "min": 60, "h": 3600}[unit]


def scores(scorecard):
    delivery = scorecard.get("work_availability", scorecard["delivery_availability"])["value"]
    return [scorecard["lost"]["value"], scorecard["duplicated"]["value"], min(scorecard["publish_availability"]["value"], delivery),
            scorecard["success_max"]["value"]]


def assert_shows(cell, scorecard):
    for text, value in zip(cell.numbers, scores(scorecard), strict=True):
        assert text[0] in "≥≤?" or amount(text) == pytest.approx(value, rel=0.05), cell


def svg_text(crashq, *options):
    crashq("plot", "r", "-o", "p.svg", "--data", *options)
    return " ".join(" ".join(xml.parse(crashq.directory / "p.svg").getroot().itertext()).split())


def csv_rows(text):
    return list(csv.DictReader(io.StringIO(text)))


def result_edit(crashq, change):
    result = crashq.result("r")
    change(result)
    crashq.write("r/result.json", json.dumps(result))


def test_the_outage_decides_the_colour_and_duplicates_do_not(crashq):
    payments = system("40/s", {"count": 6, "prefetch": 2, "service": "exponential(80ms)"}, duration="60s", cluster={"nodes": 3},
                      measures={"deadline": "2s"}, network={"latency": "1ms"})
    compare(crashq, payments, "active,passive-sync", "process-dies,producers-split")
    cells = shown(crashq)
    brief, long, active = cells["passive-sync", "process-dies"], cells["passive-sync", "producers-split"], cells["active", "producers-split"]
    assert amount(brief.numbers[1]) > 1 and amount(long.numbers[1]) > 1
    assert brief.shade == UNDER_100 and UNDER_90 <= long.shade < LOSS and UNDER_90 <= active.shade < LOSS
    assert amount(long.numbers[3]) > 20 and amount(active.numbers[3]) > 20


def test_slow_and_stalled_workers_are_an_outage(crashq):
    hang = {"at": "5s", "stall": "consumer w", "for": "100s"}
    sets = {"hang": {"faults": [hang]}, "hang-and-blip": {"faults": [hang, {"at": "110s", "delay": "1ms", "for": "1s"}]},
            "slow-workers": [{"at": "5s", "slow-cpu": "consumer w", "factor": 100, "for": "100s"}]}
    stall = system(worker={"service": "10ms"}, duration="120s", cluster={"nodes": 3}, **{"fault-sets": sets})
    assert "no impact" not in compare(crashq, stall, "passive,quorum", ",".join(sets))
    cells = shown(crashq)
    for design in "passive-sync", "quorum":
        assert [cells[design, name].shade for name in ("none", *sets)] == [FULL, UNDER_50, UNDER_50, UNDER_50]
        assert cells[design, "hang"] == cells[design, "hang-and-blip"]
        assert all(amount(cells[design, name].numbers[2]) < 0.2 for name in sets)


def test_failing_work_counts_against_availability(crashq):
    scenario = system("20/s", {"calls": "db", "job-retry": {}}, duration="10s", dependencies={"db": {"service": "1ms"}},
                      **{"fault-sets": {"db-dies": [{"at": "1s", "kill": "dependency db", "restart": "2s"}]}})
    compare(crashq, scenario, "passive", "db-dies")
    assert 0.7 < amount(shown(crashq)["passive-sync", "db-dies"].numbers[2]) <= 0.8


@pytest.mark.parametrize("runs, decided", [(2, False), (10, True)])
def test_few_runs_rank_nothing(crashq, runs, decided):
    text = compare(crashq, system("10/s", {"dedupe": {}}), "active,passive-async", "machine-dies", runs)
    row = crashq.result("r")["matrix"]["fault_sets"][1]
    assert row["cells"][1]["availability"]["worse_than"] == ["active"] * decided and " in none" not in text
    assert bool(re.search("too few to rank .*the availability in 1 failure", text)) != decided
    assert bool(re.search("^Active .*had the best availability in 1 failure", text, re.M)) == decided
    assert bool(re.search(r"^Passive-async .*was less available in 1 failure \(\d+ % with machine-dies\)", text, re.M)) == decided


@pytest.mark.explains
def test_the_table_fits_120_columns_and_has_a_short_footer(crashq):
    shop = pathlib.Path(__file__).parents[4] / "scenarios/start-here/shop.yaml"
    text = crashq("compare", shop, "--replication=all", "--faults=standard", "--runs=2", "--out=r").stdout
    table, footer = text[text.index("\nfailure"):].split("\nMeans")
    assert table.count("\nfailure") == 1 and max(map(len, table.splitlines())) <= 120
    assert len([line for line in footer.splitlines() if line and line.split()[0] not in ("explain", "next", "written")]) <= 4
    assert re.search(r"^At worst, .*reordered: active \d+.*; missing from a replica: active \d+\.$", footer, re.M)
    for (design, name), cell in shown(crashq).items():
        line = re.search(f"^{'no fault' if name == 'none' else name}[* ].*", table, re.M)[0]
        assert line.split("|")[1 + crashq.result("r")["matrix"]["variants"].index(design)].split() == cell.numbers
    assert "replication: active" in crashq("report", "r", "--verbose").stdout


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
    assert "Rows are measured for 30 s." in page and page.count("Measured from 5 s to 35 s.") == 2


def zones(crashq):
    cluster = {"nodes": 3, "zones": 3, "boot-time": "10s", "detector": {"timeout": "2s"}, "client-detector": {"timeout": "2s"}}
    sets = {"zone-dies": [{"at": "uniform(10s..15s)", "power-off": "zone a", "restart": "20s"}],
            "gc-pause": [{"at": "uniform(10s..15s)", "pause": "leader", "for": "3s"}]}
    scenario = system("10/s", {"count": 6, "service": "exponential(50ms)"}, cluster=cluster, expect={"lost": 0, "max-outage": "4s"},
                      network={"between-zones": "lognormal(median 1ms p99 5ms)"}, **{"fault-sets": sets})
    return compare(crashq, scenario, "passive-sync,quorum", "zone-dies,gc-pause", status=1)


def test_with_expectations_every_format_shows_each_verdict(crashq):
    text, cells = zones(crashq), shown(crashq)
    assert [cells["quorum", name].shade for name in ("none", "zone-dies", "gc-pause")] == [PASS, FAIL, PASS]
    stored = crashq.result("r")["matrix"]["fault_sets"][1]["cells"][1]
    [failure] = [one for one in stored["expectations"] if not one["held"]]
    assert (stored["verdict"], failure["limit"], stored["worst_run"]["seed"]) == ("violated", 4, failure["seed"])
    got = re.fullmatch(r"FAIL max-outage (\S+) > 4s", cells["quorum", "zone-dies"].remark)[1]
    assert amount(got) == pytest.approx(failure["actual"], rel=0.05)
    junit = xml.fromstring(crashq("report", "r", "--as=junit").stdout)
    markdown = crashq("report", "r", "--as=markdown").stdout.replace("\\", "")
    for output in text, markdown, junit.find(".//system-out").text, svg_text(crashq):
        assert f"{got} > 4s" in output and output.count("PASS") >= 4
    assert re.search("max-outage.*at most 4s", junit.find(".//testcase[@name='quorum with zone-dies']/failure").text)
    rows = [row for row in csv_rows(crashq("report", "r", "--as=csv").stdout) if row["configuration"].startswith("quorum")]
    assert all(None not in row and None not in row.values() for row in rows)
    assert [row["statistic"] for row in rows if row["row"] == "verdict"] == ["PASS", "FAIL", "PASS"]
    assert {row["statistic"]: float(row["value"]) for row in rows if row["row"] == "failed:" + failure["measure"]} == \
        pytest.approx({"actual": failure["actual"], "limit": 4})


def test_the_plot_takes_measures(crashq):
    zones(crashq)
    text = svg_text(crashq, "--measure", "outage.publish.longest,confirm.p99")
    rows = csv_rows((crashq.directory / "p.csv").read_text())
    assert {row["row"] for row in rows} == {"outage.publish.longest", "latency.confirm.p99"} and len(rows) == 2 * 6
    for row in rows[::2]:
        assert float(row["value"]) == pytest.approx(points(crashq)[row["variant"], row["faults"]]["scorecard"]["publish_outage"]["value"])
    assert f" {float(rows[-2]['value']):.1f}s " in text and "slowest" not in text
    assert "no cell has a value" in crashq("plot", "r", "-o", "p.svg", "--measure", "jobs.on_time", status=2).stderr


def test_the_shades_of_the_plot_differ_in_grey():
    script = (pathlib.Path(__file__).parents[4] / "plots/matrix.gp").read_text()
    fills = re.findall(r"#(\w\w)(\w\w)(\w\w)", re.search("^array fills.*", script, re.M)[0])
    grey = [sum(weight * int(part, 16) for weight, part in zip((0.299, 0.587, 0.114), fill)) for fill in fills]
    assert all(grey[shade] - grey[shade + 1] >= 12 for shade in range(LOSS)) and grey[PASS] - grey[FAIL] > 100


def test_every_format_marks_an_untested_cell_and_a_design_that_the_broker_lacks(crashq):
    compare(crashq, system(expect={"lost": 0}), "active,quorum", "slow-follower")

    def mark(result):
        result["matrix"]["fault_sets"][1]["cells"][0]["tested"] = False
        result["generated"]["unsupported_by"] = {"active": "rabbitmq-4.2"}
    result_edit(crashq, mark)
    assert shown(crashq)["active", "slow-follower"] == Cell(["not", "tested"], "", UNSURE)
    reports = {form: crashq("report", "r", "--as", form).stdout for form in ("text", "markdown", "html", "latex", "junit", "csv")}
    assert "untested" in reports["csv"] and "unsupported_by,,rabbitmq-4.2," in reports.pop("csv")
    assert all("not tested" in output and "not in rabbitmq-4.2" in output for output in [*reports.values(), svg_text(crashq)])
    assert re.search("^Active.* does not exist in rabbitmq-4.2", reports["text"], re.M)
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
    cells = [cell for row in crashq.result("r")["matrix"]["fault_sets"] for cell in row["cells"]]
    assert len(commands) == 6 and "\\u000A" not in page
    for command, cell in zip(commands, cells):
        alone, worst = pasted(crashq, command), cell["worst_run"]
        assert alone["seed"] == worst["seed"] and alone["scorecard"]["lost"]["value"] >= cell["lost"]["estimate"]["value"]
        assert scores(alone["scorecard"]) == pytest.approx([worst[key]["value"] for key in ("lost", "duplicated", "availability", "slowest")])


def test_a_stored_table_opens_in_the_same_layout(crashq, releases):
    tables = list(releases.glob("*/results/table"))
    assert tables
    for folder in tables:
        cells = shown(crashq, folder)
        for point in crashq.result(folder)["points"]:
            assert_shows(cells[point["variant"], point["values"]["faults"]], point["scorecard"])
        assert re.search(r"^explain +crashq run .* --seed \d+$", crashq("report", folder).stdout, re.M)


def random_system(rng, has_deadline):
    job_s, workers, timeout = 10 ** rng.uniform(-3, 0), rng.randint(1, 4), f"{int(10 ** rng.uniform(2.5, 3.3))}ms"
    service = rng.choice(["{}us", "exponential({}us)"]).format(int(job_s * 1e6))
    cluster = {"nodes": rng.choice([3, 3, 5]), "detector": {"timeout": timeout}, "client-detector": {"timeout": timeout}}
    return system(f"{min(rng.uniform(0.1, 0.7) * workers / job_s, 6):.3f}/s", {"count": workers, "prefetch": rng.choice([1, 10]), "service": service},
                  duration=f"{rng.randint(5, 60)}s", cluster=cluster, network={"latency": rng.choice(["200us", "1ms", "10ms"])},
                  **{"measures": {"deadline": f"{int(max(job_s * 10, 0.5) * 1000)}ms"}} if has_deadline else {})


@pytest.mark.parametrize("seed", range(20 if os.environ.get("FULL_SIZE") else 2))
def test_a_harmful_cell_looks_worse_than_its_row_without_faults(crashq, seed):
    rng = random.Random(seed)
    compare(crashq, random_system(rng, has_deadline=seed % 2 == 0), "all", "standard", status=(0, 3))
    cells, harmful = shown(crashq), 0
    for (design, name), point in points(crashq).items():
        cell, calm, card = cells[design, name], cells[design, "none"], point["scorecard"]
        outage = max(card[key]["value"] for key in ("publish_outage", "delivery_outage", "work_outage") if key in card)
        if name == "none" or not (card["lost"]["value"] > 0 or outage > 1):
            continue
        harmful += 1
        assert_shows(cell, card)
        assert cell.shade > calm.shade or cell.shade == calm.shade != FULL, (design, name)
        assert amount(cell.numbers[0]) > amount(calm.numbers[0]) or amount(cell.numbers[2]) < amount(calm.numbers[2]), (design, name)
    assert harmful >= 4
    for design, name in rng.sample([key for key, cell in cells.items() if len(cell.numbers) == 4], 3):
        crashq("run", "r/scenario.yaml", "--only", design, "--set", f"faults={name}", "--runs=2", status=(0, 3))
        assert_shows(cells[design, name], crashq.result()["scorecard"])
