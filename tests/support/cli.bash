# Functions for tests of the command line, which run crashq in a temporary directory and check its output.
# Usage: . cli.bash BUILD_DIR
set -u
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
script_directory=$(realpath "$(dirname "$0")")
crashq=$(realpath "$1/crashq") build_directory=$(realpath "$1")
# shellcheck source=tests/support/needs.bash
. "$top/tests/support/needs.bash"
work=$(mktemp -d) aside=$(mktemp -d)
cd "$work" || exit 1
export XDG_STATE_HOME=$aside/state # crashq remembers the paths of brokers there
export CRASHQ_NO_RERUNS=${CRASHQ_NO_RERUNS-1} # the search for causes and fixes often takes longer than the runs; see `explained`
failures=0
said=

# explains: from here on, crashq searches for causes and fixes, and an audit for its plan. `explained COMMAND...`: only in this command.
# A test needs them also to show that an explanation is absent.
explains() { CRASHQ_NO_RERUNS=0; }
explained() { CRASHQ_NO_RERUNS=0 "$@"; }

compile() { ${CC:-gcc} -std=c23 -D_GNU_SOURCE "$@"; }

# A file has the failures, so that those in a pipeline or a subshell count, however the script ends.
fail() { printf 'after: %s\n  %s\n' "$said" "$1" | tee -a "$aside/failures"; failures=$((failures + 1)); }
command_not_found_handle() { PATH=/usr/bin:/bin fail "there is no command $1" >&2; return 127; }
finish() { [ ! -s "$aside/failures" ] || exit 1; }
leave() { # [process to kill]
  local status=$?
  [ -z "${1:-}" ] || kill -KILL "$1" 2>/dev/null
  [ ! -s "$aside/failures" ] || { status=1; echo "$(grep -c ^after: "$aside/failures") failures, the first $(head -n 2 "$aside/failures")"; }
  rm -rf "$work" "$aside"
  exit "$status"
}
trap leave EXIT
trap 'fail "the test was terminated"; exit' TERM

# provided NEED...: whether this machine meets the needs of the next part (needs.bash). If not, the test counts as skipped.
provided() {
  needs_are_met "$build_directory" "$@" && return
  [ "${NO_SKIPS:-}" != 1 ] || fail 'NO_SKIPS=1 allows no skipped test'
  return 1
}
# requires NEED...: the same for the rest of the test. Earlier failures still count.
requires() { provided "$@" || exit 0; }

# status STATUS ARGUMENTS...: runs crashq and checks its exit status; the output is in ./stdout and ./stderr.
# A command that gives a verdict must also print it, because a program that does nothing has the status 0, too.
status() {
  local wanted=$1 got; shift
  said="crashq $*"
  "$crashq" "$@" >stdout 2>stderr; got=$?
  [ "$got" = "$wanted" ] || { fail "exit status $got, not $wanted"; head -n 5 stdout stderr; }
  case $got:${1:-} in
  0:run | 0:compare | 0:hunt | 0:check | 0:tune | 0:audit | 0:merge | 0:live | 0:test) [ -s stdout ] || fail 'it printed no result' ;;
  esac
}
# prints FILE TEXT: the file contains the text; lacks FILE TEXT: it does not; silent FILE: the file is empty
prints() {
  [[ -n $2 && $2 != *$'\n'* ]] || fail "the text '$2' is not one line" # grep would accept any of the lines
  grep -qF -e "$2" "$1" || { fail "$1 does not say '$2' but:"; head -n 12 "$1"; }
}
lacks() { grep -qF -e "$2" "$1"; case $? in 0) fail "$1 says '$2'" ;; 2) fail "$1 cannot be read" ;; esac; }
silent() { exists "$1"; [ ! -s "$1" ] || { fail "$1 is not empty:"; head -n 5 "$1"; }; }
# verdict PASS|FAIL|UNSURE|none [TEXT]: ./stdout shows this verdict and no other, and one of its reasons contains the text
verdict() {
  local shown
  grep -E '^(PASS|FAIL|UNSURE)(  |$)' stdout >"$aside/verdict"
  shown=$(cut -d ' ' -f 1 "$aside/verdict" | sort -u)
  [[ -s stdout && ${shown:-none} = "$1" ]] || { fail "the verdict is ${shown:-none}, not $1:"; head -n 5 stdout; }
  [ $# = 1 ] || prints "$aside/verdict" "$2"
}
# never GREP_ARGUMENTS...: grep can read the files, and finds nothing
never() { grep "$@"; [ $? = 1 ] || fail "'grep $*' found something, or cannot read a file"; }
# same FILE FILE: both have the same content, which is not empty. A file can be a pipe.
same() {
  cat "$1" >"$aside/same"
  [ -s "$aside/same" ] || fail "$1 is empty or missing"
  diff "$aside/same" "$2" >"$aside/differences" || { fail "$1 and $2 differ:"; head -n 5 "$aside/differences"; }
}
exists() { [ -e "$1" ] || fail "there is no $1"; }
gone() { [ ! -e "$1" ] || fail "there is still $1"; }
# A confined program cannot create a file to show that it has started, but it can write a line to a pipe, with `echo 1<>FILE`.
# pipe_open FILE: makes that pipe. starts_counted: prints how many lines have arrived since the last call.
pipe_open() { mkfifo "$1" && exec 7<>"$1"; }
starts_counted() { while read -rt 0 -u 7; do read -ru 7; echo; done | wc -l; }
has_started() { [ "$(starts_counted)" -gt 0 ]; }
not_started() { ! has_started || fail 'a program was started'; }
# value FILE KEY: prints the first value of the key in a JSON text, which must have it
value() { sed -n "s/^ *\"$2\": \(.*[^,]\),*\$/\1/p" "$1" | grep -m 1 . || fail "$1 has no key $2" >&2; }

# holds [FILE] FILTER: jq gives at least one answer for the JSON file, and all are true. A script can set the default file, and
# definitions for its filters. For jq, a missing field is less than any number, so <, <=, > and >= are made to refuse it.
result_file=out/latest/result.json jq_prefix=
holds() {
  local file=$result_file filter=${*: -1} strict='def known: if . == null then error("a compared value is missing") else . end;
    def below(a; b): (a | known) < (b | known); def _less(a; b): below(a; b); def _greater(a; b): below(b; a);
    def _lesseq(a; b): below(b; a) | not; def _greatereq(a; b): below(a; b) | not;'
  [ $# = 1 ] || file=$1
  jq -en "$strict [inputs | $jq_prefix $filter] | length > 0 and all" "$file" >/dev/null ||
    fail "not true of $file: $filter; got $(jq -c "$jq_prefix ${filter% == *}" "$file" 2>&1 | head -c 400)"
}
# breaks FOLDER TEXT: this expectation of the result has failed
breaks() { holds "$1/result.json" ".expectations[] | select(.text == \"$2\") | .tested and .held == false"; }
# replays STATUS ARGUMENTS...: crashq replay gives the recorded events
replays() { status "$1" replay "${@:2}" --json; holds stdout .identical; }

# sized SMALL FULL: prints the first word, or the second one with FULL_SIZE=1, as in the nightly tier
sized() { if [ -z "${FULL_SIZE:-}" ]; then echo "$1"; else echo "$2"; fi; }

# pytest_cases FILE [ARGUMENT...]: runs the cases of a pytest file, whose path is relative to the script. They can use the fixture
# `crashq` (crashq_plugin.py). PYTEST_ADDOPTS='-k NAME' selects cases by name.
pytest_cases() {
  local unused_plugins=(-pno:{cacheprovider,doctest,junitxml,legacypath,logging,pastebin,stepwise,unittest}) # loading them is slow
  requires pytest
  said="pytest $*"
  CRASHQ=$crashq PYTHONPATH=$top/tests/support PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 python3 -B -m pytest -q --tb=short -p crashq_plugin \
    "${unused_plugins[@]}" --rootdir="$script_directory" --basetemp="$work/pytest" "$script_directory/$1" "${@:2}"
  case $?:${PYTEST_ADDOPTS:-} in 0:* | 5:?*) ;; *) fail 'it failed' ;; esac # 5: no case was selected
}

# scenario FILE [LINE...]: writes a small scenario (10 messages, no faults) with these lines added
scenario() {
  local file=$1; shift
  cat >"$file" <<'END'
name: ten messages
duration: 1s
queues: {q: {}}
producers: {p: {queue: q, every: 100ms, messages: 10}}
consumers: {c: {queue: q}}
END
  [ $# -eq 0 ] || printf '%s\n' "$@" >>"$file"
}

# offers WORDS ARGUMENTS...: bash completes the last argument to these words. Evaluate 'crashq describe completion' first.
completed() { # words after crashq
  COMP_WORDS=("$crashq" "$@") COMP_CWORD=$#
  _crashq "$crashq" "${COMP_WORDS[-1]}" "${COMP_WORDS[-2]}"
  echo "${COMPREPLY[*]}"
}
offers() { [ "$(completed "${@:2}")" = "$1" ] || fail "'${*:2}' completes to '$(completed "${@:2}")', not '$1'"; }
