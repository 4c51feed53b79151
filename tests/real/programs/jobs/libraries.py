"""Starts `crashq test` with the programs of this folder, and writes the table of docs/real/job-libraries.md. `compare` runs it."""

import json
import os
import re
import subprocess
import sys
from importlib import metadata
from pathlib import Path
from typing import Any

FOLDER = Path(__file__).resolve().parent
PAGE = FOLDER.parents[3] / "docs/real/job-libraries.md"
LIBRARIES = ["arq", "BullMQ", "Celery", "Dramatiq", "Huey", "RQ"]
FAILURES = ["dies-at-pickup", "stops-at-pickup", "reset-at-pickup", "dies-at-work", "deployment", "reset-at-work"]
LATE_SECONDS = 10
Row = dict[str, Any]  # of `test.failures` in a result


def arguments(library: str) -> list[str]:
    """The last arguments of `crashq test` for a library on Redis."""
    program = [sys.executable, f"{FOLDER}/with_{library.lower()}.py"] if library != "BullMQ" else ["node", f"{FOLDER}/with_bullmq.js"]
    return [f"{FOLDER}/redis.yaml", "--broker-dir", os.environ["VALKEY"], "--", *program, "work", "--and", *program, "send"]


def version(library: str) -> str:
    if library == "BullMQ":
        return str(json.loads((FOLDER / "package.json").read_text())["dependencies"]["bullmq"])
    return metadata.version(library)


def outcome(row: Row) -> str:
    score = row["scorecard"]
    if row["outcome"] != "held":
        waited = re.search(r"waited (\d+ s)", row["problem"] or "")
        return f"**not done in {waited[1]}**" if waited else f"**{row['outcome']}**"
    harms = [f"{score['longest_delay']:.0f} s late"] * (score["longest_delay"] > LATE_SECONDS) + ["twice"] * (score["duplicated"] > 0)
    return ", ".join(harms) or "ok"


def update(library: str, result: Path) -> None:
    rows = {row["name"]: row for row in json.loads((result / "result.json").read_text())["test"]["failures"]}
    line = f"| {library} {version(library)} | {' | '.join(outcome(rows[name]) for name in FAILURES)} |"
    PAGE.write_text(re.sub(rf"(?m)^\| {library} \d.*", lambda _: line, PAGE.read_text(), count=1))


def main(crashq: str, *chosen: str) -> None:
    """Each library's result stays in out/jobs."""
    for library in chosen or LIBRARIES:
        result = Path("out/jobs", library)
        command = [crashq, "test", "--only", ",".join(FAILURES), "--jobs", "1", "--force", "--out", str(result), *arguments(library)]
        if subprocess.run(command, check=False).returncode not in (0, 1, 3):
            sys.exit(f"The test of {library} did not finish.")
        update(library, result)


if __name__ == "__main__":
    main(*sys.argv[1:])
