"""`crashq serve --virtual-time` with pika, TLS and the HTTP ports, as a user without privileges."""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

import pytest

SCENARIO = """
duration: 200s
cluster: {nodes: 3}
queues: {orders: {replication: quorum}}
producers: {shop: {queue: orders, every: 1s}}
faults: [{at: 10s, power-off: node of program}]
"""

WORKER = """
import base64, itertools, os, random, ssl, time, urllib.parse, urllib.request
import pika

def ports(variable):
    return [urllib.parse.urlsplit(url).port for url in os.environ[variable].split(",")]

tls = ssl.create_default_context(cafile=os.environ["CRASHQ_CA_FILE"])
purge = urllib.request.Request(f"https://localhost:{ports('CRASHQ_MANAGEMENT_TLS_URLS')[0]}/api/queues/%2F/orders/contents",
                               headers={"Authorization": "Basic " + base64.b64encode(b"guest:guest").decode()}, method="DELETE")
time.sleep(2.5)
assert urllib.request.urlopen(purge, timeout=5, context=tls).status == 204
assert b"rabbitmq_" in urllib.request.urlopen(os.environ["CRASHQ_METRICS_URLS"].split(",")[0], timeout=5).read()
for port in itertools.cycle(ports("AMQPS_URLS")):
    try:
        parameters = pika.ConnectionParameters("localhost", port, ssl_options=pika.SSLOptions(tls, "localhost"), heartbeat=60)
        channel = pika.BlockingConnection(parameters).channel()
        for delivery, _, _ in channel.consume("orders"):
            time.sleep(random.random() / 10)
            channel.basic_ack(delivery.delivery_tag)
    except (pika.exceptions.AMQPError, OSError):
        time.sleep(1)
"""


@pytest.fixture
def start():
    """Starts crashq in a folder that any user can enter."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o777)
        shutil.copy(shutil.which("crashq"), folder)
        pathlib.Path(folder, "orders.yaml").write_text(SCENARIO)
        user = {"user": 65534, "group": 65534, "extra_groups": []} if os.geteuid() == 0 else {}
        ports = ["--port=0", "--tls-port=0", "--management-tls-port=0", "--metrics-port=0"]
        command = ["./crashq", "serve", "orders.yaml", "--virtual-time", "--json", *ports]
        worker = ["--", sys.executable, "-B", "-c", WORKER]
        yield lambda *words: subprocess.Popen([*command, *words, *worker], cwd=folder, stdout=subprocess.PIPE, **user)


def outcome(process):
    result = json.loads(process.communicate(timeout=500)[0])
    assert process.returncode == 0, result["program"]
    return result


def test_a_failover_repeats_in_parallel_runs(start):
    first = outcome(start())
    program, record = first["program"], first["program"]["virtual_time"]
    assert 60 < program["reconnect"]["max"] < 140
    assert program["deliveries"] >= 190
    assert not record["limits"], "this test needs virtual time"
    assert record["network"] != "shared", "this test needs a network namespace"
    again, other = start(), start("--seed=2")
    assert outcome(again)["fingerprint"] == first["fingerprint"] != outcome(other)["fingerprint"]
