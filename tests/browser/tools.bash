# Installs the packages of package-lock.json into build/node, and makes node find them. Source it in the root of the repository.
tools=$PWD/build/node
mkdir -p "$tools" && exec 9>"$tools/lock" && flock 9
if ! cmp -s tests/browser/package-lock.json "$tools/installed.json"; then
  cp tests/browser/package{,-lock}.json "$tools"
  (cd "$tools" && npm ci --ignore-scripts --no-audit --no-fund --no-update-notifier --loglevel error) || exit 1
  cp tests/browser/package-lock.json "$tools/installed.json"
fi
exec 9>&-
export NODE_PATH=$tools/node_modules PATH=$tools/node_modules/.bin:$PATH
