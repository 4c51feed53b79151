"""crashq check --replication says whether each design can harm a message and with which faults, and several queues are first checked alone."""
import re

import pytest

SHOP = {"duration": "2s", "cluster": {"nodes": 3, "detector": {"timeout": "100ms"}, "client-detector": {"timeout": "100ms"}}, "queues": {"orders": {}},
        "producers": {"web": {"queue": "orders", "rate": "10/s"}}, "check": {"faults": 1},
        "consumers": {"worker": {"queue": "orders", "prefetch": 1, "service": "exponential(20ms)", "dedupe": {}}}}


def table(crashq, designs, status=0, **keys):
    text = crashq("check", crashq.write("s.yaml", SHOP | keys), "--replication", designs, "--out", "table", "--force", status=status).stdout
    return text, {design["name"]: design for design in crashq.result("table")["designs"]}


def answers(text, row):
    """The answer of the first design, and its faults."""
    return re.search(rf"^  {row} +(.*)\n    with +(.*)", text, re.M).groups()


def test_each_counterexample_has_its_faults_and_replays_and_can_fail_an_expectation(crashq):
    text, designs = table(crashq, "passive-async", expect={"lost": 0}, status=1)
    lost = designs["passive-async"]["lost"]
    assert lost["fault_count"] == 1 and designs["passive-async"]["without-dedupe"]["fault_count"] == 1
    assert designs["passive-async"]["duplicated"]["outcome"] == "none" and "PASS" not in text
    assert "A message can be lost with passive-async." in text
    assert answers(text, "can lose a message") == ("yes", "1 kill") and answers(text, "can duplicate one") == ("no", "up to 1 fault")
    assert "with identical events" in crashq("replay", f"table/{lost['counterexample']}", status=1).stdout
    assert "is lost" in crashq(*re.search(r"next +crashq (.*)", text)[1].split(), status=(0, 1)).stdout
    page = crashq("report", "table", "--as", "html").stdout
    target = re.search(r'<td[^>]*><a href="#([^"]+)">yes', page)[1]
    assert re.search(rf'id="{target}"><h\d>How passive-async loses a message', page)


def test_a_harm_that_only_a_simulation_shows_is_a_yes(crashq):
    text, designs = table(crashq, "active")
    active = designs["active"]
    assert active["without-dedupe"]["fault_count"] == 0 and active["reordered"]["fault_count"] == 1
    assert active["lost"]["outcome"] == "none" and active["lost"]["covered"][-1]["faults"] == 1
    assert [(harm["failure"], harm["beyond_checker"]) for harm in active["lost"]["simulated"]] == [("disks-replaced", True)]
    assert answers(text, "can lose a message") == ("yes", "disks-replaced") and "No message was lost" not in text
    crashq(*re.search(r"simulate +crashq (.*)", text)[1].split(), "--runs=4", "--out=simulated")
    assert crashq.result("simulated")["matrix"]["fault_sets"][1]["cells"][0]["lost"]["hits"] > 0


@pytest.mark.full_size
def test_a_search_with_too_few_workers_does_not_contradict_the_simulation(crashq):
    """As in the file of `crashq init`, two workers can reorder messages. The search has only one."""
    workers = {"worker": {"queue": "orders", "count": 2, "service": "exponential(20ms)"}}
    text, designs = table(crashq, "passive-sync", check={"faults": 1, "messages": 2}, producers={"web": {"queue": "orders", "rate": "25/s"}}, consumers=workers)
    reordered = designs["passive-sync"]["reordered"]
    assert reordered["outcome"] == "none" and any(not harm["beyond_checker"] for harm in reordered["simulated"])
    answer, faults = answers(text, "can reorder one")
    assert answer == "yes" and faults in [harm["failure"].replace("none", "no fault") for harm in reordered["simulated"]] and "contradict" not in text


def test_it_never_passes_an_expectation_and_a_simulated_loss_fails_it(crashq):
    assert answers(table(crashq, "passive-sync", expect={"lost": 0}, check={"faults": 1, "messages": 1}, status=3)[0], "can lose a message")[0] == "no"
    assert answers(table(crashq, "none", expect={"lost": 0}, check={"faults": 1, "messages": 1}, status=1)[0], "can lose a message") == ("yes", "disks-replaced")


def test_a_cell_that_was_not_searched_is_no_none(crashq):
    text, designs = table(crashq, "quorum", check={"states": 10}, status=3)
    assert designs["quorum"]["lost"]["outcome"] == "untested" and re.search("can lose a message +not tested", text)


def test_a_queue_that_fails_alone_replaces_the_scenario(crashq):
    names = ["payments", "receipts", "audit"]
    queues = {name: {"replication": "passive-async" if name == "audit" else "quorum"} for name in names}
    crashq.write("s.yaml", {"duration": "1s", "cluster": {"nodes": 3}, "queues": queues, "expect": {"lost": 0},
                            "producers": {f"to-{name}": {"queue": name, "rate": "5/s"} for name in names},
                            "consumers": {f"from-{name}": {"queue": name} for name in names},
                            "faults": [{"at": "500ms", "kill": "leader of payments"}]})
    crashq("check", "s.yaml", status=1)
    assert crashq.result()["queue_alone"] == "audit" and crashq.result()["trace"]["fault_count"] == 1
    assert "with identical events" in crashq("replay", "out/latest", status=1).stdout


def test_a_queue_does_not_fail_alone_if_the_fsync_of_another_protects_it(crashq):
    crashq.write("s.yaml", {"duration": "1s", "cluster": {"nodes": 2}, "queues": {"a": {"fsync": "never"}, "b": {"replication": "passive"}},
                            "producers": {"p": {"queue": "a", "every": "300ms"}}, "check": {"messages": 1, "states": 20000}, "expect": {"lost": 0}})
    crashq("check", "s.yaml", status=(0, 3))
    crashq("check", "s.yaml", "--set", "queues.b.fsync=never", status=1)
