"""Reads the sentences of a summary back. A template is a pattern together with a function that tests what a matching sentence claims."""
import math
import random
import re

UNITS = {"µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400, "%": 0.01, "": 1}
LABELS = "PASS|FAIL|UNSURE|allowed|bounds|covered|note|remedy|runs|start|unfinished"
NO_CLAIMS = re.compile(r"\s|$|(?:next|written|winner|evidence) ")  # tables, commands, and what the tests of profiles cover


def number(text):
    digits, unit = re.fullmatch(r"([0-9.]+) ?(.*)", text).groups()
    return float(digits) * UNITS[unit]


def numbers_of(tree, path=""):
    for key, value in tree.items():
        if isinstance(value, dict):
            yield from numbers_of(value, f"{path}{key}.")
        elif isinstance(value, int | float):
            yield path + key, value


def assert_rounded(text, value, digits=0.5):
    """The text is off by at most so many of its last digit, and has at least two significant digits."""
    shown, unit = re.fullmatch(r"([0-9.]+) ?(.*)", text).groups()
    last = max(10.0 ** -len(shown.partition(".")[2]), 10.0 ** (math.floor(math.log10(float(shown))) - 1) if float(shown) > 0 else 0)
    assert abs(number(text) - value) <= 1.001 * digits * last * UNITS[unit], f"{text} is not {value}"


def apply(templates, run, text, *arguments):
    for check, pattern in templates.items():
        if match := re.fullmatch(pattern, text):
            run.used.add(check)
            return check(run, match, *arguments)
    raise AssertionError(f"'{text}' fits no template")


def vary_options(varied):
    return [f"--vary={key}={','.join(map(str, values))}" for key, values in varied.items()]


def assert_sentences_are_true(crashq, result_of, count, templates):
    """Tests every line after the title of so many generated results. A line that fits no template fails, and so does an unused template."""
    used, wrong = set(), []
    for index in range(count):
        result = result_of(crashq, random.Random(index))
        for line in result.stdout.splitlines()[1:]:
            if NO_CLAIMS.match(line):
                continue
            sentence = re.sub(rf"^(?:{LABELS}) +", "", line).removesuffix(".")
            try:
                apply(templates, result, sentence[0].lower() + sentence[1:])
            except (AssertionError, StopIteration) as error:
                wrong.append(f"result {index}: {line} {repr(error)[:200]}")
        used |= result.used
    assert not wrong, f"{len(wrong)} sentences are wrong:\n" + "\n".join(wrong[:60])
    assert {check.__name__ for check in set(templates) - used} == set()
