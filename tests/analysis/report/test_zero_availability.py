"""A comparison is reported and plotted even if its availability is 0 % or unknown."""
# Requires: gnuplot
import re

PAUSE = [{"at": "0s", "pause": "n1", "for": "700ms"}]


def compare(crashq, **variants):
    """The run is too short for an outage of a second, which the summary would report instead of the availability."""
    scenario = {"duration": "600ms", "warm-up": "200ms", "cluster": {"nodes": 1}, "queues": {"jobs": {}}, "variants": variants,
                "producers": {"p": {"queue": "jobs", "rate": "50/s"}}, "consumers": {"c": {"queue": "jobs"}}}
    return crashq("compare", crashq.write("s.yaml", scenario), "--runs=3", "--out=result").stdout


def availabilities(crashq):
    return [variant["scorecard"]["publish_availability"]["value"] for variant in crashq.result("result")["variants"]]


def report_and_plot(crashq):
    crashq("plot", "result", "-o", "plot.svg")
    return crashq("report", "result", "--as=text").stdout


def test_all_variants_can_have_zero_availability(crashq):
    printed = compare(crashq, first={"faults": PAUSE}, second={"faults": PAUSE, "consumers": {"c": {"prefetch": 5}}})
    assert availabilities(crashq) == [0, 0]
    for text in printed, report_and_plot(crashq):
        assert "Both first and second had a publishing availability of 0 %" in text


def test_the_only_variant_with_zero_availability_is_named(crashq):
    printed = compare(crashq, healthy={}, paused={"faults": PAUSE})
    assert availabilities(crashq) == [1, 0]
    for text in printed, report_and_plot(crashq):
        assert re.search(r"[Pp]aused had a \w+ availability of 0 %", text)


def test_an_unknown_availability_is_not_reported_as_low(crashq):
    compare(crashq, first={}, second={"consumers": {"c": {"prefetch": 5}}})
    result = crashq.result("result")
    for variant in result["variants"]:
        variant["scorecard"]["publish_availability"]["bounds"] = {"at_least": 0, "at_most": 1}
    crashq.write("result/result.json", result)
    text = report_and_plot(crashq)
    assert re.search(r"availability, publishing +unknown +unknown", text)
    assert "publishing availability of" not in text
