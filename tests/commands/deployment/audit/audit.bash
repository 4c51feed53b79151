# Functions for tests of 'crashq audit'. Usage: . audit.bash, after cli.bash
# shellcheck disable=SC2154,SC2034 # cli.bash sets $top, and the tests use $inputs
explains
inputs=$top/tests/commands/deployment/audit/inputs

# shellcheck disable=SC2016 # variables of jq
jq_prefix='def cell($q; $f): .cells[] | select(.queue == $q and .failure == $f);
  def worst($h): [.cells[][$h].value] | max;
  def step($name): .plan.steps[] | select(.name == $name);
  def remedy($q; $f; $h): .risks[] | select(.queue == $q and .failure == $f and .harm == $h).remedy;'
ask() { jq -er "$jq_prefix $1" out/latest/result.json; }
# first_line_has TEXT: the first statement of the conclusion in ./stdout
first_line_has() { sed -n '/^$/ { n; p; q }' stdout >first-line; prints first-line "$1"; }
# slowly N: sets $slowly to options that give the first N example producers the lowest rate, which saves time
slowly() {
  slowly=()
  for ((i = 1; i <= $1; i++)); do slowly+=(--set "producers.producer$i.rate=2/s"); done
}
