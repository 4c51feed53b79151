"""Model-checks generated scenarios, and tests what each sentence of the summary claims: against the scenario, the stored counterexample,
ordinary runs, and a second check that follows the sentence."""
import re

from generated_searches import to_check
from sentences import assert_sentences_are_true

MANY_STATES = "check.states=60000"  # more than any generated limit
HARMS = {"a confirmed message can be lost": {"durability", "none-vanished"}, "a message can be lost": {"none-lost"},
         "a TTL or a limit can remove a message": {"none-lost-by-rule", "none-lost"}, "a consumer can reject a message for good": {"none-dropped"},
         "a message can be processed twice": {"none-duplicated", "no-duplicate"}, "a publish can fail": {"none-failed"}}
KINDS = {"kill", "power-off", "disconnect"}
EVENTS = {" after a power loss": "powered off", " after a crash": "killed", " after a broken connection": "^break ", " while a consumer stalls": "^stall "}
SCOPE = (r"(?P<messages>\d) (?P<further>further )?messages? and (?P<faults>\d) faults?, "
         r"(?:in the usual order|and (?P<reorderings>\d) actions? out of order|(?P<any>in any order))")
ROUND = (r"every schedule (?:without faults|with (?P<faults>\d) faults? \((?P<kinds>[^)]*)\) at any moment), "
         r"(?:everything else in its usual order|(?P<reorderings>\d) actions? out of order|(?P<any>everything else in any order))")


class Check:
    def __init__(self, crashq, scenario, *sets, folder="result"):
        self.crashq, self.scenario, self.used = crashq, scenario, set()
        done = crashq("check", crashq.write("s.yaml", scenario), "--jobs", 1, "--out", folder, "--force", *(f"--set={one}" for one in sets),
                      status=(0, 1, 3))
        self.status, self.stdout, self.result = done.returncode, done.stdout, crashq.result(folder)
        self.traces, self.bounds, self.rounds = self.result["traces"], scenario["check"], iter(self.result["covered"])
        self.fault_names = [next(key for key in fault if key in ("kill", "power-off", "pause")) + str(index + 1)
                            for index, fault in enumerate(scenario["faults"])]

    def again(self, *sets):
        return Check(self.crashq, self.scenario, *sets, folder="again")

    def run_status(self, *options):
        return self.crashq("run", "s.yaml", "--jobs", 1, "--out", "run", "--force", *options, status=(0, 1, 3)).returncode

    def breaks(self, expectation):
        return any(trace.get("expectation") == expectation for trace in self.traces)


def fault_kinds(trace):
    return {fault["kind"] for fault in trace["faults"]}


# ---- failures ----

def can_break(check, match):
    assert check.scenario["expect"][match["key"]] == 0 and check.status == 1 and check.breaks(f"{match['key']} = 0")
    check.crashq("replay", "result", status=1)


def harm(check, match):
    trace = next(trace for trace in check.traces if trace["property"] in HARMS[match["harm"]])
    if match["when"] in EVENTS:
        story = trace["actions"] + [step["events"] for step in trace["story"]["steps"]]
        assert match["when"] == next(words for words, event in EVENTS.items() if any(re.search(event, line) for line in story))
    elif match["when"]:
        assert trace["property"] in [found["property"] for found in check.again("check.faults=0", MANY_STATES).traces]


def mismatch(check, match):
    """The messages that it names are those of the counterexample."""
    events = " ".join(step["events"] for trace in check.traces for step in trace["story"]["steps"])
    assert check.traces and all(f" {message}" in events for message in re.findall(r"p\.1/\d+", match[0]))


def headline(check, match):
    assert int(match["count"]) in [len(trace["actions"]) for trace in check.traces if match["subject"] in (trace["property"], trace.get("expectation"))]


def allowed(check, _):
    queue = check.scenario["queues"]["q"]
    unsafe = queue.get("fsync") == "never" or queue.get("durable") is False or queue.get("replication") == "passive"
    assert unsafe or check.scenario["consumers"]["w"].get("ack") == "auto"
    assert any(trace["property"] == "durability" and not trace["violation"] for trace in check.traces)


def added_fault(check, match):
    added = set(re.split(", | and ", match["kinds"]))
    own = {"disconnect" if "consumer w" in fault.values() else kind for fault in check.scenario["faults"] for kind in KINDS & set(fault)}
    expectation = check.result["trace"]["expectation"]
    assert added <= fault_kinds(check.result["trace"]) - own
    assert not any(added & fault_kinds(trace) for trace in check.again(*match["sets"].split(" --set ")).traces)
    assert not check.again(*(f"check.{kind}s=0" for kind in {*KINDS, "suspicion"} - own)).breaks(expectation)


def remedy(check, match):
    """'ack: auto' is another way to lose a message."""
    changed = check.again(f"queues.q.{match['key']}={match['value']}", "consumers.w.ack=manual")
    assert "durability" not in [trace["property"] for trace in changed.traces]


def failed_run(check, match):
    assert check.status == 1 and check.run_status("--seed", match["seed"]) == 1


def search_passed(check, _):
    assert not any(trace["violation"] for trace in check.traces)


# ---- passes ----

def holds(check, match):
    assert check.status != 1 and all(check.scenario["expect"][key] == 0 for key in re.findall(r"(\S+) = 0", match["asked"] or ""))
    if match["all"] or match["confirmed"]:
        assert not any(trace["property"] == "durability" for trace in check.traces)
    if match["all"]:
        assert check.scenario["expect"]["lost"] == 0


def bounds(check, match):
    """A search with exactly these bounds and more time finds nothing either."""
    assert int(match["messages"]) == check.result["bounds"]["messages"] and int(match["faults"]) <= check.bounds["faults"]
    assert bool(match["further"]) == bool(match["start"]) == (check.bounds.get("from") == "1s")
    reorderings = "unlimited" if match["any"] else match["reorderings"] or 0
    exact = check.again(f"check.faults={match['faults']}", f"check.reorderings={reorderings}", MANY_STATES)
    assert exact.status != 1 and exact.result["truncated_by"] is None
    if match["runs"]:
        assert check.run_status("--runs", match["runs"]) != 1


def assert_kinds(check, match):
    kinds = set(re.split(", | or ", match["kinds"] or "")) - {"", "suspicion"}
    assert not match["kinds"] or kinds == {kind for kind in KINDS if check.bounds.get(f"{kind}s") != 0}


def covered(check, match):
    stored = next(check.rounds)
    assert (int(match["faults"] or 0), int(match["reorderings"] or 0), int(match["states"])) == (stored["faults"], stored["reorderings"], stored["states"])
    assert_kinds(check, match)


def covered_more(check, match):
    stored = next(check.rounds)
    assert (int(match["reorderings"]), int(match["states"])) == (stored["reorderings"], stored["states"])


def stand_ins(check, match):
    assert set(re.split(", | and ", match["faults"])) <= set(check.fault_names)


# ---- no verdict ----

def unfinished(check, match):
    """The named round is within the bounds, and is not among the finished ones."""
    assert check.result["states"] >= check.bounds["states"] and int(match["faults"] or 0) <= check.bounds["faults"]
    named = int(match["faults"] or 0), int(match["reorderings"] or 0)
    assert match["any"] or named not in [(done["faults"], done["reorderings"]) for done in check.result["covered"]]
    assert_kinds(check, match)


def no_round(check, _):
    assert check.status == 3 and "\ncovered " not in check.stdout and check.result["states"] >= check.bounds["states"]


def untested(check, match):
    """After this change, the check no longer asks for it, nor for any other bound on faults."""
    sets = re.findall(r"check\.\S+=\d", match["advice"])
    again = check.again(*sets, MANY_STATES).stdout
    assert check.status == 3 and match["advice"] not in again
    assert "finished search" not in match[0] or "finished search" not in again


def unlisted_disconnects(check, _):
    assert check.scenario["consumers"]["w"].get("heartbeats") == "shared" and check.bounds["disconnects"] == 0


def needs_clock(check, _):
    assert check.scenario["expect"]["max-outage"] == "2s" and check.status != 0


TEMPLATES = {
    can_break: r"(?P<key>\S+) = 0 can break",
    harm: rf"(?P<harm>{'|'.join(HARMS)})(?P<when>{'|'.join(EVENTS)}| without any fault)?",
    mismatch: r"(?:expected|seen): .*",
    headline: r"(?P<subject>.*) breaks after (?P<count>\d+) actions?(?:\. These are the faults and the steps of the message)?:",
    allowed: r"these settings do not promise durability|durability can break, but these settings do not promise it",
    added_fault: r"the check added a (?P<kinds>.*), because a short search with only the scenario's own faults found no such failure\. "
                 r"To search without it, use --set (?P<sets>.*)",
    remedy: r"the queue confirms a message before it is on disk\. Set '(?P<key>\S+): (?P<value>\S+)'",
    failed_run: r".* fails in a run with seed (?P<seed>\d+)",
    search_passed: r"the search found no failure within its bounds\. The run uses the scenario's timing, load and faults",
    holds: r"within the bounds, (?:(?:(?P<all>no message can be lost)|(?P<confirmed>the broker cannot lose a confirmed message))(?:, and |$))?"
           r"(?:no guarantee breaks|what these settings do promise holds|(?P<asked>.*) holds?|)",
    bounds: rf"{SCOPE}(?P<start>, after one run's first 1\.000 s)?(?:; no violation in (?P<runs>\d+) sample runs?)?",
    covered: rf"{ROUND}; (?P<states>\d+) states",
    covered_more: r"\.\.\. and (?P<reorderings>\d) actions? out of order; (?P<states>\d+) states",
    stand_ins: r"in place of (?P<faults>.*), the check tries the kinds of faults in its bounds, at any moment\. Each node that fails counts as one fault",
    unfinished: rf"the search ended early \(reason: states\), in the round for {ROUND}",
    no_round: r"no round was finished \(reason: states\)\. Raise --states, or lower check.messages or check.restarts",
    untested: r".* was not tested(?:\. That needs a finished search with|, because the search never reached it\. Lower it, or set) "
              r"(?P<advice>check\.\S+=\d(?:(?:,| and) check\.\S+=\d)*)(?:, or 'crashq hunt'|; 'crashq hunt' tests it as it is)",
    unlisted_disconnects: r"a run can have disconnects, and that was not tested\. Set check.disconnects and check.faults to 1 or more",
    needs_clock: r"not tested: 'max-outage at most 2s'\. A check has no clock and counts nothing|"
                 r"a check cannot test 'max-outage at most 2s'\. Use 'crashq run' or 'crashq hunt' for that, and check without that",
}


def test_each_sentence_is_true_of_its_check(crashq):
    assert_sentences_are_true(crashq, lambda crashq, rng: Check(crashq, to_check(rng)), 400, TEMPLATES)
