# The keys that have no worked example. `*` stands for any text. If a `test` is named, it must exist and set the key.

- reason: They only contain other keys, which have their own examples.
  keys: [drain, measures, network, queues, exchanges, bindings, producers, consumers, dependencies, faults,
         cluster, cluster.disk, cluster.detector, cluster.client-detector, cluster.balancer, cluster.sizes,
         queues.NAME.retention, queues.NAME.ship, queues.NAME.election, queues.NAME.ack-buffer, queues.NAME.dead-letter,
         producers.NAME.closed-loop, producers.NAME.retry, producers.NAME.batch, producers.NAME.job, consumers.NAME.job-retry,
         consumers.NAME.retry, consumers.NAME.dedupe, consumers.NAME.reject, consumers.NAME.autoscale, consumers.NAME.autoscale.scale-up,
         faults.NAME.when, faults.NAME.failures, faults.NAME.chaos, faults.NAME.chaos.weights]

- reason: They label the file or its output.
  keys: [schema, name, description, figures, figures.*, faults.NAME.name]

- reason: They choose which runs to make, and leave the meaning of each run's keys alone.
  keys: [seed, variants, vary, keep, fault-sets, generated]

- reason: They check a run, and change none of its numbers.
  keys: [expect, expect.*, cluster.verify]

- reason: They bound the model checker, which measures nothing.
  keys: [check, check.*]

- reason: They apply only to real brokers and programs.
  keys: [broker, broker.*, program, program.*, producers.NAME.bodies, producers.NAME.body, producers.NAME.content-type,
         faults.NAME.grace, faults.NAME.overlap, faults.NAME.seen-by, faults.NAME.file, faults.NAME.unbind, faults.NAME.when.times]

- reason: It only restates `replication`, and any other value is rejected.
  keys: [queues.NAME.recovery]

- reason: The simulated broker discards its whole log after any damage, whatever its kind and place.
  keys: [faults.NAME.damage, faults.NAME.record]

- reason: It replaces the run with a yearly estimate, which the test compares with Markov models.
  keys: [horizon]
  test: tests/theory/check_horizon

- reason: It rewrites other keys, and the test compares the result with the full system.
  keys: [scale]
  test: tests/sim/scenario/variants/test_scale.py

- reason: The test derives its numbers from librdkafka's timers.
  keys: [consumers.NAME.recovery]
  test: tests/models/client/check_members

- reason: The test counts the records that a member skips below its old offset.
  keys: [consumers.NAME.truncation]
  test: tests/models/topic/check_logs

- reason: The test derives its numbers from TCP's retransmissions and from independent elections.
  keys: [cluster.tcp-ack-delay, queues.NAME.election.consumers]
  test: tests/sim/run/brokers/check_brokers

- reason: Only a program of --model reads it.
  test: tests/commands/lab/protocol/test_runs.py
  keys: [model-settings]
