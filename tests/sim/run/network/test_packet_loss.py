"""A connection that loses packets has a congestion window. test_tcp.c tests TCP itself."""
import math

import pytest


def system(latency, rate, size, faults, **keys):
    return {"duration": "20s", "network": {"latency": latency}, "queues": {"q": {"fsync": "never"}},
            "producers": {"p": {"queue": "q", "rate": f"{rate}/s", "size": f"{size}B"}},
            "consumers": {"c": {"queue": "q", "prefetch": "unlimited"}}, "faults": faults, **keys}


def run(crashq, scenario, *arguments, status=0):
    crashq("run", crashq.write("run.yaml", scenario), "--quiet", *arguments, status=status)
    return crashq.result()


@pytest.mark.parametrize("latency_ms, loss", [(20, 0.1), (20, 0.01), (200, 0.03), (5, 0.05)])
def test_an_overloaded_link_carries_about_as_much_as_the_formula_of_mathis_allows(crashq, latency_ms, loss):
    allowed = 1448 * math.sqrt(1.5 / loss) / (2 * latency_ms / 1000) / 4096
    scenario = system(f"{latency_ms}ms", round(3 * allowed), 4096, [{"at": "0s", "packet-loss": f"{loss:.0%}"}])
    assert allowed / 3 < run(crashq, scenario)["scorecard"]["throughput"]["value"] < 1.5 * allowed


def test_a_megabyte_a_second_misses_its_deadline_on_a_lossy_link(crashq):
    scenario = system("20ms", 1000, 1024, [{"at": "1s", "packet-loss": "10%"}], expect={"on-time": "99% within 5s"})
    assert run(crashq, scenario, status=1)["scorecard"]["on_time"]["value"] < 0.2


def test_timeouts_build_a_backlog_even_on_a_fast_link(crashq):
    """With this load, NATS on Linux had a slowest job of about 9 s."""
    result = run(crashq, system("100us", 200, 4096, [{"at": "3s", "packet-loss": "10%", "for": "20s"}], duration="28s"))
    assert 4.5 < result["latency"]["completion"]["max"] < 18
    assert result["messages"]["consumed"] == result["messages"]["attempted"]


def test_a_lossy_link_does_not_slow_the_others(crashq):
    """Without loss, a link has no slow start, which would delay these large messages by several round trips."""
    calm, lossy = (run(crashq, system("20ms", 2, 100000, faults))["latency"]
                   for faults in ([], [{"at": "1s", "packet-loss": "5%", "of": "consumer c", "for": "5s"}]))
    assert lossy["confirm"] == calm["confirm"]
    assert lossy["completion"]["max"] > 5 * calm["completion"]["max"]


def test_the_loss_of_acknowledgements_alone_delays_messages(crashq):
    scenario = system("1ms", 20, 50000, [{"at": "1s", "packet-loss": "90%", "of": "n1 -> producer p", "for": "10s"}])
    scenario["producers"]["p"]["confirms"] = False
    assert run(crashq, scenario)["latency"]["completion"]["max"] > 0.2


@pytest.mark.parametrize("seed", range(1, 4))
def test_messages_that_wait_for_the_window_are_neither_stuck_nor_lost(crashq, seed):
    scenario = system("50ms", 50, 20000, [], duration="10s", drain={"for": "20s"})
    scenario["network"]["loss"] = "10%"
    result = run(crashq, scenario, "--seed", seed)
    assert result["messages"]["lost"] == 0
    assert result["scorecard"]["unfinished"]["value"] > 0
