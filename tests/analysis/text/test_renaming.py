"""Renaming a queue, a client group or a dependency changes only its name: in verdicts, summaries, tested fixes and scaled runs."""
import difflib
import json
import os
import random
import re

import pytest

pytestmark = pytest.mark.explains

PASS, FAIL, UNSURE = 0, 1, 3
SEEDS = range(50 if os.environ.get("FULL_SIZE") else 3)
# No output contains these for another reason, so they can be replaced in it.
NEUTRAL = {"queue": "zzqueue", "producer": "zzproducer", "consumer": "zzconsuming", "dependency": "zzdependency"}
MISLEADING = ["high-availability", "outage-alerts", "missing-items", "publish", "confirm", "delivery", "completion", "latency", "messages",
              "lost", "lost_and_found", "duplicated", "reordered", "work", "service", "jobs", "detector", "faults", "stuck", "timeout", "cost"]
# Only a queue can have these.
QUOTED = ["a.messages.lost", "eu.latency.confirm.p99", "outage.publish", "detector.timeout", "my orders", "order: new", "items[]", "a+faults"]


def renamed(tree, names):
    """Replaces the neutral names in all keys and texts. In a path or a fault's target, an unusual name gets quotes."""
    if isinstance(tree, dict):
        return {renamed(key, names): renamed(value, names) for key, value in tree.items()}
    if isinstance(tree, list):
        return [renamed(item, names) for item in tree]
    if not isinstance(tree, str):
        return tree
    for role, name in names.items():
        is_bare = tree == NEUTRAL[role] or re.fullmatch(r"[\w-]+", name)
        tree = tree.replace(NEUTRAL[role], name if is_bare else f'"{name}"')
    return tree


def outputs(crashq, scenario, command, options):
    done = crashq(command, crashq.write("s.yaml", scenario), "--jobs", 1, "--out", "r", "--force", *options, status=(PASS, FAIL, UNSURE))
    return done.returncode, done.stdout, crashq.result("r")


def words(text):
    """A name changes the quotes, the width of columns and the breaks of lines. Each further line of a verdict repeats its label."""
    text = re.sub(r"\n(PASS|FAIL|UNSURE) +", lambda line: "; " if line.start() > text.index(line[1]) else line[0], text)
    return re.sub(r"""["'\\]|-{3,}""", "", text).split()


def decisions(result):
    """The parts of a result that state verdicts, causes and fixes."""
    kept = {key: result.get(key) for key in ("verdict", "vacuous", "expectations", "scorecard", "summary", "variants", "points")}
    return words(json.dumps(kept, indent=0, ensure_ascii=False))


def differences(old, new):
    """The passages that differ, each with the words before it."""
    changes = [] if old == new else difflib.SequenceMatcher(None, old, new).get_opcodes()
    return [(" ".join(old[max(0, i - 6):j]), " ".join(new[k:end])) for kind, i, j, k, end in changes if kind != "equal"]


def same_after_renaming(crashq, scenario, names, *options, command="run"):
    """Returns the exit code, the text and the result with the new names."""
    status, text, result = outputs(crashq, scenario, command, options)
    new_status, new_text, new_result = outputs(crashq, renamed(scenario, names), command, renamed(list(options), names))
    assert new_status == status
    assert differences(words(renamed(text, names)), words(new_text)) == []
    assert differences(decisions(renamed(result, names)), decisions(new_result)) == []
    return new_status, new_text, new_result


def system(expect, *faults, queue=None, producer=None, consumer=None, **more):
    return {"duration": "6s", "queues": {"zzqueue": queue or {}},
            "producers": {"zzproducer": {"queue": "zzqueue", **(producer or {"rate": "100/s"})}},
            "consumers": {"zzconsuming": {"queue": "zzqueue", "count": 4, "prefetch": 1, "service": "20ms", **(consumer or {})}},
            "faults": list(faults), "expect": expect, **more}


def pool(expect, *faults):
    """Large enough for --scale 10."""
    return system(expect, *faults, producer={"rate": "1000/s"}, consumer={"count": 80})


WORKERS_STOP = {"name": "down", "at": "1s", "stop": "consumer zzconsuming", "restart": "2s"}
NODE_PAUSES = {"name": "frozen", "at": "1s", "pause": "n1", "for": "1s"}


def test_high_availability_does_not_turn_a_scaled_unsure_into_a_pass(crashq):
    scenario = pool({"queues.zzqueue.jobs.overload": "< 50%"})
    assert same_after_renaming(crashq, scenario, {"queue": "high-availability"}, "--scale", 10)[0] == UNSURE


@pytest.mark.parametrize("limit, status", [("40ms", PASS), ("10ms", FAIL)])
def test_outage_alerts_does_not_turn_a_scaled_verdict_into_unsure(crashq, limit, status):
    scenario = pool({"queues.zzqueue.completion.mean": limit})
    assert same_after_renaming(crashq, scenario, {"queue": "outage-alerts"}, "--scale", 10)[0] == status


def test_missing_items_keeps_its_tested_fix(crashq):
    scenario = system({"queues.zzqueue.completion.p99": "500ms"}, consumer={"count": 1})
    status, text, _ = same_after_renaming(crashq, scenario, {"queue": "missing-items"})
    assert status == FAIL and "--set consumers.zzconsuming.count=" in text


def test_publish_does_not_blame_publishing_for_a_late_delivery(crashq):
    scenario = system({"queues.zzqueue.delivery.p99": "200ms"}, {**NODE_PAUSES, "for": "2s"}, consumer={"service": "20ms"}, duration="10s",
                      measures={"deadline": "500ms"})
    status, text, _ = same_after_renaming(crashq, scenario, {"queue": "publish"})
    assert status == FAIL and text.split("\n\n")[1].startswith("Delivery")


def test_a_plus_in_a_name_joins_no_keys(crashq):
    options = ["--runs", 2, "--vary", "queues.zzqueue.fsync=each,never"]
    same_after_renaming(crashq, system({"lost": 0}), {"queue": "a+faults"}, *options, command="compare")


OF_MESSAGES = [("lost", 0), ("duplicated", 0), ("messages.failed", 0), ("on-time", "99% within 500ms"), ("completion.p99", "400ms"),
               ("completion.max", "5s"), ("confirm.p99", "100ms"), ("delivery.p50", "20ms"), ("delivery.mean", "50ms")]
OF_QUEUES = [("missing", 0), ("reordered", 0), ("availability", "95%"), ("max-outage", "500ms"), ("max-outage", "4s"), ("max-stop", "1500ms"),
             ("backlog", 50), ("length_max", 100), ("jobs.overload", "< 10%"), ("outage.delivery.longest", "3s"),
             ("availability.delivery.requests", "90%"), ("availability.publish.uptime", "99%")]
EXPECTATIONS = ([(f"queues.zzqueue.{name}", limit) for name, limit in OF_MESSAGES + OF_QUEUES] +
                [(f"producers.zzproducer.{name}", limit) for name, limit in OF_MESSAGES] +
                [("consumers.zzconsuming.jain", 0.5), ("harm", "none"), ("on-time", "99% within 1s")])
FAULTS = [WORKERS_STOP, NODE_PAUSES, {"name": "crash", "at": "2s", "kill": "leader of zzqueue", "restart": "1s"},
          {"name": "blackout", "at": "2s", "power-off": "n1", "restart": "1s"}, {"name": "endless", "at": "4s", "pause": "n1"},
          {"name": "stall", "at": "1s", "pause": "consumer zzconsuming", "for": "2s"}]
VARIED = ["queues.zzqueue.max-length=20,1000", "producers.zzproducer.count=1,3", "consumers.zzconsuming.count=1,4",
          "queues.zzqueue.fsync=each,never"]


def random_case(draw, is_constant):
    """A scenario, a command and its options. A constant system takes no random times."""
    expectations, faults, more = list(EXPECTATIONS), list(FAULTS), {}
    kind = draw.choice(["run", "run", "run", "seeds", "scaled", "scaled", "sweep"])
    consumer = {"count": draw.choice([2, 4]), "service": draw.choice(["10ms", "25ms"]), "ack": draw.choice(["auto", "manual", "manual"])}
    consumer |= {"prefetch": "unlimited"} if consumer["ack"] == "auto" else {}
    producer = {"every": "17ms"} if is_constant else {"rate": "60/s"}
    if kind == "scaled":
        consumer, producer = {"count": 80}, {"count": 10, "every": "17ms"} if is_constant else {"rate": "500/s"}
    elif draw.random() < 0.35:
        more["dependencies"] = {"zzdependency": {"concurrency": draw.choice([1, 4]), "service": "15ms"}}
        consumer = {**consumer, "ack": "manual", "calls": "zzdependency", "job-timeout": "500ms"}
        expectations += [("dependencies.zzdependency.utilisation", "50%"), ("dependencies.zzdependency.saturated", "1s")] * 3
        faults += [{"name": "hang", "at": "1s", "pause": "dependency zzdependency", "for": "2s"}] * 3
    queue = draw.choice([{}, {"fsync": "never"}, {"max-length": 1000 if kind == "scaled" else 50}, {"replication": "quorum"}])
    more["cluster"] = {"nodes": 3 if "replication" in queue else 1}
    if is_constant:
        faults = [fault for fault in faults if "power-off" not in fault]  # the search for its cause would turn heartbeats on again
        more["network"] = {"latency": "100us"}
        more["cluster"] |= {"disk": {"fsync": "200us"}, "client-detector": {"timeout": "1000h"}}  # heartbeats have a random phase
    scenario = system(dict(draw.sample(expectations, draw.choice([1, 2]))), *draw.sample(faults, draw.choice([0, 1, 1, 1])),
                      queue=queue, producer=producer, consumer=consumer, **more)
    options = {"run": [], "seeds": ["--runs", "3"], "scaled": ["--scale", "10"], "sweep": ["--runs", "2", "--vary", draw.choice(VARIED)]}
    return scenario, "compare" if kind == "sweep" else "run", options[kind]


@pytest.mark.parametrize("seed", SEEDS)
def test_renaming_a_queue(crashq, seed):
    draw = random.Random(seed)
    scenario, command, options = random_case(draw, is_constant=False)
    same_after_renaming(crashq, scenario, {"queue": draw.choice(MISLEADING + 2 * QUOTED)}, *options, command=command)


@pytest.mark.parametrize("seed", SEEDS)
def test_renaming_clients_and_dependencies(crashq, seed):
    """Their names choose their random numbers, so that variants stay paired. Only a constant system can give the same values."""
    draw = random.Random(-1 - seed)
    scenario, command, options = random_case(draw, is_constant=True)
    same_after_renaming(crashq, scenario, dict(zip(NEUTRAL, draw.sample(MISLEADING, len(NEUTRAL)))), *options, command=command)
