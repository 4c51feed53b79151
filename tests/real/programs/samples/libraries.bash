# Functions that install the pinned client libraries into the folders python, recipes, rhea, node, jobs and jars of $cache.
# Usage: . libraries.bash
programs=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
export cache=${XDG_CACHE_HOME:-$HOME/.cache}/crashq/programs

pip_install() { python3 -m pip install -q --disable-pip-version-check --no-deps --target . -r "$1"; }
for_python() { pip_install "$programs/python/requirements.txt"; }
for_recipes() { pip_install "$programs/recipes/requirements.txt"; }
npm_install() { cp "$1"/package{,-lock}.json . && npm ci --ignore-scripts --no-audit --no-fund --loglevel error; }
for_rhea() { npm_install "$programs/recipes"; }
for_node() { npm_install "$programs/node"; }
for_jobs() { npm_install "$programs/../jobs" && pip_install "$programs/../jobs/requirements.txt"; }
for_jars() {
  mvn -B -q -f "$programs/java/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$PWD"
}

# prepare NAME FILE...: fills the folder NAME of the cache with the function for_NAME, unless these files are unchanged
prepare() {
  mkdir -p "$cache"
  { flock 9; prepare_locked "$@"; } 9>"$cache/$1.lock"
}
prepare_locked() {
  local folder=$cache/$1 sum
  sum=$(cat "${@:2}" | sha256sum)
  [ "$(cat "$folder/installed" 2>/dev/null)" != "$sum" ] || return 0
  echo "Preparing $folder" >&2
  rm -rf "$folder"
  mkdir -p "$folder"
  (cd "$folder" || exit; "for_$1" >&2)
  echo "$sum" >"$folder/installed"
}

prepare_python() { prepare python "$programs/python/requirements.txt"; }
prepare_recipes() { prepare recipes "$programs/recipes/requirements.txt"; }
prepare_node() { prepare node "$programs/node/package-lock.json"; }
prepare_jobs() { prepare jobs "$programs"/../jobs/{requirements.txt,package-lock.json}; }
prepare_all() {
  "$programs/../../../setup" programs
  prepare_python
  prepare_node
  prepare jars "$programs/java/pom.xml"
}
