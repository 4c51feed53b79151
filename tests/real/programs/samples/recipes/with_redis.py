"""Sends orders to a stream of Valkey, and reads them in a group. With the argument 'bug', it asks the Sentinels only once."""
import os
import sys
import time

import redis

ledger = open(os.environ["CRASHQ_LEDGER"], "a", buffering=1)
addresses = [address.split(":") for address in os.environ["REDIS_SENTINELS"].split(",")]
sentinel = redis.Sentinel([(host, int(port)) for host, port in addresses], socket_timeout=2, socket_connect_timeout=2)
service = os.environ["REDIS_SENTINEL_SERVICE"]
if "bug" in sys.argv:
    primary = redis.Redis(*sentinel.discover_master(service), socket_timeout=2, decode_responses=True)
else:
    primary = sentinel.master_for(service, decode_responses=True)


def send(order):
    """Whether a replica has it."""
    return primary.pipeline(transaction=False).xadd("orders", {"id": order}).wait(1, 1000).execute()[1] >= 1


def work():
    if not primary.exists("orders") or not primary.xinfo_groups("orders"):
        primary.xgroup_create("orders", "workers", "0", mkstream=True)
    for position in ("0", ">"):  # first those that it has taken, but not acknowledged
        for _, entries in primary.xreadgroup("workers", "w", {"orders": position}):
            for entry, fields in entries:
                print("done", fields["id"], file=ledger)
                primary.xack("orders", "workers", entry)


order = str(time.time())
while True:
    try:
        if send(order):
            print("want", order, file=ledger)
            order = str(time.time())
        work()
    except redis.RedisError as error:
        print(repr(error), file=sys.stderr)
    time.sleep(1)
