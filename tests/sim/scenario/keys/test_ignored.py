"""A setting that the scenario overrides or ignores is an error with a corrected line, unless something else uses it."""
import json
import pathlib
import re

import pytest
import yaml

FILES = pathlib.Path(__file__).parent / "ignored"
ANY_VERDICT = (0, 1, 3)


def system(queue=None, producer=None, consumer=None, **keys):
    return {"duration": "2s", "cluster": {"nodes": 3}, "queues": {"q": queue or {}},
            "producers": {"p": {"queue": "q", "rate": "20/s"} | (producer or {})}, "consumers": {"c": {"queue": "q"} | (consumer or {})}} | keys


def write(crashq, scenario, flow=None):
    return crashq.write("s.yaml", scenario if isinstance(scenario, str) else yaml.dump(scenario, default_flow_style=flow, sort_keys=False, width=1000))


def corrected(crashq, scenario, *options, flow=None):
    """Pastes the suggested lines into s.yaml, which must then be valid without a note. Returns its content."""
    errors = crashq("validate", write(crashq, scenario, flow), *options, status=2).stderr
    lines = (crashq.directory / "s.yaml").read_text().split("\n")
    for number, suggestion in re.findall(r"(\d+) \| .*\n  try \| (.*(?:\n      \| .*)*)", errors):
        lines[int(number) - 1] = suggestion.replace("\n      | ", "\n").replace("(remove this line)", "")
    assert "no effect" not in crashq("validate", write(crashq, "\n".join(lines)), *options).stderr
    return yaml.safe_load("\n".join(lines))


def run(crashq, *options):
    return json.loads(crashq("run", "s.yaml", "--json", "--force", *options, status=ANY_VERDICT).stdout)


def test_a_kafka_topic_needs_a_log(crashq):
    corrected(crashq, (FILES / "kafka.yaml").read_text())
    assert len(run(crashq, "--set=producers.app.rate=20/s")["partitions"]) == 6


def test_big_messages_cross_a_network_of_100_megabits(crashq):
    corrected(crashq, (FILES / "big-messages.yaml").read_text())
    assert run(crashq)["latency"]["confirm"]["p10"] == pytest.approx(2 * 0.08 + 4 * 0.005, abs=0.02)  # two hops of 1 MB each


@pytest.mark.parametrize("bits, octets", [("100Mbps", "12500kB/s"), ("1 Gbit/s", "125MB/s"), ("2.5gbps", "312500kB/s"), ("64kbps", "8kB/s")])
def test_a_bandwidth_can_be_in_bits(crashq, bits, octets):
    write(crashq, system())
    assert run(crashq, f"--set=network.bandwidth={bits}")["fingerprint"] == run(crashq, f"--set=network.bandwidth={octets}")["fingerprint"]


@pytest.mark.parametrize("bandwidth", ["100MBps", "100MBPS", "100Mb/s", "0Mbps"])
def test_a_bandwidth_that_could_be_bytes_is_not_read_as_bits(crashq, bandwidth):
    crashq("validate", write(crashq, system(network={"bandwidth": bandwidth})), status=2)


@pytest.mark.parametrize("broker, profile", [("rabbitmq", "rabbitmq-4.3"), ("NATS", "nats-jetstream"), ("kafka", "kafka")])
def test_the_name_of_a_broker_is_its_newest_profile(crashq, broker, profile):
    notes = crashq("validate", write(crashq, system(profile=broker))).stderr
    assert (profile in notes) == (broker != profile)
    assert run(crashq)["fingerprint"] == run(crashq, f"--set=profile={profile}")["fingerprint"]


# ---- settings without an effect: the scenario, and the path of the key that the correction adds or removes

FANOUT = {"exchanges": {"e": {"type": "fanout"}}}
IGNORED = {
    "partitions": (system({"partitions": 3}), "queues.q.kind"),
    "group": (system(consumer={"group": "g"}), "queues.q.kind"),
    "prefetch": (system(consumer={"ack": "auto", "prefetch": 5}), "consumers.c.prefetch"),
    "ack-every": (system(consumer={"ack": "auto", "ack-every": 5}), "consumers.c.ack-every"),
    "consumer-timeout": (system({"durable": True, "consumer-timeout": "1s"}, None, {"ack": "auto"}), "queues.q.consumer-timeout"),
    "delivery-limit": (system({"durable": True, "delivery-limit": 3}, None, {"ack": "auto"}), "queues.q.delivery-limit"),
    "weight": (system(consumer={"weight": 3}), "queues.q.dispatch"),
    "attempts": (system(producer={"confirms": False, "retry": {"attempts": 3, "backoff": "1s..2s"}}), "producers.p.retry.attempts"),
    "max-in-flight": (system(producer={"confirms": False, "max-in-flight": 3}), "producers.p.max-in-flight"),
    "persistent": (system({"replication": "quorum"}, {"persistent": False}), "producers.p.persistent"),
    "fsync": (system({"durable": False, "fsync": {"group": "5ms"}}), "queues.q.fsync"),
    "batch": (system(producer={"batch": {"size": "4KiB"}}), "producers.p.batch.linger"),
    "priority": (system(producer={"priority": 3}), "queues.q.priorities"),
    "balancer": (system(cluster={"nodes": 3, "balancer": {"interval": "1s"}}), "consumers.c.connect"),
    "dependency": (system(dependencies={"db": {"service": "5ms"}}), "consumers.c.calls"),
    "exchange": (system(**FANOUT, bindings=[{"exchange": "e", "queue": "q"}]), "producers.p.exchange"),
    "binding": (system(**FANOUT, bindings=[{"exchange": "e", "queue": "q", "routing-key": "eu"}]) | {"producers": {"p": {"exchange": "e", "rate": "1/s"}}},
                "bindings.0.routing-key"),
    "acks": (system({"replication": "passive-sync"}, {"acks": 1}), "queues.q.replication"),
}


def value_at(scenario, path):
    for key in path.split("."):
        scenario = scenario[int(key)] if isinstance(scenario, list) else scenario.get(key)
    return scenario


@pytest.mark.parametrize("name, flow", [(name, True) for name in IGNORED] + [(name, False) for name in IGNORED if name != "fsync"])
def test_an_ignored_setting_is_corrected(crashq, name, flow):
    scenario, path = IGNORED[name]
    assert value_at(corrected(crashq, scenario, flow=flow), path) != value_at(scenario, path)


@pytest.mark.parametrize("name", IGNORED)
def test_a_stored_scenario_keeps_its_ignored_setting(crashq, name):
    crashq("validate", write(crashq, {"schema": 4} | IGNORED[name][0]))


LOG = system({"replication": "passive", "kind": "log", "partitions": 3})
PREFETCHING = system(consumer={"prefetch": 5})


@pytest.mark.parametrize("scenario, command", [
    (PREFETCHING, ["run", "--set=consumers.c.ack=auto"]),
    (PREFETCHING, ["run", "--set=consumers.c.ack=auto", "--set=consumers.c.prefetch=7"]),
    (PREFETCHING | {"variants": {"same": {}, "auto": {"consumers.c.ack": "auto"}}}, ["compare", "--runs=2"]),
    (IGNORED["prefetch"][0] | {"variants": {"manual": {"consumers.c.ack": "manual"}}}, ["run"]),
    (IGNORED["prefetch"][0] | {"profile": "rabbitmq-4.3"}, ["run"]),
    (IGNORED["partitions"][0], ["run", "--set=queues.q.kind=log"]),
    (IGNORED["partitions"][0], ["compare", "--runs=2", "--vary=queues.q.kind=queue,log"]),
    (IGNORED["weight"][0], ["tune", "--runs=6", "--vary=queues.q.dispatch=round-robin,weighted", "--minimize=completion.p99"]),
    (LOG, ["run", "--set=queues.q.kind=queue"]),
    (system({"replication": "passive"}, {"persistent": False}), ["compare", "--runs=2", "--replication=active,quorum"]),
    (system({"replication": "passive-sync"}, variants={"all": {}, "leader": {"producers.p.acks": 1}}), ["compare", "--runs=2"]),
    (system({"consumer-timeout": "1s"}) | {"consumers": {}}, ["run"]),
])
def test_a_setting_may_be_unused_in_some_runs(crashq, scenario, command):
    crashq(command[0], write(crashq, scenario), *command[1:], status=ANY_VERDICT)
    crashq("report", "out/latest", status=ANY_VERDICT)


def test_a_baseline_may_have_the_setting_that_was_corrected(crashq):
    old = crashq.write("old.yaml", IGNORED["prefetch"][0])
    crashq("compare", write(crashq, system(consumer={"ack": "auto"})), "--baseline", old)
    crashq("compare", old, "--baseline", "s.yaml", status=2)


def test_the_output_of_explain_runs_with_a_setting_that_a_set_has_switched_off(crashq):
    assert "schema" not in yaml.safe_load(crashq("run", write(crashq, PREFETCHING), "--explain").stdout)
    crashq("validate", write(crashq, crashq("run", "s.yaml", "--explain", "--set=consumers.c.ack=auto").stdout))


@pytest.mark.parametrize("scenario, options", [
    (system(), ["--set=duration=1s", "--set=queues.q.partitions=3"]),
    (system(schema=4), ["--set=queues.q.partitions=3"]),
    (system(), ["--vary=queues.q.partitions=2,3"]),
    (system(variants={"more": {"queues.q.partitions": 3}}), []),
    (IGNORED["partitions"][0], ["--set=duration=1s"]),
    (IGNORED["partitions"][0], ["--replication=all"]),
    (IGNORED["partitions"][0] | {"profile": "rabbitmq-4.3"}, []),
])
def test_a_setting_that_no_run_uses_is_an_error_wherever_it_stands(crashq, scenario, options):
    command = "run" if "vary" not in str(options) and "replication" not in str(options) else "compare"
    assert "'kind: log'" in crashq(command, write(crashq, scenario), *options, status=2).stderr


# ---- faults


def healed(length):
    return system(duration="10s", faults=[{"at": "1s", "isolate": "n1", "for": length}, {"at": "2s", "isolate": "n2"}, {"at": "3s", "heal": "all"}])


@pytest.mark.parametrize("length", ["5s", "uniform(1s..5s)"])
def test_heal_ends_every_fault(crashq, length):
    corrected(crashq, healed(length))
    assert [fault["for"] for fault in yaml.safe_load(crashq("run", "s.yaml", "--explain").stdout)["faults"]] == ["2s", "1s"]


@pytest.mark.parametrize("scenario", [healed("2s"), {"schema": 4} | healed("5s")], ids=["ends in time", "stored"])
def test_a_fault_can_have_its_own_length_before_a_heal(crashq, scenario):
    crashq("validate", write(crashq, scenario))


def partitioned(groups, **keys):
    return system({"replication": "quorum"}, duration="20s", faults=[{"at": "1s", "partition": groups, "for": "15s"}]) | keys


@pytest.mark.parametrize("keys, options", [({}, ["--set=cluster.nodes=7"]), ({"cluster": {"nodes": 7}}, []), ({"vary": {"cluster.nodes": [3, 7]}}, [])],
                         ids=["set", "file", "vary"])
def test_further_nodes_join_the_larger_side_of_a_partition(crashq, keys, options):
    fixed = corrected(crashq, partitioned([["n2", "n3"], ["n1"]], **keys), *options, flow=True)
    assert fixed["faults"][0]["partition"] == [["n1"], ["n2", "n3", "all"]]


def test_only_the_variant_with_further_nodes_cannot_run(crashq):
    write(crashq, partitioned([["n1"], ["n2", "n3"]], variants={"three": {}, "seven": {"cluster.nodes": 7}}))
    assert "note: in variant 'seven'" in crashq("run", "s.yaml", "--only=three").stderr
    for command in ["run", "--only=seven"], ["compare"], ["hunt", "--only=seven"]:
        assert "leaves out n4" in crashq(*command, "s.yaml", status=2).stderr


def test_a_corrected_partition_cuts_the_leader_off(crashq):
    corrected(crashq, partitioned([["n1"], ["n2", "n3"]], queues={"q": {"replication": "quorum", "replicas": 7}}, cluster={"nodes": 7, "detector": {"timeout": "1s"}}), flow=True)
    assert run(crashq)["queues"]["q"]["leader_changes"] == 1


@pytest.mark.explains
def test_no_fix_adds_nodes_that_a_partition_would_leave_out(crashq):
    scenario = partitioned([["n1"], ["n2"], ["n3"]], cluster={"nodes": 3, "detector": {"timeout": "300ms"}}, expect={"publish-outage": "10s"})
    assert "cluster.nodes" not in crashq("run", write(crashq, scenario), status=1).stdout


def test_a_set_adds_no_nodes_to_the_partition_of_a_stored_scenario(crashq):
    crashq("validate", write(crashq, partitioned([["n1"], ["n2", "n3"]], schema=4)), "--set=cluster.nodes=5", status=2)


@pytest.mark.parametrize("groups, keys", [([["n1"], ["n2"]], {"schema": 4}), ([["n1"], ["producer p"]], {}), ([["leader"], ["followers"]], {})],
                         ids=["stored", "one side has nodes", "roles"])
def test_a_partition_need_not_name_every_node(crashq, groups, keys):
    crashq("validate", write(crashq, partitioned(groups, **keys)))
