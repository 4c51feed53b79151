"""The metrics of a real client, and the measures of the rules that it declares."""

import contextlib
import itertools
import json
import subprocess
import time
import urllib.request

import pika
import pytest


class Node:
    def __init__(self, process):
        self.process = process
        (line,) = itertools.takewhile(lambda line: line != "ready\n", process.stdout)
        _, amqp, self.url = line.split()
        self.channel = pika.BlockingConnection(pika.URLParameters(amqp)).channel()
        self.channel.confirm_delivery()

    def value(self, part, prefix=("rabbitmq_", "crashq_")):
        """The sum of the series with this prefix whose name and labels contain this text."""
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(self.url, timeout=60) as answer:
            lines = answer.read().decode().splitlines()
        return sum(float(line.split()[-1]) for line in lines if part in line and line.startswith(prefix))


@pytest.fixture
def node(tmp_path):
    command = ["crashq", "serve", "--port=0", "--metrics-port=0", f"--out={tmp_path}/result"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield Node(process)
        finally:
            process.kill()


def test_the_counters_are_those_of_rabbitmq(node):
    """RabbitMQ 4.2.5 gave these values for the same commands."""
    channel = node.channel
    channel.queue_declare("q", durable=True, arguments={"x-max-length": 7, "x-overflow": "reject-publish"})
    for key in ["q"] * 10 + ["none"]:
        with contextlib.suppress(pika.exceptions.NackError, pika.exceptions.UnroutableError):
            channel.basic_publish("", key, b"x", mandatory=key == "none")
    channel.basic_ack(channel.basic_get("q")[0].delivery_tag)
    channel.basic_reject(channel.basic_get("q")[0].delivery_tag, requeue=False)
    channel.basic_get("q", auto_ack=True)
    wanted = {"received": 11, "confirmed": 8, "returned": 1, "delivered": 3, "acknowledged": 1, "rejected": 1}
    assert {name: node.value(f"_{name}_total", "rabbitmq_global_") for name in wanted} == wanted
    assert node.value("_returned_total", "rabbitmq_channel_") == 1
    assert node.value("messages_ready") == 4


def test_a_queue_that_is_declared_again_keeps_its_label(node):
    for _ in range(2):
        node.channel.queue_delete("q")
        node.channel.queue_declare("q", durable=True)
        node.channel.basic_publish("", "q", b"x")
    assert node.value('messages_ready{vhost="/",queue="q"}') == node.value("crashq_queue_leader") == 1


def test_a_cycle_a_purge_and_a_deletion_lose_nothing(node, tmp_path):
    rules = {"x-message-ttl": 10, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "cycle"}
    for name in ["cycle", "purged", "deleted"]:
        node.channel.queue_declare(name, durable=True, arguments=rules if name == "cycle" else None)
        node.channel.basic_publish("", name, name.encode())
    end = time.monotonic() + 60
    while node.value("expired_total") == 0:
        assert time.monotonic() < end
    node.channel.queue_purge("purged")
    node.channel.queue_delete("deleted")
    node.channel.connection.close()
    node.process.terminate()
    node.process.communicate()
    messages = json.loads((tmp_path / "result" / "result.json").read_text())["messages"]
    assert (messages["lost"], messages["expired"]) == (0, 3)
    assert (messages["removed"]["cycle"], messages["removed"]["purged"]) == (1, 2)
