name: Disaster recovery with two sites
description: >
  Compares five strategies for two regions: one site, a stretched cluster, an active-passive standby that is mirrored as
  with MirrorMaker, a producer that falls back, and active-active writing to both. Try it with:
  crashq compare scenarios/two-sites.yaml
duration: 60s
cluster:
  nodes: 7
  zones: {east: [n1, n2, n3], west: [n4, n5, n6], witness: [n7]}
  detector: {timeout: 2s}
  client-detector: {timeout: 2s}
network: {latency: 500us, between-zones: 30ms}
queues: {orders: {}}
producers: {api: {queue: orders, every: 40ms, zone: east}}
consumers: {worker: {queue: orders, count: 2, prefetch: 10, service: 5ms, zone: [east, west]}}

variants:
  one-site:
    queues: {orders: {replication: quorum, zone: east}}
  stretched: # it needs the third site for its majority
    queues: {orders: {replication: quorum, nodes: [n1, n4, n7]}}
  standby:
    cluster: {standby: {zone: west, delay: 2s, promote-after: 10s}}
    queues: {orders: {replication: passive, zone: east}}
  # The last two have one broker in each site, so their confirms wait for no local follower.
  fallback:
    queues: {orders: {replication: fallback, nodes: [n1, n4]}}
  both-sites: # its workers need a store to recognise second copies, and here that store never fails
    queues: {orders: {replication: active, nodes: [n1, n4]}}
    consumers: {worker: {dedupe: {shared: true}}}

vary: {faults: [none, site-destroyed, site-returns, sites-cut, switchover]}

# Before east fails, the workers stall, so that there is a backlog to lose.
fault-sets:
  site-destroyed:
    faults:
      - {at: 16s, stall: consumer worker, for: 4s}
      - {at: 20s, power-off: zone east, disk: wipe, restart: 30s}
  site-returns:
    faults:
      - {at: 16s, stall: consumer worker, for: 4s}
      - {at: 20s, power-off: zone east, restart: 30s}
  sites-cut:
    faults: [{at: 20s, isolate: zone east, for: 30s}]
  switchover: # maintenance of east; only the standby has anything to promote
    faults:
      - {at: 18s, promote: zone west}
      - {at: 20s, stop: [n1, n2, n3], restart: 20s}
      - {at: 50s, promote: zone east}
