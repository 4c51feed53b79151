"""Generates small scenarios for `check`, `hunt`, `tune` and yearly estimates, with settings that are safe in some and unsafe in others."""


def pick(rng, *choices):
    return rng.choice(choices)


def small_system(rng, nodes):
    queue = pick(rng, {}, {}, {}, {"fsync": "never"}, {"durable": False}, {"ttl": "300ms"}, {"max-length": 1}, {"max-length": 1, "overflow": "reject"})
    if nodes > 1:
        queue = pick(rng, {"replication": "quorum"}, {"replication": "passive", "confirm-after": pick(rng, "primary", "all")})
    consumer = pick(rng, {}, {}, {}, {"ack": "auto"}, {"dedupe": {}}, {"reject": {"probability": "20%", "requeue": False}})
    return {"duration": "2s", "cluster": {"nodes": nodes}, "queues": {"q": queue},
            "producers": {"p": {"queue": "q", "rate": pick(rng, "5/s", "20/s", "200/s")}},
            "consumers": {"w": {"queue": "q", "service": pick(rng, "1ms", "exponential(4ms)", "30ms"), **consumer}}}


def some_fault(rng):
    at = {"at": pick(rng, "uniform(0.1s..1.5s)", "uniform(0.1s..1.5s)", "uniform(1s..3s)")}
    return at | pick(rng, {"kill": "n1", "restart": "200ms"}, {"power-off": "n1", "restart": "200ms"}, {"kill": "consumer w", "restart": "100ms"},
                     {"pause": "n1", "for": "uniform(0.1s..3s)"})


def some_expectations(rng):
    choices = {"lost": 0, "duplicated": 0, "messages.failed": 0, "messages.dropped": 0, "messages.lost_by_rule": 0, "max-outage": "2s"}
    return {key: choices[key] for key in rng.sample(sorted(choices), pick(rng, 0, 1, 1, 1, 2))}


def to_check(rng):
    nodes = pick(rng, 1, 1, 1, 2, 3)
    bounds = {"messages": pick(rng, 1, 1, 2), "faults": pick(rng, 0, 1, 1, 1, 2), "reorderings": pick(rng, 0, 0, 1, 2, "unlimited"),
              "states": pick(rng, 30, 300, 3000, 3000, 10000)}
    bounds |= pick(rng, {}, {}, {}, {"kills": 0}, {"power-offs": 0}, {"disconnects": 0}, {"from": "1s"})
    faults = [some_fault(rng) | {"at": "uniform(0.1s..1.5s)"} for _ in range(pick(rng, 0, 1, 1))]
    scenario = small_system(rng, nodes) | {"faults": faults, "expect": some_expectations(rng), "check": bounds}
    if rng.random() < 0.05:  # only a clock shows that the work outlasts the heartbeat timeout
        scenario["cluster"]["client-detector"] = {"timeout": "300ms"}
        scenario["consumers"]["w"].update({"service": "500ms", "heartbeats": "shared"})
        scenario |= {"faults": [], "expect": {"duplicated": 0}, "check": bounds | {"faults": pick(rng, 0, 1), "disconnects": 0}}
    elif rng.random() < 0.03:  # the producer resends before a slow node can confirm
        scenario["cluster"]["cpu"] = "2s"
        scenario["producers"]["p"] = {"queue": "q", "every": "1s", "messages": 1, "retry": {"timeout": "1s", "attempts": 2}}
        scenario |= {"faults": [], "expect": {"duplicated": 0}, "check": bounds | {"faults": 0}}
    return scenario


def to_hunt(rng):
    faults = [some_fault(rng) for _ in range(pick(rng, 0, 1, 1, 2))]
    ending = pick(rng, {}, {}, {}, {"drain": {"for": "0s"}})
    return small_system(rng, pick(rng, 1, 1, 3)) | {"faults": faults, "expect": some_expectations(rng), "seed": rng.randint(1, 10 ** 6)} | ending


HEARTBEAT = "cluster.client-detector.timeout"
GOALS = {"max-outage": "--minimize", "availability": "--maximize", "latency.confirm.p50": "--minimize", "messages.duplicated": "--minimize"}
TUNED = {HEARTBEAT: ["200ms", "500ms", "1s", "2s", "5s"], "queues.q.fsync": ["each", "group", "never"],
         "consumers.w.prefetch": [1, 10, 100], "consumers.w.ack": ["auto", "manual"]}


def to_tune(rng):
    """Returns the scenario, the goal, and the values to try for each key."""
    scenario = small_system(rng, 1) | {"duration": "4s", "seed": rng.randint(1, 10 ** 6), "expect": some_expectations(rng)}
    scenario["faults"] = [some_fault(rng) | {"at": pick(rng, "uniform(0.1s..1.5s)", "uniform(0.1s..1.5s)", "uniform(1s..4.5s)")}]
    scenario["cluster"]["client-detector"] = {"timeout": pick(rng, "200ms", "1s", "3s")}
    scenario |= pick(rng, {}, {}, {}, {"profile": "rabbitmq-4.2"}, {"drain": {"for": "0s"}})
    scenario["consumers"]["w"].pop("reject", None)  # it needs 'ack: manual'
    keys = rng.sample(sorted(TUNED), pick(rng, 1, 1, 2))
    if "consumers.w.prefetch" in keys:  # crashq refuses to vary a key that has no effect
        scenario["consumers"]["w"].pop("ack", None)
    if "queues.q.fsync" in keys:
        scenario["queues"]["q"].pop("durable", None)
    return scenario, rng.choice(sorted(GOALS)), {key: rng.sample(TUNED[key], pick(rng, 2, len(TUNED[key]))) for key in keys}


def to_estimate(rng):
    """Returns the command, the scenario, the values to try for each key, and the options for a goal.
    Low rates and short repairs keep the episodes cheap."""
    design = pick(rng, {}, {}, {}, {}, {}, {"replication": "quorum"}, {"replication": "passive", "confirm-after": pick(rng, "primary", "all")})
    failures = {"mtbf": pick(rng, "1d", "30d", "300d"), "mttr": pick(rng, "2s", "20s", "2min"), "kind": pick(rng, "kill", "power-off")}
    failures |= pick(rng, {}, {}, {"wipe": pick(rng, "5%", "50%")})
    others = pick(rng, [], [], [{"every": "7d", "stop": "n1", "restart": pick(rng, "10s", "1min")}],
                  [{"failures": {"mtbf": "100d", "mttr": "30s", "together": True}}])
    expect = pick(rng, {}, {"availability": pick(rng, "99.9%", "99.99%", "99.999%", "99.9999%")}, {"availability": "99.995%"},
                  {"loss-chance": pick(rng, "0.01%", "10%")}, {"lost": 0}, {"duplicated": 0})
    scenario = {"horizon": pick(rng, "1y", "1y", "30d", "10y"), "cluster": {"nodes": 3 if design else 1, "detector": {"timeout": "10s"}},
                "queues": {"q": design}, "producers": {"p": {"queue": "q", "rate": pick(rng, "0.05/s", "0.2/s", "0.5/s"), "retry": {"timeout": "5s"}}},
                "consumers": {"w": {"queue": "q", "service": pick(rng, "100ms", "100ms", "1s", "3s"), **pick(rng, {}, {}, {"ack": "auto"})}},
                "faults": [{"failures": failures}, *others], "expect": expect, "seed": rng.randint(1, 10 ** 6)}
    command = pick(rng, "run", "run", "compare", "tune", "tune") if expect else pick(rng, "run", "compare")
    varied = pick(rng, {"cluster.nodes": [3, 2]} if design else {"queues.q.fsync": ["never", "each"]}, {HEARTBEAT: ["20s", "500ms"]})
    goal = pick(rng, [], ["--minimize", "loss-chance"], ["--maximize", "availability"]) if command == "tune" else []
    if command == "tune" and not design and rng.random() < 0.5:
        scenario["profile"], varied = "rabbitmq-4.2", {HEARTBEAT: ["500ms", pick(rng, "20s", "20s", "200ms")]}
    return command, scenario, varied if command != "run" else {}, goal
