"""A fix holds beyond the fault that it saw, needs each of its settings, and exists in the scenario's broker."""
import os

import pytest
from advice import CASES, arguments_of, settings_of

pytestmark = pytest.mark.explains

FRESH = 30 if os.environ.get("FULL_SIZE") else 2
STOPPED_WORKER = """
duration: 12s
queues: {{q: {{max-length: 12}}}}
producers: {{p: {{queue: q, every: 50ms}}}}
consumers: {{w: {{queue: q}}}}
{faults}
expect: {{lost: 0}}
"""
STOP = "{at: 1s, stop: consumer w, restart: 3500ms}"


def fix_of(crashq, *arguments):
    crashq("run", *arguments, status=1)
    return crashq.result()["summary"].get("fix", {"changes": []})


def passes_fresh_seeds(crashq, *arguments):
    crashq("run", *arguments, "--seed", 1000, "--runs", FRESH)


def test_a_timeout_that_only_outwaits_the_fault_is_no_fix(crashq):
    fix = fix_of(crashq, CASES / "outwait.yaml")
    assert settings_of(fix) == {"consumers.c.dedupe.shared": "true"}
    crashq("run", CASES / "outwait.yaml", "--set=cluster.detector.timeout=20s")
    passes_fresh_seeds(crashq, CASES / "outwait.yaml", *arguments_of(fix), "--set=faults.cut.for=60s", "--set=duration=90s")


def test_a_timeout_that_is_too_short_without_any_fault_may_be_raised(crashq):
    scenario = {"duration": "15s", "queues": {"q": {"consumer-timeout": "1s"}}, "producers": {"p": {"queue": "q", "every": "12s"}},
                "consumers": {"w": {"queue": "q", "service": "9s", "prefetch": 1}},
                "faults": [{"at": "5s", "slow-disk": "n1", "factor": 2, "for": "1s"}], "expect": {"duplicated": 0}}
    assert settings_of(fix_of(crashq, crashq.write("s.yaml", scenario))) == {"queues.q.consumer-timeout": "100s"}


@pytest.mark.parametrize("faults", [f"faults: [{STOP}]", f"fault-sets: {{stop: [{STOP}]}}\nfaults: stop",
                                    "faults: [{every: 6s, stop: consumer w, restart: 3500ms}]"], ids=["a list", "a set", "recurring"])
def test_a_limit_must_hold_through_a_fault_that_is_twice_as_long(crashq, faults):
    crashq.write("s.yaml", STOPPED_WORKER.format(faults=faults))
    assert settings_of(fix_of(crashq, "s.yaml")) == {"queues.q.max-length": "1200"}
    crashq("run", "s.yaml", "--set=queues.q.max-length=96", "--runs", 3)  # 120 would pass, even with less margin


def test_an_outage_that_no_setting_can_shorten_does_not_block_the_fix_of_a_loss(crashq):
    scenario = {"duration": "12s", "queues": {"q": {"durable": False}}, "producers": {"p": {"queue": "q", "rate": "20/s", "messages": 80}},
                "consumers": {"w": {"queue": "q", "service": "100ms", "prefetch": 1}},
                "faults": [{"name": "f", "at": "3s", "kill": "n1", "restart": "3s"}], "expect": {"lost": 0, "outage.publish.longest": "5500ms"}}
    fix = fix_of(crashq, crashq.write("s.yaml", scenario))
    assert settings_of(fix) == {"queues.q.durable": "true"}
    crashq("run", "s.yaml", *arguments_of(fix), "--set=faults.f.restart=6s", status=1)


def test_a_fix_need_not_hide_a_longer_fault_that_no_setting_can(crashq):
    """With a longer stop of all workers, jobs are late whatever their number is."""
    scenario = {"duration": "20s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "every": "100ms"}},
                "consumers": {"w": {"queue": "q", "service": "130ms", "prefetch": 1}},
                "faults": [{"name": "f", "at": "2s", "stop": "consumer w", "restart": "2s"}], "expect": {"on-time": "99% within 3s"}}
    fix = fix_of(crashq, crashq.write("s.yaml", scenario))
    assert list(settings_of(fix)) == ["consumers.w.count"]
    crashq("run", "s.yaml", *arguments_of(fix), "--set=faults.f.restart=4s", status=1)


def test_workers_that_are_always_busy_are_no_fix(crashq):
    assert settings_of(fix_of(crashq, CASES / "no-margin.yaml")) == {"consumers.w.count": "40"}


@pytest.mark.parametrize("load", [{"every": "100ms"}, {"rate": "10/s"}, {"rate": {"0s": "10/s", "1h": "10/s"}}], ids=["every", "rate", "curve"])
def test_a_fix_must_bear_a_tenth_more_load(crashq, load):
    """Two calls at a time would finish 10.9 of the 10 jobs/s."""
    scenario = {"duration": "60s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", **load}},
                "consumers": {"w": {"queue": "q", "count": 20, "service": "0s", "calls": "db"}},
                "dependencies": {"db": {"concurrency": 1, "service": "184ms"}}, "expect": {"on-time": "99% within 10s"}}
    crashq.write("s.yaml", scenario)
    assert settings_of(fix_of(crashq, "s.yaml")) == {"dependencies.db.concurrency": "4"}


def test_a_load_from_a_file_gets_its_margin_from_longer_jobs(crashq):
    crashq.write("arrivals.csv", "time_s\n" + "".join(f"{tenth / 10}\n" for tenth in range(600)))
    scenario = {"duration": "60s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "arrivals": "arrivals.csv"}},
                "consumers": {"w": {"queue": "q", "service": "195ms", "prefetch": 1}}, "expect": {"on-time": "99% within 2s"}}
    assert settings_of(fix_of(crashq, crashq.write("s.yaml", scenario))) == {"consumers.w.count": "4"}
    crashq("run", "s.yaml", "--set=consumers.w.count=2")


def test_more_room_for_poison_messages_is_no_fix(crashq):
    """A classic queue has no delivery limit, and a larger prefetch fills up with them later."""
    text = crashq("run", CASES / "classic-poison.yaml", status=1).stdout
    fix = crashq.result()["summary"]["fix"]
    assert settings_of(fix) == {"queues.tasks.replication": "quorum", "cluster.nodes": "3"}
    assert (fix["software"], fix["settings"]) == ("RabbitMQ", ["x-queue-type = quorum (argument of the queue)"])
    assert "in RabbitMQ, set x-queue-type = quorum" in text
    passes_fresh_seeds(crashq, CASES / "classic-poison.yaml", *arguments_of(fix), "--set=duration=5m")


@pytest.mark.parametrize("arguments", [["nats29.yaml"], ["hang.yaml", "--set=queues.orders.consumer-timeout=2m"]], ids=["fsync", "timeout"])
def test_a_value_that_the_broker_rejects_is_no_fix(crashq, arguments):
    assert settings_of(fix_of(crashq, CASES / arguments[0], *arguments[1:])) == {}
    assert crashq.result()["summary"]["fix_search"]["untested"] == []


def test_a_later_release_of_the_broker_has_the_setting(crashq):
    fix = fix_of(crashq, CASES / "nats29.yaml", "--set=profile=nats-jetstream")
    assert settings_of(fix) == {"queues.orders.fsync": "each"} and fix["settings"][0].startswith("sync_interval = always")


def test_two_nodes_need_a_third(crashq):
    fix = fix_of(crashq, CASES / "two-nodes.yaml")
    assert settings_of(fix) == {"cluster.nodes": "3"}
    passes_fresh_seeds(crashq, CASES / "two-nodes.yaml", *arguments_of(fix))


@pytest.mark.parametrize("profile, setting", [("none", None), ("nats-2.9", "num_replicas = 3 (the stream)")])
def test_a_single_node_gets_replicas_and_their_nodes(crashq, profile, setting):
    scenario = {"profile": profile, "duration": "40s", "cluster": {"nodes": 1}, "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "2/s"}},
                "consumers": {"w": {"queue": "q"}}, "faults": [{"at": "2s", "stop": "n1", "restart": "30s"}], "expect": {"outage.publish.longest": "20s"}}
    fix = fix_of(crashq, crashq.write("s.yaml", scenario))
    assert settings_of(fix) == {"queues.q.replication": "quorum", "cluster.nodes": "3"}
    assert fix.get("settings", [None]) == [setting]


@pytest.mark.parametrize("faulty, wanted", [(1, 1), (4, 4), (5, 0)])
def test_a_fix_has_only_the_settings_that_it_needs_and_at_most_four(crashq, faulty, wanted):
    names = [f"q{number}" for number in range(14)]
    scenario = {"duration": "4s", "queues": {name: {"max-length": 2} for name in names},
                "producers": {f"p-{name}": {"queue": name, "every": "500ms"} for name in names},
                "consumers": {f"w-{name}": {"queue": name} for name in names}, "expect": {"lost": 0},
                "faults": [{"at": "500ms", "stop": f"consumer w-{name}", "restart": "2s"} for name in names[:faulty]]}
    assert settings_of(fix_of(crashq, crashq.write("s.yaml", scenario))) == {f"queues.{name}.max-length": "20" for name in names[:wanted]}
