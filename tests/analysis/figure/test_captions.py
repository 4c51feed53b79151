"""A caption has at most three sentences, and neither the picture nor the report repeats them."""
# Requires: gnuplot
import base64
import csv
import html
import pathlib
import re

TOP = pathlib.Path(__file__).parents[3]


def sentences(text):
    return re.split(r"(?<=\.) (?=[A-Z])", text.strip())


def words(svg):
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", " ".join(re.findall(r"(?s)<text.*?</text>", svg)))).split())


def plot(crashq, *options):
    """Returns the caption, the words in the picture, and the rows of the table."""
    printed = crashq("plot", "out/latest", "-o", "f.svg", "--data", *options).stdout
    table = list(csv.DictReader((crashq.directory / "f.csv").open()))
    return re.search("caption  (.*)", printed)[1], words((crashq.directory / "f.svg").read_text()), table


def assert_said_once(caption, picture):
    assert 1 <= len(sentences(caption)) <= 3 and caption[0].isupper()
    assert not [sentence for sentence in sentences(caption) if sentence in picture]


def test_the_demo_says_each_thing_once(crashq):
    crashq("check", TOP / "scenarios/check/no-fsync.yaml", "--jobs", 1, "--out", "check")
    crashq("compare", TOP / "scenarios/start-here/machine-dies.yaml", "--runs", 6, "--jobs", 1)
    for kind in "tradeoff", "compare", "seeds", "failover", "availability", "latency", "cdf", "timeline", "jobs":
        assert_said_once(*plot(crashq, "--kind", kind)[:2])
    page = crashq("report", "out/latest", "check", "--as", "html").stdout
    assert "<h1>a machine dies, and 1 more result</h1>" in page and "About this scenario" in page
    figures = re.findall(r'<figure><picture><img src="[^,]*,([^"]*)".*\n<figcaption><b>.*?</b> (.*)</figcaption>', page)
    assert len(figures) == 5
    summary = crashq("report", "out/latest").stdout.split("\n\n")[1].splitlines()
    findings = [sentences(html.unescape(caption))[0] for _, caption in figures]
    assert len({*summary, *findings}) == len(summary) + len(findings)
    for svg, caption in figures:
        assert_said_once(html.unescape(caption), words(base64.b64decode(svg).decode()))
