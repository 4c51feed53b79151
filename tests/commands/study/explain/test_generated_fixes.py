"""On generated failures, 19 of 20 fixes pass 30 seeds that their search has not seen, and none has more than four settings.
FIRST_SCENARIO chooses other failures."""
import itertools
import os

import pytest
from advice import arguments_of
from generated_failures import scenario_of, with_a_dependency, with_broker_faults

pytestmark = pytest.mark.explains

EACH = int(os.environ.get("FAILURES", 60 if os.environ.get("FULL_SIZE") else 6)) // 2
FIRST = int(os.environ.get("FIRST_SCENARIO", 10_000))


def failures(crashq, kind):
    """The name and the fix of each one. Its scenario is in s.yaml."""
    for seed in itertools.count(FIRST):
        crashq.write("s.yaml", scenario_of(kind, seed))
        if crashq("run", "s.yaml", "--jobs", 1, "--out", "failed", "--force", status=(0, 1, 3)).returncode == 1:
            yield f"{kind.__name__} {seed}", crashq.result("failed")["summary"].get("fix")


def test_fixes_pass_fresh_seeds(crashq):
    fixed, unlucky, longest = {}, [], 0
    for kind in with_broker_faults, with_a_dependency:
        fixed[kind.__name__] = 0
        for name, fix in itertools.islice(failures(crashq, kind), EACH):
            if fix is None:
                continue
            fixed[kind.__name__] += 1
            longest = max(longest, len(fix["changes"]))
            fresh = crashq("run", "s.yaml", *arguments_of(fix), "--seed", 5000, "--runs", 30, "--jobs", 1, "--rerun-budget", 0,
                           "--out", "fresh", "--force", status=(0, 1, 3))
            if fresh.returncode != 0:
                unlucky.append(f"{name}: {' '.join(arguments_of(fix))}")
    fixes = sum(fixed.values())
    print(f"Of {EACH} failures each, so many get a fix: {fixed}. {fixes - len(unlucky)} of {fixes} pass 30 fresh seeds, and the longest has "
          f"{longest} settings. The others: {unlucky}")
    assert fixes >= 2 * EACH / 5  # no setting can meet many of these expectations
    assert longest <= 4 and len(unlucky) <= fixes / 20
