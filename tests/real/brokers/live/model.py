"""A workload for NATS with a model: a stream keeps each message that it has confirmed, at its sequence."""
import base64
import json
import os
import random
import select
import socket
import sys
import time
from urllib.parse import urlparse

URLS = [urlparse(url) for url in os.environ["NATS_URLS"].split(",")]


def ask(subject, body):
    """The answer of JetStream. Without one, the request may or may not have happened."""
    url, inbox = random.choice(URLS), f"r{random.getrandbits(64)}"
    request = f'CONNECT {{"verbose":false}}\r\nSUB {inbox} 1\r\nPUB {subject} {inbox} {len(body)}\r\n{body}\r\n'
    try:
        with socket.create_connection((url.hostname, url.port), timeout=1) as server:
            server.sendall(request.encode())
            lines = server.makefile()
            return next((json.loads(next(lines, "{}")) for line in lines if line.startswith("MSG")), {})
    except OSError:
        return {}


def insist(subject, request):
    """Repeats a request until the cluster is available."""
    while not (answer := ask(subject, json.dumps(request))) or answer.get("error", {}).get("code") == 503:
        time.sleep(0.2)
    return answer


while "error" in insist("$JS.API.STREAM.CREATE.log", {"name": "log", "num_replicas": len(URLS)}):
    time.sleep(0.2)
confirmed, sent = [], 0
while not select.select([sys.stdin], [], [], 0.2)[0]:
    sent += 1
    answer = ask("log", str(sent))
    if "seq" in answer and "error" not in answer:
        confirmed.append((answer["seq"], str(sent)))
print(len(confirmed), "of", sent, "messages were confirmed")
for sequence, body in confirmed:
    stored = insist("$JS.API.STREAM.MSG.GET.log", {"seq": sequence}).get("message", {})
    if base64.b64decode(stored.get("data", "")).decode() != body:
        sys.exit(f"the confirmed message {body} is lost")
