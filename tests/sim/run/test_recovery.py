"""With `load-ends: recovered`, the load ends only after a recovery, and the measures still describe the whole load phase."""
import pytest
from pytest import approx

KILL = {"at": "5s", "kill": "n1", "restart": "3s"}


def system(worker=None, producer=None, **more):
    return {"duration": "40s", "load-ends": "recovered", "measures": {"deadline": "1s"}, "queues": {"q": {}}, "faults": [KILL],
            "producers": {"web": {"queue": "q", "rate": "200/s", **(producer or {})}},
            "consumers": {"w": {"queue": "q", "count": 4, "prefetch": 5, "service": "exponential(5ms)", **(worker or {})}}} | more


def run(crashq, scenario, *options):
    crashq("run", crashq.write("s.yaml", scenario), *options, status=(0, 1, 3))
    return crashq.result()


def at(result, path):
    for key in path.split("."):
        result = result[key]
    return result


STAGES = {"w": {"queue": "q", "count": 4, "service": "5ms", "publish-to": "next"}, "last": {"queue": "next", "count": 2, "service": "2ms"}}
RECOVERING = {
    "queue": system(),
    "quorum": system(cluster={"nodes": 3}, queues={"q": {"replication": "quorum"}}),
    "pipeline": system(queues={"q": {}, "next": {}}, consumers=STAGES),
    "log": system(profile="kafka-4", cluster={"nodes": 3}, duration="100s", queues={"q": {"partitions": 4}},
                  consumers={"w": {"queue": "q", "count": 4, "service": "2ms"}}, faults=[KILL | {"at": "15s"}]),
    "flat curve": system(producer={"rate": {"0s": "200/s", "1h": "100/s"}}),
}


@pytest.mark.parametrize("name", RECOVERING)
def test_a_shortened_run_has_the_measures_of_the_whole_one(crashq, name):
    short, whole = run(crashq, RECOVERING[name]), run(crashq, RECOVERING[name], "--set=load-ends=duration")
    assert whole["time"]["recovered"] is None and short["time"]["recovered"] > 8
    assert short["messages"]["attempted"] < 0.6 * whole["messages"]["attempted"]
    for path in "messages.lost_total", "messages.duplicated", "outage.work.longest", "availability.publish.uptime":
        assert at(short, path) == at(whole, path), path
    for path in "jobs.on_time", "availability.publish.requests", "availability.delivery.requests", "availability.delivery.time", "availability.work.uptime":
        assert 1 - at(short, path) == approx(1 - at(whole, path), rel=0.15, abs=1e-9), path
    for path in ("jobs.count", "throughput.offered", "throughput.confirmed", "throughput.consumed", "jobs.time_to_success.mean",
                 "latency.confirm.mean", "latency.delivery.mean", "latency.completion.mean", "latency.completion.p50", "latency.confirm.p99"):
        assert at(short, path) == approx(at(whole, path), rel=0.15), path


UNRECOVERED = {
    "no fault": system(faults=[]),
    "no repair": system(faults=[{"at": "5s", "kill": "consumer w 1"}]),
    "a later fault": system(faults=[KILL, KILL | {"at": "39s"}]),
    "a recurring fault": system(faults=[{"every": "15s", "kill": "n1", "restart": "1s"}]),
    "a slow overload of the workers": system({"service": "20.2ms"}),
    "a slow overload of the node": system(cluster={"cpu": "5.1ms"}, measures={}),
    "a backlog that outlasts the load": system({"service": "19.5ms"}),
    "stuck workers": system({"after-disconnect": "give-up"}),
    "a rising load": system(producer={"rate": {"20s": "200/s", "40s": "900/s"}}),
    "dropped jobs": system({"reject": {"probability": "5%", "requeue": False}}),
    "jobs that are late without a fault": system(measures={"deadline": "20ms"}),
    "an expectation that counts every message": system(expect={"messages.consumed": ">= 7000"}),
}


@pytest.mark.parametrize("name", UNRECOVERED)
def test_the_load_goes_on(crashq, name):
    assert run(crashq, UNRECOVERED[name])["time"]["recovered"] is None


def test_the_summary_says_so_and_a_replay_has_the_same_events(crashq):
    text = crashq("run", crashq.write("s.yaml", system()), "--out=r").stdout
    assert "Shares and percentiles describe all 40 s. To send every message, add --set load-ends=duration." in text
    assert "new run" not in crashq("replay", "r").stdout + crashq("trace", "r").stdout
