"""crashq check --replication prints the fewest faults that harm a message, and several queues are first checked alone."""
import re

import pytest

SHOP = {"duration": "2s", "cluster": {"nodes": 3, "detector": {"timeout": "100ms"}, "client-detector": {"timeout": "100ms"}}, "queues": {"orders": {}},
        "producers": {"web": {"queue": "orders", "rate": "10/s"}}, "check": {"faults": 1},
        "consumers": {"worker": {"queue": "orders", "prefetch": 1, "service": "exponential(20ms)", "dedupe": {}}}}


def table(crashq, designs, status=0, **keys):
    text = crashq("check", crashq.write("s.yaml", SHOP | keys), "--replication", designs, "--out", "table", "--force", status=status).stdout
    return text, {design["name"]: design for design in crashq.result("table")["designs"]}


def test_each_counterexample_has_its_faults_and_replays_and_can_fail_an_expectation(crashq):
    text, designs = table(crashq, "passive-async", expect={"lost": 0}, status=1)
    lost = designs["passive-async"]["lost"]
    assert lost["fault_count"] == 1 and designs["passive-async"]["without-dedupe"]["fault_count"] == 1
    assert designs["passive-async"]["duplicated"]["outcome"] == "none" and "PASS" not in text
    assert "A message can be lost with passive-async." in text
    assert "with identical events" in crashq("replay", f"table/{lost['counterexample']}", status=1).stdout
    assert "is lost" in crashq(*re.search(r"next +crashq (.*)", text)[1].split(), status=(0, 1)).stdout
    page = crashq("report", "table", "--as", "html").stdout
    target = re.search(r'<td[^>]*><a href="#([^"]+)">1 ', page)[1]
    assert re.search(rf'id="{target}"><h\d>How passive-async loses a message', page)


def test_a_none_says_what_the_simulation_saw(crashq):
    text, designs = table(crashq, "active")
    active = designs["active"]
    assert active["without-dedupe"]["fault_count"] == 0 and active["reordered"]["fault_count"] == 1
    assert active["lost"]["outcome"] == "none" and active["lost"]["covered"][-1]["faults"] == 1
    assert [(harm["failure"], harm["beyond_checker"]) for harm in active["lost"]["simulated"]] == [("disks-replaced", True)]
    assert "none up to 1*" in text


@pytest.mark.full_size
def test_a_simulation_can_contradict_too_few_messages(crashq):
    text, designs = table(crashq, "active", check={"faults": 1, "messages": 2}, producers={"web": {"queue": "orders", "rate": "25/s"}})
    assert designs["active"]["reordered"]["outcome"] == "none" and "contradicts the table" in text


def test_it_never_passes_an_expectation(crashq):
    table(crashq, "none", expect={"lost": 0}, status=3)


def test_a_cell_that_was_not_searched_is_no_none(crashq):
    _, designs = table(crashq, "quorum", check={"states": 10}, status=3)
    assert designs["quorum"]["lost"]["outcome"] == "untested"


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
