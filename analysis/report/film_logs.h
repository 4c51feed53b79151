/* The logs of the replicas of one queue, and the frames on their way, for the player (film.h).
 *
 * Only the end of a run shows which messages are lost. So this part of a film listens to a second repetition. It keeps
 * a bounded number of messages around the first loss, or around a given time. Its members in the JSON of the film:
 *
 *   logs      {queue, replicas, until, more, followed, messages}. A message is [name, lost, steps], in the order in
 *             which the first replica appended it. A step is [seconds, row, enum cell]. The rows are the nodes, then
 *             the confirm, then the delivery. `more`: later messages are left out. `until`: later steps are, or null
 *   flights   [sent, ended, from, to, arrived, followed, text]: votes, and the frames of the followed message
 *   losses    [from, to, messages] */
#ifndef CRASHQ_FILM_LOGS_H
#define CRASHQ_FILM_LOGS_H

#include "analysis/story/door.h"

struct film_logs;
struct json;

/* The messages of `queue` around this time, unless film_logs_follow() chooses others. */
struct film_logs *film_logs_new(const struct world_shape *shape, uint32_t queue, int64_t around_ns);
void film_logs_free(struct film_logs *logs);
/* Before the events: each message of recorder_foreach_gone(), and then the first lost one. */
void film_logs_gone(void *logs, const struct message *message);
void film_logs_follow(struct film_logs *logs, const struct message *message);

void film_logs_event(void *logs, const struct event *event);
void film_logs_transfer(void *logs, const struct transfer *transfer);
/* Whether later events of messages would change nothing. */
bool film_logs_are_complete(const struct film_logs *logs);

/* The moment in seconds since which the queue cannot deliver the followed message; NAN: it is not known. */
double film_logs_moment(const struct film_logs *logs);
/* What happened at that moment. `lost` is the number for the whole run;
 * `of` is "" or such as " with async". The caller frees the sentence. */
char *film_logs_sentence(const struct film_logs *logs, double lost, const char *of);
/* Lost messages without a known moment are counted at `end`. */
void film_logs_write(const struct film_logs *logs, struct json *json, double lost, double end);

#endif
