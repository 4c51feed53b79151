# shellcheck shell=bash disable=SC2154,SC2034
# Functions for tests that stop a running crashq. They wait for its files, never for a time. Usage: after cli.bash

pid=
trap 'leave "$pid"' EXIT

# start ARGUMENTS...: starts crashq in the background, with the default action for SIGHUP
start() {
  said="crashq $*"
  env --default-signal=HUP "$crashq" "$@" >background.out 2>background.err &
  pid=$!
}

# await COMMAND...: waits until the command succeeds
await() {
  local end=$((SECONDS + 100))
  until "$@" 2>/dev/null; do
    if ! kill -0 "$pid" 2>/dev/null || [ "$SECONDS" -gt "$end" ]; then
      fail "never true: $*"
      cat background.err
      exit 1
    fi
    sleep 0.01
  done
}

# records DIR: prints the number of finished runs in the journal; has_records DIR N: there are at least N
records() { sed 1d "$1/.crashq-seeds" | wc -l; }
has_records() { [ "$(records "$1")" -ge "$2" ]; }

# stop SIGNAL STATUS: sends the signal and checks the exit status
stop() {
  local got
  { kill -"$1" "$pid"; wait "$pid"; } 2>/dev/null
  got=$? pid=
  [ "$got" = "$2" ] || fail "exit status $got after SIG$1, not $2"
}

same_directory() { diff -r "$1" "$2" >differences || { fail "$1 and $2 differ:"; head -n 8 differences; }; }
