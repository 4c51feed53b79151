#!/usr/bin/env python3
"""Simulates the systems in real.csv, and scores the simulator against the recorded runs. It needs no broker.

It fails if the simulator is less accurate than the table in docs/reference/accuracy.md says, or if that table is out of date."""
import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import median

import scores
from criteria import MAIN, PATHS, SIMULATED_RUNS, SIMULATED_SEED, SIZES, is_systematic, is_wrong
from record import TABLE, TOP, VERDICTS, table_read
from systems import digest, name_split, scenario

PAGE, PLOT = TOP / "docs/reference/accuracy.md", TOP / "plots/gallery/accuracy.svg"
TITLES = {"nats": "NATS 2.15.3", "rabbitmq": "RabbitMQ 4.2.5", "kafka": "Kafka 4.4.0"}
TABLE_IN_PAGE = re.compile(r"(?m)^\| Simulator against broker \|.*\n(\|.*\n)+")
HEADLINE_ROWS = "all five at once", "clear real differences that the simulator shows"  # the README repeats their totals
DROP_MAX_POINTS = 2
INVALID, NEEDS_REPLICATION = 2, "needs replication"  # how crashq rejects a key such as `election` for an unreplicated queue


def simulate(crashq, name, settings):
    """Returns the runs of each queue, and whether the output warns of a known mismatch."""
    # The producers of a real run write to their partitions in turn, like those with keys.
    keys = [f"--set=producers.p{queue}.keys=1000" for queue in "abc" if name.startswith("kafka")]
    with tempfile.TemporaryDirectory() as work:
        done = subprocess.run([crashq, "run", "-", *keys, "--seed", str(SIMULATED_SEED), "--runs", str(SIMULATED_RUNS), "--jobs", "1",
                               "--rerun-budget", "0", "--quiet", "--json", "--out", f"{work}/result",
                               *(f"--set={setting}" for setting in settings)], input=scenario(name), capture_output=True, text=True)
        if settings and done.returncode == INVALID and NEEDS_REPLICATION in done.stderr:
            print(f"{name} runs without --set: {done.stderr.splitlines()[0]}", file=sys.stderr)
            return simulate(crashq, name, [])
        if done.returncode not in VERDICTS:
            sys.exit(f"{name}: crashq exits with {done.returncode}:\n{done.stderr}")
        rows = table_read(Path(work, "result/runs.csv"))
    result, values = json.loads(done.stdout), defaultdict(dict)
    for row in rows:
        if row["value"]:
            values[row["seed"]][row["measure"]] = float(row["value"])
    prefixes = {queue: f"queues.{queue}." if len(result["queues"]) > 1 else "" for queue in result["queues"]}
    runs = {queue: [{path: run[prefix + path] for path in PATHS if prefix + path in run} for run in values.values()]
            for queue, prefix in prefixes.items()}
    return runs, "mismatches" in result


def cases_load(options):
    """Returns the cases of each broker."""
    real = defaultdict(list)
    for row in table_read(options.table):
        if row["digest"] != digest(row["file"]):
            sys.exit(f"systems.py now generates another {row['file']} than was recorded. Undo that change, or record the sample again.")
        if options.broker in (None, name_split(row["file"])[0]):
            real[row["file"], row["queue"]].append({path: float(row[path]) for path in PATHS if row[path]})
    real = {key: runs for key, runs in real.items() if len(runs) > 1}  # an interrupted recording can leave a single run
    names = list(dict.fromkeys(name for name, _ in real))
    with ThreadPoolExecutor(int(os.environ.get("JOBS") or os.cpu_count())) as pool:
        simulated = dict(zip(names, pool.map(lambda name: simulate(options.crashq, name, options.set), names)))
    cases = {broker: [] for broker in TITLES}
    for (name, queue), runs in real.items():
        broker, number, letter = name_split(name)
        queues, warned = simulated[name]
        cases[broker].append(scores.Case(f"{broker}-{number}", letter or queue, queues[queue], runs, warned))
    return {broker: each for broker, each in cases.items() if each}


def table_text(columns):
    lines = [["Simulator against broker", *columns], ["---", *["--:"] * len(columns)]]
    for row in next(iter(columns.values())):
        *cells, last = (each[row] for each in columns.values())
        lines.append([row, *cells, re.sub(r"\d+ %|\d+ of \d+", r"**\g<0>**", last) if row in HEADLINE_ROWS else last])
    return "".join("| " + " | ".join(line) + " |\n" for line in lines)


def table_parse(text):
    (_, *titles), _, *rows = (line[2:-2].replace("**", "").split(" | ") for line in text.splitlines())
    return {title: {row[0]: row[index] for row in rows} for index, title in enumerate(titles, 1)}


def regressions(columns, published):
    for title, cells in columns.items():
        for row, cell in cells.items():
            now, before = (re.match(r"(\d+) %", each) for each in (cell, published.get(title, {}).get(row, "")))
            if now and before and int(now[1]) < int(before[1]) - DROP_MAX_POINTS:
                yield f"Less accurate for {title}: '{row}' fell from {before[0]} to {now[0]}."


def case_name(case):
    """Begins with the name of its file."""
    return case.system + case.configuration if case.system.startswith("nats") else f"{case.system} queue {case.configuration}"


def disagreements_print(cases):
    for case in cases:
        for measure in (each for each in MAIN + SIZES if case.has(each) and is_wrong(each, *case.values(each))):
            simulated, real = case.values(measure)
            print(f"{case_name(case)}, {measure.title}: simulated {median(simulated):.4g} ({min(simulated):.4g} to "
                  f"{max(simulated):.4g}), real {real}{', systematic' * is_systematic(measure, simulated, real)}{', warned' * case.warned}")
    for by_real in True, False:
        for case, measure, outcome in scores.rankings(cases, by_real):
            if outcome != "same":
                print(f"{case_name(case)} against a, {measure.path}: {outcome} in the {'simulator' if by_real else 'broker'}")


def plot_write(cases):
    lines = []
    for panel, measure in enumerate({measure.path: measure for measure in MAIN + SIZES}.values(), 1):
        for broker, each in enumerate(cases.values(), 1):
            medians = [map(median, case.values(measure)) for case in each if case.has(measure)]
            lines += [f"{panel} {broker} {simulated:.4g} {real:.4g}" for simulated, real in medians]
    script = [f'figure = "{PLOT}"; kind = "svg"; width = 660; em = 12', (TOP / "plots/style.gp").read_text(),
              f"array entry[{len(cases)}] = {json.dumps([TITLES[broker] for broker in cases])}", "$cases << END", *lines, "END",
              (TOP / "plots/accuracy.gp").read_text()]
    subprocess.run(["gnuplot"], input="\n".join(script), text=True, check=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--update", action="store_true", help="rewrite the table and the plot instead of checking them")
    parser.add_argument("--cases", action="store_true", help="list each disagreement")
    parser.add_argument("--broker", choices=TITLES, help="score only this broker")
    parser.add_argument("--set", action="append", default=[], metavar="PATH=VALUE", help="change each simulation, to try a correction")
    parser.add_argument("--crashq", type=Path, default=TOP / "crashq")
    parser.add_argument("--table", type=Path, default=TABLE, help="score these runs, without comparing them with the published scores")
    options = parser.parse_args()
    is_published = options.table.resolve() == TABLE.resolve()
    if options.update and (options.broker or options.set or not is_published):
        parser.error("--update publishes all of real.csv, so omit --broker, --set and --table")
    if not options.table.is_file():
        parser.error(f"there is no file {options.table}")
    cases = cases_load(options)
    if not cases:
        return (f"{options.table} has no {options.broker or 'recorded'} system with two runs. "
                f"Record one with: tests/accuracy/record.py {options.broker or 'nats'}=1 --table {options.table}")
    columns = {TITLES[broker]: scores.column(each) for broker, each in cases.items()}
    if len(cases) > 1:
        columns["all"] = scores.column([case for each in cases.values() for case in each])
    print(table_text(columns).replace("**", ""), end="")
    for each in cases.values() if options.cases else []:
        disagreements_print(each)
    if not is_published:
        return None
    page = PAGE.read_text()
    if options.update:
        PAGE.write_text(TABLE_IN_PAGE.sub(table_text(columns), page))
        plot_write(cases)
        return None
    published = table_parse(TABLE_IN_PAGE.search(page)[0])
    if any(cells != published.get(title) for title, cells in columns.items()):
        return "\n".join(regressions(columns, published)) or "The scores differ from the published ones. If that is intended, use --update."
    return None


if __name__ == "__main__":
    sys.exit(main())
