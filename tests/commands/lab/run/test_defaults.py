"""compare without --runs or with several files, and plot without -o."""
# Requires: gnuplot
import csv
import random

import pytest

KILL = [{"at": "1s", "kill": "n1", "restart": "500ms"}]


def scenario(queue="orders", settings=None, rate="20/s", **more):
    return {"duration": "2s", "cluster": {"nodes": 3}, "queues": {queue: settings or {"replication": "passive"}},
            "producers": {"web": {"queue": queue, "rate": rate}}, "consumers": {"worker": {"queue": queue}}, **more}


def random_scenario(rng):
    """Each section may be missing, so that a file that inherited it from another file would run differently."""
    optional = {"faults": KILL, "network": {"latency": rng.choice(["1ms", "20ms"])}, "warm-up": "500ms", "drain": {"heal": "none"}}
    settings = rng.choice([{"replication": "passive", "confirm-after": "primary"}, {"replication": "quorum"}, {"fsync": "each"}])
    more = {key: value for key, value in optional.items() if rng.random() < 0.5}
    return scenario(rng.choice(["orders", "mail"]), settings, rng.choice(["2/s", "20/s", "200/s"]), **more)


def measures(crashq, variant=None):
    """Each measure of each run."""
    with open(crashq.directory / "out/latest/runs.csv", newline="") as file:
        rows = {(row["seed"], row["measure"]): row["value"] for row in csv.DictReader(file) if variant in (None, row["variant"])}
    assert ("2", "time.events") in rows
    return rows


def names(crashq):
    return [variant["name"] for variant in crashq.result()["variants"]]


def test_compare_picks_a_number_of_runs_and_prints_it(crashq):
    done = crashq("compare", crashq.write("a.yaml", scenario(variants={"x": {}, "y": {"network.latency": "5ms"}})))
    assert crashq.result()["runs"] == 10
    assert "10 runs of each variant" in done.stdout


@pytest.mark.parametrize("seed", range(6))
def test_each_file_runs_as_it_does_alone(crashq, seed):
    rng = random.Random(seed)
    files = [crashq.write(name + ".yaml", random_scenario(rng)) for name in "abc"]
    change = ["--set", "consumers.worker.prefetch=1"] if seed % 2 else []
    crashq("compare", *files, "--runs", 2, *change, status=(0, 3))
    together = {name: measures(crashq, name) for name in "abc"}
    stored = (crashq.directory / "out/latest").resolve() / "scenario.yaml"
    for name in "abc":
        crashq("run", name + ".yaml", "--runs", 2, *change, status=(0, 3))
        assert measures(crashq) == together[name]
        crashq("run", stored, "--only", name, "--runs", 2, status=(0, 3))
        assert measures(crashq) == together[name]


def test_a_change_reaches_a_stored_file(crashq):
    crashq("compare", crashq.write("a.yaml", scenario()), crashq.write("b.yaml", scenario("mail")), "--runs", 2, "--out", "both")
    for change in ["network.latency=7ms", "queues.mail.fsync=each"]:
        crashq("run", "both/scenario.yaml", "--only", "b", "--set", change, "--runs", 2)
        stored = measures(crashq)
        crashq("run", "b.yaml", "--set", change, "--runs", 2)
        assert measures(crashq) == stored


@pytest.mark.parametrize("other, load, faults", [
    (scenario(settings={"replication": "quorum"}), False, False),
    (scenario("mail"), False, False),
    (scenario(rate="30/s"), True, False),
    (scenario(duration="3s"), True, False),
    (scenario(faults=KILL), False, True),
])
def test_it_says_if_the_load_or_the_faults_differ(crashq, other, load, faults):
    done = crashq("compare", crashq.write("a.yaml", scenario()), crashq.write("b.yaml", other), "--runs", 2)
    assert crashq.result()["files"] == {"load_differs": load, "faults_differ": faults}
    assert ("These files differ in their" in done.stdout) == (load or faults)


def test_standard_faults_replace_the_faults_and_the_duration_of_each_file(crashq):
    crashq.write("a.yaml", scenario(rate="2/s", faults=KILL))
    crashq.write("b.yaml", scenario(rate="2/s", settings={"replication": "quorum"}, duration="1s"))
    crashq("compare", "a.yaml", "b.yaml", "--faults", "process-dies", "--runs", 2)
    assert crashq.result()["files"] == {"load_differs": False, "faults_differ": False}
    assert len(crashq.result()["points"]) == 4


def test_files_of_one_name_read_the_data_in_their_own_directories(crashq):
    for directory, count in [("old", 3), ("new", 7)]:
        (crashq.directory / directory).mkdir()
        crashq.write(directory + "/times.txt", "time_s\n" + "".join(f"0.{i + 1}\n" for i in range(count)))
        crashq.write(directory + "/01 shop.yaml", scenario(producers={"web": {"queue": "orders", "arrivals": "times.txt"}}))
    crashq("compare", "old/01 shop.yaml", "new/01 shop.yaml", "--runs", 2)
    assert [measures(crashq, name)["1", "messages.attempted"] for name in ["old-01-shop", "new-01-shop"]] == ["3", "7"]
    assert crashq.result()["files"]["load_differs"]
    (crashq.directory / "new/times.txt").unlink()
    crashq("replay", "out/latest/new-01-shop")


def test_the_variants_of_a_file_are_compared_too(crashq):
    crashq.write("a.yaml", scenario(variants={"near": {}, "far": {"network.latency": "5ms"}}))
    crashq("compare", "a.yaml", crashq.write("b.yaml", scenario()), "--runs", 2)
    assert names(crashq) == ["a-near", "a-far", "b"]


def test_each_file_reports_its_own_errors(crashq):
    done = crashq("compare", crashq.write("a.yaml", scenario(duration="x")), crashq.write("b.yaml", scenario(rate="y")), status=2)
    assert "a.yaml:2:" in done.stderr and "b.yaml:" in done.stderr


def test_plot_without_a_file_never_replaces_one(crashq):
    crashq("run", crashq.write("a.yaml", scenario(name="../my shop")))
    crashq.write("my-shop-timeline.svg", "mine")
    crashq.write("my-shop-timeline-2.csv", "mine too")
    assert "my-shop-timeline-3.svg" in crashq("plot", "out/latest", "--data").stdout
    assert (crashq.directory / "my-shop-timeline.svg").read_text() == "mine"
    assert (crashq.directory / "my-shop-timeline-2.csv").read_text() == "mine too"
    assert "<svg" in (crashq.directory / "my-shop-timeline-3.svg").read_text()
