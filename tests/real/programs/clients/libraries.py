"""Holds each `client:` against its library.

An application in applications/ sends a message to the queue `out` twice per second, and processes those of the queue
`in`. It runs in virtual time, on n1. Simulated clients on n2 serve the other ends, and n3 leads both queues, so that
the library decides the outcome. measured.csv stores the outcomes. The prediction is the same scenario with a simulated
producer and consumer of that `client:` in the place of the application.

Usage: libraries.py CRASHQ JOB [LIBRARY|FAILURE...]

  compare  predicts all cases. Fails if one differs from the store
  table    the same, and prints each measured outcome, with its prediction in brackets
  measure  runs the libraries, and renews the store
  verify   runs the libraries with one seed. Fails if an outcome differs from its prediction
"""

import csv
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any, NamedTuple

HERE = Path(__file__).resolve().parent
STORE = HERE / "measured.csv"
EVERY_MS = 500
ROLES = {"producer": "out", "consumer": "in"}


class Failure(NamedTuple):
    fault: dict[str, Any]
    duration_s: int
    at: str = "uniform(10s..11s)"
    replication: str = "quorum"
    task_ms: int = 200
    varies: bool = False  # the outcome depends on the phase of heartbeats, on jitter or on the order of addresses


class Library(NamedTuple):
    command: list[str]
    connect: str = "n1"
    prefetch: int | None = 10  # None: the library has a default


class Outcome(NamedTuple):
    outage: float  # the longest time between two deliveries
    missing: int
    duplicated: int


ANY_PHASE = "uniform(10s..75s)"  # of the heartbeats
FAILURES = {
    "disconnect": Failure({"disconnect": "n1"}, 30),
    "backlog": Failure({"disconnect": "n1"}, 30, task_ms=900),
    "process-dies": Failure({"kill": "n1", "restart": "30s"}, 80, varies=True),
    "machine-dies": Failure({"power-off": "n1", "restart": "200s"}, 340, at=ANY_PHASE, varies=True),
    "pause": Failure({"pause": "n1", "for": "30s"}, 50),
    "partition": Failure({"partition": [["n1"], ["n2", "n3"]], "for": "90s"}, 130),
    "rolling-restart": Failure({"rolling-restart": "all", "restart": "5s", "gap": "20s"}, 90),
    "power-loss": Failure({"power-off": "all", "restart": "5s"}, 90, varies=True),
    "alarm": Failure({"alarm": "n3", "for": "30s"}, 50),
    "queue-node-restarts": Failure({"stop": "n3", "restart": "5s"}, 40, replication="none"),
    "queue-node-dies": Failure({"kill": "n3", "restart": "30s"}, 70, replication="none"),
}
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
LIBRARIES = {
    "pika": Library([sys.executable, f"{HERE}/applications/app_pika.py"]),
    "celery": Library([sys.executable, f"{HERE}/applications/app_celery.py"], prefetch=None),
    "amqplib": Library(["node", f"{HERE}/applications/app_amqplib.js"], connect="only n1"),
    "java": Library([*JAVA, "AppJava"]),
    "spring": Library([*JAVA, "AppSpring"], prefetch=None),
}
# The manual explains each. A case that begins to agree must leave this set.
KNOWN_DIFFERENCES = {("spring", "queue-node-dies", "consumer")}

Case = tuple[str, str]  # library and failure
Outcomes = dict[str, list[Outcome]]  # by role, one for each seed


def messages_of(failure: Failure) -> int:
    return failure.duration_s * 1000 // EVERY_MS


def scenario_of(failure: Failure) -> dict[str, Any]:
    task = json.dumps({"task": "work", "id": "{{id}}", "args": []})
    steady = {"connect": "only n2", "retry": {"backoff": "100ms..100ms"}, "heartbeat-timeout": "2s"}
    # The broker of `serve` lacks these rules and those of Linux's TCP, and both sides need the same broker.
    rules = {"missed-deliveries": "skip", "call-timeout": "0s"} if failure.replication == "quorum" else {"refuse-when": "never"}
    return {
        "profile": "rabbitmq-4.2",
        "duration": f"{failure.duration_s}s",
        "drain": {"for": "60s"},
        "cluster": {"nodes": 3, "placement": "n3", "tcp-ack-delay": "0s", "tcp": "simple"},
        "queues": {queue: {"replication": failure.replication, **rules} for queue in ROLES.values()},
        "producers": {"feed": {"queue": "in", "every": f"{EVERY_MS}ms", "content-type": "application/json", "body": task, **steady}},
        "consumers": {"sink": {"queue": "out", **steady}},
        "faults": [{"at": failure.at, **failure.fault}],
    }


def run(crashq: str, command: str, scenario: dict[str, Any], seed: int, *more: str) -> tuple[dict[str, Any], str]:
    Path("case.yaml").write_text(json.dumps(scenario))
    words = [crashq, command, "case.yaml", f"--seed={seed}", "--json", "--force", "--out=result", *more]
    ended = subprocess.run(words, capture_output=True, text=True, check=False)
    if ended.returncode not in (0, 1, 3) or any(breach["violation"] for breach in json.loads(ended.stdout)["broken"]):
        sys.exit(f"{' '.join(words)}: status {ended.returncode}, or a violated guarantee\n{scenario}\n{ended.stderr[-2000:]}")
    return json.loads(ended.stdout), ended.stderr


def outcome_of(queue: dict[str, Any], missing: int, duplicated: int) -> Outcome:
    return Outcome(round(queue["availability"]["delivery"]["max_gap"], 1), missing, duplicated)


def measure_once(crashq: str, library: Library, failure: Failure, seed: int) -> dict[str, Outcome]:
    messages = messages_of(failure)
    os.environ["QUEUE_TYPE"] = "quorum" if failure.replication == "quorum" else "classic"
    wants = ["sh", "-c", f'seq -f "want job-%g" {messages} >>"$CRASHQ_LEDGER"; exec "$@"', "sh"]
    command = [*wants, *library.command, str(messages), str(EVERY_MS), str(failure.task_ms)]
    result, output = run(crashq, "serve", scenario_of(failure), seed, "--virtual-time", "--", *command)
    program, received, sent = result["program"], result["queues"]["in"], result["queues"]["out"]
    if program["virtual_time"]["limits"] or program["ended_by"] != "scenario":
        sys.exit(f"{command}: the run had the real pace, or ended early\n{output[-2000:]}")
    done = re.findall(r"^done (.*)", output, re.MULTILINE)
    missing = program["wanted_not_done"]
    return {
        "producer": outcome_of(sent, missing, sent["messages"]["delivered"] - (messages - missing)),
        "consumer": outcome_of(received, received["messages"]["missing"], len(done) - len(set(done))),
    }


def predict_once(crashq: str, name: str, failure: Failure, seed: int) -> dict[str, Outcome]:
    library, scenario = LIBRARIES[name], scenario_of(failure)
    client = {"client": name, "connect": library.connect}
    prefetch = {"prefetch": library.prefetch} if library.prefetch else {}
    scenario["producers"]["app"] = {"queue": "out", "every": f"{EVERY_MS}ms", **client}
    scenario["consumers"]["worker"] = {"queue": "in", "service": f"{failure.task_ms}ms", **client, **prefetch}
    queues = run(crashq, "run", scenario, seed)[0]["queues"]
    counts = {role: queues[queue]["messages"] for role, queue in ROLES.items()}
    return {role: outcome_of(queues[ROLES[role]], count["missing"], count["duplicated"]) for role, count in counts.items()}


def by_role(runs: list[dict[str, Outcome]]) -> Outcomes:
    return {role: [outcomes[role] for outcomes in runs] for role in ROLES}


def measure(crashq: str, case: Case, runs: int) -> Outcomes:
    seeds = range(1, 1 + (runs if FAILURES[case[1]].varies else 1))
    return by_role([measure_once(crashq, LIBRARIES[case[0]], FAILURES[case[1]], seed) for seed in seeds])


def predict(crashq: str, case: Case) -> Outcomes:
    seeds = range(1, 1 + (20 if FAILURES[case[1]].varies else 2))
    return by_role([predict_once(crashq, case[0], FAILURES[case[1]], seed) for seed in seeds])


def store_read() -> dict[Case, Outcomes]:
    stored: dict[Case, Outcomes] = {}
    with STORE.open() as file:
        for library, failure, role, _, outage, missing, duplicated in list(csv.reader(file))[1:]:
            outcomes = stored.setdefault((library, failure), {role: [] for role in ROLES})
            outcomes[role].append(Outcome(float(outage), int(missing), int(duplicated)))
    return stored


def store_write(stored: dict[Case, Outcomes]) -> None:
    with STORE.open("w") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(["library", "failure", "role", "seed", *Outcome._fields])
        for case, outcomes in sorted(stored.items()):
            for role in ROLES:
                writer.writerows([*case, role, seed, *outcome] for seed, outcome in enumerate(outcomes[role], 1))


def agrees(field: str, value: float, predicted: list[float]) -> bool:
    slack = (1.5 if field == "outage" else 1) + 0.05 * value
    return min(predicted) - slack <= value <= max(predicted) + slack


def differences(measured: list[Outcome], predicted: list[Outcome]) -> list[str]:
    found = []
    for field, values, expected in zip(Outcome._fields, zip(*measured), zip(*predicted)):
        if not all(agrees(field, value, list(expected)) for value in values):
            found.append(f"{field} is {values}, predicted {min(expected)} to {max(expected)}")
    return found


def span(values: list[float]) -> str:
    low, high = int(min(values) + 0.5), int(max(values) + 0.5)
    return f"{low}" if low == high else f"{low}–{high}"


def cell(measured: list[Outcome], predicted: list[Outcome]) -> str:
    parts = []
    for unit, values, expected in zip(["s", "missing", "twice"], zip(*measured), zip(*predicted)):
        if unit == "s" or max(values + expected) > 1:
            parts.append(f"{span(list(values))} ({span(list(expected))}) {unit}")
    text = ", ".join(parts)
    return f"**{text}**" if differences(measured, predicted) else text


def table_of(measured: dict[Case, Outcomes], predicted: dict[Case, Outcomes], libraries: list[str], failures: list[str]) -> str:
    rows = [["failure", "role", *(f"`{name}`" for name in libraries)], ["---"] * (2 + len(libraries))]
    for failure in failures:
        for role in ROLES:
            cells = [cell(measured[name, failure][role], predicted[name, failure][role]) for name in libraries]
            rows.append([failure, role, *cells])
    return "".join(f"| {' | '.join(row)} |\n" for row in rows)


def case_problems(case: Case, measured: Outcomes, predicted: Outcomes) -> list[str]:
    problems = []
    for role in ROLES:
        found = differences(measured[role], predicted[role])
        if (*case, role) in KNOWN_DIFFERENCES:
            found = [] if found else ["it agrees, but is among the known differences"]
        remedy = f"If the broker has changed: tests/real/programs/clients/measure BUILD_DIR store {' '.join(case)}"
        problems += [f"{case[0]}, {case[1]}, {role}: {text}. {remedy}" for text in found]
    return problems


def main(crashq: str, job: str, *words: str) -> int:
    if job not in ("compare", "table", "measure", "verify") or set(words) - {*LIBRARIES, *FAILURES}:
        sys.exit(f"{__doc__}\nLibraries: {' '.join(LIBRARIES)}\nFailures: {' '.join(FAILURES)}")
    libraries = [name for name in LIBRARIES if name in words] or list(LIBRARIES)
    failures = [name for name in FAILURES if name in words] or list(FAILURES)
    cases = [(library, failure) for library in libraries for failure in failures]
    measured = store_read()
    if job in ("measure", "verify"):
        measured |= {case: measure(crashq, case, 3 if job == "measure" else 1) for case in cases}
    if job == "measure":
        store_write(measured)
        return 0
    predicted = {case: predict(crashq, case) for case in cases}
    problems = [problem for case in cases for problem in case_problems(case, measured[case], predicted[case])]
    if job == "table":
        print(table_of(measured, predicted, libraries, failures), end="")
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
