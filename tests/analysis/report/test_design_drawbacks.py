"""An ordinary comparison shows reordering, missing copies, bytes and a missing majority, and its advice works."""
# Requires: gnuplot
import csv
import re

import pytest

pytestmark = pytest.mark.explains

DESIGNS = {"active": {"queues.orders": {"replication": "active", "confirm-after": "majority"}}, "passive": {}}
POWER = [{"at": "2s", "power-off": "n1", "restart": "4s"}]


def system(faults, nodes=3, **more):
    return {"duration": "12s", "cluster": {"nodes": nodes, "detector": {"timeout": "500ms"}, "client-detector": {"timeout": "500ms"}},
            "network": {"latency": "1ms"}, "queues": {"orders": {"replication": "passive"}}, "faults": faults, "variants": DESIGNS,
            "producers": {"web": {"queue": "orders", "rate": "20/s"}}, "consumers": {"worker": {"queue": "orders", "dedupe": {}}}, **more}


def compare(crashq, scenario, *arguments, status=0):
    return crashq("compare", crashq.write("s.yaml", scenario), "--runs=3", "--force", *arguments, status=status)


def variant(crashq, name):
    return next(entry for entry in crashq.result()["variants"] if entry["name"] == name)


def has_row(text, name):
    return re.search(f"^  {name}  ", text, re.M) is not None


def test_missing_copies_and_bytes_agree_with_the_runs(crashq):
    text = compare(crashq, system(POWER)).stdout
    with open(crashq.directory / "out/latest/runs.csv") as file:
        rows = [row for row in csv.DictReader(file) if row["variant"] == "active"]
    missing, sent, attempted = ([float(row["value"]) for row in rows if row["measure"] == path]
                                for path in ("queues.orders.divergent_messages", "cost.bytes", "messages.attempted"))
    card = variant(crashq, "active")["scorecard"]
    assert card["divergent"]["value"] == pytest.approx(sum(missing) / 3) and min(missing) > 50
    assert card["bytes_per_message"]["value"] == pytest.approx(sum(a / b for a, b in zip(sent, attempted)) / 3)
    assert "divergent" not in variant(crashq, "passive")["scorecard"], "nothing measures it"
    assert has_row(text, "missing from a replica") and has_row(text, "bytes per message")


def test_missing_copies_add_up_over_the_active_queues(crashq):
    queues = {"a": {"replication": "active"}, "b": {"replication": "active"}, "c": {"replication": "quorum"}}
    scenario = system(POWER, queues=queues, variants={}, consumers={}, producers={f"p{name}": {"queue": name, "rate": "9/s"} for name in queues})
    crashq("run", crashq.write("s.yaml", scenario))
    parts = [crashq.result()["queues"][name]["divergent_messages"] for name in "ab"]
    assert crashq.result()["system"]["divergent_messages"] == sum(parts) and min(parts) > 0


def test_reordering_is_in_the_summary_and_the_table(crashq):
    split = [{"at": "2s", "partition": [["n1", "producer web"], ["n2", "n3", "consumer worker"]], "for": "5s"}]
    text = compare(crashq, system(split, consumers={"worker": {"queue": "orders", "prefetch": 1, "service": "25ms", "dedupe": {}}})).stdout
    assert variant(crashq, "active")["scorecard"]["reordered"]["value"] > 50
    assert re.search(r"^Active.* reordered \d+ messages", text, re.M) and has_row(text, "reordered")


def test_rows_without_a_difference_stay_hidden(crashq):
    text = compare(crashq, system(POWER, variants={"a": {}, "b": {"consumers.worker.prefetch": 7}})).stdout
    assert not any(has_row(text, name) for name in ("reordered", "missing from a replica", "bytes per message"))


@pytest.mark.parametrize("nodes, dead", [(2, 1), (3, 2), (4, 2)])
@pytest.mark.parametrize("queue", [{"replication": "passive"}, {"replication": "quorum"}, {"replication": "active", "confirm-after": "majority"}])
def test_a_missing_majority_is_named_and_the_advised_size_keeps_one(crashq, queue, nodes, dead):
    scenario = system([{"at": "1s", "kill": f"n{i + 1}"} for i in range(dead)], nodes, queues={"orders": queue}, variants={}, duration="6s")
    text = crashq("run", crashq.write("s.yaml", scenario)).stdout
    assert crashq.result()["summary"]["reasons"]["majority"] == {
        "replication": queue["replication"], "voters": nodes, "connected": nodes - dead, "permanent": True}
    assert "duration=" not in text
    crashq("run", "s.yaml", "--set", "cluster.nodes=" + re.search(r"It takes (\d+) ", text)[1])
    assert crashq.result()["scorecard"]["publish_stop"]["value"] < 2 and "majority" not in crashq.result()["summary"]["reasons"]


def test_no_size_is_advised_that_an_active_queue_cannot_have(crashq):
    scenario = system([{"at": "1s", "kill": ["n1", "n2", "n3"]}], 5, duration="6s")
    text = crashq("run", crashq.write("s.yaml", scenario), "--only=active").stdout
    assert "2 of 5 replicas" in text and "It takes 7" not in text


def test_a_pair_of_primary_and_backup_is_told_what_would_help(crashq):
    pair = system([{"at": "2s", "kill": "primary"}], 2, variants={"active": {"queues.orders.replication": "active"}, "passive": {}})
    text = compare(crashq, pair).stdout
    assert "because too many nodes were down or cut off to form a majority" in text and "split brain" in text and "duration=" not in text
    compare(crashq, pair, "--set=cluster.partition-handling=ignore")
    assert variant(crashq, "passive")["scorecard"]["publish_stop"]["value"] < 0.2


def test_a_majority_that_returns_after_the_run_still_needs_a_longer_run(crashq):
    text = compare(crashq, system([{"at": "2s", "kill": "n1", "restart": "1m"}], 2)).stdout
    assert not variant(crashq, "passive")["reasons"]["majority"]["permanent"] and "duration=" in text


@pytest.mark.parametrize("workers", [1, 2])
def test_the_default_dedupe_removes_the_copies(crashq, workers):
    scenario = system([], consumers={"worker": {"queue": "orders", "count": workers, "service": "20ms"}})
    compare(crashq, scenario, "--set", "consumers.worker.dedupe=false")
    assert variant(crashq, "active")["scorecard"]["duplicated"]["value"] > 0
    compare(crashq, scenario)
    assert variant(crashq, "active")["scorecard"]["duplicated"]["value"] == 0


def test_varied_lists_of_faults_get_short_names(crashq):
    lists = [[], [{"name": "power", **POWER[0]}], [{"at": "1s", "kill": "n1", "restart": "1s"}], [{"at": "1s", "kill": "n2", "restart": "1s"}]]
    text = compare(crashq, system([], duration="8s", vary={"faults": lists})).stdout
    points = crashq.result()["points"][:4]
    assert [point["labels"]["faults"] for point in points] == ["none", "power", "kill (1)", "kill (2)"]
    crashq("plot", "out/latest", "--kind=map", "-o", "map.svg")
    picture = (crashq.directory / "map.svg").read_text()
    assert "kill (2)" in text and "kill (2)" in picture and "restart" not in text + picture
    for value in "power", points[1]["values"]["faults"]:
        crashq("plot", "out/latest", "--where", f"faults={value}", "-o", "one.svg")
