"""Generates small systems that can fail an expectation. Half of them have workers that call a dependency."""
import random


def system_of(rng):
    """About 300 messages. One tick is the time between two of them."""
    tick = rng.choice([0.05, 0.1, 0.5])

    def ticks(least, most=None):
        return f"{rng.randint(least, most or least) * tick:g}s"

    return tick, ticks, {"duration": ticks(300), "drain": {"for": ticks(900)}, "cluster": {}, "queues": {"q": {}},
                         "producers": {"p": {"queue": "q", "rate": f"{1 / tick:g}/s"}},
                         "consumers": {"w": {"queue": "q", "count": rng.choice([1, 2, 4, 8]), "prefetch": rng.choice([1, 1, 10, 100])}}}


def service(rng, seconds):
    return rng.choice(["{:.0f}ms", "exponential({:.0f}ms)"]).format(max(1, 1000 * seconds))


def with_broker_faults(rng):
    tick, ticks, scenario = system_of(rng)
    queue, producer, worker = scenario["queues"]["q"], scenario["producers"]["p"], scenario["consumers"]["w"]
    worker["service"] = service(rng, rng.choice([0.2, 0.5, 0.8, 1.3]) * worker["count"] * tick)
    replication = rng.choice(["none", "quorum", "passive"])
    if replication != "none":
        queue["replication"] = replication
        scenario["cluster"].update(nodes=rng.choice([2, 3, 3, 3]), detector={"timeout": ticks(5, 40)})
    weaknesses = [(queue, {"fsync": "never"}), (queue, {"max-length": rng.randint(10, 40)}), (queue, {"ttl": ticks(20, 50)}),
                  (producer, {"confirms": False}), (producer, {"deadline": ticks(20, 40)}), (worker, {"ack": "auto"}),
                  (queue, {"confirm-after": "primary", "ship": {"every": ticks(20)}} if replication == "passive" else {})]
    for place, keys in rng.sample(weaknesses, rng.choice([0, 1, 1, 2])):
        place.update(keys)
    if worker.get("ack") == "auto":
        del worker["prefetch"]
    action, target = rng.choice([("kill", "leader of q"), ("power-off", "leader of q"), ("isolate", "n1"), ("pause", "leader of q"),
                                 ("kill", "consumer w.1"), ("stall", "consumer w.1"), ("stop", "consumer w")])
    scenario["faults"] = [{"at": ticks(40, 120), action: target, "restart" if action in ("kill", "power-off", "stop") else "for": ticks(30, 120)}]
    scenario["expect"] = {"lost": 0, **rng.choice([{}, {"duplicated": 0}, {"messages.failed": 0}, {"max-outage": ticks(30, 80)},
                                                   {"on-time": f"{rng.choice([90, 99])}% within {ticks(20, 80)}"}])}
    return scenario


def with_a_dependency(rng):
    tick, ticks, scenario = system_of(rng)
    worker, concurrency = scenario["consumers"]["w"], rng.choice([1, 2, 4])
    worker.update(calls="db", count=rng.choice([2, 4, 8, 20]), service=service(rng, tick / 10))
    database = {"concurrency": concurrency, "service": service(rng, rng.choice([0.3, 0.6, 0.9, 1.3]) * concurrency * tick)}
    scenario["dependencies"] = {"db": database}
    if rng.random() < 0.15:
        database["rate-limit"] = f"{rng.choice([0.8, 1.2]) / tick:g}/s"
    if rng.random() < 0.5:
        worker["job-timeout"] = ticks(6, 30)
    if rng.random() < 0.7:
        worker["job-retry"] = {"attempts": rng.choice([2, 3, 5]), "backoff": f"{ticks(2, 10)}..{ticks(10, 60)}"}
    if rng.random() < 0.3:
        worker["reject"] = {"probability": rng.choice(["2%", "10%", "25%"])}
    if rng.random() < 0.3:  # a second queue shares the dependency, and each gets half of the load
        scenario["producers"]["p"]["rate"] = f"{0.5 / tick:g}/s"
        scenario["queues"]["r"] = {}
        scenario["producers"]["o"] = {**scenario["producers"]["p"], "queue": "r"}
        scenario["consumers"]["v"] = {**worker, "queue": "r"}
    fault = rng.choice([{"kill": "dependency db", "restart": ticks(10, 60)}, {"pause": "dependency db", "for": ticks(10, 60)},
                        {"slow-cpu": "dependency db", "factor": rng.choice([2, 5, 10]), "for": ticks(20, 80)},
                        {"overload": "producer p", "factor": rng.choice([2, 4]), "for": ticks(20, 60)}, None])
    scenario["faults"] = [{"at": ticks(40, 120), **fault}] if fault else []
    scenario["expect"] = rng.choice([{"messages.dropped": 0}, {"max-outage": ticks(40, 120)},
                                     *({"on-time": f"{share}% within {ticks(20, 120)}"} for share in (90, 99, 100))])
    scenario["expect"].update(rng.choice([{}, {}, {"lost": 0}, {"duplicated": 0}]))
    return scenario


def scenario_of(kind, seed):
    return kind(random.Random(f"{kind.__name__} {seed}"))
