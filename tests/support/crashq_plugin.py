"""The pytest plugin for tests of the command line. `pytest_cases` in cli.bash loads it, and sets CRASHQ to the program under test."""
import json
import os
import pathlib
import subprocess

import pytest


def sized(small, full):
    """The second value with FULL_SIZE=1, as in the nightly tier, and otherwise the first."""
    return full if os.environ.get("FULL_SIZE") else small


class Crashq:
    """Runs crashq in an empty directory of its own."""

    def __init__(self, directory):
        self.directory = directory

    def write(self, name, content):
        """Creates a file, and returns its name. Anything but text is written as JSON, which is also valid in a scenario."""
        (self.directory / name).write_text(content if isinstance(content, str) else json.dumps(content, indent=1))
        return name

    def __call__(self, *arguments, status=0):
        """Returns the finished process, with `stdout` and `stderr` as text. `status` is the expected exit code, or a tuple of them."""
        command = [os.environ["CRASHQ"], *map(str, arguments)]
        done = subprocess.run(command, cwd=self.directory, capture_output=True, text=True)
        if done.returncode not in (status if isinstance(status, tuple) else (status,)):
            pytest.fail(f"{' '.join(command)} exited with {done.returncode}, not {status}:\n{done.stdout}{done.stderr}", pytrace=False)
        return done

    def result(self, folder="out/latest"):
        """The result.json of the last command that wrote one."""
        return json.loads((self.directory / folder / "result.json").read_text())


def pytest_configure(config):
    config.addinivalue_line("markers", "explains: crashq searches for causes and fixes, which cli.bash has turned off")
    config.addinivalue_line("markers", "full_size: the case runs only with FULL_SIZE=1")


def pytest_collection_modifyitems(items):
    items[:] = sized([item for item in items if not item.get_closest_marker("full_size")], items)


@pytest.fixture(autouse=True)
def reruns(request, monkeypatch):
    if request.node.get_closest_marker("explains"):
        monkeypatch.delenv("CRASHQ_NO_RERUNS", raising=False)


@pytest.fixture
def crashq(tmp_path):
    return Crashq(tmp_path)


@pytest.fixture(scope="session")
def releases():
    """The folder with the unpacked archive of each release. Tests must not change it."""
    unpack = pathlib.Path(__file__).parents[1] / "releases/unpack"
    return pathlib.Path(subprocess.run([unpack], check=True, stdout=subprocess.PIPE, text=True).stdout.strip())


def pytest_terminal_summary(terminalreporter):
    """Lists the passed cases as cmocka does, so that tests/run counts them. After a failure, they would only hide its report."""
    if "failed" not in terminalreporter.stats and "error" not in terminalreporter.stats:
        for report in terminalreporter.stats.get("passed", []):
            terminalreporter.write_line(f"[       OK ] {report.nodeid}")
