/* The cluster over time, for the player in plots/report/report.js. Its size does not depend on the number of messages.
 *
 * The JSON has the `nodes`, `clients`, `queues` and `faults` (one for each target), the `outages` of result.json, the
 * `events` in words, and the `changes` in the order of time. A change is [seconds, kind, subject, detail, value]:
 *
 *   down     actor    -                       1 or 0
 *   role     queue    node                    0: none, 1: leader, 2: candidate, 3: follower
 *   link     client   its connection slot     1 or 0
 *   fault    fault    -                       1 or 0
 *   length   queue    with consumers, or -1   waiting messages
 *
 * A repeated run also has the members of film_logs.h. The player goes from 0 to `end`, and is paused at `start` first,
 * which is the moment that a printed page shows. */
#ifndef CRASHQ_FILM_H
#define CRASHQ_FILM_H

#include "analysis/report/chapters.h"
#include "analysis/report/film_logs.h"

struct film;
struct recorder;

/* The recorder knows the lengths of the queues. Without it, the film shows no queues. */
struct film *film_new(const struct subject *subject, const struct world_shape *shape, const struct recorder *recorder);
void film_free(struct film *film);
void film_event(void *film, const struct event *event);
/* Notes the connections of clients, which are not all events. */
void film_observed(struct film *film, int64_t time_ns, const struct observation *seen);
/* Notes the lengths of the queues. */
void film_sample(struct film *film, int64_t time_ns);
/* After the run: adds logs to the film, which need the events once more. NULL: there is no queue. */
struct film_logs *film_logs_begin(struct film *film);
/* The time of the last change of a leader, in seconds. */
double film_last_election(const struct film *film);
/* With the logs of a loss, it also adds the poster. `of` is "", or names the variant: " with async". */
void film_add(const struct film *film, const struct subject *subject, const char *of);
/* A player from timeline.csv and faults.csv alone, for a run that cannot be repeated. */
void film_add_stored(const struct subject *subject);

#endif
