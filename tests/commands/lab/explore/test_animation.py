"""Tests the data from which the page of `crashq explore` draws a system, and its choice of variants. tests/browser tests the drawing."""
import http.client
import json
import os
import pathlib
import subprocess
from typing import Any, Callable, Iterator
from urllib.parse import urlsplit

import pytest

TOP = pathlib.Path(__file__).parents[4]
SYSTEM = {"duration": "2s", "queues": {"q": {}}, "producers": {"p": {"queue": "q", "every": "100ms", "messages": 10}},
          "consumers": {"c": {"queue": "q"}}}
Ask = Callable[..., dict[str, Any]]


@pytest.fixture(scope="module")
def ask() -> Iterator[Ask]:
    with subprocess.Popen([os.environ["CRASHQ"], "explore", "--no-browser"], stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout is not None
        address = urlsplit(server.stdout.readline().strip())

        def send(task: str, text: str = "", **order: Any) -> dict[str, Any]:
            connection = http.client.HTTPConnection(address.netloc, timeout=120)
            connection.request("POST", address.path + task, json.dumps({"text": text, **order}), {"Connection": "close"})
            return {key: value for line in connection.getresponse() if line.strip() for key, value in json.loads(line).items()}

        yield send
        server.terminate()


def system(**changes: Any) -> str:
    return json.dumps({**SYSTEM, **changes})


def replay_of(ask: Ask, text: str) -> Any:
    return json.loads(ask("run", text)["picture"]["film"])


def values_at(replay: Any, time: float) -> dict[str, list[int]]:
    sample = sum(at <= time for at in replay["flow"]["times"]) - 1
    return {station["name"]: station["values"][2 * sample:2 * sample + 2] for station in replay["flow"]["stations"]}


def ways(replay: Any) -> dict[str, list[str]]:
    stations = replay["flow"]["stations"]
    return {station["name"]: [stations[index]["name"] for index in station["next"]] for station in stations}


def test_a_pipeline_across_zones_has_every_stage_and_every_client(ask: Ask) -> None:
    replay = replay_of(ask, (TOP / "tests/browser/cases/zones-pipeline.yaml").read_text())
    order = ["api", "orders", "checkout", "payments", "billing", "emails", "mailer"]
    assert ways(replay) == {name: order[index + 1:index + 2] for index, name in enumerate(order)}
    assert [box["group"] for box in replay["clients"]] == 3 * ["api"] + 3 * ["checkout"] + 2 * ["billing"] + 2 * ["mailer"]
    assert sorted(sum(replay["zones"].values(), [])) == [0, 1, 2, *(box["actor"] for box in replay["clients"])]
    during, end = values_at(replay, 19), values_at(replay, 1000)
    assert during["api"][1] > 50  # the producers wait for a leader
    assert (end["api"][1], end["orders"], end["emails"]) == (0, [0, 0], [0, 0])


@pytest.mark.parametrize("consumers, boxes", [
    ({"c": {"queue": "q", "count": 4}}, 4 * [("c", 1)]),
    ({"c": {"queue": "q", "count": 60}, "d": {"queue": "q"}}, [("c", 60), ("d", 1)]),
    ({f"c{number}": {"queue": "q", "count": 2} for number in range(13)}, [(None, 26)]),
], ids=["processes", "groups", "all consumers"])
def test_every_client_is_in_a_box(ask: Ask, consumers: Any, boxes: Any) -> None:
    replay = replay_of(ask, system(consumers=consumers))
    assert [(box["group"], box["count"]) for box in replay["clients"] if box["consumes"]] == boxes
    assert ways(replay)["q"] == list(consumers)


def test_a_producer_of_several_partitions_is_one_process(ask: Ask) -> None:
    queues = {"q": {"kind": "log", "partitions": 3, "replication": "passive"}}
    box = replay_of(ask, system(cluster={"nodes": 3}, queues=queues))["clients"][0]
    assert (box["name"], box["count"], len(box["actors"])) == ("p.1", 1, 3)


def test_a_box_is_connected_while_any_of_its_clients_is(ask: Ask) -> None:
    faults = [{"at": "500ms", "kill": "consumer c.1"}, {"at": "1500ms", "kill": "consumer c"}]
    replay = replay_of(ask, system(consumers={"c": {"queue": "q", "count": 5}}, faults=faults))
    box = replay["clients"][1]["actor"]
    assert [(round(at, 1), value) for at, kind, subject, _, value in replay["changes"] if (kind, subject) == ("link", box)][:2] == [(0, 1), (1.5, 0)]


def test_a_paused_dependency_holds_the_work_of_a_queue(ask: Ask) -> None:
    replay = replay_of(ask, system(consumers={"c": {"queue": "q", "count": 3, "prefetch": 1, "calls": "db"}}, dependencies={"db": {"service": "1ms"}},
                               faults=[{"at": "0s", "pause": "dependency db", "for": "1500ms"}]))
    assert values_at(replay, 1.4) == {"p": [10, 0], "q": [7, 3], "c": [0, 0], "db": [3, 0]}
    assert values_at(replay, 1000) == {"p": [10, 0], "q": [0, 0], "c": [10, 0], "db": [0, 0]}
    assert (ways(replay)["c"], [fault["actor"] for fault in replay["faults"]]) == (["db"], replay["flow"]["stations"][-1]["actors"][:1])


def test_failed_jobs_flow_to_their_dead_letter_queue(ask: Ask) -> None:
    replay = replay_of(ask, system(queues={"q": {"dead-letter": {"queue": "dead"}}, "dead": {}},
                               consumers={"c": {"queue": "q", "reject": {"poison-every": 5, "requeue": "false"}}}))
    end = values_at(replay, 1000)
    assert (ways(replay)["q"], end["c"], end["dead"]) == (["dead", "c"], [8, 2], [2, 0])


def test_the_page_is_told_what_it_leaves_out(ask: Ask) -> None:
    assert ask("run", system())["picture"]["omissions"] == []
    flow, queues = ask("run", system(queues={"q": {}, **{f"q{number}": {} for number in range(200)}}))["picture"]["omissions"]
    assert "more than 200 queues and groups" in flow and "12 of the 201 queues" in queues
    faults = [{"at": f"{number}ms", "stall": "consumer c", "for": "1ms"} for number in range(43)]
    side = ask("run", system(faults=faults), side=1)["scenario"]["sides"][0]
    assert (len(side["faults"]), side["more_faults"]) == (40, 3)


def test_the_variants_of_a_question_differ_in_their_loss(ask: Ask) -> None:
    questions = ask("open")["opened"]["questions"]
    assert sorted(questions) == sorted(file.name for file in TOP.glob("scenarios/questions/*.yaml"))
    assert ask("contrast", questions["acks-1-or-all.yaml"]["text"])["contrast"]["sides"] == ["all-cut-off", "one-cut-off"]


def test_without_a_loss_the_other_harm_decides(ask: Ask) -> None:
    variants = {f"in-{time}": {"consumers.c.service": time} for time in ("20ms", "1ms", "50ms", "300ms")}
    assert ask("contrast", system(variants=variants))["contrast"]["sides"] == ["in-1ms", "in-300ms"]
    assert "real broker" in ask("contrast", system(variants=variants, broker={"name": "nats"}))["failure"]["text"]


@pytest.mark.parametrize("name", ["active-or-passive", "confirm-lies", "short-heartbeat"])
def test_the_consumer_of_a_lesson_keeps_up_without_a_fault(ask: Ask, name: str) -> None:
    lesson, = (each for each in ask("open")["opened"]["lessons"] if each["name"] == name)
    replies = ask("run", lesson["text"])
    assert replies["scenario"]["description"]
    assert sum(values_at(json.loads(replies["picture"]["film"]), 9.9)["orders"]) <= 2


def test_a_comparison_has_its_scorecard_despite_a_description(ask: Ask) -> None:
    tables = ask("compare", system(description="Why?", variants={"a": {}, "b": {"consumers.c.service": "5ms"}}))["comparison"]["tables"]
    assert tables[0]["rows"][1]["cells"] == ["lost", "0", "0"]
