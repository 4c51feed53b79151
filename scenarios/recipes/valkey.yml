# Valkey with Sentinel: a primary, two replicas, and a Sentinel beside each of them.
# The primary moves, so a program must ask the Sentinels for it. The name of the service is mymaster.
name: Valkey
install: |
  Install valkey-server and valkey-cli, for example without root:
    micromamba create -p ~/valkey -c conda-forge valkey-server=9.1.0
  and add --broker-dir ~/valkey
version: valkey-server --version
nodes:
  - {replication: ""}
  - {replication: "replicaof {{address1}} 6379"}
  - {replication: "replicaof {{address1}} 6379"}
ports: [6379, 26379]
files:
  valkey.conf: |
    bind {{address}}
    protected-mode no
    appendonly yes
    appendfsync always
    repl-diskless-sync-delay 0
    {{replication}}
  sentinel.conf: |
    bind {{address}}
    sentinel monitor mymaster {{address1}} 6379 2
    sentinel known-replica mymaster {{address2}} 6379
    sentinel known-replica mymaster {{address3}} 6379
    sentinel down-after-milliseconds mymaster 5000
    sentinel failover-timeout mymaster 10000
start:
  - valkey-server valkey.conf
  - valkey-server sentinel.conf --sentinel
ready: >
  valkey-cli -p 26379 sentinel ckquorum mymaster | grep 'OK 3' &&
  valkey-cli info replication | grep -E 'role:master|master_link_status:up'
leader: valkey-cli -p 26379 sentinel get-master-addr-by-name mymaster | grep -Fx {{address}}
environment:
  REDIS_SENTINELS: "{{address1}}:26379,{{address2}}:26379,{{address3}}:26379"
  REDIS_SENTINEL_SERVICE: mymaster
