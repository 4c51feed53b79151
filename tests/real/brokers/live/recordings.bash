# The recording scenarios/data/recorded/SET/NAME.json measures scenarios/fidelity/SET/NAME.yaml, or the variant NAME of
# scenarios/fidelity/SET.yaml. Usage: . recordings.bash, in the top folder

# scenario_of SET/NAME: sets `scenario` to the arguments that choose it
# shellcheck disable=SC2034 # the caller reads it
scenario_of() {
  scenario=("scenarios/fidelity/$1.yaml")
  [ -e "${scenario[0]}" ] || scenario=("scenarios/fidelity/${1%/*}.yaml" --only "${1#*/}")
}
