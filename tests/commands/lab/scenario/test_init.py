"""`crashq init` writes a scenario that runs, also with each of its commented lines."""
# Requires: jsonschema
import os
import pathlib
import re
import shlex
import subprocess

import pytest
import yaml

PROFILES = ["rabbitmq-3.10", "rabbitmq-3.13", "rabbitmq-4.2", "rabbitmq-4.3", "nats-2.9", "nats-jetstream", "kafka", "kafka-4", "lavinmq"]
COMMENTED = re.compile(r" *#(- |[\w.-]+: )")
CHANGES = [("publish with 'exchange: events'", r"(?m)^    queue: orders", "    exchange: events"),  # comments that ask for another edit
           ("without '-sync'", "replication: passive-sync", "replication: passive")]


def enabled(lines, number):
    """Removes the '#' before a line, and before those that its comment says it needs."""
    lines = lines[:number] + [lines[number].replace("#", "", 1)] + lines[number + 1:]
    for advice, old, new in CHANGES:
        if advice in lines[number]:
            lines = re.sub(old, new, "\n".join(lines), count=1).split("\n")
    needs = re.search(r"# needs ('[\w-]+'( and '[\w-]+')?)", lines[number])
    for key in re.findall(r"'(.*?)'", needs.group(1)) if needs else []:
        needed, = [index for index, line in enumerate(lines) if re.match(f" *#?{key}:", line)]
        lines = enabled(lines, needed) if COMMENTED.match(lines[needed]) else lines
    return lines


def each_line_enabled(crashq, *options):
    lines = crashq("init", "-", *options).stdout.split("\n")
    return {line: crashq.write(f"line-{number + 1}.yaml", "\n".join(enabled(lines, number)))
            for number, line in enumerate(lines) if COMMENTED.match(line)}


def test_the_file_passes_with_the_command_that_init_prints(crashq):
    command = re.search(r"crashq (run .*)", crashq("init").stdout).group(1)
    assert crashq(*shlex.split(command)).stderr == ""
    assert crashq.result()["verdict"] == "held"
    assert len((crashq.directory / "scenario.yaml").read_text().splitlines()) <= 90


def test_the_commands_of_the_quick_start_work(crashq):
    start = (pathlib.Path(__file__).parents[4] / "README.md").read_text().split("\n## ")[1]
    commands = re.findall(r"^\./crashq (.*)", start, re.M)
    assert commands[0].startswith("init")
    for command in commands:
        crashq(*shlex.split(command, comments=True))


def test_each_commented_line_runs_and_changes_the_scenario(crashq):
    files = each_line_enabled(crashq)
    assert len(files) > 50
    settings = {crashq("run", crashq.write("s.yaml", crashq("init", "-").stdout), "--explain").stdout.split("\nseed:")[1]}
    for line, file in files.items():
        crashq("compare" if "#vary" in line else "run", file, "--quiet", "--set", "producers.web.rate=2/s", status=(0, 1, 3))
        settings.add(crashq("run", file, "--explain").stdout.split("\nseed:")[1])
    assert len(settings) == len(files)  # and the file itself; 'dependencies' and 'calls' need each other


def test_all_profiles_are_tested(crashq):
    assert re.findall(r"^  (\S+) .*designs", crashq("list", "profiles").stdout, re.M) == PROFILES


@pytest.mark.parametrize("profile", PROFILES if os.environ.get("FULL_SIZE") == "1" else ["rabbitmq-4.3", "nats-jetstream", "kafka-4"])
def test_a_profile_keeps_its_own_defaults_and_runs(crashq, profile):
    crashq("init", "--profile", profile)
    scenario = yaml.safe_load((crashq.directory / "scenario.yaml").read_text())
    assert scenario["profile"] == profile and scenario["cluster"] == {"nodes": 3}
    assert scenario["queues"]["orders"]["replication"] == ("quorum" if profile[0] in "rn" else "passive-sync")
    # JetStream confirms before it flushes, so one run with a power loss cannot show that nothing is lost.
    output = crashq("run", "scenario.yaml", "--quiet", status=3 if profile.startswith("nats") else 0).stdout
    assert ("the settings of queue orders allow a loss" in output) == profile.startswith("nats")
    files = each_line_enabled(crashq, "--profile", profile)
    fitting = [file for line, file in files.items() if profile.startswith("kafka") or "only if passive" not in line]
    errors = crashq("validate", "--quiet", *fitting, status=(0, 2)).stderr.splitlines()
    assert [line for line in errors if not re.search(": note: |(the log 'orders'|a log) cannot|different nodes can lead", line)] == []


@pytest.mark.parametrize("name", ["activemq", "kafka\nduration: 1s", ""])
def test_an_unknown_profile_writes_nothing(crashq, name):
    assert "rabbitmq-4.3" in crashq("init", "--profile", name, status=2).stderr
    assert list(crashq.directory.iterdir()) == []


def test_no_file_is_overwritten(crashq):
    crashq.write("mine.yaml", "mine")
    crashq.write("scenario.schema.json", "mine")
    (crashq.directory / "link.yaml").symlink_to("nowhere")
    for name in "mine.yaml", "link.yaml":
        assert "exists" in crashq("init", name, status=2).stderr
    assert "crashq describe schema" in crashq("init", "second.yaml").stdout
    assert [(crashq.directory / name).read_text() for name in ("mine.yaml", "scenario.schema.json")] == ["mine", "mine"]
    assert not (crashq.directory / "nowhere").exists()


def test_a_missing_folder_is_an_io_error(crashq):
    assert "missing/s.yaml" in crashq("init", "missing/s.yaml", status=4).stderr


def test_the_first_line_names_a_schema_that_accepts_each_line_and_rejects_a_typo(crashq):
    (crashq.directory / "a b").mkdir()
    crashq("init", "a b/s.yaml")
    text = (crashq.directory / "a b/s.yaml").read_text()
    schema = pathlib.Path("a b", re.match(r"# yaml-language-server: \$schema=(\S+)\n", text).group(1))

    def accepts(*texts):
        files = [crashq.write(f"{number}.json", yaml.safe_load(text)) for number, text in enumerate(texts)]
        return subprocess.run(["jsonschema", *(f"-i{file}" for file in files), schema], cwd=crashq.directory).returncode == 0

    assert accepts(text, *((crashq.directory / file).read_text() for file in each_line_enabled(crashq).values()))
    assert not accepts(text.replace("service:", "servise:"))
