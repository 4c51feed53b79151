"""Tunes generated scenarios, and tests what each sentence of the summary claims against ordinary runs with the same settings and seeds."""
import collections
import csv
import functools
import itertools
import re
import statistics

import pytest
from generated_searches import GOALS, to_tune
from sentences import assert_rounded, assert_sentences_are_true, vary_options

pytestmark = pytest.mark.explains

RUNS = 6
OF_PUBLISHING = {"max-outage": "outage.publish.longest", "availability": "availability.publish.uptime"}
NOUNS = {"the publishing outage": "outage.publish.longest", "publishing availability": "availability.publish.uptime",
         "the longest outage": "outage.overall.longest", "availability": "availability.overall.uptime",
         "median confirm latency": "latency.confirm.p50", "the number of duplicates": "messages.duplicated"}
AMOUNT = r"(?P<{0}>(?:at (?:least|most) )?[0-9.]+(?: ± [0-9.]+)?(?: (?:µs|ms|s|%))?(?: \([^)]*\))?)"
DRAWBACKS = {"lost": "messages.lost_total", "duplicated": "messages.duplicated", "failed to publish": "messages.failed",
             "had consumers drop": "messages.dropped", "left": "messages.pending", "stopped publishing": "outage.publish.longest",
             "stopped delivering": "outage.processing", "had a delivery outage": "outage.processing",
             "had a publishing outage": "outage.publish.longest", "had a delivery availability": "availability.delivery.uptime",
             "had a publishing availability": "availability.publish.uptime",
             "had a median confirm latency": "latency.confirm.p50", "sent": "cost.frames_per_message"}


class Runs:
    def __init__(self, crashq, seed, runs, values):
        self.status = crashq("run", "s.yaml", "--seed", seed, "--runs", runs, "--jobs", 1, "--out", "run", "--force",
                             *(f"--set={key}={value}" for key, value in values.items()), status=(0, 1, 3)).returncode
        self.values = collections.defaultdict(list)
        for row in csv.DictReader((crashq.directory / "run/runs.csv").read_text().splitlines()):
            if row["value"]:
                self.values[row["measure"]].append(float(row["value"]))

    def centre(self, measure, first=RUNS):
        return (statistics.median if measure.endswith(".p50") else statistics.mean)(self.values[measure][:first])


class Tuning:
    def __init__(self, crashq, rng):
        self.crashq, self.used, self.searched = crashq, set(), {}
        self.scenario, goal, varied = to_tune(rng)
        name = OF_PUBLISHING.get(goal, goal) if rng.random() < 0.3 else goal
        self.stdout = crashq("tune", crashq.write("s.yaml", self.scenario), GOALS[goal], name, *vary_options(varied), "--runs", RUNS, "--jobs", 1,
                             "--out", "result", "--force", status=(0, 1, 3)).stdout
        self.result, self.count = crashq.result("result"), len(list(itertools.product(*varied.values())))
        self.measure, self.sign = self.result["tune"]["measure"], 1 if GOALS[goal] == "--minimize" else -1

    @functools.cached_property
    def winner(self):
        return Runs(self.crashq, self.scenario["seed"] + RUNS, RUNS, self.result["winner"]["values"])

    @functools.cached_property
    def current(self):
        return Runs(self.crashq, self.scenario["seed"] + RUNS, RUNS, {})

    def candidates(self, outcome):
        return [candidate for candidate in self.result["candidates"] if candidate["outcome"] == outcome]

    def search_runs(self, candidate, runs=RUNS):
        key = runs, *candidate["values"].values()
        if key not in self.searched:
            self.searched[key] = Runs(self.crashq, self.scenario["seed"], runs, candidate["values"])
        return self.searched[key]


def is_refused(tuning, candidate):
    """RabbitMQ takes its heartbeat timeout in whole seconds."""
    return "profile" in tuning.scenario and candidate["values"].get("cluster.client-detector.timeout", "").endswith("ms")


def assert_amount(text, runs, measure):
    digits, unit = re.fullmatch(r"(?:at \w+ )?([0-9.]+)(?: ± [0-9.]+)?( \S+)?(?: \(.*\))?", re.sub(r" \(.*\)", "", text)).groups()
    assert_rounded(digits + (unit or ""), runs.centre(measure), 1 if text.startswith("at ") else 0.5)


def winner_passed(tuning, match):
    assert int(match["runs"]) == RUNS and tuning.scenario["expect"] and tuning.winner.status == 0


def best(tuning, match):
    assert dict(setting.split(" = ") for setting in match["values"].split(", ")) == tuning.result["winner"]["values"]
    assert NOUNS[match["noun"]] == tuning.measure
    assert_amount(match["own"], tuning.winner, tuning.measure)
    assert_amount(match["current"], tuning.current, tuning.measure)
    if match["fails"]:
        assert tuning.current.status == 1
    elif match["untested"]:
        assert tuning.current.status == 3
    elif not match["unclear"]:
        assert bool(match["keep"]) == (tuning.sign * tuning.current.centre(tuning.measure) < tuning.sign * tuning.winner.centre(tuning.measure))
    own = tuning.search_runs(tuning.candidates("winner")[0]).centre(tuning.measure)
    assert all(tuning.sign * own <= tuning.sign * tuning.search_runs(rival).centre(tuning.measure) for rival in tuning.candidates("finalist"))


def drawback(tuning, match):
    """The sentences of comparisons, whose numbers test_sentence_templates.py reads. Here they must be about the right side."""
    measure = DRAWBACKS[match["words"]]
    own, current = tuning.winner.centre(measure), tuning.current.centre(measure)
    assert measure != tuning.measure and own > 0
    if match["reduced"]:  # the winner keeps a part of this harm
        assert measure in ("messages.lost_total", "outage.processing") and own < current
    else:
        assert current > 0 if match["both"] else (own < current if measure.endswith("uptime") else own > current)


def none_qualifies(tuning, match):
    """A candidate can also fail on the fresh seeds."""
    refused = [is_refused(tuning, candidate) for candidate in tuning.result["candidates"]]
    statuses = [tuning.search_runs(candidate, 2 * RUNS).status for candidate, skip in zip(tuning.result["candidates"], refused) if not skip]
    assert int(match["count"]) == tuning.count and int(match["excluded"] or 0) == sum(refused)
    assert int(match["failed"]) <= statuses.count(1) and int(match["failed"]) + int(match["untested"] or 0) == len(statuses)
    assert not match["relax"] or int(match["failed"]) > 0


def excluded(tuning, match):
    assert int(match["count"]) == sum(is_refused(tuning, candidate) for candidate in tuning.result["candidates"])


def equal_finalists(tuning, match):
    own = tuning.search_runs(tuning.candidates("winner")[0]).values[tuning.measure]
    rivals = [tuning.search_runs(rival).values[tuning.measure] for rival in tuning.candidates("finalist")]
    assert rivals.count(own) <= int(match["count"]) <= len(rivals)


def equal_dropped(tuning, match):
    winner = tuning.search_runs(tuning.candidates("winner")[0])
    assert int(match["count"]) == sum(tuning.sign * tuning.search_runs(rival).centre(tuning.measure, rival["runs"]) <=
                                      tuning.sign * winner.centre(tuning.measure, rival["runs"]) for rival in tuning.candidates("dropped"))


def untested_rivals(tuning, match):
    assert 0 < int(match["count"]) <= len(tuning.candidates("untested"))


def one_side(tuning, match):
    assert ".publish." in tuning.measure and tuning.winner.values[match["measure"]] and (match["goal"] == "minimize") == (tuning.sign == 1)


def cost(tuning, match):
    assert sum(candidate["runs"] for candidate in tuning.result["candidates"]) <= int(match["used"]) and int(match["sweep"]) == tuning.count * RUNS


def overloaded(tuning, match):
    share = statistics.mean(share for share in tuning.winner.values["jobs.overload"] if share > 0)
    assert abs(float(match["finished"]) / float(match["offered"]) - (1 - share)) < 0.05


def note_of_runs(tuning, _):
    """The tests of runs and hunts read these notes. They describe faults."""
    assert tuning.scenario["faults"]


def heading(tuning, match):
    assert (tuning.result["winner"] is not None) == match[0].endswith("winner:")


TEMPLATES = {
    winner_passed: r"the winner met all expectations on (?P<runs>\d+) fresh seeds",
    best: rf"(?P<keep>keep the current settings: )?the best candidate is (?P<values>.*), with (?P<noun>{'|'.join(NOUNS)}) at {AMOUNT.format('own')}, "
          rf"(?:compared with|(?P<unclear>which is not clearly better than)) {AMOUNT.format('current')} for the current settings"
          r"(?P<fails>, which fail \(.*\))?(?P<untested>, where .*)?",
    drawback: r"(?:the winner|(?P<reduced>the current settings)|"
              r"(?P<both>both the current settings and the winner|both the winner and the current settings)) "
              rf"(?P<words>{'|'.join(DRAWBACKS)}) .*",
    none_qualifies: r"no candidate qualifies: (?P<failed>\d+) of (?P<count>\d+) failed(?:,(?: and)? (?P<excluded>\d+) (?:is|are) excluded)?"
                    r"(?:, and (?P<untested>\d+) could not be tested|\. Try other values(?P<relax>, or relax the expectations)?)",
    excluded: r"(?P<count>\d+) candidates? (?:is|are) excluded, because heartbeat .* has no value for \d+ms",
    equal_finalists: r"the search cannot tell the winner from (?P<count>\d+) other finalists?",
    equal_dropped: r"(?P<count>\d+) dropped candidates? (?:was|were) at least as good as the winner on the first seeds; a sweep would decide",
    untested_rivals: r"(?P<count>\d+) candidates? could not be tested, and may be better",
    one_side: r"the goal covers only publishing\. For delivery, use --(?P<goal>\w+) (?P<measure>\S+)",
    cost: r"(?P<used>\d+); the full sweep has (?P<sweep>\d+)",
    overloaded: r"with this candidate, the system is overloaded: it can finish only (?P<finished>[0-9.]+) of (?P<offered>[0-9.]+) jobs/s.*",
    note_of_runs: r"(?:(?:a fault|the fault '\S+') occurred in|some values are only bounds).*",
    heading: r"the lines to change for the winner:|candidates on the search seeds, with 95 % confidence intervals",
}


def test_each_sentence_is_true_of_its_tuning(crashq):
    assert_sentences_are_true(crashq, Tuning, 150, TEMPLATES)
