# Small results of each kind, for the tests of `crashq report`. Source it after cli.bash.

# shellcheck disable=SC2016
hostile='</script><img src=x onerror=alert(1)> <!-- ]]> &amp; `a` [b](c) | *d* @e'

# n1 leads until it is killed at 1.5 s, with a backlog that only it has. From 3 s to 3.5 s, n2 cannot reach n3.
cat >crash.yaml <<'END'
name: crash
duration: 4s
drain: {for: 10s}
measures: {window: 100ms, deadline: 50ms}
cluster: {nodes: 3}
queues: {q: {replication: passive, confirm-after: primary, ship: {every: 2s}}}
producers: {p: {queue: q, every: 20ms}}
consumers: {c: {queue: q, prefetch: 1}}
faults:
  - {name: backlog, at: 1s, stall: consumer c, for: 1s}
  - {name: death, at: 1500ms, kill: leader of q, restart: 1s}
  - {name: wire, at: 3s, cut: n2 -> n3, for: 500ms}
expect: {lost: 0}
variants:
  lazy: {}
  safe: {queues.q: {confirm-after: all, ship: {every: 0s}}}
END

# A result in the form of `crashq live`, made from the folder `run`.
live_make() {
  cp -r run live
  rm live/repro.yaml
  mkdir live/seed-1
  jq '.kind = "live" | .fingerprint = null |
    .live = {broker: "NATS", version: "2", runs: 1, notes: ["a note"], comparison: [{queue: "q", verdict: "differs",
    measure: "messages.lost", predicted: {median: 7, low: 6, high: 8}, measured: {median: 1, low: 1, high: 1}}]}' run/result.json >live/result.json
  printf '%s\n' time,event,actor,peer,message,queue,fault,value 1.234567,published,p.1,n1,p.1/9,q,,0 1.5,killed,n1,,,,death,0 \
    2.5,restarted,n1,,,,,0 4,lost,,,p.1/9,q,,0 >live/seed-1/history.csv
}

results_make() {
  status 1 run crash.yaml --out run
  status 0 run crash.yaml --only safe --seed 5 --runs 6 --out runs
  status 1 compare crash.yaml --only safe,lazy --runs 6 --out comparison
  status 1 compare crash.yaml --runs 2 --vary network.latency=1ms,2ms --vary cluster.nodes=3,5 --out sweep
  status 1 hunt crash.yaml --seed 3 --runs 2 --jobs 1 --out hunt
  scenario power.yaml 'check: {messages: 1}' 'expect: {lost: 0}'
  status 1 check power.yaml --set queues.q.fsync=never --jobs 1 --out check
  status 0 tune crash.yaml --only safe --vary network.latency=5ms,1ms --minimize confirm.p50 --runs 6 --out tuning
  status 0 audit power.yaml --set queues.q.fsync=never --out audit
  live_make
  sed 's/name: death/name: *text/; s/^name: crash/description: *text/' crash.yaml | cat <(echo "name: &text '$hostile'") - >hostile.yaml
  status 1 run hostile.yaml --out hostile
}
