"""Layouts that are common in real configurations: zones, shovels, dead-letter queues and mixed NATS clusters."""
import pytest
import yaml

pytestmark = pytest.mark.explains

QUORUM = {"x-queue-type": "quorum"}
ZONE = "topology.kubernetes.io/zone"


def imported(crashq, *arguments):
    """The scenario, and the notes of its import."""
    done = crashq("import", *arguments)
    return yaml.safe_load(done.stdout), done.stderr


def audited(crashq, *arguments):
    crashq("audit", *arguments, "--quiet")
    return crashq.result()


def definitions(crashq, queues, bindings=(), exchanges=None, **others):
    """`queues` has their arguments, `exchanges` their types, and each binding is (exchange, key, queue)."""
    types = {source: "direct" for source, _, _ in bindings} | (exchanges or {})
    return crashq.write("definitions.json", {
        "rabbit_version": "4.2.5",
        "queues": [{"vhost": "/", "name": name, "durable": True, "arguments": arguments} for name, arguments in queues.items()],
        "exchanges": [{"vhost": "/", "name": name, "type": kind, "durable": True} for name, kind in types.items()],
        "bindings": [{"vhost": "/", "source": source, "routing_key": key, "destination": queue, "destination_type": "queue"}
                     for source, key, queue in bindings],
        **others})


# ---- zones ----

def resource(api, kind, spec):
    return {"apiVersion": api, "kind": kind, "metadata": {"name": "c", "labels": {"strimzi.io/cluster": "c"}}, "spec": spec}


def pool(pod):
    return resource("kafka.strimzi.io/v1beta2", "KafkaNodePool", {"replicas": 3, "roles": ["broker", "controller"], "template": {"pod": pod}})


def apart(label):
    return {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": label}]}}


ZONED = {
    "strimzi-spread": pool({"topologySpreadConstraints": [{"maxSkew": 1, "topologyKey": ZONE}]}),
    "strimzi-affinity": pool({"affinity": apart(ZONE)}),
    "strimzi-rack": resource("kafka.strimzi.io/v1beta2", "Kafka", {"kafka": {"replicas": 3, "rack": {"topologyKey": "site"}}}),
    "rabbitmq-operator": resource("rabbitmq.com/v1beta1", "RabbitmqCluster", {"replicas": 3, "affinity": apart(ZONE)}),
    "helm": "rabbitmq:\n  replicaCount: 3\n  image: {repository: bitnami/rabbitmq}\n  topologyKey: " + ZONE + "\n",
    "compose": {"services": {"n": {"image": "nats:2.11", "command": "-js", "deploy": {"replicas": 3, "placement": {
        "preferences": [{"spread": "node.labels.zone"}]}}}}},
    "properties": "node.id=1\nprocess.roles=broker\nlog.dirs=/data\nbroker.rack=a\n",
}


@pytest.mark.parametrize("layout", ZONED)
def test_zones_get_a_note(crashq, layout):
    assert imported(crashq, crashq.write("zoned", ZONED[layout]))[1].count("the zones of the nodes are not imported") == 1


def test_nodes_on_separate_machines_are_no_zones(crashq):
    assert "zone" not in imported(crashq, crashq.write("pool.json", pool({"affinity": apart("kubernetes.io/hostname")})))[1]


def test_an_audit_prints_the_note_on_zones_and_its_advice_works(crashq):
    file = crashq.write("pool.json", ZONED["strimzi-spread"])
    assert "does not test the loss of one" in crashq("audit", file, "--no-plan", "--set", "producers.producer1.rate=2/s").stdout
    scenario, _ = imported(crashq, file, "--set", "cluster.zones=3")
    crashq("run", crashq.write("zones.yaml", scenario | {"duration": "3s", "faults": [{"at": "1s", "power-off": "zone a", "for": "1s"}]}))


# ---- shovels ----

def shovel(**value):
    value = {key.replace("_", "-"): item for key, item in value.items()}
    return [{"vhost": "/", "component": "shovel", "name": "forward", "value": {"src-uri": "amqp://", "dest-uri": "amqp://far", **value}}]


def test_a_shovel_blocks_the_advice_only_for_its_own_queue(crashq):
    file = definitions(crashq, {"outbox": {}, "mails": {}}, parameters=shovel(src_queue="outbox", dest_exchange="elsewhere"))
    result = audited(crashq, file, "--set", "cluster.nodes=3", "--set", "expect.max-outage=5m",
                     "--set", "producers.producer1.rate=2/s", "--set", "producers.producer2.rate=2/s")
    assert [step["queues"] for step in result["plan"]["steps"] if step["name"] == "quorum"] == [["mails"]]
    assert [text.split(":")[0] for text in result["withheld"]] == ["outbox"]


# ---- dead letters ----

def letters(exchange, key=None, **others):
    return {"x-dead-letter-exchange": exchange} | ({"x-dead-letter-routing-key": key} if key else {}) | others


TTL = {"x-message-ttl": 60000}
# The queues, their bindings, the types of exchanges, and the targets of the example producers.
LETTERS = {
    "own-exchange": ({"jobs": letters("x"), "failed": {}}, [("x", "", "failed")], {"x": "fanout"}, {"jobs"}),
    "default-exchange": ({"jobs": letters("", "failed"), "failed": {}}, [], {}, {"jobs"}),
    "shared-exchange": ({"jobs": letters("x", "bad.job"), "failed": {}}, [("x", "job", "jobs"), ("x", "bad.*", "failed")], {"x": "topic"},
                        {"job"}),
    "expired-jobs": ({"jobs": letters("", "jobs.dlq", **TTL), "jobs.dlq": {}}, [], {}, {"jobs"}),
    "delayed-jobs": ({"later": letters("", "jobs", **TTL), "jobs": {}}, [], {}, {"later", "jobs"}),
    "retry-loop": ({"jobs": letters("", "retry"), "retry": letters("", "jobs", **TTL)}, [], {}, {"jobs", "retry"}),
    "further-binding": ({"jobs": letters("", "alerts"), "alerts": {}}, [("x", "alert", "alerts")], {}, {"jobs", "alert"}),
}


@pytest.mark.parametrize("layout", LETTERS)
def test_only_a_dead_letter_queue_gets_no_example_producer(crashq, layout):
    queues, bindings, exchanges, targets = LETTERS[layout]
    scenario, _ = imported(crashq, definitions(crashq, queues, bindings, exchanges))
    assert {producer.get("queue", producer.get("routing-key")) for producer in scenario["producers"].values()} == targets
    assert {consumer["queue"] for consumer in scenario["consumers"].values()} == set(queues)


def test_the_other_producers_keep_their_numbers(crashq):
    scenario, _ = imported(crashq, definitions(crashq, *LETTERS["own-exchange"][:3]))
    assert list(scenario["producers"]) == ["producer2"]


def test_a_dead_letter_queue_gets_advice_for_itself_but_none_for_publishers(crashq):
    file = definitions(crashq, {"jobs": letters("", "failed") | QUORUM, "failed": {}})
    result = audited(crashq, file, "--set", "cluster.nodes=3", "--set", "producers.producer1.rate=2/s")
    steps = {step["name"]: step for step in result["plan"]["steps"]}
    assert steps["quorum"]["queues"] == ["failed"]
    assert steps["timeout"]["queues"] == ["jobs"]
    risks = {(risk["queue"], risk["harm"]) for risk in result["risks"]}
    assert ("failed", "publish_outage") not in risks and risks >= {("failed", "lost"), ("jobs", "publish_outage")}


def test_each_gain_is_an_improvement_in_the_table_of_the_plan(crashq):
    """The search also gives the timeout to the audit's own producers of b and c, but the plan cannot."""
    result = audited(crashq, crashq.write("three.yaml", {
        "profile": "rabbitmq-4.2", "cluster": {"nodes": 3},
        "queues": {name: {"replication": "quorum"} for name in "abc"},
        "producers": {"p": {"queue": "a", "rate": "2/s"}},
        "consumers": {f"of-{name}": {"queue": name} for name in "abc"}}))
    gains = {step["name"]: step["gain"] for step in result["plan"]["steps"]}
    assert gains["timeout"]["queue"] == "a"
    assert all(gain["after"] < gain["without"] for gain in gains.values())


# ---- NATS servers without JetStream ----

STREAM = {"name": "JOBS", "subjects": ["jobs"], "retention": "workqueue", "num_replicas": 3}
ROUTES = ", ".join(f"nats://n{number}:6222" for number in range(6))
JETSTREAM = "jetstream { store_dir: /data, sync_interval: always }\n"
LEFT_OUT = "a server without JetStream holds no stream"


def conf(crashq, name, number, stores):
    (crashq.directory / name).parent.mkdir(exist_ok=True)
    return crashq.write(name, f"server_name: n{number}\ncluster {{ name: c, port: 6222, routes: [{ROUTES}] }}\n" + JETSTREAM * stores)


def compose(crashq, commands, mounts=None):
    services = {f"n{number}": {"image": "nats:2.11", "command": command,
                               "volumes": [f"data{number}:/data"] + ([mounts[number]] if mounts else [])}
                for number, command in enumerate(commands)}
    return crashq.write("compose.yaml", yaml.safe_dump({"services": services}))


@pytest.mark.parametrize("storing", [(0, 1, 2), (3, 4, 5)], ids=["first", "last"])
def test_only_the_servers_with_jetstream_give_the_nodes_and_their_settings(crashq, storing):
    files = [conf(crashq, f"n{number}.conf", number, number in storing) for number in range(6)]
    scenario, notes = imported(crashq, crashq.write("stream.json", STREAM), *files)
    assert scenario["cluster"]["nodes"] == 3 and scenario["queues"]["JOBS"]["fsync"] == "each"
    assert LEFT_OUT in notes and "temporary" not in notes and "is not enabled" not in notes


@pytest.mark.parametrize("pattern", ["n{}.conf", "n{}/nats.conf"])
def test_a_container_has_jetstream_if_its_file_enables_it(crashq, pattern):
    files = [conf(crashq, pattern.format(number), number, number >= 3) for number in range(6)]
    containers = compose(crashq, ["-c /etc/nats.conf"] * 6, [f"./{file}:/etc/nats.conf" for file in files])
    scenario, notes = imported(crashq, crashq.write("stream.json", STREAM), containers, *files)
    assert scenario["cluster"]["nodes"] == 3 and "counts as a node" not in notes


@pytest.mark.parametrize("with_file", [False, True], ids=["options", "shared-file"])
def test_a_container_has_jetstream_if_its_command_enables_it(crashq, with_file):
    files = [conf(crashq, "all.conf", 0, False)] * with_file
    common = "-c /etc/all.conf" if with_file else "--cluster_name c --routes nats://n0:6222"
    containers = compose(crashq, [common] * 3 + [common + " -js -sd /data"] * 3, ["./all.conf:/etc/all.conf"] * 6 * with_file)
    scenario, notes = imported(crashq, crashq.write("stream.json", STREAM), containers, *files)
    assert scenario["cluster"]["nodes"] == 3 and LEFT_OUT in notes


def test_a_container_whose_file_is_unclear_stays_and_is_reported(crashq):
    files = [conf(crashq, "core.conf", 0, False), conf(crashq, "store.conf", 1, True)]
    scenario, notes = imported(crashq, compose(crashq, ["-c /etc/store.conf"] * 3 + ["-c /etc/other.conf"]), *files)
    assert scenario["cluster"]["nodes"] == 4 and "names no configuration that enables JetStream: service 'n3'" in notes


def test_a_cluster_without_any_jetstream_is_still_reported(crashq):
    scenario, notes = imported(crashq, compose(crashq, ["--cluster_name c --routes nats://n0:6222"] * 3))
    assert scenario["cluster"]["nodes"] == 3 and "JetStream is not enabled" in notes
