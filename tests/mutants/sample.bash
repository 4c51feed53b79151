# shellcheck shell=bash
# The part of tests/mutants/run that hunts a sample of drawn changes (tests/mutants/draw), and counts by folder how many the hunt names.
# Nobody knows beforehand whether a drawn change does harm, so the others are listed with some evidence.
#
# The folder of a sample has the patches, and for each one NAME.outcome: a word (property, check, unclear, missed or equal), and the details.
# A person can add harmless.txt, with the lines 'NAME REASON'.

# Prints the fingerprint of the first runs of a swarm. They take about a fifth of the time of a hunt.
fingerprint() { # program, scratch folder
  (endless_run_limit "${seconds:?}"; exec "$1" hunt --swarm --check-every 0 --first --runs $((20 * seconds)) --jobs 1 --quiet --json --force --out "$2") 2>/dev/null |
    grep '"fingerprint_of_runs"'
}

same_code() { # program, program
  local program
  for program; do objcopy --strip-all --remove-section .note.gnu.build-id "$program" "$program.code" || return; done
  cmp -s "$1.code" "$2.code"
}

# Prints what the unit tests of a folder of models say about the change in a tree. They are compiled only once, without the change.
unit_tests() { # tree, folder
  local test programs=()
  while read -r test; do programs+=("build/${mode:?}/${test%.c}"); done < <(find "tests/models/$2" -name 'test_*.c' | sort)
  { make --no-print-directory -s -j2 MODE="$mode" "${programs[@]}" && cp -a tests "$1/" && ln -s "${top:?}/scenarios" "$1/" &&
    find "build/$mode/tests/support" "build/$mode/tests/models/$2" -name '*.[od]' -exec cp -a --parents -t "$1" {} +; } >"$1/test.log" 2>&1 ||
    { echo 'the unit tests do not build'; return; }
  for test in "${programs[@]}"; do
    (cd "$1" && make --no-print-directory -s MODE="$mode" "$test") >"$1/test.log" 2>&1 || { echo 'the unit tests do not build'; return; }
    (cd "$1" && ulimit -t 60 && exec "$test") >"$1/test.log" 2>&1 && continue
    if "$test" >/dev/null 2>&1; then echo "${test#build/"$mode"/} fails"; else echo "${test#build/"$mode"/} fails without the change, too"; fi
    return
  done
  echo "tests/models/$2 passes"
}

evidence() { # tree, folder of the sample, folder of models
  local changed=change
  [ -s "$2/fingerprint" ] || fingerprint "${work:?}/as-it-is/crashq" "$1/run" >"$2/fingerprint"
  ! fingerprint "$1/crashq" "$1/run" | cmp -s "$2/fingerprint" - || changed='stay the same'
  printf 'the events of %s runs %s' $((20 * seconds)) "$changed"
  [ "${units:?}" = false ] || printf '; %s' "$(unit_tests "$1" "$3" 2>/dev/null)"
}

# Prints the outcome of a change. Fails if it does not apply or build.
sample_judge() { # folder of the sample, name
  local tree=$work/drawn words word
  plant "$1/$2.patch" "$tree" || return
  if same_code "$tree/crashq" "$work/as-it-is/crashq"; then
    echo 'equal the machine code is the same'
    return
  fi
  words=$(judge_hunt "$tree/crashq" "$work/as-it-is/crashq" "${seconds:?}" 5)
  case $? in 0) word=property ;; 1) word=missed ;; 3) word=check ;; *) word=unclear ;; esac
  [ "$word" != missed ] || words+="; $(evidence "$tree" "$1" "${2%%-*}")"
  echo "$word $words"
}

harmless_reason() { # folder of the sample, name
  [ ! -f "$1/harmless.txt" ] || awk -v name="$2" '$1 == name { $1 = ""; print substr($0, 2); exit }' "$1/harmless.txt"
}

# Lists the changes that the hunt does not name, and then the table. A change counts as harmful until there is a reason against it.
sample_report() { # folder of the sample, names
  local name word words reason counted=()
  for name in "${@:2}"; do
    read -r word words <"$1/$name.outcome"
    reason=$(harmless_reason "$1" "$name")
    [[ $word =~ property|check ]] || printf '\n%s: %s\n%s\n' "$name" "$words${reason:+; harmless: $reason}" "$(sed -n '/^+++ /,$p' "$1/$name.patch")"
    [ "$word" != missed ] || [ -z "$reason" ] || word=equal
    counted+=("${name%%-*} $word")
  done
  printf '%s\n' "${counted[@]}" | awk '
    function row(name, harmful, named) {
      harmful = all[name] - count[name, "equal"]
      named = count[name, "property"] + count[name, "check"]
      printf "%-12s %7d %8d %8d %5d %6d  %s\n", name, all[name], count[name, "equal"], count[name, "property"], count[name, "check"],
        harmful - named, harmful ? sprintf("%d of %d, %d %%", named, harmful, 100 * named / harmful) : "-"
    }
    !all[$1]++ { order[++folders] = $1 }
    { count[$1, $2]++; count["all", $2]++; all["all"]++ }
    END {
      printf "\n%-12s %7s %8s %8s %5s %6s  %s\n", "folder", "changes", "harmless", "property", "CHECK", "missed", "named of the harmful"
      for (i = 1; i <= folders; i++) row(order[i])
      row("all")
    }'
}

# An outcome is kept as long as the program and the options are the same, so a sample continues after an interruption.
sample_run() { # folder of the sample, count, seed
  local name names outcome setting
  names=$("$top/tests/mutants/draw" "$2" "$1" --seed "$3") || return
  setting="$(sha256sum <"$work/as-it-is/crashq") $seconds $units"
  [ "$(cat "$1/setting" 2>/dev/null)" = "$setting" ] || rm -f "$1"/*.outcome "$1/fingerprint"
  echo "$setting" >"$1/setting"
  trap 'exit 130' INT TERM
  for name in $names; do
    if [ ! -s "$1/$name.outcome" ]; then
      outcome=$(sample_judge "$1" "$name") || { echo "$name does not apply or build: see $work/drawn" >&2; return 1; }
      echo "$outcome" >"$1/$name.outcome"
    fi
    printf '%-44s %s\n' "$name" "$(sed 's/ /: /' "$1/$name.outcome")"
  done
  rm -rf "${work:?}/drawn"
  # shellcheck disable=SC2086
  sample_report "$1" $names
  echo "Each hunt had $seconds s of processor time. If a missed change is harmless, add 'NAME REASON' to ${1#"$top"/}/harmless.txt and repeat."
}
