# Functions for tests that follow a plan on real servers, in namespaces with only a loopback network. Usage: . followed.bash BUILD_DIR
# shellcheck source=tests/real/programs/amqp/isolated.bash
. "$(dirname "${BASH_SOURCE[0]}")/../../../../real/programs/amqp/isolated.bash" || exit 1
# shellcheck source=tests/commands/deployment/audit/audit.bash
. "$top/tests/commands/deployment/audit/audit.bash"
# shellcheck disable=SC2034 # the tests use them
planner=$(dirname "$crashq")/tests/commands/deployment/audit/plan/planner crashq=${AUDITOR:-$crashq} real=$inputs/real
mkdir bin
touch kills confirmed received followed
export PATH=$work/bin:$PATH HOME=$work LANG=C.UTF-8 PATIENCE=120 no_proxy='*'
unset XDG_CONFIG_HOME

# Later parts of a test rely on the earlier ones.
give_up() { fail "$1"; [ -z "${2:-}" ] || tail -n 30 "$2"; exit 1; }
must() { "$@" >must.log 2>&1 || give_up "$* has failed" must.log; }
client() { /usr/bin/python3 "$top/tests/commands/deployment/audit/plan/clients.py" "$@"; }
# confirms_more: waits until the running publishers have five further confirms
confirms_more() { local wanted=$(($(wc -l <confirmed) + 5)); awaits has_lines confirmed "$wanted"; }
has_lines() { [ "$(wc -l <"$1")" -ge "$2" ]; }

# tool NAME CHANGES COMMAND...: puts the command into the PATH. If a plan calls it with words that match the pattern CHANGES, it first
# runs ./before-change, and afterwards kills the script: once for each matching text, or with FULL_SIZE=1 for each command.
tool() {
  cat >"bin/$1" <<END
#!/bin/bash
changes=$(printf %q "$2")
[[ -n \${FOLLOWED:-} && \$* =~ \$changes ]] || exec $(printf '%q ' "${@:3}") "\$@"
kind=\${BASH_REMATCH[0]}\${FULL_SIZE:+ \$*}
[ ! -e $work/before-change ] || FOLLOWED= bash $work/before-change "\$@"
$(printf '%q ' "${@:3}") "\$@" || exit
echo "$1 \$*" >>$work/changes
grep -qxFe "\$kind" $work/kills || { echo "\$kind" >>$work/kills; kill -KILL \$FOLLOWED; }
END
  chmod +x "bin/$1"
}

# follows STATUS RESULT_DIR [OPTION...]: runs the script of the plan again after each kill, and calls `interrupted` in between.
# Its last output is in ./stdout, and its changes are in ./changes.
interrupted() { :; }
follows() {
  local got
  said="$2/plan/commands.sh ${*:3}"
  : >changes
  while :; do
    (cd "$2/plan" && FOLLOWED=$BASHPID exec bash commands.sh "${@:3}") >stdout 2>&1 </dev/null
    got=$?
    [ $got -eq 137 ] || break
    interrupted
  done 2>/dev/null
  [ -z "${VERBOSE:-}" ] || cat changes stdout
  [ $got -eq "$1" ] || give_up "exit status $got, not $1, after these changes: $(cat changes)" stdout
  [ "$1" -ne 0 ] || jq -r '.plan.steps[].name' "$2/result.json" >>followed
}
# refuses TEXT RESULT_DIR [OPTION...]: the script stops before its first change
refuses() { follows 1 "${@:2}"; prints stdout "$1"; silent changes; }

nothing_is_lost() {
  said='the whole plan'
  has_lines confirmed 20 || fail 'the publishers got almost no confirms'
  comm -23 <(sort -u confirmed) <(sort -u received) >lost
  silent lost
}

# covers BROKER: the followed plans had each remedy that gives this broker a step
covers() {
  local remedy
  # shellcheck disable=SC2013 # words, not lines
  for remedy in $(sed -n "s/^$1 //p" "$top/tests/commands/deployment/audit/plan/real_remedies.txt"); do
    grep -qx "$remedy" followed || fail "no followed plan has the remedy $remedy"
  done
}
