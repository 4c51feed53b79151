# The tables of docs/reference/keys.md, from the output of `crashq list keys`. The program prints some places in several parts; each
# place gets one table. With -v title=TEXT, the input is one list of values instead, and gives one table under this title.
function escaped(text) {
  gsub(/[*|<[]/, "\\\\&", text)
  return text
}

function default_cell(text) {
  return text ~ /^: / || text ~ /^ in rounds/ ? escaped(substr(text, text ~ /^:/ ? 3 : 2)) : "`" substr(text, 2) "`"
}

function heading(place) {
  if (place == "a scenario") return "Top level"
  if (place == "a binding") return "An entry of `bindings`"
  if (place == "a fault") return "An entry of `faults`"
  return sub(/^a fault's /, "", place) ? "`" place "` in a fault" : "`" place "`"
}

NF == 0 { next }

title != "" {
  if (!values++) printf "\n## %s\n\n| value | meaning |\n|---|---|\n", title
  split($0, cell, /  +/)
  printf "| `%s` | %s |\n", cell[2], escaped(cell[3])
  next
}

/^[^ ]/ {
  place = $0
  if (!(place in rows)) order[++places] = place
  next
}

{
  meaning = $0
  fallback = ""
  sub(/^ +[^ ]+ +/, "", meaning)
  if (match(meaning, / \(default:? .*\)$/)) {
    fallback = default_cell(substr(meaning, RSTART + 9, RLENGTH - 10))
    meaning = substr(meaning, 1, RSTART - 1)
  }
  rows[place] = rows[place] sprintf("| `%s` | %s | %s |\n", $1, fallback, escaped(meaning))
}

END {
  for (i = 1; i <= places; i++)
    printf "\n## %s\n\n| key | default | meaning |\n|---|---|---|\n%s", heading(order[i]), rows[order[i]]
}
