# Functions for tests of programs with the broker of a recipe. Usage: . recipes.bash BUILD_DIR
# shellcheck source=tests/real/programs/samples/libraries.bash
. "$(dirname "${BASH_SOURCE[0]}")/../samples/libraries.bash"
prepare_recipes
# shellcheck source=tests/support/cli.bash
. "$(dirname "${BASH_SOURCE[0]}")/../../../support/cli.bash" "$1"
export PYTHONPATH=$cache/recipes
python=$(python3 -c 'import sys; print(sys.executable)') # without a wrapper such as that of pyenv
# shellcheck disable=SC2034 # holds reads it
result_file=result/result.json

# run_recipe STATUS BROKER RECIPE FAILURES PROGRAM [ARGUMENT...]: the result is in ./result
run_recipe() {
  local sooner=()
  [ "$1" = 0 ] || sooner=(--set program.patience=15s) # a finding needs several runs, and each waits so long
  status "$1" test --broker "$3" --broker-dir "$("$top/tests/brokers" "$2")" --only "$4" --set duration=10s "${sooner[@]}" \
    --jobs 1 --force --out result -- "$python" "$programs/recipes/$5" "${@:6}"
}
copes() { run_recipe 0 "$@"; holds '.test | .ledger and .limits == [] and all(.failures[]; .outcome == "held")'; }
