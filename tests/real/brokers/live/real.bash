# Functions for tests with a real broker. Usage: . real.bash BUILD_DIR BROKER   (NATS=nats-2.15 replaces the broker nats)
# shellcheck source=tests/support/cli.bash
. "$(dirname "${BASH_SOURCE[0]}")/../../../support/cli.bash"
broker_dir=$("$top/tests/brokers" "${2/nats/${NATS:-nats}}") || exit 1
broker=(--broker "${2%%-*}" --broker-dir "$broker_dir")

# live STATUS [ARGUMENT...] <SCENARIO: the result is in ./result
live() {
  local before=$failures
  status "$1" live - "${broker[@]}" --quiet --force --out result "${@:2}"
  [ "$failures" -eq "$before" ] || { cat stdout; finish; }
}
# part PART CONDITION: expressions of jq about result.json
part() { holds result/result.json "$1 | $2"; }
# follows FILE PATTERN...: lines match in this order
follows() {
  local rest; rest=$(<"$1")
  for pattern in "${@:2}"; do
    grep -qE -e "$pattern" <<<"$rest" || { fail "$1 has no '$pattern' in its place"; return; }
    rest=$(sed -E "0,\\#$pattern#d" <<<"$rest")
  done
}
