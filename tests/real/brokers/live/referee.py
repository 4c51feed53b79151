#!/usr/bin/env -S python3 -B
"""Runs recorded cases on the real brokers in virtual time, and compares them with their recordings by the rule of `crashq live`.

All files are in out/referee. The same command continues after an interrupt.
"""
import argparse
import hashlib
import json
import statistics
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Optional

import yaml
from drawing import Tree
from drawn import TOP, Failure, Lab

RECORDED = TOP / "scenarios/data/recorded"
INSTALLATIONS = {"NATS 2.9.10": "nats", "NATS 2.15.3": "nats-2.15", "RabbitMQ 3.10.8": "rabbitmq-3.10", "RabbitMQ 4.2.5": "rabbitmq-4.2",
                 "Kafka 4.4.0": "kafka"}
DRAWN_CASES = {"nats": None, "rabbitmq": 25, "kafka": 25}  # None: all
SIMULATED_SEEDS = 40  # as on the page beside the recordings
# More runs give a wider range, which a recording meets more often. So the simulator is also scored with as few.
ENGINES = ("virtual time", "simulator, as many seeds", f"simulator, {SIMULATED_SEEDS} seeds")
SOURCES = {"outage.publish.total": "outage.publish.waiting", "outage.delivery.total": "outage.delivery.waiting"}  # as in compared_measures


@dataclass(frozen=True)
class Case:
    recording: str  # SET/NAME
    queue: str
    installation: str

    @property
    def broker(self) -> str:
        return self.installation.split("-")[0]

    @property
    def file(self) -> Path:
        return RECORDED / f"{self.recording}.json"

    @property
    def scenario(self) -> list[object]:
        """The arguments that choose it, as in recordings.bash."""
        own, (group, variant) = TOP / f"scenarios/fidelity/{self.recording}.yaml", self.recording.split("/")
        return [own] if own.exists() else [TOP / f"scenarios/fidelity/{group}.yaml", "--only", variant]


@dataclass
class Row:
    measure: str
    recorded: float
    values: list[float]  # of the runs in virtual time; empty: a run has no result
    agreed: list[bool]  # for each of ENGINES


def cases_drawn(broker: str, seed: int) -> list[Case]:
    """In an order that the seed decides, so the first cases of a stopped comparison are a fair sample, too."""
    cases = []
    for file in RECORDED.glob("*/*.json"):
        recording = json.loads(file.read_text())
        installation = INSTALLATIONS[f"{recording['broker']} {recording['version']}"]
        cases += [Case(f"{file.parent.name}/{file.stem}", queue["name"], installation) for queue in recording["queues"]]
    cases.sort(key=lambda case: hashlib.sha256(f"{seed} {case.recording} {case.queue}".encode()).digest())
    return [case for case in cases if case.broker == broker][:DRAWN_CASES[broker]]


def agrees(measure: str, spread: Tree, recorded: float) -> bool:
    """The rule of analysis/measures/prediction_agreement.c. Referee.rows() checks it against each verdict of crashq."""
    near = max(0.2 * recorded, 0.2 if measure.endswith(("max_gap", ".total", "_priority")) else 0)
    return spread["median"] is not None and (spread["low"] <= recorded <= spread["high"] or abs(spread["median"] - recorded) <= near)


def spread_of(values: list[float]) -> Tree:
    ordered, outside = sorted(values), len(values) // 20
    return {"median": statistics.median(ordered), "low": ordered[outside], "high": ordered[-1 - outside]} if values else {"median": None}


def value_at(tree: Any, path: str) -> Optional[float]:
    for key in SOURCES.get(path, path).split("."):
        tree = (tree or {}).get(key)
    return tree


def machine_sets(machine: Tree) -> list[str]:
    """The times of the recording's machine, which the simulator's prediction gets, too."""
    def span(key: str) -> str:
        return f"{max(round(machine[key] * 1e9), 1)}ns"

    sets = [f"network.latency={span('latency')}", f"cluster.disk.fsync={span('fsync')}"]
    if machine.get("boot_max") is not None:
        equal = span("boot_min") == span("boot_max")
        sets.append("cluster.boot-time=" + (span("boot_max") if equal else f"uniform({span('boot_min')}..{span('boot_max')})"))
    return [f"--set={each}" for each in sets]


def clients_keep(scenario: Tree, queues: list[str]) -> None:
    """Removes the clients of the other queues, and their faults. All queues stay, because their order places the leaders."""
    for side in ("producer", "consumer"):
        gone = [name for name, client in scenario[side + "s"].items() if client["queue"] not in queues]
        for name in gone:
            del scenario[side + "s"][name]
            scenario["faults"] = [fault for fault in scenario["faults"] if [side, name] not in (str(value).split()[:2] for value in fault.values())]


class Referee(Lab):
    """Keeps the result of each command in a file, and repeats none."""

    def __init__(self, crashq: Path, folder: Path, runs: int, lean: list[Case]) -> None:
        super().__init__(crashq, folder, runs)
        self.lean = lean  # only these cases of their recordings get clients
        self.programs: set[str] = set()  # that made the runs

    def place(self, case: Case, name: str) -> Path:
        (self.folder / case.recording).mkdir(parents=True, exist_ok=True)
        return self.folder / case.recording / name

    def queues_served(self, case: Case) -> list[str]:
        """Empty: all queues of the recording."""
        return sorted(other.queue for other in self.lean if other.recording == case.recording)

    def run_file(self, case: Case, seed: int) -> Path:
        return self.place(case, "+".join([f"seed-{seed}", *self.queues_served(case)]) + ".json")

    def keep(self, file: Path, result: Tree) -> None:
        file.with_suffix(".new").write_text(json.dumps(result) + "\n")
        file.with_suffix(".new").replace(file)

    def simulated(self, case: Case, seeds: int) -> list[Tree]:
        """The rows of the comparison that concern the case."""
        file = self.place(case, f"simulated-{seeds}.json")
        if not file.exists():
            done = self.crashq("live", *case.scenario, "--against", case.file, "--seeds", seeds, "--jobs", 1, "--json")
            self.keep(file, json.loads(done.stdout)["live"])
        return [row for row in json.loads(file.read_text())["comparison"] if row["queue"] == case.queue]

    def run(self, case: Case, seed: int) -> Tree:
        """Without `queues` if crashq refuses the case, the cluster fails, or the run has stopped early."""
        installed = subprocess.run([TOP / "tests/brokers", case.installation], stdout=subprocess.PIPE, text=True, check=True)
        scenario, out = case.scenario, self.run_file(case, seed).with_suffix("")
        if self.queues_served(case):
            tree = yaml.safe_load(self.crashq("run", *scenario, "--explain").stdout)
            clients_keep(tree, self.queues_served(case))
            out.with_suffix(".yaml").write_text(yaml.safe_dump(tree, sort_keys=False))
            scenario = [out.with_suffix(".yaml")]
        if case.broker == "nats":  # the recordings were made with push consumers
            queues = json.loads(case.file.read_text())["queues"]
            scenario = [*scenario, *(f"--set=queues.{queue['name']}.consumer-type=push" for queue in queues)]
        done = self.crashq("run", *scenario, "--broker", case.broker, "--broker-dir", installed.stdout.strip(), "--seed", seed,
                           "--runs", 1, *machine_sets(json.loads(case.file.read_text())["machine"]), "--json",
                           "--out", out, "--force", statuses=(0, 1, 2, 3, 4))
        result = json.loads(done.stdout) if done.returncode in (0, 1, 3) else {"stopped": done.stderr}
        return {"problem": result["stopped"]} if result["stopped"] else {"queues": result["queues"]}

    def runs_of(self, case: Case) -> list[Tree]:
        runs = []
        for seed in range(1, self.runs + 1):
            file = self.run_file(case, seed)
            if not file.exists():
                self.keep(file, self.run(case, seed) | {"program": self.digest})
            runs.append(json.loads(file.read_text()))
            self.programs.add(runs[-1]["program"])
            if "problem" in runs[-1]:
                print(f"{case.recording}, seed {seed}, has no result: {runs[-1]['problem']}".rstrip(), file=sys.stderr)
                return []
        return runs

    def is_done(self, case: Case) -> bool:
        files = [self.run_file(case, seed) for seed in range(1, self.runs + 1)]
        return files[-1].exists() or any(file.exists() and "problem" in json.loads(file.read_text()) for file in files)

    def rows(self, case: Case) -> list[Row]:
        runs, rows = self.runs_of(case), []
        for pair in zip(self.simulated(case, self.runs), self.simulated(case, SIMULATED_SEEDS)):
            measure, recorded, simulated = pair[0]["measure"], pair[0]["measured"]["median"], [row["verdict"] == "agrees" for row in pair]
            if [agrees(measure, row["predicted"], recorded) for row in pair] != simulated:
                raise Failure(f"agrees() and crashq judge {measure} of {case.recording} differently. Correct agrees()")
            values = [value for run in runs if (value := value_at(run["queues"][case.queue], measure)) is not None]
            rows.append(Row(measure, recorded, values, [agrees(measure, spread_of(values), recorded), *simulated]))
        return rows


def case_line(case: Case, rows: list[Row]) -> str:
    differences = [f"{row.measure} {' '.join(f'{value:.4g}' for value in sorted(row.values)) or '-'} / {row.recorded:.4g}"
                   for row in rows if not row.agreed[0]]
    return f"{case.recording + ' ' + case.queue:<58} " + ("DIFFERS: " + ", ".join(differences) if differences else "agrees")


def share(verdicts: list[bool]) -> str:
    return f"{sum(verdicts)} of {len(verdicts)}" + (f" ({100 * sum(verdicts) // len(verdicts)} %)" if verdicts else "")


def score(scored: dict[Case, list[Row]]) -> str:
    lines = ["| broker | engine | measures | those not recorded as 0 | whole cases |", "|---|---|---|---|---|"]
    for broker in dict.fromkeys(case.broker for case in scored):
        cases = [rows for case, rows in scored.items() if case.broker == broker]
        for index, engine in enumerate(ENGINES):
            shares = ([row.agreed[index] for rows in cases for row in rows],
                      [row.agreed[index] for rows in cases for row in rows if row.recorded != 0],
                      [all(row.agreed[index] for row in rows) for rows in cases])
            lines.append(f"| {broker} | {engine} | {' | '.join(map(share, shares))} |")
    return "\n".join(lines)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("brokers", nargs="*", default=list(DRAWN_CASES), help=f"some of {', '.join(DRAWN_CASES)}")
    parser.add_argument("--seed", type=int, default=1, help="another seed draws other cases")
    parser.add_argument("--runs", type=int, default=5, help="runs of each case in virtual time")
    parser.add_argument("--cases", type=int, help="stop after so many cases of each broker")
    parser.add_argument("--lean", action="store_true", help="start only the clients of the drawn topics of Kafka, which costs much less")
    parser.add_argument("--finished", action="store_true", help="start no broker, and score the cases that have their runs")
    parser.add_argument("--crashq", type=Path, default=TOP / "crashq")
    parser.add_argument("--out", type=Path, default=TOP / "out/referee")
    options = parser.parse_args()
    if options.runs < 1 or (options.cases or 1) < 1 or not set(options.brokers) <= set(DRAWN_CASES):
        parser.error(f"the numbers of runs and cases must be at least 1, and the brokers are {', '.join(DRAWN_CASES)}")
    lean = cases_drawn("kafka", options.seed) if options.lean else []
    referee, scored = Referee(options.crashq, options.out, options.runs, lean), {}
    try:
        for case in (case for broker in options.brokers for case in cases_drawn(broker, options.seed)[:options.cases]):
            if not options.finished or referee.is_done(case):
                scored[case] = referee.rows(case)
                print(case_line(case, scored[case]), flush=True)
    finally:
        print(f"\n{score(scored)}")
        if referee.programs - {referee.digest}:
            print(f"Another build of crashq made some of the runs. Remove {options.out} to repeat them.")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Failure, OSError, subprocess.CalledProcessError) as problem:
        sys.exit(f"{sys.argv[0]}: {problem}")
    except KeyboardInterrupt:
        sys.exit(130)
