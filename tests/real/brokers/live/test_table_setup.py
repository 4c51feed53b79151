"""What a table of failures on a real broker chooses before its runs. The server only prints its version, so no run finishes."""
# Requires: namespaces nftables gnuplot
import pathlib

import pytest

SMALL = (pathlib.Path(__file__).parent / "small.yaml").read_text()
NO_BOOT = 4


def table(crashq, *options: str, scenario: str = SMALL, version: str = "2.15.3", status: int = NO_BOOT):
    (crashq.directory / "fake").mkdir(exist_ok=True)
    server = crashq.directory / crashq.write("fake/nats-server", f"#!/bin/sh\necho nats-server: v{version}\n")
    server.chmod(0o755)
    return crashq("compare", crashq.write("s.yaml", scenario), "--broker=nats", "--broker-dir=fake", "--runs=2", "--out=r", *options,
                  status=status)


def cells(result: dict) -> dict:
    matrix = result["matrix"]
    return {(variant, row["name"]): cell for row in matrix["fault_sets"] for variant, cell in zip(matrix["variants"], row["cells"])}


def test_the_standard_table_has_the_designs_of_nats_and_no_cell_passes_without_a_run(crashq) -> None:
    done = table(crashq, "--replication=all", "--faults=standard", "--set=expect.lost=0")
    result = crashq.result("r")
    assert result["matrix"]["variants"] == ["quorum"] and len(cells(result)) == 12
    assert all(not cell["tested"] and cell["verdict"] == "vacuous" and "agrees" not in cell["prediction"] for cell in cells(result).values())
    assert result["matrix"]["agreement"] == {"compared": 0, "agreeing": 0, "share": None}
    assert done.stdout.count("  not tested") == 12
    assert done.stderr.index("of CPU time") < done.stderr.index("has no result")


@pytest.mark.parametrize("written, version, used", [("", "2.9.10", "nats-2.9"), ("kafka", "2.15.3", "nats-jetstream")])
def test_the_table_has_the_profile_of_the_installed_version(crashq, written: str, version: str, used: str) -> None:
    done = table(crashq, "--replication=all", "--faults=process-dies", scenario=SMALL + (written and f"profile: {written}"), version=version)
    assert f"profile: {used}\n" in (crashq.directory / "r/scenario.yaml").read_text()
    assert crashq.result("r")["matrix"]["variants"] == ["quorum"]
    assert (f"replaces '{written}'" in done.stderr) == bool(written)


def test_a_design_or_fault_that_the_broker_lacks_stops_no_other_cell(crashq) -> None:
    table(crashq, "--replication=passive-sync,quorum", "--faults=process-dies,slow",
          scenario=SMALL + "fault-sets: {slow: [{at: 1s, slow-cpu: n1, factor: 2, for: 5s}]}")
    found = cells(crashq.result("r"))
    assert [name for name, cell in found.items() if "point" in cell] == [("quorum", "none"), ("quorum", "process-dies")]
    assert "no passive replication" in found["passive-sync", "none"]["untested"]
    assert "only consumers can be slowed" in found["quorum", "slow"]["untested"]


def test_a_table_needs_no_second_design(crashq) -> None:
    table(crashq, "--faults=process-dies")
    assert len(cells(crashq.result("r"))) == 2


def test_the_plot_names_the_broker_and_shows_the_predictions(crashq) -> None:
    table(crashq, "--faults=machine-dies")
    for kind in "waits", "matrix":
        crashq("plot", "r", "--kind", kind, "-o", "table.svg")
        plot = (crashq.directory / "table.svg").read_text()
        assert "NATS 2.15.3" in plot and "shortened" in plot and "One failure" not in plot
    assert plot.count("simulated<") == 2


def test_nothing_starts_if_no_failure_can_run(crashq) -> None:
    assert "no passive replication" in table(crashq, "--replication=passive-sync", "--faults=process-dies", status=2).stderr


def test_the_output_says_how_to_get_the_full_length(crashq) -> None:
    options = "--replication=all", "--faults=machine-dies", "--set=cluster.client-detector.timeout=10s"
    crashq("compare", crashq.write("s.yaml", SMALL), *options, "--set=profile=nats", "--runs=2", "--out=simulated")
    full = crashq.result("simulated")["generated"]["time_unit"]
    assert f"--set broker.fault-length={full}" in table(crashq, *options).stdout
    assert [crashq.result("r")["generated"][key] for key in ("time_unit", "time_unit_full")] == ["20s", full]
    assert "shortened" not in table(crashq, *options, "--force", f"--set=broker.fault-length={full}").stdout
    assert crashq.result("r")["generated"]["time_unit"] == full


def test_the_prediction_is_the_simulation_of_the_stored_scenario(crashq) -> None:
    table(crashq, "--replication=all", "--faults=process-dies")
    assert crashq("report", "r", "--as=html").stdout.count("simulated</th>") == 2
    crashq("compare", "r/scenario.yaml", "--broker=none", "--runs=20", "--out=simulated")
    simulated = cells(crashq.result("simulated"))
    for name, cell in cells(crashq.result("r")).items():
        assert cell["prediction"]["availability"]["estimate"] == simulated[name]["availability"]["estimate"]


@pytest.mark.parametrize("length", ["0s", "long", "[1m]"])
def test_a_fault_length_must_be_a_duration(crashq, length: str) -> None:
    assert "fault-length" in table(crashq, "--faults=standard", f"--set=broker.fault-length={length}", status=2).stderr
