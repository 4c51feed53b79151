"""Hunts in generated scenarios, and tests what each sentence of the summary claims against an ordinary run of each seed. The scenarios of
a swarm are not stored, so its sentences are compared with its result."""
import functools
import re
import shlex

import pytest
import yaml
from generated_searches import pick, to_hunt
from sentences import assert_rounded, assert_sentences_are_true, numbers_of

pytestmark = pytest.mark.explains

# The key in the result of a swarm, and a measure of a run minus other measures.
HARMS = {
    "confirmed messages were lost": ("lost", "messages.lost"),
    "messages were lost after a delivery": ("lost_after_delivery", "messages.unprocessed", "messages.discarded", "messages.in_progress"),
    "messages were sent and never delivered": ("undelivered", "messages.missing", "messages.lost"),
    "undelivered messages were expired, dropped or purged": ("expired", "messages.expired"),
    "messages were discarded after a delivery": ("discarded", "messages.discarded"),
    "messages were delivered and never finished": ("unfinished", "messages.delivered", "messages.consumed", "messages.unprocessed"),
    "messages were left in a queue at the end": ("kept", "messages.kept"),
    "publishes were rejected": ("rejected", "messages.rejected"),
    "publishes were never answered": ("unanswered", "messages.unanswered"),
    "duplicates were processed": ("duplicated", "messages.duplicated"),
    "publishing had outages": ("publish_outage", "outage.publish.longest"),
    "delivery had outages": ("delivery_outage", "outage.delivery.longest"),
    "a queue had unnoticed downtime": ("downtime", "system.downtime"),
}
SHARE = r"(?P<hits>\d+) of (?P<seeds>\d+) seeds"


class Hunt:
    def __init__(self, crashq, rng):
        self.crashq, self.scenario, self.used = crashq, to_hunt(rng), set()
        self.seeds, self.is_swarm = pick(rng, 1, 5, 20), rng.random() < 0.15
        swarm = ["--swarm", "--check-every", 4] if self.is_swarm else []
        self.stdout = crashq("hunt", crashq.write("s.yaml", self.scenario), "--runs", self.seeds, *swarm, "--jobs", 1, "--out", "result", "--force",
                             status=(0, 1, 3)).stdout
        self.result = crashq.result("result")

    @functools.cached_property
    def runs(self):
        return [self.run("s.yaml", "--seed", self.scenario["seed"] + index) for index in range(self.seeds)]

    @property
    def reduced_folder(self):
        return re.search(r"crashq trace (\S+)", self.stdout)[1]

    def run(self, *arguments):
        self.crashq("run", *arguments, "--out", "run", "--force", status=(0, 1, 3))
        return self.crashq.result("run")

    def assert_share(self, match, hits):
        assert (int(match["hits"]), int(match["seeds"])) == (hits, self.seeds)


def faults_of(run):
    """Whether each fault of the scenario occurred."""
    return {fault["fault"]: fault["in_runs"] > 0 for fault in run["struck"].get("faults", [])}


def checks_expectations(run):
    """One run cannot decide 'lost: 0' without a guarantee. It still counts in a hunt if a fault met its messages."""
    return all(one["tested"] or one["why"].endswith("allow a loss, and one run proves little") for one in run["expectations"])


def counts_for_bound(run):
    return all(faults_of(run).values()) and checks_expectations(run)


def setting(scenario, path):
    return functools.reduce(lambda tree, key: (tree or {}).get(key), path.split("."), scenario)


def failures(hunt, match):
    causes = match["causes"].replace(" and ", ", ").split(", ") if match["causes"] else []
    if hunt.is_swarm:
        hunt.assert_share(match, sum(cause["seeds"] for cause in hunt.result["causes"] if cause["cause"] in causes))
        return
    failed = [run for run in hunt.runs if run["verdict"] == "violated"]
    hunt.assert_share(match, len(failed))
    assert bool(causes) == bool(failed)
    for cause in causes:
        text, kind = re.fullmatch(r"(.*) failed (?:after (\S+)|without a fault)", cause).groups()
        assert any(any(one["text"] == text and not one["held"] for one in run["expectations"]) and
                   (kind is None or any(name.startswith(kind) and occurred for name, occurred in faults_of(run).items())) for run in failed)


def never_occurred(hunt, match):
    assert hunt.is_swarm or not any(faults_of(run)[match["fault"]] for run in hunt.runs)


def harm(hunt, match):
    _, whole, *parts = HARMS[match["harm"]]
    runs = [dict(numbers_of(run)) for run in hunt.runs]
    hunt.assert_share(match, sum(run[whole] > sum(run[part] for part in parts) for run in runs))


def forgotten(hunt, match):
    hunt.assert_share(match, sum(run["messages"]["forgotten"] > 0 for run in hunt.runs))


def only_tested(hunt, match):
    """A run that passes has tested everything. After a failure or a missing fault, a run does not say whether it tested the guarantees."""
    passed = sum(run["verdict"] == "held" for run in hunt.runs)
    decided = sum(map(checks_expectations, hunt.runs))
    assert passed <= int(match["hits"]) <= decided and int(match["hits"]) < int(match["seeds"]) == hunt.seeds


def bound(hunt, match):
    """The exact binomial bound, from the runs that had every fault."""
    counted = sum(map(counts_for_bound, hunt.runs))
    assert all(run["verdict"] != "violated" for run in hunt.runs) and int(match["runs"] or counted) == counted
    assert_rounded(match["chance"], 1 - 0.05 ** (1 / counted), 1)
    assert (match["kind"] == " without faults") == (not hunt.scenario["faults"])
    assert match["kind"] or counted == hunt.seeds


def faults_occurred(hunt, match):
    hits = int(match["hits"] or match["seeds"])
    if hunt.is_swarm:
        assert hits == hunt.result["struck"]["in_runs"]
        return
    assert hits == sum(faults_of(run)[match["rarest"]] if match["rarest"] else any(faults_of(run).values()) for run in hunt.runs)
    assert int(match["seeds"]) == hunt.seeds
    if match["counted"] or match["others"] or match["none"]:
        counted = hunt.seeds - int(match["others"]) if match["others"] else int(match["counted"] or 0)
        assert sum(map(counts_for_bound, hunt.runs)) == counted


def little_evidence(hunt, match):
    """A run counts its queue as idle if a fault could have lost its messages, but met none."""
    met = sum(not run["idle"]["queue_count"] for run in hunt.runs)
    claimed = 0 if match["none"] else int(match["hits"] or 1)
    assert claimed == met < 10 and int(match["seeds"] or hunt.seeds) == hunt.seeds


def reduced(hunt, match):
    """The reduced scenario fails as the sentence says."""
    cause = next(cause for cause in hunt.result["causes"] if cause["first"] == int(match["first"]))
    run = hunt.run(f"{hunt.reduced_folder}/scenario.yaml")
    assert run["verdict"] == "violated" and run["seed"] == int(match["seed"]) and match["key"] in cause["cause"]


def swarm_harm(hunt, match):
    assert hunt.is_swarm
    if match["harm"]:
        hunt.assert_share(match, hunt.result["at_risk"]["runs_with_harm"][HARMS[match["harm"].lower()][0]])


def swarm_checks(hunt, match):
    checks = hunt.result["checks"]
    assert [int(match[key]) for key in ("seeds", "states", "finished")] == [checks["seeds"], checks["states"], checks["with_a_round"]]
    assert checks["with_a_round"] <= checks["seeds"] <= hunt.seeds // 4 + 1


def generated_settings(hunt, match):
    """The reduced scenario has them, and the user's file does not."""
    reduced_one = yaml.safe_load((hunt.crashq.directory / hunt.reduced_folder / "scenario.yaml").read_text())
    for path, value in re.findall(r"'(\S+): ([^']*)'", match["settings"]):
        assert str(setting(reduced_one, path)) == value and setting(hunt.scenario, path) is None


def checker_finding(hunt, match):
    """test_check_sentences.py reads the sentences of a counterexample."""
    firsts = [cause["first"] for cause in hunt.result["causes"] if cause["cause"].endswith("in the model checker")]
    assert firsts and int(match["seed"] or firsts[0]) in firsts


def fix(hunt, match):
    """The arguments repair the first seed of each cause. test_fix_law.py tests the other claims of a fix."""
    assert hunt.result["causes"] and int(match["seeds"]) > len(hunt.result["causes"])
    for cause in hunt.result["causes"]:
        assert hunt.run("s.yaml", "--seed", cause["first"], *shlex.split(match["arguments"]))["verdict"] == "held"


def overloaded(hunt, match):
    assert any(run["jobs"]["load"] >= 1 or run["jobs"]["overload"] for run in hunt.runs)


def heading(hunt, _):
    assert hunt.result["causes"]


TEMPLATES = {
    failures: rf"{SHARE} failed(?:: (?P<causes>.*))?",
    never_occurred: r"the fault '(?P<fault>\S+)' never occurred\. 'crashq run' shows why",
    overloaded: r"the steady load of queue q .* % of its capacity, so '.*' was not tested\..*",
    harm: rf"(?P<harm>{'|'.join(HARMS)}) in {SHARE}",
    forgotten: rf"confirmed messages were forgotten, but reached a worker, in {SHARE}",
    only_tested: rf"only {SHARE} tested all guarantees and expectations",
    bound: r"(?:it takes more than (?P<runs>\d+) runs? to rule out a failure: its chance|with 95 % confidence, the chance of a failure) in a run"
           r"(?P<kind> without faults| with a fault| with all its faults)? (?:could still be|is below) (?P<chance>[0-9.]+ %)",
    faults_occurred: r"(?:a fault|the fault '(?P<rarest>\S+)') occurred in (?:all|(?:only )?(?P<hits>\d+) of) (?P<seeds>\d+) runs"
                     r"(?:\. Confidence bounds (?:leave out the other (?P<others>\d+)|"
                     r"use only the (?P<counted>\d+) complete runs? that had every fault(?: and tested 'expect')?)|"
                     r"\. (?P<none>No) complete run had every fault(?: and tested 'expect')?, so there are no confidence bounds)?",
    little_evidence: r"the settings of queue q allow a loss, and (?:(?P<none>no) fault met any of its messages|one run proves little|"
                     r"faults met its messages in only (?P<hits>\d+) of (?P<seeds>\d+) runs), so '.*' was not tested\. "
                     r"Search more seeds, or stall a consumer before the fault",
    reduced: r"seed (?P<first>\d+) was reduced to a shorter scenario\. In it, seed (?P<seed>\d+) failed \((?P<key>[^:]*):.*",
    swarm_harm: r"a swarm also generates unsafe settings, so a seed fails only if it violates a guarantee or an expectation"
                rf"(?:\. (?P<harm>.*) in {SHARE})?",
    swarm_checks: r"(?P<seeds>\d+) seeds? also model-checked a small scenario\. They explored (?P<states>\d+) states, and (?P<finished>\d+) finished a round",
    generated_settings: r"the reduced scenario keeps the generated settings? (?P<settings>.*)\. If your system has other values, add them to your file",
    checker_finding: r"seed (?P<seed>\d+): \S+ broken in the model checker\. Expected: .*|(?:expected|seen): .*|.* breaks after \d+ actions.*",
    fix: r"fix +With (?P<arguments>--set .*?), all (?P<seeds>\d+) seeds pass.*",
    heading: r"seeds that did not pass, by their cause:|trace of message \S+ in seed \d+",
}


def test_each_sentence_is_true_of_its_hunt(crashq):
    assert_sentences_are_true(crashq, Hunt, 100, TEMPLATES)
