"""Reports of stored results, edited to have the cases that no release has recorded."""
import contextlib
import json
import shutil

import pytest

COMMITS = {"0.1.0": "0d22f1b", "0.3.0": "5a858b3", "0.4.0": "01b99c44", "0.5.0": "071decf3"}


@pytest.fixture
def edited(crashq, releases):
    @contextlib.contextmanager
    def edit(release, name):
        """Copies a stored result to the folder 'old', and yields its result.json for changes."""
        shutil.copytree(releases / COMMITS[release] / "results" / name, crashq.directory / "old")
        result = crashq.result("old")
        yield result
        crashq.write("old/result.json", json.dumps(result))
    return edit


def verdict_line(crashq):
    return crashq("report", "old").stdout.splitlines()[1]


def make_pass(entry):
    entry["verdict"] = "held"
    for expectation in entry.get("expectations", []):
        expectation["held"] = True


@pytest.mark.parametrize("release", COMMITS)
def test_a_pass_that_missed_losses_is_unsure(crashq, edited, release):
    with edited(release, "run") as run:
        make_pass(run)
    assert verdict_line(crashq) == "UNSURE  'messages.lost = 0' did not count these losses"


def test_a_pass_without_losses_stays(crashq, edited):
    with edited("0.5.0", "compare/sync"):
        pass
    assert verdict_line(crashq) == "PASS  messages.lost = 0"


def test_a_listed_gap_of_a_variant_makes_the_comparison_unsure(crashq, edited):
    with edited("0.5.0", "compare") as comparison:
        for entry in comparison, *comparison["variants"]:
            make_pass(entry)
        comparison["variants"][0]["not_covered"] = [{"expectation": "lost = 0", "harm": "later losses"}]
    assert verdict_line(crashq) == "UNSURE  async: 'lost = 0' did not count later losses"


@pytest.mark.parametrize("release", COMMITS)
def test_a_failed_variant_fails_its_comparison(crashq, edited, release):
    with edited(release, "compare") as comparison:
        comparison["verdict"] = "held"
    assert verdict_line(crashq) == "FAIL  async: messages.lost: 15 in seed 1, expected 0"


@pytest.mark.parametrize("sentence, reason", [
    ("FAILED lost = 0, got 15 (seed 1)", "messages.lost: 15, expected 0"),
    ("VIOLATED promised property durability (seed 1)", "the durability guarantee was violated")])
def test_the_sentence_of_a_point_becomes_its_reason(crashq, edited, sentence, reason):
    with edited("0.3.0", "sweep") as sweep:
        sweep["points"][0]["failure"] = sentence
    assert verdict_line(crashq) == "FAIL  network.latency = 1ms: " + reason


@pytest.mark.parametrize("counted", [{}, {"runs_with_harm": {"lost": 1}}], ids=["as stored", "resumed later"])
def test_a_hunt_keeps_its_seeds_with_a_loss(crashq, edited, counted):
    with edited("0.3.0", "hunt") as hunt:
        hunt["at_risk"] |= counted
    assert "lost in 2 of 2 seeds" in crashq("report", "old").stdout


@pytest.mark.parametrize("release", ["0.1.0", "0.3.0"])
def test_the_definition_of_an_outage_comes_from_the_reproducer(crashq, edited, release):
    with edited(release, "run"):
        pass
    said = " ".join(crashq("report", "old", "--as", "markdown").stdout.split())
    assert "windows (1 s)" in said and "share (99 %)" in said and "deadline (50 ms)" in said
