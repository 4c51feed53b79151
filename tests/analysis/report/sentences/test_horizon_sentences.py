"""Estimates a year of generated scenarios, and tests what each sentence of the summary claims: a number against the stored estimate, an
example by running it, and advice by following it. tests/theory has the tests of the estimates themselves."""
import math
import re

from generated_searches import to_estimate
from sentences import assert_rounded, assert_sentences_are_true, number, vary_options

SPANS = {"a year": "1y", "10 years": "10y", "30 days": "30d"}
VERDICTS = {0: "held", 1: "violated", 3: "vacuous"}
CLAUSES = {"when failures overlap": "overlap", "because a majority is down": "majority-down", "because all replicas are down": "all-down",
           "from one fault at a time": "fault1"}
POWERS = {None: 1, "thousand": 1e3, "million": 1e6, "billion": 1e9, "trillion": 1e12}
WITH = r"(?:with \S+ = (?P<name>\S+), )?"
SPAN = f"(?P<span>{'|'.join(SPANS)})"
TIME = r"(?P<time>[0-9.e-]+ (?:s|min|h|d))"
CHANCE = r"(?:[0-9.]+ %|1 in [0-9.^]+(?: [a-z]+)?)"


class Estimate:
    def __init__(self, crashq, command, scenario, varied, *options, folder="result"):
        self.crashq, self.command, self.scenario, self.varied, self.used = crashq, command, scenario, varied, set()
        done = crashq(command, crashq.write("s.yaml", scenario), *vary_options(varied), "--runs", 6, "--jobs", 1, "--out", folder, "--force", *options,
                      status=(0, 1, 3))
        self.stdout, self.result = done.stdout, crashq.result(folder)
        self.estimates, self.verdict = self.result["estimates"], VERDICTS[done.returncode]
        self.eligible = [estimate for estimate in self.estimates if estimate.get("excluded") is None]

    def named(self, match):
        assert (match["name"] is None) == (len(self.estimates) == 1)
        return next(estimate for estimate in self.eligible if match["name"] in (None, estimate["name"]))

    def again(self, expect):
        return Estimate(self.crashq, self.command, self.scenario | {"expect": expect}, self.varied, folder="again")

    def example(self, file):
        self.crashq("run", f"result/{file}", "--out", "example", "--force", status=(0, 1, 3))
        return self.crashq.result("example")


def assert_figure(text, value):
    """Also reads odds, and numbers with an exponent."""
    if odds := re.fullmatch(r"1 in (?:10\^(\d+)|([0-9.]+)(?: (\w+))?)", text):
        assert abs(int(odds[1]) + math.log10(value)) <= 0.5 if odds[1] else math.isclose(float(odds[2]) * POWERS[odds[3]] * value, 1, rel_tol=0.051)
    elif "e-" in text:
        assert math.isclose(float(text.split()[0]), value, rel_tol=0.051)
    else:
        assert_rounded(text, value)


# ---- verdicts ----

def assert_expectation(year, estimate, match):
    """The figure is that of the expected row, and it is on the side of the limit that the verdict says."""
    expectation, = estimate["expectations"]
    row = estimate["period"][expectation["row"]]
    assert match["limit"].endswith(str(year.scenario["expect"][match["key"]])) and expectation["verdict"] == estimate["verdict"]
    if figure := re.fullmatch(r"(.*) \(.* to .*\)", match["cell"]):
        assert_figure(figure[1], row["value"])
    elif figure := re.fullmatch(r"none seen, up to (.*)", match["cell"]):
        assert row["hits"] == 0
        assert_figure(figure[1], row["high"])
    elif figure := re.fullmatch(r"at least (.*)", match["cell"]):
        assert_figure(figure[1], row["low"])
    elif match["cell"] == "none (guaranteed)":
        assert row["hits"] == 0 and "wipe" not in year.scenario["faults"][0]["failures"] and "ack" not in year.scenario["consumers"]["w"]
        return
    elif not match["cell"].startswith("unknown"):
        assert_figure(match["cell"], row["value"])
    limit = number(match["limit"].split()[-1])
    meets = [end >= limit if match["key"] == "availability" else end <= limit for end in (row["low"], row["high"])]
    assert {"held": all(meets), "violated": not any(meets), "vacuous": True}[estimate["verdict"]]


def verdict(year, match):
    estimate, = year.estimates
    assert estimate["verdict"] == year.verdict
    assert_expectation(year, estimate, match)


def verdict_of_several(year, match):
    alike = [estimate for estimate in year.eligible if estimate["verdict"] == year.verdict]
    assert (int(match["alike"]), int(match["all"])) == (len(alike), len(year.eligible)) and alike[0]["name"] == match["name"]
    if match["cell"]:
        assert_expectation(year, alike[0], match)
    else:
        assert alike[0]["no_figure"]


def all_excluded(year, _):
    assert not year.eligible and year.verdict == "violated"


def several_pass(year, match):
    assert (int(match["alike"]), int(match["all"])) == (sum(estimate["verdict"] == "held" for estimate in year.eligible), len(year.eligible))


def choose(year, match):
    """A chance of a loss is ranked by its upper bound."""
    def rank(estimate):
        period = estimate["period"]
        goal = {"number of nodes": int(estimate["values"].get("cluster.nodes", 0)), "availability": -period["availability"]["value"],
                "upper bound of loss-chance": 0 if estimate["loss_promise"]["complete"] else period["loss_chance"]["high"]}
        return goal[match["goal"]], -period["availability"]["value"]

    assert (match["extreme"] == "highest") == (match["goal"] == "availability")
    passed = [estimate for estimate in year.eligible if estimate["verdict"] == "held"]
    assert rank(year.named(match)) == min(map(rank, passed)) and year.named(match) in passed


def excluded(year, _):
    assert "profile" in year.scenario and year.eligible != year.estimates


# ---- downtime and losses ----

def downtime(year, match):
    estimate = year.named(match)
    side, other = ("publish_downtime", "delivery_downtime")[::1 if match["side"] == "publishing stops" else -1]
    total = estimate["period"][side]["value"]
    assert total >= estimate["period"][other]["value"] and SPANS[match["span"]] == year.scenario["horizon"]
    assert_figure(match["time"], total)
    for share, fault in re.findall(r"(\d+) % (?:of that in episodes )?with (fault \d \(\S+\))", match["blame"]):
        assert abs(next(one[side]["value"] for one in estimate["faults"] if one["text"] == fault) / total - int(share) / 100) <= 0.00501
    if match["clause"]:
        largest = max(estimate["causes"], key=lambda cause: cause[side]["value"])
        assert largest["key"] == CLAUSES[match["clause"]] and abs(largest[side]["value"] / total - int(match["share"]) / 100) <= 0.00501


def no_outage(year, match):
    period = year.named(match)["period"]
    assert period["publish_downtime"]["value"] == period["delivery_downtime"]["value"] == 0


def assert_loss_example(year, row, file):
    assert (row["hits"] > 0) == (file is not None)
    assert file is None or year.example(file)["messages"]["lost_total"] > 0


def loss(year, match):
    row = year.named(match)["period"]["loss_chance"]
    assert SPANS[match["span"]] == year.scenario["horizon"] and (match["hedge"] or row["high"] <= 3 * row["value"])
    assert_figure(match["chance"], row["high" if match["hedge"] == "at most " else "value"])
    assert_loss_example(year, row, match["example"])


def unknown_loss(year, match):
    estimate = year.named(match)
    section, name, key = match["key"].split(".")
    assert estimate["values"].get(match["key"], year.scenario[section][name].get(key)) in ("auto", "never", "primary")
    assert estimate["period"]["loss_chance"]["high"] >= 0.5
    assert_loss_example(year, estimate["period"]["loss_chance"], match["example"])


# ---- open questions ----

def no_estimate(year, _):
    assert 1 / number(year.scenario["consumers"]["w"]["service"]) < float(year.scenario["producers"]["p"]["rate"].removesuffix("/s"))


def episode_limit(year, match):
    estimate = year.named(match)
    assert int(match["episodes"]) == int(match["runs"]) == estimate["episodes"] and estimate["verdict"] == "vacuous"
    assert year.result["limit"] == 20 * year.result["first_episodes"] and estimate["expectations"][0]["text"] == match["text"]


def expect_a_mean(year, match):
    """The proposed expectation passes."""
    assert year.named(match)["verdict"] == "vacuous"
    assert year.again({match["key"]: match["limit"]}).named(match)["verdict"] == "held"


def hidden_outages(year, match):
    """Without the hidden downtime, the expectation would be decided."""
    estimate = year.named(match)
    row = estimate["period"]["availability"]
    assert row["low"] < estimate["target"] <= row["sampled_high"] and estimate["resolution"] > 0


def hidden_downtime(year, match):
    assert any(math.isclose(number(match["time"]), estimate.get("resolution", 0), rel_tol=0.051) for estimate in year.estimates)


def independent(year, _):
    assert not any(fault.get("failures", {}).get("together") for fault in year.scenario["faults"])


def loss_assumption(year, match):
    assert any(estimate.get("loss_promise", {}).get("exposure" if "any disk" in match[0] else "share") for estimate in year.estimates)


def heading(year, match):
    assert list(year.varied) == [match["key"]]


EXPECTATION = r"(?P<key>[\w-]+): (?P<cell>.*), expected (?P<limit>.*)"
EXAMPLE = r"see (?P<example>\S+)"
TEMPLATES = {
    verdict: EXPECTATION,
    verdict_of_several: rf"(?P<alike>\d) of (?P<all>\d), first '(?P<name>\S+)': (?:{EXPECTATION}|no figure)",
    all_excluded: r"no candidate qualifies: all are excluded\. Try other values",
    several_pass: r"(?P<alike>\d) of (?P<all>\d) meet the expectations",
    choose: r"choose \S+ = (?P<name>\S+): of those that pass, it has the (?P<extreme>lowest|highest) (?P<goal>[a-z -]+)"
            r"(?:, and among equals the highest availability)?",
    excluded: r"excluded: heartbeat .* has no value for \d+ms",
    downtime: rf"{WITH}(?P<side>publishing stops|delivery stops or lags) for {TIME} in {SPAN}, "
              rf"(?P<blame>(?P<share>\d+) % of that (?:(?P<clause>{'|'.join(CLAUSES)})|in episodes with fault .*))",
    no_outage: rf"{WITH}no episode had an outage",
    loss: rf"{WITH}the chance of losing messages in {SPAN} is (?P<hedge>at most |roughly )?(?P<chance>{CHANCE}) \((?:from exposure|{EXAMPLE})\)",
    unknown_loss: rf"{WITH}the chance of losing messages is unknown, because '(?P<key>\S+)' permits a loss \((?:no episode had one|{EXAMPLE})\)",
    no_estimate: rf"the period cannot be estimated|{WITH}there is no estimate, because the consumers are too slow even without a failure: "
                 "raise their 'count'",
    episode_limit: rf"{WITH}the limit of (?P<episodes>\d+) episodes leaves '(?P<text>.*)' open: --runs (?P<runs>\d+) allows 20 times as many",
    expect_a_mean: rf"{WITH}no sample can rule out a rare (?:loss|case): expect a mean instead, such as '(?P<key>\w+): (?P<limit>.*)'",
    hidden_outages: rf"{WITH}short outages can hide between two messages: raise the producers' 'rate'",
    hidden_downtime: rf"up to {TIME} more downtime can hide between messages; verdicts allow for it",
    independent: r"assumes that nodes fail independently; for a rack or a zone, add 'together: true'",
    loss_assumption: r"assumes no loss in failures that the configuration is guaranteed to survive|"
                     r"assumes that a replicated message survives while any disk has it, unless an episode loses it",
    heading: r"means with 95 % intervals, by (?P<key>\S+)",
}


def estimate_of(crashq, rng):
    command, scenario, varied, goal = to_estimate(rng)
    return Estimate(crashq, command, scenario, varied, *goal)


def test_each_sentence_is_true_of_its_estimate(crashq):
    assert_sentences_are_true(crashq, estimate_of, 100, TEMPLATES)
