"""Generates small scenarios that fail in many different ways. Rates, times and sizes span orders of magnitude."""


def seconds(value):
    return f"{value:g}s"


class System:
    """A producer, a queue and a group of workers. One tick is the time between two messages."""

    def __init__(self, rng):
        self.rng, self.tick = rng, rng.choice([0.002, 0.02, 0.2])
        self.queue, self.producer, self.consumer = {}, {"queue": "q", "rate": f"{1 / self.tick:g}/s"}, {"queue": "q"}
        self.cluster, self.faults, self.expect = {}, [], {}
        self.scenario = {"duration": self.ticks(600), "drain": {"for": seconds(max(15, 600 * self.tick))}, "cluster": self.cluster,
                         "queues": {"q": self.queue}, "producers": {"p": self.producer}, "consumers": {"w": self.consumer},
                         "faults": self.faults, "expect": self.expect}

    def ticks(self, least, most=None):
        return seconds(self.rng.randint(least, most or least) * self.tick)

    def fault(self, action, target, ends_with="restart", **more):
        self.faults.append({"at": self.ticks(50, 250), action: target, ends_with: self.ticks(60, 200), **more})

    def replicate(self, replication, **queue):
        self.cluster.update(nodes=3, detector={"timeout": self.ticks(15, 30)})
        self.queue.update(replication=replication, **queue)

    def busy(self, load):
        """The workers need this share of their time."""
        count = self.rng.choice([1, 2, 5])
        self.consumer.update(count=count, service=seconds(load * count * self.tick))


def nothing_fails(system):
    system.busy(system.rng.choice([0.1, 0.5]))


def no_messages(system):
    system.producer.update(rate="1/d")


def volatile_queue(system):
    system.rng.choice([lambda: system.queue.update(durable=False), lambda: system.producer.update(persistent=False),
                       lambda: system.queue.update(fsync="never")])()
    system.busy(1.5)
    system.fault("power-off", "n1")


def volatile_backlog(system):
    """Without an overload to report, the summary has room for a remedy."""
    system.queue.update(durable=False)
    system.busy(0.5)
    system.faults += [{"at": system.ticks(20, 40), "stop": "consumer w", "restart": system.ticks(300)}]
    system.fault("power-off", "n1")


def wiped_disk(system):
    system.busy(1.5)
    system.fault("kill", "n1", disk="wipe")


def early_ack(system):
    system.busy(1.3)
    system.consumer.update(ack=system.rng.choice(["auto", "first"]))
    system.fault("kill", "consumer w.1")


def early_confirm(system):
    system.replicate("passive", **{"confirm-after": "primary", "ship": {"delay": system.ticks(30)}})
    system.busy(1.5)
    system.fault("kill", "leader of q")


def queue_limit(system):
    system.queue.update(system.rng.choice([{"ttl": system.ticks(20)}, {"max-length": 20}, {"max-length": 20, "overflow": "reject"}]))
    system.expect.update(lost=0)
    system.fault("stop", "consumer w")


def failover(system):
    system.replicate(system.rng.choice(["quorum", "passive"]))
    action = system.rng.choice(["kill", "power-off", "pause"])
    system.fault(action, "n1", "for" if action == "pause" else "restart")


def lost_majority(system):
    system.replicate("quorum")
    system.fault("kill", ["n2", "n3"])


def stopped_workers(system):
    system.busy(system.rng.choice([0.2, 0.6]))
    for _ in range(system.rng.choice([1, 1, 2])):
        system.fault("stop", "consumer w")


def frozen_worker(system):
    system.consumer.update(count=2, prefetch=10, service=system.ticks(1))
    system.fault("pause", "consumer w.1", "for")


def impatient_producer(system):
    system.producer.update(deadline=system.ticks(20))
    system.expect.update({"messages.failed": 0})
    system.fault("kill", "n1")


def overload(system):
    system.busy(system.rng.choice([1.5, 3, 10]))
    if system.rng.random() < 0.5:
        system.expect.update({"on-time": f"99% within {system.ticks(50)}"})


def redelivery(system):
    system.busy(0.5)
    system.consumer.update({"ack-every": 20, "prefetch": 40})
    system.fault("kill", "consumer w")


def active_copies(system):
    system.replicate("active")
    system.consumer.update(system.rng.choice([{"dedupe": {"window": 0}}, {"count": 3, "dedupe": {"shared": False}}]))


def failing_jobs(system):
    reject = system.rng.choice([{"probability": "10%"}, {"probability": "60%"}, {"probability": "10%", "requeue": False}, {"poison-every": 100}])
    system.consumer.update(reject=reject, prefetch=1)
    system.busy(0.5)


def unfinished_retries(system):
    system.consumer.update(reject={"probability": "90%"}, service=system.ticks(1), count=30, prefetch=1)
    system.scenario["drain"] = {"for": "0s"}


def slow_scale_up(system):
    """The first stage has an outage without faults, while its group rebalances."""
    system.scenario.update(duration="12s", drain={"for": "60s", "heal": "none"})
    system.producer.update(rate="10/s")
    system.queue.update(kind="log", partitions=4)
    system.consumer.update({"publish-to": "next", "service": "exponential(40ms)", "session-timeout": "6s",
                            "autoscale": {"min": 0, "max": 5, "backlog": system.rng.choice([10, 40]),
                                          "start-up": seconds(system.rng.randint(1, 9)), "cool-down": "1s"}})
    system.scenario["queues"]["next"] = {}
    system.scenario["consumers"]["v"] = {"queue": "next"}
    system.faults.append({"at": "11s", "stop": "consumer v", "restart": seconds(system.rng.randint(5, 15))})


def retried_jobs(system):
    backoff = system.ticks(1, 3)
    system.consumer.update({"reject": {"probability": "60%"}, "job-retry": {"attempts": system.rng.choice([2, 9]), "backoff": f"{backoff}..{backoff}"}})
    system.busy(0.7)


def dead_letters(system):
    system.scenario["queues"]["dead"] = {"durable": False}
    system.queue.update({"dead-letter": {"queue": "dead"}})
    system.consumer.update(reject={"probability": "20%", "requeue": False})
    system.fault("kill", "n1")


def distant_worker(system):
    system.scenario["network"] = {"latency": system.ticks(1, 3)}
    system.cluster["client-detector"] = {"timeout": "60s"}
    system.consumer.update(prefetch=1, service="0s")


def idle_queue(system):
    system.producer.update(messages=5)
    system.expect.update({"max-outage": system.ticks(10)})
    system.fault("kill", "n1")


def one_busy_partition(system):
    system.replicate("passive", kind="log", partitions=3)
    system.fault("power-off", "n2")


def pipeline(system):
    system.scenario["queues"]["next"] = system.rng.choice([{}, {"max-length": 5, "overflow": "reject"}])
    system.scenario["consumers"]["v"] = {"queue": "next"}
    system.consumer.update({"publish-to": "next"})
    system.rng.choice([lambda: system.fault("stop", "consumer v"), lambda: system.fault("alarm", "n1", "for"), lambda: redelivery(system)])()


def slow_branch(system):
    system.scenario.update(exchanges={"x": {"type": "fanout"}}, bindings=[{"exchange": "x", "queue": name} for name in ("q", "slow")])
    system.scenario["queues"]["slow"] = {}
    system.scenario["consumers"]["v"] = {"queue": "slow", "count": 40, "prefetch": 1, "service": system.ticks(10, 20)}
    system.producer["exchange"] = "x"
    del system.producer["queue"]
    system.expect.update({"queues.q.on-time": f"99% within {system.ticks(5)}"})


def slow_dependency(system):
    system.scenario["dependencies"] = {"db": {"concurrency": 1, "service": seconds(system.rng.choice([1.2, 2]) * system.tick)}}
    system.consumer.update(count=8, calls="db", service="0s")
    if system.rng.random() < 0.5:
        system.consumer.update({"job-timeout": system.ticks(6), "job-retry": {"attempts": 3}})


def retry_storm(system):
    system.scenario.update(dependencies={"db": {"concurrency": 1, "service": seconds(0.6 * system.tick)}}, duration=system.ticks(1500),
                           drain={"for": "0s"})
    system.consumer.update({"count": 40, "prefetch": 1, "service": "0s", "calls": "db", "job-timeout": system.ticks(12),
                            "job-retry": {"attempts": 5, "backoff": f"{system.ticks(6)}..{system.ticks(6)}"}})
    system.fault("slow-cpu", "dependency db", "for", factor=10)


def two_queues(system):
    system.scenario["queues"]["other"] = {}
    system.scenario["producers"]["o"] = {**system.producer, "queue": "other"}
    system.scenario["consumers"]["v"] = {"queue": "other"}
    system.rng.choice([stopped_workers, early_ack])(system)


def two_faults(system):
    system.rng.choice([volatile_queue, early_ack, overload])(system)
    system.fault("pause", system.rng.choice(["consumer w", "n1"]), "for")


FAILURES = [nothing_fails, no_messages, volatile_queue, wiped_disk, early_ack, early_confirm, queue_limit, failover, lost_majority,
            stopped_workers, frozen_worker, impatient_producer, overload, redelivery, active_copies, failing_jobs, unfinished_retries,
            slow_scale_up, retried_jobs, dead_letters, distant_worker, idle_queue, one_busy_partition, pipeline, slow_branch,
            slow_dependency, retry_storm, two_queues, two_faults, volatile_backlog]


def scenario_of(failure, rng):
    system = System(rng)
    failure(system)
    return system.scenario
