"""A table of failures simulates only the windows that it needs, gives each cell ten seeds, and shows a provisional table meanwhile."""
import re

import pytest
from failure_table import ANY_VERDICT, on_terminal


def system(timeout="1s", rate="20/s", **more):
    return {"cluster": {"nodes": 3, "detector": {"timeout": timeout}, "client-detector": {"timeout": timeout}}, "queues": {"q": {}},
            "producers": {"web": {"queue": "q", "rate": rate}}, "consumers": {"w": {"queue": "q", "count": 2, "service": "10ms"}}, **more}


def command(crashq, scenario, designs, faults):
    return "compare", crashq.write("s.yaml", scenario), f"--replication={designs}", f"--faults={faults}"


def table(crashq, scenario, designs, faults, *options):
    text = crashq(*command(crashq, scenario, designs, faults), *options, status=ANY_VERDICT).stdout
    return text, {row["name"]: row for row in crashq.result()["matrix"]["fault_sets"]}


def runs(row):
    return [cell["runs"] for cell in row["cells"]]


def length(row):
    return row["window"]["until"] - row["window"]["from"]


# ---- windows ----


def test_only_a_failure_that_needs_a_detector_gets_the_long_window(crashq):
    rows = table(crashq, system("30s", "2/s"), "quorum", "process-dies,machine-dies,slow-network", "--runs=2")[1]
    assert [length(rows[name]) for name in ("none", "process-dies", "slow-network")] == [40] * 3
    assert length(rows["machine-dies"]) > 4 * 60


def test_a_short_window_is_long_enough_for_the_jobs(crashq):
    scenario = system("5m", "1/s", consumers={"w": {"queue": "q", "count": 40, "prefetch": 1, "service": "20s"}})
    rows = table(crashq, scenario, "quorum", "process-dies,machine-dies", "--runs=2")[1]
    assert length(rows["process-dies"]) == 4 * 5 * 20 < length(rows["machine-dies"])


@pytest.mark.parametrize("profile", ["kafka-4", "nats-jetstream", "lavinmq"])
def test_a_killed_leader_stays_down_until_it_is_replaced(crashq, profile):
    scenario = system(profile=profile, cluster={"nodes": 3}, rate="5/s")
    crashq("compare", crashq.write("s.yaml", scenario), "--replication=all", "--faults=process-dies", "--runs=3", "--out=r", status=ANY_VERDICT)
    design = crashq.result("r")["matrix"]["variants"][-1]
    crashq("run", "r/scenario.yaml", "--only", design, "--set=faults=process-dies", status=ANY_VERDICT)
    down_s = length(crashq.result("r")["matrix"]["fault_sets"][1]) / 4
    assert crashq.result()["failover"][0]["elected"] < down_s


def test_a_duration_on_the_command_line_lengthens_all_rows(crashq):
    rows = table(crashq, system(rate="2/s"), "quorum", "process-dies,machine-dies", "--runs=2", "--set=duration=5m")[1]
    assert [length(row) for row in rows.values()] == [300] * 3


def test_a_cell_that_runs_alone_shows_its_availability(crashq):
    rows = table(crashq, system(measures={"deadline": "1s"}), "quorum", "machine-dies", "--runs=2", "--out=out/latest")[1]
    text = crashq("run", "out/latest/scenario.yaml", "--only=quorum", "--set=faults=machine-dies", "--runs=2", "--out=alone").stdout
    shown = re.findall(r"([\d.]+)(?: ± [\d.]+)? %", re.search(r"^  availability .*", text, re.M)[0])
    assert min(map(float, shown)) == pytest.approx(100 * rows["machine-dies"]["cells"][0]["availability"]["estimate"]["value"], abs=1)


def test_needs_detector_is_true_or_false(crashq):
    scenario = system(**{"fault-sets": {"own": {"needs-detector": "maybe", "faults": [{"at": "1s", "kill": "n1"}]}}})
    assert "'needs-detector' is true or false" in crashq(*command(crashq, scenario, "quorum", "own"), status=2).stderr


# ---- seeds ----


def test_every_cell_has_ten_runs(crashq):
    text, rows = table(crashq, system(rate="5/s", expect={"max-outage": "5m"}), "passive-async,active", "machine-dies,slow-follower")
    assert [runs(row) for row in rows.values()] == [[10, 10]] * 3 and "10 runs of each cell" in text
    assert all(cell["wait"]["estimate"]["count"] == 10 for row in rows.values() for cell in row["cells"])


def test_runs_gives_every_cell_that_many(crashq):
    assert all(runs(row) == [4, 4] for row in table(crashq, system(), "active,quorum", "machine-dies", "--runs=4")[1].values())


def test_the_result_does_not_depend_on_jobs_or_shards(crashq):
    words = *command(crashq, system(rate="5/s"), "passive-async,active", "machine-dies"), "--runs=5"
    crashq(*words, "--jobs=1", "--out=one")
    crashq(*words, "--jobs=5", "--out=five")
    for shard in 1, 2:
        crashq(*words, f"--shard={shard}/2", f"--out=shard{shard}")
    crashq("merge", "shard1", "shard2", "--out=merged")
    for name in "result.json", "runs.csv", "histograms.csv", "waits.csv", ".crashq-seeds-done":
        assert len({(crashq.directory / folder / name).read_bytes() for folder in ("one", "five", "merged")}) == 1, name


# ---- finished runs ----


def test_more_runs_cost_only_the_new_ones(crashq):
    words = command(crashq, system(), "active,quorum", "machine-dies")
    crashq(*words, "--runs=3", "--out=r")
    assert "resuming after 12 finished runs" in crashq(*words, "--runs=5", "--out=r", "--resume").stderr
    crashq(*words, "--runs=5", "--out=whole")
    assert (crashq.directory / "r/result.json").read_bytes() == (crashq.directory / "whole/result.json").read_bytes()


def test_finished_runs_are_found_without_out(crashq):
    words = command(crashq, system(), "active,quorum", "machine-dies")
    crashq(*words, "--runs=3")
    assert "reusing the finished runs of 1 earlier result" in crashq(*words, "--runs=5", "--resume").stderr
    assert "reusing" not in crashq(*command(crashq, system(rate="21/s"), "active,quorum", "machine-dies"), "--runs=6", "--resume").stderr


# ---- the provisional table ----


@pytest.mark.parametrize("rows", [10, pytest.param(50, marks=pytest.mark.full_size)])
def test_a_terminal_shows_a_provisional_table_and_replaces_it(crashq, rows):
    words = command(crashq, system(), "passive-async,active", "machine-dies")
    status, output = on_terminal(crashq, words, rows)
    drawn = re.findall(r"\033\[\?7l(PROVISIONAL.*?)\033\[\?7h.*?\033\[(\d+)A\033\[J", output, re.S)
    assert status == 0 and len(drawn) == output.count("PROVISIONAL") > 0
    assert drawn[0][0].startswith("PROVISIONAL after 1 run of each cell: it can miss a loss.") and "\nno failure " in drawn[0][0]
    assert all(text.count("\n") == int(erased) < rows for text, erased in drawn)
    shown = crashq.result()
    assert "PROVISIONAL" not in crashq(*words).stdout and crashq.result() == shown


def test_a_resumed_table_shows_more_than_its_first_seed(crashq):
    words = command(crashq, system(), "passive-async,active", "machine-dies")
    crashq(*words, "--runs=7")
    assert "PROVISIONAL after 7 runs" in on_terminal(crashq, (*words, "--runs=8", "--resume"))[1]


def test_ctrl_c_keeps_the_provisional_table(crashq):
    status, output = on_terminal(crashq, (*command(crashq, system(), "passive-async,active", "machine-dies"), "--runs=100000"), interrupts=True)
    result = crashq.result()
    assert status == 130 and 1 <= result["runs"] < result["asked"]
    assert "UNSURE  this table is provisional, and can miss a loss" in output and f"crashq ended after {result['runs']} of 100000 runs" in output
    assert all(runs(row) == [result["runs"]] * 2 for row in result["matrix"]["fault_sets"])
