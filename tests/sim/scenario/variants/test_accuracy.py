"""Compares scaled runs of generated systems with their full runs. docs/guides/large-systems.md quotes the full size.

SCALE_SEEDS=FIRST-LAST chooses other systems, and PYTEST_ADDOPTS=-s prints the errors of each.
"""
import os
import random
import statistics
from typing import Any

Tree = dict[str, Any]

ERROR = 0.15
STOPS = ("publish_stop", "delivery_stop")
END_TO_END = ("success_median", "success_p99")
CONFIRMS = ("confirm_median", "confirm_p99")


def topic(draw: random.Random, factor: int, rate: int, load: float) -> Tree:
    partitions, workers = draw.choice([(6, 6), (12, 4), (12, 6)])
    return {"profile": "kafka-4",
            "queues": {"q": {"replication": "passive", "partitions": partitions * factor, "min-in-sync": 2}},
            "producers": {"web": {"queue": "q", "count": 2, "rate": f"{rate // 2}/s", "max-in-flight": 24000}},
            "consumers": {"worker": {"queue": "q", "count": workers * factor, "service": service(draw, workers * factor * load / rate)}}}


def shared_queue(draw: random.Random, factor: int, rate: int, load: float) -> Tree:
    workers, producers = draw.choice([6, 8, 12]) * factor, draw.choice([3, 6 * factor])
    job_s = workers * load / rate
    worker = {"queue": "q", "count": workers, "prefetch": draw.choice([1, 10, 100]), "service": service(draw, job_s)}
    system = {"queues": {"q": {"replication": draw.choice(["quorum", "passive"])}},
              "producers": {"web": {"queue": "q", "count": producers, "rate": f"{rate / producers:.3f}/s"}},
              "consumers": {"worker": worker}}
    if draw.random() < 0.5:
        worker.update({"service": service(draw, job_s / 2), "calls": "db"})
        system["dependencies"] = {"db": {"concurrency": workers // factor * 2 // 3 * factor, "service": service(draw, job_s / 2)}}
    return system


def many_queues(draw: random.Random, factor: int, rate: int, load: float) -> Tree:
    count = 18 * factor
    queue, job = {"replication": draw.choice(["quorum", "passive"])}, service(draw, count * load / rate)
    return {"queues": {f"q{i}": queue for i in range(count)},
            "producers": {f"p{i}": {"queue": f"q{i}", "rate": f"{rate / count:.3f}/s"} for i in range(count)},
            "consumers": {f"c{i}": {"queue": f"q{i}", "service": job} for i in range(count)}}


def service(draw: random.Random, mean_s: float) -> str:
    return draw.choice(["{}us", "exponential({}us)"]).format(round(mean_s * 1e6))


def fault(draw: random.Random, system: Tree) -> Tree:
    length = f"{draw.randint(3, 8)}s"
    faults = [{"kill": "n1", "restart": length}, {"power-off": "n1", "restart": length}, {"pause": "n1", "for": length},
              {"isolate": "n1", "for": length}]
    if "worker" in system["consumers"]:
        faults += [{"stop": "consumer worker", "restart": length}, {"overload": "producer web", "factor": 3, "for": "3s"}]
    if "dependencies" in system:
        faults += [{"slow-cpu": "dependency db", "factor": 5, "for": length}]
    return {"at": f"{draw.randint(2000, 4000)}ms", **draw.choice(faults)}


def generate(seed: int, rates: tuple[int, int]) -> tuple[Tree, int]:
    """A system on three nodes with one fault, and its factor. The expectations do not depend on the system."""
    draw = random.Random(seed)
    factor = draw.choice([10, 12, 16, 20])
    system = draw.choice([topic, shared_queue, many_queues])(draw, factor, draw.randint(*rates), draw.uniform(0.25, 0.6))
    disk = draw.choice([{}, {"fsync": "lognormal(median 1ms p99 3ms)"}])
    network = draw.choice([{}, {"latency": "lognormal(median 250us p99 1ms)"}, {"latency": "lognormal(median 1ms p99 2ms)"}])
    limits = [0.2, 0.5, 1, 2, 5, 10, 20]
    expect = {"on-time": f"{draw.choice([90, 95, 99])}% within {draw.choice(limits)}s", "max-stop": f"{draw.choice(limits)}s",
              "completion.p99": f"{draw.choice(limits)}s"}
    system.update({"seed": seed, "duration": "30s", "cluster": {"nodes": 3, "disk": disk}, "network": network, "expect": expect})
    return {**system, "faults": [fault(draw, system)]}, factor


def verdict(expectation: Tree) -> str:
    return "PASS" if expectation["held"] else "FAIL" if expectation["tested"] else "UNSURE"


def error(full: Tree, scaled: Tree, row: str) -> float:
    whole, part = full["scorecard"][row]["value"], scaled["scorecard"][row]["value"]
    return 0 if part == whole else abs(part / whole - 1) if whole else float("inf")


def test_scaled_runs_predict_full_runs(crashq: Any) -> None:
    full_size = bool(os.environ.get("FULL_SIZE"))
    first, last = map(int, os.environ.get("SCALE_SEEDS", "1001-1050" if full_size else "6-7").split("-"))
    errors, verdicts = [], []
    for seed in range(first, last + 1):
        system, factor = generate(seed, (3000, 6000) if full_size else (900, 1200))
        crashq("run", crashq.write("system.yaml", system), "--vary", f"scale=1,{factor}", "--jobs", 1, status=(0, 1, 3))
        full, scaled = crashq.result()["points"]
        assert abs(scaled["scale"]["full_size"]["messages"] / full["scorecard"]["messages"]["value"] - 1) <= ERROR
        errors.append({row: error(full, scaled, row) for row in STOPS + END_TO_END + CONFIRMS})
        verdicts.append([(verdict(part), verdict(whole)) for part, whole in zip(scaled["expectations"], full["expectations"])])
        print(seed, factor, len(system["queues"]), system.get("profile"), system["faults"], verdicts[-1],
              *(f"{row} {full['scorecard'][row]['value']:.3g} {scaled['scorecard'][row]['value']:.3g}" for row in errors[-1]))

    def within(rows: tuple[str, ...]) -> int:
        return sum(all(one[row] <= ERROR for row in rows) for one in errors)

    for row in errors[0]:
        print(row, "within:", within((row,)), f"median: {statistics.median(one[row] for one in errors):.1%}",
              f"worst: {max(one[row] for one in errors):.0%}")
    decided = sum(on_time[0] != "UNSURE" for on_time, *_ in verdicts)
    print("within:", within(STOPS + END_TO_END), "with confirms:", within(STOPS + END_TO_END + CONFIRMS), "decided:", decided)
    assert not [pair for pairs in verdicts for pair in pairs if set(pair) == {"PASS", "FAIL"}]
    assert decided >= int(0.7 * len(errors))
    for row in STOPS + END_TO_END:
        assert within((row,)) >= int(0.8 * len(errors)), row
