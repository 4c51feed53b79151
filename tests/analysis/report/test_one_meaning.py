"""Verdicts, summaries, scorecards, traces, hunts and plots use the same word and the same number for the same thing."""
# Requires: gnuplot
import json
import re
import shlex

import pytest
from crashq_plugin import sized

SPLIT_BRAIN = """duration: 60s
cluster: {nodes: 5}
queues: {events: {replication: passive-async}}
producers: {app: {queue: events, rate: 200/s}}
consumers: {sink: {queue: events, count: 2, prefetch: 10, service: 2ms}}
faults: [{at: 15s, partition: [[n1, n2], [n3, n4, n5]], for: 15s}]
"""
TWO_QUEUES = """duration: 8s
network: {latency: 20ms}
queues: {safe: {}, risky: {durable: false}}
producers: {careful: {queue: safe, rate: 20/s}, bold: {queue: risky, rate: 20/s}}
consumers: {a: {queue: safe}, b: {queue: risky, count: 20, prefetch: 1, service: 300ms, after-disconnect: continue}}
faults: [{at: 3s, kill: n1, restart: 1s}]
"""
BLACKOUT = """duration: 4s
cluster: {nodes: 3}
queues: {q: {replication: quorum, fsync: never}}
producers: {p: {queue: q, rate: 40/s}}
consumers: {c: {queue: q}}
faults: [{at: 0s, isolate: consumer c, for: 3s}, {at: 2s, power-off: all, restart: 1s}]
"""
NO_CONSUMER = """duration: 60s
queues: {q: {}, qq: {}}
producers: {web: {queue: q, rate: 5/s}}
consumers: {w: {queue: qq}}
expect: {on-time: 99% within 1s}
"""
FIRST_STAGE = """duration: 30s
queues: {charge: {}, mail: {}}
producers: {web: {queue: charge, rate: 10/s}}
consumers:
  charger: {queue: charge, service: 80ms, publish-to: mail}
  mailer: {queue: mail, dedupe: {}}
faults: [{every: 3s, disconnect: consumer charger}]
expect: {duplicated: 0}
"""
PAYMENTS = """duration: 60s
measures: {deadline: 2s}
cluster: {nodes: 3}
network: {latency: 1ms}
queues: {payments: {replication: passive-async, ship: {every: 100ms}}}
producers: {checkout: {queue: payments, rate: 40/s}}
consumers: {charger: {queue: payments, count: 6, prefetch: 2, service: exponential(80ms)}}
faults: [{at: 20s, power-off: leader, restart: 10s}]
"""
FAST_BUT_FAILING = """profile: rabbitmq-4.2
duration: 200s
cluster: {nodes: 3}
queues: {tasks: {replication: quorum}}
producers: {web: {queue: tasks, rate: 5/s, client: pika, connect: n2}}
consumers: {worker: {queue: tasks, client: pika, connect: n3}}
faults: [{at: 20s, pause: n1, for: 150s}]
variants:
  quorum: {}
  classic: {queues.tasks.replication: none}
"""


def run(crashq, scenario, *sets, status=0, command=("run",)):
    options = [word for one in sets for word in ("--set", one)]
    return crashq(*command, crashq.write("s.yaml", scenario), *options, status=status).stdout


def row(output, name):
    """The value of a row of the scorecard, or None."""
    found = re.search(rf"^  {name}  +(.*)", output, re.M)
    return found and found[1]


def traced(crashq, *message):
    """How many messages the trace calls lost, and how many forgotten."""
    events = [json.loads(line) for line in crashq("trace", "out/latest", *message, "--as", "jsonl").stdout.splitlines()]
    return tuple(sum(event["messages"] for event in events if event.get("event") == word) for word in ("lost", "forgotten"))


def settling_line(text):
    return shlex.split(re.search(r"add (--set \S+)", text)[1])


def test_split_brain_is_unsure_and_counts_forgotten_messages(crashq):
    output = run(crashq, SPLIT_BRAIN, "expect.lost=0", status=3)
    result = crashq.result()
    assert (result["messages"]["lost_total"], result["messages"]["forgotten"]) == traced(crashq) == (0, 85)
    assert result["scorecard"]["forgotten"]["value"] == 85 and row(output, "forgotten") == "85"
    assert "85 confirmed messages were forgotten" in output
    story = crashq("trace", "out/latest", result["broken"][0]["message"]).stdout
    assert "is forgotten" in story and "is lost" not in story


@pytest.mark.parametrize("expect", ["lost: 0", "lost: at most 1", "queues.risky.lost: 0", "producers.bold.lost: 0", "harm: {duplicates: any, outage: 1m}"])
def test_the_printed_line_settles_the_unsure(crashq, expect):
    run(crashq, TWO_QUEUES, f"expect={{{expect}}}", status=3)
    line = settling_line(crashq.result()["expectations"][0]["advice"])
    crashq("run", "s.yaml", "--set", f"expect={{{expect}}}", *line, status=1)
    assert [item["measure"] for item in crashq.result()["expectations"] if item["tested"] and not item["held"]] == ["messages.forgotten"]


@pytest.mark.parametrize("expect", ["lost: 0, messages.forgotten: any", "lost: 0, queues.risky.messages.forgotten: any", "lost: at most 100",
                                    "messages.lost_total: 0", "queues.safe.lost: 0", "producers.careful.lost: 0"])
def test_forgotten_messages_that_are_permitted_or_elsewhere_pass(crashq, expect):
    crashq("run", crashq.write("s.yaml", TWO_QUEUES), "--set", f"expect={{{expect}}}", "--runs", 10 if "any" in expect else 1)
    assert crashq.result()["messages"]["forgotten"] > 0


@pytest.mark.parametrize("scenario, change", [(TWO_QUEUES, "consumers.b.count=3"), (SPLIT_BRAIN, "consumers.sink.service=12ms")], ids=["crash", "partition"])
def test_a_trace_splits_lost_and_forgotten_messages_like_the_scorecard(crashq, scenario, change):
    run(crashq, scenario, change)
    result = crashq.result()
    counts = (result["messages"]["lost_total"], result["messages"]["forgotten"])
    assert min(counts) > 0 and traced(crashq) == counts
    assert sum(counts) == result["broken"][0]["breaches"]
    assert traced(crashq, result["first_lost"]["lost"]) == (1, 0)


@pytest.mark.parametrize("nodes, rate", [(3, 10), (3, 100), (3, 1000), (4, 100), (5, 100), (7, 100)])
def test_a_quorum_queue_has_no_forgotten_messages_if_no_worker_had_one(crashq, nodes, rate):
    """Each node keeps another part of its log, so a majority lacks messages that the next leader can have."""
    for seed in sized([1], [1, 2, 3]):
        run(crashq, BLACKOUT, f"cluster.nodes={nodes}", f"producers.p.rate={rate}/s", command=("run", "--seed", seed))
        messages = crashq.result()["messages"]
        assert traced(crashq) == (messages["lost_total"], messages["forgotten"]) and messages["forgotten"] == 0


def test_a_quorum_queue_forgets_only_the_messages_that_its_worker_had(crashq):
    worker = "consumers.c={queue: q, prefetch: 60, service: 50ms, after-disconnect: continue}"
    run(crashq, BLACKOUT, worker, "faults=[{at: 2s, power-off: all, restart: 1s}]")
    messages = crashq.result()["messages"]
    assert traced(crashq) == (0, messages["forgotten"]) and 0 < messages["forgotten"] <= 60


@pytest.mark.parametrize("seed", range(1, 5))
def test_a_restored_message_counts_if_the_queue_forgets_it_again(crashq, seed):
    """The worker still has seven of the ten messages at the second power loss, which takes all disks."""
    faults = "faults=[{at: 1s, power-off: all, restart: 500ms}, {at: 4s, power-off: all, disk: wipe, restart: 500ms}]"
    worker = "consumers.c={queue: q, prefetch: 50, service: 1s, after-disconnect: continue}"
    run(crashq, BLACKOUT, "duration=6s", "producers.p={queue: q, rate: 20/s, messages: 10}", worker, faults, command=("run", "--seed", seed))
    assert 7 <= crashq.result()["messages"]["forgotten"] <= 10


def test_a_run_without_forgotten_messages_has_no_such_row(crashq):
    output = run(crashq, TWO_QUEUES, "queues.risky.durable=true", "expect.lost=0")
    assert crashq.result()["messages"]["forgotten"] == 0 and row(output, "forgotten") is None


def test_a_hunt_with_a_lucky_seed_is_unsure_until_its_line_is_applied(crashq):
    hunt = ("hunt", crashq.write("s.yaml", SPLIT_BRAIN), "--runs", 2, "--set", "duration=35s", "--set", "expect.lost=0")
    output = crashq(*hunt, status=3).stdout
    risk = crashq.result()["at_risk"]
    assert (risk["runs_with_loss"], risk["runs_with_forgotten"]) == (0, 1)
    crashq(*hunt, *settling_line(output), status=1)


@pytest.mark.parametrize("queue, warns", [("{}", False), ("{durable: false}", True)])
def test_the_doubt_about_empty_queues_needs_settings_that_could_lose_messages(crashq, queue, warns):
    output = run(crashq, f"duration: 8s\nqueues: {{q: {queue}}}\nproducers: {{p: {{queue: q, rate: 2/s}}}}\nconsumers: {{c: {{queue: q}}}}\n"
                         "faults: [{at: 3s, kill: n1, restart: 1s}]\nexpect: {lost: 0}\n", status=3 if warns else 0)
    assert crashq.result()["idle"]["queue_count"] == warns
    assert ("no fault met any of its messages" in output) == warns


@pytest.mark.parametrize("queue, fate", [("{}", "unfinished"), ("{max-length: 100, overflow: drop-head}", "unserved")])
@pytest.mark.explains
def test_no_consumer_calls_its_late_jobs_what_the_scorecard_calls_them(crashq, queue, fate):
    output = crashq("run", crashq.write("s.yaml", NO_CONSUMER), "--set", f"queues.q={queue}", status=1).stdout
    result = crashq.result()
    assert result["summary"]["proof"]["harms"][0]["fate"] == fate
    assert result["messages"]["pending"] == (294 if fate == "unfinished" else 100)
    assert "jobs were lost" not in output


def test_first_stage_fails_on_its_repeated_jobs(crashq):
    output = run(crashq, FIRST_STAGE, status=1)
    expectation = crashq.result()["expectations"][0]
    assert (expectation["measure"], expectation["actual"]) == ("queues.charge.messages.duplicated", 5)
    assert row(output, "duplicated").startswith("5 ")


@pytest.mark.parametrize("expect", ["duplicated: 0, queues.charge.duplicated: any", "messages.duplicated: 0", "duplicated: at most 5"])
def test_first_stage_may_repeat_jobs_if_that_is_permitted(crashq, expect):
    run(crashq, FIRST_STAGE, f"expect={{{expect}}}")
    assert crashq.result()["queues"]["charge"]["messages"]["duplicated"] == 5


@pytest.mark.parametrize("own, status", [("", 1), (", queues.charge.duplicated: any", 0)])
def test_a_check_agrees_about_the_first_stage(crashq, own, status):
    """Nobody reads the results, so only the first stage can repeat work."""
    scenario = ("queues: {charge: {}, mail: {}}\nproducers: {web: {queue: charge, rate: 1/s}}\nconsumers: {charger: {queue: charge, publish-to: mail}}\n"
                f"check: {{messages: 1, faults: 1, kills: 0, power-offs: 0}}\nexpect: {{duplicated: 0{own}}}\n")
    crashq("check", crashq.write("s.yaml", scenario), status=(status,) if status else (0, 3))
    assert [trace["property"] for trace in crashq.result()["traces"] if trace["expected"]] == ["none-duplicated"] * status


@pytest.mark.parametrize("deadline, in_terminal, in_plot", [("2s", r"delivery stopped for (\d+ s)", "{} stop"), ("auto", r"delivery (\d+ s)", "{}")])
def test_payments_has_the_same_delivery_outage_in_terminal_and_plot(crashq, deadline, in_terminal, in_plot):
    output = run(crashq, PAYMENTS, f"measures.deadline={deadline}")
    length = re.search(in_terminal, row(output, "longest outage"))[1]
    crashq("plot", "out/latest", "-o", "timeline.svg")
    labels = re.findall(r"<text>(\d+ s[^<]*)</text>", (crashq.directory / "timeline.svg").read_text())
    assert labels[:2] == ["10 s", in_plot.format(length)]


def test_fast_but_failing_gets_no_credit_for_its_latency(crashq):
    output = crashq("compare", crashq.write("s.yaml", FAST_BUT_FAILING), "--runs", 6).stdout
    summary = output.split("\n\n")[1].splitlines()
    assert "failed to publish" in summary[0]
    assert not [sentence for sentence in summary if "latency" in sentence]
