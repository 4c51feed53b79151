# Installs the job libraries and Valkey, and exports their folders. Usage: . jobs.bash
jobs=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
# shellcheck source=tests/real/programs/samples/libraries.bash
. "$jobs/../samples/libraries.bash"
prepare_jobs
VALKEY=$("$jobs/../../../brokers" valkey)
export VALKEY JOB_LIBRARIES=$cache/jobs NODE_PATH=$cache/jobs/node_modules
