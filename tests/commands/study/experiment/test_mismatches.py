"""Each known mismatch with a real broker gets a warning, and a run that lacks one part of its cause gets none."""
import pytest

VOTES = """
profile: nats-jetstream
duration: 40s
cluster: {nodes: 3, placement: n1}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, every: 500ms, connect: n2}}
consumers: {c: {queue: q}}
faults: [{at: 2s, partition: [[n2], [n1, n3]], for: 15s}]
"""
BLACKOUT = """
profile: nats-jetstream
duration: 10s
cluster: {nodes: 3}
queues: {q: {replication: quorum}}
producers: {p: {queue: q, every: 500ms}}
consumers: {c: {queue: q}}
faults: [{at: 3s, power-off: all, restart: 2s}]
"""
SEQUENCE = """
profile: kafka-4
duration: 20s
cluster: {nodes: 3}
queues: {q: {replication: passive, min-in-sync: 2}, single: {replication: none}}
producers: {p: {queue: q, every: 500ms, client: librdkafka, idempotent: true}, other: {queue: single, every: 1s, client: librdkafka}}
consumers: {c: {queue: q}}
faults: [{at: 5s, power-off: all, restart: 2s}]
"""
FENCED = """
profile: kafka-4
duration: 30s
cluster: {nodes: 3, placement: n1}
queues: {q: {replication: none}}
producers: {p: {queue: q, every: 500ms}}
consumers: {c: {queue: q}}
faults: [{name: f, at: 2s, partition: [[n1], [n2, n3]], for: 20s}]
"""
TTL = """
profile: rabbitmq-4.2
duration: 10s
cluster: {nodes: 3}
queues: {q: {replication: quorum, ttl: 2s}}
producers: {p: {queue: q, every: 500ms}}
consumers: {c: {queue: q}}
faults: [{at: 2s, kill: [n2, n3], restart: 3s}]
"""
SYSTEMS = {"separate connection": VOTES, "lose power": BLACKOUT, "never resume": SEQUENCE, "is fenced": FENCED, "TTL": TTL}


def run(crashq, system: str, *arguments: str) -> str:
    return crashq("run", crashq.write("s.yaml", system), *arguments, status=(0, 1, 3)).stdout


@pytest.mark.parametrize("words, changes", [
    *((words, []) for words in SYSTEMS),
    ("separate connection", ["producers.p.confirms=false"]),
    ("is fenced", ["queues.q.partitions=3", "faults.f.partition=[[n2], [n1, n3]]"]),
])
def test_a_known_mismatch_is_shown_by_default(crashq, words: str, changes: list[str]) -> None:
    output = run(crashq, SYSTEMS[words], *(f"--set={change}" for change in changes))
    [warning] = crashq.result()["mismatches"]
    assert words in warning and "'q'" in warning
    assert warning in " ".join(output.split())


@pytest.mark.parametrize("words, changes", [
    ("separate connection", ["producers.p.connect=n1"]),
    ("separate connection", ["profile=nats-2.9"]),
    ("separate connection", ["faults=[{at: 2s, partition: [[n1], [n2, n3]], for: 15s}]"]),
    ("separate connection", ["faults=[{at: 2s, partition: [[n2], [n1, n3]], for: 1s}]"]),
    ("lose power", ["queues.q.fsync=each"]),
    ("lose power", ["faults=[{at: 3s, kill: all, restart: 2s}]"]),
    ("lose power", ["faults=[{at: 3s, power-off: [n1, n2], restart: 2s}]"]),
    ("never resume", ["producers.p.idempotent=false"]),
    ("never resume", ["producers.p.client=kafka"]),
    ("never resume", ["faults=[{at: 5s, kill: all, restart: 2s}]"]),
    ("is fenced", ["faults.f.for=2s"]),
    ("is fenced", ["faults.f.partition=[[n2], [n1, n3]]"]),
    ("is fenced", ["queues.q.replication=passive"]),
    ("TTL", ["queues.q.ttl=1m"]),
])
def test_a_run_without_the_cause_gets_no_warning(crashq, words: str, changes: list[str]) -> None:
    run(crashq, SYSTEMS[words], *(f"--set={change}" for change in changes))
    assert "mismatches" not in crashq.result()


def test_a_limit_of_kafka_is_shown_by_default(crashq) -> None:
    assert "limit of Kafka" in run(crashq, FENCED, "--set=faults=[]", "--set=producers.p.size=2MiB", "--set=duration=2s")


def test_an_idempotent_producer_of_a_replicated_log_casts_no_doubt_on_another_log(crashq) -> None:
    for client, idempotent in ("librdkafka", False), ("kafka", True):
        run(crashq, SEQUENCE, f"--set=producers.other.client={client}")
        assert any("without replication" in doubt for doubt in crashq.result()["doubts"]) == idempotent


@pytest.mark.parametrize("command", [("run",), ("compare", "--runs=2"), ("run", "--vary=duration=30s,40s")])
def test_doubts_and_evidence_need_verbose(crashq, command: tuple[str, ...]) -> None:
    crashq.write("s.yaml", VOTES + "variants: {a: {}, b: {consumers.c.prefetch: 2}}")
    for flags in (), ("--verbose",):
        output = crashq(*command, "s.yaml", "--set=producers.p.connect=n1", *flags, status=(0, 3)).stdout
        assert ("Not modelled" in output, "\nevidence " in output) == (bool(flags), bool(flags))


def test_a_comparison_names_the_variant_with_a_mismatch(crashq) -> None:
    crashq.write("s.yaml", VOTES + "variants: {follower: {}, leader: {producers.p.connect: n1}}")
    output = " ".join(crashq("compare", "s.yaml", "--runs=2").stdout.split())
    assert f"{crashq.result()['variants'][0]['mismatches'][0]} (follower)" in output


def test_a_feature_that_the_broker_lacks_is_shown_by_default(crashq) -> None:
    assert "has no 'replication: passive'" in run(crashq, TTL, "--set=queues.q.replication=passive")
