"""Runs generated scenarios, reads each sentence of their summaries back, and tests what it claims. A number is compared with the measures, a
setting with the scenario, and a cause or a fix with a rerun. A sentence that fits no template fails, and so does an unused template."""
import collections
import copy
import csv
import math
import random
import re
import shlex
import statistics

import pytest
from generated_runs import FAILURES, scenario_of
from sentences import apply, assert_rounded, number, numbers_of

pytestmark = pytest.mark.explains

SCENARIOS = 30  # of each kind of failure
TIME = r"[0-9.]+ (?:µs|ms|s|min)"
SHARE = r"[0-9.]+ %"
RUNS = r"(?:in (?P<hits>\d+) of (?P<runs>\d+) runs, )?"
WHERE = r"(?: in queue (?P<queue>\w+))?(?P<cause>[ ,;].*)?"
LENGTH = rf"(?P<most>up to )?(?P<least>at least )?(?P<time>{TIME})(?P<more> or more)?(?P<mean> on average)?"
COUNTS = {"lost": "messages.lost_total", "unfinished at the end": "messages.pending", "stuck at a consumer": "messages.stuck",
          "rejected or never confirmed": "messages.failed", "processed": "messages.duplicated", "forgotten by the broker": "messages.forgotten",
          "rejected for good by a consumer": "messages.dropped", "dropped after the last attempt had failed": "messages.dropped"}
FATES = {"lost": "messages.lost_total", "given up by the workers": "jobs.failed_attempts", "failed publishes": "messages.failed",
         "unfinished at the end": "messages.pending"}
WORSE = {"lost messages": "messages.lost_total", "dropped messages": "messages.dropped", "failed publishes": "messages.failed",
         "unfinished messages": "messages.pending", "duplicates": "messages.duplicated", "the publishing outage": "outage.publish.longest",
         "the delivery outage": "outage.processing", "the slowest job": "jobs.time_to_success.max", "the median confirm": "latency.confirm.p50",
         "the median job": "jobs.time_to_success.p50"}
OUTAGES = {"publishing": "outage.publish.longest", "delivery": "outage.processing"}
WITH_FAILING_WORK = {"outage.processing": "outage.work.longest", "outage.delivery.stopped": "outage.work.stopped",
                     "outage.delivery.late": "outage.work.late"}
SIDES = {"publishing": "publish", "delivery": "delivery"}
WAITS = {"a publish waited for": "outage.publish.longest_delay", "a delivery was late by": "outage.delivery.longest_delay",
         "a queue had unnoticed downtime of": "system.downtime"}
VERBS = {"kill": "(?:was|were) killed", "power-off": "lost power", "stop": "(?:was|were) stopped", "pause": "froze", "slow-cpu": "slowed down",
         "alarm": "raised a memory alarm"}
STATES = {"being published": "publishing", "in a queue": "queued", "in a consumer's buffer": "buffered", "in work": "working",
          "waiting for a dependency": "calling", "waiting for a retry": "retrying"}


class Run:
    def __init__(self, crashq, scenario, runs, *sets):
        self.crashq, self.scenario, self.runs = crashq, scenario, runs
        done = crashq("run", crashq.write("s.yaml", scenario), "--runs", runs, "--jobs", 1, "--out", "result", "--force",
                      *(f"--set={one}" for one in sets), status=(0, 1, 3))
        self.status, self.sentences = done.returncode, done.stdout.split("\n\n")[1].splitlines()
        self.queue, self.producer, self.consumer = scenario["queues"]["q"], scenario["producers"]["p"], scenario["consumers"]["w"]
        self.by_seed, self.used = collections.defaultdict(dict), set()
        self.result = result = crashq.result("result")
        self.skipped = {index for index, fault in enumerate(result["struck"].get("faults", [])) if fault["in_runs"] == 0}
        if runs == 1:
            self.by_seed.update((measure, {1: value}) for measure, value in numbers_of(result))
            return
        for row in csv.DictReader((crashq.directory / "result/runs.csv").read_text().splitlines()):
            if row["value"]:
                self.by_seed[row["measure"]][int(row["seed"])] = float(row["value"])

    def values(self, measure):
        return list((self.by_seed[WITH_FAILING_WORK.get(measure)] or self.by_seed[measure]).values())

    def mean(self, measure):
        return statistics.mean(self.values(measure))

    def had(self, measure):
        return max(self.values(measure)) > 0

    def rerun(self, *sets, without=()):
        """A fault that found its target down stays out."""
        scenario = copy.deepcopy(self.scenario)
        for index, fault in enumerate(scenario["faults"]):  # the name decides a fault's random numbers
            fault["name"] = f"{action_of(fault)}{index + 1}"
        scenario["faults"] = [fault for index, fault in enumerate(scenario["faults"]) if index not in {*without, *self.skipped}]
        return Run(self.crashq, scenario, self.runs, *sets)


def action_of(fault):
    return next(action for action in VERBS if action in fault)


# ---- causes ----

def targets_words(run, target):
    count = run.scenario["consumers"].get(str(target).removeprefix("consumer "), {}).get("count", 1)
    if isinstance(target, list):
        return " and ".join(target)
    if target in ("consumer w", "consumer v"):
        return {1: f"{target[-1]}.1", 2: f"both '{target[-1]}' consumers"}.get(count, f"all {count} '{target[-1]}' consumers")
    return "n1" if target == "leader of q" else target.removeprefix("consumer ")


def survivors_words(run, index):
    """A fault for a whole group misses a worker that another fault has killed."""
    targets = [str(fault[action_of(fault)]) for fault in run.scenario["faults"]]
    return r"|w\.\d(?: and w\.\d)?|w\.\d(?:, w\.\d)+(?: and (?:w\.\d|\d more))?" * (targets[index] == "consumer w" and "consumer w.1" in targets)


def faults_named(run, text):
    """The indices of the scenario's faults. The text must consist of them."""
    named = set()
    for index, fault in enumerate(run.scenario["faults"]):
        action = action_of(fault)
        for match in re.finditer(rf"(?:{re.escape(targets_words(run, fault[action]))}{survivors_words(run, index)}) {VERBS[action]} at ([0-9.]+) s", text):
            if index not in run.skipped and abs(float(match[1]) - number(fault["at"])) <= (0.0501 if number(fault["at"]) >= 1 else 0.000501):
                named.add(index)
                text = text.replace(match[0], "", 1)
                break
    assert named and text.strip() in ("", "and"), f"the scenario has no such fault: {text}"
    return named


def because_of_faults(run, match, measure):
    """Another fault, or another queue, can have a shorter outage of its own."""
    seed, named = int(match["seed"] or 1), faults_named(run, match["faults"])
    own = [f"queues.{queue}.{measure}" for queue in run.scenario["queues"]]
    measure = next((one for one in own if run.by_seed[one].get(seed) == run.by_seed[measure][seed]), measure)
    before, after = run.by_seed[measure][seed], run.rerun(without=named).by_seed[measure][seed]
    assert after < before
    if measure.startswith(("messages.", "jobs.")) or len(named | run.skipped) == len(run.scenario["faults"]):
        assert after <= {None: 0.01, "mostly ": 0.5, "partly ": 1}[match["extent"]] * before, f"{after} of {before} remain"


def because_of_capacity(run, match, measure):
    change = "prefetch=100" if "prefetch" in match["limit"] else "service=0s"
    seed = int(match["seed"] or 1)
    assert run.rerun(f"consumers.w.{change}", without=range(9)).by_seed[measure][seed] < run.by_seed[measure][seed] / 2
    assert run.rerun(without=range(9)).by_seed[measure][seed] > 0


def regardless(run, match, measure):
    seed = int(match["seed"] or 1)
    assert run.rerun(without=range(9)).by_seed[measure][seed] >= (0.01 if match["extent"] else 0.9) * run.by_seed[measure][seed]


def remains(run, match, measure):
    measure = measure.replace("processing", "delivery.longest")
    assert_rounded(match["time"], run.rerun(without=range(9)).by_seed[measure][int(match["seed"] or 1)])


def coincides(run, match, _):
    assert faults_named(run, match["faults"]) | run.skipped == set(range(len(run.scenario["faults"])))


LINK = r"(?:; in seed (?P<seed>\d+), this happened|,)? (?P<extent>mostly |partly )?"
CAUSES = {
    because_of_capacity: LINK + r"because (?P<limit>all consumers were busy|the consumers were too slow|'prefetch' held messages back)",
    because_of_faults: LINK + r"because (?P<faults>.*)",
    regardless: LINK + "regardless of the faults",
    remains: rf"; (?:in seed (?P<seed>\d+), )?an outage of (?P<time>{TIME}) remains without the faults",
    coincides: r" in a run in which (?P<faults>.*)",
}


# ---- what happened ----

def assert_harm(run, match, measure):
    """The parts that all sentences about a harm share."""
    hits = sum(value > 0 for value in run.values(measure))
    assert (hits, run.runs) == ((int(match["hits"]), int(match["runs"])) if match["hits"] else (run.runs, run.runs))
    if match["queue"]:
        assert run.values(f"queues.{match['queue']}.{measure}") == run.values(measure)
    if match["cause"]:
        apply(CAUSES, run, match["cause"], measure)


def assert_length(run, match, measure):
    values = run.values(measure)
    assert bool(match["mean"]) == (run.runs > 1 and not match["most"])
    assert_rounded(match["time"], max(values) if match["most"] else statistics.mean(values), 1 if match["least"] else 0.5)


def count(run, match):
    harmed = [value for value in run.values(COUNTS[match["words"]]) if value > 0]
    assert int(match["count"]) == max(harmed) and bool(match["most"]) == (min(harmed) < max(harmed))
    assert (match["verb"] == " was") == (max(harmed) == 1)
    assert_harm(run, match, COUNTS[match["words"]])


def stop(run, match):
    side = SIDES[match["side"]]
    assert_length(run, match, f"outage.{side}.stopped")
    if match["some"]:
        assert max(run.values(f"availability.{side}.max_gap")) < max(run.values(f"outage.{side}.stopped"))
    assert_harm(run, match, OUTAGES[match["side"]])


def outage(run, match):
    assert_length(run, match, OUTAGES[match["side"]])
    assert_harm(run, match, OUTAGES[match["side"]])


def lateness(run, match):
    side = SIDES[match["side"]]
    assert not run.had(f"outage.{side}.stopped") or run.mean(f"outage.{side}.late") > 0.85 * number(match["time"])
    assert not run.had("messages.lost_total") and not run.had("messages.failed")
    outage(run, match)


def outages(run, match):
    assert run.values(f"outage.{SIDES[match['side']]}.count") == [int(match["count"])] and (match["count"] == "2") == (match["word"] == "longer")
    outage(run, match)


def fell_behind(run, match):
    assert_harm(run, match, OUTAGES["delivery"])


def wait(run, match):
    assert_length(run, match, WAITS[match["words"]])
    assert_harm(run, match, WAITS[match["words"]])


def late(run, match):
    """`jobs.late` counts the late jobs of all producers. It is null if only a queue has a deadline."""
    seed, group, total = int(match["seed"] or 1), int(match["count"]), int(match["all"] or match["count"])
    if not run.by_seed["jobs.late"]:
        assert total == round(run.by_seed["queues.q.jobs.count"][seed] * (1 - run.by_seed["queues.q.jobs.on_time"][seed]))
        return
    every = run.by_seed["jobs.late"][seed]
    assert (total <= every if match["producer"] else total == every) and total / 4 <= group <= total
    if match["fate"] in FATES:
        assert run.by_seed[FATES[match["fate"]]][seed] > 0
    if match["cause"] and group == every:
        apply(CAUSES, run, f"; in seed {seed}, this happened{match['cause'].removeprefix(',')}" if match["seed"] else match["cause"], "jobs.late")


def no_loss(run, match):
    assert not run.had("messages.lost_total") and run.had("messages.attempted")
    if match["time"]:
        assert_rounded(match["time"], max(run.values("jobs.time_to_success.max")))


def held(run, match):
    assert_rounded(match["time"], max(run.values("outage.consumer_wait")))


def no_message(run, _):
    assert not run.had("messages.attempted")


def chance(run, match):
    assert not run.had("messages.lost_total") and int(match["runs"]) == run.runs
    assert bool(match["calm"]) == (not run.scenario["faults"])
    assert_rounded(match["share"], 1 - 0.05 ** (1 / run.runs))


def open_jobs(run, match):
    assert int(match["count"]) == math.ceil(run.mean("jobs.open"))


def storm(run, match):
    assert sum(value > 0 for value in run.values("storm.count")) == int(match["hits"] or 1)
    assert_rounded(match["share"] or "0.00 %", run.mean("storm.success_share"))
    if match["faults"]:
        assert not run.rerun(without=faults_named(run, match["faults"])).had("storm.count")


# ---- why ----

def backlog(run, match):
    assert run.values("messages.backlog") == [int(match["count"])]
    assert_rounded(match["time"], run.mean("outage.delivery.late"))


def failover(run, match):
    parts = re.findall(TIME, match["parts"])
    assert bool(match["mean"]) == (run.runs > 1) and run.had("elections.held")
    assert_rounded(f"{sum(map(number, parts)):.2g} s", run.mean("outage.publish.longest"))


def capacity(run, match):
    assert_rounded(match["offered"], run.mean("throughput.offered"))
    round_trip = 2 * number(run.scenario["network"]["latency"]) if match["prefetch"] else 0
    possible = run.consumer.get("count", 1) / (number(run.consumer["service"]) + round_trip)
    assert number(match["rate"]) < number(match["offered"]) and math.isclose(number(match["rate"]), possible, rel_tol=0.1)


def overloaded(run, match):
    share = statistics.mean(share for share in run.values("jobs.overload") if share > 0)
    finished, offered = number(match["finished"]), number(match["offered"])
    assert math.isclose(finished, offered * (1 - share), rel_tol=0.1)
    assert not match["after"] or math.isclose(number(match["after"]), number(match["deadline"]) * (1 - share) / share, rel_tol=0.1)


def failing_work(run, match):
    state = {"saturated or slow": "busy"}.get(match["state"], match["state"])
    assert run.had(f"dependencies.db.longest_stop.{state}")


def failing_jobs_in_a_row(run, _):
    assert run.had("jobs.failed_attempts") and run.had("outage.work.stopped")


def time_spent(run, match):
    for sample in "typical", "slowest":
        spent = {words: run.mean(f"jobs.{sample}.{state}") for words, state in STATES.items()}
        parts = re.findall(rf"({TIME}) ({'|'.join(STATES)})", match[sample])
        assert [words for _, words in parts] == sorted(spent, key=spent.get, reverse=True)[:1 + match[sample].count(" and ")]
        for time, words in parts:
            assert_rounded(time, spent[words])


def branch(run, match):
    assert run.rerun("consumers.v.service=0s").status == 0 and run.scenario["consumers"]["v"]["queue"] == match["queue"]


def bottleneck(run, match):
    assert_rounded(match["time"], run.mean("dependencies.db.saturated"))
    if match["share"]:
        served = run.mean("dependencies.db.calls") - run.mean("dependencies.db.failed_calls")
        assert_rounded(match["share"], run.mean("dependencies.db.wasted_calls") / served)


def repeats(run, match):
    assert_rounded(match["share"], run.mean("consumers.w.repeat_share"))
    assert (match["kind"] == "retried") == run.had("jobs.failed_attempts")


def storm_reason(run, match):
    assert_rounded(match["attempts"], run.mean("storm.attempts_per_job"))
    assert_rounded(match["share"], run.mean("storm.waste_share"))


def stage(run, match):
    assert "publish-to" in run.scenario["consumers"][match["stage"]]
    assert run.had({"repeat": "queues.q.messages.duplicated", "alarm": "alarms.blocked", "full": "messages.overflowed"}[
        re.search("repeat|alarm|full", match[0])[0]])


# Each of these sentences needs a setting or an event.
FACTS = {
    "the queue keeps its messages only in memory": lambda run: any(queue.get("durable") is False for queue in run.scenario["queues"].values()),
    "messages that are not persistent do not survive a restart": lambda run: run.producer.get("persistent") is False,
    "the broker accepted messages before they were on its disk": lambda run: run.queue.get("fsync") == "never",
    "every disk of the queue was wiped": lambda run: run.scenario["faults"][0].get("disk") == "wipe",
    "the leader confirmed messages before its successor had them": lambda run: run.queue.get("confirm-after") == "primary",
    "the broker deletes a message before it is processed ('ack: auto')": lambda run: run.consumer.get("ack") == "auto",
    "a worker died after acknowledging a message that it had not finished": lambda run: run.consumer.get("ack") == "first",
    "messages waited for longer than their TTL": lambda run: run.had("messages.removed.ttl"),
    "the full queue dropped messages at its length limit": lambda run: run.had("messages.removed.max_length"),
    "messages disappeared after being dead-lettered": lambda run: run.had("messages.dead_lettered"),
    "a full queue rejected publishes": lambda run: run.had("messages.overflowed"),
    "a memory or disk alarm blocked the producers": lambda run: run.had("alarms.blocked"),
    "too many nodes were down or cut off to form a majority": lambda run: run.had("availability.service.by_cause.no_majority"),
    "a leader that was still running was replaced": lambda run: run.had("queues.q.leader_changes") and "pause" in run.scenario["faults"][0],
    "a producer resent its unconfirmed messages after losing its connection": lambda run: run.had("availability.publish.connections_lost"),
    "the producer resent messages whose confirms took longer than 'retry.timeout'": lambda run: max(run.values("latency.confirm.max")) >= 10,
    "these runs give no bound for the chance of a loss": lambda run: run.skipped,
    "a consumer lost its connection before it had acknowledged processed messages": lambda run: run.had("availability.delivery.connections_lost"),
    "the group read the messages since its last automatic commit again ('commit-interval')": lambda run: run.queue.get("kind") == "log",
    "each replica delivers a copy, and the consumers' 'dedupe' is off": lambda run: run.consumer["dedupe"] == {"window": 0},
    "each replica delivers a copy, and workers do not share their memory ('dedupe.shared')":
        lambda run: not run.rerun("consumers.w.dedupe.shared=true").had("messages.duplicated"),
    "messages that a consumer fails to process are requeued": lambda run: run.had("jobs.failed_attempts"),
    "poison messages fail on every delivery, and without a 'delivery-limit' they hold the workers forever":
        lambda run: not run.rerun("queues.q.delivery-limit=1").had("messages.pending"),
    "messages piled up in a consumer's buffer": lambda run: run.mean("jobs.slowest.buffered") > 0,
    "messages waited in the buffer of a consumer that a fault had frozen or slowed": lambda run: run.had("outage.consumer_wait"),
    "the consumers kept working while they received no messages": lambda run: run.had("outage.delivery.stopped") and "service" in run.consumer,
    "the consumers that should take them were away when the run ended": lambda run: run.had("messages.abandoned"),
    "dead letters waited for a consumer of their next queue": lambda run: run.had("messages.dead_letters_received"),
    "all of them were retries of failed attempts": lambda run: run.values("jobs.failed_attempts") == run.values("messages.duplicated"),
    "retries of failed attempts count as duplicates": lambda run: run.had("jobs.failed_attempts") and run.had("messages.duplicated"),
}


def fact(run, match):
    assert FACTS[match[0]](run)


# ---- what to change ----

def remedy(run, match):
    """The sentence is about the loss that it has explained, and a second fault can cause another one."""
    sections = {"durable": "queues.q", "fsync": "queues.q", "confirm-after": "queues.q", "persistent": "producers.p", "ack": "consumers.w"}
    changes = [f"{sections[key]}.{key}={value}" for key, value in re.findall(r"'([\w-]+): (\w+)'", match["settings"])]
    assert not run.rerun(*changes).had("messages.lost_total")


def fix(run, match):
    sets = shlex.split(match["changes"])[1::2]
    seeds = run.result["summary"]["fix"]["seeds"]
    assert run.status == 1 and len(seeds) == int(match["runs"])
    for seed in seeds[0], seeds[-1]:
        fixed = Run(run.crashq, run.scenario, 1, f"seed={seed}", *sets)
        # The seeds pass together. One of them is too little evidence for a queue without a guarantee.
        doubts = [one["why"] for one in fixed.result["expectations"] if not one["tested"]]
        assert fixed.status == 0 or (fixed.status == 3 and doubts and all("allow a loss" in doubt for doubt in doubts))
        for noun, before, after in re.findall(rf"({'|'.join(WORSE)}) go(?:es)? from (.+?) to ([0-9.]+(?: (?:µs|ms|s|min))?)", match["worse"] or ""):
            if seed == int(match["seed"]):
                assert_rounded(before, run.by_seed[WORSE[noun]][seed])
                assert_rounded(after, fixed.values(WORSE[noun])[0])


def loss_event(run, match):
    event = run.result["summary"]["proof"]["loss_event"]
    assert run.had("messages.lost_total") and match["message"] == event["message"] and abs(float(match["time"]) - event["at"]) <= 0.0501


def timeout(run, match):
    key = {None: "", "producers": "producers.p.", "consumers": "consumers.w."}[match["clients"]] + match["key"]
    proof = run.result["summary"]["proof"]["timeout"]
    measure = f"queues.{proof['queue']}.outage.{SIDES[match['side']]}.longest"
    assert run.rerun(f"{key}={match['value']}").values(measure) == run.values(measure)
    shorter = run.rerun(f"{key}={proof['tried']}")
    assert any(after < before for after, before in zip(shorter.values(measure), run.values(measure), strict=True))


SIDE = "(?P<side>publishing|delivery)"
TEMPLATES = {
    count: rf"{RUNS}(?P<most>up to )?(?P<count>\d+) (?:(?:confirmed )?message|duplicate)(?P<verb> was|s were) (?P<words>{'|'.join(COUNTS)}){WHERE}",
    late: r"(?:in seed (?P<seed>\d+), )?(?P<count>\d+) (?:of the (?P<all>\d+) late )?jobs? (?:of producer (?P<producer>\w+) )?(?:was|were) "
          rf"(?P<fate>late|slow|{'|'.join(FATES)})(?P<cause>[ ,;].*)?",
    stop: rf"{RUNS}{SIDE}(?P<some> of some messages)? stopped for {LENGTH}{WHERE}",
    outage: rf"{RUNS}{SIDE} had an outage of {LENGTH}{WHERE}",
    lateness: rf"{RUNS}{SIDE} ran late for {LENGTH}{WHERE}",
    outages: rf"{RUNS}the (?P<word>longer|longest) of (?P<count>\d+) {SIDE} outages lasted {LENGTH}{WHERE}",
    fell_behind: rf"{RUNS}delivery fell behind{WHERE}",
    wait: rf"{RUNS}(?P<words>{'|'.join(WAITS)}) {LENGTH}{WHERE}",
    no_loss: rf"no message was lost(?:, but the slowest took (?P<time>{TIME}) from end to end)?",
    held: rf"messages waited for up to (?P<time>{TIME}) at a consumer that a fault had frozen or slowed",
    no_message: "no message was published",
    chance: rf"it takes more than (?P<runs>\d+) runs to rule out a loss: its chance in a run(?P<calm> without faults)? could still be (?P<share>{SHARE})",
    open_jobs: r"(?P<count>\d+) jobs? had not succeeded when the run ended; the throughput and the availability count a failed attempt as processed",
    storm: rf"{RUNS}the system (?:never recovered after (?P<faults>[^:]*)|fell behind and never recovered): with no fault active, it finished "
           rf"(?:none|only (?P<share>{SHARE})) of a load that it had handled before",
    backlog: rf"the backlog of (?P<count>\d+) messages took another (?P<time>{TIME}) to clear",
    failover: rf"(?P<mean>on average, )?it took (?P<parts>(?:{TIME} (?:to detect the failure|to get a new leader|for the producers to resume)(?:, | and )?)+)",
    capacity: r"(?P<prefetch>with this 'prefetch', )?the consumers can process only (?P<rate>[0-9.]+) of (?P<offered>[0-9.]+) messages/s",
    overloaded: r"(?:the system|queue \w+) is overloaded: it can finish only (?P<finished>[0-9.]+) of (?P<offered>[0-9.]+) jobs/s"
                rf"(?:, so after about (?P<after>{TIME}) of this load, jobs wait for longer than (?P<deadline>{TIME}))?",
    failing_work: r"attempts failed or hung because dependency db was (?P<state>down|paused|saturated or slow)",
    failing_jobs_in_a_row: r"attempts kept failing or hanging, and none succeeded",
    time_spent: r"typical jobs spent (?P<typical>.*); the slowest 1 % spent (?P<slowest>.*)",
    branch: r"the first late job waited for its slowest branch, queue (?P<queue>\w+)",
    bottleneck: rf"dependency db was (?:the bottleneck: it was )?saturated for (?P<time>{TIME})(?:, and (?P<share>{SHARE}) of its calls were wasted on "
                r"attempts that had been abandoned)?",
    repeats: rf"(?P<kind>retried|redelivered) jobs held the workers of 'w' for (?P<share>{SHARE}) of their busy time",
    storm_reason: r"retries sustain this: the workers made (?P<attempts>[0-9.]+) attempts per new job, and dependency db spent "
                  rf"(?P<share>{SHARE}) of its calls on attempts that had been abandoned",
    stage: r"(?:the first stage to repeat work was|a memory or disk alarm kept stage|stage) '(?P<stage>\w+)'"
           "(?: from publishing its results| had to wait because its next queue was full)?",
    loss_event: r"(?:in seed \d+, )?message (?P<message>\S+) was lost at (?P<time>[0-9.]+) s, .*",
    fact: "|".join(map(re.escape, FACTS)),
    remedy: r"the usual fix, which was not tested here, is (?P<settings>.*)",
    fix: r"with (?P<changes>--set .*?), all (?P<runs>\d+) seeds pass, but .*?(?:; in seed (?P<seed>\d+), (?P<worse>.*))?",
    timeout: rf"lowering '(?P<key>[\w.-]+)' (?:on the (?P<clients>\w+) )?\((?P<value>[\w.]+)\) shortens the {SIDE} outage"
             "(?:, but has a side effect: .*)?",
}


def test_each_sentence_is_true_of_its_runs(crashq):
    used, wrong = set(), []
    for failure in FAILURES:
        for index in range(SCENARIOS):
            rng = random.Random(f"{failure.__name__} {index}")
            run = Run(crashq, scenario_of(failure, rng), rng.choice([1, 1, 3]))
            for sentence in run.sentences:
                try:
                    apply(TEMPLATES, run, sentence[0].lower() + sentence[1:].removesuffix("."))
                except AssertionError as error:
                    wrong.append(f"{failure.__name__} {index}: {sentence} {str(error).splitlines()[0]}")
            used |= run.used
    assert not wrong, f"{len(wrong)} sentences are wrong:\n" + "\n".join(wrong[:60])
    # These are rare, so test_explanations.py, test_failing_work.py, test_fix_law.py and test_plain_output.py have cases for them.
    assert used | {remains, remedy, failing_work, loss_event, held, fell_behind} == {*TEMPLATES, *CAUSES}
