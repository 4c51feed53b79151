"""A failing run offers only fixes that work."""
import csv
import re

import pytest

pytestmark = pytest.mark.explains

LOG = "kind: log, replication: passive"
KILL_WORKER = "{at: 3s, kill: consumer c, restart: 1s}"
STOP_WORKER = "{at: 1s, stop: consumer c, restart: 4s}"
KILL_NODE = "{at: 3s, kill: n1, restart: 2s}"
CUT_LEADER = "{at: 2s, cut: n1 <-> n2, for: 30s}, {at: 2s, cut: n1 <-> n3, for: 30s}, {at: 3s, kill: n1, restart: 30s}"
FOLLOWERS_DOWN = "{at: 1s, kill: followers of q, restart: 16s}"
SLOW = "service: 100ms, prefetch: 1"
BURST = "rate: 20/s, messages: 100"  # under a steady load, slow workers are overloaded, and that is never a fix


def scenario(queue="", producer="", consumer="", faults="", expect="lost: 0", nodes=1, more="", duration="6s", load="rate: 20/s"):
    return (f"duration: {duration}\ncluster: {{nodes: {nodes}}}\nqueues: {{q: {{{queue}}}}}\nproducers: {{p: {{queue: q, {load}, {producer}}}}}\n"
            f"consumers: {{c: {{queue: q, {consumer}}}}}\nfaults: [{faults}]\nexpect: {{{expect}}}\n{more}\n")


# A failure that each of these settings fixes, and the new value.
CASES = {
    "producers.p.acks": ("all", scenario(LOG, "acks: 1", faults=CUT_LEADER, nodes=3)),
    "producers.p.confirms": ("true", scenario(producer="confirms: false", faults="{at: 3s, power-off: n1, restart: 2s}")),
    "producers.p.persistent": ("true", scenario(producer="persistent: false", consumer=SLOW, load=BURST, faults=KILL_NODE)),
    "queues.q.durable": ("true", scenario("durable: false", consumer=SLOW, load=BURST, faults=KILL_NODE)),
    "queues.q.confirm-after": ("all", scenario("replication: passive, confirm-after: primary", consumer=SLOW, load=BURST,
                                               faults=CUT_LEADER, nodes=3)),
    "queues.q.fsync": ("each", scenario("fsync: {background: 2m}", consumer=SLOW, load=BURST,
                                        faults="{at: 3s, power-off: n1, restart: 1s}")),
    "queues.q.election.kind": ("clean", scenario(
        f"{LOG}, election: {{kind: unclean}}", nodes="3, controllers: 3", duration="30s", more="profile: kafka",
        faults=f"{FOLLOWERS_DOWN}, {{at: 2s, stop: consumer c, restart: 25s}}, {{at: 14s, kill: leader of q, restart: 14s}}")),
    "queues.q.min-in-sync": ("2", scenario(
        LOG, nodes="3, controllers: 3", duration="30s", more="profile: kafka", expect="messages.lost_total: 0",
        faults=f"{FOLLOWERS_DOWN}, {{at: 2s, stop: consumer c, restart: 25s}}, {{at: 14s, kill: leader of q, disk: wipe, restart: 1s}}")),
    "consumers.c.ack": ("manual", scenario(consumer="ack: auto, service: 100ms", load=BURST, faults=KILL_WORKER)),
    "consumers.c.offset-reset": ("earliest", scenario("kind: log", consumer="offset-reset: latest, new-group: true, session-timeout: 6s",
                                                      faults="{at: 1s, kill: consumer c, restart: 2s}", expect="messages.skipped: 0")),
    "queues.q.max-length": ("200", scenario("max-length: 20", faults=STOP_WORKER)),
    "queues.q.max-bytes": ("50KiB", scenario("max-bytes: 5KiB", faults=STOP_WORKER)),
    "queues.q.ttl": ("15s", scenario("ttl: 1500ms", faults=STOP_WORKER)),
    "queues.q.retention.time": ("20s", scenario("kind: log, retention: {time: 2s}", faults=STOP_WORKER)),
    "queues.q.retention.size": ("80KiB", scenario("kind: log, retention: {size: 8KiB}", faults=STOP_WORKER)),
    "producers.p.deadline": ("10s", scenario(producer="deadline: 1s", faults=KILL_NODE, expect="messages.failed: 0")),
    "producers.p.retry.attempts": ("unlimited", scenario(producer="retry: {attempts: 1}", faults="{at: 3s, power-off: n1, restart: 2s}",
                                                         expect="messages.failed: 0")),
    "consumers.c.heartbeats": ("separate", scenario(consumer="prefetch: 1, service: 40s, heartbeats: shared", duration="3m", load="every: 50s",
                                                    expect="duplicated: 0").replace("nodes: 1", "client-detector: {timeout: 10s}")),
    "queues.q.consumer-timeout": ("10s", scenario("consumer-timeout: 1s", consumer="service: 2s, prefetch: 1", load="every: 3s",
                                                  expect="duplicated: 0")),
    "consumers.c.poll-timeout": ("10s", scenario("kind: log", consumer="service: 2s, poll-timeout: 1s, poll-records: 1", load="every: 3s",
                                                 duration="20s", expect="duplicated: 0")),
    "consumers.c.job-timeout": ("15s", scenario(
        consumer="count: 30, prefetch: 1, calls: db, job-timeout: 1500ms, job-retry: {attempts: 6, backoff: 1s..4s}", load="rate: 7/s",
        faults="{at: 10s, slow-cpu: dependency db, factor: 5, for: 10s}", duration="60s", expect="on-time: 99% within 30s",
        more="dependencies: {db: {concurrency: 1, service: 100ms}}")),
    "consumers.c.prefetch": ("1", scenario(consumer="count: 4, prefetch: 200, service: 50ms", faults="{at: 1s, stall: consumer c.1, for: 4s}",
                                           expect="on-time: 95% within 1s")),
    "producers.p.idempotent": ("true", scenario(LOG, "retry: {timeout: 500ms}", nodes=3, expect="duplicated: 0",
                                                faults="{at: 2s, pause: n2, for: 2s}")),
    "consumers.c.commit": ("manual", scenario("kind: log", consumer="session-timeout: 6s", faults=KILL_WORKER, expect="duplicated: 0..1")),
    "consumers.c.job-retry.attempts": ("4", scenario(
        consumer="calls: db, job-retry: {attempts: 2, backoff: 1s..4s}", faults="{at: 2s, kill: dependency db, restart: 3s}",
        expect="messages.dropped: 0", more="dependencies: {db: {service: 1ms}}")),
    "consumers.c.count": ("4", scenario(consumer="count: 2, service: 150ms, prefetch: 1", duration="20s", expect="on-time: 99% within 3s")),
}


def fix_of(crashq, text, *arguments):
    crashq.write("s.yaml", text)
    printed = crashq("run", "s.yaml", *arguments, status=1).stdout
    return {change["key"]: change["to"] for change in crashq.result()["summary"].get("fix", {}).get("changes", [])}, printed


@pytest.mark.parametrize("key", CASES)
def test_a_fix_is_found_and_works_as_printed(crashq, key):
    value, text = CASES[key]
    fix, printed = fix_of(crashq, text)
    assert fix == {key: value}
    assert f"With --set {key}={value}, " in printed and "seeds pass, but " in printed
    crashq("run", "s.yaml", "--set", f"{key}={value}", "--runs", 3)


def test_messages_that_a_log_erased_get_a_fix_and_no_bound_on_their_chance(crashq):
    text = scenario(f"{LOG}, election: {{kind: unclean}}", nodes="3, controllers: 3", duration="30s", more="profile: kafka",
                    faults=f"{FOLLOWERS_DOWN}, {{at: 14s, kill: leader of q, restart: 14s}}")
    fix, printed = fix_of(crashq, text, "--runs", 2, "--verbose")
    assert crashq.result()["messages"]["lost_total"] == 0 < crashq.result()["messages"]["erased"]
    assert fix == {"queues.q.election.kind": "clean"} and "chance of a loss" not in printed
    crashq("tune", "s.yaml", status=(0, 1))
    assert not any(row["weakens"] for row in crashq.result()["survey"]["rows"])


def test_messages_that_time_out_in_a_buffer_get_a_lower_prefetch(crashq):
    text = scenario("consumer-timeout: 2s", consumer="service: 100ms, prefetch: 500", load="rate: 500/s, messages: 50", expect="duplicated: 0")
    assert fix_of(crashq, text)[0] == {"consumers.c.prefetch": "1"}


def test_jobs_that_scaling_down_interrupts_get_a_longer_grace(crashq):
    autoscale = "autoscale: {min: 1, max: 20, backlog: 2, start-up: 5s, cool-down: 10s, grace: 3s}"
    text = scenario(consumer=f"prefetch: 1, service: uniform(15s..30s), {autoscale}", load="rate: {0s: 1/s, 40s: 1/s, 41s: 0.1/s}",
                    duration="4m", more="drain: {for: 2m}", expect="consumers.c.interrupted_jobs: 0")
    assert list(fix_of(crashq, text)[0]) == ["consumers.c.autoscale.grace"]


ORDERS = {
    "producers.p.keys": scenario("kind: log, partitions: 4", "keys: 1", "count: 4, service: 100ms", duration="20s", expect="on-time: 99% within 5s"),
    "queues.q.priorities": scenario("priorities: 2", "priority: 1", SLOW, load="rate: 11/s", duration="20s",
                                    expect="on-time: 99% within 15s").replace("producers: {", "producers: {low: {queue: q, rate: 1/s}, "),
}


@pytest.mark.parametrize("key", ORDERS)
def test_giving_up_an_order_is_no_fix(crashq, key):
    assert key not in fix_of(crashq, ORDERS[key])[0]


def test_two_gaps_need_two_changes(crashq):
    fix, printed = fix_of(crashq, scenario("durable: false, max-length: 10", consumer=SLOW, load=BURST, faults=KILL_NODE))
    assert fix == {"queues.q.durable": "true", "queues.q.max-length": "1000"}
    assert "--set queues.q.durable=true" in printed and "--set queues.q.max-length=1000" in printed


def test_a_change_that_only_helps_is_no_fix(crashq):
    assert fix_of(crashq, scenario("max-length: 2", faults=STOP_WORKER))[0] == {"queues.q.max-length": "200"}


def test_a_change_that_passes_only_in_the_first_seed_is_no_fix(crashq):
    text = scenario("max-length: 8", faults=STOP_WORKER)
    crashq.write("s.yaml", text)
    crashq("run", "s.yaml", "--set", "queues.q.max-length=80", "--runs", 20, status=1)
    rows = csv.DictReader((crashq.directory / "out/latest/runs.csv").read_text().splitlines())
    lost = [row["value"] != "0" for row in rows if row["measure"] == "messages.lost_total"]
    lucky = next(seed for seed in range(1, 18) if not lost[seed - 1] and lost[seed])
    assert fix_of(crashq, text, "--seed", lucky)[0] == {"queues.q.max-length": "800"}


def test_a_value_without_a_margin_is_no_fix(crashq):
    """Every job takes 9 s, so a timeout of 10 s passes."""
    text = scenario("consumer-timeout: 1s", consumer="service: 9s, prefetch: 1", load="every: 12s", duration="30s", expect="duplicated: 0")
    assert fix_of(crashq, text)[0] == {"queues.q.consumer-timeout": "100s"}
    crashq("run", "s.yaml", "--set", "queues.q.consumer-timeout=10s")


def test_a_change_that_fails_in_a_longer_run_is_no_fix(crashq):
    """The worker never returns, so 120 messages pile up in the run, and 240 in a longer one."""
    text = scenario("max-length: 20", faults="{at: 0s, stall: consumer c}", consumer="prefetch: 1", load="every: 50ms")
    assert fix_of(crashq, text)[0] == {"queues.q.max-length": "2000"}
    crashq("run", "s.yaml", "--set", "queues.q.max-length=200")


def test_more_workers_are_no_fix_for_a_loss_that_they_only_outrun(crashq):
    text = scenario(consumer="service: 150ms, prefetch: 1", faults="{at: 3025ms, kill: n1, disk: wipe, restart: 1s}", load="every: 100ms",
                    expect="lost: 0, on-time: 90% within 2s")
    assert fix_of(crashq, text)[0] == {"queues.q.replication": "passive", "cluster.nodes": "3", "consumers.c.count": "2"}
    crashq("run", "s.yaml", "--set", "consumers.c.count=4", "--runs", 5, status=3)
    scorecard = crashq.result()["scorecard"]
    assert scorecard["lost"]["hits"] == 0 and scorecard["forgotten"]["hits"] == 5


def test_a_variant_is_fixed_although_it_sets_the_key(crashq):
    text = scenario(faults=STOP_WORKER, more="variants: {short: {queues: {q: {max-length: 20}}}}")
    assert fix_of(crashq, text, "--only", "short")[0] == {"queues.q.max-length": "200"}


def test_uncommitted_offsets_explain_duplicates(crashq):
    text = CASES["consumers.c.commit"][1]
    assert "since its last automatic commit" in fix_of(crashq, text)[1]
    assert crashq.result()["summary"]["reasons"]["duplicates"] == "uncommitted"


def test_only_a_poison_loop_gets_a_fix_that_drops_messages(crashq):
    text = scenario(consumer="prefetch: 1, service: 10ms, reject: {poison-every: 20}", expect="on-time: 90% within 2s")
    fix, printed = fix_of(crashq, text)
    assert fix == {"queues.q.delivery-limit": "5"} and "without a 'delivery-limit'" in printed and "is dropped" in printed
    assert "queues.q.delivery-limit" not in fix_of(crashq, text.replace("poison-every: 20", "probability: 90%"))[0]
    assert "requeues" not in crashq.result()["summary"]["reasons"]


def test_the_reason_keeps_its_place_before_the_fix(crashq):
    text = scenario("kind: log, partitions: 2", consumer="service: 150ms, commit: manual, poll-timeout: 5s", load="rate: 4/s", duration="60s",
                    faults="{at: 5s, overload: producer p, factor: 6, for: 5s}", expect="duplicated: 0, on-time: 99% within 30s")
    printed = fix_of(crashq, text)[1]
    assert re.search(r"the rate of p.1 changed.*\n.*exceeded its 'poll-timeout'.*\nWith --set consumers.c.poll-records=", printed)


def test_the_times_of_other_jobs_do_not_explain_one_producer(crashq):
    text = scenario(consumer="count: 2, prefetch: 4, service: 10ms", duration="20s", expect="producers.p.on-time: 99% within 2s")
    fix, printed = fix_of(crashq, text.replace("producers: {", "producers: {long: {queue: q, every: 9s, job: {service: 6s}}, "))
    assert fix == {"consumers.c.prefetch": "1"} and "slowest 1 %" not in printed


def test_a_change_that_rejects_messages_instead_of_losing_them_says_so(crashq):
    text = CASES["queues.q.min-in-sync"][1].replace("rate: 20/s, ", "rate: 20/s, retry: {attempts: 1}, idempotent: false")
    fix, printed = fix_of(crashq, text)
    before = crashq.result()
    assert "queues.q.min-in-sync" in fix and "failed publishes go from" in printed
    crashq("run", "s.yaml", *(f"--set={key}={value}" for key, value in fix.items()))
    assert crashq.result()["jobs"]["succeeded"] >= 0.95 * before["jobs"]["succeeded"]


def test_a_change_that_finishes_less_work_is_no_fix(crashq):
    """With a shorter backoff, the slow jobs use up their attempts, and only quick ones are left."""
    text = scenario(consumer="prefetch: 1, calls: db, job-retry: {attempts: 2, backoff: 5s..5s}", expect="jobs.time_to_success.max: 3s",
                    faults="{at: 1s, kill: dependency db, restart: 4s}", more="dependencies: {db: {service: 1ms}}")
    assert fix_of(crashq, text)[0] == {}
    crashq("run", "s.yaml", "--set", "consumers.c.job-retry.backoff=1s..1s", "--runs", 5)


@pytest.mark.parametrize("expect", ["lost: 0", "lost: 0, on-time: 99% within 10m"])
def test_a_larger_queue_is_no_fix_for_workers_that_never_catch_up(crashq, expect):
    assert fix_of(crashq, scenario("max-length: 20", consumer="service: 2s, prefetch: 1", expect=expect))[0] == {}


def test_a_change_that_leaves_the_verdict_unsure_is_no_fix(crashq):
    text = scenario("max-length: 20", faults=STOP_WORKER, expect="lost: 0, detector.detection_time.max: 1s")
    assert fix_of(crashq, text)[0] == {}
    crashq("run", "s.yaml", "--set", "queues.q.max-length=200", status=3)
