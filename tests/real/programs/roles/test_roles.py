"""`crashq test` with the programs of this folder. real_roles installs their clients and servers."""

import contextlib
import json
import os
import pty
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from crashq_plugin import Crashq

FOLDER = Path(__file__).resolve().parent
CLIENTS, POSTGRES = os.environ["CLIENTS"], os.environ["POSTGRES"]
LEDGER = ["--ledger", r"want=sent (\S+)", "--ledger", r"done=got (\S+)"]
REDIS = [*LEDGER, "--broker", "redis", "--broker-dir", os.environ["VALKEY"]]
WITH_POSTGRES = [*LEDGER, "--broker", "postgres", "--broker-dir", POSTGRES]
AS_NOBODY = ["unshare", "--map-user=65534"]


@pytest.fixture(autouse=True)
def environment(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PYTHONPATH", CLIENTS)
    monkeypatch.setenv("PYTHONDONTWRITEBYTECODE", "1")
    monkeypatch.setenv("PATH", f"{Path(sys.executable).parent}:{os.environ['PATH']}")


def run(crashq: Crashq, failures: str, *arguments: str, status: int) -> Any:
    """The member `test` of the result, with the printed `output` and the `notes` on standard error."""
    done = crashq("test", "--only", failures, "--jobs", 1, "--out", "result", *arguments, status=status)
    return {**crashq.result("result")["test"], "output": done.stdout, "notes": done.stderr}


def commands(*each: list[str]) -> list[str]:
    return ["--", *[word for command in each for word in ["--and", *command]][1:]]


def python(name: str, role: str) -> list[str]:
    return ["python3", f"{FOLDER}/{name}.py", role]


def pair(name: str) -> list[str]:
    return commands(python(name, "work"), python(name, "send"))


def cursor(reader: str) -> list[str]:
    return commands(*[[f"{CLIENTS}/cursor", role] for role in (reader, "send", "send")])


def failed_cells(test: Any) -> set[tuple[str, str, str]]:
    return {(row["step"]["role"], row["step"]["text"], row["step"]["fault"]) for row in test["failures"] if row["outcome"] == "failed"}


def first_problem(test: Any) -> Any:
    return test["findings"][0]["problems"][0]


# ---- Kubernetes ----


def pod(crashq: Crashq, worker: dict[str, str], sender: str) -> str:
    roles = {"worker": {"manager": "kubernetes", **worker}, "sender": {"command": " ".join(python(sender, "send"))}}
    return str(crashq.write("pod.yaml", {"program": {"roles": roles}}))


@pytest.mark.parametrize(("keys", "assumed"), [({}, ["worker"]), ({"host-name": "stable"}, [])])
def test_a_pass_says_when_it_assumed_stable_host_names(crashq: Crashq, keys: dict[str, str], assumed: list[str]) -> None:
    test = run(crashq, "deployment", *REDIS, pod(crashq, {"command": " ".join(python("pod", "work")), **keys}, "pod"), status=0)
    assert test["assumed"] == {"stable_host_name": assumed, "signal_all": []}
    assert ("host-name: per-pod" in test["output"]) == bool(assumed)


def test_a_new_pod_strands_the_job_of_the_old_one(crashq: Crashq) -> None:
    scenario = pod(crashq, {"command": " ".join(python("pod", "work")), "host-name": "per-pod"}, "pod")
    test = run(crashq, "deployment,dies-at-work", *REDIS, scenario, status=1)
    assert [(row["name"], row["outcome"]) for row in test["failures"]] == [("dies-at-work", "held"), ("deployment", "failed"), ("deployment", "held")]
    wait = first_problem(test)["long_wait"]
    assert (wait["jobs"], wait["done"], wait["late"]) == (1, 0, None)
    assert wait["waited"] >= 65 * 60
    assert "new host name" in first_problem(test)["remedy"]


def test_an_init_process_does_not_signal_the_child_of_a_shell(crashq: Crashq) -> None:
    worker = {"command": f"{os.environ['TINI']}/bin/tini -- sh {FOLDER}/entry.sh"}
    accepted = "--set", "program.accept=[acknowledged_not_done]"
    test = run(crashq, "deployment", *REDIS, *accepted, pod(crashq, worker, "drain"), status=0)
    assert [(row["outcome"], row["accepted"], row["long_wait"]) for row in test["failures"]] == [("failed", True, None)]


def test_a_pass_with_signal_all_advises_the_real_init_process(crashq: Crashq) -> None:
    test = run(crashq, "deployment", *REDIS, pod(crashq, {"command": f"sh {FOLDER}/entry.sh", "signal": "all"}, "drain"), status=0)
    assert test["assumed"]["signal_all"] == ["worker"]
    assert "tini --" in test["output"]


# ---- frozen copies, empty brokers and lasting delays ----


@pytest.mark.parametrize(("worker", "findings"), [("bug", ["done_twice"]), ("fixed", [])])
def test_a_copy_that_freezes_beyond_its_lease_must_not_commit(crashq: Crashq, worker: str, findings: list[str]) -> None:
    program = commands(*[python("lease", role) for role in (worker, worker, "send")])
    test = run(crashq, "copy-freezes", *WITH_POSTGRES, "--ledger", r"once=paid (\S+)", *program, status=len(findings))
    assert [finding["key"] for finding in test["findings"]] == findings
    assert test["failures"][0]["scorecard"]["duplicated"] == 1


@pytest.mark.parametrize(("worker", "findings"), [("bug", ["slower_after_fault"]), ("fixed", []), ("poll", [])])
def test_a_worker_must_listen_again_unless_it_always_polls(crashq: Crashq, worker: str, findings: list[str]) -> None:
    test = run(crashq, "disconnect", *WITH_POSTGRES, *commands(python("listen", worker), python("listen", "send")), status=len(findings))
    assert [finding["key"] for finding in test["findings"]] == findings


@pytest.mark.parametrize("case", ["pod", "lease", "listen"])
def test_a_fixed_program_passes_all_standard_failures(crashq: Crashq, case: str) -> None:
    arguments = {
        "pod": [*REDIS, pod(crashq, {"command": " ".join(python("pod", "fixed")), "host-name": "per-pod"}, "pod")],
        "lease": [*WITH_POSTGRES, "--ledger", r"once=paid (\S+)", *commands(*[python("lease", role) for role in ("fixed", "fixed", "send")])],
        "listen": [*WITH_POSTGRES, *commands(python("listen", "fixed"), python("listen", "send"))],
    }[case]
    crashq("test", "--runs", 1, "--jobs", 1, "--out", "result", *arguments, status=0)
    held = {row["name"] for row in crashq.result("result")["test"]["failures"] if row["outcome"] == "held"}
    assert {"broker-empty", "disconnect", "deployment"} <= held and ("copy-freezes" in held) == (case == "lease")


def wipe(crashq: Crashq, *modes: str, status: int) -> Any:
    return run(crashq, "broker-empty", *REDIS, *commands(*[python("group", mode) for mode in modes]), status=status)


@pytest.mark.parametrize(("sender", "role"), [("send", "bug"), ("careful", "careful")])
def test_an_empty_broker_fails_a_program_that_never_works_again(crashq: Crashq, sender: str, role: str) -> None:
    test = wipe(crashq, "bug", sender, status=1)
    assert [finding["names"] for finding in test["findings"]] == [[f"queue_not_found of {role}"]]


@pytest.mark.parametrize("modes", [("fixed", "send"), ("fixed", "careful")], ids="-".join)
def test_an_empty_broker_passes_a_program_that_recovers(crashq: Crashq, modes: tuple[str, ...]) -> None:
    (row,) = wipe(crashq, *modes, status=0)["failures"]
    assert (row["outcome"], row["scorecard"]["lost"], row["skip_reason"]) == ("held", 0, None)


@pytest.mark.parametrize(("modes", "reason"), [(("create", "guest", "send"), "group.py create"), (("create", "guest", "careful"), "group.py create"),
                                               (("fixed", "quits"), "sender had ended")], ids=["setup", "setup-careful", "quits"])
def test_an_empty_broker_is_not_tested_if_a_process_has_ended_first(crashq: Crashq, modes: tuple[str, ...], reason: str) -> None:
    test = wipe(crashq, *modes, status=3)
    (row,) = test["failures"]
    assert row["outcome"] == "ended_first" and reason in row["skip_reason"]
    assert row["skip_reason"] in test["output"] and "Let it work" not in test["output"]


def test_a_pass_does_not_count_an_empty_broker_that_needs_a_setup_step(crashq: Crashq) -> None:
    worker = ["sh", "-c", f"{' '.join(python('group', 'create'))} && exec {' '.join(python('group', 'guest'))}"]
    test = run(crashq, "disconnect,broker-empty", *REDIS, *commands(worker, python("group", "send")), status=0)
    assert [row["outcome"] for row in test["failures"]] == ["held", "ended_first"]
    assert "in 1 run of" in " ".join(test["output"].split())


def test_an_empty_broker_needs_a_sender_that_goes_on(crashq: Crashq) -> None:
    done = crashq("test", "--only", "broker-empty", *REDIS, *commands(python("group", "fixed"), python("group", "few")), status=2)
    assert "keeps sending" in done.stderr


def test_the_progress_line_counts_the_reruns_of_a_finding(crashq: Crashq) -> None:
    screen, terminal = pty.openpty()
    command = [os.environ["CRASHQ"], "test", "--only", "broker-empty", *REDIS, *commands(python("group", "bug"), python("group", "send"))]
    shown = b""
    with subprocess.Popen(command, cwd=crashq.directory, stdout=subprocess.DEVNULL, stderr=terminal), contextlib.suppress(OSError):
        os.close(terminal)
        while chunk := os.read(screen, 4096):  # it fails once crashq has exited
            shown += chunk
    os.close(screen)
    assert len(set(re.findall(rb"rerun (\d+)", shown))) > 1


# ---- explanations ----


def test_a_consumer_can_return_before_the_broker_misses_it(crashq: Crashq) -> None:
    test = run(crashq, "pause", "--queues", "classic", "--", f"{CLIENTS}/dispatch", "bug", status=0)
    assert 30 < test["failures"][0]["back"] < 40


def test_a_deadlock_cannot_be_caught(crashq: Crashq) -> None:
    problem = first_problem(run(crashq, "disconnect", "--queues", "classic", "--", f"{CLIENTS}/dispatch", "bug", status=1))
    assert "deadlock" in problem["text"]
    assert "an error handler cannot help" in problem["remedy"]


def test_a_sender_that_had_its_response_is_not_blamed_for_a_skipped_row(crashq: Crashq) -> None:
    scenario = crashq.write("first.yaml", {"duration": "60s", "faults": [{"at": "9.5ms", "pause": "role send 2", "for": "3s"}]})
    test = run(crashq, "scenario", *WITH_POSTGRES, scenario, *cursor("bug"), status=1)
    assert (first_problem(test)["key"], first_problem(test)["mistake"]) == ("wanted_not_done", "skipped")
    assert test["broker"] == "PostgreSQL 18.6"


# ---- every role ----


def outbox(crashq: Crashq, relay: str) -> list[str]:
    """initdb would take most of each run, so it runs once. Virtual time makes its files the same in each test."""
    initdb = f"{POSTGRES}/bin/initdb", "-N", "-U", "app", "-A", "trust", "-c", "io_method=sync", "db"
    crashq("serve", "--virtual-time", "--set", "duration=1m", "--", *AS_NOBODY, *initdb)
    crashq.write("db.sh", f"exec {' '.join(AS_NOBODY)} {POSTGRES}/bin/postgres -D db -k ''")
    return [*LEDGER, *commands(["sh", "db.sh"], *[python("outbox", role) for role in ("shop", relay, "work")])]


def test_every_step_names_the_roles_that_it_left_out(crashq: Crashq) -> None:
    test = run(crashq, "every-step", *outbox(crashq, "early"), status=0)
    assert test["roles_without_steps"] == ["db", "shop", "early"]
    assert {row["step"]["fault"] for row in test["failures"]} == {"kill", "stop", "disconnect"}


def test_every_role_finds_the_relay_that_deletes_too_early(crashq: Crashq) -> None:
    test = run(crashq, "every-role", *outbox(crashq, "early"), status=1)
    assert ("early", "-> DELETE", "kill") in failed_cells(test)
    assert {role for role, _, _ in failed_cells(test)} == {"early"}
    assert test["roles_without_steps"] == ["db"]
    assert f"makes {len(test['failures'])} runs" in test["notes"]


def test_every_role_passes_the_fixed_relay(crashq: Crashq) -> None:
    test = run(crashq, "every-role", *outbox(crashq, "fixed"), status=0)
    assert {row["step"]["role"] for row in test["failures"]} == {"shop", "fixed", "work"}


def test_every_role_finds_the_row_that_commits_late(crashq: Crashq) -> None:
    test = run(crashq, "every-role", *WITH_POSTGRES, *cursor("bug"), status=1)
    assert {(text, fault) for _, text, fault in failed_cells(test)} == {("-> INSERT", "pause")}
    assert first_problem(test)["mistake"] == "skipped"
    steps = json.dumps([row["step"] for row in test["failures"]])
    assert all(verb in steps for verb in ("BEGIN", "COMMIT", "SELECT", "UPDATE"))
    assert "events" not in steps


def test_every_role_passes_the_fixed_reader(crashq: Crashq) -> None:
    test = run(crashq, "every-role", *WITH_POSTGRES, *cursor("fixed"), status=0)
    assert any(row["step"]["fault"] == "quiet" and row["outcome"] == "held" for row in test["failures"])


def test_every_role_finds_the_worker_that_needs_traffic(crashq: Crashq) -> None:
    test = run(crashq, "every-role", *REDIS, *pair("reclaim"), status=1)
    assert ("work", "the job runs", "quiet") in failed_cells(test)
    assert {fault for _, _, fault in failed_cells(test)} == {"quiet"}
    assert first_problem(test)["mistake"] == "needs traffic"
    crashq("replay", "result/finding-1", *pair("reclaim"), status=1)


def test_every_role_passes_a_worker_with_a_timer(crashq: Crashq) -> None:
    test = run(crashq, "every-role", *REDIS, *pair("sweep"), status=0)
    assert any(row["step"]["fault"] == "quiet" and row["outcome"] == "held" for row in test["failures"])


def test_every_role_loses_only_the_confirm_of_a_retry(crashq: Crashq) -> None:
    test = run(crashq, "every-role", "--", "node", f"{FOLDER}/retry.js", "bug", status=1)
    assert (None, "<- response (basic.ack)", "disconnect") in failed_cells(test)


def test_every_role_passes_the_mailer_that_remembers(crashq: Crashq) -> None:
    test = run(crashq, "every-role", "--", "node", f"{FOLDER}/retry.js", "fixed", status=0)
    assert "<- response (basic.ack)" in {row["step"]["text"] for row in test["failures"]}
