# shellcheck shell=bash disable=SC2154
# Starts munged, slurmctld and slurmd for one node in ./slurm. Usage: after cli.bash, in the namespaces that tests/commands/study/shards/slurm/run makes,
# with the unpacked packages in $prefix. A task waits before its script for as long as the file hold.NUMBER exists.
state=$work/slurm
plugins=$(echo "$prefix"/usr/lib/*/slurm-wlm)
export PATH=$prefix/usr/bin:$prefix/usr/sbin:$PATH:/usr/sbin:/sbin LD_LIBRARY_PATH=$plugins:${plugins%/*} SLURM_CONF=$state/slurm.conf
mkdir -p "$state"/{spool,saved}
hostname localhost
ip link set lo up
ip address add 127.0.0.2/8 dev lo # getaddrinfo() fails if 127.0.0.1 is the only address

cat >"$state/prolog" <<END
#!/bin/sh
touch "$work/began.\$SLURM_ARRAY_TASK_ID"
echo "\$SLURM_ARRAY_TASK_ID" >>"$work/started"
while [ -e "$work/hold.\$SLURM_ARRAY_TASK_ID" ]; do sleep 0.1; done
END
chmod +x "$state/prolog"
cat >"$SLURM_CONF" <<END
ClusterName=lab
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=root
AuthType=auth/munge
AuthInfo=socket=$state/munge.socket
PluginDir=$plugins
PlugStackConfig=/dev/null
MailProg=/bin/true
MpiDefault=none
ProctrackType=proctrack/pgid
TaskPlugin=task/none
TaskProlog=$state/prolog
SlurmctldPidFile=$state/slurmctld.pid
SlurmdPidFile=$state/slurmd.pid
SlurmdSpoolDir=$state/spool
StateSaveLocation=$state/saved
SlurmdParameters=config_overrides
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
NodeName=localhost NodeAddr=127.0.0.1 CPUs=2
PartitionName=main Nodes=ALL Default=YES State=UP
END

# eventually COMMAND...: waits until the command succeeds
eventually() {
  local end=$((SECONDS + 100))
  until "$@" 2>/dev/null; do
    [ "$SECONDS" -lt "$end" ] || { fail "never true: $*"; tail "$state"/*.log background.err; exit 1; }
    sleep 0.1
  done
}
node_is_idle() { [ "$(sinfo --noheader --format=%T)" = idle ]; }

mungekey --create --keyfile "$state/munge.key"
munged --foreground --force --key-file "$state/munge.key" --socket "$state/munge.socket" --pid-file "$state/munge.pid" \
  --seed-file "$state/munge.seed" >"$state/munged.log" 2>&1 &
eventually test -S "$state/munge.socket"
slurmctld-wlm -D >"$state/slurmctld.log" 2>&1 &
slurmd-wlm -D -d "$prefix/usr/sbin/slurmstepd-wlm" >"$state/slurmd.log" 2>&1 &
eventually node_is_idle
