"""The output reads at a glance: the worst harm first, no idle rows or notes, and numbers in everyday units."""
import re

import pytest

pytestmark = pytest.mark.explains

VERDICTS = (0, 1, 3)
KILL = {"at": "2s", "kill": "n1", "restart": "3s"}
LATENCIES = {"near": {}, "far": {"network.latency": "2ms"}}
WORKERS = {"fast": {"queue": "q", "count": 2, "service": "10ms"}, "slow": {"queue": "q", "service": "100ms"}}
BALANCED = {"duration": "20s", "producers": {"p": {"queue": "q", "rate": "100/s"}}, "consumers": WORKERS}


def output(crashq, command, *arguments, **keys):
    scenario = {"duration": "10s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "every": "50ms"}}, "consumers": {"c": {"queue": "q"}}}
    return crashq(command, crashq.write("s.yaml", scenario | keys), "--jobs", 1, *arguments, status=VERDICTS).stdout


def compared(crashq, *arguments, **keys):
    return output(crashq, "compare", "--runs", 3, *arguments, **{"variants": LATENCIES} | keys)


def summary(text):
    return text.split("\n\n")[1].splitlines()


def rows(text):
    cells = (re.split(r"  +", line.strip()) for line in text.splitlines() if line.startswith("  "))
    return {row[0]: row[1:] for row in cells}


def notes(text):
    return " ".join(re.findall(r"(?m)^note +(.*)", text))


@pytest.mark.parametrize("keys, harm", [
    pytest.param({"faults": [KILL]}, "stopped publishing for", id="outage"),
    pytest.param({"consumers": {"c": {"queue": "q", "reject": {"probability": "30%", "requeue": False}}}}, "had consumers drop", id="dropped"),
    pytest.param({"network": {"loss": "10%"}}, "publishing availability", id="many short outages"),
])
def test_a_shared_harm_comes_before_a_small_difference(crashq, keys, harm):
    first, *others = summary(compared(crashq, **keys))
    assert first.startswith("Both ") and harm in first
    assert "latency" in others[0]


def test_names_follow_the_order_of_their_range(crashq):
    restarts = {"first": "4300ms", "second": "4s"}
    variants = {name: {"faults": [KILL | {"restart": time}]} for name, time in restarts.items()} | {"calm": {}}
    producers = {"p": {"queue": "q", "every": "50ms", "retry": {"backoff": "50ms..50ms"}}}
    assert re.search(r"second and first stopped publishing for 4\.0 s to 4\.3 s", compared(crashq, variants=variants, producers=producers))


def test_equal_rows_fold_unless_they_show_an_impact_or_are_expected(crashq):
    text = compared(crashq, expect={"availability": "99%"})
    shown, whole = rows(text), rows(crashq("report", "out/latest", "--verbose").stdout.split("The compared measures")[0])
    folded = {name: cells for name, cells in whole.items() if name not in shown}
    assert {"duplicated", "longest outage, publishing"} <= set(folded) and all(len(set(cells)) == 1 for cells in folded.values())
    assert f"and {len(folded)} rows that are the same for all" in text
    assert shown["lost"] == ["0", "0"] and shown["availability, publishing"] == ["100 %", "100 %"]
    paused = rows(compared(crashq, faults=[{"at": "2s", "pause": "n1", "for": "500ms"}]))
    assert paused["longest outage, publishing"] == ["0.50 s", "0.50 s"]


def test_the_doubt_about_idle_queues_needs_a_question_about_losses(crashq):
    faults = [KILL | {"at": "2025ms", "disk": "wipe"}]
    assert "allow a loss" not in output(crashq, "run", faults=faults, expect={"max-outage": "10s"})
    assert "allow a loss" not in compared(crashq, faults=faults)
    assert re.search(r"UNSURE .* allow a loss, .* To decide, .*stall: consumer c", output(crashq, "run", faults=faults, expect={"lost": 0}))


def test_a_fault_that_never_occurred_is_told_plainly(crashq):
    faults = [KILL, {"name": "split", "at": "1s", "partition": [["n1"], ["n2", "n3"]], "for": "1s"}]
    keys = {"cluster": {"nodes": 3}, "faults": faults, "variants": {name: {"queues.q.replication": name} for name in ("active", "passive")}}
    text = compared(crashq, **keys)
    assert "'split' never occurred" in text and "occurred in" not in notes(text)
    assert "The fault 'split' occurred in 0 of 3 runs with active.\n" in crashq("report", "out/latest", "--verbose").stdout


def test_a_bound_gets_one_remedy(crashq):
    text = output(crashq, "run", faults=[KILL | {"restart": "1000s"}])
    assert len(re.findall(r"--set (?:duration|drain\.for)=", notes(text))) == 1


@pytest.mark.parametrize("second, words", [
    pytest.param({"at": "6s"}, "Faults: n1 was killed twice.", id="once each"),
    pytest.param({"every": "6s"}, "Faults: n1 was killed and 'kill n1 every 6s'.", id="one repeats"),
])
def test_equal_faults_are_counted(crashq, second, words):
    assert words in compared(crashq, faults=[KILL, second | {"kill": "n1", "restart": "1s"}])


def test_a_failing_run_does_not_praise_its_delivery(crashq):
    text = output(crashq, "run", consumers={"c": {"queue": "q", "service": "80ms"}}, expect={"on-time": "99% within 1s"})
    assert "FAIL" in text and rows(text)["longest outage"] == ["publishing none"]


@pytest.mark.parametrize("expect, row, pattern", [
    pytest.param({"availability": "99%"}, "availability", r"98\.\d %", id="share"),
    pytest.param({"harm": {"outage": "140ms"}}, "longest outage", r"0\.14\d+ s", id="limit of a harm"),
])
def test_a_value_is_not_rounded_to_its_failed_target(crashq, expect, row, pattern):
    text = output(crashq, "run", faults=[{"at": "1999ms", "pause": "n1", "for": "143ms"}], expect=expect)
    assert "FAIL" in text and re.search(pattern, rows(text)[row][0])


def test_a_slow_system_has_long_units(crashq):
    keys = {"duration": "200m", "producers": {"p": {"queue": "q", "every": "20m"}}, "consumers": {"c": {"queue": "q", "service": "5m"}}}
    table = rows(output(crashq, "run", **keys))
    assert re.fullmatch(r"[23]\.\d of [23]\.\d messages/h", table["throughput"][0]) and "median 5.0 min" in table["latency end to end"][0]
    text = compared(crashq, **keys | {"variants": {"one": {}, "other": {"producers.p.every": "10m"}}})
    assert "200 min per run" in text and 2 < float(rows(text)["throughput, messages/h"][0]) < 4


def test_an_outage_of_slow_confirms_names_its_threshold(crashq):
    keys = {"faults": [{"at": "2s", "delay": "200ms", "for": "5s"}], "measures": {"deadline": "1s"}}
    assert "slower than 'measures.min-outage' (25 ms)" in notes(output(crashq, "run", **keys))
    assert "slower than 'measures.min-outage'" in notes(compared(crashq, **keys))
    assert "min-outage" not in output(crashq, "run", faults=[KILL])


def test_an_outage_without_faults_names_the_overloaded_workers(crashq):
    assert "Consumer slow was overloaded" in output(crashq, "run", **BALANCED)
    assert "overloaded" not in output(crashq, "run", "--set", "queues.q.dispatch=least-loaded", **BALANCED)
    assert "time to spare" not in output(crashq, "run", "--set", "producers.p.rate=400/s", **BALANCED)


def test_dispatch_policies_show_each_group(crashq):
    policies = ["round-robin", "random", "least-loaded", "two-choices", "weighted"]
    text = compared(crashq, variants={name: {"queues.q.dispatch": name} for name in policies[::2]}, **BALANCED)
    assert "With round-robin (and 1 more), the system is overloaded" in summary(text)[0]
    assert "because consumer slow was overloaded" in summary(text)[1]
    assert rows(text)["consumer"] == ["share of jobs", "utilisation"] and "slow (least-loaded)" in rows(text)
    text = output(crashq, "run", "--vary", "queues.q.dispatch=" + ",".join(policies), **BALANCED)
    assert len([name for name in rows(text) if name.startswith("slow (")]) == len(policies)


def test_utilisation_is_the_rate_times_the_service_time(crashq):
    output(crashq, "run", **BALANCED | {"producers": {"p": {"queue": "q", "every": "50ms"}}})
    fast, slow = (crashq.result()["consumers"][name] for name in WORKERS)
    assert (fast["work_share"], slow["work_share"]) == pytest.approx((2 / 3, 1 / 3), abs=0.01)
    assert (fast["busy_share"], slow["busy_share"]) == pytest.approx((20 / 3 * 0.01, 20 / 3 * 0.1), rel=0.02)


def test_a_sweep_over_faults_names_its_sets(crashq):
    text = output(crashq, "run", "--vary", "faults=[{at: 2s, kill: n1, restart: 10ms}],[{at: 2s, pause: n1, for: 5s}]", "--runs", 3)
    assert "fault set pause" in summary(text)[0] and "faults =" not in " ".join(summary(text))


def test_a_sweep_names_a_rate_limit(crashq):
    consumers = {"c": {"queue": "q", "calls": "api", "job-retry": {"attempts": 2, "backoff": "100ms..200ms"}}}
    text = output(crashq, "run", "--vary", "consumers.c.count=1,2", consumers=consumers, dependencies={"api": {"service": "1ms", "rate-limit": "5/s"}})
    assert "the 'rate-limit' of dependency api rejected" in notes(text)


def test_the_parts_of_an_outage_with_several_stops_add_up(crashq):
    keys = {"duration": "20s", "consumers": {"c": {"queue": "q", "service": "30ms", "prefetch": 1}},
            "faults": [{"at": at, "pause": "consumer c", "for": "2s"} for at in ("2s", "5s")]}
    table = rows(output(crashq, "run", **keys))
    whole, stopped, late = map(float, re.search(r"delivery (\S+) s \((\S+) s stopped, (\S+) s", table["longest outage"][0]).groups())
    assert stopped + late == pytest.approx(whole, rel=0.05)
    assert "longest stop" not in table and "normal" not in table["availability"][0]
    assert rows(output(crashq, "run", expect={"max-stop": "5s"}, **keys))["longest stop"] == ["2.0 s"]


def test_a_bounded_latency_has_an_upper_bound_only_for_an_expectation(crashq):
    keys = {"drain": {"for": "1s"}, "consumers": {"c": {"queue": "q", "service": "90ms"}}}
    assert rows(output(crashq, "run", **keys))["latency end to end"][0].startswith("median at least")
    assert re.match(r"median \S+ s to ", rows(output(crashq, "run", expect={"completion.p50": "60s"}, **keys))["latency end to end"][0])


@pytest.mark.parametrize("in_sync, named, omitted", [(1, "partition-handling", "min-in-sync"), (2, "2 for 'min-in-sync'", "partition-handling")],
                         ids=["only the majority", "min-in-sync too"])
def test_the_note_on_a_lost_majority_names_the_setting_that_stops_the_queue(crashq, in_sync, named, omitted):
    queue = {"replication": "passive", "min-in-sync": in_sync}
    text = output(crashq, "run", cluster={"nodes": 3}, queues={"q": queue}, faults=[KILL | {"kill": ["n2", "n3"]}])
    for note in notes(text), notes(crashq("report", "out/latest").stdout):
        assert "Only 1 of 3 nodes remained" in note and named in note and omitted not in note


def test_consumers_that_still_receive_messages_are_not_said_to_receive_none(crashq):
    keys = {"duration": "60s", "cluster": {"nodes": 5, "routing": "forward"}, "queues": {"q": {"replication": "quorum"}},
            "producers": {"p": {"queue": "q", "count": 5, "rate": "10/s"}}, "consumers": {"c": {"queue": "q", "count": 5}},
            "faults": [{"every": "20s", "isolate": "random", "for": "10s"}], "expect": {"availability": "80%"}}
    text = output(crashq, "run", **keys)
    assert crashq.result()["outage"]["delivery"]["stopped"] > 5
    assert "received no messages" not in text


def test_an_outage_that_never_ends_has_no_time_of_catching_up(crashq):
    keys = {"duration": "40s", "cluster": {"nodes": 3, "disk": {"fsync": "2m"}}, "queues": {"q": {"replication": "quorum"}},
            "faults": [{"at": "15s", "power-off": "all", "restart": "5s"}]}
    assert re.fullmatch(r"at least .* stopped, .* running late\)", rows(output(crashq, "run", **keys))["longest outage"][0])


def test_with_a_deadline_a_long_backlog_is_not_given_as_the_length_of_an_outage(crashq):
    keys = {"duration": "30s", "measures": {"deadline": "500ms"}, "consumers": {"c": {"queue": "q", "service": "40ms"}},
            "faults": [{"at": "2s", "slow-cpu": "consumer c", "factor": 3, "for": "5s"}]}
    text = output(crashq, "run", **keys)
    assert crashq.result()["outage"]["delivery"]["late"] > 5
    assert "Delivery fell behind" in text
