# The results of docs/fidelity.md, from the outputs of `crashq live --against FILE --json`.
def short: if . == null then "-" elif . >= 10 then (. * 10 | round) / 10 else (. * 100 | round) / 100 end;
def row: "| \(map(tostring) | join(" | ")) |";
def head: row, (map("---") | row);
def pair: "\(.predicted.median | short) / \(.measured.median | short)";
def cell: if .verdict == "agrees" then pair else "**\(pair)**" end;
def cases: [.[] | .variant as $fault | .comparison | group_by(.queue)[] | {$fault, queue: .[0].queue, values: .}];
def agreeing: map(select(.verdict == "agrees")) | length;
def agrees: .values | agreeing == length;
def title: "\(.[0].broker) \(.[0].version)";

map(.live | if .seeds_stopped > 0 then error("simulated seeds of \(.broker), \(.variant) stopped early") else . end)
| group_by([.broker, .version]) | reverse
| (["broker", "cases", "agree in all measures", "agree in the gap between confirms", "agree in lost messages"] | head),
  (.[] | [title, (cases | length, (map(select(agrees)) | length), (map(.values[0]) | agreeing), (map(.values[2]) | agreeing))] | row),
  (.[] | "", "### \(title)", "",
    "\(map(.runs) | min) runs of each fault on \(.[0].machine.cores) cores. Runs with the warning of a busy machine: \(map(.machine.busy_runs) | add) of \(map(.runs) | add).", "",
    (["fault", "queue", "confirm gap (s)", "delivery gap (s)", "lost", "rejected", "processed again", "producer disconnects",
      "consumer disconnects", "verdict"] | head),
    (cases[] | [.fault, .queue, (.values[] | cell), (if agrees then "agrees" else "**differs**" end)] | row))
