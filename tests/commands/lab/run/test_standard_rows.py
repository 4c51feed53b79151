"""A standard failure really tests the system: its load, its queue, its preparation and its window."""
import csv
import os
import random
import shlex

import pytest
import yaml

QUICK = {"nodes": 3, "detector": {"timeout": "1s"}, "client-detector": {"timeout": "1s"}}
TWO = "--replication=passive,quorum"
ANY_VERDICT = (0, 1, 3)


def system(rate="10/s", consumer=None, queue=None, **more):
    return {"duration": "40s", "cluster": QUICK, "queues": {"q": queue or {}}, "producers": {"web": {"queue": "q", "rate": rate}},
            "consumers": {"w": {"queue": "q", **(consumer or {})}}, **more}


def compare(crashq, scenario, faults, *more, status=0, out="r"):
    return crashq("compare", crashq.write("s.yaml", scenario), f"--faults={faults}", "--runs=2", f"--out={out}", "--force", *more, status=status)


def rows(crashq, out="r"):
    return {row["name"]: row for row in crashq.result(out)["matrix"]["fault_sets"]}


def verdicts(crashq, name):
    return {point["variant"]: point["verdict"] for point in crashq.result("r")["points"] if point["values"]["faults"] == name}


def runs(crashq, out="r", **wanted):
    with open(crashq.directory / out / "runs.csv") as file:
        return [row for row in csv.DictReader(file) if wanted.items() <= row.items()]


def values(crashq, name, measure, **wanted):
    found = [float(row["value"]) for row in runs(crashq, faults=name, measure=measure, **wanted)]
    assert found
    return found


def stored_sets(crashq):
    return yaml.safe_load((crashq.directory / "r/scenario.yaml").read_text())["fault-sets"]


# ---- the preparation ----

HANG = {"at": "5s", "stall": "consumer w", "for": "100s"}
STALLS = system("5/s", {"service": "10ms"}, duration="120s", cluster={"nodes": 3}, **{"fault-sets": {
    "hang": [HANG], "hang-and-blip": [HANG, {"at": "110s", "delay": "1ms", "for": "1s"}],
    "slow-workers": [{"at": "5s", "slow-cpu": "consumer w", "factor": 100, "for": "100s"}]}})


def test_a_stall_among_the_faults_is_a_failure_even_with_a_further_blip(crashq):
    compare(crashq, STALLS, "hang,hang-and-blip", TWO)
    assert values(crashq, "hang-and-blip", "outage.delivery.stopped") == values(crashq, "hang", "outage.delivery.stopped") == pytest.approx([100] * 4, abs=1)
    assert not rows(crashq)["hang-and-blip"]["stalls"] and "preparation" not in rows(crashq)["hang-and-blip"]


def test_slow_workers_are_a_delivery_outage(crashq):
    compare(crashq, STALLS, "slow-workers", TWO)
    assert min(values(crashq, "slow-workers", "outage.processing")) > 95
    assert [cell["tested"] for cell in rows(crashq)["slow-workers"]["cells"]] == [True, True]


def test_the_tables_own_stall_counts_against_no_design(crashq):
    compare(crashq, system(consumer={"dedupe": {}}, expect={"on-time": "99% within 5s"}), "disks-replaced", "--replication=all")
    assert list(verdicts(crashq, "disks-replaced").values()) == ["held"] * 4
    assert min(values(crashq, "disks-replaced", "messages.lost_total", variant="active")) > 10, "the backlog still shows the loss"
    assert max(values(crashq, "disks-replaced", "jobs.time_to_success.max")) < 2
    assert min(values(crashq, "disks-replaced", "availability.delivery.uptime", variant="passive-sync")) > 0.99


STRICT = {"harm": "none", "on-time": "99% within 4s", "availability": "99.9%", "max-outage": "1s", "completion.max": "below 4s",
          "queues.q.length_max": "below 40"}
BLIP = [{"at": "0.45T", "delay": "1us", "for": "0.1T"}]


@pytest.mark.parametrize("queue, consumer", [
    pytest.param({}, {}, id="idle-workers"),
    pytest.param({}, {"service": "80ms", "prefetch": 1}, id="busy-workers"),
    pytest.param({}, {"service": "exponential(150ms)", "count": 3, "prefetch": 2}, id="several-workers"),
    pytest.param({"kind": "log", "partitions": 2}, {"service": "100ms", "count": 2}, id="log"),
    pytest.param({"ttl": "8s"}, {"prefetch": 1}, id="ttl"),
    pytest.param({"max-length": 50}, {"prefetch": 1}, id="length-limit"),
    pytest.param({"consumer-timeout": "5s"}, {"prefetch": 1}, id="consumer-timeout"),
])
def test_a_preparation_alone_fails_no_expectation(crashq, queue, consumer):
    standard = yaml.safe_load(crashq("example", "standard-faults").stdout)["fault-sets"]
    sets = {"backlog": {"prepare": standard["disks-replaced"]["prepare"], "faults": BLIP}}
    compare(crashq, system(queue=queue, consumer=consumer, expect=STRICT, **{"fault-sets": sets}), "backlog", "--replication=passive")
    assert ("preparation" in rows(crashq)["backlog"]) == queue.keys().isdisjoint({"ttl", "max-length", "consumer-timeout"})


PREPARED = {"prepare": [{"at": "2s", "stall": "consumer w", "for": "20s"}], "faults": [{"at": "5s", "power-off": "all", "restart": "8s"}]}


@pytest.mark.parametrize("expect", [{"max-outage": "5s"}, {"on-time": "99% within 5s"}, {"availability": "90%"}, {"confirm.p99": "below 1s"},
                                    {"harm": {"duplicates": "any"}}], ids=lambda expect: next(iter(expect)))
def test_a_preparation_hides_no_publishing_outage(crashq, expect):
    compare(crashq, system(expect=expect, **{"fault-sets": {"dark": PREPARED}}), "dark", TWO, status=1)
    assert list(verdicts(crashq, "dark").values()) == ["violated"] * 2
    assert 8 < min(values(crashq, "dark", "jobs.time_to_success.max")) < 12


def test_a_run_selects_a_prepared_set_as_the_table_does(crashq):
    compare(crashq, system(queue={"replication": "quorum"}, variants={"own": {}}, **{"fault-sets": {"dark": PREPARED}}), "dark")
    crashq("run", "s.yaml", "--only=own", "--set=faults=dark", "--runs=2", "--out=alone")
    assert [row["value"] for row in runs(crashq, "alone")] == [row["value"] for row in runs(crashq, faults="dark")]


@pytest.mark.parametrize("prepare, advice", [([{"at": "1s", "stall": "consumer w"}], "must end"), ([{"at": "1s", "stall": "consumer x", "for": "1s"}], "'x'"),
                                             ("backlog", "start each fault with")], ids=["endless", "unknown-target", "no-list"])
def test_a_bad_preparation_is_rejected(crashq, prepare, advice):
    assert advice in compare(crashq, system(**{"fault-sets": {"dark": PREPARED | {"prepare": prepare}}}), "dark", TWO, status=2).stderr


# ---- the load and the queue ----

CURVE = {"0s": "0/s", "5m": "0/s", "6m": "5/s"}


def test_the_faults_meet_the_peak_of_a_curve(crashq):
    scenario = system(CURVE, duration="10m", expect={"lost": 0, "on-time": "99% within 1s"})
    compare(crashq, scenario, "standard", "--replication=passive", status=1)
    assert verdicts(crashq, "machine-dies") == {"passive-sync": "violated"}
    assert all(cell["tested"] for row in rows(crashq).values() for cell in row["cells"])
    assert values(crashq, "none", "throughput.offered") == pytest.approx([5, 5], rel=0.2)


@pytest.mark.parametrize("producer", [{"rate": {"0s": "2/s", "100s": "2/s", "103s": "50/s", "106s": "2/s"}}, {"arrivals": "trace.csv"}], ids=["curve", "trace"])
def test_the_faults_meet_a_short_burst(crashq, producer):
    crashq.write("trace.csv", "time_s\n" + "".join(f"{ms / 1000}\n" for ms in sorted([*range(0, 200000, 500), *range(102000, 104000, 20)])))
    compare(crashq, system(producers={"web": {"queue": "q", **producer}}), "machine-dies", "--replication=passive")
    window = rows(crashq)["machine-dies"]["window"]
    offset = float(stored_sets(crashq)["machine-dies"]["load-offset"].removesuffix("s"))
    assert offset + window["from"] + (window["until"] - window["from"]) / 8 == pytest.approx(103, abs=2), "the middle of the faults' range"
    assert min(values(crashq, "none", "jobs.count")) > 150, "the window has the burst"


@pytest.mark.parametrize("consumer, longest", [({}, 60), ({"autoscale": {"min": 1, "max": 3}, "prefetch": 1}, 420)], ids=["fixed", "autoscaled"])
def test_only_an_autoscaler_needs_the_load_long_before_the_peak(crashq, consumer, longest):
    compare(crashq, system(CURVE, consumer), "process-dies", "--replication=passive")
    assert longest - 60 < rows(crashq)["process-dies"]["window"]["until"] < longest
    assert values(crashq, "none", "throughput.offered") == pytest.approx([5, 5], rel=0.2)


def test_the_rest_of_a_long_trace_does_not_count_as_load_in_the_window(crashq):
    deadlines = []
    for seconds in 400, 4000:
        crashq.write("trace.csv", "time_s\n" + "".join(f"{second}\n" for second in range(seconds)))
        scenario = system(producers={"web": {"queue": "q", "arrivals": "trace.csv"}}, consumer={"service": "exponential(700ms)", "prefetch": 1})
        compare(crashq, scenario, "process-dies", "--replication=passive")
        deadlines += values(crashq, "none", "outage.deadline")
    assert len(set(deadlines)) == 1 and deadlines[0] > 5, "an overload would leave it at 5 s"


def test_the_faults_hit_the_busiest_queue_whatever_the_order_of_the_producers(crashq):
    producers = {"log": {"queue": "audit", "rate": "1/s"}, "web": {"queue": "orders", "rate": "50/s"}}
    lost = []
    for order in ("log", "web"), ("web", "log"):
        scenario = system(queues={"audit": {}, "orders": {}}, producers={name: producers[name] for name in order},
                          consumers={"a": {"queue": "audit"}, "w": {"queue": "orders", "service": "15ms"}})
        compare(crashq, scenario, "producers-split", "--replication=passive-async,passive-sync")
        assert crashq.result("r")["generated"]["leader"] == "leader of orders"
        lost.append(sum(values(crashq, "producers-split", "messages.lost_total", variant="passive-async")) / 2)
    assert lost[0] == pytest.approx(lost[1], rel=0.2) and min(lost) > 100


def test_the_busiest_queue_can_be_a_later_stage(crashq):
    scenario = system(queues={"a": {}, "b": {}, "both": {}}, producers={name: {"queue": name, "rate": "5/s"} for name in "ab"},
                      consumers={"x": {"queue": "a", "publish-to": "both"}, "y": {"queue": "b", "publish-to": "both"}, "z": {"queue": "both"}})
    compare(crashq, scenario, "process-dies", "--replication=passive")
    assert crashq.result("r")["generated"]["leader"] == "leader of both"


def test_a_cell_whose_fault_met_no_job_is_not_tested(crashq):
    sets = {name: [{"at": at, "kill": "leader", "restart": "5s"}] for name, at in (("early", "10s"), ("late", "7m"))}
    compare(crashq, system(CURVE, duration="8m", expect={"lost": 0}, **{"fault-sets": sets}), "early,late", TWO, status=3)
    assert {name: [cell["tested"] for cell in row["cells"]] for name, row in rows(crashq).items()} == {"none": [True] * 2, "early": [False] * 2, "late": [True] * 2}
    assert "held" not in verdicts(crashq, "early").values() and set(verdicts(crashq, "late").values()) == {"held"}
    crashq("run", "r/scenario.yaml", "--only=quorum", "--set=faults=early", status=3)


# ---- the rows ----

@pytest.mark.parametrize("consumer", [{}, {"prefetch": 1}], ids=["unlimited-prefetch", "prefetch-1"])
def test_a_power_loss_of_all_nodes_exposes_a_missing_fsync(crashq, consumer):
    variants = {name: {"queues.q": {"replication": "quorum", "fsync": name}} for name in ("each", "never")}
    compare(crashq, system(consumer={"service": "50ms", **consumer}, variants=variants, expect={"lost": 0}), "standard", status=1)
    assert verdicts(crashq, "all-machines") == {"each": "held", "never": "violated"}


def test_only_a_scenario_with_zones_has_rows_for_a_zone(crashq):
    compare(crashq, system(), "standard", "--replication=quorum")
    plain = list(rows(crashq))
    scenario = system(cluster=QUICK | {"zones": 3}, queues={"idle": {}, "q": {}}, consumer={"count": 3})
    compare(crashq, scenario, "standard", "--replication=quorum")
    assert list(rows(crashq)) == plain + ["zone-dies", "zone-isolated"]
    for name in "zone-dies", "zone-isolated":
        assert "zone b" in stored_sets(crashq)[name]["faults"][0].values(), "the zone of the second queue's leader"
        assert min(values(crashq, name, "outage.publish.stopped")) > 1


def test_a_zone_row_that_is_named_says_that_it_needs_zones(crashq):
    assert "zones" in compare(crashq, system(), "zone-dies", TWO, status=2).stderr


# ---- the window ----

def test_a_row_has_one_window_for_all_variants(crashq):
    variants = {"short": {"duration": "5s"}, "long": {"duration": "10m", "warm-up": "3s", "consumers.w.service": "70ms"}}
    compare(crashq, system(queue={"replication": "passive"}, variants=variants), "machine-dies,disks-replaced")
    unit = int(crashq.result("r")["generated"]["time_unit"].removesuffix("s"))
    assert rows(crashq)["none"]["window"] == rows(crashq)["machine-dies"]["window"] == {"from": 3, "until": 3 + 4 * unit}
    for name, row in rows(crashq).items():
        assert set(values(crashq, name, "time.load")) == {row["window"]["until"]}
    assert 3 + 1.7 * unit < rows(crashq)["disks-replaced"]["preparation"]["until"] < rows(crashq)["disks-replaced"]["window"]["until"]


def test_a_set_can_state_its_window_and_the_command_line_can_lengthen_a_stored_one(crashq):
    sets = {"brief": {"duration": "2T", "faults": [{"at": "0.5T", "kill": "$leader", "restart": "0.1T"}]}}
    compare(crashq, system(**{"fault-sets": sets, "warm-up": "1s"}), "brief", "--replication=passive")
    assert rows(crashq)["brief"]["window"]["until"] == 1 + 2 * int(crashq.result("r")["generated"]["time_unit"].removesuffix("s"))
    explained = crashq("run", "r/scenario.yaml", "--only=passive-sync", "--set=faults=brief", "--set=duration=50s", "--explain").stdout
    assert yaml.safe_load(explained)["duration"] == "50s"


def test_a_set_from_another_file_does_not_lengthen_the_run(crashq):
    sets = {"zone-dies": [{"at": "uniform(10s..15s)", "power-off": "zone a", "restart": "40s"}]}
    cluster = {"nodes": 3, "zones": 3, "boot-time": "10s", "detector": {"timeout": "3s"}, "client-detector": {"timeout": "3s"}}
    scenario = system("30/s", {"count": 6}, duration="70s", cluster=cluster, expect={"on-time": "97% within 5s"})
    scenario["producers"]["web"]["zone"] = "b"
    compare(crashq, scenario, crashq.write("zone-faults.yml", {"fault-sets": sets}), "--replication=quorum", status=1)
    assert rows(crashq)["zone-dies"]["window"] == rows(crashq)["none"]["window"] == {"from": 0, "until": 70}
    assert verdicts(crashq, "zone-dies") == {"quorum": "violated"}


def test_a_failing_prepared_cell_is_explained_by_its_own_command(crashq):
    text = compare(crashq, system(consumer={"dedupe": {}}, expect={"lost": 0, "on-time": "99% within 5s"}), "disks-replaced", "--replication=active", status=1).stdout
    command = next(line for line in text.splitlines() if line.startswith("explain"))
    crashq(*shlex.split(command)[2:], "--runs=2", "--out=alone", status=1)
    assert [row["value"] for row in runs(crashq, "alone", measure="jobs.late")] == ["0", "0"]


# ---- laws on generated systems ----

def random_system(rng):
    timeout = f"{rng.randint(200, 1500)}ms"
    cluster = {"nodes": rng.randint(3, 5), "detector": {"timeout": timeout}, "client-detector": {"timeout": timeout}}
    scenario = {"name": "s", "duration": "20s", "warm-up": rng.choice(["0s", "500ms"]), "cluster": cluster, "queues": {}, "producers": {}, "consumers": {}}
    if rng.random() < 0.4:
        cluster["zones"] = 3
    if rng.random() < 0.5:
        scenario["expect"] = {"on-time": "95% within 3s"}
    for number in range(rng.randint(1, 2)):
        queue, workers, per_s = f"q{number}", rng.randint(1, 3), rng.randint(2, 6)
        curve = {"0s": "1/s", f"{rng.randint(5, 40)}s": f"{per_s}/s", "60s": "1/s"}
        scenario["queues"][queue] = {}
        scenario["producers"][f"p{number}"] = {"queue": queue, "rate": rng.choice([f"{per_s}/s", curve])}
        scenario["consumers"][f"c{number}"] = {"queue": queue, "count": workers, "prefetch": rng.choice([1, 5]),
                                               "service": f"{int(rng.uniform(1, 600) * workers / per_s)}ms"}
    return scenario


SEEDS = range(10 if os.environ.get("FULL_SIZE") else 1)


def random_designs(rng):
    return "--replication=" + ",".join(rng.sample(["active", "passive-async", "passive-sync", "quorum"], 2))


@pytest.mark.parametrize("seed", SEEDS)
def test_each_cell_equals_the_same_scenario_run_alone(crashq, seed):
    rng = random.Random(seed)
    compare(crashq, random_system(rng), "standard", random_designs(rng), status=ANY_VERDICT)
    stored = yaml.safe_load((crashq.directory / "r/scenario.yaml").read_text())
    sets, cells = stored.pop("fault-sets"), runs(crashq)
    del stored["vary"], stored["generated"]
    for point in crashq.result("r")["points"]:
        variant, name = point["variant"], point["values"]["faults"]
        own = sets[name] | stored["variants"][variant].get("generated", {}).get("own-targets", {}).get(name, {})
        own.pop("needs-detector", None)
        own["faults"] = own.pop("prepare", []) + own.get("faults", [])
        crashq("run", crashq.write("alone.yaml", stored | own), "--only", variant, "--runs=2", "--out=alone", "--force", status=ANY_VERDICT)
        cell = [row for row in cells if (row["variant"], row["faults"]) == (variant, name)]
        assert cell and [(row["measure"], row["value"]) for row in runs(crashq, "alone")] == [(row["measure"], row["value"]) for row in cell]
        assert crashq.result("alone")["verdict"] == point["verdict"]


@pytest.mark.parametrize("seed", SEEDS)
def test_no_standard_cell_depends_on_the_duration(crashq, seed):
    rng = random.Random(1000 + seed)
    scenario, designs = random_system(rng), random_designs(rng)
    for duration in "1s", "15m":
        compare(crashq, scenario | {"duration": duration}, "standard", designs, status=ANY_VERDICT, out=duration)
    assert runs(crashq, "1s") == runs(crashq, "15m") and rows(crashq, "1s") == rows(crashq, "15m")


@pytest.mark.parametrize("seed", SEEDS)
def test_no_cell_depends_on_the_file_that_defines_its_set(crashq, seed):
    rng = random.Random(2000 + seed)
    scenario, designs = random_system(rng), random_designs(rng)
    standard = yaml.safe_load(crashq("example", "standard-faults").stdout)["fault-sets"]
    names = rng.sample([name for name in standard if "zone" not in name], 3)
    plain = {"plain": [{"at": "3s", "kill": "n1", "restart": "2s"}], "strict": {"faults": [{"at": "3s", "pause": "n2", "for": "2s"}], "expect": {"lost": 5}}}
    sets, selection = {name: standard[name] for name in names} | plain, ",".join(names + list(plain))
    options = designs, "--set=expect.lost=0"
    compare(crashq, scenario | {"fault-sets": sets}, selection, *options, status=ANY_VERDICT, out="own")
    compare(crashq, scenario, crashq.write("sets.yml", {"fault-sets": sets}), *options, status=ANY_VERDICT, out="other")
    compare(crashq, scenario | {"fault-sets": plain}, selection, *options, status=ANY_VERDICT, out="built-in")
    assert runs(crashq, "own") == runs(crashq, "other") == runs(crashq, "built-in")
    assert crashq.result("own")["points"] == crashq.result("other")["points"] == crashq.result("built-in")["points"]
    assert rows(crashq, "own")["plain"]["window"]["until"] == 20
