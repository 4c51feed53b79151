"""Opens the folder `cases` of the releases' archives, and tests that no command mixes the runs of two releases."""
import json
import re
import shutil

import pytest

DROPPED = "no longer exists and is ignored"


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


@pytest.mark.parametrize("name, unit", UNITS.items())
def test_a_rate_file_keeps_the_load_that_its_release_read(crashq, stored, name, unit):
    stored(f"7cddf656/cases/rates/{name}")
    assert_opens(crashq, "old")
    assert json.loads(crashq("replay", "old", "--json").stdout)["identical"]
    said = crashq("run", "old/scenario.yaml", "--out", "new").stderr
    assert re.findall("added 'rate-unit: (.*?)'", said) == ([unit] if unit else [])
    crashq("run", "new/scenario.yaml", "--out", "newer")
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
    crashq("compare", "new/scenario.yaml", "--runs", 2, "--out", "newer")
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
    assert crashq(command, "old", status=(0, 1)).stderr.count(f"'{key}' {DROPPED}") == 1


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
    assert "version" in crashq(verb, results / file, *options, "--runs", 3, "--out", "old", "--resume", status=2).stderr
    assert files_of(crashq.directory / "old") == before
