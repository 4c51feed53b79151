"""The sample has the required size, and the scores treat both engines fairly."""
import os
import random
import re
import subprocess
from collections import Counter

import pytest

import record
import scores
import systems
from criteria import MAIN, PATHS, SAMPLE, SIZES, is_systematic, ranking

LOSS, _, PUBLISHING, _, ON_TIME = MAIN


def sample_files(broker):
    return [name for number in SAMPLE[broker] for name in systems.file_names(broker, number)]


def case(simulated, real, configuration="a", warned=False):
    """Takes the publishing outage of each run. All other measures are 0."""
    def runs(values):
        return [dict.fromkeys(PATHS, 0) | {PUBLISHING.path: value} for value in values]
    return scores.Case("system", configuration, runs(simulated), runs(real), warned)


@pytest.mark.parametrize("broker, least", [("nats", 40), ("rabbitmq", 12), ("kafka", 12)])
def test_a_third_of_the_systems_send_100_messages_a_second(broker, least):
    rates = [int(re.search(r"rate: (\d+)/s", systems.scenario(name))[1]) for name in sample_files(broker)]
    assert len(SAMPLE[broker]) >= least
    assert 3 * sum(rate >= 100 for rate in rates) >= len(rates)


def test_the_table_has_two_runs_of_each_generated_file():
    rows = record.table_read(record.TABLE)
    assert record.runs_missing(rows, SAMPLE, 2) == []
    assert [row["file"] for row in rows if row["digest"] != systems.digest(row["file"])] == []


@pytest.mark.parametrize("broker", SAMPLE)
def test_systems_beyond_the_sample_are_valid(crashq, broker):
    numbers = range(SAMPLE[broker].stop, SAMPLE[broker].stop + 24)
    crashq("validate", *(crashq.write(f"{name}.yaml", systems.scenario(name))
                         for number in numbers for name in systems.file_names(broker, number)))


def test_recording_resumes_after_the_stored_runs(tmp_path):
    chosen = dict(map(record.systems_argument, ["nats=43..44", "kafka=1"]))
    wanted = record.runs_missing([], chosen, 2)
    assert len(set(wanted)) == 10 and {name for name, _ in wanted} == {"nats-43a", "nats-43b", "nats-44a", "nats-44b", "kafka-1"}
    record.table_write(tmp_path / "real.csv", [{"file": name, "queue": "a", "seed": seed} for name, seed in wanted[:3]])
    assert record.runs_missing(record.table_read(tmp_path / "real.csv"), chosen, 2) == wanted[3:]


@pytest.mark.parametrize("measure, x, y, agrees", [
    (LOSS, 0, 0, True), (LOSS, 0, 1, False), (LOSS, 1, 900, True),
    (SIZES[0], 0, 3, True), (SIZES[0], 0, 4, False), (SIZES[0], 450, 900, True), (SIZES[0], 449, 900, False),
    (PUBLISHING, 0, 1, True), (PUBLISHING, 0, 1.1, False), (PUBLISHING, 10, 20, True), (PUBLISHING, 10, 21, False),
    (ON_TIME, 0.96, 1, True), (ON_TIME, 0.94, 1, False), (ON_TIME, 0.01, 0.05, True)])
def test_tolerance(measure, x, y, agrees):
    assert measure.agree(x, y) == measure.agree(y, x) == agrees


@pytest.mark.parametrize("clear, other, outcome", [
    (([2, 3], [9, 10]), ([2], [4]), "same"), (([2, 3], [9, 10]), ([2], [2.5]), "tie"), (([2, 3], [9, 10]), ([9], [2]), "reversed"),
    (([2, 3], [3.5, 4]), ([2], [9]), None), (([1, 9], [8, 30]), ([2], [9]), None)])
def test_only_a_clear_difference_is_ranked(clear, other, outcome):
    assert ranking(PUBLISHING, clear, other) == ranking(PUBLISHING, clear[::-1], other[::-1]) == outcome


def test_an_error_is_systematic_only_if_chance_does_not_explain_it():
    assert is_systematic(PUBLISHING, [0, 0, 0, 0, 30], [9, 10])
    assert not is_systematic(PUBLISHING, [0, 0, 0, 30, 30], [9, 10])
    assert not is_systematic(PUBLISHING, [0, 0, 0, 0, 0], [0, 10])


@pytest.mark.parametrize("scale_s", [1, 30, 1000])
def test_a_perfect_simulator_scores_like_the_broker_and_a_biased_one_less(scale_s):
    chance = random.Random(scale_s)

    def agreement(bias):
        return scores.agreement([case([bias * scale_s * chance.expovariate(1) for _ in range(11)],
                                      [scale_s * chance.expovariate(1) for _ in range(2)]) for _ in range(600)], [PUBLISHING])
    simulator, broker = agreement(1)
    assert simulator == pytest.approx(broker, abs=0.05) and broker < 0.9
    simulator, broker = agreement(5)
    assert simulator < broker - 0.1


def test_a_column_counts_rankings_and_warnings():
    cases = [case([2] * 3, [2, 2]), case([9] * 3, [9, 9], "b", warned=True), case([0] * 3, [20, 20], "c")]
    assert Counter(outcome for *_, outcome in scores.rankings(cases, by_real=True)) == {"same": 1, "reversed": 1}
    column = scores.column(cases)
    assert column["publishing outage"] == column["all five at once"] == "67 % (100 %)"
    assert column["clear simulated differences that the broker shows"] == "1 of 1, 0 reversed"
    assert (column["false alarms: right cases with a warning"], column["systematic errors with a warning"]) == ("1 of 2", "0 of 1")


@pytest.mark.parametrize("arguments, status, said", [
    ([], 0, ""), (["--set", "cluster.boot-tme=2s"], 1, "unknown key"), (["--update"], 2, "omit"), (["--broker", "kafka"], 1, "kafka=1 --table")],
    ids=["is not compared with the published one", "a misspelt key", "is never published", "lacks the broker"])
def test_scoring_a_separate_table(tmp_path, arguments, status, said):
    record.table_write(tmp_path / "own.csv", [row for row in record.table_read(record.TABLE) if row["file"] == "nats-43a"])
    done = subprocess.run([record.TABLE.with_name("score.py"), "--crashq", os.environ["CRASHQ"], "--table", tmp_path / "own.csv", *arguments],
                          capture_output=True, text=True)
    assert done.returncode == status and said in done.stderr
