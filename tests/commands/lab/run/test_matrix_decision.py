"""A table of failures begins with a decision: which variant loses nothing, what that costs, and when another one is better."""
import re

import pytest
from failure_table import cells, compare, decision, heartbeats, means, overview, system

STOP = r"stops? for ([\d.]+) s when the leader's machine dies\."


def decide(crashq, scenario, designs, faults, **options):
    sentences = decision(compare(crashq, scenario, designs, faults, **options))
    sentences = [sentence for sentence in sentences if not sentence.startswith("The failures were lengthened")]
    assert 1 <= len(sentences) <= 3 and all(sentence.endswith(".") and ". " not in sentence for sentence in sentences)
    return sentences


def linked(**more):
    return system(network={"latency": "1ms"}, **more)


def beats(timeout, **more):
    return {"cluster": heartbeats(timeout), **more}


def test_a_passive_async_that_lost_nothing_is_not_called_safe(crashq):
    choice, other = decide(crashq, linked(), "passive-async,passive-sync", "machine-dies", runs=10)
    assert set(means(crashq, "machine-dies", "lost").values()) == {0} and cells(crashq)["passive-async", "machine-dies"]["risk"] == "early-confirm"
    stop = re.fullmatch("To lose nothing, use passive-sync, which " + STOP, choice)[1]
    assert float(stop) == pytest.approx(means(crashq, "machine-dies", "stop")["passive-sync"], abs=0.05)
    assert re.fullmatch(r"Passive-async confirms 2\.\d ms sooner, but can lose messages whenever the leader fails\.", other)
    assert overview(crashq, "failures that lost messages") == ["none", "none"] and overview(crashq, "can lose them, by the settings") == ["1 of 1", "none"]


@pytest.mark.parametrize("design, queue, worker, risk", [
    ("passive-async", {}, {}, "whenever the leader fails"),
    ("quorum", {"fsync": "never"}, {}, "in a power loss"),
    ("quorum", {}, {"ack": "auto"}, "because of 'ack: auto'"),
], ids=["early-confirm", "no-fsync", "auto-ack"])
def test_the_only_variant_is_not_called_safe_if_its_settings_can_lose_messages(crashq, design, queue, worker, risk):
    [sentence] = decide(crashq, system("1/s", worker, queue), design, "process-dies,all-machines" if queue else "process-dies")
    assert not re.search("loses? nothing", sentence) and (risk in sentence or "loses messages" in sentence)


def test_one_safe_variant_gets_one_sentence(crashq):
    [sentence] = decide(crashq, system(queue={"replication": "quorum"}), None, "machine-dies")
    assert re.fullmatch("The system loses nothing, and " + STOP, sentence)


def test_kafka_with_acks_1_ranks_below_acks_all(crashq):
    choice, other = decide(crashq, system("2/s", profile="kafka-4", cluster={"nodes": 3}), "passive-async,passive-sync", "process-dies,machine-dies")
    assert all(cell["lost"]["hits"] == 0 for cell in cells(crashq).values())
    assert choice.startswith("To lose nothing, use passive-sync")
    assert other.startswith("Passive-async ") and other.endswith("can lose messages whenever the leader fails.")


def test_a_design_that_the_broker_lacks_is_not_recommended(crashq):
    choice, other = decide(crashq, system("1/s", {"dedupe": {}}, profile="rabbitmq-4.2", cluster={"nodes": 3}), "active,quorum", "machine-dies")
    assert means(crashq, "machine-dies")["active"] < 1 < means(crashq, "machine-dies")["quorum"]
    assert choice.startswith("Quorum loses nothing") and other.startswith("Active does not exist in RabbitMQ 4.2")


def test_a_tie_says_what_separates_the_designs(crashq):
    choice, tie = decide(crashq, linked(), "passive-sync,quorum", "machine-dies,slow-follower", runs=3)
    assert re.fullmatch("Passive-sync and quorum lose nothing, and " + STOP, choice)
    assert re.fullmatch(r"Passive-sync and quorum tie, but .*quorum waits less when one follower is slow \(\S+ s against 0\.6 s\)\.", tie)


def test_equal_variants_tie_without_a_difference(crashq):
    tie = decide(crashq, system(queue={"replication": "quorum"}, variants={"one": {}, "other": {}}), None, "machine-dies")[1]
    assert tie == "One and other tie: the runs show no clear difference in their waits or latencies."


@pytest.mark.parametrize("order", [("slow", "quick"), ("quick", "slow")], ids="-".join)
def test_a_clearly_slower_safe_variant_is_not_chosen(crashq, order):
    variants = {name: beats({"slow": "3s", "quick": "300ms"}[name]) for name in order}
    choice, other = decide(crashq, system("2/s", queue={"replication": "passive"}, variants=variants), None, "machine-dies")
    assert choice.startswith("To lose nothing, use quick, which stops")
    waits = re.fullmatch(r"Slow waits longer when the leader's machine dies \((\S+) s against (\S+) s\)\.", other).groups()
    assert list(map(float, waits)) == pytest.approx([means(crashq, "machine-dies")[name] for name in ("slow", "quick")], abs=0.05)


def test_a_safe_variant_beats_a_faster_one_that_loses_messages(crashq):
    choice, other = decide(crashq, system("10/s", {"dedupe": {}}), "active,quorum", "machine-dies,disks-replaced")
    assert choice.startswith("To lose nothing, use quorum, which stops")
    assert other == "Active does not stop then, but loses messages when each disk is replaced."


def test_if_all_lose_messages_it_says_so_and_names_the_safest(crashq):
    variants = {"batches": {"queues.q.ship.every": "2s"}, "at-once": {}}
    scenario = system("10/s", {"service": "80ms", "prefetch": 1}, {"replication": "passive-async"}, variants=variants)
    choice, *_ = decide(crashq, scenario, None, "machine-dies,producers-split", runs=4)
    assert overview(crashq, "failures that lost messages") == ["2 of 2", "1 of 2"]
    assert choice.startswith("All lose messages; the safest is at-once, which loses messages when leader and producers are cut off")


@pytest.mark.parametrize("limit, status, beginning", [
    ("1m", 0, "Slow and quick meet your expectations; to lose nothing, use quick"),
    ("3s", 1, "Only quick meets your expectations; it loses nothing"),
    ("100ms", 1, "None meets your expectations in every failure; to lose nothing, use quick"),
], ids=["all", "one", "none"])
def test_with_expectations_it_names_the_variants_that_pass(crashq, limit, status, beginning):
    scenario = system("2/s", queue={"replication": "passive"}, variants={"slow": beats("3s"), "quick": beats("300ms")}, expect={"max-outage": limit})
    assert decide(crashq, scenario, None, "machine-dies", status=status)[0].startswith(beginning)


def test_a_variant_that_passes_is_not_called_safe_for_that(crashq):
    variants = {"risky": beats("300ms", queues={"q": {"replication": "passive-async"}}), "safe": beats("3s", queues={"q": {"replication": "quorum"}})}
    choice, other = decide(crashq, system("2/s", variants=variants, expect={"lost": 0, "max-outage": "3s"}), None, "machine-dies", status=1)
    assert choice.startswith("Only risky fails no expectation, but some cells are undecided; it lost nothing in these runs, but can lose messages")
    assert other == "Safe fails an expectation."


def test_many_variants_need_no_more_sentences(crashq):
    variants = {f"{design}-{timeout}": beats(timeout, queues={"q": {"replication": design}})
                for design in ("passive-async", "quorum") for timeout in ("200ms", "300ms", "1s", "2s")}
    choice, *_ = decide(crashq, system("2/s", variants=variants), None, "machine-dies")
    assert choice.startswith("To lose nothing, use quorum-200ms") and "passive" not in choice and "quorum-2s" not in choice


def test_if_all_fail_the_one_with_fewer_failed_rows_wins_and_a_short_wait_is_explained(crashq):
    scenario = linked(expect={"max-outage": "1s"})
    text = compare(crashq, scenario, "passive-sync,quorum", "machine-dies,slow-follower", status=1)
    choice, other = decision(text)[:2]
    assert choice.startswith("None meets your expectations in every failure; to lose nothing, use quorum, ")
    assert other.endswith("ails in more rows (2 against 1).")
    assert "Short waits fail because a latency above" in text
    assert "Short waits" not in compare(crashq, scenario, "quorum", "machine-dies", status=1)
