"""Opens the folder `cases` of the releases' archives, and tests that no command mixes the runs of two releases."""
# Requires: gnuplot
import csv
import json
import re
import shlex
import shutil

import pytest

DROPPED = "dropped the key"


@pytest.fixture
def stored(crashq, releases):
    def copy(path):
        shutil.copytree(releases / path, crashq.directory / "old")
        return crashq.directory / "old"
    return copy


def files_of(folder):
    return {file: file.read_bytes() for file in folder.rglob("*") if file.is_file()}


def assert_opens(crashq, folder):
    for form in ("text", "html", "markdown", "latex", "junit", "csv"):
        done = crashq("report", folder, "--as", form)
        assert done.stdout and not done.stderr
    crashq("plot", folder, "-o", "plot.svg")
    crashq("validate", f"{folder}/scenario.yaml")
    assert crashq("trace", folder, "--as", "csv").stdout.count("\n") > 1


def test_a_comparison_with_an_unknown_availability_opens(crashq, stored):
    stored("5a858b3/cases/unknown-availability")
    assert_opens(crashq, "old")


# ---- rate files of 0.7.0

UNITS = {"counts": "1/row", "uneven": "1/row", "times60": "1/min", "thousands": "1/s", "hours": "1/h", "title": "1/min", "clear": None}
OLD_CLIENTS = "--set=producers.web.retry.wait=before-attempt", "--set=consumers.worker.retry.wait=before-attempt"  # the default until 0.10.0


@pytest.mark.parametrize("name, unit", UNITS.items())
def test_a_rate_file_keeps_the_load_that_its_release_read(crashq, stored, name, unit):
    stored(f"7cddf656/cases/rates/{name}")
    assert_opens(crashq, "old")
    assert json.loads(crashq("replay", "old", "--json").stdout)["identical"]
    said = crashq("run", "old/scenario.yaml", "--out", "new").stderr
    assert re.findall("added 'rate-unit: (.*?)'", said) == ([unit] if unit else [])
    crashq("run", "new/scenario.yaml", *OLD_CLIENTS, "--out", "newer")
    assert crashq.result("newer")["fingerprint"] == crashq.result("old")["fingerprint"]


def test_uneven_counts_cover_the_shortest_interval(crashq, stored):
    (stored("7cddf656/cases/rates/counts") / "counts.csv").write_text("seconds,requests\n0,10\n0.5,10\n2,10\n4,10\n")
    said = crashq("validate", "old/scenario.yaml").stderr
    assert "added 'rate-unit: 1/500ms'" in said and "mean 20/s" in said


def test_a_reproducer_with_a_rate_file_needs_no_result(crashq, stored):
    (stored("7cddf656/cases/rates/times60") / "result.json").unlink()
    assert json.loads(crashq("replay", "old/repro.yaml", "--json").stdout)["identical"]


def test_each_variant_keeps_the_unit_of_its_own_file(crashq, stored):
    stored("7cddf656/cases/rates/variants")
    assert_opens(crashq, "old")
    crashq("compare", "old/scenario.yaml", "--runs", 2, "--out", "new")
    crashq("compare", "new/scenario.yaml", *OLD_CLIENTS, "--runs", 2, "--out", "newer")
    for variant in "abcd":
        assert crashq.result(f"newer/{variant}")["fingerprint"] == crashq.result(f"old/{variant}")["fingerprint"]


@pytest.mark.parametrize("name", ["sweep", "files"])
def test_each_point_of_a_sweep_keeps_its_load(crashq, stored, name):
    def attempted(folder):
        return re.findall(r",messages\.attempted,(\d+)", (crashq.directory / folder / "runs.csv").read_text())

    stored(f"7cddf656/cases/rates/{name}")
    assert_opens(crashq, "old")
    crashq("run", "old/scenario.yaml", "--out", "new")
    assert attempted("new") == attempted("old") != []


def test_a_shard_with_a_rate_file_merges(crashq, stored):
    stored("7cddf656/cases/rates/shard")
    crashq("merge", "old", "--out", "merged")
    assert crashq.result("merged")["runs"] == 2


def test_no_unit_is_guessed_for_any_other_file(crashq, stored):
    old = stored("7cddf656/cases/rates/counts")
    shutil.copy(old / "counts.csv", crashq.directory / "own.csv")
    assert "'rate-unit'" in crashq("validate", "old/scenario.yaml", "--set", "producers.web.rate=../own.csv", status=2).stderr
    (old / "result.json").unlink()
    assert "'rate-unit'" in crashq("validate", "old/scenario.yaml", status=2).stderr


# ---- keys that selected an earlier behaviour


@pytest.mark.parametrize("name", ["simulator", "newest", "profile", "profile-sweep", "simulator-sweep", "variants"])
def test_a_stored_revision_is_dropped_with_a_note(crashq, stored, name):
    stored(f"c6186582/cases/revisions/{name}")
    assert_opens(crashq, "old")
    command = ["compare", "--runs", 2] if name == "variants" else ["run"]
    assert DROPPED in crashq(*command, "old/scenario.yaml", "--out", "new", status=(0, 1)).stderr
    for reproducer in (crashq.directory / "new").rglob("repro.yaml"):
        assert "revision:" not in reproducer.read_text()


@pytest.mark.parametrize("command", ["replay", "trace"])
@pytest.mark.parametrize("name, key", [("simulator", "simulator-revision"), ("profile", "profile-revision")])
def test_a_reproducer_with_a_revision_says_so(crashq, stored, command, name, key):
    stored(f"c6186582/cases/revisions/{name}")
    assert crashq(command, "old", status=(0, 1)).stderr.count(f"{DROPPED} '{key}'") == 1


def test_the_note_claims_no_difference_for_identical_events(crashq, stored):
    stored("c6186582/cases/revisions/newest")
    done = crashq("replay", "old", "--json", status=(0, 1))
    assert json.loads(done.stdout)["identical"]
    assert DROPPED in done.stderr and "differ" not in done.stderr


def test_a_replay_keeps_the_defaults_of_its_reproducer_and_a_run_takes_todays(crashq, stored):
    def replayed():
        return json.loads(crashq("replay", "old", "--json").stdout)["replayed"]["fingerprint"]

    reproducer = stored("c6186582/cases/revisions/profile") / "repro.yaml"
    crashq("run", "old/scenario.yaml", "--out", "new")
    assert "tcp: simple" in reproducer.read_text()
    assert "tcp: linux" in (crashq.directory / "new/repro.yaml").read_text()
    before = replayed()
    reproducer.write_text(reproducer.read_text().replace("fsync: never", "fsync: each"))  # the profile's default
    assert replayed() != before


@pytest.mark.parametrize("setting", ["simulator-revision=1", "profile-revision=1"])
def test_a_revision_changes_no_event(crashq, stored, setting):
    stored("c6186582/cases/revisions/newest")
    crashq("run", "old/scenario.yaml", "--out", "plain")
    assert DROPPED in crashq("run", "plain/scenario.yaml", "--set", setting, "--out", "pinned").stderr
    assert crashq.result("pinned")["fingerprint"] == crashq.result("plain")["fingerprint"]


# ---- --resume


@pytest.mark.parametrize("release", ["005aa41", "f314e3b4", "c6186582"])
@pytest.mark.parametrize("folder, command", [("runs", "run loses.yaml"), ("compare", "compare variants.yaml"), ("hunt", "hunt loses.yaml"),
                                             ("swarm", "hunt loses.yaml --swarm")])
def test_resume_leaves_the_result_of_another_release_alone(crashq, releases, release, folder, command):
    results = releases / release / "results"
    folder = folder if (results / folder).exists() else "hunt"
    shutil.copytree(results / folder, crashq.directory / "old")
    before = files_of(crashq.directory / "old")
    verb, file, *options = command.split()
    said = crashq(verb, results / file, *options, "--runs", 3, "--out", "old", "--resume", status=2).stderr
    assert f"crashq {crashq.result('old')['crashq']} wrote old" in said
    assert files_of(crashq.directory / "old") == before


@pytest.mark.parametrize("folder, command", [
    ("tune", "tune variants.yaml --only sync --vary network.latency=5ms,1ms --minimize confirm.p50 --runs 6"),
    ("shard-1", "run loses.yaml --runs 2 --shard 1/2")])
def test_resume_names_the_release_of_a_tuning_or_a_shard(crashq, releases, stored, folder, command):
    stored(f"c6186582/results/{folder}")
    verb, file, *options = command.split()
    done = crashq(verb, releases / "c6186582/results" / file, *options, "--out", "old", "--resume", status=2)
    assert "crashq 0.9.0 wrote old" in done.stderr


def test_a_replaced_hunt_mentions_resume_only_if_that_would_work(crashq, stored):
    shutil.copy(stored("c6186582/results/hunt") / "scenario.yaml", crashq.directory)

    def offers_resume(*options):
        said = crashq("hunt", "scenario.yaml", *options, "--runs", 1, "--out", "old", "--force", status=(0, 1, 3)).stderr
        assert "replacing" in said
        return "--resume" in said

    assert not offers_resume()
    assert offers_resume()
    assert not offers_resume("--set", "network.latency=3ms")


# ---- results without a single run or a scorecard


@pytest.mark.parametrize("command", ["trace", "replay"])
@pytest.mark.parametrize("folder, kind", [("table", "a table of failures"), ("survey", "a survey")])
def test_the_advice_for_a_result_without_a_reproducer_works(crashq, stored, command, folder, kind):
    stored(f"c6186582/results/{folder}")
    said = crashq(command, "old", status=2).stderr
    assert f"old holds {kind}" in said
    crashq(*shlex.split(said.rpartition(": crashq ")[2]), "--out", "one", status=(0, 1, 3))
    assert crashq.result("one")["kind"] == "run" and crashq.result("one")["struck"]["in_runs"] == 1
    crashq(command, "one", status=(0, 1, 3))


def test_a_survey_is_not_told_that_every_tuning_has_a_csv_report(crashq, releases):
    results = releases / "c6186582/results"
    assert "'tune --vary'" in crashq("report", results / "survey", "-o", "survey.csv", status=2).stderr
    crashq("report", results / "tune", "-o", "tune.csv")


# ---- the tables of 0.10.0


def test_a_table_of_failures_keeps_each_cell_with_its_own_number_of_seeds(crashq, stored):
    stored("0eb698f15/results/designs")
    rows = csv.DictReader(crashq("report", "old", "--as", "csv").stdout.splitlines())
    lost = {row["configuration"]: (int(row["runs"]), round(float(row["value"]))) for row in rows if row["row"] == "lost"}
    assert len(lost) == 12
    assert lost["passive-async, faults = producers-split"] == (10, 51)
    assert lost["active, faults = machine-dies"] == (5, 0)
    assert lost["quorum, faults = producers-split"] == (3, 0)


def test_a_failed_gate_keeps_its_findings(crashq, stored):
    stored("0eb698f15/results/gate")
    text = crashq("report", "old").stdout
    assert re.search(r"^FAIL .*1 lost guarantee, 1 new loss and 1 worse cell", text, re.MULTILINE)
    assert "queues.orders.replication: quorum -> passive" in text
    assert "<failure" in crashq("report", "old", "--as", "junit").stdout


def test_a_check_of_all_designs_keeps_its_counterexamples(crashq, stored):
    stored("0eb698f15/results/check-designs")
    assert "A message can be lost with active and passive-async" in crashq("report", "old").stdout
    assert " is lost" in crashq("trace", "old/passive-async-lost").stdout
    assert json.loads(crashq("replay", "old/passive-async-lost", "--json", status=1).stdout)["reproduced"]
