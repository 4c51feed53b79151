"""The summary names a limit if it explains an outage or a latency, and only then."""
import pytest

pytestmark = pytest.mark.explains

FAR = "duration: 3s\nnetwork: {latency: 80ms}\n"

# In each scenario, the limit allows less than the load at this distance.
LIMITED = {
    "max-in-flight": FAR + "queues: {q: {}}\nproducers: {p: {queue: q, every: 100us}}\ndrain: {for: 5s}",
    "prefetch": FAR + "queues: {q: {}}\nproducers: {p: {queue: q, every: 1ms}}\nconsumers: {c: {queue: q, service: 10us}}",
    "cluster.sizes.window": FAR + "queues: {q: {}}\nproducers: {p: {queue: q, every: 100us, size: 16KiB, max-in-flight: unlimited}}\n"
                                  "cluster: {disk: {bandwidth: unlimited}}\ndrain: {for: 8s}",
    "cluster.sizes.forwarded": FAR + "cluster: {nodes: 3, routing: forward, sizes: {forwarded: 32}}\nqueues: {q: {replication: quorum}}\n"
                                     "producers: {p: {queue: q, connect: n2, every: 1ms}}",
    "cluster.sizes.fetch": "duration: 8s\nnetwork: {latency: 80ms}\nqueues: {q: {kind: log}}\n"
                           "producers: {p: {queue: q, every: 2ms, size: 50KiB}}\nconsumers: {c: {queue: q, service: 10us}}",
    "cluster.sizes.operations": FAR + "cluster: {nodes: 3, sizes: {operations: 64}}\nqueues: {q: {replication: quorum}}\n"
                                      "producers: {p: {queue: q, connect: n1, every: 1ms}}",
    "cluster.sizes.dead-letters": "duration: 3s\ncluster: {nodes: 3, zones: [a, b, c]}\nnetwork: {between-zones: 80ms}\n"
                                  "queues:\n  q: {replication: quorum, ttl: 10ms, dead-letter: {queue: dead, strategy: at-least-once}}\n"
                                  "  dead: {replication: quorum}\nproducers: {p: {queue: q, every: 2ms}}\n"
                                  "consumers: {c: {queue: dead, prefetch: unlimited, service: 10us}}",
}


@pytest.mark.parametrize("key", LIMITED)
def test_the_limit_that_explains_a_latency_is_named(crashq, key):
    printed = crashq("run", crashq.write("s.yaml", LIMITED[key]), "--quiet", status=(0, 3)).stdout
    assert f"note     '{key}' held messages back" in printed
    assert "network was too slow" not in printed
    explaining = [limit for limit in crashq.result()["limits"] if "explains" in limit]
    assert [limit["key"] for limit in explaining] == [key]
    assert explaining[0]["explains"]["without"] < 0.75 * explaining[0]["explains"]["value"]


def test_the_note_states_what_a_user_gets_by_lifting_the_limit(crashq):
    crashq("run", crashq.write("s.yaml", LIMITED["max-in-flight"]), "--quiet")
    explains = crashq.result()["limits"][0]["explains"]
    assert explains["measure"] == "latency.confirm.p50"
    assert explains["value"] == crashq.result()["latency"]["confirm"]["p50"]
    crashq("run", "s.yaml", "--set", "producers.p.max-in-flight=unlimited", "--quiet")
    assert explains["without"] == crashq.result()["latency"]["confirm"]["p50"]
    assert "limits" not in crashq.result()


def test_a_limit_is_named_if_its_rerun_does_not_fit_the_budget(crashq):
    printed = crashq("run", crashq.write("s.yaml", LIMITED["max-in-flight"]), "--rerun-budget", 1).stdout
    assert crashq.result()["limits"][0]["untested"] and "'max-in-flight' held messages back" in printed


def test_an_outage_is_attributed_to_the_limit(crashq):
    printed = crashq("run", crashq.write("s.yaml", LIMITED["cluster.sizes.forwarded"]), "--quiet").stdout
    assert "because 'cluster.sizes.forwarded' held messages back." in printed


@pytest.mark.parametrize("scenario", [
    pytest.param("duration: 3s\ncluster: {cpu: 1ms}\nqueues: {q: {}}\nproducers: {p: {queue: q, every: 400us}}", id="slow CPU"),
    pytest.param("duration: 8s\nqueues: {q: {}}\nproducers: {p: {queue: q, every: 1ms}}\nfaults: [{at: 1s, pause: n1, for: 4s}]", id="pause"),
])
def test_a_limit_that_is_reached_for_another_reason_is_counted_but_not_named(crashq, scenario):
    printed = crashq("run", crashq.write("s.yaml", scenario), "--quiet").stdout
    assert "held messages back" not in printed
    assert [sorted(limit) for limit in crashq.result()["limits"]] == [["held", "key"]]


def test_a_busy_consumer_is_not_held_back_by_its_prefetch(crashq):
    crashq("run", crashq.write("s.yaml", "duration: 3s\nqueues: {q: {}}\nproducers: {p: {queue: q, every: 1ms}}\n"
                                         "consumers: {c: {queue: q, service: 2ms}}"), "--quiet")
    assert "limits" not in crashq.result()


def test_comparisons_and_sweeps_name_the_configuration(crashq):
    crashq.write("s.yaml", LIMITED["prefetch"] + "\nvariants: {near: {network.latency: 1ms}, far: {}}")
    assert " s with far. Without this limit" in crashq("compare", "s.yaml", "--runs", 2, "--quiet").stdout
    crashq.write("s.yaml", LIMITED["prefetch"])
    assert "'prefetch' held messages back" in crashq("run", "s.yaml", "--vary", "network.latency=1ms,80ms", "--quiet").stdout


def test_an_artefact_makes_the_expectations_that_it_can_affect_unsure(crashq):
    """An fsync every second confirms 50,000 messages at once, but a node can follow only 32,767 publishes to a quorum queue."""
    crashq.write("s.yaml", """
duration: 1500ms
cluster: {nodes: 3, routing: forward, cpu: 1us, disk: {append: 0s}}
queues: {q: {replication: quorum, fsync: {group: 1s}}}
producers: {p: {queue: q, connect: n1, every: 20us, max-in-flight: unlimited}}
drain: {for: 5s}
expect: {lost: 0, confirm.max: 1100ms}
""")
    printed = crashq("run", "s.yaml", "--quiet", status=3).stdout
    assert "the simulator's limit of 32767 unconfirmed publishes" in printed
    assert [(one["held"], "32767" in (one.get("why") or "")) for one in crashq.result()["expectations"]] == [(True, False), (False, True)]


@pytest.mark.parametrize("other, status", [("each", 3), ("never", 1)])
def test_a_loss_that_the_shared_log_could_hide_is_not_a_pass(crashq, other, status):
    crashq.write("s.yaml", f"""
duration: 2s
queues: {{lax: {{fsync: never}}, other: {{fsync: {other}}}}}
producers: {{p: {{queue: lax, every: 10ms, messages: 100}}, r: {{queue: other, every: 10ms}}}}
faults: [{{at: 1500ms, power-off: n1, restart: 100ms}}]
expect: {{queues.lax.lost: 0}}
""")
    printed = crashq("run", "s.yaml", "--quiet", status=status).stdout
    assert ("also saved the messages of 'lax'" in printed) == (status == 3)


@pytest.mark.parametrize("partitions, limit, noted", [(65, "1ns", True), (64, "1ns", False), (65, "1min", False)])
def test_a_failure_says_if_the_search_for_limits_left_out_partitions(crashq, partitions, limit, noted):
    scenario = (f"duration: 1s\nqueues: {{q: {{kind: log, partitions: {partitions}}}}}\nproducers: {{p: {{queue: q, rate: 100/s}}}}\n"
                f"consumers: {{c: {{queue: q}}}}\nexpect: {{confirm.p50: {limit}}}")
    printed = crashq("run", crashq.write("s.yaml", scenario), "--quiet", status=1 if limit == "1ns" else 0).stdout
    assert ("only in the first 64 partitions" in printed) == noted
    assert crashq.result().get("partitions_scanned") == (64 if partitions > 64 else None)
