#!/usr/bin/env python3
"""Runs systems of the accuracy sample on real brokers in virtual time, and adds the results to real.csv.

It skips the runs that the table already has, so an interrupted command resumes. Without arguments, it completes the published sample.
`record.py nats=85..90 --seeds 3` records those systems with three seeds each, and `nats=50` stands for `nats=1..50`. The brokers are
installed if necessary."""
import argparse
import csv
import functools
import json
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from criteria import PATHS, SAMPLE
from systems import digest, file_names, name_split, scenario

TOP = Path(__file__).resolve().parents[2]
TABLE = Path(__file__).with_name("real.csv")
COLUMNS = ["file", "digest", "queue", "seed", *PATHS]
INSTALLATIONS = {"nats": "nats-2.15", "rabbitmq": "rabbitmq-4.2", "kafka": "kafka"}  # tests/brokers pins their versions
VERDICTS = 0, 1, 3  # the exit codes of a run that has a result
SEEDS_MAX = 100


def table_read(path):
    if not path.exists():
        return []
    with path.open(newline="") as table:
        return list(csv.DictReader(table))


def table_write(path, rows):
    """Sorts the rows, so that the file does not depend on the order of the runs. An interruption leaves the old file."""
    partial = path.with_suffix(".partial")
    with partial.open("w", newline="") as table:
        writer = csv.DictWriter(table, COLUMNS, lineterminator="\n")
        writer.writeheader()
        writer.writerows(sorted(rows, key=lambda row: (name_split(row["file"]), row["queue"], int(row["seed"]))))
    partial.replace(path)


def cell(result, path):
    value = functools.reduce(dict.__getitem__, path.split("."), result)
    return "" if value is None else f"{round(value, 3):g}"


def run(crashq, broker_dir, name, seed):
    """Returns a row for each queue."""
    with tempfile.TemporaryDirectory() as work:
        Path(work, f"{name}.yaml").write_text(scenario(name))
        done = subprocess.run([crashq, "run", f"{name}.yaml", "--broker", name_split(name)[0], "--broker-dir", broker_dir,
                               "--seed", str(seed), "--jobs", "1", "--quiet", "--json"], cwd=work, capture_output=True, text=True)
    if done.returncode not in VERDICTS:
        raise RuntimeError(f"crashq exits with {done.returncode}:\n{done.stderr}")
    return [{"file": name, "digest": digest(name), "queue": queue, "seed": seed, **{path: cell(result, path) for path in PATHS}}
            for queue, result in json.loads(done.stdout)["queues"].items()]


def runs_missing(rows, systems, seeds):
    """Each system has seeds of its own, because equal seeds have equal arrival times."""
    recorded = {(row["file"], int(row["seed"])) for row in rows}
    wanted = [(name, SEEDS_MAX * number + index) for index in range(seeds) for broker, numbers in systems.items()
              for number in numbers for name in file_names(broker, number)]
    return [each for each in wanted if each not in recorded]


def systems_argument(text):
    match = re.fullmatch(r"(\w+)=(?:(\d+)\.\.)?(\d+)", text)
    if match is None or match[1] not in INSTALLATIONS:
        raise argparse.ArgumentTypeError(f"write a broker and its systems, such as nats=50 or nats=43..50. Brokers: {', '.join(INSTALLATIONS)}")
    return match[1], range(int(match[2] or 1), int(match[3]) + 1)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("systems", nargs="*", type=systems_argument, metavar="BROKER=N")
    parser.add_argument("--seeds", type=int, default=2, choices=range(2, SEEDS_MAX + 1), metavar="N", help="for each system (default: 2)")
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="simultaneous runs (default: 1)")
    parser.add_argument("--crashq", type=Path, default=TOP / "crashq")
    parser.add_argument("--table", type=Path, default=TABLE)
    options = parser.parse_args()
    rows = table_read(options.table)
    missing = runs_missing(rows, dict(options.systems) or SAMPLE, options.seeds)
    folders = {broker: subprocess.check_output([TOP / "tests/brokers", INSTALLATIONS[broker]], text=True).strip()
               for broker in {name_split(name)[0] for name, _ in missing}}
    pool, failures = ThreadPoolExecutor(options.jobs), 0
    jobs = {pool.submit(run, options.crashq.resolve(), folders[name_split(name)[0]], name, seed): (name, seed) for name, seed in missing}
    try:
        for count, job in enumerate(as_completed(jobs), 1):
            if job.exception() is None:
                rows += job.result()
                table_write(options.table, rows)
            failures += job.exception() is not None
            name, seed = jobs[job]
            print(f"{count} of {len(jobs)}: {name}, seed {seed}: {job.exception() or 'recorded'}", flush=True)
    finally:
        pool.shutdown(cancel_futures=True)
    print(f"{len(jobs) - failures} runs were added to {options.table}, and {failures} failed.")
    return 1 if failures else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("Interrupted. The same command continues the recording.", file=sys.stderr)
        sys.exit(130)
