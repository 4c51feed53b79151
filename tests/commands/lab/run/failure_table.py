"""Runs a table of failures and reads its output, for the tests in this folder."""
import collections
import csv
import fcntl
import html
import io
import os
import pathlib
import pty
import re
import signal
import struct
import subprocess
import termios
import xml.etree.ElementTree as xml

TOP = pathlib.Path(__file__).parents[4]
SHOP = TOP / "scenarios/start-here/shop.yaml"
ANY_VERDICT = 0, 1, 3
NORMAL, UNDER_1S, UNDER_10S, UNDER_1MIN, LONGER, HARM, UNSURE, PASS, FAIL = range(9)  # enum matrix_shade
Cell = collections.namedtuple("Cell", "words remark shade")


def heartbeats(timeout="1s", nodes=3):
    return {"nodes": nodes, "detector": {"timeout": timeout}, "client-detector": {"timeout": timeout}}


def system(rate="5/s", worker=None, queue=None, producer=None, **more):
    return {"duration": "40s", "cluster": heartbeats(), "queues": {"q": queue or {}}, "producers": {"web": {"queue": "q", "rate": rate, **(producer or {})}},
            "consumers": {"w": {"queue": "q", **(worker or {})}}, **more}


def compare(crashq, scenario, designs, faults, *options, runs=2, status=0):
    """Writes the result r, and returns the output. Without designs, the columns are the scenario's variants."""
    file = scenario if isinstance(scenario, pathlib.Path) else crashq.write("s.yaml", scenario)
    chosen = [f"--{name}={value}" for name, value in (("replication", designs), ("faults", faults), ("runs", runs)) if value is not None]
    return crashq("compare", file, *chosen, "--out=r", "--force", *options, status=status).stdout


def cells(crashq, folder="r"):
    """The cells of result.json, by variant and fault set."""
    matrix = crashq.result(folder)["matrix"]
    return {(variant, row["name"]): cell for row in matrix["fault_sets"] for variant, cell in zip(matrix["variants"], row["cells"])}


def means(crashq, name, measure="wait"):
    """One row, by variant."""
    return {variant: cell[measure]["estimate"]["value"] for (variant, row), cell in cells(crashq).items() if row == name}


def plain(markup):
    return html.unescape(re.sub("<[^>]*>", "", markup)).replace("\N{NO-BREAK SPACE}", " ")


def shown(crashq, folder="r"):
    """The cells of the page, by variant and fault set."""
    page = crashq("report", folder, "--as=html").stdout
    found = re.findall(r'<td class="n tone-(\d)"><button[^>]*>(.*?)(?: <small>(.*?)</small>)?</button>', page)
    return {name: Cell(plain(words), plain(remark), int(shade)) for name, (shade, words, remark) in zip(cells(crashq, folder), found, strict=True)}


def markdown_rows(crashq, folder="r"):
    lines = crashq("report", folder, "--as=markdown").stdout.replace("\\", "").splitlines()
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines if line.startswith("|")]


def overview(crashq, row, folder="r"):
    """The cells of the row of the first table that has this name."""
    [found] = [line[2:] for line in markdown_rows(crashq, folder) if line[1] == row]
    return found


def reason(crashq, name):
    [found] = [line[-1] for line in markdown_rows(crashq) if line[0].endswith(f"({name})")]
    return found


def decision(text):
    """The sentences between the title and the tables."""
    return text.split("\n\n")[1].splitlines()


def svg_text(crashq, *options, folder="r"):
    """Also writes p.csv."""
    crashq("plot", folder, "-o", "p.svg", "--data", *options)
    return " ".join(" ".join(xml.parse(crashq.directory / "p.svg").getroot().itertext()).split())


def csv_rows(text):
    return list(csv.DictReader(io.StringIO(text)))


def on_terminal(crashq, words, rows=50, columns=120, interrupts=False):
    """Returns the exit status and the output."""
    master, terminal = pty.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", rows, columns, 0, 0))
    environment = {name: value for name, value in os.environ.items() if name != "COLUMNS"} | {"NO_COLOR": "1", "TERM": "xterm"}
    process = subprocess.Popen([os.environ["CRASHQ"], *words, "--jobs=1"], cwd=crashq.directory, stdout=terminal, stderr=terminal, env=environment)
    os.close(terminal)
    output = b""
    try:
        while chunk := os.read(master, 65536):
            output += chunk
            if interrupts and b"PROVISIONAL" in output:
                process.send_signal(signal.SIGINT)
                interrupts = False
    except OSError:  # Linux ends the output of a terminal this way
        pass
    os.close(master)
    return process.wait(), output.decode().replace("\r\n", "\n")
