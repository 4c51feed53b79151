"""crashq shrink --keep-design keeps the kind of cause."""
import os
import random

import pytest
from test_keep_design import design, stored

pytestmark = pytest.mark.explains

FAILURES = range(30) if os.environ.get("FULL_SIZE") else (0, 12)  # 12 also fails without its faults
STORM = {"duration": "30s", "drain": {"for": "0s"}, "dependencies": {"db": {"concurrency": 1, "service": "200ms"}},
         "queues": {"jobs": {}}, "producers": {"web": {"queue": "jobs", "every": "300ms"}},
         "consumers": {"worker": {"queue": "jobs", "count": 10, "prefetch": 1, "calls": "db", "job-timeout": "1s",
                                  "job-retry": {"attempts": 4, "backoff": "100ms..100ms"}}},
         "faults": [{"at": "8s", "slow-cpu": "dependency db", "factor": 8, "for": "4s"}], "expect": {"messages.dropped": 0}}


def cause(crashq, folder):
    """The kind of cause, from the result and from a rerun without faults."""
    result = crashq.result(folder)
    calm = crashq("run", f"{folder}/scenario.yaml", "--set", "faults=[]", "--jobs", 1, "--out", "calm", "--force", status=(0, 1, 3))
    return {"failed": [item["text"] for item in result["expectations"] if not item["held"]], "needs faults": calm.returncode != 1,
            "storm": bool(result.get("storm", {}).get("count")), "loss event": result["summary"]["proof"].get("loss_event", {}).get("kind"),
            "loss": result["summary"]["reasons"].get("loss"), "duplicates": result["summary"]["reasons"].get("duplicates")}


def test_a_retry_storm_stays_a_storm(crashq):
    crashq("run", crashq.write("storm.yaml", STORM), "--out", "storm", status=1)
    crashq("shrink", "storm", "--keep-design", "--jobs", 1, "--out", "small")
    assert crashq.result("storm")["storm"]["count"] == crashq.result("small")["storm"]["count"] == 1
    assert design(crashq, "small") == design(crashq, "storm") and stored(crashq, "small")["faults"] != stored(crashq, "storm")["faults"]


def generated(rng):
    queue = rng.choice([{}, {"durable": False}, {"replication": "quorum"}, {"replication": "passive", "confirm-after": "one"},
                        {"replication": "passive", "confirm-after": "primary", "ship": {"every": "500ms"}},
                        {"replication": "passive", "kind": "log", "confirm-after": "primary"}])
    if queue.get("durable", True):
        queue["fsync"] = rng.choice(["each", "never", {"background": "1s"}])
    scenario = {"duration": "6s", "drain": {"for": "8s"}, "cluster": {"nodes": 3 if "replication" in queue else 1}, "queues": {"q": queue},
                "producers": {"p": {"queue": "q", "count": rng.randint(1, 2), "rate": rng.choice(["3/s", "6/s"])}},
                "expect": rng.choice([{"lost": 0}, {"lost": 0}, {"duplicated": 0}, {"on-time": "99% within 1s"}, {"max-outage": "500ms"}])}
    consumer = {"queue": "q", "count": rng.randint(1, 2), "prefetch": rng.choice([1, 5]), "service": rng.choice(["20ms", "150ms"])}
    faults = [{"chaos": {"rate": "30/m", "duration": "1s", "quiet": "100ms", "keep-majority": False}},
              {"every": "exponential(2s)", "kill": "consumer c", "restart": "500ms"}, {"at": "uniform(2s..4s)", "power-off": "all", "restart": "1s"},
              {"at": "uniform(2s..4s)", "kill": "n1", "restart": "1s"}]
    if "kind" not in queue and rng.random() < 0.3:
        scenario["dependencies"] = {"db": {"concurrency": 2, "service": "50ms"}}
        consumer |= {"calls": "db", "job-timeout": "500ms", "job-retry": {"attempts": 2, "backoff": "200ms..400ms"}}
        faults.append({"at": "2s", "slow-cpu": "dependency db", "factor": 20, "for": "2s"})
    elif "kind" not in queue:
        consumer["ack"] = rng.choice(["manual", "manual", "auto"])
        if consumer["ack"] == "auto":
            del consumer["prefetch"]
    return scenario | {"consumers": {"c": consumer}, "faults": rng.sample(faults, rng.randint(1, 2))}


@pytest.mark.parametrize("number", FAILURES)
def test_a_generated_failure_keeps_its_design_and_its_kind_of_cause(crashq, number):
    rng = random.Random(number)
    while crashq("run", crashq.write("drawn.yaml", generated(rng)), "--out", "long", "--force", status=(0, 1, 3)).returncode != 1:
        pass
    crashq("shrink", "long", "--keep-design", "--jobs", 1, "--out", "short")
    assert design(crashq, "short") == design(crashq, "long")
    before, after = cause(crashq, "long"), cause(crashq, "short")
    explains = {"lost = 0": ("loss event", "loss"), "duplicated = 0": ("duplicates",)}.get(before["failed"][0], ())
    named = [key for key in explains if before[key] and after[key]]  # a summary omits a reason that it is not sure of
    for key in "failed", "needs faults", "storm", *named:
        assert after[key] == before[key], key
