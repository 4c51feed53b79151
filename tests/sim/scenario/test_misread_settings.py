"""Runs the scenarios in cases/, and states the law behind each on generated scenarios. Expected values are calculated in the tests."""
import math
import os
import pathlib
import random

import pytest

CASES = pathlib.Path(__file__).parent / "cases"
SEEDS = range(100 if os.environ.get("FULL_SIZE") else 3)
ANY_VERDICT = (0, 1, 3)


def run(crashq, scenario, *settings, runs=1, status=ANY_VERDICT):
    """`scenario` is the name of a case, or a mapping. Returns the result, with all output under the key "output"."""
    path = CASES / f"{scenario}.yaml" if isinstance(scenario, str) else crashq.write("s.yaml", scenario)
    done = crashq("run", path, "--force", "--runs", runs, *(f"--set={it}" for it in settings), status=status)
    return crashq.result() | {"output": done.stdout + done.stderr}


# ---- deadline and attempts


def test_the_messages_of_the_first_ten_seconds_miss_their_deadline(crashq):
    assert run(crashq, "deadline", status=0)["messages"]["missing"] == 100


@pytest.mark.parametrize("seed", SEEDS)
def test_an_outage_costs_the_messages_that_are_older_than_the_deadline_at_its_end(crashq, seed):
    rng = random.Random(seed)
    every_ms, outage_ms = rng.choice([20, 50, 100]), rng.randrange(3000, 9000)
    deadline_ms = rng.randrange(500, outage_ms - 500)
    replication, nodes = [("none", 1), ("active", 3)][seed % 2]
    result = run(crashq, {
        "duration": "12s",
        "cluster": {"nodes": nodes, "verify": True},
        "queues": {"q": {"replication": replication}},
        "producers": {"p": {"queue": "q", "every": f"{every_ms}ms", "deadline": f"{deadline_ms}ms", "confirms": seed % 4 < 2,
                            "retry": {"backoff": "5ms..5ms"}}},
        "consumers": {"c": {"queue": "q", "dedupe": {}, "retry": {"backoff": "5ms..5ms"}}},
        "faults": [{"at": "1010ms", "kill": [f"n{i + 1}" for i in range(nodes)], "restart": f"{outage_ms}ms"}],
    }, status=(0, 3))
    assert result["messages"]["missing"] == pytest.approx((outage_ms - deadline_ms) / every_ms, abs=1.5)


def test_a_paused_producer_gives_up_its_overdue_messages_when_it_resumes(crashq):
    faults = "faults=[{at: 5.05s, kill: n1, restart: 30s}, {at: 10.05s, pause: producer p, for: 22s}]"
    assert run(crashq, "deadline", faults, "cluster.verify=true")["messages"]["missing"] == 50


def test_attempts_that_survive_an_outage_get_a_note(crashq):
    result = run(crashq, "attempts", status=1)
    assert result["unused_attempts"] == {"producer": "p", "outage": pytest.approx(30, abs=1)}
    assert "set 'deadline'" in result["output"]


@pytest.mark.parametrize("setting", ["producers.p.deadline=3s", "producers.p.retry.attempts=unlimited",
                                     "producers.p.retry.attempts=50", "faults=[]"])
def test_attempts_get_no_note_if_nobody_would_expect_more_failures(crashq, setting):
    assert "unused_attempts" not in run(crashq, "attempts", setting)


def test_a_comparison_names_the_variant_whose_attempts_never_acted(crashq):
    text = (CASES / "attempts.yaml").read_text() + "variants: {timed: {producers.p.deadline: 3s}, patient: {}}\n"
    assert "s with patient, because its client counts only sends" in crashq("compare", crashq.write("s.yaml", text), "--runs", 2, status=1).stdout


# ---- zones


def test_two_of_three_workers_are_in_the_zone_that_is_listed_first(crashq):
    assert run(crashq, "zone-order")["throughput"]["consumed"] == pytest.approx(20, abs=0.2)


@pytest.mark.parametrize("seed", SEEDS)
def test_clients_take_the_zones_of_their_list_in_turn(crashq, seed):
    """Only clients in the broker's zone are fast enough to finish anything within the load phase."""
    rng = random.Random(seed)
    zones, count = rng.choices("abc", k=rng.randint(2, 20)), rng.randint(1, 7)
    near = sum(zones[i % len(zones)] == "b" for i in range(count))
    base = {"duration": "2s", "cluster": {"zones": {"a": [], "b": ["n1"], "c": []}}, "network": {"between-zones": "1.5s"}, "queues": {"q": {}}}
    producers = {"p": {"queue": "q", "every": "100ms", "count": count, "zone": zones}}
    assert run(crashq, base | {"producers": producers})["throughput"]["confirmed"] == pytest.approx(10 * near, abs=4)
    workers = {"c": {"queue": "q", "service": "100ms", "prefetch": 1, "count": count, "zone": zones}}
    result = run(crashq, base | {"producers": {"p": {"queue": "q", "every": "10ms"}}, "consumers": workers})
    assert result["throughput"]["consumed"] == pytest.approx(9.5 * near, abs=4)


# ---- rejections on active queues


def test_an_active_queue_drops_a_fifth_of_its_messages(crashq):
    result = run(crashq, "reject-active", "cluster.verify=true", status=0)
    assert result["messages"]["dropped"] == pytest.approx(80, abs=24)  # three standard deviations
    assert result["messages"]["duplicated"] == 0
    assert "one replica's copy" not in result["output"]


@pytest.mark.parametrize("nodes", [2, 3])
@pytest.mark.parametrize("setting", ["consumers.c.prefetch=1", "consumers.c.ack-every=4", "faults=[{at: 9s, kill: n2, restart: 5s}]"])
def test_each_rejected_message_is_dropped_once(crashq, nodes, setting):
    result = run(crashq, "reject-active", "consumers.c.reject.probability=100%", f"cluster.nodes={nodes}", setting)
    assert [result["messages"][it] for it in ("dropped", "duplicated", "lost_total")] == [400, 0, 0]


def test_the_model_checker_finds_a_dropped_message_in_an_active_queue(crashq):
    crashq("check", CASES / "reject-active.yaml", "--set=expect={messages.dropped: 0}", "--set=cluster.nodes=2",
           "--set=check={messages: 1}", status=1)


@pytest.mark.parametrize("setting", ["consumers.c.count=2", "consumers.c.dedupe.window=0", "consumers.c.dedupe.shared=true"])
def test_a_note_says_why_rejected_copies_are_not_dropped(crashq, setting):
    result = run(crashq, "reject-active", setting)
    assert result["messages"]["dropped"] == 0
    assert "rejects only one replica's copy" in result["output"]


def test_a_stage_does_not_lose_a_job_whose_rejection_was_lost(crashq):
    assert run(crashq, "reject-active-stage", runs=20, status=0)["scorecard"]["lost"]["worst"] == 0


# ---- producers without confirms


def test_a_publisher_without_confirms_keeps_its_first_result(crashq):
    assert run(crashq, "loss-without-fault", runs=5, status=0)["scorecard"]["lost"]["worst"] == 0


QUEUES = ["none", "passive", "quorum", "active"]


@pytest.mark.parametrize("seed", range(2 * len(SEEDS)))
def test_a_healthy_cluster_loses_nothing_without_confirms(crashq, seed):
    rng = random.Random(seed)
    replication = QUEUES[seed % len(QUEUES)]
    nodes = rng.randint(2, 4)
    producer = {"every": "1ms", "confirms": False}
    if replication != "active":
        producer["connect"] = rng.choice(["balancer", *(f"n{i + 1}" for i in range(nodes))])
    result = run(crashq, {
        "duration": "300ms",
        "cluster": {"nodes": nodes, "routing": rng.choice(["redirect", "redirect", "forward"]), "verify": True},
        "queues": {name: {"replication": replication} for name in "ab"},
        "producers": {f"to-{name}": producer | {"queue": name} for name in "ab"},
        "consumers": {f"of-{name}": {"queue": name, "dedupe": {}} for name in "ab"},
    }, status=0)
    assert result["messages"]["consumed"] == result["messages"]["attempted"] > 0


def test_a_producer_without_confirms_finds_all_queues_of_its_exchange(crashq):
    result = run(crashq, {
        "duration": "300ms",
        "cluster": {"nodes": 3, "routing": "redirect"},
        "queues": {"a": {}, "other": {}, "third": {}, "b": {}},  # n1 holds a and b
        "exchanges": {"x": {"type": "fanout"}},
        "bindings": [{"exchange": "x", "queue": name} for name in "ab"],
        "producers": {"p": {"exchange": "x", "every": "1ms", "confirms": False, "connect": "n2"}},
        "consumers": {f"of-{name}": {"queue": name} for name in "ab"},
    }, status=0)
    assert result["messages"]["consumed"] == result["messages"]["attempted"] > 0


# ---- autoscale


def test_the_step_limit_of_kubernetes_matches_the_same_steps_as_faults(crashq):
    """The load begins at 0/s, because the first messages of the case would already add a second worker."""
    def p99(*arguments):
        return run(crashq, *arguments, "producers.p.rate={30s: 0/s, 31s: 40/s}")["latency"]["completion"]["p99"]

    limited = p99("autoscale", "consumers.w.autoscale.scale-up={workers: 4, factor: 2, period: 15s}")
    assert limited == pytest.approx(p99("autoscale-steps"), abs=1)
    assert p99("autoscale") == pytest.approx(21, abs=1.5)


@pytest.mark.parametrize("seed", SEEDS)
def test_an_overloaded_group_grows_by_the_larger_step_in_each_period(crashq, seed):
    rng = random.Random(seed)
    workers, step, factor, period_s = rng.randint(0, 4), rng.randint(1, 4), rng.choice([1, 1.5, 2]), rng.randint(1, 4)
    autoscale = {"min": workers, "max": 60, "backlog": 1, "start-up": "0s",
                 "scale-up": {"workers": step, "factor": factor, "period": f"{period_s}s"}}
    result = run(crashq, {
        "duration": f"{3 * period_s + 1}s",
        "queues": {"q": {}},
        "producers": {"p": {"queue": "q", "every": "10ms", "messages": 80}},
        "consumers": {"w": {"queue": "q", "service": "20s", "prefetch": 1, "count": max(workers, 1), "autoscale": autoscale}},
    })
    workers = max(workers, 1)
    worker_time_s = workers  # the first poll with a backlog is at 1 s
    for _ in range(3):
        workers = max(workers + step, math.ceil(workers * factor))
        worker_time_s += workers * period_s
    assert result["consumers"]["w"]["worker_time"] == pytest.approx(worker_time_s, abs=0.01)


@pytest.mark.parametrize("limit", ["{workers: 0}", "{factor: 0.5}", "{period: 10ms}", "{percent: 100%}", "4"])
def test_an_invalid_step_limit_is_rejected(crashq, limit):
    crashq("validate", CASES / "autoscale.yaml", f"--set=consumers.w.autoscale.scale-up={limit}", status=2)


# ---- stated limits


@pytest.mark.parametrize("setting, matters", [("producers.app.size=20KiB", True), ("producers.app.size=100B", False),
                                              ("queues.events.partitions=1", False)])
def test_the_shared_buffer_of_a_kafka_producer_is_a_doubt_if_it_would_fill(crashq, setting, matters):
    result = run(crashq, "slow-broker", "producers.app.rate=100/s", "faults=[{at: 10s, slow-cpu: n2, factor: 25000, for: 40s}]", setting)
    assert any("one buffer for all partitions" in it for it in result["doubts"]) == matters


def test_order_is_undecided_after_a_retry_of_a_real_client(crashq):
    assert "the real client of producer app could have reordered" in run(crashq, "retry-order", status=3)["output"]


def test_the_result_names_a_simulated_producer_that_has_resent_in_order(crashq):
    scenario = {"duration": "5s", "queues": {"q": {}}, "producers": {"app": {"queue": "q", "every": "100ms"}}, "consumers": {"c": {"queue": "q"}},
                "faults": [{"at": "2s", "stop": "n1", "restart": "1s"}], "expect": {"reordered": 0}}
    assert run(crashq, scenario, status=0)["resends_in_order"] == "app"


@pytest.mark.parametrize("settings", [["faults=[]"], ["expect={lost: 0}"], ["producers.app.max-in-flight=1"],
                                      ["producers.app.acks=all", "producers.app.idempotent=true"]])
def test_order_is_no_doubt_if_a_real_client_keeps_it_or_nobody_asks(crashq, settings):
    result = run(crashq, "retry-order", *settings)
    assert "resends_in_order" not in result and "could have reordered" not in result["output"]


def test_a_random_share_of_unsynced_data_survives_a_power_failure(crashq):
    lost = run(crashq, "power-off", runs=20, status=1)["scorecard"]["lost"]
    assert 300 < lost["value"] < 700 < lost["worst"] <= 1000


def test_waiting_messages_share_an_fsync(crashq):
    result = run(crashq, "fsync-each", status=1)
    assert result["throughput"]["confirmed"] > 980
    assert result["cost"]["fsyncs"] == pytest.approx(200, abs=5)


def test_a_lagging_follower_is_removed_after_one_to_one_and_a_half_timeouts(crashq):
    assert 21 < run(crashq, "lag-timeout", status=1)["latency"]["confirm"]["max"] <= 30


# ---- a slow disk


@pytest.mark.parametrize("fsync", ["each", "{group: 10ms}", "{background: 1s}", "never"])
def test_a_slow_disk_gets_a_note_exactly_if_it_delays_no_confirm(crashq, fsync):
    scenario = {"duration": "3s", "cluster": {"disk": {"fsync": "2ms"}}, "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "20/s"}},
                "faults": [{"at": "1s", "slow-disk": "n1", "factor": 100, "for": "1s"}]}
    result = run(crashq, scenario, f"queues.q.fsync={fsync}")
    assert ("confirms do not wait for this disk" in result["output"]) == (result["latency"]["confirm"]["max"] < 0.05)


# ---- other names of measures


@pytest.mark.parametrize("word", ["downtime", "throughput", "confirmed", "depth", "stall", "data-loss", "egress", "failovers", "two-leaders",
                                  "retries", "detection", "uptime"])
def test_the_measure_that_an_error_suggests_exists(crashq, word):
    crashq.write("s.yaml", {"queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "1/s"}}})
    suggested = crashq("validate", "s.yaml", f"--set=expect={{{word}: 1}}", status=2).stderr.split("write '")[1].split("'")[0]
    assert "measure" not in crashq("validate", "s.yaml", f"--set=expect={{{suggested}: 0}}", status=(0, 2)).stderr
