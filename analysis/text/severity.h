/* Ranks the kinds of harm that clients can suffer, from outages up to lost messages, for reports and for the scenario's
 * `expect.harm`. */
#ifndef CRASHQ_SEVERITY_H
#define CRASHQ_SEVERITY_H

#include <stdbool.h>

#include "sim/scenario/measure.h"

enum severity {
    SEVERITY_NONE,
    SEVERITY_UNAVAILABLE,
    SEVERITY_DELAYED,
    SEVERITY_DUPLICATED,
    SEVERITY_REJECTED,
    SEVERITY_STUCK,
    SEVERITY_UNFINISHED,
    SEVERITY_LOST,
};

enum { HARM_KINDS = 21, HARM_PARTS_MAX = 6 };

/* A harm in a run: a measure, less those of its parts that are other kinds or harmless. */
struct harm_kind {
    const char *key; /* in the member `harm` of result.json */
    enum severity severity;
    const char *noun, *sentence; /* "lost messages", "Confirmed messages were lost" */
    const char *path, *parts[HARM_PARTS_MAX];
    const char *windowed_path; /* for results that lack `path`; NULL: none */
    bool repeats;              /* other kinds of its severity count the same messages, so it is no part of their sum */
};

/* Whether its amount is a length in seconds. Otherwise it is a number of messages. */
static inline bool harm_is_time(const struct harm_kind *kind)
{
    return kind->severity <= SEVERITY_DELAYED;
}

extern const struct harm_kind harm_kinds[HARM_KINDS]; /* the worst first */

const struct harm_kind *harm_kind_named(const char *key);
/* The harm that is this measure as a whole; NULL: none. */
const struct harm_kind *harm_kind_at(const char *path);
/* For measures_witness(). The caller frees it. */
char *harm_witness_path(const struct harm_kind *kind);
/* A number of messages, or the length of an outage. The caller frees it. */
char *harm_amount_words(const struct harm_kind *kind, double amount);
/* Returns a measure of `source`, or NAN. */
typedef double measure_reader(const void *source, const char *path);
/* NAN: the harm was not measured. */
double harm_amount(const struct harm_kind *kind, measure_reader *value, const void *source);

/* The names in `expect.harm`: the severities, the worst first, then the kinds, then a row without a name. */
enum { HARM_NAMES = SEVERITY_LOST + HARM_KINDS };
const struct harm_name *harm_names(void);

static inline size_t harm_name_of_severity(enum severity severity)
{
    return (size_t)(SEVERITY_LOST - severity);
}

static inline size_t harm_name_of_kind(const struct harm_kind *kind)
{
    return SEVERITY_LOST + (size_t)(kind - harm_kinds);
}

/* The harm that a broken property means for clients. */
struct property_harm {
    enum severity severity;
    const char *sentence; /* "A confirmed message can be lost"; NULL with SEVERITY_NONE */
};
struct property_harm property_harm(const char *property);

#endif
