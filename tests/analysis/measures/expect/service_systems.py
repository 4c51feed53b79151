"""Generates the systems on which the tests of this folder check their laws. Each function maps a seed to a scenario."""
import math
import random


def duration(seconds):
    return f"{max(1, round(seconds * 1e6))}us"


def log_uniform(rng, low, high):
    return math.exp(rng.uniform(math.log(low), math.log(high)))


def healthy(seed):
    """No faults. Jobs of 1 ms to 10 min, links of 0.1 to 80 ms, loads of 20 to 90 %, and about 400 jobs."""
    rng = random.Random(f"healthy system {seed}")
    kind = ["plain", "retries", "poison", "delay", "pipeline", "log"][seed % 6]
    link, jitter, job = log_uniform(rng, 1e-4, .08), log_uniform(rng, 1.2, 6), log_uniform(rng, 1e-3, 600)
    workers = rng.randint(1, 8)
    rate = min(40, rng.uniform(.2, .9) * workers / (job * 1.06 + 4 * link * jitter ** .3))
    replication = rng.choice(["none", "passive"] if kind == "log" else ["none", "passive", "quorum"])
    heartbeats = {"timeout": duration(max(5, job))}  # long ones only save CPU time
    queue = {"replication": replication}
    producer = {"queue": "q", "every": f"exponential({duration(1 / rate)})"}
    consumer = {"queue": "q", "count": workers, "prefetch": rng.choice([1, 10]), "service": rng.choice(["{}", "exponential({})"]).format(duration(job))}
    scenario = {"seed": seed, "duration": duration(max(20, 400 / rate)), "drain": {"for": duration(60 + 100 * job)},
                "measures": {"window": duration(max(1, 4 / rate))},
                "cluster": {"nodes": 1 if replication == "none" else 3, "detector": heartbeats, "client-detector": heartbeats},
                "network": {"latency": f"lognormal(median {duration(link)} p99 {duration(link * jitter)})"},
                "queues": {"q": queue}, "producers": {"p": producer}, "consumers": {"w": consumer},
                "expect": {"availability": "99.9%", "max-outage": duration(max(rng.choice([1, 10, 60]), 12 * link * jitter))}}
    if rng.random() < .1:
        producer["confirms"] = False
    if rng.random() < .1:
        producer["batch"] = {"linger": "50ms"}
    if kind == "retries":
        consumer["reject"] = {"probability": f"{rng.randint(1, 5)}%"}
        consumer["job-retry"] = {"attempts": 10, "backoff": "20ms..200ms", "wait-in": rng.choice(["queue", "worker"])}
    elif kind == "poison":
        scenario["queues"]["dead"], queue["dead-letter"] = {}, {"queue": "dead"}
        consumer["reject"] = {"poison-every": rng.choice([40, 100]), "requeue": False}
    elif kind == "delay":
        scenario["queues"]["later"] = {"ttl": rng.choice(["2s", "30s"]), "dead-letter": {"queue": "q"}}
        producer["queue"] = "later"
    elif kind == "pipeline":
        scenario["queues"]["next"] = dict(queue)
        scenario["consumers"]["v"] = consumer | {"queue": "next", "service": f"exponential({duration(job * rng.uniform(.1, 1))})"}
        consumer["publish-to"] = "next"
    elif kind == "log":
        queue.update(kind="log", partitions=workers * rng.choice([1, 2]))
        del consumer["prefetch"]
        consumer.update({"poll-timeout": duration(300 + 100 * job), "session-timeout": duration(max(45, 3 * job)),
                         "heartbeat-interval": duration(max(3, job / 2)), "commit": "manual"})
    if replication == "quorum":
        scenario["cluster"]["routing"] = rng.choice(["auto", "forward"])
    return scenario


def loaded(seed, low, high):
    """The bottleneck has a load between `low` and `high`. It is a pool, a later stage, or a dependency that two queues share."""
    rng = random.Random(f"loaded system {seed}")
    kind = ["pool", "pipeline", "concurrency", "rate-limit"][seed % 4]
    rate, servers, load = rng.choice([.5, 1, 2, 5, 10, 20, 100]), rng.choice([1, 2, 4, 10]), rng.uniform(low, high)
    time = rng.choice(["{}", "exponential({})"]).format(duration(load * servers / rate))
    worker = {"queue": "q", "count": servers, "prefetch": rng.choice([1, 10]), "service": time}
    scenario = {"seed": seed, "drain": {"for": "1h"}, "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": f"{rate}/s"}},
                "consumers": {"w": worker}, "expect": {"on-time": "99% within 1h"}}
    if kind == "pipeline":
        scenario["queues"]["next"] = {}
        scenario["consumers"] = {"first": {"queue": "q", "count": 4, "service": duration(1 / rate), "publish-to": "next"}, "w": worker | {"queue": "next"}}
    elif kind != "pool":
        limit = {"concurrency": servers, "service": time} if kind == "concurrency" else {"rate-limit": f"{60 * rate / load:.4f}/min", "service": "1ms"}
        caller = {"count": rng.choice([25, 250]), "prefetch": 1, "calls": "db", "job-retry": {"attempts": "unlimited", "backoff": "100ms..5s"}}
        scenario |= {"dependencies": {"db": limit}, "queues": {"q": {}, "other": {}},
                     "producers": {name: {"queue": name, "rate": f"{rate / 2}/s"} for name in ("q", "other")},
                     "consumers": {f"{name}-worker": caller | {"queue": name} for name in ("q", "other")}}
    if rng.random() < .5:
        scenario["faults"] = [{"at": "20s", "kill": "n1", "restart": "1s"}]
    return scenario


BOTTLENECKS = ["pool", "group", "worker", "dependency", "disk", "link", "cpu", "partition"]


def bottlenecked(seed, low, high):
    """One resource has a load between `low` and `high`, in a short run whose loose expectations it meets. Half of them have an early fault."""
    rng = random.Random(f"bottlenecked system {seed}")
    kind, rate, load = BOTTLENECKS[seed % len(BOTTLENECKS)], log_uniform(rng, 2, 50), rng.uniform(low, high)
    time, size = rng.choice(["{}", "exponential({})"]), rng.choice([20_000, 100_000, 500_000])
    worker = {"queue": "q", "count": 4, "service": duration(.2 / rate)}
    scenario = {"seed": seed, "duration": "30s", "drain": {"for": "5min"}, "queues": {"q": {}},
                "producers": {"p": {"queue": "q"} | rng.choice([{"rate": f"{rate:.3f}/s"}, {"every": duration(1 / rate)}])}, "consumers": {"w": worker},
                "expect": rng.choice([{"on-time": "95% within 2min"}, {"max-outage": "3min"}, {"completion.p50": "1min"}])}
    if kind == "pool":
        worker |= {"service": time.format(duration(4 * load / rate)), "prefetch": rng.choice([1, 100])}
    elif kind in ("group", "worker"):  # round-robin gives each worker the same share, as long as its prefetch lasts
        slow = 4 if kind == "group" else 1
        scenario["consumers"]["slow"] = {"queue": "q", "count": slow, "prefetch": 1000, "service": time.format(duration((4 + slow) * load / rate))}
    elif kind == "dependency":
        scenario["dependencies"] = {"db": {"concurrency": 2, "service": time.format(duration(2 * load / rate))}}
        worker |= {"calls": "db", "count": 30, "prefetch": 1}
    elif kind == "partition":  # as many keys as it takes to spread the load evenly
        partitions = rng.choice([2, 8, 32])
        scenario["queues"]["q"] = {"kind": "log", "partitions": partitions}
        scenario["producers"]["p"]["keys"] = 100_000
        worker |= {"count": partitions, "commit": "manual", "service": time.format(duration(partitions * load / rate)), "poll-timeout": "10h"}
        scenario["drain"]["for"] = "1h"
    elif kind == "cpu":
        scenario["cluster"] = {"cpu": duration(load / rate)}
    else:
        scenario["producers"]["p"]["size"] = f"{size}B"
        bandwidth = {"bandwidth": f"{round(size * rate / load)}B/s"}
        scenario |= {"cluster": {"disk": bandwidth}} if kind == "disk" else {"network": bandwidth}
    if rng.random() < .5:
        scenario["faults"] = [{"at": f"{rng.randint(1, 10)}s", "kill": "consumer w.1", "restart": "1s"}]
    return scenario


def unsafe(seed):
    """A queue whose settings cannot survive the scenario's fault."""
    rng = random.Random(f"unsafe system {seed}")
    leader, worker = "leader of q", "consumer w"
    nodes, queue, producer, consumer, fault = [
        (1, {"fsync": "never"}, {}, {}, {"power-off": "n1"}),
        (1, {"fsync": {"background": "2s"}}, {}, {}, {"power-off": "n1"}),
        (1, {"durable": False}, {}, {}, {"kill": "n1"}),
        (1, {}, {"persistent": False}, {}, {"kill": "n1"}),
        (1, {}, {}, {}, {"kill": "n1", "disk": "wipe"}),
        (1, {}, {"confirms": False}, {}, {"power-off": "n1"}),
        (1, {}, {}, {"ack": "auto"}, {"kill": worker}),
        (1, {}, {}, {"ack": "first"}, {"kill": worker}),
        (3, {"replication": "passive-async"}, {}, {}, {rng.choice(["kill", "power-off"]): leader}),
        (3, {"replication": "passive-async", "ship": {"every": "200ms"}}, {}, {}, {"power-off": leader}),
        (3, {"replication": "passive-async"}, {}, {}, {"isolate": leader}),
        (3, {"replication": "passive-sync", "fsync": "never"}, {}, {}, {"power-off": "all"}),
        (3, {"replication": "quorum"}, {}, {}, {"kill": "all", "disk": "wipe"}),
        (3, {"replication": "quorum"}, {}, {"ack": "auto"}, {"power-off": leader}),
    ][seed % 14]
    rate = log_uniform(rng, .5, 50)
    fault |= {"at": rng.choice(["8s", "uniform(5s..10s)"]), "for" if "isolate" in fault else "restart": "5s"}
    return {"seed": seed, "duration": "20s", "cluster": {"nodes": nodes}, "queues": {"q": queue},
            "producers": {"p": {"queue": "q", "rate": f"{rate:.2f}/s"} | producer},
            "consumers": {"w": {"queue": "q", "service": duration(log_uniform(rng, .001, .5) / rate)} | consumer},
            "faults": [fault], "expect": {"lost": 0}}


def safe(seed):
    """A healthy system, with or without a profile, under a fault that its settings are meant to survive."""
    rng = random.Random(f"safe system {seed}")
    profile, replication = [(None, "none"), (None, "passive-sync"), (None, "quorum"), (None, "active"), ("rabbitmq", "quorum"), ("rabbitmq-3.13", "passive-sync"),
                            ("kafka", "passive-sync"), ("nats", "quorum")][seed % 8]
    rate, workers = log_uniform(rng, 1, 50), rng.randint(1, 4)
    queue = {"replication": replication} | ({"min-in-sync": 2, "partitions": workers} if profile == "kafka" else {})
    node = "n1" if replication in ("none", "active") else rng.choice(["leader of q", "follower"])
    fault = rng.choice([None, {"kill": node, "restart": "5s"}, {"power-off": node, "restart": "5s"}, {"isolate": node, "for": "5s"},
                        {"pause": node, "for": "2s"}, {"kill": "consumer w.1", "restart": "2s"}, {"delay": "20ms", "for": "5s"}])
    consumer = {"queue": "q", "count": workers, "service": f"exponential({duration(rng.uniform(.05, .8) * workers / rate)})"}
    scenario = {"seed": seed, "duration": "60s", "drain": {"for": "10min"}, "cluster": {"nodes": 1 if replication == "none" else 3}, "queues": {"q": queue},
                "producers": {"p": {"queue": "q", "rate": f"{rate:.2f}/s"}}, "consumers": {"w": consumer | ({"commit": "manual"} if profile == "kafka" else {})},
                "faults": [fault | {"at": "10s"}] if fault else [], "expect": {"lost": 0, "completion.p50": "1min"}}
    if profile == "nats":  # with slow jobs, the default of 30 s redelivers buffered messages until the workers are overloaded
        queue["consumer-timeout"] = "10min"
    if profile == "rabbitmq-3.13":
        scenario["cluster"]["partition-handling"] = "pause-minority"
    if profile in ("nats", "rabbitmq-3.13") and fault and "power-off" in fault:  # neither waits for an fsync by default
        queue["fsync"] = "group"
    return scenario | ({"profile": profile} if profile else {})
