# Functions for tests with real clients. Clients and RabbitMQ have fixed ports, so the script starts itself again in namespaces with
# only a loopback network. The kernel ends all their processes with it. Usage: . isolated.bash BUILD_DIR [ARGUMENT...]
if [ -z "${CRASHQ_ISOLATED:-}" ]; then
  CRASHQ_ISOLATED=1 exec unshare --map-root-user --net --pid --mount-proc --kill-child "$0" "$@"
fi
PATH=$PATH:/usr/sbin:/sbin ip link set lo up || exit 1
# shellcheck source=tests/support/cli.bash
. "$(dirname "${BASH_SOURCE[0]}")/../../../support/cli.bash"
export PYTHONDONTWRITEBYTECODE=1 PYTHONUNBUFFERED=1

# awaits COMMAND...: repeats it for up to two minutes
awaits() {
  for _ in $(seq 1200); do
    "$@" 2>/dev/null && return
    sleep 0.1
  done
  echo "waited in vain for: $*" >&2
  exit 1
}

# rabbitmq_start BROKER_DIR PORT [PORT_OF_FIRST_NODE]: starts a node with $PLUGINS; its process is $!
rabbitmq_start() {
  local home=$work/rabbitmq-$2
  mkdir "$home"
  echo "[${PLUGINS:-}]." >"$home/plugins"
  printf '%s\n' "listeners.tcp.1 = 127.0.0.1:$2" "cluster_formation.classic_config.nodes.1 = r${3:-$2}@localhost" >"$home/rabbitmq.conf"
  [ $# -lt 3 ] || echo "cluster_formation.classic_config.nodes.2 = r$2@localhost" >>"$home/rabbitmq.conf"
  env -i PATH="$1/bin:/usr/bin:/bin" HOME="$work" LANG=C.UTF-8 RUNNING_UNDER_SYSTEMD=true RABBITMQ_LOGS=- \
    RABBITMQ_NODENAME="r$2@localhost" RABBITMQ_DIST_PORT=$((20000 + $2)) RABBITMQ_MNESIA_BASE="$home" RABBITMQ_LOG_BASE="$home" \
    RABBITMQ_CONFIG_FILE="$home/rabbitmq.conf" RABBITMQ_CONF_ENV_FILE="$home/env" RABBITMQ_ENABLED_PLUGINS_FILE="$home/plugins" \
    RABBITMQ_SCHEDULER_BIND_TYPE=u "$1/lib/rabbitmq/sbin/rabbitmq-server" >"$home/log" 2>&1 &
  (awaits grep -q "started TCP listener" "$home/log") || { tail "$home/log"; exit 1; }
}
