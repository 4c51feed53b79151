"""If no job succeeds for a minute of a steady load, no verdict may pass. The faults and their targets come from
`crashq list faults`, so a new one is tested too. `make test` takes a sample of the pairs, and the nightly tier takes all."""
import csv
import io
import itertools
import os
import re
import subprocess

import pytest

FULL_SIZE = bool(os.environ.get("FULL_SIZE"))
EXPECT = {"availability": "99.9%", "max-outage": "10s", "on-time": "99% within 10s", "harm": "none"}
LOAD_S = 180

QUEUES = {"single": {}, "quorum": {"replication": "quorum"}, "passive": {"replication": "passive"},
          "active": {"replication": "active"}, "log": {"kind": "log", "replication": "passive", "partitions": 2}, "pipeline": {}}
RETRIES = {"requeue": None, "give-up": {"attempts": 1}, "in-queue": {"attempts": "unlimited", "backoff": "1s..4s"},
           "in-queue-thrice": {"attempts": 3, "backoff": "1s..1s"},
           "in-worker": {"attempts": "unlimited", "backoff": "1s..4s", "wait-in": "worker"},
           "in-worker-twice": {"attempts": 2, "backoff": "100ms..100ms", "wait-in": "worker"}}


def is_supported(queue, retry):
    """A log and an active queue cannot take a job back."""
    return not (queue in ("log", "active") and retry.startswith("in-queue")) and (queue, retry) != ("log", "requeue")


SYSTEMS = [system for system in itertools.product(QUEUES, RETRIES) if is_supported(*system)]

# The placeholders of the list, and settings that make each fault as harsh as it can be for 90 s.
NAMES = {"Q": "q", "Z": "a", "P": "p", "C": "w", "D": "db", "R": "r"}
HARSH = {"for": "90s", "restart": "90s", "factor": 10000, "latency": "80s", "by": "+1h", "mtbf": "20s", "mttr": "90s"}
OWN_SETTINGS = {"overload": {"factor": 3}, "clock-drift": {"factor": 2}}


def tables():
    """Each fault with the form of its value and its keys, and all targets."""
    listed = subprocess.run([os.environ["CRASHQ"], "list", "faults"], capture_output=True, text=True, check=True).stdout
    of_faults, of_targets = listed.split("targets (S)\n")
    faults = {name: (form, re.findall(r"(?m)^    (\S+)", keys))
              for name, form, keys in re.findall(r"(?m)^  ([\w-]+): (.+?)  .*\n((?:    .*\n)*)", of_faults)}
    examples = [example.removesuffix(" [I]") for column in re.findall(r"(?m)^  (.+?)  ", of_targets)
                for example in re.split(r", (?!n\d\])", column)]
    return faults, [re.sub(r"\b[A-Z]\b", lambda letter: NAMES[letter[0]], example) for example in examples]


FAULTS, TARGETS = tables()


def fault_entry(name, target):
    form, keys = FAULTS[name]
    settings = {key: HARSH[key] for key in keys if key in HARSH} | OWN_SETTINGS.get(name, {})
    target = re.findall(r"n\d", target) if target.startswith("[") else target
    settings |= {"of": target} if "of" in keys else {}
    if form == "{...}":
        return {name: settings}
    values = {"A <-> B": f"{target} <-> all", "[[A], [B, C]]": [[target], ["n2", "n3"]], "200ms": "80s", "10%": "90%"}
    return {"at": "30s", name: values.get(form, target), **settings}


def scenario(queue, retry, fault):
    worker = {"queue": "q", "count": 4, "service": "10ms", "calls": "db", "job-timeout": "1s"}
    worker |= {"job-retry": RETRIES[retry]} if RETRIES[retry] else {}
    worker |= {} if queue == "log" else {"prefetch": 1}
    system = {"duration": f"{LOAD_S}s", "cluster": {"nodes": 3, "zones": ["a", "b", "c"]}, "network": {"between-zones": "5ms"},
              "dependencies": {"db": {"service": "10ms"}}, "queues": {"q": QUEUES[queue]},
              "producers": {"p": {"queue": "q", "every": "1s"}}, "consumers": {"w": worker}, "faults": [fault], "expect": EXPECT}
    if queue == "quorum":  # the passive queue redirects
        system["cluster"]["routing"] = "forward"
    if queue == "pipeline":
        system["queues"]["first"] = {}
        system["producers"]["p"]["queue"] = "first"
        system["consumers"]["stage"] = {"queue": "first", "publish-to": "q"}
    return system


def cases():
    """Only the workers and their dependency can make attempts fail, so their faults meet more of the systems."""
    systems = itertools.cycle(SYSTEMS[i * 7 % len(SYSTEMS)] for i in range(len(SYSTEMS)))
    for number, (name, target) in enumerate(itertools.product(FAULTS, TARGETS)):
        of_work = target.startswith(("dependency", "consumer"))
        count = (len(SYSTEMS) if of_work else 3) if FULL_SIZE else int(of_work or number % 41 == 0)
        applies = not of_work or FAULTS[name][0] != "{...}" or "of" in FAULTS[name][1]  # chaos has no target
        if count > 0 and applies:
            yield pytest.param(name, target, list(itertools.islice(systems, count)), id=f"{name}-{target}")


def longest_gap_s(crashq):
    jobs = csv.DictReader(io.StringIO(crashq("trace", "out/latest", "--as", "csv").stdout))
    times = sorted([0, LOAD_S, *(min(float(job["done"]), LOAD_S) for job in jobs if job["fate"] == "succeeded")])
    return max(later - earlier for earlier, later in itertools.pairwise(times))


def passed_despite_gap(crashq, queue, retry, fault):
    """The expectations that passed although nothing succeeded for a minute. None: the fault does not apply."""
    if crashq("run", crashq.write("s.yaml", scenario(queue, retry, fault)), "--quiet", status=(0, 1, 2, 3)).returncode == 2:
        return None
    passed = [item["text"] for item in crashq.result()["expectations"] if item["held"]]
    return passed if passed and longest_gap_s(crashq) >= 60 else []


@pytest.mark.parametrize("name, target, systems", list(cases()))
def test_no_verdict_passes_if_nothing_succeeds_for_a_minute(crashq, name, target, systems):
    for queue, retry in systems:
        assert not passed_despite_gap(crashq, queue, retry, fault_entry(name, target)), (queue, retry)


@pytest.mark.parametrize("queue, retry", SYSTEMS if FULL_SIZE else SYSTEMS[5::9])
def test_each_system_is_healthy_without_its_fault_and_stops_with_it(crashq, queue, retry):
    """Otherwise the test above could pass because its scenarios are invalid, or never pass."""
    fault = fault_entry("kill", "dependency db")
    assert passed_despite_gap(crashq, queue, retry, fault) == [] and longest_gap_s(crashq) >= 60
    crashq("run", crashq.write("s.yaml", scenario(queue, retry, fault) | {"faults": []}), status=(0, 1))
    assert all(item["held"] for item in crashq.result()["expectations"][:3])


@pytest.mark.parametrize("name", [name for name in FAULTS if name not in ("unbind", "promote")])  # they need a program or a standby
def test_each_fault_has_a_valid_target(crashq, name):
    def is_valid(target):
        file = crashq.write("s.yaml", scenario("quorum", "give-up", fault_entry(name, target)))
        return crashq("run", file, "--explain", status=(0, 2)).returncode == 0

    assert any(map(is_valid, sorted(TARGETS, key=lambda target: not target.startswith(("n1", "consumer", "producer")))))
