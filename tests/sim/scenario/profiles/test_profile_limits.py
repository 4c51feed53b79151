"""crashq offers only the designs and settings that a profile's broker, version and type of queue have."""
# Requires: gnuplot
import csv
import io
import json
import pathlib

import pytest

CASES = pathlib.Path(__file__).parents[1] / "designs"
RABBITMQ = [CASES / "rabbitmq.yaml", "--runs=2", "--set=duration=10s", "--out=r"]


def test_rabbitmq_table_has_only_the_designs_of_its_version(crashq):
    done = crashq("compare", *RABBITMQ, "--replication=all", "--faults=process-dies")
    assert crashq.result("r")["matrix"]["variants"] == ["quorum"]
    assert "unsupported_by" not in crashq.result("r")["generated"]
    assert "active, passive-async, passive-sync" in done.stderr


@pytest.mark.parametrize("profile, designs", [
    ("rabbitmq-3.10", ["passive-sync", "quorum"]),
    ("rabbitmq-3.13", ["passive-sync", "quorum"]),
    ("rabbitmq-4.2", ["quorum", "none"]),
    ("rabbitmq-4.3", ["quorum", "none"]),
    ("nats-2.9", ["quorum", "none"]),
    ("nats-jetstream", ["quorum", "none"]),
    ("kafka", ["passive-async", "passive-sync"]),
    ("kafka-4", ["passive-async", "passive-sync"]),
    ("lavinmq", ["passive-sync", "none"]),
    ("none", ["active", "passive-async", "passive-sync", "quorum"]),
])
def test_all_means_the_designs_that_the_broker_has(crashq, profile, designs):
    crashq("compare", *RABBITMQ, "--replication=all", f"--set=profile={profile}")
    variants = crashq.result("r")["variants"]
    assert [one["name"] for one in variants] == designs
    assert not any("unsupported_by" in one for one in variants)


def test_a_table_records_the_named_designs_that_the_broker_lacks(crashq):
    crashq("compare", *RABBITMQ, "--replication=passive-async,passive-sync", "--faults=process-dies", "--set=profile=rabbitmq-3.13")
    assert crashq.result("r")["generated"]["unsupported_by"] == {"passive-async": "RabbitMQ 3.13.7"}
    assert {one["variant"] for one in crashq.result("r")["points"] if "unsupported_by" in one} == {"passive-async"}


@pytest.mark.parametrize("way", ["--replication=active,quorum", "--set=variants={active: {queues.q.replication: active}, quorum: {queues.q.replication: quorum}}"],
                         ids=["option", "variants"])
def test_a_comparison_marks_a_design_that_the_broker_lacks_in_every_format(crashq, way):
    mark = "RabbitMQ 4.2.5 does not have the replication design of active."
    assert mark in crashq("compare", *RABBITMQ, way).stdout
    assert [one.get("unsupported_by") for one in crashq.result("r")["variants"]] == ["RabbitMQ 4.2.5", None]
    for form in "text", "markdown", "html", "latex", "junit":
        assert mark in crashq("report", "r", "--as", form).stdout, form
    rows = csv.DictReader(io.StringIO(crashq("report", "r", "--as=csv").stdout))
    assert [(row["configuration"], row["statistic"]) for row in rows if row["row"] == "unsupported_by"] == [("active", "RabbitMQ 4.2.5")]
    crashq("plot", "r", "-o", "p.svg")
    assert "does not have the replication design" in (crashq.directory / "p.svg").read_text()


def test_a_sweep_and_a_run_mark_it_too(crashq):
    assert "does not have the replication design" in crashq("compare", *RABBITMQ, "--vary=queues.q.replication=passive,quorum").stdout
    assert [one.get("unsupported_by") for one in crashq.result("r")["points"]] == ["RabbitMQ 4.2.5", None]
    done = crashq("run", CASES / "rabbitmq.yaml", "--set=profile=lavinmq", "--set=queues.q.replication=passive-async")
    assert crashq.result()["unsupported_by"] == "LavinMQ 2.9.1" and "passive-async" in done.stdout


@pytest.mark.parametrize("file, sets, key, offered", [
    pytest.param("classic-poison", [], "delivery-limit", False, id="a classic queue has no delivery limit"),
    pytest.param("classic-poison", ["cluster.nodes=3", "queues.tasks={replication: quorum, delivery-limit: unlimited}"], "delivery-limit", True,
                 id="a quorum queue has one"),
    pytest.param("nats29", [], "fsync", False, id="NATS 2.9 has no sync_interval"),
    pytest.param("nats29", ["profile=nats-jetstream"], "fsync", True, id="later versions have it"),
    pytest.param("hang", ["queues.orders.consumer-timeout=2m"], "consumer-timeout", False, id="RabbitMQ checks the timeout once a minute"),
])
@pytest.mark.explains
def test_a_tested_fix_exists_in_this_version_and_type_of_queue(crashq, file, sets, key, offered):
    crashq("run", CASES / f"{file}.yaml", *(f"--set={one}" for one in sets), "--jobs=1", status=1)
    changes = (crashq.result()["summary"].get("fix") or {}).get("changes", [])
    assert any(change["key"].split(".")[-1] == key for change in changes) == offered, json.dumps(changes)


@pytest.mark.parametrize("profile, queue, axis, excluded", [
    ("rabbitmq-4.2", "{}", "delivery-limit=5,unlimited", "5"),
    ("rabbitmq-4.3", "{}", "consumer-timeout=2m,never", "2m"),
    ("rabbitmq-4.2", "{replication: quorum, replicas: 3}", "consumer-timeout=30s,2m", "30s"),
    ("nats-2.9", "{}", "fsync=each,background", "each"),
    ("nats-jetstream", "{replication: quorum}", "replicas=5,7", "7"),
    ("rabbitmq-3.13", "{replication: passive}", "confirm-after=primary,all", "primary"),
])
def test_tune_excludes_what_the_broker_lacks(crashq, profile, queue, axis, excluded):
    sets = [f"--set={one}" for one in (f"profile={profile}", "cluster.nodes=7", f"queues.q={queue}", "duration=5s")]
    crashq("tune", CASES / "rabbitmq.yaml", *sets, f"--vary=queues.q.{axis}", "--minimize=latency.confirm.p50", "--runs=6", "--jobs=1", status=(0, 3))
    assert [value for one in crashq.result()["candidates"] if one["excluded"] for value in one["values"].values()] == [excluded]
