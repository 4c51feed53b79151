"""Tests `on-time` on a system whose jobs are easy to count: one is due every 100 ms, and takes 10 ms."""
import pathlib

import pytest

SCENARIOS = pathlib.Path(__file__).parents[3] / "scenarios"
EXAMPLES = [SCENARIOS / "start-here/machine-dies.yaml", *sorted(SCENARIOS.glob("lessons/*.yaml"))]
SYSTEM = {"duration": "10050ms", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "every": "100ms"}},
          "consumers": {"c": {"queue": "q", "service": "10ms"}}}
# The second group has one job a second, and each takes 500 ms.
TWO_GROUPS = {"queues": {"q": {}, "slow": {}},
              "producers": {**SYSTEM["producers"], "rare": {"queue": "slow", "every": "1s"}},
              "consumers": {**SYSTEM["consumers"], "d": {"queue": "slow", "service": "500ms"}}}


def write(crashq, expect, **changes):
    return crashq.write("system.yaml", {**SYSTEM, "expect": expect, **changes})


@pytest.mark.parametrize("target, status", [("80% within 1s", 0), ("85% within 1s", 3), ("90% within 1s", 3), ("91% within 1s", 1)])
def test_open_jobs_are_undecided_until_their_deadline(crashq, target, status):
    stall = {"faults": [{"at": "8050ms", "stall": "consumer c"}], "drain": {"for": "1ms", "heal": "none"}}
    crashq("run", write(crashq, {"on-time": target}, **stall), status=status)
    jobs = crashq.result()["jobs"]
    assert (jobs["count"], jobs["open"], jobs["late"], jobs["undecided"]) == (100, 20, 10, 10)


@pytest.mark.parametrize("changes, late", [
    ({"consumers": {"c": {"queue": "q", "reject": {"poison-every": 10, "requeue": "false"}}}}, 10),
    ({"queues": {"q": {"dead-letter": {"queue": "dead"}}, "dead": {}},
      "consumers": {"c": {"queue": "q", "reject": {"poison-every": 10, "requeue": "false"}}, "d": {"queue": "dead"}}}, 10),
    ({"queues": {"q": {"durable": "false"}}, "faults": [{"at": "2050ms", "stall": "consumer c", "for": "1s"},
                                                        {"at": "2550ms", "kill": "n1", "restart": "1ms"}],
      "consumers": {"c": {"queue": "q", "after-disconnect": "interrupt"}}}, 5),
    ({"consumers": {}}, 100),
], ids=["dropped", "dead-lettered", "lost", "without consumers"])
def test_a_job_that_fails_is_late_whatever_the_deadline(crashq, changes, late):
    crashq("run", write(crashq, {"on-time": "99% within 1h"}, **changes), status=1)
    assert crashq.result()["jobs"]["late"] == late


@pytest.mark.parametrize("expect, status", [
    ({"on-time": "80% within 100ms"}, 1),  # 100 of all 110 jobs are on time, but the worst group decides
    ({"on-time": "99% within 100ms", "producers.rare.on-time": "99% within 1s"}, 0),
    ({"on-time": "99% within 1s", "producers.p.on-time": "99% within 5ms"}, 1),
    ({"queues.q.on-time": "99% within 100ms"}, 0),
    ({"on-time": "99% within 1s", "queues.slow.on-time": "99% within 100ms"}, 1),
])
def test_groups_and_queues_have_their_own_targets(crashq, expect, status):
    crashq("run", write(crashq, expect, **TWO_GROUPS), status=status)


def test_the_deadline_is_never_guessed(crashq):
    assert "needs a deadline" in crashq("run", write(crashq, {"on-time": "99%"}), status=2).stderr
    crashq("run", write(crashq, {}))
    assert crashq.result()["jobs"]["on_time"] is None
    for deadline, share in [("5ms", 0), ("20ms", 1)]:
        crashq("run", write(crashq, {}, measures={"deadline": deadline}))
        assert crashq.result()["jobs"]["on_time"] == share


def test_a_paused_producer_does_not_hide_its_jobs(crashq):
    pause = {"faults": [{"at": "5050ms", "pause": "producer p"}], "drain": {"for": "1s", "heal": "none"}}
    crashq("run", write(crashq, {"on-time": "99% within 1s"}, **pause), status=(1, 3))


def test_a_sweep_and_tune_judge_each_setting(crashq):
    system = write(crashq, {"on-time": "99% within 1s"})
    vary = ["--vary", "consumers.c.service=10ms,90ms,200ms"]
    verdicts = [line for line in crashq("compare", system, *vary, "--runs", 2, status=1).stdout.splitlines() if line.startswith("FAIL")]
    assert len(verdicts) == 1 and "200ms" in verdicts[0]
    system = write(crashq, {}, measures={"deadline": "50ms"})
    assert "service: 10ms" in crashq("tune", system, *vary, "--maximize", "on-time", "--runs", 6).stdout


def test_shrink_keeps_the_consumer_of_a_late_job(crashq):
    faults = [{"at": "2s", "kill": "n1", "restart": "uniform(100ms..4s)"}, {"at": "8s", "stall": "consumer c", "for": "10ms"}]
    crashq("hunt", write(crashq, {"on-time": "99% within 2s"}, faults=faults), "--runs", 10, "--out", "hunt", status=1)
    shrunk = crashq("shrink", next((crashq.directory / "hunt").glob("on-time*")), status=(0, 1)).stdout
    assert "consumers:" in shrunk and "kill: n1" in shrunk and "stall" not in shrunk


KILLED_WORKERS = {"duration": "60s", "producers": {"p": {"queue": "q", "every": "1s"}},
                  "consumers": {"c": {"queue": "q", "count": 10, "prefetch": 1, "service": "5s"}},
                  "faults": [{"at": "20.5s", "kill": "consumer c", "restart": "1s"}]}


@pytest.mark.parametrize("expect", [{"on-time": "99% within 6s"}, {"completion.max": "6s"}], ids=["on-time", "completion"])
@pytest.mark.explains
def test_a_fault_that_delays_earlier_jobs_is_the_cause_and_stays_needed(crashq, expect):
    text = crashq("hunt", write(crashq, expect, **KILLED_WORKERS), "--runs", 1, "--out", "hunt", status=1).stdout
    assert "failed after kill" in text and "without a fault" not in text
    shrunk = next((crashq.directory / "hunt").glob("*after-kill")) / "scenario.yaml"
    crashq("run", shrunk, status=1)
    crashq("run", shrunk, "--set", "faults=[]")


@pytest.mark.explains
def test_a_failure_that_needs_no_fault_is_not_blamed_on_one(crashq):
    text = crashq("hunt", write(crashq, {"on-time": "99% within 4s"}, **KILLED_WORKERS), "--runs", 1, status=1).stdout
    assert "failed without a fault" in text and "kill:" not in text


def test_shrink_keeps_a_retried_job_late_instead_of_dropping_it(crashq):
    retries = {"drain": {"for": "10m"}, "consumers": {"c": {"queue": "q", "reject": {"probability": "20%", "requeue": "false"}}},
               "queues": {"q": {"dead-letter": {"queue": "wait"}}, "wait": {"ttl": "60s", "dead-letter": {"queue": "q"}}}}
    crashq("run", write(crashq, {"on-time": "99% within 90s"}, **retries), "--out", "run", status=1)
    assert "ttl" in crashq("shrink", "run", "--out", "small").stdout
    jobs = crashq.result("small")["jobs"]
    assert jobs["succeeded"] + jobs["open"] == jobs["count"] and jobs["slowest"]["retrying"] > 0


@pytest.mark.parametrize("file", EXAMPLES, ids=lambda file: file.stem)
def test_the_first_examples_show_the_share_on_time(crashq, file):
    assert "on time, within" in crashq("compare", file, "--runs", 2).stdout


def test_a_check_has_no_clock(crashq):
    done = crashq("check", write(crashq, {"on-time": "99% within 1s"}, check={"messages": 1}), "--states", 1000, status=3)
    assert "has no clock, and cannot test 'on-time" in done.stdout


def test_a_year_has_the_late_jobs_of_its_failures(crashq):
    """Each day, the worker is away for 100 s, and the jobs of the first 90 s are late. The rest of the wait is at most a few seconds."""
    year = {"horizon": "1y", "producers": {"p": {"queue": "q", "rate": "2/s"}},
            "faults": [{"failures": {"of": "consumer c", "mtbf": "1d", "mttr": "uniform(99s..101s)"}}]}
    crashq("run", write(crashq, {"on-time": "99.95% within 10s"}, **year), "--runs", 20, "--precision", "90%", status=1)
    assert 1 - crashq.result()["estimates"][0]["period"]["on_time"]["value"] == pytest.approx(92 / 86500, rel=0.05)


def test_a_queue_without_consumers_cannot_be_on_time(crashq):
    scenario = {"duration": "2s", "queues": {"mail": {}, "billing": {}}, "exchanges": {"orders": {"type": "fanout"}},
                "bindings": [{"exchange": "orders", "queue": queue} for queue in ("mail", "billing")],
                "producers": {"web": {"exchange": "orders", "rate": "10/s"}}, "consumers": {"mailer": {"queue": "mail"}},
                "expect": {"queues.billing.on-time": "99% within 1s", "queues.mail.on-time": "99% within 1s"}}
    crashq("run", crashq.write("s.yaml", scenario), status=3)
    billing, mail = crashq.result()["expectations"]
    assert not billing["tested"] and mail["held"]


def test_an_unused_dead_letter_queue_leaves_no_verdict_open(crashq):
    """Only that queue guarantees 'enqueued-once' after a power loss, and nothing enters it."""
    scenario = {"duration": "5s", "cluster": {"nodes": 3},
                "queues": {"q": {"replication": "quorum", "fsync": "never", "dead-letter": {"queue": "dead"}}, "dead": {}},
                "producers": {"p": {"queue": "q", "rate": "10/s"}}, "consumers": {"w": {"queue": "q"}},
                "faults": [{"at": "2s", "power-off": "all", "restart": "1s"}], "expect": {"on-time": "50% within 20s"}}
    crashq("run", crashq.write("s.yaml", scenario), status=0)


def test_what_a_dead_producer_never_sent_has_failed_even_without_confirms(crashq):
    scenario = {"duration": "10s", "queues": {"q": {}}, "producers": {"web": {"queue": "q", "every": "100ms", "confirms": False}},
                "consumers": {"w": {"queue": "q"}}, "faults": [{"at": "1.05s", "kill": "producer web", "restart": "2s"}],
                "expect": {"harm": {"failed-publishes": 20, "outage": "3s"}}}
    crashq("run", crashq.write("s.yaml", scenario), "--runs=10", status=0)  # without confirms, nothing guarantees that no message is lost
    crashq("run", "s.yaml", status=3)
    assert [crashq.result()["messages"][count] for count in ("failed", "lost_total")] == [20, 0]
