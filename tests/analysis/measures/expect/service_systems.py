"""Generates the systems on which test_backstop.py checks its laws. Each function maps a seed to a scenario."""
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
