"""An overload passes no expectation about time, whatever its bottleneck is, and however early a fault comes."""
import pytest
from crashq_plugin import sized

from service_systems import bottlenecked

PASS, FAIL, UNSURE = 0, 1, 3
EARLY_FAULT = [{"at": "2s", "kill": "consumer fast.1", "restart": "1s"}]


def run(crashq, scenario, *options, status):
    crashq("run", crashq.write("s.yaml", scenario), *options, status=status)
    return crashq.result()


def large_messages(**more):
    return {"duration": "30s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "20/s", "size": "100KB"}},
            "consumers": {"c": {"queue": "q", "count": 2, "service": "20ms"}}, "expect": {"on-time": "99% within 30s"}} | more


def two_groups(slow, **more):
    return {"duration": "30s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "20/s"}},
            "consumers": {name: {"queue": "q", "count": 4, "service": service, "prefetch": 1000} for name, service in (("fast", "40ms"), ("slow", slow))},
            "expect": {"max-outage": "60s", "completion.p99": "30s"}} | more


@pytest.mark.parametrize("more", [{"cluster": {"disk": {"bandwidth": "1600KB/s"}}}, {"network": {"bandwidth": "1640KB/s"}}], ids=["disk", "link"])
def test_a_slow_disk_or_link_is_an_overload(crashq, more):
    assert run(crashq, large_messages(**more), status=UNSURE)["jobs"]["load"] > 1.1


def test_a_queue_without_consumers_is_overloaded_by_its_disk(crashq):
    scenario = large_messages(cluster={"disk": {"bandwidth": "1850KB/s"}}, consumers={}, expect={"confirm.p50": "10s"})
    assert run(crashq, scenario, status=UNSURE)["jobs"]["overload"] > 0
    run(crashq, scenario | {"cluster": {"disk": {"bandwidth": "4MB/s"}}}, status=PASS)


@pytest.mark.parametrize("faults", [[], EARLY_FAULT], ids=["no fault", "early fault"])
def test_a_slow_group_is_an_overload_although_the_pool_has_time(crashq, faults):
    assert run(crashq, two_groups("457ms", faults=faults), status=UNSURE)["jobs"]["load"] > 1.05
    run(crashq, two_groups("457ms", faults=faults), "--set=expect.jobs.overload=0", "--runs=3", status=FAIL)
    assert run(crashq, two_groups("340ms", faults=faults), "--set=expect.jobs.overload=0", status=PASS)["jobs"]["overload"] == 0


def test_a_delay_for_the_whole_run_belongs_to_the_probe(crashq):
    scenario = large_messages(faults=[{"at": "0s", "delay": "40ms"}, {"at": "1s", "pause": "n1", "for": "100ms"}])
    scenario["consumers"]["c"] |= {"prefetch": 1, "service": "30ms"}
    assert run(crashq, scenario, status=UNSURE)["jobs"]["overload"] > 0


@pytest.mark.parametrize("seed", range(1000, sized(1008, 1200)))
def test_no_overloaded_system_passes(crashq, seed):
    run(crashq, bottlenecked(seed, 1.05, 2), status=(FAIL, UNSURE))


@pytest.mark.parametrize("seed", range(2000, sized(2008, 2200)))
def test_a_system_with_spare_capacity_passes(crashq, seed):
    run(crashq, bottlenecked(seed, .2, .8), status=PASS)
