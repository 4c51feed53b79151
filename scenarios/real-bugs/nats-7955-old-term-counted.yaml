name: "NATS 7955: messages of earlier terms are committed by counting replicas"
description: >
  A new leader finds a message of an earlier term and copies it to a majority. The message is still not safe, because a
  node with a newer term can replace it: figure 8 of the Raft paper (https://raft.github.io/raft.pdf). NATS counted such
  messages as committed until 2026 (https://github.com/nats-io/nats-server/pull/7955), and so did LogCabin, goraft and
  canonical/raft. Here a slow disk widens the gap. The first leader is elected again and confirms an order of its first
  term, which the second leader then replaces. Without the bug, no confirmed order is lost. `tests/mutants/run
  quorum-old-term-counted` plants the bug in crashq's broker.
duration: 60s
cluster: {nodes: 3, routing: forward, keep-clients: true}
queues: {orders: {replication: quorum}}
producers: {web: {queue: orders, every: 11s, messages: 4, connect: n1, retry: {attempts: 1, timeout: never, wait: before-attempt}}}
consumers: {worker: {queue: orders, service: 100ms, retry: {wait: before-attempt}}}
faults:
  - {name: link, at: 9s, cut: n1 <-> n2, for: 12s}
  - {name: apart, at: 10s, cut: n1 <-> n3, for: 11s}
  - {name: second-leader, when: {event: elected, of: n2}, kill: n2, in-flight: lost, restart: 30s}
  - {name: slow, when: {event: elected, of: n1}, slow-disk: n3, factor: 100000, for: 20s}
  - {name: power, when: {event: confirmed, of: n1}, power-off: n3, restart: 7s}
  - {name: third-leader, when: {event: confirmed, of: n1}, kill: n1, restart: 25s}
check: {from: 32s, messages: 0, kills: 1, power-offs: 1, disconnects: 0, suspicions: 0}
