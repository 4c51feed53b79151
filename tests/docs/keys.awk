# The body of docs/reference/keys.md, from the output of `crashq list keys --all`: a table of the basic keys, then a table of the others
# for each place. A key with the same row as in an earlier table only gets a reference to that table.
# With -v title=TEXT, the input is one list of values instead, and gives one table under this title.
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

function anchor(place, text) {
  text = tolower(heading(place))
  gsub(/[`.]/, "", text)
  gsub(/ /, "-", text)
  return text
}

function path(place) {
  return place == "a scenario" ? "" : place == "a fault" ? "faults.NAME." : place "."
}

BEGIN { header = "| key | type and values | default | meaning |\n|---|---|---|---|\n" }

NF == 0 { next }

title != "" {
  if (!values++) printf "\n## %s\n\n| value | meaning |\n|---|---|\n", title
  split($0, cell, /  +/)
  printf "| `%s` | %s |\n", cell[2], escaped(cell[3])
  next
}

/^[^ ]/ {
  place = $0
  next
}

{
  if (!(place in seen)) order[seen[place] = ++places] = place
  meaning = $0
  fallback = ""
  sub(/^ +[^ ]+ +[^ ]+ +/, "", meaning)
  type_end = index(meaning, "]")
  type = substr(meaning, 2, type_end - 2)
  gsub(/'/, "`", type)
  meaning = substr(meaning, type_end + 2)
  if (match(meaning, / \(default:? .*\)$/)) {
    fallback = default_cell(substr(meaning, RSTART + 9, RLENGTH - 10))
    meaning = substr(meaning, 1, RSTART - 1)
  }
  row = sprintf("| `%s` | %s | %s | %s |\n", $1, type, fallback, escaped(meaning))
}

$2 == "basic" {
  first_place[row] = place
  basics = basics sprintf("| `%s%s` | %s | %s | %s |\n", path(place), $1, type, fallback, escaped(meaning))
  rows[place, $2] = rows[place, $2] (rows[place, $2] == "" ? " `" : ", `") $1 "`"
  next
}

row in first_place {
  shared[place, first_place[row]] = shared[place, first_place[row]] ", `" $1 "`"
  next
}

{
  first_place[row] = place
  rows[place, $2] = rows[place, $2] row
}

END {
  if (places) printf "\n## Basic keys\n\n%s", header basics
  for (i = 1; i <= places; i++) {
    place = order[i]
    printf "\n## %s\n", heading(place)
    if ((place, "basic") in rows) printf "\n[Basic](#basic-keys):%s.\n", rows[place, "basic"]
    for (j = 1; j < i; j++)
      if ((place, order[j]) in shared) printf "\nAs in [%s](#%s): %s.\n", heading(order[j]), anchor(order[j]), substr(shared[place, order[j]], 3)
    if ((place, "advanced") in rows) printf "\n%s", header rows[place, "advanced"]
    if ((place, "profiles") in rows) printf "\nSet by profiles:\n\n%s", header rows[place, "profiles"]
  }
}
