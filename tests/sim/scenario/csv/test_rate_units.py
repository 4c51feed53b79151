"""The files in rates/ mean 20 messages a second, except late-start.csv."""
import csv
import json
import pathlib
import shutil

import pytest

SHORT = ("--set", "duration=3s")


@pytest.fixture(autouse=True)
def files(crashq):
    shutil.copytree(pathlib.Path(__file__).parent / "rates", crashq.directory, dirs_exist_ok=True)


def fingerprint(crashq, *settings):
    crashq("run", "load.yaml", *SHORT, *(f"--set=producers.p.{setting}" for setting in settings))
    return crashq.result()["fingerprint"]


@pytest.mark.parametrize("name", ["label", "rule", "us-date"])
def test_a_clear_file_runs_as_the_control(crashq, name):
    assert fingerprint(crashq, f"rate={name}.csv") == fingerprint(crashq)


@pytest.mark.parametrize("name, unit", [("thousands", "1000/s"), ("times60", "1/min"), ("counts", "1/row")])
def test_an_unclear_file_needs_a_unit(crashq, name, unit):
    error = crashq("validate", "load.yaml", "--set", f"producers.p.rate={name}.csv", status=2).stderr
    assert f"'{name}.csv', line 1" in error and "'rate-unit'" in error and unit in error
    assert fingerprint(crashq, f"rate={name}.csv", f"rate-unit={unit}") == fingerprint(crashq)


def test_empty_leading_cells_do_not_move_the_peak(crashq):
    late = crashq("run", "load.yaml", "--set", "producers.p.rate=late-start.csv", "--json", status=(0, 1))
    curve = crashq("run", "load.yaml", "--set", "producers.p.rate={2m: 1/s, 3m: 1/s, 4m: 20/s, 5m: 1/s}", "--json", status=(0, 1))
    assert json.loads(late.stdout)["fingerprint"] == json.loads(curve.stdout)["fingerprint"]


@pytest.mark.parametrize("command", ["run", "validate"])
def test_the_reading_is_printed_as_plain_text(crashq, command):
    crashq.write("control.csv", "time_s,{a='\x1b[2J%s'}jobs/min\n0,60\n1,180\n3,60\n")
    said = crashq(command, "load.yaml", *SHORT).stderr
    assert "read column '{a='\\u001B[2J%s'}jobs/min' of 'control.csv' as messages per minute: mean 2/s, peak 3/s" in said


def test_the_keys_work_in_variants_and_their_results(crashq):
    crashq.write("two.csv", "time_s,empirical(In),Out\n0,1200,9\n3,1200,9\n")
    variants = {
        "chosen": {"producers.p": {"rate": "two.csv", "rate-column": "empirical(In)", "rate-unit": "1/min"}},
        "stated": {"producers.p.rate-unit": "auto"},
    }
    crashq.write("both.yaml", (crashq.directory / "load.yaml").read_text() + f"variants: {json.dumps(variants)}\n")
    control = fingerprint(crashq)
    crashq("compare", "both.yaml", *SHORT, "--runs", 2, "--out", "compared")
    (crashq.directory / "two.csv").unlink()
    for variant in variants:
        assert json.loads(crashq("replay", f"compared/{variant}", "--json").stdout)["identical"]
        assert control in (crashq.directory / "compared" / variant / "repro.yaml").read_text()


def test_the_unit_can_vary(crashq):
    crashq("run", "load.yaml", *SHORT, "--vary", "producers.p.rate-unit=1/s,1/min,1/row", "--runs", 1, "--out", "swept")
    with open(crashq.directory / "swept" / "runs.csv") as table:
        attempted = [int(row["value"]) for row in csv.DictReader(table) if row["measure"] == "messages.attempted"]
    assert attempted[0] > 40 > 5 > attempted[1] >= attempted[2]


def test_a_unit_without_a_file_is_noted(crashq):
    said = crashq("validate", "load.yaml", "--set", "producers.p.rate=1/s", "--set", "producers.p.rate-unit=1/min").stderr
    assert "'rate-unit' has no effect" in said


@pytest.mark.parametrize("column, values, suspected", [
    ("kafka_server_brokertopicmetrics_messagesinpersec{topic='a'}", (6, 18, 18, 30), ["running counter"]),
    ("MessagesInPerSec", (6, 18, 30), ["running counter"]),
    ("orders", (6, 18, 30), ["running counter"]),
    ("MessagesInPerSec", (6, 30, 18), []),
    ("orders", (6, 6, 6), []),
    ("per_second", (6, 18, 30), []),
    ("rate(messagesinpersec[5m])", (6, 18, 30), []),
    ("sum(rate(kafka_server_brokertopicmetrics_bytesinpersec[5m]))", (9, 9), ["count bytes"]),
    ("kafka_server_brokertopicmetrics_bytesoutpersec", (9, 9), ["count bytes"]),
    ("rate(jobs_total{topic='bytes'}[5m])", (9, 9), []),
])
def test_a_column_that_may_be_no_message_rate_gets_a_note(crashq, column: str, values: tuple[int, ...], suspected: list[str]) -> None:
    crashq.write("control.csv", f"time_s,{column}\n" + "".join(f"{time},{value}\n" for time, value in enumerate(values)))
    for unit, expected in ("auto", suspected), ("1/s", []):
        said = crashq("validate", "load.yaml", "--set", f"producers.p.rate-unit={unit}").stderr
        assert [words for words in ("running counter", "count bytes") if words in said] == expected
