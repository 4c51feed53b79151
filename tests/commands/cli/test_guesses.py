"""A rejected command line ends with the corrected one, which must work."""
# Requires: gnuplot
import shlex

import pytest

SCENARIO = """\
name: shop
duration: 2s
cluster: {nodes: 3}
queues: {orders: {replication: passive}}
producers: {web: {queue: orders, rate: 10/s}}
consumers: {worker: {queue: orders, dedupe: {}}}
variants:
  active: {queues: {orders: {replication: active}}}
  passive: {}
"""

GUESSES = {
    "a.yaml --seed 2": "crashq run a.yaml --seed 2",
    "run a.yaml --seed 42 --variant passive": "crashq run a.yaml --seed 42 --only passive",
    "run a.yaml --seeds 3..5": "crashq run a.yaml --seed 3 --runs 3",
    "run a.yaml --seeds=4": "crashq run a.yaml --runs 4",
    "run a.yaml --seed 1-2 -v": "crashq run a.yaml --seed 1 --runs 2 --verbose",
    "run a.yaml --csv results.csv": "crashq run a.yaml; crashq report out/latest -o results.csv",
    "run --csv a.yaml": "crashq run a.yaml; crashq report out/latest --as csv",
    "run a.yaml -o 'my report.html'": "crashq run a.yaml; crashq report out/latest -o 'my report.html'",
    "run a.yaml -o results": "crashq run a.yaml --out results",
    "run a.yaml passive": "crashq run a.yaml --only passive",
    "compare a.yaml active passive": "crashq compare a.yaml --only active,passive",
    "compare a.yaml --set network.latency=1ms,2ms": "crashq compare a.yaml --vary network.latency=1ms,2ms",
    "sweep a.yaml --set network.latency=1ms,2ms": "crashq compare a.yaml --vary network.latency=1ms,2ms",
    "compare a.yaml --plot b.png": "crashq compare a.yaml; crashq plot out/latest -o b.png",
    "run a.yaml --duration 3s": "crashq run a.yaml --set duration=3s",
    "compare a.yaml --load-balancing random,least-loaded": "crashq compare a.yaml --vary queues.orders.dispatch=random,least-loaded",
    "sweep a.yaml network.latency 1ms,2ms": "crashq compare a.yaml --vary network.latency=1ms,2ms",
    "sweep a.yaml cluster.detector.timeout=1s,2s": "crashq compare a.yaml --vary cluster.detector.timeout=1s,2s",
    "compare a.yaml --vary cluster.detector.timeout=200ms..2s": "crashq compare a.yaml --vary cluster.detector.timeout=200ms,500ms,1s,2s",
    "sweep a.yaml consumers.worker.count 1..4": "crashq compare a.yaml --vary consumers.worker.count=1,2,4",
    "compare a.yaml --set producers.web.retry.backoff=5ms..1s -n 2": "crashq compare a.yaml --set producers.web.retry.backoff=5ms..1s --runs 2",
    "compre a.yaml --rns 2": "crashq compare a.yaml --runs 2",
    "trace --seed 4 a.yaml --all": "crashq run --seed 4 a.yaml; crashq trace out/latest --all",
    "plot a.yaml --timeline": "crashq run a.yaml; crashq plot out/latest --kind timeline",
    "report a.yaml -o b.pdf": "crashq run a.yaml; crashq report out/latest -o b.html",
    "replay a.yaml --seed 42": "crashq run a.yaml --seed 42",
}


@pytest.mark.parametrize("guess", GUESSES)
def test_the_printed_command_works(crashq, guess):
    crashq.write("a.yaml", SCENARIO)
    done = crashq(*shlex.split(guess), status=(2, 4))
    assert done.stderr.splitlines()[-1] == "Try: " + GUESSES[guess]
    assert not (crashq.directory / "out").exists()
    for command in GUESSES[guess].split("; "):
        crashq(*shlex.split(command)[1:])


@pytest.mark.parametrize("words", ["frobnicate a.yaml", "run a.yaml --variant passive --frobnicate", "run a.yaml --set duration=x",
                                   "run a.yaml --set faults=[x,y]", "run a.yaml --variant", "run a.yaml --set network.latency=1ms..5ms",
                                   "compare a.yaml --vary cluster.nodes=5..3", "replay repro.yaml --seed 1",
                                   "trace result a.yaml --runs 2"])
def test_no_command_is_offered_without_a_complete_correction(crashq, words):
    crashq.write("a.yaml", SCENARIO)
    assert "Try: " not in crashq(*shlex.split(words), status=2).stderr


@pytest.mark.parametrize("guess, meant", [("diff one two", "crashq compare one/scenario.yaml two/scenario.yaml"),
                                          ("export one --csv one.csv", "crashq report one -o one.csv"),
                                          ("trace one --lost", "crashq trace one")])
def test_the_printed_command_works_on_results(crashq, guess, meant):
    for folder, variant in ("one", "active"), ("two", "passive"):
        crashq("run", crashq.write("a.yaml", SCENARIO.split("variants")[0].replace("passive", variant)), "--out", folder)
    assert crashq(*guess.split(), status=(2, 4)).stderr.splitlines()[-1] == "Try: " + meant
    crashq(*meant.split()[1:])


def test_guessed_measures_are_corrected(crashq):
    crashq("compare", crashq.write("a.yaml", SCENARIO), "--runs", 2)
    meant = "crashq plot out/latest --measure availability,lost,completion.p99 -o a.svg"
    assert crashq("plot", "out/latest", "--measure", "availability,loss,latency", "-o", "a.svg", status=2).stderr.splitlines()[-1] == "Try: " + meant
    crashq(*meant.split()[1:])


def test_help_on_a_topic_names_the_command_that_lists_it(crashq):
    assert crashq("help", "faults").stdout.splitlines()[-1] == "'faults' is not a command. To search for it, try 'crashq list faults'."
