# Compares the conclusions in the formats of a result. Source it after cli.bash.

# The terminal writes "evidence TEXT" for the statement "Evidence: TEXT.", and a check adds the time of a finding.
plain() { sed -E 's/^([A-Za-z]+):? +/\L\1 /; s/ \([0-9.]+ s\)$//; s/\.$//'; }

# The number of statements of a page, its verdict, and the statements. One query reads them all, because the page is large.
statements='(//section[@class="conclusion"]/ul/li | //p[@class="reason"][not(ancestor::*[@popover])])'
page_query="concat(count($statements), '"$'\n'"', //span[contains(@class, 'verdict')]$(printf ", '\n', ${statements}[%d]" {1..60}))"

# formats_agree TERMINAL HTML MARKDOWN JUNIT
formats_agree() {
  local count verdict format
  { read -r count; read -r verdict; grep . | plain >page; } < <(xmllint --html --xpath "$page_query" "$2" 2>/dev/null)
  ((${count:-0} >= 1 && count <= 60)) || fail "the conclusion of the page has ${count:-no} statements"
  plain <"$1" >terminal
  sed 's/^- //; s/^\*\*\([A-Z]*\)\*\*/\1/; s/\\//g; s/\xe2\x81\xa0//g' "$3" | plain >markdown
  xmllint --xpath 'string(//system-out)' "$4" | plain >junit
  for format in terminal junit markdown; do never -vxFf $format page; done
  # The conclusion of the terminal is the paragraph that begins with the page's first statement. JUnit has the details too.
  never -vxFf junit < <(first=$(grep -m 1 -Ev '^(pass|fail|unsure|note|evidence) ' page || echo none) \
    awk -v RS= 'index($0, ENVIRON["first"]) == 1 { print; exit }' terminal)
  [ "$(grep -m 1 -oP '^(PASS|FAIL|UNSURE)(?=  |$)' "$1")" = "$verdict" ] || fail "only the page has the verdict '$verdict'"
}
