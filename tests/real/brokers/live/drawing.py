"""Draws short scenarios that a real broker can run, and lists simpler forms of one.

The swarm of `crashq hunt` draws the inner settings of crashq's broker and faults of milliseconds, which no real broker follows. So these
scenarios have ranges of their own. A case keeps its times as whole seconds, and scenario_of() turns it into a scenario.
"""
import copy
import json
import random
from dataclasses import dataclass, field
from typing import Any, Iterator, Optional, Sequence, TypeVar

Tree = dict[str, Any]
T = TypeVar("T")

DURATION_MAX_S = 24  # with the start of the cluster and the drain, a run takes about 40 s
DRAIN_S = 10
CALM_S = 4  # after the last fault


@dataclass(frozen=True)
class Broker:
    installation: str  # for tests/brokers
    profile: str
    weight: int  # 0: it is drawn only if it is named
    boot_s: tuple[int, int]  # expected, from a restart until the node serves
    replications: tuple[str, ...]
    warm_up_s: int = 1
    duration_max_s: int = DURATION_MAX_S

    @property
    def name(self) -> str:
        return self.installation.split("-")[0]


BROKERS = (
    Broker("rabbitmq-4.2", "rabbitmq-4.2", 5, (5, 8), ("quorum", "quorum", "none")),
    Broker("rabbitmq-3.10", "rabbitmq-3.10", 3, (5, 8), ("quorum", "none", "passive", "passive", "active")),
    Broker("nats", "nats-2.9", 2, (0, 0), ("quorum", "quorum", "none")),
    Broker("kafka", "kafka-4", 0, (3, 6), ("passive",) * 5 + ("none",), warm_up_s=3, duration_max_s=36),  # a session ends after 9 s
)


@dataclass
class Fault:
    action: str
    target: Any
    at_s: int  # it begins within the following second
    length_s: int
    keys: Tree = field(default_factory=dict)


@dataclass
class Case:
    name: str
    broker: Broker
    cluster: Tree
    queue: Tree
    producer: Tree
    consumer: Tree
    faults: list[Fault]


class Rng:
    """Uses only random(), whose sequence is the same in every version of Python."""

    def __init__(self, seed: int) -> None:
        self.source = random.Random(seed)

    def pick(self, values: Sequence[T]) -> T:
        return values[int(self.source.random() * len(values))]

    def one_in(self, count: int) -> bool:
        return self.pick(range(count)) == 0


# ---- times ----

RESTARTING = ("kill", "stop", "power-off", "rolling-restart")
ACTIONS = (["kill"] * 4 + ["stop", "pause", "power-off", "partition", "cut"] * 2 +
           ["isolate", "rolling-restart", "disconnect", "kill consumer", "stall", "alarm"])


def end_s(case: Case, fault: Fault) -> int:
    """The time by which its targets are back."""
    boots = fault.action in RESTARTING and not str(fault.target).startswith("consumer")
    turns = case.cluster["nodes"] if fault.action == "rolling-restart" else 1
    return fault.at_s + 1 + turns * (fault.length_s + boots * case.broker.boot_s[1]) + turns - 1


def duration_s(case: Case) -> int:
    return max(end_s(case, fault) for fault in case.faults) + CALM_S


# ---- drawing ----


def node_names(count: int) -> list[str]:
    return [f"n{number}" for number in range(1, count + 1)]


def fault_draw(rng: Rng, case: Case, at_s: int) -> Fault:
    rest = node_names(case.cluster["nodes"])
    action = rng.pick([action for action in ACTIONS if action != "alarm" or case.broker.name == "rabbitmq"])
    controllers = [f"c{number + 1}" for number in range(case.cluster.get("controllers", 0))]
    first = rng.pick(rest + ["n1"])  # n1 leads the queue at first
    rest.remove(first)
    second = rng.pick(rest)
    hit = sorted([first, second]) if len(rest) > 1 and rng.one_in(4) else [first]
    fault = Fault(action, hit if len(hit) > 1 else first, at_s, rng.pick((1, 2, 3, 5) if action in RESTARTING else (2, 3, 5, 8, 12)))
    if action == "partition":
        fault.target = [hit, [node for node in rest if node not in hit] + controllers]
    elif action == "cut":
        fault.target = f"{first} <-> {second}"
    elif action == "rolling-restart":
        fault.target = node_names(case.cluster["nodes"]) if controllers else "all"
        fault.keys = {"how": rng.pick(("stop", "kill")), "gap": "1s"}
    elif action == "disconnect":
        fault.target, fault.length_s = rng.pick(("consumer c", "producer p")), 0
    elif action in ("stall", "kill consumer"):
        fault.action, fault.target = action.split()[0], "consumer c 1" if case.broker.name == "kafka" else "consumer c"
    if case.broker.name == "kafka" and action in RESTARTING and rng.one_in(3):
        fault.length_s += 10  # longer than its session
    return fault


def faults_draw(rng: Rng, case: Case) -> None:
    count = rng.pick((1, 1, 2, 2, 3))
    while not case.faults or duration_s(case) > case.broker.duration_max_s:
        case.faults = [fault_draw(rng, case, case.broker.warm_up_s + rng.pick((1, 2, 3)))]
        while len(case.faults) < count:
            last = case.faults[-1]
            overlaps = last.length_s > 1 and rng.one_in(2)
            at_s = last.at_s + rng.pick(range(1, last.length_s)) if overlaps else end_s(case, last) + rng.pick((0, 1, 2))
            case.faults.append(fault_draw(rng, case, at_s))


def clients_draw(rng: Rng, case: Case) -> None:
    every_ms = rng.pick((10, 20, 50, 100))
    case.producer |= {"rate": f"{1000 // every_ms}/s"} if every_ms < 50 and rng.one_in(2) else {"every": f"{every_ms}ms"}
    case.producer["retry"] = {"timeout": rng.pick(("never", "never", "3s", "5s")),
                              "backoff": rng.pick(("200ms..200ms", "500ms..500ms", "1s..1s", "100ms..5s"))}
    count = rng.pick((1, 1, 1, 2))
    slow_ms = every_ms * count * rng.pick((8, 12, 15)) // 10  # nearly as slow as the producer, or slower
    case.consumer |= {"prefetch": rng.pick((1, 10, 50, 100)), "service": f"{slow_ms if rng.one_in(3) else rng.pick((0, 1, 3))}ms"}
    if count > 1:
        case.consumer["count"] = count
    for client in case.producer, case.consumer:
        if case.queue["replication"] != "active":
            client["connect"] = rng.pick(node_names(case.cluster["nodes"]))
    if case.queue["replication"] == "active":
        case.queue["confirm-after"] = rng.pick(("one", "majority", "all"))
        case.consumer["dedupe"] = {"window": 10000}
    if rng.one_in(3):
        case.cluster["client-detector"] = {"timeout": rng.pick(("3s", "5s"))}


def kafka_draw(rng: Rng, case: Case) -> None:
    case.cluster = {"nodes": rng.pick((3, 3, 3, 4))} | ({} if rng.one_in(3) else {"controllers": 1})
    case.queue["partitions"] = rng.pick((1, 1, 2, 3))
    if case.queue["replication"] == "passive":
        case.queue |= {"replicas": rng.pick((2, 3, 3)), "min-in-sync": rng.pick((1, 2, 2)), "lag-timeout": rng.pick(("6s", "30s"))}
        if rng.one_in(5):
            case.queue["election"] = {"kind": "unclean"}
    acks = rng.pick((0, 1, 1, "all", "all", "all"))
    case.producer |= {"every": f"{rng.pick((20, 50))}ms", "keys": case.queue["partitions"], "acks": acks,
                      "idempotent": acks == "all" and case.queue["replication"] == "passive" and rng.one_in(2)}
    if acks != 0:
        case.producer["retry"] = {"timeout": rng.pick(("12s", "60s", "60s"))}
    if rng.one_in(5):
        case.producer["deadline"] = "5s"
    case.consumer |= {"count": rng.pick((1, 1, 2)), "service": f"{rng.pick((1, 3))}ms", "commit": rng.pick(("auto", "auto", "manual")),
                      "session-timeout": rng.pick(("8s", "12s", "45s"))}


RULES = ({"ttl": "2s"}, {"ttl": "2s", "dead-letter": {"queue": "parked"}}, {"max-length": 20}, {"max-length": 20, "overflow": "reject"},
         {"single-active-consumer": True}, {"delivery-limit": 2})
RULE_KEYS = {key for rule in RULES for key in rule}


def without(tree: Tree, *keys: str) -> Tree:
    return {key: value for key, value in tree.items() if key not in keys}


def draw(seed: int, number: int, installation: Optional[str] = None) -> Case:
    """The same arguments give the same case. `crashq live` may refuse it, and its faults may have no effect."""
    rng = Rng(seed << 32 | number)
    named = [broker for broker in BROKERS if broker.installation == installation]
    broker = rng.pick(named or [broker for broker in BROKERS for _ in range(broker.weight)])
    library = {"queue": "q", "client": {"rabbitmq": "librabbitmq", "kafka": "librdkafka"}.get(broker.name, "none")}
    case = Case(f"drawn-{seed}-{number}", broker, {"nodes": rng.pick((2, 3, 3, 3, 3, 4, 5, 5))},
                {"replication": rng.pick(broker.replications)}, dict(library), dict(library), [])
    (kafka_draw if broker.name == "kafka" else clients_draw)(rng, case)
    if broker.name == "rabbitmq" and rng.one_in(4):
        case.queue |= rng.pick(RULES if case.queue["replication"] == "quorum" else RULES[:-1])
    faults_draw(rng, case)
    return case


def plain(case: Case) -> Case:
    """Without all that few recordings have, so that its evidence can be 'measured'. It is invalid if it names a fourth node."""
    producer = without(case.producer, "rate") | {"every": case.producer.get("every", "100ms")}
    return Case(f"{case.name}-plain", case.broker, without(case.cluster, "client-detector") | {"nodes": 3}, without(case.queue, *RULE_KEYS),
                producer, without(case.consumer, "count", "service"), case.faults[:1])


# ---- simpler cases ----


def simpler(case: Case) -> Iterator[Case]:
    """Each differs in one step, and the largest steps come first. Some may be invalid."""

    def changed(**members: Any) -> Case:
        return Case(**copy.deepcopy(vars(case) | members))

    candidates = []
    for index in range(len(case.faults) if len(case.faults) > 1 else 0):
        fewer = changed(faults=case.faults[:index] + case.faults[index + 1:])
        earlier_s = fewer.faults[0].at_s - case.faults[0].at_s
        for fault in fewer.faults:
            fault.at_s -= earlier_s
        candidates.append(fewer)
    candidates += [changed(queue=without(case.queue, *RULE_KEYS)),
                   changed(consumer=without(case.consumer, "count", "service", "prefetch")),
                   changed(producer=without(case.producer, "retry")),
                   changed(cluster=without(case.cluster, "client-detector")),
                   changed(cluster=case.cluster | {"nodes": min(case.cluster["nodes"], 3)})]
    for index in range(len(case.faults)):
        candidates.append(changed())
        candidates[-1].faults[index].length_s = (case.faults[index].length_s + 1) // 2
    return (candidate for candidate in candidates if candidate != case)


# ---- the scenario ----


def fault_tree(fault: Fault) -> Tree:
    length = {"restart" if fault.action in RESTARTING else "for": f"{fault.length_s}s"} if fault.length_s > 0 else {}
    return {"at": f"uniform({fault.at_s}s..{fault.at_s + 1}s)", fault.action: fault.target} | length | fault.keys


def scenario_of(case: Case) -> str:
    parked = {"parked": {"replication": case.queue["replication"]}} if "dead-letter" in case.queue else {}
    tree = {"name": case.name, "description": "A drawn case for the comparison with a real broker.", "profile": case.broker.profile,
            "warm-up": f"{case.broker.warm_up_s}s", "duration": f"{duration_s(case)}s", "drain": {"for": f"{DRAIN_S}s"},
            "cluster": case.cluster, "queues": {"q": case.queue} | parked, "producers": {"p": case.producer}, "consumers": {"c": case.consumer}}
    if case.broker.name == "kafka":
        tree["measures"] = {"min-outage": "500ms"}  # a starting broker takes the processors from the others
    lines = [f"{key}: {json.dumps(value)}" for key, value in tree.items()]
    lines += ["faults:"] + [f"  - {json.dumps(fault_tree(fault))}" for fault in case.faults]
    return "\n".join(lines).replace('"', "") + "\n"  # no value needs quotes
