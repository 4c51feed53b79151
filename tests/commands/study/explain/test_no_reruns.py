"""`--rerun-budget 0` and CRASHQ_NO_RERUNS skip the search for causes and fixes in each command, and change nothing else."""
import pytest

pytestmark = pytest.mark.explains

# The leader confirms messages that wait for a stalled consumer, and dies before it ships them.
LOSES = {"duration": "4s", "drain": {"for": "3s"}, "cluster": {"nodes": 3},
         "queues": {"orders": {"replication": "passive", "confirm-after": "primary", "ship": {"every": "1s"}}},
         "producers": {"web": {"queue": "orders", "every": "50ms"}}, "consumers": {"worker": {"queue": "orders", "prefetch": 1}},
         "faults": [{"at": "1s", "stall": "consumer worker", "for": "1s"}, {"at": "1.8s", "kill": "leader of orders", "restart": "1s"}],
         "expect": {"lost": 0}}
VARIANTS = LOSES | {"variants": {"async": {}, "sync": {"queues": {"orders": {"confirm-after": "all", "ship": {"every": "1ms"}}}}}}
# The producer's window limits its throughput.
LIMITED = {"duration": "2s", "network": {"latency": "20ms"}, "queues": {"q": {}},
           "producers": {"p": {"queue": "q", "rate": "100/s", "max-in-flight": 1}}, "consumers": {"c": {"queue": "q"}}}
VOLATILE = {"duration": "2s", "queues": {"q": {"durable": False}}, "producers": {"p": {"queue": "q", "every": "500ms"}},
            "consumers": {"c": {"queue": "q"}}}

# Each command with its scenario, its exit code, and the fields that only its searches write.
COMMANDS = {
    "run": (["run"], LOSES, 1, {"proof", "fix"}),
    "compare": (["compare", "--runs", 3], VARIANTS, 1, {"fix"}),
    "sweep": (["run", "--vary", "network.latency=20ms,30ms"], LIMITED, 0, {"explains"}),
    "hunt": (["hunt", "--runs", 2], LOSES, 1, {"fix"}),
    "tune": (["tune", "--runs", 6], LOSES, 0, {"cause"}),
    "audit": (["audit", "--runs", 1, "--fail-on", "lost"], VOLATILE, 1, {"plan"}),
}
DECISIVE = {"verdict", "fingerprint", "scorecard", "expectations", "messages"}


def members(value):
    """Each key with its value, at any depth."""
    for key, member in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else []:
        yield key, member
        yield from members(member)


def keys_of(result):
    return {key for key, member in members(result) if member is not None}


@pytest.mark.parametrize("command, scenario, status, searched", COMMANDS.values(), ids=COMMANDS)
def test_a_command_skips_its_searches_and_keeps_its_verdict(crashq, monkeypatch, command, scenario, status, searched):
    command = [*command, crashq.write("s.yaml", scenario), "--quiet"]
    crashq(*command, "--out", "explained", status=status)
    crashq(*command, "--out", "option", "--rerun-budget", 0, status=status)
    monkeypatch.setenv("CRASHQ_NO_RERUNS", "1")
    crashq(*command, "--out", "variable", status=status)
    explained, skipped = crashq.result("explained"), crashq.result("option")
    assert skipped == crashq.result("variable")
    assert searched <= keys_of(explained)
    assert not (searched | {"proof"}) & keys_of(skipped)
    assert ("search for causes and fixes was off" in crashq("report", "option").stdout) == ("fix" in searched)
    assert [pair for pair in members(skipped) if pair[0] in DECISIVE] == [pair for pair in members(explained) if pair[0] in DECISIVE]


def test_a_comparison_names_no_deciding_setting_that_it_has_not_tested(crashq):
    def deciding(*options):
        crashq("compare", crashq.write("s.yaml", VARIANTS), "--runs", 3, "--force", *options, status=1)
        return [setting["key"] for setting in crashq.result()["variants"][0]["deciding"]["lost"]["settings"]]

    assert deciding()
    assert not deciding("--rerun-budget", 0)


@pytest.mark.parametrize("first, second", [(["run"], "shrink"), (["run", "--shard", "1/1"], "merge")], ids=["shrink", "merge"])
def test_a_command_that_reads_a_result_skips_its_searches(crashq, first, second):
    crashq(*first, crashq.write("s.yaml", LOSES), "--rerun-budget", 0, "--out", "first", status=(0, 1))
    crashq(second, "first", "--out", "explained", status=(0, 1))
    crashq(second, "first", "--out", "skipped", "--rerun-budget", 0, status=(0, 1))
    assert "proof" in keys_of(crashq.result("explained")) - keys_of(crashq.result("skipped"))
    assert crashq.result("skipped")["fingerprint"] == crashq.result("explained")["fingerprint"]


def test_a_report_skips_the_cause_of_a_variants_loss(crashq):
    crashq("compare", crashq.write("s.yaml", VARIANTS), "--runs", 2, "--rerun-budget", 0, "--out", "compared", status=1)
    cause = "confirmed messages because"
    assert cause in crashq("report", "compared", "--as", "markdown").stdout
    assert cause not in crashq("report", "compared", "--as", "markdown", "--rerun-budget", 0).stdout


def test_only_a_failed_run_says_that_the_search_was_off(crashq):
    note = "The search for causes and fixes was off"
    assert note in crashq("run", crashq.write("s.yaml", LOSES), "--rerun-budget", 0, "--out", "failed", status=1).stdout
    assert note in crashq("report", "failed").stdout
    assert note not in crashq("run", "s.yaml", "--rerun-budget", 0, "--set", "faults=[]").stdout
    assert note not in crashq("run", "s.yaml", status=1).stdout


@pytest.mark.parametrize("variable, options", [("1", ["--rerun-budget", 20]), ("0", []), ("false", [])], ids=["a budget", "0", "false"])
def test_the_search_stays_on(crashq, monkeypatch, variable, options):
    monkeypatch.setenv("CRASHQ_NO_RERUNS", variable)
    crashq("run", crashq.write("s.yaml", LOSES), *options, status=1)
    assert crashq.result()["summary"]["proof"]["repetitions"] > 0


@pytest.mark.parametrize("command, budget, message", [("compare", 5, "only --rerun-budget 0"), ("run", -1, "from 0 to 1000")])
def test_an_unsupported_budget_is_an_error(crashq, command, budget, message):
    assert message in crashq(command, crashq.write("s.yaml", VARIANTS), "--rerun-budget", budget, status=2).stderr
