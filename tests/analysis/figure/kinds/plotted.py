"""Reads what `crashq plot --data` wrote."""
import csv
import html
import re


class Plot:
    """`caption`, the `words` in the picture, the `rows` of the CSV file, and the gnuplot `script`."""

    def __init__(self, crashq, *arguments):
        done = crashq("plot", *arguments, "-o", "f.svg", "--data")
        assert done.stderr == ""
        self.caption = re.search("caption  (.*)", done.stdout)[1]
        texts = re.findall(r"(?s)<text.*?</text>", (crashq.directory / "f.svg").read_text())
        self.words = " ".join(html.unescape(re.sub("<[^>]*>", " ", " ".join(texts))).split())
        self.rows = list(csv.DictReader((crashq.directory / "f.csv").open()))
        self.script = (crashq.directory / "f.gp").read_text()

    def block(self, name):
        """The numbers of a data block of the script, by data set and line."""
        text = re.search(rf"(?s)\${name} << END_OF_DATA\n(.*?)END_OF_DATA", self.script)[1]
        return [[[float(word) for word in line.split()] for line in part.splitlines()] for part in text.split("\n\n\n") if part]

    def titles(self):
        return re.findall(r'caption\[\d+\] = "(.*)"', self.script)


def stored(crashq, measure, folder="out/latest"):
    """The values in runs.csv, by variant and seed."""
    rows = csv.DictReader((crashq.directory / folder / "runs.csv").open())
    return {(row["variant"], int(row["seed"])): float(row["value"]) for row in rows if row["measure"] == measure and row["value"]}
