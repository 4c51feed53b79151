"""Reads the causes and fixes of the scenarios in cases/, and of the shipped ones."""
import pathlib

CASES = pathlib.Path(__file__).parent / "cases"
SHIPPED = pathlib.Path(__file__).parents[4] / "scenarios"
NO_SEARCH = ["--rerun-budget", 5]  # enough for the causes of these cases, but not for a fix


def settings_of(plan):
    return {change["key"]: change["to"] for change in plan["changes"]}


def arguments_of(plan):
    return [f"--set={key}={value}" for key, value in settings_of(plan).items()]
