"""A standby site, promotions, placement and fallback. The expected values come from formulas such as rate x lag."""
import copy
import json
import math
import random
from pathlib import Path

import pytest
from crashq_plugin import sized

TOP = Path(__file__).parents[4]
ANY_VERDICT = (0, 1, 3)
ZONES = {"east": ["n1", "n2", "n3"], "west": ["n4", "n5", "n6"]}
LOG = {"kind": "log", "partitions": 2}
MEMBER = {"commit-interval": "100ms", "session-timeout": "6s"}


def system(faults, standby=(), queue=(), worker=(), rate=50, **more):
    return copy.deepcopy({
        "duration": "50s", "drain": {"heal": "none"}, "network": {"latency": "500us", "between-zones": "30ms"},
        "cluster": {"nodes": 6, "zones": ZONES, "standby": {"zone": "west", "delay": "2s", **dict(standby)},
                    "detector": {"timeout": "2s"}, "client-detector": {"timeout": "2s"}},
        "queues": {"orders": {"replication": "passive", **dict(queue)}},
        "producers": {"api": {"queue": "orders", "every": f"{round(1e6 / rate)}us", "zone": "east"}},
        "consumers": {"worker": {"queue": "orders", "count": 2, "service": f"{round(2.5e5 / rate)}us", "zone": ["east", "west"],
                                 **(dict(worker) or {"prefetch": 10})}},
        "faults": faults, **more})


def disaster(at, promoted):
    return [{"at": f"{at:.3f}s", "power-off": "zone east", "disk": "wipe"},
            {"at": f"{promoted:.3f}s", "promote": "zone west", "force": True}]


SWITCHOVERS = [{"at": "20s", "promote": "zone west"}, {"at": "40s", "promote": "zone east"}]


def run(crashq, scenario, *options, status=ANY_VERDICT):
    text = crashq("run", crashq.write("s.yaml", scenario), *options, status=status).stdout
    result = crashq.result()
    assert not any(it["violation"] for it in result["broken"])
    return result | {"text": text}


def stop(result):
    return result["outage"]["overall"]["stopped"]


# ---- a failover ----

@pytest.mark.parametrize("lag", [0.5, 2, 8])
def test_a_failover_gives_up_the_lag(crashq, lag):
    result = run(crashq, system(disaster(20, 35), {"delay": f"{lag}s"}))
    assert (result["messages"]["unmirrored"], result["messages"]["lost_total"], result["rpo"]) == (50 * lag, 0, lag)
    assert 15 <= stop(result) < 15.5


def test_the_summary_gives_rto_rpo_and_repeated_work(crashq):
    text = run(crashq, system(disaster(25, 35), {"offsets": "15s"}, LOG, MEMBER))["text"]
    assert "Zone west took over at 35 s. The service stopped for 1" in text
    assert "100 confirmed messages, from a period of 2.0 s, were not mirrored (RPO). None was lost" in text
    assert "were processed again, because the promoted site resumed from the offsets that were last mirrored" in text
    assert "majority" not in text


def test_only_the_unmirrored_part_of_a_backlog_is_lost(crashq):
    result = run(crashq, system([{"at": "16s", "stall": "consumer worker", "for": "4s"}, *disaster(20, 35)]))
    assert (result["messages"]["lost_total"], result["messages"]["forgotten"]) == (100, 0)
    assert result["summary"]["reasons"]["loss"] == "unmirrored"


def test_the_loss_of_the_standby_stops_nothing(crashq):
    result = run(crashq, system([{"at": "20s", "power-off": ZONES["west"]}]))
    assert (stop(result), result["rpo"], result["sites"]["failovers"]) == (0, 0, 0)


def test_an_isolated_site_keeps_confirming_what_a_failover_gives_up(crashq):
    result = run(crashq, system([{"at": "20s", "isolate": "zone east", "for": "30s"}], {"promote-after": "10s"}, duration="60s"))
    assert 1600 <= result["messages"]["unmirrored"] <= 1700
    assert 32 <= result["rpo"] <= 34


def test_clients_follow_a_promotion_without_waiting_for_their_heartbeats(crashq):
    scenario = system(disaster(20, 35), duration="240s")
    scenario["cluster"]["client-detector"] = {"timeout": "60s"}
    assert 15 <= stop(run(crashq, scenario)) < 16


@pytest.mark.parametrize("at, repeated", [(16, 0), (19, 100), (25, 400), (29, 600)])
def test_old_offsets_repeat_work(crashq, at, repeated):
    result = run(crashq, system(disaster(at, 35), {"offsets": "15s"}, LOG, MEMBER))
    assert repeated <= result["messages"]["duplicated"] <= repeated + 10


@pytest.mark.parametrize("reset, harm", [("earliest", "duplicated"), ("latest", "lost_total")])
def test_offset_reset_decides_if_offsets_are_never_mirrored(crashq, reset, harm):
    faults = [{"at": "15s", "stall": "consumer worker", "for": "20s"}, *disaster(25, 35)]
    result = run(crashq, system(faults, {"offsets": "never"}, LOG, MEMBER | {"offset-reset": reset}))
    assert result["messages"][harm] == pytest.approx(50 * 15 if reset == "earliest" else 50 * 23, abs=170)
    assert result["messages"]["duplicated" if reset == "latest" else "skipped"] == 0


def test_kafka_resumes_soon_after_the_promotion(crashq):
    scenario = system(disaster(90, 110), {"offsets": "60s"}, {"replicas": 3, "partitions": 3, "min-in-sync": 2},
                      {"commit": "auto"}, profile="kafka-4", duration="150s")
    scenario["cluster"] = {key: scenario["cluster"][key] for key in ("nodes", "zones", "standby")}
    result = run(crashq, scenario)
    assert result["messages"]["unmirrored"] == 100
    assert 1400 <= result["messages"]["duplicated"] <= 1650
    assert 20 <= stop(result) < 25


@pytest.mark.parametrize("seed", range(sized(6, 100)))
def test_generated_failovers_match_the_formulas(crashq, seed):
    draw = random.Random(seed)
    def span(least, most):
        return round(math.exp(draw.uniform(math.log(least), math.log(most))), 3)
    rate, lag, interval, wait = span(3, 300), span(0.05, 10), span(1, 40), span(1, 40)
    at = round((math.ceil(12 / interval) + draw.uniform(0.1, 0.9)) * interval, 3)
    is_log = seed % 2 == 1
    standby = {"delay": f"{lag}s"} | ({"offsets": f"{interval}s"} if is_log else {})
    result = run(crashq, system(disaster(at, at + wait), standby, LOG if is_log else {}, MEMBER if is_log else {}, rate,
                                duration=f"{at + wait + 15:.3f}s"))
    slack = 3 + 0.07 * rate  # the messages of one round trip between the sites
    assert abs(result["messages"]["unmirrored"] - rate * lag) <= slack
    assert lag <= result["rpo"] <= lag + 0.07
    repeated = rate * max(at % interval - lag, 0) if is_log else 0
    assert repeated - slack <= result["messages"]["duplicated"] <= repeated + 0.1 * rate + 2 * slack
    first_poll = wait / 8  # one worker is left, and a partition can wait while it processes the backlog of the other one
    assert wait - 1 / rate <= stop(result) <= wait + (4 + first_poll if is_log else 0.5)


# ---- a switchover ----

@pytest.mark.parametrize("queue, worker", [({}, {}), (LOG, MEMBER)])
def test_a_switchover_and_a_failback_lose_nothing(crashq, queue, worker):
    expect = {"lost": 0, "unmirrored": 0, "rpo": "0s", "rto": "5s" if queue else "1s"}
    result = run(crashq, system(SWITCHOVERS, queue=queue, worker=worker, expect=expect), status=0)
    assert (result["sites"]["switchovers"], result["sites"]["failovers"]) == (2, 0)


def test_a_destroyed_site_is_refilled_and_takes_the_queue_back(crashq):
    faults = disaster(15, 20) + [{"at": "45s", "promote": "zone east"}]
    faults[0]["restart"] = "15s"
    result = run(crashq, system(faults))
    assert result["sites"] == {"failovers": 1, "switchovers": 1, "takeover": pytest.approx(20, abs=0.1),
                               "failback": pytest.approx(45, abs=0.2)}
    assert "and zone east took the queues back at 45 s" in result["text"]
    assert result["messages"]["unmirrored"] == 100


def test_a_wiped_node_rejoins_while_the_standby_is_down(crashq):
    faults = [{"at": "5s", "power-off": ZONES["west"]}, {"at": "10s", "kill": "n2", "disk": "wipe", "restart": "2s"},
              {"at": "30s", "kill": "n1"}]
    assert stop(run(crashq, system(faults))) < 3


def test_the_clients_find_the_queue_after_all_nodes_have_forgotten_a_promotion(crashq):
    faults = [SWITCHOVERS[0], {"at": "30s", "corrupt": "all"}, {"at": "31s", "kill": "all", "restart": "1s"}]
    assert stop(run(crashq, system(faults, rate=5))) < 10


@pytest.mark.parametrize("zone", ["east", "west"])
def test_a_site_can_lose_power_before_its_first_fsync(crashq, zone):
    faults = [{"at": "100us", "power-off": ZONES[zone], "restart": "10ms"}, {"at": "20s", "promote": "zone west", "force": True}]
    scenario = system(faults, rate=5, duration="25s")
    scenario["cluster"]["disk"] = {"fsync": "20ms"}
    assert stop(run(crashq, scenario)) < 5


def test_the_model_checker_explores_a_switchover(crashq):
    crashq("check", TOP / "tests/mutants/switchover-check.yaml", "--set", "check.promotions=1", "--set", "check.reorderings=0")
    assert '"promotions": 1' in json.dumps(crashq.result())


# ---- verdicts ----

@pytest.mark.parametrize("expect, status", [({"rpo": "3s", "rto": "20s"}, 0), ({"rpo": "1s"}, 1), ({"rto": "10s"}, 1),
                                            ({"unmirrored": "at most 99"}, 1), ({"lost": 0}, 3)])
def test_expectations_limit_a_failover(crashq, expect, status):
    run(crashq, system(disaster(20, 35), expect=expect), status=status)


def test_a_quiet_moment_does_not_flatter_the_rpo(crashq):
    result = run(crashq, system(disaster(25, 35), rate=0.1, worker={"service": "1ms"}, expect={"rpo": "1s"}), status=1)
    assert (result["messages"]["unmirrored"], result["rpo"]) == (0, 2)


def test_the_rpo_is_unsure_if_nothing_took_over_a_destroyed_site(crashq):
    assert run(crashq, system(disaster(20, 35)[:1], expect={"rpo": "5s"}), status=3)["rpo"] is None


def test_an_earlier_switchover_does_not_hide_a_destroyed_site(crashq):
    faults = [SWITCHOVERS[0], {"at": "30s", "power-off": "zone west", "disk": "wipe"}]
    result = run(crashq, system(faults, rate=5, expect={"rpo": "5s"}), status=3)
    assert result["rpo"] is None and "RPO 0" not in result["text"]


@pytest.mark.parametrize("heal", ["none", "all"])
@pytest.mark.parametrize("node, at", [("n5", "10s"), ("n2", "30s")])
def test_a_switchover_that_never_finishes_passes_no_limit(crashq, heal, node, at):
    faults = [{"at": at, "power-off": node}, *SWITCHOVERS[:1 if node == "n5" else 2]]
    result = run(crashq, system(faults, rate=5, expect={"rto": "5s", "rpo": "0s"}, drain={"heal": heal}), status=3)
    assert "did not finish during the load" in result["text"]


@pytest.mark.explains
def test_no_fix_makes_a_failover_automatic(crashq):
    assert "promote-after" not in run(crashq, system(disaster(20, 35), expect={"rto": "10s"}), status=1)["text"]


@pytest.mark.parametrize("change", [{"delay": "5s"}, {"offsets": "60s"}])
def test_the_gate_fails_a_later_mirror(crashq, change):
    crashq.write("old.yaml", system(disaster(20, 35), {"offsets": "5s"}, LOG, MEMBER, rate=5))
    scenario = system(disaster(20, 35), {"offsets": "5s"} | change, LOG, MEMBER, rate=5)
    assert "mirrored" in crashq("compare", crashq.write("new.yaml", scenario), "--baseline", "old.yaml", status=1).stdout


def test_a_variant_without_a_standby_skips_the_promotion(crashq):
    scenario = system(disaster(20, 35), rate=5)
    scenario["variants"] = {"alone": {}, "mirrored": {"cluster": {"standby": scenario["cluster"].pop("standby")}}}
    crashq("compare", crashq.write("s.yaml", scenario), "--runs", 2)
    scenario["faults"].pop(0)
    assert "no standby to promote" in crashq("compare", crashq.write("s.yaml", scenario), "--runs", 2, status=3).stdout


def test_a_slower_mirror_is_not_praised_for_fewer_duplicates(crashq):
    crashq.write("s.yaml", system(disaster(25, 35), {"offsets": "15s"}, LOG, MEMBER, rate=20))
    summary = crashq("compare", "s.yaml", "--vary", "cluster.standby.delay=1s,9s", "--runs", 2).stdout.split("\n\n")[1]
    assert "RPO" in summary and "duplicates" not in summary


@pytest.mark.parametrize("options, words", [
    (["--set", "queues.orders.replication=quorum"], "passive-sync"), (["--set", "queues.orders.replication=active"], "nodes: [n1, n4]"),
    (["--set", "cluster.standby.offsets=5s"], "only a log has offsets"), (["--set", "cluster.standby.zone=wets"], "west"),
    (["--set", "horizon=1y"], "cannot have a standby")])
def test_what_cannot_have_a_standby_is_an_error(crashq, options, words):
    assert words in crashq("run", crashq.write("s.yaml", system([])), *options, status=2).stderr


# ---- fallback, placement and keyless producers ----

def fallback(fault, timeout=3):
    return {"duration": "60s", "cluster": {"nodes": 2}, "queues": {"sales": {"replication": "fallback"}},
            "producers": {"app": {"queue": "sales", "every": "20ms", "connect": "n1", "retry": {"timeout": f"{timeout}s"}}},
            "consumers": {"worker": {"queue": "sales", "prefetch": 1}},
            "faults": [{"at": "8s", "stall": "consumer worker", "for": "3s"}, {"at": "10s", **fault}]}


@pytest.mark.parametrize("timeout", [1, 3, 5])
def test_a_producer_falls_back_after_its_timeout(crashq, timeout):
    result = run(crashq, fallback({"power-off": "n1", "restart": "30s"}, timeout))
    assert result["messages"]["lost_total"] == 0
    assert timeout <= result["outage"]["publish"]["stopped"] <= timeout + 0.2
    assert result["messages"]["resent"] > 0 and result["system"]["divergent_messages"] is None


def test_fallback_loses_the_backlog_of_a_wiped_broker(crashq):
    result = run(crashq, fallback({"power-off": "n1", "restart": "30s", "disk": "wipe"}))
    assert 95 <= result["messages"]["lost_total"] <= 101
    assert result["summary"]["reasons"]["loss"] == "one-copy"


def test_fallback_repeats_what_a_paused_broker_took_later(crashq):
    assert 148 <= run(crashq, fallback({"pause": "n1", "for": "10s"}))["messages"]["duplicated"] <= 152


@pytest.mark.parametrize("placement", [{"zone": "east"}, {"nodes": ["n3", "n1", "n2"]}])
def test_a_placed_topic_ignores_the_other_zone(crashq, placement):
    scenario = {"profile": "kafka-4", "duration": "60s", "faults": [{"at": "20s", "power-off": "zone west"}],
                "cluster": {"nodes": 6, "controllers": 3, "zones": ZONES | {"east": ZONES["east"] + ["c1", "c2", "c3"]}},
                "queues": {"q": {"replication": "passive", "replicas": 3, "partitions": 3, "min-in-sync": 2, **placement}},
                "producers": {"p": {"queue": "q", "rate": "30/s", "zone": "east"}}, "consumers": {"c": {"queue": "q", "zone": "east"}}}
    assert stop(run(crashq, scenario)) == 0


def test_a_keyless_producer_skips_a_partition_without_a_leader(crashq):
    producer = {"queue": "events", "rate": "50/s", "deadline": "30s"}
    scenario = {"profile": "kafka-4", "duration": "90s", "cluster": {"nodes": 4, "controllers": 3},
                "queues": {"events": {"replication": "none", "partitions": 8}},
                "producers": {"keyless": producer, "keyed": producer | {"keys": 1000}},
                "consumers": {"reader": {"queue": "events", "count": 2}}, "faults": [{"at": "10s", "kill": "n2", "restart": "70s"}],
                "expect": {"producers.keyless.on-time": "95% within 15s"}}
    groups = run(crashq, scenario, status=0)["producers"]
    assert groups["keyless"]["messages"]["failed"] < 150 < 400 < groups["keyed"]["messages"]["failed"]


def test_the_example_decides_between_five_strategies(crashq):
    crashq.write("two-sites.yaml", crashq("example", "two-sites").stdout)
    decision = crashq("compare", "two-sites.yaml", "--runs", 2).stdout.split("\n\n")[1]
    assert decision.startswith("To lose nothing, use both-sites")
    assert all(name in decision.lower() for name in ("one-site", "stretched", "standby", "fallback"))
