# Functions for the tests that build or run crashq as on another machine. Usage: . machines.bash BUILD_DIR
# shellcheck source=tests/support/cli.bash
. "$(dirname "${BASH_SOURCE[0]}")/../support/cli.bash"
explains
unset MAKEFLAGS MFLAGS MAKELEVEL MODE SAN BUILD REAL
export JOBS=${JOBS:-2} CRASHQ_CACHE=${CRASHQ_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/crashq}

# must COMMAND...: ends the test if the command fails. Its output is in $work/log.
must() {
  said=$*
  "$@" >"$work/log" 2>&1 || { grep -vE '^  (ok|skip|CC|AR|LINK) |^ +[0-9]* [|] ' "$work/log" | tail -n 150; said=${said:0:300}; fail 'it failed'; exit 1; }
}

# copy_source DIRECTORY: like an unpacked source archive, the copy has no .git.
copy_source() {
  mkdir -p "$1"
  tar -C "$top" --format=posix --exclude={./.git,./build,./out,./crashq,node_modules} -c . | tar -C "$1" -x
}

# conda_environment DIRECTORY ARGUMENT...
conda_environment() { must micromamba create --yes --prefix "$@" --override-channels --channel conda-forge; }

# install_python: creates $work/python as the install guide does. Another user or a new system cannot use this user's Python.
install_python() {
  conda_environment "$work/python" python=3.15 pip
  PATH=$work/python/bin:$PATH must "$top/tests/setup" test
}

# same_demo DIRECTORY: `make demo` has written the same results there as this machine's crashq does.
same_demo() {
  ln -sfn "$top/scenarios" scenarios
  status 0 compare scenarios/start-here/shop.yaml --replication all --faults standard --out out/demo --force --quiet
  status 0 check scenarios/start-here/shop.yaml --replication all --set check.faults=1 --out out/demo-check --force --quiet
  must diff -r --exclude='.*' out/demo "$1/demo"
  must diff -r --exclude='.*' out/demo-check "$1/demo-check"
  prints "$1/demo.html" '<figure class="diagram"><picture>'
  prints "$1/demo.svg" '</svg>'
}

# same_result ARGUMENT...: the command in `other` writes the same files as crashq.
compared=0
same_result() {
  local here there
  said="crashq $*"
  rm -rf here there
  "$crashq" "$@" --quiet --jobs 1 --out here >stdout 2>stderr
  here=$?
  "${other[@]}" "$@" --quiet --jobs 2 --out there >stdout 2>stderr
  there=$?
  [ $here = $there ] || fail "the exit status is $there instead of $here: $(head -n 3 stderr)"
  exists here/result.json
  diff -r --exclude='.*' here there >differences || fail "$(head -n 12 differences)"
  compared=$((compared + 1))
}

# same_results COMMAND...: this other crashq writes the same bytes for runs, a comparison, a hunt and model checks.
same_results() {
  local other=("$@") compared=0 scenario
  for scenario in "$top"/scenarios/{.,models,profiles,real-bugs}/*.yaml; do
    grep -q '^vary:' "$scenario" || same_result run "$scenario" --seed 7
  done
  same_result compare "$top/scenarios/start-here/primary-crash.yaml" --runs 3
  same_result hunt --swarm --runs 40
  # A check ends after a minute, which an emulator can exceed on a busy machine.
  same_result check "$top/scenarios/check/no-fsync.yaml" --set check.for=1h
  same_result check "$top/scenarios/check/quorum.yaml" --set check.faults=1 --set check.reorderings=2 --set check.for=1h
  echo "Compared $compared results."
}

# become_ordinary_user DIRECTORY: if root runs the test, user 65534 gets this directory, and runs each `as_user` command.
unprivileged=() user_path=$work/python/bin:/usr/local/bin:/usr/bin:/bin
become_ordinary_user() {
  [ "$(id -u)" = 0 ] || return 0
  must chown 65534:65534 "$work"
  must chown -Rh 65534:65534 "$1"
  unprivileged=(setpriv --reuid=65534 --regid=65534 --clear-groups)
}
as_user() { "${unprivileged[@]}" env -i HOME="$work" PATH="$user_path" JOBS="$JOBS" "$@"; }

# skipped_only_for PATTERN: `make test` has skipped tests, and the pattern matches each reason.
skipped_only_for() {
  grep -E '^[0-9]+ skipped tests? need' log >reasons || fail 'no test was skipped'
  never -vE "$1" reasons
  echo "Without $1, the tests ended with $(grep -E '^[0-9]+ passed' log)."
}
