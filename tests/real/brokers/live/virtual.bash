# Functions for tests of a real broker in virtual time. Usage: . virtual.bash BUILD_DIR BROKER
# shellcheck source=tests/real/brokers/live/real.bash
. "$(dirname "${BASH_SOURCE[0]}")/real.bash" "$1" "$2"
# shellcheck disable=SC2034 # holds reads it
result_file=result/result.json

# virtual STATUS [ARGUMENT...] <SCENARIO: the scenario is in ./last.yaml, and the result in ./result
virtual() {
  local text
  text=$(cat) && echo "$text" >last.yaml
  status "$1" run last.yaml "${broker[@]}" --quiet --force --out result "${@:2}"
}
# begins FAULT LOW HIGH TARGETS: the fault has hit these targets between these seconds
begins() {
  awk -F, -v fault="$1" -v low="$2" -v high="$3" -v targets="$4" \
    '$2 == fault && $3 >= low && $3 <= high && $5 ~ "^(" targets ")$" { found = 1 } END { exit !found }' result/faults.csv ||
    fail "$1 has not struck $4 between $2 and $3 s: $(cat result/faults.csv)"
}
# repeats: the last run gives the same history and logs from another directory, with another environment and other limits
repeats() {
  said='the same run elsewhere'
  mkdir -p 'else where' && cp last.yaml 'else where/other name.yaml'
  (cd 'else where' && ulimit -Ss 4096 && ulimit -Sn 512 && umask 077 &&
    env -i PATH="$PATH" TZ=Asia/Tokyo LANG=de_DE.UTF-8 TMPDIR=/nowhere GOMAXPROCS=7 JAVA_TOOL_OPTIONS=-Xint ERL_FLAGS='+S 3' \
      "$crashq" run 'other name.yaml' "${broker[@]}" --quiet --force --out result >stdout 2>&1)
  same <(value result/result.json fingerprint) <(value 'else where/result/result.json' fingerprint)
  same result/history.csv 'else where/result/history.csv'
  same result/logs/n1.log 'else where/result/logs/n1.log'
}
