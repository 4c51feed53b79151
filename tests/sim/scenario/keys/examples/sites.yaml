- key: cluster.standby
  value: {zone: b, promote-after: 1s}
  setup: [two-zones]
  given: {queues.q: {replication: passive, zone: a}}
  faults: [{at: 2s, power-off: n1}]
  why: The only broker of zone a dies, and zone b serves a second later. Without a standby, the queue stays down.
  expect: {outage.publish.stopped: 0.99s..1.1s}

- key: cluster.standby.zone
  value: b
  setup: [two-zones, site-lost]
  without: {cluster.standby.zone: a}
  why: Publishing stops from the loss of zone a until the promotion. If zone a were the standby, nothing would stop.
  expect: {outage.publish.stopped: 0.99s..1.1s}

- key: cluster.standby.delay
  value: 500ms
  setup: [two-zones, site-lost]
  why: The messages of the last half second have not left zone a.
  expect: {messages.unmirrored: 50 +- 3% | 2500 +- 1%, rpo: 0.5s..0.51s}

- key: cluster.standby.offsets
  value: 1500ms
  setup: [two-zones, site-lost, alert-group]
  given: {consumers.c.commit-interval: 10ms}
  why: The offsets were last mirrored at 1.5 s, so the work of half a second is repeated, and of up to two commit intervals.
  expect: {messages.duplicated: 49..54 | 2490..2650}

- key: cluster.standby.promote-after
  value: 300ms
  setup: [two-zones, site-lost]
  why: Zone b takes over 0.3 s after the loss of zone a, before the operator does.
  expect: {sites.takeover: 2.3s..2.32s}

- key: faults.1.promote
  value: zone b
  setup: [two-zones, site-lost]
  faults: [{at: 2s}]
  given: {cluster.standby.delay: 500ms}
  without: {faults.1.promote: zone a}
  why: A switchover ships everything first, so it gives up nothing.
  expect: {sites.switchovers: 1, messages.unmirrored: 0}

- key: faults.1.force
  value: true
  setup: [two-zones, site-lost]
  faults: [{at: 2s, promote: zone b}]
  given: {cluster.standby.delay: 500ms}
  why: A failover gives up the last half second, although zone a is healthy.
  expect: {messages.unmirrored: 50 +- 5% | 2500 +- 2%}

- key: queues.q.zone
  value: b
  setup: [two-zones]
  faults: [{at: 2s, power-off: n1}]
  why: The queue is on n2, so the loss of n1 stops nothing.
  expect: {outage.publish.stopped: 0s}

- key: queues.q.nodes
  value: [n2]
  setup: [two-zones]
  faults: [{at: 2s, power-off: n1}]
  why: The queue is on n2, so the loss of n1 stops nothing.
  expect: {outage.publish.stopped: 0s}

- key: queues.q.write-to
  value: first
  given: {cluster.nodes: 2, queues.q.replication: active, consumers.c.dedupe.window: 0}
  why: Only one replica gets each message, so a consumer without a memory processes no second copy.
  expect: {messages.duplicated: 0}
