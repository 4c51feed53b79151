"""Compares the queues of a running RabbitMQ with those that an audit has simulated for its plan.

Usage: accepted.py load FILE | compare RESULT_DIR HOST
The broker has its management API on the loopback port 15672.
"""
import base64
import json
import re
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

import yaml

UNITS = {"ms": 1, "s": 1000, "m": 60000, "h": 3600000, "d": 86400000, "": 1, "B": 1,
         "kB": 1000, "KB": 1000, "MB": 10**6, "GB": 10**9, "KiB": 2**10, "MiB": 2**20, "GiB": 2**30}


def call(method, path, body=None):
    headers = {"content-type": "application/json", "authorization": "Basic " + base64.b64encode(b"guest:guest").decode()}
    request = urllib.request.Request("http://127.0.0.1:15672/api/" + path, body, headers, method=method)
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as answer:
            return json.loads(answer.read() or "null")
    except urllib.error.HTTPError as error:
        sys.exit(f"RabbitMQ rejects {method} {path}: {error.read().decode()}")


def number(text):
    amount, unit = re.fullmatch(r"([\d.]+)(\D*)", str(text)).groups()
    return round(float(amount) * UNITS[unit])


def reported(queue):
    """The settings that count, from the arguments and the effective policy."""
    arguments, policy = queue["arguments"], queue["effective_policy_definition"] or {}
    quorum = queue["type"] == "quorum"

    def values(name):
        return [value for value in (arguments.get("x-" + name), policy.get(name)) if value is not None]

    def first(name, policy_wins=False):
        return next(iter(values(name)[::-1 if policy_wins else 1]), None)

    limits = {name: min(values(name), default=None) for name in ("message-ttl", "max-length", "max-length-bytes")}
    limited = limits["max-length"] is not None or limits["max-length-bytes"] is not None
    rejects = first("overflow", quorum) in (("reject-publish",) if quorum else ("reject-publish", "reject-publish-dlx"))
    return dict(limits, replicated=queue["type"] != "classic", durable=queue["durable"], rejects=limited and rejects,
                letters=(first("dead-letter-exchange"), first("dead-letter-routing-key")),
                safe_letters=quorum and rejects and first("dead-letter-strategy") == "at-least-once",
                priorities=arguments.get("x-max-priority"),
                deliveries=queue["delivery_limit"] if quorum else None)


def simulated(queue, plain, is_stream):
    letters = queue.get("dead-letter", {})
    limits = {theirs: number(queue[ours]) if ours in queue else None
              for ours, theirs in (("ttl", "message-ttl"), ("max-length", "max-length"), ("max-bytes", "max-length-bytes"))}
    quorum = queue.get("replication") == "quorum"
    target = ("", plain(letters["queue"])) if "queue" in letters else (plain(letters.get("exchange")), letters.get("routing-key"))
    deliveries = queue.get("delivery-limit", "20")
    return dict(limits, replicated=quorum, durable=queue.get("durable") != "false", letters=target,
                rejects=queue.get("overflow", "drop-head") != "drop-head",
                safe_letters=letters.get("strategy") == "at-least-once",
                priorities=int(queue["priorities"]) - 1 if "priorities" in queue else None,
                deliveries=None if is_stream or not quorum else int(deliveries) if deliveries.isdigit() else deliveries)


def differences(result, host):
    with open(result + "/scenario+plan.yaml", encoding="utf-8") as file:
        assumed = yaml.load(file, yaml.BaseLoader)["queues"]
    with open(result + "/result.json", encoding="utf-8") as file:
        dead_ends = [mistake["identity"].split("\n")[1:3] for mistake in json.load(file)["mistakes"] if mistake["kind"] == "dead_end"]
    real = {queue["name"]: queue for queue in call("GET", "queues/" + urllib.parse.quote(host, safe=""))}
    prefix = host + ":"
    for name in assumed:
        queue = real.get(name.removeprefix(prefix))
        if queue is None:
            yield f"the broker has no queue {name}"
            continue
        if queue["type"] == "quorum" and len(queue["members"]) != int(assumed[name].get("replicas", 3)):
            yield f"{name} has the replicas {queue['members']}"
        if "effective_policy_definition" not in queue or (queue["type"] == "quorum" and "delivery_limit" not in queue):
            yield f"{name}: the broker reports no policy"
            continue
        ours = simulated(assumed[name], lambda text, prefix=prefix: text and text.removeprefix(prefix), queue["type"] == "stream")
        for key, value in reported(queue).items():
            dropped = key == "letters" and ours[key] == (None, None) and [queue["vhost"], queue["name"]] in dead_ends
            own_key = key == "letters" and value[1] is None and ours[key] == (value[0], queue["name"])
            if value != ours[key] and not dropped and not own_key:
                yield f"{name}: {key} is {value} in the broker, and {ours[key]} in the scenario"


def main(command, argument, host=None):
    if command == "load":
        with open(argument, "rb") as file:
            call("POST", "definitions", file.read())
    else:
        deadline = time.monotonic() + 120  # the statistics of the broker lag behind
        while (found := list(differences(argument, host))) and time.monotonic() < deadline:
            time.sleep(0.5)
        sys.exit("\n".join(found) or None)


if __name__ == "__main__":
    main(*sys.argv[1:])
