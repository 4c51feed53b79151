"""`--rerun-budget 1` treats a small run like a long one, so most cases need no long run."""
import os
import re
import subprocess

import pytest

pytestmark = pytest.mark.explains

STOP = {"name": "down", "at": "1s", "stop": "consumer worker", "restart": "10s"}
NOTE = "--rerun-budget N"


def backlog(*faults, producer=None, consumer=None, **more):
    return {"duration": "40s", "queues": {"q": {}}, "producers": {"web": {"queue": "q", "rate": "100/s", **(producer or {})}},
            "consumers": {"worker": {"queue": "q", "count": 2, "service": "5ms", **(consumer or {})}},
            "faults": list(faults or [STOP]), **more}


def frozen_leader(**more):
    return {"profile": "rabbitmq-4.3", "duration": "200s", "cluster": {"nodes": 3}, "queues": {"q": {"replication": "quorum"}},
            "producers": {"web": {"queue": "q", "rate": "10/s"}}, "consumers": {"worker": {"queue": "q"}},
            "faults": [{"at": "2s", "pause": "leader of q", "for": "100s"}], **more}


def run(crashq, scenario, budget=None, status=0):
    """The printed text, and the result."""
    options = ["--rerun-budget", budget] if budget else []
    done = crashq("run", crashq.write("s.yaml", scenario), "--jobs", 1, "--force", *options, status=status)
    return done.stdout, crashq.result()


def delivery(result):
    return next(harm for harm in result["summary"]["proof"]["harms"] if harm["of"] == "delivery")


def run_events(crashq):
    return int(re.search(r"^steps: (\d+)", (crashq.directory / "out/latest/repro.yaml").read_text(), re.M)[1])


def test_a_backlog_needs_no_rerun_and_gets_the_same_summary(crashq):
    text, observed = run(crashq, backlog(), 1)
    proved_text, proved = run(crashq, backlog())
    assert observed["summary"]["proof"]["repetitions"] == 0
    assert (delivery(observed)["finding"], delivery(proved)["finding"]) == ("observed", "needed")
    assert delivery(observed)["faults"] == delivery(proved)["faults"]
    assert "remaining" not in delivery(observed) and delivery(proved)["remaining"] == 0
    assert text == proved_text


@pytest.mark.parametrize("scenario", [
    pytest.param(backlog(consumer={"service": "25ms"}), id="the consumers never catch up"),
    pytest.param(backlog(consumer={"service": "18ms"}, duration="200s"), id="they catch up slowly"),
    pytest.param(backlog(producer={"rate": {"0s": "100/s", "10s": "600/s", "12s": "100/s"}}), id="the load has a peak"),
    pytest.param(backlog({**STOP, "stop": "consumer worker.1"}, consumer={"service": "19ms"}, measures={"deadline": "1s"}, duration="300s",
                         producer={"rate": "80/s"}), id="one consumer goes on"),
    pytest.param(backlog(STOP, {"at": "5s", "pause": "n1", "for": "1s"}), id="there is a second fault"),
    pytest.param(backlog({"at": "1s", "pause": "n1", "for": "10s"}), id="the fault hits a node"),
])
def test_other_backlogs_are_not_taken_as_observed(crashq, scenario):
    assert delivery(run(crashq, scenario, 1)[1])["finding"] != "observed"


def test_a_search_that_is_cut_short_says_so_and_a_larger_budget_completes_it(crashq):
    text, result = run(crashq, frozen_leader(), 1)
    proof = result["summary"]["proof"]
    assert proof["cut_short"] and NOTE in text and NOTE in crashq("report", "out/latest", "--as", "text").stdout
    assert delivery(result)["finding"] == "needed" and "timeout" not in proof
    assert 0 < proof["events"] <= run_events(crashq)
    text, result = run(crashq, frozen_leader(), 20)
    assert "cut_short" not in result["summary"]["proof"] and NOTE not in text
    assert result["summary"]["proof"]["timeout"]["key"] == "cluster.client-detector.timeout"
    assert result == run(crashq, frozen_leader())[1]


@pytest.mark.parametrize("scenario, status", [
    (frozen_leader(expect={"lost": 0}), 0),
    (frozen_leader(expect={"max-outage": "5s"}), 1),
    (backlog({"at": "1s", "kill": "n1", "restart": "1s"}, queues={"q": {"durable": False}}, consumer={"service": "25ms"},
             expect={"lost": 0}), 1),
    (backlog(STOP, {"at": "5s", "kill": "consumer worker", "restart": "1s"}, expect={"lost": 0}), 3),
], ids=["pass", "outage", "loss", "unsure"])
def test_the_budget_changes_only_the_explanation(crashq, scenario, status):
    results = [run(crashq, scenario, budget, status)[1] for budget in (1, 20)]
    small, large = (result["summary"].pop("proof") for result in results)
    for result in results:
        result.pop("limits", None)
        result["summary"].pop("fix", None)
        result["summary"].pop("fix_search", None)
    assert small != large
    assert results[0] == results[1]


@pytest.mark.parametrize("options", [["--vary", "duration=30s,40s"], ["--shard", "1/2"]], ids=["sweep", "shard"])
def test_a_command_that_proves_no_causes_rejects_the_budget(crashq, options):
    assert "--rerun-budget" in crashq("run", crashq.write("s.yaml", backlog()), "--rerun-budget", 2, *options, status=2).stderr


def test_a_storm_keeps_its_trigger_without_a_rerun(crashq):
    worker = {"count": 40, "prefetch": 1, "service": "0s", "calls": "db", "job-timeout": "2s", "job-retry": {"attempts": 5, "backoff": "1s..1s"}}
    storm = backlog({"at": "20s", "slow-cpu": "dependency db", "factor": 10, "for": "20s"}, producer={"rate": "6/s"}, consumer=worker,
                    duration="240s", drain={"for": "0s"}, dependencies={"db": {"concurrency": 1, "service": "100ms"}})
    text, result = run(crashq, storm, 1, (0, 3))
    assert result["summary"]["proof"]["repetitions"] == 0
    assert "never recovered after dependency db slowed down at 20 s" in text


def doubling(stages):
    """Each stage publishes to two queues, so one message becomes 2 + 4 + ... + 2 ** stages."""
    lines = ["producers: {p: {queue: a0, messages: 1, rate: 1/s}}", "consumers:"]
    lines += [f"  {side}{i}-worker: {{queue: {side}{i}, publish-to: x{i + 1}}}" for i in range(stages) for side in "ab"]
    lines += ["queues:"] + [f"  {side}{i}: {{}}" for i in range(stages + 1) for side in "ab"]
    lines += ["exchanges:"] + [f"  x{i + 1}: {{type: fanout}}" for i in range(stages)]
    lines += ["bindings:"] + [f"- {{exchange: x{i + 1}, queue: {side}{i + 1}}}" for i in range(stages) for side in "ab"]
    return "\n".join(lines)


def test_a_pipeline_may_not_turn_one_message_into_over_a_million(crashq):
    crashq("validate", crashq.write("s.yaml", doubling(18)))
    error = crashq("validate", crashq.write("s.yaml", doubling(19)), status=2).stderr
    assert re.search(r"^s\.yaml:3:\d+: .*'a0-worker'.* 1048574\b", error, re.M)


def test_competing_stages_do_not_multiply_messages(crashq):
    consumers = {f"{side}{i}": {"queue": f"q{i}", "publish-to": f"q{i + 1}"} for i in range(40) for side in "ab"}
    crashq("validate", crashq.write("s.yaml", {"queues": {f"q{i}": {} for i in range(41)}, "consumers": consumers,
                                               "producers": {"p": {"queue": "q0", "rate": "1/s"}}}))


def cost_line(crashq, scenario):
    """Ends the run once it has announced its time."""
    command = [os.environ["CRASHQ"], "run", crashq.write("s.yaml", scenario), "--jobs", "1"]
    with subprocess.Popen(command, cwd=crashq.directory, stderr=subprocess.PIPE, text=True) as process:
        line = next(line for line in process.stderr if "will take" in line)
        process.kill()
    return line


def test_a_long_run_names_a_scale_that_works(crashq):
    scenario = {"duration": "1d", "cluster": {"nodes": 3}, "queues": {"q": {"kind": "log", "replication": "passive", "partitions": 48}},
                "producers": {"p": {"queue": "q", "rate": "10000/s"}}, "consumers": {"w": {"queue": "q", "count": 48}}}
    assert "add --scale 8 " in cost_line(crashq, scenario)
    crashq("validate", "s.yaml", "--set", "scale=8")


def test_an_interrupted_search_says_so(crashq):
    result = run(crashq, frozen_leader(), 1)[1]
    assert "interrupted" not in result["summary"]["proof"]
    result["summary"]["proof"]["interrupted"] = True
    crashq.write("out/latest/result.json", result)
    text = crashq("report", "out/latest", "--as", "text").stdout
    assert "search for causes was interrupted" in text and NOTE not in text
