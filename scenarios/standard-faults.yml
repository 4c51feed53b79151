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
#   $follower    another replica of that queue, which leads no other queue if possible
#   $replicas    each of its replicas
#   $zone        the zone of its first leader. A scenario without zones has no row for such a set
#   $producers   each group of producers
#   $consumers   each group of consumers
#   $stallable   each group of consumers that acknowledges, and whose backlog would not run into a timeout, a TTL or a limit
#
# A description that begins with "when" is the name of the row in the output.
# A fault is repeated for each of several targets. With `in-turn: true`, these copies are spread evenly over 1T; `at` must be in T.
# A row is measured for 4T, unless its set has a `duration`, such as 8T. `prepare` builds a backlog that the faults can
# lose. Until the workers have caught up with it, only publishing is timed.
fault-sets:
  process-dies:
    description: when the leader's process dies
    needs-detector: false
    faults: [{at: uniform(0.4T..0.6T), kill: $leader, restart: 1T}]
  machine-dies:
    description: when the leader's machine dies
    faults: [{at: uniform(0.4T..0.6T), power-off: $leader, restart: 1T}]
  leader-isolated:
    description: when the leader is cut off
    faults: [{at: uniform(0.4T..0.6T), isolate: $leader, for: 1T}]
  producers-split:
    description: when leader and producers are cut off
    faults: [{at: uniform(0.4T..0.6T), partition: [[$leader, $producers], [all, $consumers]], for: 1T}]
  slow-network:
    description: when all links are slow
    needs-detector: false
    faults: [{at: uniform(0.4T..0.6T), delay: 100ms, for: 1T}]
  packet-loss:
    description: when links lose 10 % of packets
    needs-detector: false
    faults: [{at: uniform(0.4T..0.6T), packet-loss: 10%, for: 1T}]
  slow-follower:
    description: when one follower is slow
    needs-detector: false
    faults: [{at: uniform(0.4T..0.6T), delay: 300ms, of: $follower, for: 1T}]
  two-machines:
    description: when two machines die
    faults:
      - {at: uniform(0.2T..0.4T), power-off: $leader, restart: 1.5T}
      - {at: 1.4T, power-off: $follower, restart: 1T}
  all-machines:
    description: when all machines lose power
    prepare: [{at: 0.2T, isolate: $stallable, for: 0.3T}] # a stalled worker would still fetch the backlog, and so save it
    faults: [{at: uniform(0.45T..0.5T), power-off: all, restart: 0.2T}]
  workers-restart:
    description: when a node and the workers restart
    needs-detector: false
    prepare: [{at: 0.2T, stall: $stallable, for: 0.3T}]
    faults:
      - {at: uniform(0.45T..0.5T), kill: $leader, restart: 1.3T}
      - {at: 1.5T, stop: $consumers, restart: 0.05T}
  disks-replaced:
    description: when each disk is replaced
    needs-detector: false
    prepare: [{at: 0.2T, stall: $stallable, for: 1.5T}]
    faults: [{at: uniform(0.4T..0.45T), kill: $replicas, in-turn: true, disk: wipe, restart: 0.02T}]
  zone-dies:
    description: when the leader's zone dies
    faults: [{at: uniform(0.4T..0.6T), power-off: $zone, restart: 1T}]
  zone-isolated:
    description: when the leader's zone is cut off
    faults: [{at: uniform(0.4T..0.6T), isolate: $zone, for: 1T}]
