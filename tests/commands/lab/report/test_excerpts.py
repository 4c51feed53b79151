"""An edited reproducer stands for a later release that simulates the same seed differently."""
# Requires: gnuplot
import json
import pathlib
import re

import pytest
from crashq_plugin import sized

ANY_VERDICT = (0, 1, 3)
NEW_RUN = "This is a new run"
SCENARIOS = pathlib.Path(__file__).parents[4] / "scenarios"
LOSES = {
    "duration": "4s",
    "cluster": {"nodes": 3},
    "network": {"latency": "1ms"},
    "queues": {"orders": {"replication": "passive", "confirm-after": "primary", "ship": {"every": "1s"}}},
    "producers": {"web": {"queue": "orders", "rate": "20/s"}},
    "consumers": {"worker": {"queue": "orders", "prefetch": 1}},
    "faults": [{"at": "1s", "stall": "consumer worker", "for": "1s"}, {"at": "1.8s", "kill": "leader of orders", "restart": "1s"}],
}
VARIANTS = "variants={async: {}, slower: {queues.orders.ship.every: 2s}}"
COMMANDS = {
    "a loss without an expectation": ["run"],
    "a failed limit on losses": ["run", "--set", "expect={lost: 0}"],
    "two failures": ["run", "--set", "expect={lost: 0, completion.max: 100ms}"],
    "a failure without a loss": ["run", "--set", "queues.orders={replication: quorum}", "--set", "expect={completion.max: 100ms}"],
    "several seeds": ["run", "--runs", 4, "--set", "expect={lost: 16}"],
    "a comparison": ["compare", "--runs", 2, "--set", VARIANTS],
    "a hunt": ["hunt", "--runs", 2, "--set", "expect={lost: 0}"],
}


def store(crashq, command="a failed limit on losses"):
    verb, *options = COMMANDS[command]
    crashq(verb, crashq.write("s.yaml", LOSES), *options, "--out", "result", status=ANY_VERDICT)
    return crashq.directory / "result"


def change_events(folder, release=None):
    for file in folder.rglob("repro.yaml"):
        text = re.sub(r"(?m)^(    latency:).*", r"\1 3ms", file.read_text())
        assert text != file.read_text()
        file.write_text(re.sub(r"(?m)^crashq: .*", f"crashq: {release}", text) if release else text)


def traces(crashq, form="markdown"):
    """The tables of events, each with its caption."""
    return re.findall(r"Trace of .*\n\n(?:\|.*\n)+", crashq("report", "result", "--as", form).stdout)


@pytest.mark.parametrize("command", COMMANDS)
def test_a_report_keeps_its_traces_if_the_seed_has_other_events(crashq, command):
    folder = store(crashq, command)
    before = traces(crashq)
    change_events(folder)
    assert traces(crashq) == before != []
    page = crashq("report", "result", "--as", "html").stdout
    assert page.count("Trace of message") >= len(before) and "cannot trace" not in page


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize("form", ["markdown", "html"])
def test_the_stored_excerpts_are_those_of_a_simulation(crashq, command, form):
    files = list(store(crashq, command).rglob("excerpts.json"))
    stored = crashq("report", "result", "--as", form).stdout
    for file in files:
        file.unlink()
    assert files and crashq("report", "result", "--as", form).stdout == stored


def test_a_text_report_needs_no_reproducer(crashq):
    folder = store(crashq)
    before = crashq("report", "result", "--as", "markdown").stdout
    (folder / "repro.yaml").unlink()
    assert traces(crashq)[0] in before


def test_a_run_without_a_loss_or_a_failure_stores_no_excerpt(crashq):
    folder = store(crashq)
    crashq("run", "s.yaml", "--set", "faults=[]", "--out", "result", "--force")
    assert not (folder / "excerpts.json").exists()


def test_stored_text_stays_text(crashq):
    file = store(crashq) / "excerpts.json"
    file.write_text(re.sub(r'("(?:heading|caption|who|event)": ")', r"\1<script>alert(1)</script>", file.read_text()))
    page = crashq("report", "result", "--as", "html").stdout
    assert "<script>alert" not in page and "&lt;script&gt;alert" in page


@pytest.mark.parametrize("text", ["", '{"excerpts": [{"heading"', "{}", '{"excerpts": 3}'])
def test_a_damaged_file_is_named(crashq, text):
    (store(crashq) / "excerpts.json").write_text(text)
    assert "result/excerpts.json" in crashq("report", "result", status=2).stderr


# ---- replay and trace

TEXTS = [["replay"], ["replay", "--verbose"], ["trace"], ["trace", "web.1/3"], ["trace", "--all"], ["trace", "--around", "1.8s"]]
FORMATS = [["replay", "--json"], *(["trace", "--around", "1.8s", "--as", it] for it in ("jsonl", "svg", "perfetto")), ["trace", "--as", "csv"]]


@pytest.mark.parametrize("release", [None, "0.9.0"])
@pytest.mark.parametrize("words", TEXTS, ids=" ".join)
def test_the_first_line_says_that_other_events_are_a_new_run(crashq, words, release):
    folder = store(crashq)
    same = crashq(words[0], "result", *words[1:], status=(0, 1))
    assert NEW_RUN not in same.stdout + same.stderr
    change_events(folder, release)
    first, *rest = crashq(words[0], "result", *words[1:], status=ANY_VERDICT).stdout.splitlines()
    assert first.startswith(NEW_RUN) and len(rest) > 3
    lost = crashq.result("result")["messages"]["lost"]
    assert f"lost: {lost} messages" in crashq(*first.partition(": crashq ")[2].split()).stdout


@pytest.mark.parametrize("words", FORMATS, ids=" ".join)
def test_a_format_for_programs_says_so_on_standard_error(crashq, words):
    folder = store(crashq)
    assert NEW_RUN not in crashq(words[0], "result", *words[1:], status=(0, 1)).stderr
    change_events(folder)
    done = crashq(words[0], "result", *words[1:], status=ANY_VERDICT)
    assert NEW_RUN in done.stderr and NEW_RUN not in done.stdout
    if "--json" in words:
        assert not json.loads(done.stdout)["identical"]


@pytest.mark.parametrize("file", sorted([*SCENARIOS.glob("*.yaml"), *SCENARIOS.glob("check/*.yaml")])[::sized(4, 1)], ids=lambda it: it.stem)
def test_an_unchanged_result_is_never_called_new(crashq, file):
    command = ["check", "--states", 20000] if file.parent.name == "check" else ["run"]
    crashq(*command, file, "--out", "result", status=ANY_VERDICT)
    if (crashq.directory / "result/repro.yaml").exists():
        assert NEW_RUN not in crashq("trace", "result").stdout
    else:
        assert crashq.result("result")["kind"] != "run"
