#!/usr/bin/env python3
"""Compares the CPU time of a retry storm in crashq with a SimPy model of it, which has no broker. It needs `pip install simpy`.

Usage: tests/bench/retry_storm.py BUILD_DIR
"""
import json
import random
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import simpy

SCENARIO = Path(__file__).parents[1] / "sim/run/workers/retry-storm.yaml"
RUNS = 20


def simpy_storm(seed):
    """Returns the number of dropped jobs."""
    env, rng, dropped = simpy.Environment(), random.Random(seed), []
    queue, database = simpy.Store(env), simpy.Resource(env, 5)

    def call():
        with database.request() as slot:
            yield slot
            yield env.timeout(0.5 if 60 <= env.now < 90 else 0.1)

    def retry(failures):
        yield env.timeout(1)
        queue.put(failures)

    def worker():
        while True:
            failures = yield queue.get()
            answer = env.process(call())
            if answer in (yield answer | env.timeout(2)):
                continue
            if failures == 4:
                dropped.append(env.now)
            else:
                env.process(retry(failures + 1))

    def producer():
        while True:
            yield env.timeout(rng.expovariate(30))
            queue.put(0)

    for process in [producer()] + [worker() for _ in range(200)]:
        env.process(process)
    env.run(360)
    return len(dropped)


def main():
    with tempfile.TemporaryDirectory() as folder:
        command = [f"{sys.argv[1]}/crashq", "run", SCENARIO, "--only", "storm", "--runs", str(RUNS), "--jobs", "1", "--json", "--quiet"]
        result = json.loads(subprocess.run([*command, "--out", f"{folder}/out"], stdout=subprocess.PIPE).stdout)
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    crashq_s = (usage.ru_utime + usage.ru_stime) / RUNS
    begin = time.process_time()
    dropped = [simpy_storm(seed) for seed in range(3)]
    simpy_s = (time.process_time() - begin) / len(dropped)
    print(f"crashq: {crashq_s:.2f} s per run, {result['messages']['dropped']} jobs dropped in the first")
    print(f"SimPy:  {simpy_s:.2f} s per run, {dropped[0]} jobs dropped in the first")
    print(f"ratio:  {crashq_s / simpy_s:.2f} (goal: at most 0.33)")


if __name__ == "__main__":
    main()
