"""Tests laws on generated pipelines. Usage: pipeline_laws.py CRASHQ FIRST_SEED COUNT"""
import json
import random
import subprocess
import sys

CRASHQ = sys.argv[1]


def crashq(*arguments):
    return subprocess.run([CRASHQ, *arguments], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=True).stdout


def simulate(scenario):
    with open("generated.yaml", "w") as file:
        json.dump(scenario, file)
    return json.loads(crashq("run", "generated.yaml", "--json", "--jobs", "1", "--out", "generated", "--force"))


def chain(queues, consumers, producer):
    for i, consumer in enumerate(consumers):
        consumer["queue"] = f"q{i}"
        if i + 1 < len(consumers):
            consumer["publish-to"] = f"q{i + 1}"
    return {
        "queues": {f"q{i}": queue for i, queue in enumerate(queues)},
        "consumers": {f"s{i}": consumer for i, consumer in enumerate(consumers)},
        "producers": {"p": {"queue": "q0", **producer}},
    }


def faulty_pipeline(rng):
    kinds = [{}, {"fsync": "never"}, {"replication": "quorum"}, {"replication": "active"},
             {"replication": "passive", "confirm-after": "primary", "ship": {"every": "200ms"}},
             {"replication": "passive", "kind": "log", "partitions": 2}]
    queues = rng.choices(kinds, k=rng.randint(2, 4))
    consumers = []
    for queue in queues:
        consumer = {"count": rng.randint(1, 3), "service": f"exponential({rng.randint(1, 30)}ms)"}
        if "kind" in queue:  # with dedupe, a log keeps the names that the trace needs
            consumer.update({"session-timeout": "1s", "heartbeat-interval": "200ms", "dedupe": {}})
        else:
            consumer["ack"] = rng.choice(["manual", "manual", "first", "auto"])
        if rng.random() < 0.4:
            consumer["dedupe"] = rng.choice([{}, {"shared": "true", "claim-timeout": "1s"}])
        if len(consumers) + 1 < len(queues) and rng.random() < 0.2:
            consumer["publisher"] = {"confirms": "false"}
        consumers.append(consumer)
    faults = [{"every": "exponential(1s)", "kill": f"consumer s{rng.randrange(len(queues))}", "restart": "200ms"},
              {"at": "uniform(1s..3s)", "power-off": "random", "restart": "500ms"}]
    latency = f"{10 ** rng.uniform(-1, 1.3):.2f}ms"
    routing = "auto" if any("kind" in queue for queue in queues) else rng.choice(["auto", "forward"])
    return {**chain(queues, consumers, {"rate": "20/s"}), "duration": "4s", "drain": {"for": "5m"}, "faults": faults,
            "cluster": {"nodes": 3, "routing": routing}, "network": {"latency": latency}}


def measures_agree_with_the_trace(rng):
    scenario = faulty_pipeline(rng)
    result = simulate(scenario)
    last = f"s{len(scenario['consumers']) - 1}."
    original, current, due, finished, duplicates = {}, {}, {}, {}, 0
    for event in map(json.loads, crashq("trace", "generated", "--all", "--as", "jsonl").splitlines()):
        if event["event"] == "due":
            original[event["message"]] = current.get(event["actor"], event["message"])
            due.setdefault(original[event["message"]], event["time"])
        elif event["event"] == "produced":
            current[event["peer"]] = original[event["message"]]
        elif event["event"] == "processed" and event["actor"].startswith(last):
            duplicates += original[event["message"]] in finished
            finished.setdefault(original[event["message"]], event["time"])
    messages = result["messages"]
    mean = sum(time - due[job] for job, time in finished.items()) / len(finished)
    measured = (messages["attempted"], messages["lost_total"] + messages["pending"], messages["duplicated"])
    assert measured == (len(due), len(due) - len(finished), duplicates), (measured, len(finished), duplicates)
    assert abs(result["latency"]["completion"]["mean"] / mean - 1) < 1e-4


def a_tandem_matches_theory(rng):
    """By Burke's theorem, each stage of a tandem of M/M/1 queues adds 1 / (mu - lambda) to the mean latency."""
    gap = 10 ** rng.uniform(-3, 2)
    loads = [rng.uniform(0.1, 0.6) for _ in range(rng.randint(2, 5))]
    consumers = [{"service": f"exponential({load * gap:.9f}s)"} for load in loads]
    result = simulate({
        **chain([{"durable": "false"}] * len(loads), consumers, {"rate": f"{1 / gap:.6f}/s"}),
        "duration": f"{20000 * gap:.3f}s", "drain": {"for": f"{100 * gap:.3f}s"}, "seed": rng.randrange(1, 10**6),
        "cluster": {"cpu": "0s", "client-detector": {"timeout": "never"}},
        "network": {"latency": "0s", "bandwidth": "unlimited"}})
    ratio = result["latency"]["completion"]["mean"] / sum(load * gap / (1 - load) for load in loads)
    assert abs(ratio - 1) < 0.08, ratio  # about three standard errors at the highest load
    assert result["outage"]["processing"] == 0, "a stable pipeline has no outage"


def main():
    failures = 0
    for seed in range(int(sys.argv[2]), int(sys.argv[2]) + int(sys.argv[3])):
        law = a_tandem_matches_theory if seed % 10 == 0 else measures_agree_with_the_trace
        try:
            law(random.Random(seed))
        except (AssertionError, subprocess.CalledProcessError) as error:
            print(f"seed {seed}: {law.__name__}: {error}")
            failures += 1
    return failures > 0


sys.exit(main())
