"""`crashq test` aims faults at the steps of one job."""

import json
import os
from typing import Any

import pytest
from crashq_plugin import Crashq

SCENARIO = {"duration": "12s", "cluster": {"nodes": 1}, "queues": {"orders": {}}, "program": {"patience": "10s"},
            "producers": {"shop": {"queue": "orders", "every": "4s", "body": "secret order"}}}
PICKUP = ["dies-at-pickup", "stops-at-pickup", "reset-at-pickup"]


def worker(*habits: str) -> list[str]:
    return ["--", os.environ["SUBJECT"], "worker", *habits]


def run(crashq: Crashq, failures: str, *arguments: str, status: int) -> Any:
    crashq("test", crashq.write("shop.yaml", SCENARIO), "--only", failures, "--jobs", 1, "--out", "result", *arguments, status=status)
    return crashq.result("result")["test"]["failures"]


@pytest.mark.parametrize(("habit", "outcome"), [("careful", "held"), ("skips", "failed")])
def test_a_fault_at_pickup_hits_between_the_delivery_and_the_work(crashq: Crashq, habit: str, outcome: str) -> None:
    rows = run(crashq, ",".join(PICKUP), *worker("ledger", habit), status=int(outcome == "failed"))
    assert {row["name"]: row["outcome"] for row in rows} == dict.fromkeys(PICKUP, outcome)


def test_a_reset_at_pickup_spares_the_sender(crashq: Crashq) -> None:
    rows = run(crashq, "reset-at-pickup", "--set", "producers={}", *worker("ledger"), "--and", os.environ["SUBJECT"], "feeder", "crashes",
               status=0)
    assert rows[0]["outcome"] == "held"


def test_the_table_shows_the_steps_between_an_early_ack_and_the_work(crashq: Crashq) -> None:
    rows = run(crashq, "every-step", *worker("ledger", "hasty"), status=1)
    assert [(row["step"]["text"], row["step"]["outcome"]) for row in rows if row["step"]["fault"] == "kill"] == [
        ("<- the job (basic.deliver)", "redelivered"), ("-> basic.ack", "lost"), ("the job runs", "lost"), ("ledger: done", "ok")]
    assert [row["outcome"] for row in rows if row["step"]["fault"] == "disconnect"] == ["held"] * 4
    assert "secret order" not in json.dumps(rows)
    for row in rows[:6:3]:
        crashq("replay", f"result/{row['folder']}", *worker("ledger", "hasty"), status=int(row["outcome"] == "failed"))
    assert "missed its step" in crashq("replay", "result/step-2-kill", *worker("ledger"), status=3).stdout


def test_a_kill_after_the_ledger_line_comes_before_the_ack(crashq: Crashq) -> None:
    rows = run(crashq, "every-step", *worker("remembers"), status=1)
    assert [row["step"]["text"] for row in rows if row["step"]["fault"] == "kill" and row["outcome"] == "failed"] == ["ledger: done"]
