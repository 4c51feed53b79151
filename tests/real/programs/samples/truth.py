"""Prints the harm in each run of `score`, crashq's exit status, and the score. Usage: truth.py FOLDER...

The harm comes only from the scenario and from the program's own log, whose lines are TIME WORD NAME:

    start   the run begins
    want    the program has accepted this work. Each message of a simulated producer is also wanted
    done    the work is done, and may be done again
    once    the work is done, and must not be done again
    live    this subscriber has started, or has received an update. It may miss some, but must not stop

The exit status is 1 if a correct program did harm or a run has no verdict, because the score is not valid then.
"""
import collections
import re
import sys
from pathlib import Path

LATE = 16  # seconds of a run of 20: later work need not be finished, and each subscriber must get a later update
VERDICTS = {1: "failed", 3: "not tested", 0: "held"}
RIGHT = {"harmful runs": 1, "runs of correct programs": 0}


def harm(folder):
    entries = collections.defaultdict(list)
    for line in (folder / "program.log").read_text().splitlines():
        time, word, name = line.split(" ", 2)
        entries[word].append((float(time), name))
    late = entries["start"][0][0] + LATE
    wanted = {name for time, name in entries["want"] if time < late}
    for producer, count in re.findall(r"(\w+): {.*messages: (\d+)", (folder / "scenario.yaml").read_text()):
        wanted |= {f"{producer}.1/{number + 1}" for number in range(int(count))}
    once = collections.Counter(name for _, name in entries["once"])
    counts = {
        "never done": len(wanted - {name for _, name in entries["done"]} - set(once)),
        "done twice": sum(times > 1 for times in once.values()),
        "stalled": sum(time < late for time in {name: time for time, name in entries["live"]}.values()),
    }
    return ", ".join(f"{count} {kind}" for kind, count in counts.items() if count)


def main():
    groups = {group: collections.Counter() for group in [*RIGHT, "harmless runs with a bug", "invalid runs"]}
    print(f"{'run':34}{'harm':30}crashq")
    for folder in sorted(map(Path, sys.argv[1:])):
        found, status = harm(folder), int((folder / "status").read_text())
        if status not in VERDICTS:
            group = "invalid runs"
        elif "-good-" in folder.name:
            group = "invalid runs" if found else "runs of correct programs"
        else:
            group = "harmful runs" if found else "harmless runs with a bug"
        groups[group][status] += 1
        remark = "INVALID" if group == "invalid runs" else "" if RIGHT.get(group, status) == status else "WRONG"
        print(f"{folder.name:34}{found or '-':30}{VERDICTS.get(status, f'status {status}'):12}{remark}".rstrip())
    print()
    for group, statuses in groups.items():
        if statuses:
            print(f"{sum(statuses.values())} {group}:", ", ".join(f"{statuses[s]} {word}" for s, word in VERDICTS.items()))
    return 1 if groups["invalid runs"] else 0


if __name__ == "__main__":
    sys.exit(main())
