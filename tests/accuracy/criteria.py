"""Defines when two results agree, and when two configurations differ. These criteria were fixed before the sample was recorded."""
from dataclasses import dataclass
from statistics import median

SAMPLE = {"nats": range(43, 85), "rabbitmq": range(1, 13), "kafka": range(1, 13)}  # the systems, each with two real seeds
SIMULATED_SEED, SIMULATED_RUNS = 1000001, 11  # no real run has these seeds, so none shares their arrival times


@dataclass(frozen=True)
class Margin:
    """Two values are apart if they differ by more than `gap` and by more than `factor`."""
    gap: float
    factor: float = 1

    def apart(self, x, y, share=1):
        return abs(x - y) > share * self.gap and max(x, y) > (1 + share * (self.factor - 1)) * min(x, y)


@dataclass(frozen=True)
class Measure:
    title: str
    path: str
    tolerance: Margin
    clear: Margin | None = None  # a clear difference between two configurations; None: this measure is not ranked
    only_whether: bool = False  # whether the value is above 0

    def agree(self, x, y):
        return (x > 0) == (y > 0) if self.only_whether else not self.tolerance.apart(x, y)

    def order(self, xs, ys, share=1):
        """Returns 1 or -1 if the first median is higher or lower by this share of a clear difference, and otherwise 0."""
        x, y = median(xs), median(ys)
        return 0 if not self.clear.apart(x, y, share) else 1 if x > y else -1


COUNT, OUTAGE, CLEAR_OUTAGE, SHARE = Margin(3, 2), Margin(1, 2), Margin(2, 1.5), Margin(0.05)
MAIN = [Measure("loss or none", "messages.lost_total", COUNT, COUNT, only_whether=True),
        Measure("duplicates or none", "messages.duplicated", COUNT, COUNT, only_whether=True),
        Measure("publishing outage", "outage.publish.longest", OUTAGE, CLEAR_OUTAGE),
        Measure("delivery stop", "outage.delivery.stopped", OUTAGE, CLEAR_OUTAGE),
        Measure("jobs on time", "jobs.on_time", SHARE, SHARE)]
# These are scored only in the cases in which the simulator's or the broker's median is above 0. The number of duplicates was added after
# the recording, because a yes or no hid large errors.
SIZES = [Measure("number of lost messages", "messages.lost_total", COUNT), Measure("number of duplicates", "messages.duplicated", COUNT),
         Measure("number of failed publishes", "messages.failed", COUNT)]
PATHS = list(dict.fromkeys(measure.path for measure in MAIN + SIZES))


def is_wrong(measure, simulated, real):
    """A case is right if none of its main measures is wrong."""
    return not measure.agree(median(simulated), median(real))


def is_systematic(measure, simulated, real):
    """All real runs lie on one side of the simulated runs, not counting the lowest and the highest of those."""
    inner = sorted(simulated)[1:-1]
    return is_wrong(measure, simulated, real) and (min(real) > inner[-1] or max(real) < inner[0])


def ranking(measure, clear_pair, other_pair):
    """If one engine clearly tells two configurations apart, returns what the other shows at half the margin. Otherwise returns None."""
    first, second = clear_pair
    if min(first) <= max(second) and min(second) <= max(first):
        return None
    direction = measure.order(first, second)
    return {1: "same", 0: "tie", -1: "reversed"}[direction * measure.order(*other_pair, share=0.5)] if direction else None
