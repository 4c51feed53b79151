"""Defines the job, the ledger and the sender's loop that the Python programs of this folder share."""

import os
import sys
import time
import uuid
from collections.abc import Callable

REDIS_URL = os.environ.get("REDIS_URL", "")
WORK_SECONDS = 0.2
SEND_PERIOD_SECONDS = 5


def record(word: str, name: str) -> None:
    with open(os.environ["CRASHQ_LEDGER"], "a", encoding="ascii") as ledger:
        ledger.write(f"{word} {name}\n")


def job(name: str) -> None:
    time.sleep(WORK_SECONDS)
    record("done", name)


def send(enqueue: Callable[[str], object]) -> None:
    """Never returns. A job counts as wanted only after the library has accepted it."""
    time.sleep(1)
    while True:
        name = uuid.uuid4().hex[:8]
        try:
            enqueue(name)
            record("want", name)
        except Exception as error:  # each library has its own classes
            print("not sent:", type(error).__name__, file=sys.stderr)
        time.sleep(SEND_PERIOD_SECONDS)
