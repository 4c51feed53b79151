"""Random walks find bugs that need many faults, keep to the user's bounds, and repeat exactly."""
import pathlib
import shlex

import pytest
from crashq_plugin import sized

HERE = pathlib.Path(__file__).parent
PUBLISHED = HERE / "cases/published"
LIBRARY = HERE.parents[3] / "scenarios/protocols"
MODEL = ["--model", f"raft=PYTHONDONTWRITEBYTECODE=1 PYTHONPATH={shlex.quote(str(LIBRARY))} python3 {shlex.quote(str(PUBLISHED / 'raft.py'))}"]
CLUSTER = {"duration": "1s", "cluster": {"nodes": 3}, "producers": {"p": {"queue": "q", "every": "300ms"}}, "consumers": {"c": {"queue": "q"}},
           "expect": {"lost": 0}}
# A power loss takes what one replica has not synced, so losing a confirmed message needs more than one.
UNSYNCED = CLUSTER | {"queues": {"q": {"replication": "passive", "fsync": "never"}}}


def only_walks(count):
    return ["--states", 1, "--set", f"check.walks={count}"]


def raft(crashq, bug, *options, status):
    crashq("check", PUBLISHED / "raft.yml", *MODEL, "--set", f"model-settings.bug={bug}", *options, status=status)
    return crashq.result()


@pytest.mark.parametrize("seed", sized([1], [1, 2, 3]))
def test_a_failing_walk_is_reduced_and_replays(crashq, seed):
    text = crashq("check", crashq.write("s.yaml", UNSYNCED | {"seed": seed}), *only_walks(2000), status=1).stdout
    result = crashq.result()
    trace = result["trace"]
    start = trace["story"]["steps"][0]["last"]
    assert trace["walk"] == result["walks"] and trace["expectation"] == "lost = 0"
    assert 2 <= trace["fault_count"] <= 4 and len(trace["actions"]) - start < 50
    assert f"has {trace['fault_count']} faults" in text
    assert "with identical events" in crashq("replay", "out/latest", status=1).stdout


@pytest.mark.parametrize("bounds", [only_walks(2000), pytest.param([], marks=pytest.mark.full_size)], ids=["alone", "between rounds"])
def test_the_result_does_not_depend_on_the_threads(crashq, bounds):
    crashq.write("s.yaml", UNSYNCED | {"check": {"messages": 1}})
    for jobs in (1, 3):
        crashq("check", "s.yaml", *bounds, "--jobs", jobs, "--out", jobs, status=1)
    assert crashq.result("1") == crashq.result("3")


def test_another_seed_takes_other_walks(crashq):
    crashq.write("s.yaml", UNSYNCED)
    for seed in (1, 2):
        crashq("check", "s.yaml", *only_walks(2000), "--set", f"seed={seed}", "--out", seed, status=1)
    assert crashq.result("1")["trace"]["actions"] != crashq.result("2")["trace"]["actions"]


@pytest.mark.parametrize("bound", ["faults=1", "power-offs=0"])
def test_walks_keep_to_the_bounds_and_are_no_coverage(crashq, bound):
    crashq("check", crashq.write("s.yaml", UNSYNCED), *only_walks(500), "--set", f"check.{bound}", status=3)
    result = crashq.result()
    assert result["walks"] == 500 and result["covered"] == [] and result["safe_messages"] is None
    assert not any(one["steps"] for one in result["properties"])


@pytest.mark.parametrize("bound", ["reorderings=0", "states=100000", "walks=0", "faults=1"])
def test_these_bounds_turn_walks_off(crashq, bound):
    crashq("check", crashq.write("s.yaml", CLUSTER | {"queues": {"q": {"replication": "quorum"}}}), "--for", "500ms", "--set", f"check.{bound}", status=(0, 3))
    assert crashq.result()["walks"] == 0


@pytest.mark.parametrize("design", ["active", "passive-async", "passive-sync", "quorum"])
def test_the_sound_broker_raises_no_alarm(crashq, design):
    count = sized(150, 2000)
    crashq("check", crashq.write("s.yaml", CLUSTER | {"queues": {"q": {"replication": design}}, "expect": {}}), *only_walks(count), status=3)
    assert crashq.result()["walks"] == count


def test_a_vote_of_an_earlier_term_needs_an_early_timeout(crashq):
    assert raft(crashq, "stale-vote", *only_walks(1000), status=1)["trace"]["early_timeouts"] > 0
    crashq("replay", "out/latest", *MODEL, status=1)


@pytest.mark.parametrize("bug", ["longest", "figure8"] + sized([], ["truncate", "vote", "stale-vote"]))
def test_each_published_bug_of_raft_is_found(crashq, bug):
    for seed in sized([1], [1, 2, 3]):
        raft(crashq, bug, *only_walks(10000), "--set", f"seed={seed}", status=1)


@pytest.mark.full_size
def test_the_fixed_raft_raises_no_alarm(crashq):
    raft(crashq, "none", *only_walks(300), status=3)


@pytest.mark.full_size
def test_raft_with_heartbeats_has_a_bounded_pass(crashq):
    result = raft(crashq, "none", "--set", "model-settings.heartbeats=true", "--set", "duration=1s", "--set", "faults=[]",
                  "--set", "check={messages: 1, faults: 1, reorderings: 0, elections: 2}", status=0)
    assert result["truncated_by"] is None and result["safe_messages"] == "all" and result["covered"][-1]["faults"] == 1
