"""The variant, the nodes and the logs of the Python programs."""
import os
import sys
import time

BUG = sys.argv[1] == "bug"
URLS = os.environ["AMQP_URLS"].split(",")


def append(variable, line):
    with open(os.environ.get(variable, os.devnull), "a") as file:
        file.write(line + "\n")


def log(word, name):
    """Writes to the program's own log, which crashq does not read."""
    append("PROGRAM_LOG", f"{time.time():.3f} {word} {name}")


def ledger(word, name):
    """Writes to that log and to crashq's ledger."""
    log(word, name)
    append("CRASHQ_LEDGER", f"{word} {name}")


def pika_nodes(first=0):
    import pika

    query = "?heartbeat=3&socket_timeout=1&stack_timeout=2"
    return [pika.URLParameters(url + query) for url in URLS[first:] + URLS[:first]]
