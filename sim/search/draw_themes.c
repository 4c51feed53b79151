/* Some situations need five or six settings at once, which independent draws seldom give. So about half of the
 * scenarios have a theme: it replaces a few ranges, and begins the faults with its own storms. All other keys keep the
 * ranges of the table. */
#include "sim/search/drawing.h"

/* Hundreds of elections over slow links and disks. Nodes return before the frames to them have arrived. */
static const struct theme_range elections[] = {
    {IN_SCENARIO, "model", "-|journal"},
    {IN_SCENARIO, "duration", "<15..29>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "producers", "1"},
    {IN_SCENARIO, "consumers", "0|2*1"},
    {IN_CLUSTER, "nodes", "8*3|4|2*5"},
    {IN_CLUSTER, "boot-time", "-"},
    {IN_DISK, "fsync", "3*exponential(<8..40>ms)|<10..50>ms"},
    {IN_NETWORK, "latency", "3*exponential(<15..60>ms)|exponential(<1..15>ms)"},
    {IN_DETECTOR, "timeout", "<300..600>ms"},
    {IN_QUEUE, "replication", "passive|2*quorum"},
    {IN_ELECTION, "on-disconnect", "-|uniform(<30..150>ms..300ms)"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_FAULT, "every", "exponential(<40..1200>ms)"},
    {IN_FAULT, "restart", "3*exponential(<2..30>ms)|exponential(<30..600>ms)"},
    {IN_FAULT, "for", "exponential(<100..1000>ms)"},
    {0},
};

/* Cuts that outlast the detectors, so that leaders are deposed while they work, and histories diverge. */
static const struct theme_range splits[] = {
    {IN_SCENARIO, "duration", "<8..25>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_CLUSTER, "nodes", "4*3|4|3*5"},
    {IN_DETECTOR, "timeout", "<150..400>ms"},
    {IN_NETWORK, "latency", "exponential(<1..8>ms)"},
    {IN_QUEUE, "replication", "passive|quorum"},
    {IN_QUEUE, "replicas", "2*-|<2..3>"},
    {IN_FAULT, "every", "exponential(<400..3000>ms)"},
    {IN_FAULT, "for", "<600..2000>ms|exponential(<500..1500>ms)"},
    {IN_FAULT, "restart", "exponential(<20..1000>ms)"},
    {0},
};

/* Full windows, and consumers that hold many messages: each fault interrupts some longer work. */
static const struct theme_range congestion[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<2..8>s"},
    {IN_CLUSTER, "sizes", "{}"},
    {IN_SIZES, "window", "<2..12>"},
    {IN_SIZES, "step-work", "<2..3>"},
    {IN_SIZES, "step-gap", "-|3*<1..10>ms"},
    {IN_NETWORK, "latency", "uniform(0s..<2..60>ms)"},
    {IN_QUEUE, "replication", "-|2*passive|6*quorum"},
    {IN_PRODUCER, "rate", "<40..400>/s"},
    {IN_PRODUCER, "messages", "<80..300>"},
    {IN_CONSUMER, "prefetch", "-|<10..60>"},
    {IN_CONSUMER, "service", "exponential(<3..60>ms)"},
    {IN_CONSUMER, "ack-every", "-|<4..40>"},
    {IN_FAULT, "every", "exponential(<150..1500>ms)"},
    {IN_FAULT, "restart", "exponential(<5..400>ms)"},
    {0},
};

/* Logs that are trimmed all the time around some old messages, and nodes that lose power meanwhile. */
static const struct theme_range recoveries[] = {
    {IN_SCENARIO, "duration", "<3..12>s"},
    {IN_SCENARIO, "queues", "1|2*2"},
    {IN_SCENARIO, "producers", "2"},
    {IN_SCENARIO, "consumers", "3*1|2"},
    {IN_CLUSTER, "nodes", "3*1|2|3*3"},
    {IN_CLUSTER, "boot-time", "-"},
    {IN_CLUSTER, "sizes", "{}"},
    {IN_SIZES, "log-slack", "<64..500>B"},
    {IN_DISK, "fsync", "exponential(<5..40>ms)|<10..50>ms"},
    {IN_NETWORK, "latency", "-|exponential(<1..5>ms)"},
    {IN_PRODUCER, "messages", "<200..600>"},
    {IN_PRODUCER, "messages", "<1..8>"},
    {IN_PRODUCER, "rate", "<40..200>/s"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_CONSUMER, "prefetch", "-|<1..8>"},
    {IN_CONSUMER, "service", "-|exponential(<1..5>ms)"},
    {IN_CONSUMER, "service", "-|<500..3000>ms"},
    {IN_FAULT, "every", "exponential(<200..1500>ms)"},
    {IN_FAULT, "restart", "<1..30>ms"},
    {0},
};

/* A minority leaves for good, and the load goes on for long enough to show a client that hangs. */
static const struct theme_range farewells[] = {
    {IN_SCENARIO, "duration", "<40..80>s"},
    {IN_SCENARIO, "faults", "0|1"},
    {IN_DRAIN, "heal", "none"},
    {IN_CLUSTER, "nodes", "3*3|4|5"},
    {IN_DISK, "fsync", "-|<1..10>ms"},
    {IN_NETWORK, "latency", "-|<1..10>ms"},
    {0},
};

/* Without faults a queue promises most: order, and no loss even with automatic acknowledgements. */
static const struct theme_range fair_weather[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "faults", "0"},
    {IN_SCENARIO, "consumers", "2*1|<2..3>"},
    {IN_DRAIN, "heal", "-"},
    {IN_CLUSTER, "nodes", "2*1|2*3|<2..5>"},
    {IN_CLUSTER, "client-detector", "-"},
    {IN_QUEUE, "durable", "3*-|false"},
    {IN_PRODUCER, "persistent", "3*-|false"},
    {IN_CONSUMER, "ack", "2*-|auto"},
    {0},
};

static const struct theme themes[] = {
    {.weight = 9},
    {4, elections, {{"3*power-off|kill", "2*leader of <queue>|random"}, {"3*disconnect|power-off", "random"}}},
    {3,
     splits,
     {{"cut", "2*leader of <queue> <-> all|2*leader of <queue> -> all|all -> leader of <queue>|random <-> all"},
      {"2*cut|partition|2*kill|power-off|-", NULL}}},
    {2,
     congestion,
     {{"kill|stop|2*disconnect", "2*leader of <queue>|random"}, {"disconnect|kill|-", "consumer <consumer> 1"}}},
    {2,
     recoveries,
     {{"power-off", "2*all|random|followers of <queue>"}, {"kill|-", "all|random|followers of <queue>"}}},
    {.weight = 1, .ranges = farewells},
    {.weight = 1, .ranges = fair_weather},
};

const struct theme *theme_draw(const struct drawing *drawing)
{
    struct stream dice = drawing_dice(drawing, path_below(0, "theme", 0));
    const struct theme *chosen = themes;
    for (uint32_t i = 0, sum = 0; i < G_N_ELEMENTS(themes); i++) {
        sum += themes[i].weight;
        if (dice_below(&dice, sum) < themes[i].weight)
            chosen = &themes[i];
    }
    return chosen;
}

/* If a key has several rows, the first group of clients gets the first row, the second group the second, and so on. */
char *theme_range(const struct drawing *drawing, const struct key *key)
{
    const char *range = NULL;
    uint32_t found = 0;
    for (const struct theme_range *row = drawing->theme->ranges; row != NULL && row->key != NULL; row++)
        if (row->place == key->place && g_str_equal(row->key, key->name) && found++ <= drawing->entry)
            range = row->range;
    return range != NULL ? g_strdup(range) : range_of_key(key);
}
