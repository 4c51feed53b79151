# The summary of all recordings, and then a section with the cases of each broker, from the outputs of `crashq live --against FILE --json`.
def short: if . == null then "-" elif . >= 10 then (. * 10 | round) / 10 else (. * 100 | round) / 100 end;
def row: "| \(map(tostring) | join(" | ")) |";
def head: row, (map("---") | row);
def pair: "\(.predicted.median | short) / \(.measured.median | short)";
def cell: if .verdict == "agrees" then pair else "**\(pair)**" end;
def filled: . as $rows # a queue without producers or consumers has no gaps
  | (["publish", "delivery"] | map("availability.\(.).max_gap") + ["messages.\("lost", "rejected", "duplicated")"] + map("availability.\(.).connections_lost")) as $first
  | [$first[] as $measure | first($rows[] | select(.measure == $measure)) // {verdict: "agrees"}] + map(select(.measure | IN($first[]) | not));
def cases: [.[] | .variant as $fault | .comparison | group_by(.queue)[] | {$fault, queue: .[0].queue, values: filled}];
def agreeing: map(select(.verdict == "agrees")) | length;
def agrees: .values | agreeing == length;
def title: "\(.[0].broker) \(.[0].version)\(.[0].set)";
def further: .values[7:] | map(select(.predicted.median > 0 or .measured.median > 0) | "`\(.measure | ltrimstr("messages."))` \(cell)") | join(", ");

map(.live + {set: ([.scenario | scan(", (?:drawn|rules|alarms)")][0] // "")} | if .seeds_stopped > 0 then error("simulated seeds of \(.broker), \(.variant) stopped early") else . end)
| group_by([.set == "", .broker, .version, .set]) | reverse
| (["broker", "cases", "agree in all measures", "agree in the gap between confirms", "agree in lost messages"] | head),
  (.[] | [title, (cases | length, (map(select(agrees)) | length), (map(.values[0]) | agreeing), (map(.values[2]) | agreeing))] | row),
  (.[] | (.[0].set == ", rules") as $rules | "", "## \(title)", "",
    "\(map(.runs) | min) runs of each fault on \(.[0].machine.cores) cores. Runs with the warning of a busy machine: \(map(.machine.busy_runs) | add) of \(map(.runs) | add).", "",
    (["fault", "queue", "confirm gap (s)", "delivery gap (s)", "lost", "rejected", "processed again", "producer disconnects",
      "consumer disconnects", ("measures of the rules" | select($rules)), "verdict"] | head),
    (cases[] | [.fault, .queue, (.values[:7][] | cell), (further | select($rules)), (if agrees then "agrees" else "**differs**" end)] | row))
