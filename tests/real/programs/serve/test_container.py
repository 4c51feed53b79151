"""`crashq serve` in place of a RabbitMQ container: logins, definitions, TLS and the ports of the management API."""

import base64
import contextlib
import hashlib
import http.client
import itertools
import json
import os
import pathlib
import re
import socket
import ssl
import subprocess
import sys
import time
import urllib.parse

import pika
import pytest

SECRET = "s3cret-of-the-test"
HASH = base64.b64encode(b"salt" + hashlib.sha256(b"salt" + SECRET.encode()).digest()).decode()
ALL = {"configure": ".*", "write": ".*", "read": ".*"}
RULES = {"x-queue-type": "quorum", "x-expires": 600000, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"}
DEFINITIONS = {
    "rabbit_version": "4.2.5",
    "users": [{"name": "app", "password_hash": HASH, "tags": ["monitoring"]}],
    "vhosts": [{"name": "shop"}, {"name": "bank"}],
    "permissions": [{"user": "app", "vhost": host, **ALL} for host in ("shop", "bank")],
    "queues": [
        {"name": "orders", "vhost": "shop", "durable": True},
        {"name": "bank:orders", "vhost": "shop", "durable": True},
        {"name": "orders", "vhost": "bank", "durable": True, "arguments": RULES},
        {"name": "dead", "vhost": "bank", "durable": True},
    ],
    "bindings": [{"source": "amq.match", "vhost": "bank", "destination": "orders", "arguments": {"level": 3}}],
}


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    """No output or result of any test has the password, its hash or a key."""
    monkeypatch.chdir(tmp_path)
    for name in ("USER", "PASS", "VHOST"):
        monkeypatch.delenv(f"RABBITMQ_DEFAULT_{name}", raising=False)
    pathlib.Path("definitions.json").write_text(json.dumps(DEFINITIONS))
    yield
    for path in [*pathlib.Path("result").glob("*"), *pathlib.Path().glob("*.log")]:
        assert not re.search(f"{SECRET}|{re.escape(HASH)}|PRIVATE KEY", path.read_text(errors="replace")), path


def crashq(*words):
    done = subprocess.run(["crashq", *words], capture_output=True, text=True, timeout=120, check=False)
    with open("crashq.log", "a") as log:
        log.write(done.stdout + done.stderr)
    return done


class Server:
    def __init__(self, lines):
        self.lines = [line.split() for line in lines]
        self.authority = dict(line[:2] for line in self.lines).get("ca")

    def port(self, scheme, node=0):
        return next(url.port for url in map(urllib.parse.urlsplit, self.lines[node]) if url.scheme == scheme)

    def channel(self, user="guest", password="guest", host="/", tls=None):
        parameters = pika.ConnectionParameters(
            "localhost", self.port("amqps" if tls else "amqp"), host, pika.PlainCredentials(user, password),
            ssl_options=pika.SSLOptions(tls, "localhost") if tls else None)
        return pika.BlockingConnection(parameters).channel()

    def api(self, method, path, login="guest:guest", node=0, tls=None):
        if tls:
            client = http.client.HTTPSConnection("localhost", self.port("https", node), timeout=60, context=tls)
        else:
            client = http.client.HTTPConnection("localhost", self.port("http", node), timeout=60)
        client.request(method, path, headers={"Authorization": "Basic " + base64.b64encode(login.encode()).decode()})
        reply = client.getresponse()
        return reply.status, json.loads(reply.read() or "null")

    def fault(self, text):
        assert crashq("fault", f"--port={self.port('amqp')}", text).returncode == 0


@contextlib.contextmanager
def serving(*words):
    command = ["crashq", "serve", "--port=0", "--out=result", *words]
    with open("server.log", "a") as log, subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log, text=True) as process:
        try:
            lines = list(itertools.takewhile(lambda line: line != "ready\n", process.stdout))
            assert lines, pathlib.Path("server.log").read_text()
            yield Server(lines)
        finally:
            process.terminate()
            log.write("".join(lines) + process.stdout.read())


def test_options_add_users_and_virtual_hosts():
    with serving(f"--user=app:{SECRET}", "--vhost=a/b") as server:
        assert server.lines[0][1] == f"amqp://app:PASSWORD@127.0.0.1:{server.port('amqp')}/a%2Fb"
        server.channel("app", SECRET, "a/b").queue_declare("q")
        with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="no queue 'q' in vhost '/'"):
            server.channel().queue_declare("q", passive=True)
        with pytest.raises(pika.exceptions.AMQPConnectionError, match="403"):
            server.channel("other", SECRET)
    assert "add --user other:PASSWORD" in pathlib.Path("server.log").read_text()


def test_the_variables_of_the_image_replace_guest(monkeypatch):
    for name, value in (("USER", "app"), ("PASS", SECRET), ("VHOST", "shop")):
        monkeypatch.setenv(f"RABBITMQ_DEFAULT_{name}", value)
    with serving() as server:
        assert server.lines[0][1] == f"amqp://app:$RABBITMQ_DEFAULT_PASS@127.0.0.1:{server.port('amqp')}/shop"
        assert server.channel("app", SECRET, "shop").is_open
        for login, error in ((("guest", "guest", "shop"), "403"), (("app", SECRET, "/"), "530")):
            with pytest.raises(pika.exceptions.AMQPConnectionError, match=error):
                server.channel(*login)


def test_definitions_give_the_topology_and_no_example_clients():
    with serving("definitions.json", "--management-port=0") as server:
        bank = server.channel("app", SECRET, "bank")
        bank.queue_declare("orders", durable=True, arguments=RULES)
        bank.confirm_delivery()
        bank.basic_publish("amq.match", "", b"m", pika.BasicProperties(headers={"level": 3}), mandatory=True)
        bank.basic_reject(bank.basic_get("orders")[0].delivery_tag, requeue=False)
        assert next(bank.consume("dead", inactivity_timeout=60))[2] == b"m"
        queues = server.api("GET", "/api/queues", f"app:{SECRET}")[1]
        assert [(queue["vhost"], queue["name"], queue["messages"]) for queue in queues] == [
            ("bank", "dead", 1), ("bank", "orders", 0), ("shop", "bank:orders", 0), ("shop", "orders", 0)]
        assert server.api("GET", "/api/overview")[0] == 401
        with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="inequivalent arg 'x-dead-letter-exchange'"):
            bank.queue_declare("orders", durable=True)
    assert crashq("replay", "result").returncode == 0


def test_a_scenario_adds_faults_to_definitions_and_its_command_can_log_in():
    pathlib.Path("faults.yaml").write_text("faults: [{when: {event: confirmed}, kill: leader of orders}]\n")
    program = """if True:
        import os, pika
        channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
        channel.basic_get("orders")
        print("logged in")"""
    done = crashq("serve", "faults.yaml", "--definitions=definitions.json", "--port=0", "--out=result", "--", sys.executable, "-c", program)
    assert done.returncode == 3 and "logged in" in done.stdout, done.stdout + done.stderr


@pytest.mark.parametrize("change, words, error", [
    ({"users": [{"name": "app", "password_hash": SECRET}]}, [], r"definitions.json:2:\d+: 'password_hash' must be"),
    ({"users": []}, [], "the 'user' of this permission does not exist"),
    ({}, [f"--user=:{SECRET}"], "a user needs a name"),
    ({}, ["--tls-cert=definitions.json"], "add --tls-port"),
    ({}, ["--tls-cert=definitions.json", "--tls-port=0"], "takes a certificate in PEM"),
])
def test_bad_settings_are_refused(change, words, error):
    pathlib.Path("definitions.json").write_text("// staging\n" + json.dumps({**DEFINITIONS, **change}))
    done = crashq("serve", "definitions.json", "--port=0", *words, "--", "true")
    assert done.returncode == 2 and re.search(error, done.stderr), done.stderr


def test_a_generated_certificate_serves_amqp_and_the_api():
    with serving("--tls-port=0", "--management-tls-port=0") as server:
        tls = ssl.create_default_context(cafile=server.authority)
        tls.verify_flags |= ssl.VERIFY_X509_STRICT
        channel, body = server.channel(tls=tls), os.urandom(3 << 20)
        channel.queue_declare("q")
        channel.basic_publish("", "q", body)
        assert channel.basic_get("q")[2] == body
        assert [each["ssl"] for each in server.api("GET", "/api/connections", tls=tls)[1]] == [True]
        with pytest.raises(ssl.SSLCertVerificationError):
            server.channel(tls=ssl.create_default_context())
        server.fault("pause: n1")
        with pytest.raises(TimeoutError):
            tls.wrap_socket(socket.create_connection(("localhost", server.port("amqps")), 0.3), server_hostname="localhost")
        server.fault("stop: n1")
        server.fault("heal")
        with pytest.raises(pika.exceptions.AMQPConnectionError):
            channel.connection.sleep(60)
    assert f"and trust {server.authority}" in pathlib.Path("server.log").read_text()
    assert not os.path.exists(server.authority)


def test_the_certificate_of_the_user_serves():
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost "
                   "-keyout key.pem -out cert.pem".split(), check=True, capture_output=True)
    with serving("--tls-port=0", "--tls-cert=cert.pem", "--tls-key=key.pem") as server:
        assert server.channel(tls=ssl.create_default_context(cafile="cert.pem")).is_open
    assert "--tls-key takes the key" in crashq("serve", "--port=0", "--tls-port=0", "--tls-cert=cert.pem").stderr


def test_the_api_shows_faults_and_suffers_them():
    with serving("--set=cluster.nodes=3", "--management-port=0") as server:
        channel = server.channel()
        channel.queue_declare("q", durable=True, arguments={"x-queue-type": "quorum"})
        channel.confirm_delivery()
        channel.basic_publish("", "q", b"m")
        assert server.api("GET", "/api/queues/%2F/q", node=1)[1]["messages"] == 1
        assert server.api("DELETE", "/api/queues/%2F/q/contents")[0] == 204
        assert channel.basic_get("q")[0] is None
        assert server.api("GET", "/api/health/checks/node-is-quorum-critical")[0] == 200
        server.fault("kill: n3")
        assert server.api("GET", "/api/health/checks/node-is-quorum-critical")[0] == 503
        assert [node["running"] for node in server.api("GET", "/api/nodes")[1]] == [True, True, False]
        with pytest.raises(ConnectionError):
            server.api("GET", "/", node=2)
    assert "The program opened 1 connection," in pathlib.Path("server.log").read_text()


def test_the_socket_stays_open_after_a_close():
    """Otherwise concurrent calls of Close() in Go's amqp091 report the end of the stream as an error."""
    def method(*parts):
        payload = b"".join(parts)
        return b"\1\0\0" + len(payload).to_bytes(4, "big") + payload + b"\xce"

    close_ok = method(b"\0\x0a\0\x33")
    with serving() as server, socket.create_connection(("localhost", server.port("amqp")), 60) as client:
        client.sendall(b"AMQP\0\0\x09\1" + method(b"\0\x0a\0\x0b\0\0\0\0\5PLAIN\0\0\0\x0c\0guest\0guest\0")
                       + method(b"\0\x0a\0\x1f\0\1\0\2\0\0\0\0") + method(b"\0\x0a\0\x28\1/\0\0"))
        began, heard = time.monotonic(), b""
        client.sendall(method(b"\0\x0a\0\x32\0\xc8\0\0\0\0\0"))
        while more := client.recv(4096):
            heard += more
        assert heard.endswith(close_ok) and time.monotonic() - began > 0.5
