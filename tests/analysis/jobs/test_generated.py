"""Compares the measures of jobs with a calculation from the trace, which knows only who must finish each job."""
import copy
import csv
import json
import os
import random
import re

import pytest

FIRST_SEED = int(os.environ.get("SEED", 1))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("SYSTEMS", 300 if os.environ.get("FULL_SIZE") else 8)))
ANY_VERDICT = (0, 1, 3)
QUEUES = [{}, {"fsync": "never"}, {"replication": "quorum"}, {"max-length": 3, "overflow": "reject"}, {"ttl": "300ms"},
          {"replication": "passive", "confirm-after": "primary", "ship": {"every": "200ms"}}]


class System:
    """A tree of queues and consumers. `last` lists, for each producer group, the consumer groups that end its branches."""

    def __init__(self, seed):
        self.rng = rng = random.Random(seed)
        self.scenario = {"seed": seed, "duration": "3s", "cluster": {"nodes": 3}, "queues": {}, "producers": {}, "consumers": {},
                         "drain": rng.choice([{"for": "1m"}, {"for": "100ms", "heal": "none"}])}
        self.last = {name: self.add_producer(name) for name in ["p", "r"][:rng.randint(1, 2)]}
        self.warm_up_ms = rng.choice([0, 0, 500])
        self.deadline_ms = round(10 ** rng.uniform(1.3, 3.3))
        self.scenario["warm-up"] = f"{self.warm_up_ms}ms"
        self.scenario["expect"] = {"on-time": f"90% within {self.deadline_ms}ms"}
        self.scenario["faults"] = [self.draw_fault() for _ in range(rng.randint(0, 3))]
        if not any("kind" in queue for queue in self.scenario["queues"].values()):  # a log's clients go to its leaders
            self.scenario["cluster"]["routing"] = rng.choice(["auto", "forward"])

    def draw_fault(self):
        rng = self.rng
        consumer = "consumer " + rng.choice(list(self.scenario["consumers"]))
        action, target = rng.choice([("kill", consumer), ("stall", consumer), ("pause", consumer), ("isolate", consumer),
                                      ("kill", "random"), ("power-off", "random"), ("isolate", "random"), ("isolate", "producer p")])
        end = "restart" if action in ("kill", "power-off") else "for"
        return {"at": "uniform(500ms..3s)", action: target, end: rng.choice(["200ms", "1s", "5s"])}

    def add_queue(self, settings):
        name = f"q{len(self.scenario['queues'])}"
        self.scenario["queues"][name] = dict(settings)
        return name

    def add_consumer(self, queue, settings):
        name = f"c{len(self.scenario['consumers'])}"
        self.scenario["consumers"][name] = {"queue": queue, "count": self.rng.randint(1, 2),
                                            "service": f"exponential({self.rng.randint(2, 60)}ms)", **settings}
        return name

    def add_producer(self, name):
        rng = self.rng
        producer = rng.choice([{"rate": "10/s"}, {"every": "110ms", "count": 2}, {"rate": "10/s", "confirms": "false"},
                                {"rate": "10/s", "deadline": "300ms"}, {"closed-loop": {"in-flight": 2}, "messages": 30}])
        self.scenario["producers"][name] = producer
        if rng.random() < 0.7:
            producer["queue"], last = self.add_branch(depth=0, may_be_log=True)
            return last
        branches = [self.add_branch(depth=1, may_be_log=False) for _ in range(2)]
        queues = [queue for queue, _ in branches] + [self.add_queue({})]  # a queue without consumers is no branch
        producer["exchange"] = name
        self.scenario.setdefault("exchanges", {})[name] = {"type": "fanout"}
        self.scenario.setdefault("bindings", []).extend({"exchange": name, "queue": queue} for queue in queues)
        return [consumer for _, last in branches for consumer in last]

    def add_branch(self, depth, may_be_log):
        """Returns its first queue and its last consumers."""
        rng = self.rng
        kind = rng.choice(["plain", "plain", "delayed", "rejecting"] + ["log"] * may_be_log)
        if kind == "log":  # with dedupe, a log keeps the names that the trace needs
            queue = self.add_queue({"kind": "log", "replication": "passive", "partitions": 2})
            member = {"session-timeout": "1s", "heartbeat-interval": "200ms", "dedupe": {}}
            groups = [self.add_consumer(queue, {**member, "group": group}) for group in ["a", "b"][:rng.randint(1, 2)]]
            return queue, self.add_rest(groups[0], depth) + groups[1:]
        queue = self.add_queue(rng.choice(QUEUES))
        if kind == "rejecting":
            return queue, [self.add_rejecting(queue)]
        settings = rng.choice([{}, {"prefetch": 1}, {"ack": "first"}, {"ack": "auto"}, {"after-disconnect": "continue"},
                                {"dedupe": {"shared": "true", "claim-timeout": "1s"}}])
        last = self.add_rest(self.add_consumer(queue, settings), depth)
        return (self.add_queue({"ttl": "100ms", "dead-letter": {"queue": queue}}) if kind == "delayed" else queue), last

    def add_rest(self, consumer, depth):
        if depth == 2 or self.rng.random() < 0.6:
            return [consumer]
        self.scenario["consumers"][consumer]["publish-to"], last = self.add_branch(depth + 1, may_be_log=True)
        return last

    def add_rejecting(self, queue):
        """Its work ends with the connection, so the trace shows every rejection."""
        way = self.rng.choice(["requeue", "drop", "retry", "dead"])
        if way in ("retry", "dead"):
            target = self.add_queue({"ttl": "200ms", "dead-letter": {"queue": queue}} if way == "retry" else {})
            self.scenario["queues"][queue]["dead-letter"] = {"queue": target}
        if way == "dead":
            self.add_consumer(target, {})
        reject = {"probability": "30%", "requeue": str(way == "requeue").lower()}
        return self.add_consumer(queue, {"reject": reject, "after-disconnect": "interrupt"})


def simulate(crashq, scenario):
    crashq("run", crashq.write("system.yaml", scenario), "--jobs", 1, "--out", "result", "--force", status=ANY_VERDICT)
    trace = crashq("trace", "result", "--all", "--as", "jsonl", status=ANY_VERDICT).stdout
    events = [json.loads(line) for line in trace.splitlines() if '"message"' in line]
    if any("reject" in consumer for consumer in scenario["consumers"].values()):  # only the text tells which answers are rejections
        words = re.findall(r" s +c\d+\.\d+ +(acknowledged|rejected) ", crashq("trace", "result", "--all", status=ANY_VERDICT).stdout)
        answers = [event for event in events if event["event"] == "acknowledged"]
        assert len(words) == len(answers)
        for answer, word in zip(answers, words):
            answer["event"] = word
    return crashq.result("result")["jobs"], events


def times_to_success(system, events):
    """Maps each job after the warm-up to its nanoseconds, or to infinity."""
    job_of, input_of, due, successes = {}, {}, {}, {}
    rejected = {(event["time"], event["actor"], event["message"]) for event in events if event["event"] == "rejected"}
    for event in events:
        now, group = round(event["time"] * 1e9), event.get("actor", "").split(".")[0]
        if event["event"] == "due":
            job_of[event["message"]] = input_of.get(event["actor"], event["message"])
            due.setdefault(job_of[event["message"]], now)
        elif event["event"] == "produced":
            input_of[event["peer"]] = job_of[event["message"]]
        elif event["event"] == "processed" and (event["time"], event["actor"], event["message"]) not in rejected:
            successes.setdefault((job_of[event["message"]], group), now)
    return {job: max(successes.get((job, group), float("inf")) for group in system.last[job.split(".")[0]]) - start
            for job, start in due.items() if start >= system.warm_up_ms * 10**6}


def share_on_time(system, times):
    groups = [[time for job, time in times.items() if job.startswith(name + ".")] for name in system.last]
    return min(sum(time <= system.deadline_ms * 10**6 for time in group) / len(group) for group in groups if group)


@pytest.mark.parametrize("seed", SEEDS)
def test_the_measures_agree_with_the_trace(crashq, seed):
    system = System(seed)
    jobs, events = simulate(crashq, system.scenario)
    times = times_to_success(system, events)
    finite = [time / 1e9 for time in times.values() if time < float("inf")]
    assert (jobs["count"], jobs["succeeded"]) == (len(times), len(finite))
    assert jobs["on_time"] == (pytest.approx(share_on_time(system, times), abs=1e-6) if times else None)
    assert jobs["time_to_success"]["max"] == (pytest.approx(max(finite), rel=1e-5) if finite else None)


@pytest.mark.parametrize("drain", ["1m", "1ms"])
def test_the_parked_jobs_of_a_backlog_keep_their_times(crashq, drain):
    _, events = simulate(crashq, {
        "duration": "1s", "drain": {"for": drain}, "queues": {"q": {}}, "consumers": {"c": {"queue": "q", "service": "100us"}},
        "producers": {"p": {"queue": "q", "rate": "1000/s"}, "r": {"queue": "q", "rate": "1000/s", "confirms": "false"}},
        "faults": [{"at": "1ms", "stop": "consumer c", "restart": "2s"}]})
    times = {(event["message"], event["event"]): event["time"] for event in events}
    rows = list(csv.DictReader(crashq("trace", "result", "--as", "csv", status=ANY_VERDICT).stdout.splitlines()))
    assert len(rows) == sum(event["event"] == "due" for event in events) > 1800
    for row in (row for row in rows if 0.01 < float(row["due"]) < 0.99):
        job, has_confirms = row["job"], row["job"].startswith("p")
        queued = times[job, "answered" if has_confirms else "published"]
        assert float(row["due"]) == pytest.approx(times[job, "due"], abs=1e-6)
        assert float(row["publishing"]) == pytest.approx(queued - times[job, "due"], abs=1e-6)
        assert bool(row["confirmed"]) == has_confirms
        assert row["fate"] == ("succeeded" if (job, "processed") in times else "open")


def test_finishing_earlier_never_lowers_the_share(crashq):
    compared = 0
    for seed in SEEDS[::4]:
        system = System(seed)
        faster = {**copy.deepcopy(system.scenario), "faults": []}
        for consumer in faster["consumers"].values():
            consumer["service"] = "10us"
        (slow, slow_events), (fast, fast_events) = simulate(crashq, system.scenario), simulate(crashq, faster)
        before, after = times_to_success(system, slow_events), times_to_success(system, fast_events)
        if before and before.keys() == after.keys() and all(after[job] <= before[job] for job in before):
            compared += 1
            assert fast["on_time"] >= slow["on_time"], seed
    assert compared > 0
