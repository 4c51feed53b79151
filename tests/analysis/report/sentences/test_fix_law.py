"""Gives generated scenarios an expectation that they fail. Each sentence of the summary must survive its rerun (test_run_sentences.py), and
nine of ten fixes must pass 30 seeds that their search has not seen."""
import itertools
import os
import random

import pytest
from generated_runs import FAILURES, scenario_of
from sentences import apply, number
from test_run_sentences import TEMPLATES, Run, remedy

pytestmark = pytest.mark.explains

COUNT = 40 if os.environ.get("FULL_SIZE") else 2


def failing_runs(crashq):
    for index, failure in enumerate(itertools.cycle(FAILURES)):
        rng = random.Random(f"fix {index}")
        scenario = scenario_of(failure, rng)
        limit = f"{number(scenario['duration']) / 20:g}s"
        scenario["expect"] = {"lost": 0, **rng.choice([{"duplicated": 0}, {"on-time": f"99% within {limit}"}, {"max-outage": limit}])}
        run = Run(crashq, scenario, 1)
        if run.status == 1:
            yield f"{failure.__name__} {index}", run


def test_causes_and_fixes_hold(crashq):
    wrong, fixes, unlucky = [], 0, []
    for name, run in itertools.islice(failing_runs(crashq), COUNT):
        for sentence in run.sentences:
            try:
                apply(TEMPLATES, run, sentence[0].lower() + sentence[1:].removesuffix("."))
            except AssertionError as error:
                wrong.append(f"{name}: {sentence} {str(error).splitlines()[0]}")
        if "fix" in run.result["summary"]:
            sets = [f"{change['key']}={change['to']}" for change in run.result["summary"]["fix"]["changes"]]
            fixes += 1
            if Run(crashq, run.scenario, 30, "seed=5000", *sets).status != 0:
                unlucky.append(f"{name}: {sets}")
    print(f"{fixes - len(unlucky)} of {fixes} fixes for {COUNT} failures pass 30 fresh seeds. The others: {unlucky}")
    assert not wrong, f"{len(wrong)} sentences are wrong:\n" + "\n".join(wrong[:60])
    assert fixes >= COUNT / 5  # no setting can meet most of these expectations
    assert len(unlucky) <= fixes / 10


def test_a_loss_that_fails_no_expectation_gets_the_usual_remedy(crashq):
    scenario = {"duration": "10s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "rate": "20/s", "messages": 50}},
                "consumers": {"w": {"queue": "q", "ack": "auto", "service": "100ms"}},
                "faults": [{"at": "2s", "kill": "consumer w", "restart": "100ms"}]}
    run = Run(crashq, scenario, 1)
    assert run.status == 0
    for sentence in run.sentences:
        apply(TEMPLATES, run, sentence[0].lower() + sentence[1:].removesuffix("."))
    assert remedy in run.used
