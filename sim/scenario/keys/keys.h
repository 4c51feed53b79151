/* All keys of a scenario in one table: the place, type, field, default and help line of each.
 *
 * The loader (bind.c), `--set` (overrides.c), `--explain` (explain.c), `crashq list` and the suggestions in errors read
 * this table, so a new key is a new row. */
#ifndef CRASHQ_SCENARIO_KEYS_H
#define CRASHQ_SCENARIO_KEYS_H

#include <stdbool.h>
#include <stdint.h>

#include "sim/scenario/check_treatment.h"

/* A kind of mapping in a scenario. */
enum key_place {
    IN_SCENARIO,
    IN_DRAIN,
    IN_MEASURES,
    IN_CLUSTER,
    IN_SIZES,
    IN_DISK,
    IN_DETECTOR,
    IN_CLIENT_DETECTOR,
    IN_BALANCER,
    IN_STANDBY,
    IN_NETWORK,
    IN_QUEUE,
    IN_FSYNC,
    IN_ACK_BUFFER,
    IN_SHIP,
    IN_ELECTION,
    IN_DEAD_LETTER,
    IN_RETENTION,
    IN_EXCHANGE,
    IN_BINDING,
    IN_PRODUCER,
    IN_CLOSED_LOOP,
    IN_RETRY,
    IN_BATCH,
    IN_JOB,
    IN_CONSUMER,
    IN_RECONNECT,
    IN_DEDUPE,
    IN_REJECT,
    IN_AUTOSCALE,
    IN_SCALE_UP,
    IN_JOB_RETRY,
    IN_DEPENDENCY,
    IN_FAULT,
    IN_WHEN,
    IN_FAILURES, /* the keys of these three are in sim/run/faults */
    IN_CHAOS,
    IN_WEIGHTS,
    IN_EXPECT,
    IN_JUDGE,
    IN_CHECK,
    IN_PROGRAM,
    IN_ROLE,
    IN_FIGURES,
    IN_BROKER,
    KEY_PLACES,
};

/* The type of a value, and the C type of its field. */
enum key_shape {
    KEY_OWN,          /* read by the load_* file of its section */
    KEY_TEXT,         /* char * */
    KEY_BOOL,         /* bool */
    KEY_WORD,         /* uint8_t or bool: index into `words`; without a field only checked */
    KEY_COUNT,        /* uint32_t or uint64_t */
    KEY_SHARE,        /* uint32_t, ppm */
    KEY_SIZE,         /* uint32_t or uint64_t, bytes */
    KEY_BANDWIDTH,    /* uint64_t, bytes per second */
    KEY_DURATION,     /* int64_t, ns */
    KEY_RANGE,        /* int64_t[2], ns: minimum and maximum of a..b */
    KEY_DISTRIBUTION, /* struct variate */
    KEY_NUMBER,       /* int64_t, millionths: a decimal number */
    KEY_RATE,         /* int64_t, ns: the mean time between two events */
    KEY_CHANGE,       /* struct scenario_change */
    KEY_OFFSET,       /* int64_t, ns: a duration with a sign; `max` limits both directions */
    KEY_MAP,          /* a mapping of place `inner`; its fields start at the offset of this key */
    KEY_NAMED,        /* a mapping from names to mappings of place `inner` */
    KEY_LIST,         /* a list of mappings of place `inner` */
};

/* Who needs a key. It changes only where `crashq list keys` and the reference show the key. */
enum key_tier {
    TIER_ADVANCED,
    TIER_BASIC,    /* a newcomer: the tutorial and scenarios/start-here use these keys. There are about 40 */
    TIER_PROFILED, /* it imitates a detail of a real broker or client, so a profile sets it and a user seldom does */
};

#define LOG_LINE "log: " /* the line of each key that only logs and their clients use begins like this */

struct key {
    uint8_t place; /* enum key_place */
    const char *name;
    uint8_t shape;          /* enum key_shape */
    uint16_t offset, bytes; /* field in the struct of the place; 0 bytes: none */
    uint8_t inner;          /* enum key_place of the keys below it */
    bool optional;          /* MAP: if it is missing, its keys get no defaults */
    uint64_t min, max;      /* counts, shares (ppm), sizes, durations (ns); max 0: limited only by the type */
    uint8_t kinds;          /* detectors: bit per enum detector_kind that has this key; 0: all of them */
    const char *zero;       /* the word to write instead of 0, such as "never" */
    /* KEY_WORD: "each|group|never"; KEY_COUNT: words for the highest values of the field, the highest first */
    const char *words;
    const char *with;       /* "active|passive": needs this `replication`, or one of these keys beside it */
    const char *fallback;   /* default, as written in a file; NULL: none, or computed by the section */
    const char *real_fallback; /* replaces it with a profile, a client library or a real broker */
    const char *line;
    enum key_tier tier;
    enum key_treatment checked;
    /* The values that `hunt --swarm` draws (commands/lab/search/swarm/value_range.h). NAMED, LIST: the number of
     * entries. NULL: they follow from the shape and the default. */
    const char *range;
    const char *not_drawn; /* why the swarm leaves out this key and those below it; NULL: it takes part */
};

/* In the order of `--explain`; the keys of a place stand together. Ends with a NULL name. */
extern const struct key keys[];
/* The table with the keys of a place: `keys`, or the one of a random fault. It has keys of other places, too. */
const struct key *keys_of(enum key_place place);

const struct key *key_find(enum key_place place, const char *name);
/* The same, but `-` equals `_`, as in paths. */
const struct key *key_find_loosely(enum key_place place, const char *name);
/* For messages: "queues.NAME" or "a scenario". */
const char *key_place_name(enum key_place place);

/* The text after "unknown key 'x'" in an error: ", did you mean 'y'?", the place to which the key belongs, or "". The
 * caller frees it. */
char *key_hint(enum key_place place, const char *name);

/* "; valid keys: a, b", or only the basic ones if there are many. The caller frees it. */
char *keys_named(enum key_place place);

/* Finds the offered name that is nearest to `text`, with at most two edits. Swapping two neighbouring letters is one
 * edit. */
struct nearest {
    const char *text;
    const char *best; /* NULL: none is near */
    unsigned distance;
    bool tied; /* another name is as near */
};
void nearest_offer(struct nearest *nearest, const char *name);

#endif
