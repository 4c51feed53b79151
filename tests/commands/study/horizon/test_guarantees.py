"""Yearly estimates rely on the guarantees for jobs, and name the setting that takes a guarantee away."""
from pathlib import Path

import pytest

CASES = Path(__file__).parent / "cases"


def estimate(crashq, case, *settings, runs=2):
    """Returns the entry of result.json, and the printed text on one line."""
    sets = [word for setting in settings for word in ("--set", setting)]
    done = crashq("run", CASES / f"{case}.yaml", "--runs", runs, "--precision", "90%", *sets)
    return crashq.result()["estimates"][0], " ".join(done.stdout.split())


def test_a_shared_store_loses_nothing(crashq):
    entry, text = estimate(crashq, "shared-store", "expect.lost=0")
    assert entry["loss_promise"]["complete"]
    assert entry["loss_promise"]["prevented_by"] is None
    assert "chance of a loss none (guaranteed)" in text


def test_a_stage_loses_nothing_although_its_publisher_has_a_deadline(crashq):
    entry, _ = estimate(crashq, "shared-store", "queues.next={}", "consumers.last={queue: next}", "consumers.work.publish-to=next",
                        "consumers.work.publisher={deadline: 5s}")
    assert entry["loss_promise"]["complete"]


@pytest.mark.parametrize("settings, key", [
    (["consumers.work.ack=first"], "consumers.work.ack"),
    (["producers.api.confirms=false"], "producers.api.confirms"),
    (["queues.jobs.ttl=1h"], "queues.jobs.ttl"),
    (["queues.jobs={consumer-timeout: 2s, delivery-limit: 20}"], "consumers.work.dedupe.claim-timeout"),
    (["queues.jobs.fsync=never", "faults=[{failures: {mtbf: 30d, mttr: 10s, kind: power-off}}]"], "queues.jobs.fsync"),
], ids=lambda value: value if isinstance(value, str) else "")
def test_the_result_names_the_setting_that_permits_a_loss(crashq, settings, key):
    entry, _ = estimate(crashq, "shared-store", *settings)
    assert not entry["loss_promise"]["complete"]
    assert entry["loss_promise"]["prevented_by"] == key


def test_a_useless_bound_is_printed_as_unknown(crashq):
    entry, text = estimate(crashq, "shared-store", "queues.jobs.ttl=1h")
    assert entry["period"]["loss_chance"]["high"] > 0.5
    assert "chance of a loss unknown (queues.jobs.ttl)" in text


def test_a_bound_that_decides_an_expectation_is_printed(crashq):
    _, text = estimate(crashq, "shared-store", "queues.jobs.ttl=1h", "horizon=4d", "expect.loss-chance=99%")
    assert "unknown (queues" not in text


def test_cluster_with_an_early_acknowledgement_has_an_unknown_chance(crashq):
    _, text = estimate(crashq, "auto-ack-stage", runs=10)
    assert "chance of a loss unknown (consumers.resize.ack)" in text
    assert "at most 100 %" not in text


def test_cluster_that_was_all_down_has_an_estimate(crashq):
    entry, text = estimate(crashq, "all-down")
    assert 0.9999 < entry["period"]["availability"]["value"] < 1
    assert "at most 100 %" not in text
