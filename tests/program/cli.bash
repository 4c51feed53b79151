# Functions for tests of the command line, which run crashq in a temporary directory and check its output.
# Usage: . cli.bash BUILD_DIR
set -u
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
crashq=$(realpath "$1/crashq")
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failures=0
said=

fail() { printf 'after: %s\n  %s\n' "$said" "$1"; failures=$((failures + 1)); }

# status STATUS ARGUMENTS...: runs crashq and checks its exit status; the output is in ./stdout and ./stderr
status() {
  local wanted=$1 got; shift
  said="crashq $*"
  "$crashq" "$@" >stdout 2>stderr; got=$?
  [ "$got" = "$wanted" ] || { fail "exit status $got, not $wanted"; head -n 5 stdout stderr; }
}
# prints FILE TEXT: the file contains the text; lacks FILE TEXT: it does not; silent FILE: the file is empty
prints() { grep -qF -e "$2" "$1" || { fail "$1 does not say '$2' but:"; head -n 12 "$1"; }; }
lacks() { grep -qF -e "$2" "$1"; case $? in 0) fail "$1 says '$2'" ;; 2) fail "$1 cannot be read" ;; esac; }
silent() { exists "$1"; [ ! -s "$1" ] || { fail "$1 is not empty:"; head -n 5 "$1"; }; }
same() { cmp -s "$1" "$2" || { fail "$1 and $2 differ:"; diff "$1" "$2" | head -n 5; }; }
exists() { [ -e "$1" ] || fail "there is no $1"; }
gone() { [ ! -e "$1" ] || fail "there is still $1"; }
# value FILE KEY: prints the first value of the key in a JSON text
value() { sed -n "s/^ *\"$2\": \(.*[^,]\),*\$/\1/p" "$1" | head -n 1; }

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

finish() { [ "$failures" -eq 0 ] || { echo "$failures failures"; exit 1; }; }
