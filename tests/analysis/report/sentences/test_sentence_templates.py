"""Generates the values of sweeps, reads each sentence of their summaries back, and compares what it claims with these values.
A sentence that fits no template fails, and so does a template that no result has used."""
import collections
import os
import random
import re

RESULTS = 1000 if os.environ.get("FULL_SIZE") else 150
SEEDS = 6
KEY = "consumers.c.prefetch"
VARIANTS = ("alpha", "beta", "gamma")
Row = collections.namedtuple("Row", "key words more_is_better")
ROWS = (Row("lost", "lost", False), Row("publish_outage", "publishing outage", False), Row("duplicated", "duplicate", False),
        Row("confirm_median", "median confirm latency", False), Row("throughput", "throughput|processed", True))

NUMBER = r"[0-9.]+(?: s)?"
AMOUNT = rf"(?:{NUMBER}(?: to {NUMBER})?|none)"
NAME = "(?:alpha|beta|gamma)"
NAMES = rf"{NAME}(?:(?:, | and ){NAME})*"
SETTINGS = r"\d(?:(?:, | and )\d\b(?! for))*"
FACT = rf"(?:had a [a-z ]+ of|lost|duplicated|processed) (?P<amount>{AMOUNT})(?: messages?(?: per run|/s))?"
PAIR = rf"{NUMBER} vs {NUMBER}(?: messages/s)?"
LEAD = rf"(?P<best>{NAME}|the system) (?P<verb>had lower|had a shorter|(?:had|lost) fewer|had higher) [a-z ]+? than (?P<worst>{NAME})"
REST = r"(?: \(compared with (?P<rest>[^)]*)\))?"
FOR = rf"(?: for (?P<variant>{NAME}))?"


class Sweep:
    """One measure has a value for each variant and prefetch. It is the same in all seeds."""

    def __init__(self, rng):
        self.row = rng.choice(ROWS)
        self.variants = VARIANTS[:rng.randint(1, 3)]
        self.xs = list(range(1, 1 + rng.choice([1, 1, 2, 3, 5] if len(self.variants) > 1 else [3, 4, 5])))
        least = 0 if self.row.key != "confirm_median" and not self.row.more_is_better else 12
        levels = rng.sample([least, 10, 21, 45, 96], rng.randint(1, 4))
        self.values = {}
        for variant in self.variants:
            line = [rng.choice(levels) for _ in self.xs] if rng.random() < 0.6 else [rng.choice(levels)] * len(self.xs)
            self.values |= {(variant, x): value for x, value in zip(self.xs, line)}

    def write(self, crashq):
        def scorecard(value):
            rows = {"messages": 1000, "offered": 100, "lost": 0, "failed_publishes": 0, "publish_outage": 0, "delivery_outage": 0, self.row.key: value}
            return {"runs": SEEDS} | {key: {"statistic": "mean", "value": mean, "low": mean, "high": mean, "worst": mean,
                                            "hits": SEEDS if mean else 0} for key, mean in rows.items()}

        points = [{"variant": variant, "values": {KEY: str(x)}, "verdict": "held", "scorecard": scorecard(value)}
                  for (variant, x), value in self.values.items()]
        crashq.write("result.json", {"scenario": "generated", "verdict": "held", "points": points})
        crashq.write("runs.csv", f"variant,{KEY},seed,measure,value\n" + "".join(f"{name},{x},1,cost.frames,0\n" for name, x in self.values))

    def of(self, variants, xs=None):
        return [self.values[variant, x] for variant in variants for x in xs or self.xs]

    def at(self, match, x):
        return self.values[match["variant"] or self.variants[0], int(x)]

    def is_better(self, one, other):
        return one > other if self.row.more_is_better else one < other


def numbers(text):
    return [float(number) for number in re.findall(r"[0-9][0-9.]*", text)] or [0]


def names(text):
    return re.findall(NAME, text or "")


def assert_span(text, values):
    assert (numbers(text)[0], numbers(text)[-1]) == (min(values), max(values))


def contrast(sweep, match):
    worst = sweep.of(names(match["worst"]))
    assert_span(match["amount"], worst)
    others = re.findall(rf"({AMOUNT}) for ({NAMES})", match["others"] or "")
    for amount, group in others:
        assert_span(amount, sweep.of(names(group)))
        assert all(sweep.is_better(value, bad) for value in sweep.of(names(group)) for bad in worst)
    if not others:
        assert set(sweep.of(set(sweep.variants) - set(names(match["worst"])))) <= {0}


def contrast_of_settings(sweep, match):
    worst = sweep.of(sweep.variants, numbers(match["where"]))
    assert_span(match["amount"], worst)
    for amount, group in re.findall(rf"({AMOUNT}) for prefetch = ({SETTINGS})", match["others"] or ""):
        assert_span(amount, sweep.of(sweep.variants, numbers(group)))
        assert max(sweep.of(sweep.variants, numbers(group))) < min(worst)


def only_available(sweep, match):
    assert set(names(match["best"])) == {variant for variant in sweep.variants if sweep.of([variant]) == [0] * len(sweep.xs)}
    assert_span(match["amount"], sweep.of(names(match["worst"])))


def shared(sweep, match):
    assert_span(match["amount"], sweep.of(sweep.variants))
    assert min(sweep.values.values()) > 0


def losses(sweep, match):
    assert set(names(match["worst"]) or sweep.variants) == {variant for (variant, _), value in sweep.values.items() if value > 0}
    values = sweep.of(names(match["worst"]) or sweep.variants)
    lossy = [value for value in values if value > 0]
    assert_span(match["amount"], lossy)
    assert (int(match["count"]), int(match["tried"])) == (len(lossy), len(values)) if match["count"] else lossy == values


def lead_at(sweep, match, pair, x):
    """Returns whether the better variant leads at this setting."""
    values = [sweep.values[match[side], int(x)] for side in ("best", "worst")]
    assert numbers(pair) == values
    assert (match["verb"] == "had higher") == sweep.row.more_is_better
    return sweep.is_better(*values)


def leads(sweep, match):
    return [x for x in sweep.xs if sweep.is_better(sweep.values[match["best"], x], sweep.values[match["worst"], x])]


def assert_rest(sweep, match, x):
    for amount, variant in re.findall(rf"({NUMBER}) for ({NAME})", match["rest"] or ""):
        assert numbers(amount) == [sweep.values[variant, int(x)]]


def lead_everywhere(sweep, match):
    assert lead_at(sweep, match, match["first"], match["x"]) and lead_at(sweep, match, match["last"], match["y"])
    assert leads(sweep, match) == sweep.xs
    assert_rest(sweep, match, match["y"])


def lead_somewhere(sweep, match):
    assert lead_at(sweep, match, match["first"], match["x"])
    assert len(leads(sweep, match)) >= int(match["count"]) and len(sweep.xs) == int(match["tried"])
    assert_rest(sweep, match, match["x"])


def lead_once(sweep, match):
    assert lead_at(sweep, match, match["first"], match["x"])
    for x in set(sweep.xs) - {int(match["x"])}:
        assert_alike(sweep.of([match["best"], match["worst"]], [x]))
    assert_rest(sweep, match, match["x"])


def crossover(sweep, match):
    assert lead_at(sweep, match, match["first"], match["x"]) and not lead_at(sweep, match, match["last"], match["y"])


def trend(sweep, match):
    before, after = sweep.at(match, match["x"]), sweep.at(match, match["y"])
    assert numbers(match["amount"]) == [before, after] and int(match["x"]) < int(match["y"])
    assert match["verb"] == ("increased" if after > before else "reduced")


def valley(sweep, match):
    ends = numbers(match["where"])
    middle = [sweep.at(match, x) for x in range(int(ends[0]), int(ends[-1]) + 1)]
    assert_span(match["amount"], middle)
    assert (max if match["extreme"] == "highest" else min)(sweep.at(match, x) for x in sweep.xs) in middle
    assert numbers(match["first"] + " " + match["last"]) == [sweep.at(match, match["x"]), sweep.at(match, match["y"])]
    assert int(match["x"]) < ends[0] and ends[-1] < int(match["y"])
    assert (match["verb"] == "fell") == (match["extreme"] == "highest") == sweep.row.more_is_better


def plateau(sweep, match):
    values = [sweep.at(match, x) for x in range(int(match["x"]), int(match["y"]) + 1)]
    assert_span(match["amount"], values)
    assert_alike(values)


def assert_alike(values):
    assert max(values) <= 1.25 * min(values)


def variants_alike(sweep, _):
    for x in sweep.xs:
        assert_alike(sweep.of(sweep.variants, [x]))


def no_effect(sweep, _):
    for variant in sweep.variants:
        assert_alike(sweep.of([variant]))


TEMPLATES = {
    contrast: rf"(?P<worst>{NAMES}) {FACT}(?:, compared with (?P<others>.*))?",
    contrast_of_settings: rf"with prefetch = (?P<where>{SETTINGS}), the system {FACT}(?:, compared with (?P<others>.*))?",
    only_available: rf"only (?P<best>{NAMES}) stayed available: (?P<worst>{NAMES}) {FACT}",
    shared: rf"(?:both|all) (?:combinations|{NAMES}) {FACT}",
    losses: rf"(?P<worst>{NAMES}|the system) lost messages (?:at every setting|in (?P<count>\d+) of (?P<tried>\d+) combinations) "
            rf"\((?P<amount>{AMOUNT}) per run\)",
    lead_everywhere: rf"{LEAD} at every prefetch: (?P<first>{PAIR}) at (?P<x>\d), and (?P<last>{PAIR}) at (?P<y>\d){REST}",
    lead_somewhere: rf"{LEAD} at (?P<count>\d) of (?P<tried>\d) settings, for example (?P<first>{PAIR}) at prefetch = (?P<x>\d){REST}",
    lead_once: rf"{LEAD} at prefetch = (?P<x>\d): (?P<first>{PAIR}){REST}, with no clear difference elsewhere",
    crossover: rf"{LEAD} at prefetch = (?P<x>\d) \((?P<first>{PAIR})\), but the order reversed at prefetch = (?P<y>\d) \((?P<last>{PAIR})\)",
    trend: rf"raising the prefetch from (?P<x>\d) to (?P<y>\d) (?P<verb>increased|reduced) [a-z ]+ from (?P<amount>{AMOUNT})(?: messages/s)?{FOR}",
    valley: rf"[a-z ]+ was (?P<extreme>lowest|shortest|highest) \((?P<amount>{AMOUNT})(?: messages/s)?\) with the prefetch "
            rf"(?P<where>at \d|from \d to \d){FOR}, and (?P<verb>rose|fell) to (?P<first>{NUMBER}) at (?P<x>\d) and (?P<last>{NUMBER}) at (?P<y>\d)",
    plateau: rf"with the prefetch from (?P<x>\d) to (?P<y>\d), [a-z ]+ stayed at (?P<amount>{AMOUNT})(?: messages/s)?{FOR}",
    variants_alike: "the variants show no clear difference in loss, availability or latency",
    no_effect: "changing the prefetch made no clear difference to loss, availability or latency",
}


def sentence_check(sweep, sentence):
    """Returns the function of its template."""
    for check, pattern in TEMPLATES.items():
        if match := re.fullmatch(pattern + r"\.", sentence.lower()):
            assert check in (variants_alike, no_effect) or re.search(sweep.row.words, sentence.lower())
            check(sweep, match)
            return check
    raise AssertionError("it fits no template")


def test_each_sentence_is_true_of_its_result(crashq):
    used, wrong = set(), []
    for number in range(RESULTS):
        sweep = Sweep(random.Random(number))
        sweep.write(crashq)
        for sentence in crashq("report", ".").stdout.split("\n\n")[1].splitlines():
            try:
                used.add(sentence_check(sweep, sentence))
            except AssertionError as error:
                wrong.append(f"result {number}, {sweep.values}: {sentence} {str(error).splitlines()[0]}")
    assert not wrong, f"{len(wrong)} sentences are wrong:\n" + "\n".join(wrong[:15])
    assert used == set(TEMPLATES)
