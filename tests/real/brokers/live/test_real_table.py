"""The standard table of failures on a real NATS server, which real_table installs in BROKER_DIR."""
import os
import pathlib

SMALL = pathlib.Path(__file__).parent / "small.yaml"


def test_a_file_without_a_profile_gets_its_table_with_predictions(crashq) -> None:
    output = crashq("compare", SMALL, "--replication=all", "--faults=standard", "--broker=nats", "--broker-dir", os.environ["BROKER_DIR"],
                    "--runs=2", "--out=r").stdout
    matrix = crashq.result("r")["matrix"]
    cells = {row["name"]: row["cells"][0] for row in matrix["fault_sets"]}
    assert matrix["variants"] == ["quorum"] and len(cells) == matrix["agreement"]["compared"] == 12
    assert matrix["agreement"]["agreeing"] == sum(cell["prediction"]["agrees"] for cell in cells.values())
    assert cells["none"]["prediction"]["agrees"] and cells["machine-dies"]["availability"]["hits"] == 2
    rows = next(part for part in output.split("\n\n") if "\nno failure " in part).splitlines()
    assert sum(row.startswith("  simulated") for row in rows) == 12
    assert set(rows) <= set(crashq("report", "r").stdout.splitlines())
