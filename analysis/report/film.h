/* The cluster over time, for the slider in plots/report/report.js. Its size does not depend on the number of messages.
 *
 * The JSON has the `nodes`, `queues` and `faults` (one for each target), the `events` in words, and the `changes` in
 * the order of time. A change is [seconds, kind, subject, detail, value]:
 *
 *   down    node    -                     1 or 0
 *   leads   queue   node                  1 or 0
 *   fault   fault   -                     1 or 0
 *   length  queue   with consumers, or -1   waiting messages
 *
 * The slider goes from 0 to `end`, and stands at `start` first, which is the moment that a printed page shows. */
#ifndef CRASHQ_FILM_H
#define CRASHQ_FILM_H

#include "analysis/report/chapters.h"
#include "analysis/story/door.h"

struct film;
struct recorder;

/* The recorder knows the lengths of the queues. Without it, the film shows no queues. */
struct film *film_new(const struct subject *subject, const struct world_shape *shape, const struct recorder *recorder);
void film_free(struct film *film);
void film_event(void *film, const struct event *event);
/* Notes the lengths of the queues. */
void film_sample(struct film *film, int64_t time_ns);
void film_add(const struct film *film, const struct subject *subject);
/* A slider from timeline.csv and faults.csv alone, for a run that cannot be repeated. */
void film_add_stored(const struct subject *subject);

#endif
