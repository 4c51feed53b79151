"""--scale: what it changes, what it rejects, and which verdicts a scaled run can give."""
import re
from typing import Any

import pytest

Tree = dict[str, Any]

WORKER = {"queue": "q", "count": 80, "service": "20ms"}
WEB = {"queue": "q", "rate": "1000/s"}
POOL = {"duration": "4s", "queues": {"q": {}}, "producers": {"web": WEB}, "consumers": {"worker": WORKER}}
TOPIC = {**POOL, "profile": "kafka-4", "cluster": {"nodes": 3}, "queues": {"q": {"replication": "passive", "partitions": 120}}}
MANY = {"duration": "4s", "cluster": {"nodes": 3}, "queues": {f"q{i}": {} for i in range(180)},
        "producers": {f"p{i}": {"queue": f"q{i}", "rate": "10/s"} for i in range(180)},
        "consumers": {f"c{i}": {"queue": f"q{i}"} for i in range(180)}}
STOPPED = {**POOL, "duration": "8s", "faults": [{"at": "1s", "stop": "consumer worker", "restart": "2s"}]}
LOSSY = {**STOPPED, "queues": {"q": {"max-length": 1000}}}
PASS, FAIL, UNSURE = 0, 1, 3


def scaled(crashq: Any, system: Tree, *options: object, factor: int = 10, status: int = PASS, command: str = "run") -> Any:
    return crashq(command, crashq.write("s.yaml", system), "--scale", factor, "--jobs", 1, *options, status=status)


def changes(entry: Tree) -> dict[str, str]:
    return {change["key"]: change["to"] for change in entry["scale"]["changes"]}


def with_worker(system: Tree = POOL, **keys: object) -> Tree:
    return {**system, "consumers": {"worker": {**WORKER, **keys}}}


def with_web(system: Tree = POOL, **keys: object) -> Tree:
    return {**system, "producers": {"web": {"queue": "q", **keys}}}


NODES = {"cluster.cpu": "100us", "cluster.disk.append": "50us", "cluster.disk.bandwidth": "50MB/s", "network.bandwidth": "125MB/s"}
SLOWER = {"producers.web.rate": "100/s", "producers.web.max-in-flight": "100", "consumers.worker.count": "8"}


@pytest.mark.parametrize("system, expected", [
    (POOL, {**SLOWER, "producers.web.socket-buffer": "419430B"}),
    (TOPIC, {**SLOWER, "queues.q.partitions": "12"}),
    (MANY, {"queues": "18", "producers": "18", "consumers": "18"}),
    (with_web(count=40, rate="25/s"), {"producers.web.count": "4", "consumers.worker.count": "8"}),
], ids=["pool", "topic", "queues", "producers"])
def test_only_the_parts_and_the_nodes_change(crashq: Any, system: Tree, expected: Tree) -> None:
    output = " ".join(scaled(crashq, system).stdout.split())
    assert changes(crashq.result()) == {**NODES, **expected}
    assert "cluster.cpu from 10us to 100us" in output


@pytest.mark.parametrize("system, key, value", [
    ({**POOL, "cluster": {"cpu": "lognormal(median 10us p99 30us)"}}, "cluster.cpu", "lognormal(median 100us p99 300us)"),
    ({**POOL, "cluster": {"cpu": "uniform(1us..3us)"}}, "cluster.cpu", "uniform(10us .. 30us)"),
    ({**POOL, "cluster": {"cpu": "pareto(1us shape 1.5)"}}, "cluster.cpu", "pareto(10us shape 1.5)"),
    (with_web(rate={"0s": "0/s", "2s": "1005/s"}), "producers.web.rate.2s", "100.5/s"),
    (with_web(every="1ms"), "producers.web.every", "10ms"),
    (LOSSY, "queues.q.max-length", "100"),
])
def test_values(crashq: Any, system: Tree, key: str, value: str) -> None:
    scaled(crashq, system)
    assert changes(crashq.result())[key] == value


def test_workers_dependencies_and_nodes_stay_as_busy(crashq: Any) -> None:
    """The node needs 2 ms per message, so it confirms half of them."""
    system = {**with_worker(calls="db"), "cluster": {"cpu": "2ms"}, "dependencies": {"db": {"concurrency": 80, "service": "10ms"}}}
    crashq("run", crashq.write("s.yaml", system), "--jobs", 1)
    full = crashq.result()
    scaled(crashq, system)
    part = crashq.result()
    assert part["throughput"]["confirmed"] * 10 == pytest.approx(full["throughput"]["confirmed"], rel=0.05)
    for section, name in ("consumers", "worker"), ("dependencies", "db"):
        assert part[section][name]["utilisation"] == pytest.approx(full[section][name]["utilisation"], rel=0.05)


def test_counts_are_shown_as_simulated_and_multiplied(crashq: Any) -> None:
    output = scaled(crashq, LOSSY).stdout
    result = crashq.result()
    lost = result["messages"]["lost_total"]
    assert lost > 0 and result["scale"]["full_size"]["lost"] == 10 * lost
    assert re.search(rf"lost +{lost} of", output) and re.search(rf"lost, full size +about {float(f'{10 * lost:.2g}'):.0f}\n", output)


def test_the_full_size_may_exceed_the_limits(crashq: Any) -> None:
    system = {**with_web(TOPIC, count=50, rate="20/s"), "duration": "1s", "queues": {"q": {"replication": "passive", "partitions": 12000}}}
    system = with_worker(system, count=8000)
    crashq("validate", crashq.write("s.yaml", system), status=2)
    scaled(crashq, system, "--set", "producers.web.max-in-flight=10000", "--set", "cluster.cpu=1us", factor=1000)


@pytest.mark.parametrize("system, factor, reason, works", [
    (POOL, 7, "does not divide consumers.worker.count", 5),
    (POOL, 40, "too few workers", 20),
    (with_worker(service="64ms"), 10, "too few workers", 5),
    (with_worker(count=75), 2, "does not divide", 3),
    (with_worker(TOPIC, count=120), 30, "queues.q.partitions to 4", 20),
    (MANY, 15, "queues like 'q0' to 12", 10),
    ({**with_worker(calls="db"), "dependencies": {"db": {"concurrency": 20, "service": "1ms"}}}, 10, "too few slots", 5),
    (with_web(rate="1000/s", **{"max-in-flight": 16}), 10, "too large for producers.web.max-in-flight", 4),
    (LOSSY, 20, "would overflow more often", 10),
    ({**POOL, "cluster": {"nodes": 3, "zones": 3}}, 20, "over their zones", 10),
])
def test_a_factor_that_does_not_fit_names_one_that_does(crashq: Any, system: Tree, factor: int, reason: str, works: int) -> None:
    error = scaled(crashq, system, factor=factor, status=2).stderr
    assert re.search(rf"^s\.yaml:\d+:\d+: .*{reason}.*use --scale {works}$", error, re.M)
    scaled(crashq, system, "--explain", factor=works)


@pytest.mark.parametrize("system, line, reason", [
    (with_worker(autoscale={"max": 100}), '"autoscale"', "grows in other steps"),
    (with_web(TOPIC, rate="1000/s", keys=60), '"web"', "needs even partitions"),
    (with_web(**{"closed-loop": {"in-flight": 100}}), '"closed-loop"', "follows the latency"),
    ({**POOL, "faults": [{"at": "1s", "kill": "consumer worker 70"}]}, "{", "fault on one client"),
    ({**POOL, "faults": [{"at": "1s", "cut": "consumer worker.1 <-> n1"}]}, "{", "fault on one client"),
    ({**MANY, "faults": [{"at": "1s", "kill": "consumer c0"}]}, "{", "clients of one queue"),
    ({**MANY, "queues": {**MANY["queues"], "q7": {"ttl": "1s"}}}, '"q0"', "no other factor"),
    ({**POOL, "network": {"loss": "1%"}}, '"loss"', "fewer packets"),
    ({**POOL, "broker": {"name": "nats"}}, None, "'scale'"),
])
def test_what_cannot_be_scaled_is_rejected(crashq: Any, system: Tree, line: str | None, reason: str) -> None:
    error = scaled(crashq, system, status=2).stderr
    assert reason in error
    if line is not None:
        assert line in (crashq.directory / "s.yaml").read_text().splitlines()[int(error.split(":")[1]) - 1]


@pytest.mark.parametrize("value", ["0", "1.5", "[2]", "{factor: 2}", "{factor: 2, changes: {a: b}}"])
def test_an_invalid_scale_is_rejected(crashq: Any, value: str) -> None:
    assert "whole number" in crashq("run", crashq.write("s.yaml", POOL), "--set", f"scale={value}", status=2).stderr


@pytest.mark.parametrize("command", [["hunt"], ["hunt", "--swarm"], ["check"], ["tune", "--vary", "cluster.nodes=1,2"]])
def test_other_commands_reject_a_scale(crashq: Any, command: list[str]) -> None:
    assert "support 'scale'" in crashq(*command, crashq.write("s.yaml", {**POOL, "scale": 10}), status=2).stderr


@pytest.mark.parametrize("system, expect, status", [
    (STOPPED, {"lost": 0}, UNSURE),
    (LOSSY, {"lost": 0}, FAIL),
    (LOSSY, {"lost": "< 100000"}, UNSURE),
    (LOSSY, {"lost": "> 1"}, UNSURE),
    (STOPPED, {"messages.attempted": "> 5000"}, UNSURE),
    (POOL, {"harm": "none"}, UNSURE),
    (LOSSY, {"harm": "none"}, FAIL),
    (STOPPED, {"max-stop": "4s"}, PASS),
    (STOPPED, {"max-stop": "2.2s"}, UNSURE),
    (STOPPED, {"max-stop": "1.9s"}, UNSURE),
    (STOPPED, {"max-stop": "1s"}, FAIL),
    (STOPPED, {"completion.p90": "5s"}, PASS),
    (STOPPED, {"completion.p999": "5s"}, UNSURE),
    (STOPPED, {"completion.max": "5s"}, UNSURE),
    (STOPPED, {"completion.max": "1s"}, FAIL),
    (POOL, {"confirm.p50": "200us"}, UNSURE),
    (POOL, {"throughput.consumed": "> 700"}, PASS),
    (POOL, {"throughput.consumed": "< 700"}, FAIL),
    (POOL, {"availability": "98%"}, PASS),
    (POOL, {"availability": "100%"}, UNSURE),
    (STOPPED, {"on-time": "99% within 5s"}, PASS),
    (STOPPED, {"on-time": "99% within 3.2s"}, UNSURE),
    (STOPPED, {"on-time": "99.9% within 5s"}, UNSURE),
    (STOPPED, {"on-time": "99% within 1s"}, FAIL),
], ids=lambda value: str(value) if not isinstance(value, dict) or len(value) == 1 else "")
def test_verdicts(crashq: Any, system: Tree, expect: Tree, status: int) -> None:
    scaled(crashq, {**system, "expect": expect}, status=status)
    if status == UNSURE:
        assert "without --scale" in crashq.result()["expectations"][0]["advice"]


RARE = {**POOL, "producers": {"web": WEB, "reports": {"queue": "q", "every": "1s", "job": {"service": "8s"}}}}
CRASHING = {**TOPIC, "faults": [{"failures": {"of": "consumer worker", "mtbf": "1m", "mttr": "1s"}}], "duration": "30s"}
DISTANT = {**with_web(rate="1000/s", size="64kB"), "network": {"latency": "80ms"}}

LAGGING = {**with_web(rate="4000/s"), "consumers": {"worker": {"queue": "q", "count": 80}}, "duration": "270s", "cluster": {"nodes": 3},
           "queues": {"q": {"replication": "passive", "confirm-after": "primary"}}, "faults": [{"at": "1s", "kill": "n3", "restart": "260s"}]}
RETRYING = {**with_worker(reject={"probability": "10%", "requeue": False}), "cluster": {"nodes": 3}, "queues": {
    "q": {"replication": "quorum", "dead-letter": {"queue": "later", "strategy": "at-least-once"}}, "later": {}}}


@pytest.mark.parametrize("system, reason", [
    (RARE, "producer reports has fewer than 20 jobs"),
    ({**POOL, "producers": {"web": {"queue": "q", "count": 11, "every": "11ms"}}}, "stretches the period of producer web"),
    (with_worker(reject={"poison-every": 1000}), "too few poison messages"),
    (with_worker(TOPIC, **{"poll-timeout": "2s"}), "rebalances less often"),
    (CRASHING, "fewer clients fail less often"),
    (DISTANT, "cluster.sizes.window"),
    (LAGGING, "cluster.sizes.operations"),
    (RETRYING, "cluster.sizes.dead-letters"),
], ids=lambda value: value if isinstance(value, str) else "")
def test_a_part_that_can_miss_the_cause_does_not_pass(crashq: Any, system: Tree, reason: str) -> None:
    file = crashq.write("system.yaml", {**system, "expect": {"on-time": "50% within 20s"}})
    assert reason in crashq("run", file, "--scale", 10, status=UNSURE).stdout


def test_a_stored_result_keeps_its_verdict(crashq: Any) -> None:
    scaled(crashq, {**STOPPED, "expect": {"lost": 0}}, "--out", "r", status=UNSURE)
    assert "1/10" in crashq("report", "r", status=(PASS, UNSURE)).stdout
    crashq("trace", "r", "web.1/1", status=(PASS, UNSURE))
    assert '"current_verdict": "vacuous"' in crashq("replay", "r", "--json", status=UNSURE).stdout
    assert "already scaled" in crashq("run", "r/scaled.yaml", "--scale", 2, status=2).stderr
    for file in "scenario.yaml", "scaled.yaml":
        crashq("run", f"r/{file}", status=UNSURE)
        assert [crashq.result()[key] for key in ("fingerprint", "scale")] == [crashq.result("r")[key] for key in ("fingerprint", "scale")]


def test_merged_shards_equal_one_command(crashq: Any) -> None:
    system = {**POOL, "expect": {"lost": 0, "on-time": "90% within 1s"}, "variants": {"a": {}, "b": {"consumers.worker.count": 160}}}
    scaled(crashq, system, "--runs", 2, "--out", "whole", command="compare", status=UNSURE)
    for shard in 1, 2:
        scaled(crashq, system, "--runs", 2, "--shard", f"{shard}/2", "--out", f"s{shard}", command="compare")
    crashq("merge", "s1", "s2", "--out", "merged", status=UNSURE)
    assert crashq.result("merged") == crashq.result("whole")
    assert [changes(variant)["consumers.worker.count"] for variant in crashq.result("whole")["variants"]] == ["8", "16"]


def test_each_point_of_a_sweep_is_scaled(crashq: Any) -> None:
    counts = range(80, 260, 10)
    system = {**POOL, "duration": "1s", "expect": {"lost": 0}, "vary": {"consumers.worker.count": list(counts)}}
    assert "messages, full size" in scaled(crashq, system, status=UNSURE).stdout
    points = crashq.result()["points"]
    assert [(changes(point)["consumers.worker.count"], point["verdict"]) for point in points] == [(str(n // 10), "vacuous") for n in counts]


def test_a_share_on_time_is_printed_as_a_bound(crashq: Any) -> None:
    printed = scaled(crashq, {**POOL, "duration": "40s", "expect": {"on-time": "99% within 10s"}}).stdout
    assert crashq.result()["jobs"]["late"] == 0
    assert re.search(r"on time +at least 99", printed)


@pytest.mark.parametrize("on_time, words", [("50% within 1m", "passed"), ("99.999% within 1m", "is undecided too")])
def test_an_undecided_count_does_not_hide_the_other_expectations(crashq: Any, on_time: str, words: str) -> None:
    output = " ".join(scaled(crashq, {**POOL, "expect": {"lost": 0, "on-time": on_time}}, status=UNSURE).stdout.split())
    assert f"'on-time at least {on_time}' {words}" in output and output.count("'lost = 0'") == 1


def test_the_list_of_changes_begins_with_the_load(crashq: Any) -> None:
    output = " ".join(scaled(crashq, {**POOL, "profile": "rabbitmq-4.3"}).stdout.split())
    assert "consumers.worker.count from 80 to 8" in output.partition("crashq changed")[2].partition("cluster.")[0]


def test_an_error_of_the_full_system_is_not_blamed_on_the_scale(crashq: Any) -> None:
    assert len(scaled(crashq, {**STOPPED, "duration": "500ms"}, status=2).stderr.splitlines()) == 1


def test_too_few_topics_can_be_merged(crashq: Any) -> None:
    topics = {**MANY, "cluster": {"nodes": 16}, "queues": {name: {"kind": "log"} for name in MANY["queues"]}}
    assert "write the topics as one" in scaled(crashq, topics, status=2).stderr
