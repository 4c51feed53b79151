"""Dependencies, time limits and retries. The expected values come from formulas, or from a SimPy model without a broker."""
import csv
import heapq
import io
import math
import statistics
from pathlib import Path

import pytest

HERE = Path(__file__).parent
ANY_VERDICT = (0, 1, 3)


def system(worker, **more):
    """One producer and one group of workers, around a broker that takes almost no time."""
    return {"network": {"latency": "1us"}, "cluster": {"cpu": "0s", "disk": {"append": "0s", "fsync": "0s"}},
            "duration": "5s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "every": "1s"}},
            "consumers": {"w": {"queue": "q", "prefetch": 1, "service": "0s", **worker}}, **more}


def run(crashq, scenario, *options):
    crashq("run", scenario if isinstance(scenario, Path) else crashq.write("s.yaml", scenario), *options, status=ANY_VERDICT)
    result = crashq.result()
    assert not any(it["violation"] for it in result["broken"])
    return result


def jobs(crashq):
    """The rows of the last run's jobs, by their name."""
    rows = csv.DictReader(io.StringIO(crashq("trace", "out/latest", "--as", "csv").stdout))
    return {row["job"]: row for row in rows}


def done_times(crashq):
    return [float(row["done"]) for row in jobs(crashq).values() if row["done"]]


# ---- queueing theory ----

def erlang_b(servers, load):
    blocking = 1
    for n in range(1, servers + 1):
        blocking = load * blocking / (n + load * blocking)
    return blocking


def poisson_calls(slots, service_s, load, calls, **dependency):
    rate = load / service_s
    return system({"count": 6 * slots + 30, "calls": "db", "reject": {"requeue": False}}, duration=f"{calls / rate:.3f}s",
                  cluster={"cpu": "0s", "disk": {"append": "0s", "fsync": "0s"}, "client-detector": {"timeout": "never"}},
                  producers={"p": {"queue": "q", "rate": f"{rate:.6f}/s"}},
                  dependencies={"db": {"concurrency": slots, "service": f"exponential({service_s}s)", **dependency}})


@pytest.mark.parametrize("slots, service_s", [(1, 0.002), (3, 0.1), (20, 5)])
def test_a_dependency_is_an_m_m_c_queue(crashq, slots, service_s):
    use = 0.5 if slots < 20 else 0.8
    blocking = erlang_b(slots, use * slots)
    waits = blocking / (1 - use * (1 - blocking))
    expected = service_s + waits * service_s / (slots * (1 - use))
    result = run(crashq, poisson_calls(slots, service_s, use * slots, 30000))
    assert result["jobs"]["time_to_success"]["mean"] == pytest.approx(expected, rel=0.05)


@pytest.mark.parametrize("slots, service_s, load", [(1, 0.002, 1), (5, 0.1, 4), (20, 5, 25)])
def test_a_dependency_without_a_line_follows_erlangs_loss_formula(crashq, slots, service_s, load):
    messages = run(crashq, poisson_calls(slots, service_s, load, 20000, **{"max-length": 0}))["messages"]
    assert messages["dropped"] / messages["attempted"] == pytest.approx(erlang_b(slots, load), abs=0.02)


@pytest.mark.parametrize("service_s, load, patience", [(0.002, 2, 1), (5, 0.5, 2)])
def test_calls_that_wait_too_long_follow_barrers_formula(crashq, service_s, load, patience):
    """M/M/1 whose callers leave after `patience` service times (Barrer, 1957)."""
    result = run(crashq, poisson_calls(1, service_s, load, 20000, **{"max-wait": f"{service_s * patience * 1000:.0f}ms"}))
    growth = math.exp(patience * (load - 1))
    gone = (1 - load) * load * growth / (1 - load * load * growth)
    assert result["messages"]["dropped"] / result["messages"]["attempted"] == pytest.approx(gone, abs=0.02)
    assert result["dependencies"]["db"]["failed_calls"] == result["messages"]["dropped"]
    assert result["dependencies"]["db"]["wasted_calls"] == 0


@pytest.mark.parametrize("queue, wait_in", [({}, "queue"), ({}, "worker"), ({"replication": "quorum"}, "queue"),
                                            ({"kind": "log"}, "worker")])
@pytest.mark.parametrize("chance, attempts", [(0.2, 2), (0.7, 6)])
def test_retries_follow_the_geometric_series(crashq, queue, wait_in, chance, attempts):
    retry = {"attempts": attempts, "backoff": "10us..10us", "wait-in": wait_in}
    result = run(crashq, system({"reject": {"probability": f"{chance:.0%}"}, "job-retry": retry}, queues={"q": queue},
                                cluster={"nodes": 3}, producers={"p": {"queue": "q", "every": "1ms"}}))
    given_up = 5000 * chance ** attempts
    assert result["jobs"]["failed_attempts"] == pytest.approx(5000 * sum(chance ** k for k in range(1, attempts + 1)), rel=0.1)
    assert result["messages"]["dropped"] == pytest.approx(given_up, abs=4 * math.sqrt(given_up))
    assert result["jobs"]["succeeded"] + result["messages"]["dropped"] == 5000
    assert result["messages"]["duplicated"] == result["messages"]["lost_total"] == 0


# ---- the reference model ----

@pytest.mark.parametrize("variant, done, done_in_last_minute, dropped", [
    pytest.param("no-trigger", 10810, 1811, 0, marks=pytest.mark.full_size),
    ("storm", 1831, 0, 4241),
    pytest.param("longer-backoff", 1831, 0, 3911, marks=pytest.mark.full_size),
    pytest.param("restart-database", 1931, 0, 4807, marks=pytest.mark.full_size),
    pytest.param("fewer-workers", 10810, 1811, 0, marks=pytest.mark.full_size),
    ("shed-load", 10557, 1811, 253),
])
def test_a_retry_storm_outlives_its_trigger(crashq, variant, done, done_in_last_minute, dropped):
    result = run(crashq, HERE / "retry-storm.yaml", "--only", variant)
    times = done_times(crashq)
    assert len(times) == pytest.approx(done, rel=0.1)
    assert sum(time > 300 for time in times) == pytest.approx(done_in_last_minute, rel=0.1)
    assert result["messages"]["dropped"] == pytest.approx(dropped, rel=0.1, abs=3 * math.sqrt(dropped))
    assert result["messages"]["duplicated"] == 0


@pytest.mark.parametrize("variant, mail, bulk", [("as-is", 255, 1991), ("more-workers", 1664, 800), ("fewer-workers", 11, 2253)])
def test_more_workers_starve_the_other_queue(crashq, variant, mail, bulk):
    queues = run(crashq, HERE / "shared-database.yaml", "--only", variant)["queues"]
    for name, peak in ("mail", mail), ("bulk", bulk):
        assert queues[name]["length_max"] == pytest.approx(peak, rel=0.1, abs=6 * math.sqrt(peak))


@pytest.mark.parametrize("dispatch, hung", [("round-robin", "3"), ("random", "4")])
def test_a_hanging_job_takes_one_worker_after_another(crashq, dispatch, hung):
    """A timeout also frees the prefetch of a hung worker, so round-robin can keep giving the job to that one."""
    run(crashq, HERE / "hanging-job.yaml", "--only", "as-is", "--set", "producers.web.rate=1/s", "--set", f"queues.jobs.dispatch={dispatch}")
    assert jobs(crashq)["odd.1/1"]["attempts"] == hung
    assert max(done_times(crashq)) > 95
    assert (max(done_times(crashq)) < 500) == (hung == "4")


def test_a_time_limit_ends_a_hanging_job(crashq):
    result = run(crashq, HERE / "hanging-job.yaml", "--only", "time-limit")
    odd = jobs(crashq)["odd.1/1"]
    assert (odd["attempts"], odd["fate"]) == ("3", "dropped")
    assert (float(odd["working"]), float(odd["retrying"])) == pytest.approx((30, 3), abs=0.02)
    assert (result["messages"]["dropped"], result["messages"]["duplicated"], result["verdict"]) == (1, 0, "held")


# ---- retries that wait in their queue ----

def one_retry(queue, producer, fault):
    """The only job fails at 1 s, and is due again at 11 s."""
    return system({"calls": "db", "job-retry": {"attempts": 2, "backoff": "10s..10s"}}, duration="20s", queues={"q": queue},
                  cluster={"nodes": 3}, dependencies={"db": {"service": "1ms"}},
                  producers={"p": {"queue": "q", "every": "1s", "messages": 1, **producer}},
                  faults=[{"at": "0s", "kill": "dependency db", "restart": "2s"}, {"at": "3s", **fault}])


@pytest.mark.parametrize("fault", [{"kill": "n1", "restart": "1s"}, {"power-off": "all", "restart": "1s"},
                                   {"kill": "n1", "disk": "wipe", "restart": "1s"}, {"kill": "consumer w", "restart": "1s"}])
@pytest.mark.parametrize("queue, producer", [({}, {}), ({"durable": False}, {}), ({}, {"persistent": False}),
                                             ({"replication": "passive"}, {}), ({"replication": "quorum"}, {})])
def test_a_waiting_retry_survives_exactly_when_a_waiting_message_does(crashq, queue, producer, fault):
    scenario = one_retry(queue, producer, fault)
    retried = run(crashq, scenario)["messages"]["lost_total"], done_times(crashq)
    scenario["faults"][0] = {"at": "0s", "isolate": "consumer w", "for": "8s"}
    survives = run(crashq, scenario)["jobs"]["succeeded"] == 1
    assert retried == ((0, [pytest.approx(11, abs=0.05)]) if survives else (1, []))


def test_a_failover_neither_adds_nor_forgets_an_attempt(crashq):
    scenario = one_retry({"replication": "quorum"}, {}, {"kill": "leader of q", "restart": "1s"})
    scenario["faults"][0]["restart"] = "15s"
    result = run(crashq, scenario)
    assert (result["jobs"]["failed_attempts"], result["messages"]["dropped"]) == (2, 1)
    assert jobs(crashq)["p.1/1"]["attempts"] == "2"


def backlog_and_retry(queue, priority):
    """The first job fails at 0.1 s, and is due again at 0.6 s. Ten slow jobs have arrived by then, and ten follow."""
    return system({"calls": "db", "service": "100ms", "job-retry": {"backoff": "500ms..500ms"}}, queues={"q": queue},
                  dependencies={"db": {"service": "0s"}}, faults=[{"at": "0s", "kill": "dependency db", "restart": "150ms"}],
                  producers={"first": {"queue": "q", "every": "1ms", "messages": 1, "priority": priority},
                             "p": {"queue": "q", "every": "58ms", "messages": 20}})


def test_a_retry_joins_the_end_of_its_queue(crashq):
    run(crashq, backlog_and_retry({}, 0))
    done = {name: float(row["done"]) for name, row in jobs(crashq).items()}
    assert done["p.1/10"] < done["first.1/1"] < done["p.1/11"]


def test_a_retry_keeps_its_priority(crashq):
    run(crashq, backlog_and_retry({"priorities": 3}, 2))
    assert float(jobs(crashq)["first.1/1"]["done"]) < 0.85


def test_a_run_waits_for_its_retries(crashq):
    retry = {"attempts": 2, "backoff": "50s..50s"}
    result = run(crashq, system({"reject": {"poison-every": 5}, "job-retry": retry}, drain={"for": "1m"}))
    assert (result["messages"]["dropped"], result["verdict"]) == (1, "held")


def test_the_last_attempt_makes_a_dead_letter(crashq):
    result = run(crashq, system({"reject": {"poison-every": 5}, "job-retry": {}},
                                queues={"q": {"dead-letter": {"queue": "dead"}, "delivery-limit": 1}, "dead": {}}))
    assert (result["jobs"]["failed_attempts"], result["queues"]["dead"]["length_max"]) == (3, 1)


# ---- time limits ----

def test_work_that_takes_exactly_the_limit_is_in_time(crashq):
    assert run(crashq, system({"service": "100ms", "job-timeout": "100ms"}))["jobs"]["failed_attempts"] == 0


def test_a_time_limit_ends_a_stalled_attempt(crashq):
    run(crashq, system({"job-timeout": "300ms"}, producers={"p": {"queue": "q", "every": "1s", "messages": 1}},
                       faults=[{"at": "500ms", "stall": "consumer w", "for": "1.5s"}]))
    assert jobs(crashq)["p.1/1"]["attempts"] == "4"


def test_an_abandoned_call_still_takes_its_slot(crashq):
    """The first call keeps the only slot for 3 s, although its worker gives up after 0.5 s."""
    run(crashq, system({"calls": "db", "job-timeout": "500ms", "reject": {"requeue": False}},
                       dependencies={"db": {"concurrency": 1, "service": "10ms"}},
                       faults=[{"at": "900ms", "slow-cpu": "dependency db", "factor": 300, "for": "200ms"}]))
    assert [row["fate"] for _, row in sorted(jobs(crashq).items())] == ["dropped"] * 3 + ["succeeded"] * 2


def test_a_wait_in_the_worker_blocks_its_heartbeats(crashq):
    retry = {"attempts": 2, "backoff": "30s..30s", "wait-in": "worker"}
    scenario = system({"reject": {"poison-every": 5}, "job-retry": retry}, drain={"for": "50s"})
    assert run(crashq, scenario)["messages"]["dropped"] == 1
    assert run(crashq, scenario, "--set", "consumers.w.heartbeats=shared")["messages"]["dropped"] == 0


# ---- the model checker ----

@pytest.mark.parametrize("worker, dependency, verdict", [
    ({"job-retry": {}}, {"concurrency": 1, "max-length": 0}, 1),
    ({"job-retry": {}}, {"concurrency": 1, "max-wait": "1s"}, 1),
    ({"job-retry": {"wait-in": "worker"}, "job-timeout": "1s"}, {}, 1),
    ({"job-retry": {"attempts": "unlimited"}, "job-timeout": "1s"}, {}, 0),
    ({"reject": {"requeue": False}}, {}, 0),
])
def test_a_check_treats_a_call_that_can_fail_as_a_choice(crashq, worker, dependency, verdict):
    scenario = system({"calls": "db", **worker}, dependencies={"db": {"service": "1ms", **dependency}},
                      expect={"messages.dropped": 0, "duplicated": 0}, check={"messages": 2, "faults": 0})
    crashq("check", crashq.write("s.yaml", scenario), status=verdict)


# ---- bad input ----

@pytest.mark.parametrize("changes, fix", [
    ("consumers: {w: {queue: q, calls: bd}}", "did you mean 'db'"),
    ("faults: [{at: 1s, kill: dependency cache}]", "add it under 'dependencies'"),
    ("faults: [{at: 1s, kill: db}]", "write 'dependency db'"),
    ("faults: [{at: 1s, stop: dependency db}]", "only kill, pause and slow-cpu"),
    ("faults: [{at: 1s, kill: dependency db, disk: wipe}]", "has no disk"),
    ("consumers: {w: {queue: log, job-retry: {wait-in: queue}}}", "write 'wait-in: worker'"),
    ("consumers: {w: {queue: q, ack: auto, job-retry: {}}}", "write 'wait-in: worker'"),
    ("consumers: {w: {queue: log, job-timeout: 1s}}", "add 'job-retry'"),
    ("consumers: {w: {queue: q, job-retry: {}, reject: {method: crash}}}", "remove 'method' or 'job-retry'"),
    ("consumers: {w: {queue: q, job-retry: {attempts: 0}}}", "unlimited"),
    ("consumers: {w: {queue: q, service: 0s, calls: db, job-retry: {attempts: unlimited, backoff: 0s..0s, wait-in: worker}}}\n"
     "faults: [{at: 1s, kill: dependency db, restart: 1ms}]", "take no time"),
])
def test_an_impossible_setting_gets_an_error_with_its_line(crashq, changes, fix):
    text = "dependencies: {db: {service: 1ms}}\nqueues: {q: {}, log: {kind: log}}\nproducers: {p: {queue: q, rate: 1/s}}\n"
    errors = crashq("run", crashq.write("s.yaml", text + changes + "\n"), status=2).stderr
    assert any(line.startswith("s.yaml:4:") and fix in line for line in errors.splitlines()), errors


@pytest.mark.parametrize("worker", [{"job-timeout": "1s"}, {"job-retry": {}}])
@pytest.mark.parametrize("more", [{"broker": {"name": "nats"}}, {"horizon": "1y", "faults": [{"failures": {"mtbf": "30d", "mttr": "1h"}}]}])
def test_an_unsupported_combination_is_rejected_before_it_starts(crashq, worker, more):
    assert next(iter(worker)) in crashq("run", crashq.write("s.yaml", system(worker, **more)), status=2).stderr
    assert not (crashq.directory / "out").exists()


# ---- rate limits and call times, against a calculation from the due times ----

def jobs_of(crashq, scenario):
    crashq("run", crashq.write("s.yaml", scenario), status=(0, 3))
    jobs = csv.DictReader(io.StringIO(crashq("trace", "out/latest", "--as", "csv").stdout))
    return sorted(jobs, key=lambda job: float(job["due"]))


@pytest.mark.parametrize("rate, burst", [(5, 10), (10, 10), (15, 10), (8, 1)])
def test_a_rate_limit_is_a_token_bucket(crashq, rate, burst):
    jobs = jobs_of(crashq, {
        "duration": "60s", "dependencies": {"api": {"service": "100ms", "rate-limit": "10/s", "burst": burst}}, "queues": {"q": {}},
        "producers": {"p": {"queue": "q", "rate": f"{rate}/s"}},
        "consumers": {"w": {"queue": "q", "count": 20, "prefetch": 1, "service": "0s", "calls": "api", "job-retry": {"attempts": 1}}}})
    tokens, before, refused = burst, 0, 0
    for due in (float(job["due"]) for job in jobs):
        tokens, before = min(burst, tokens + 10 * (due - before)), due
        refused += tokens < 1
        tokens -= tokens >= 1
    assert sum(job["fate"] == "dropped" for job in jobs) == pytest.approx(refused, abs=3)


def test_a_burst_needs_a_rate_limit(crashq):
    scenario = system({"calls": "db"}, dependencies={"db": {"service": "1ms", "burst": 5}})
    assert "add 'rate-limit" in crashq("run", crashq.write("s.yaml", scenario), status=2).stderr


def test_each_kind_of_job_holds_a_shared_pool_for_its_own_time(crashq):
    """There are enough workers, so the calls reach the pool in the order of their due times."""
    jobs = jobs_of(crashq, {
        "duration": "60s", "drain": {"for": "2m"}, "dependencies": {"db": {"service": "100ms", "concurrency": 4}},
        "queues": {"ci": {}, "env": {}},
        "producers": {"quick": {"queue": "ci", "rate": "5/s"}, "slow": {"queue": "env", "every": "1s", "job": {"call-time": "3.4s"}}},
        "consumers": {queue: {"queue": queue, "count": 60, "prefetch": 1, "service": "0s", "calls": "db"} for queue in ("ci", "env")}})
    free_at, errors = [0] * 4, []
    for job in jobs:
        done = max(float(job["due"]), free_at[0]) + (3.4 if job["job"].startswith("slow") else 0.1)
        heapq.heapreplace(free_at, done)
        errors.append(abs(float(job["done"]) - done))
    assert statistics.median(errors) < 0.005 and max(errors) < 0.2


def test_slow_calls_of_one_queue_make_another_queue_late(crashq):
    """For four minutes, each update holds a connection for 10 s. Calls reach the pool when a worker of their queue is free."""
    workers = {"ci": [0] * 20, "env": [0] * 30}
    jobs = jobs_of(crashq, {
        "duration": "12m", "dependencies": {"db": {"service": "100ms", "concurrency": 10}}, "queues": {"ci": {}, "env": {}},
        "producers": {"ci": {"queue": "ci", "rate": "5/s"},
                      "env": {"queue": "env", "rate": {"120s": "0/s", "121s": "2/s", "360s": "2/s", "361s": "0/s"}, "job": {"call-time": "10s"}}},
        "consumers": {f"{queue}-worker": {"queue": queue, "count": len(free_at), "prefetch": 1, "service": "0s", "calls": "db"}
                      for queue, free_at in workers.items()}})
    waiting = {queue: [float(job["due"]) for job in reversed(jobs) if job["job"].startswith(queue)] for queue in workers}
    pool, on_time = [0] * 10, []
    while any(waiting.values()):
        called, queue = min((max(dues[-1], workers[queue][0]), queue) for queue, dues in waiting.items() if dues)
        due, done = waiting[queue].pop(), max(called, pool[0]) + (10 if queue == "env" else 0.1)
        heapq.heapreplace(pool, done)
        heapq.heapreplace(workers[queue], done)
        on_time += [done - due <= 10] * (queue == "ci")
    simulated = [job["done"] != "" and float(job["done"]) - float(job["due"]) <= 10 for job in jobs if job["job"].startswith("ci")]
    assert statistics.mean(simulated) == pytest.approx(statistics.mean(on_time), abs=0.01) and statistics.mean(on_time) < 0.4
