#!/usr/bin/env -S python3 -B
"""Compares the slowest job under packet loss in the simulator and in virtual time with `crashq live`, where the kernel's TCP runs.

The systems are random, and run on NATS. Keep the machine idle, because `crashq live` runs in real time.
All files are in out/referee-loss. The same command continues after an interrupt.
"""
import argparse
import csv
import json
import random
import statistics
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

TOP = Path(__file__).resolve().parents[4]
FOLDER = TOP / "out/referee-loss"
RUNS = 5


def system(number):
    rng = random.Random(number)
    rate, size = round(10 * 40 ** rng.random()), round(128 * 64 ** rng.random())
    nodes, loss = rng.choice([1, 3]), rng.randint(1, 10)
    return {"profile": "nats-jetstream", "duration": "20s", "cluster": {"nodes": nodes},
            "queues": {"q": {"replication": "quorum" if nodes > 1 else "none", "consumer-type": "push"}},
            "producers": {"p": {"queue": "q", "rate": f"{rate}/s", "size": f"{size}B"}}, "consumers": {"c": {"queue": "q"}},
            "faults": [{"at": "2s", "packet-loss": f"{loss}%", "for": "15s"}]}


def slowest_job_s(folder, command):
    """The median over the runs."""
    if not (folder / "runs.csv").exists():
        subprocess.run([*command, "--runs", str(RUNS), "--jobs", "1", "--quiet", "--force", "--out", folder], check=False, stdout=subprocess.DEVNULL)
    with open(folder / "runs.csv") as file:
        return statistics.median(float(row["value"]) for row in csv.DictReader(file) if row["measure"] == "latency.completion.max")


def measure_live(number, crashq, broker):
    file = FOLDER / f"{number}.yaml"
    file.write_text(json.dumps(system(number)))
    return slowest_job_s(FOLDER / f"{number}-live", [crashq, "live", file, *broker])


def compare(number, live, crashq, broker):
    """Returns a row of the table, and whether each of the two engines is within a factor of 2."""
    scenario, file = system(number), FOLDER / f"{number}.yaml"
    engines = [slowest_job_s(FOLDER / f"{number}-simulator", [crashq, "run", file]),
               slowest_job_s(FOLDER / f"{number}-virtual", [crashq, "run", file, *broker])]
    producer = scenario["producers"]["p"]
    cells = [scenario["cluster"]["nodes"], f"{producer['rate']} of {producer['size']}", scenario["faults"][0]["packet-loss"],
             *(f"{seconds:.2g} s" for seconds in (live, *engines))]
    return f"| {' | '.join(map(str, cells))} |", [live / 2 <= seconds <= live * 2 for seconds in engines]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("first", type=int, help="the number of the first of ten systems")
    parser.add_argument("--crashq", default=TOP / "build/release/crashq")
    parser.add_argument("--jobs", type=int, default=2, help="systems at a time")
    options = parser.parse_args()
    FOLDER.mkdir(parents=True, exist_ok=True)
    nats = subprocess.run([TOP / "tests/brokers", "nats-2.15"], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    broker, numbers = ["--broker", "nats", "--broker-dir", nats], range(options.first, options.first + 10)
    with ThreadPoolExecutor(options.jobs) as pool:  # The engines use whole cores, so they start after the last live run.
        measured = list(pool.map(lambda number: measure_live(number, options.crashq, broker), numbers))
        rows = list(pool.map(lambda number, live: compare(number, live, options.crashq, broker), numbers, measured))
    print("| Nodes | Load | Loss | `live` | Simulator | Virtual time |\n|--:|---|--:|--:|--:|--:|")
    print("\n".join(text for text, _ in rows))
    simulator, virtual = (sum(column) for column in zip(*(agrees for _, agrees in rows)))
    print(f"Within a factor of 2 of live: the simulator in {simulator} of 10, virtual time in {virtual} of 10.")


if __name__ == "__main__":
    main()
