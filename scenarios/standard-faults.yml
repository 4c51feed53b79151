# The failures of `crashq compare FILE --faults standard`. To change them:
#
#   crashq example standard-faults >faults.yml
#   crashq compare FILE --faults faults.yml
#
# crashq fills in these placeholders. All designs get the same times, but their own nodes and clients:
#
#   T            a unit of time that outlasts the scenario's slowest failover. With `needs-detector: false`, it is 10 s
#                if that is shorter, and enough for the jobs and for a failover after a kill. Times count from shortly before the peak load
#   $leader      the leader of the busiest queue. In an active queue, it is one of the replicas
#   $follower    another replica of that queue
#   $replicas    each of its replicas
#   $zone        the zone of its first leader. A scenario without zones has no row for such a set
#   $producers   each group of producers
#   $consumers   each group of consumers
#   $stallable   each group of consumers that acknowledges, and whose backlog would not run into a timeout, a TTL or a limit
#
# A fault is repeated for each of several targets. With `in-turn: true`, these copies are spread evenly over 1T; `at` must be in T.
# A row is measured for 4T, unless its set has a `duration`, such as 8T. `prepare` builds a backlog that the faults can
# lose. Until the workers have caught up with it, only publishing is timed.
fault-sets:
  process-dies:
    description: the leader is killed
    needs-detector: false
    faults: [{at: uniform(0.4T..0.6T), kill: $leader, restart: 1T}]
  machine-dies:
    description: the leader loses power
    faults: [{at: uniform(0.4T..0.6T), power-off: $leader, restart: 1T}]
  leader-isolated:
    description: "partition: leader alone"
    faults: [{at: uniform(0.4T..0.6T), isolate: $leader, for: 1T}]
  producers-split:
    description: cut off with the leader
    faults: [{at: uniform(0.4T..0.6T), partition: [[$leader, $producers], [all, $consumers]], for: 1T}]
  slow-network:
    description: +100 ms on all links
    needs-detector: false
    faults: [{at: uniform(0.4T..0.6T), delay: 100ms, for: 1T}]
  packet-loss:
    description: 10 % on all links
    needs-detector: false
    faults: [{at: uniform(0.4T..0.6T), packet-loss: 10%, for: 1T}]
  slow-follower:
    description: +300 ms on its links
    needs-detector: false
    faults: [{at: uniform(0.4T..0.6T), delay: 300ms, of: $follower, for: 1T}]
  two-machines:
    description: they lose power in turn
    faults:
      - {at: uniform(0.2T..0.4T), power-off: $leader, restart: 1.5T}
      - {at: 1.4T, power-off: $follower, restart: 1T}
  all-machines:
    description: they lose power at once
    prepare: [{at: 0.2T, isolate: $stallable, for: 0.3T}] # a stalled worker would still fetch the backlog, and so save it
    faults: [{at: uniform(0.45T..0.5T), power-off: all, restart: 0.2T}]
  workers-restart:
    description: while a node is down
    needs-detector: false
    prepare: [{at: 0.2T, stall: $stallable, for: 0.3T}]
    faults:
      - {at: uniform(0.45T..0.5T), kill: $leader, restart: 1.3T}
      - {at: 1.5T, stop: $consumers, restart: 0.05T}
  disks-replaced:
    description: one node after the other
    needs-detector: false
    prepare: [{at: 0.2T, stall: $stallable, for: 1.5T}]
    faults: [{at: uniform(0.4T..0.45T), kill: $replicas, in-turn: true, disk: wipe, restart: 0.02T}]
  zone-dies:
    description: its nodes lose power
    faults: [{at: uniform(0.4T..0.6T), power-off: $zone, restart: 1T}]
  zone-isolated:
    description: "partition: zone alone"
    faults: [{at: uniform(0.4T..0.6T), isolate: $zone, for: 1T}]
