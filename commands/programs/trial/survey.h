/* Collects the facts from which `crashq test` makes its scenarios: when the program does its work, and which queues,
 * exchanges and messages it lacks. Names are those of a scenario, so some have the form HOST:NAME.
 *
 *     node, heartbeat    of its first connection; the longest one of all, in seconds
 *     times              by the name of an event, the seconds of the first SURVEY_TIMES_MAX ones
 *     events, worked     the number of its publishes, confirms, deliveries and acknowledgements; the time of the last
 *     completed          the deliveries that it has not rejected
 *     hosts              all virtual hosts, if it has logged in to a new one
 *     missing_queues     that it has used, and that never existed; missing_exchanges are the same
 *     unbound            exchanges without bindings to which it has published, with `type` and `keys`
 *     starved            queues from which it got no message, with `temporary`, and `exchange`, `type` and `key` of a
 *                        binding if a scenario can name one */
#ifndef CRASHQ_TRIAL_SURVEY_H
#define CRASHQ_TRIAL_SURVEY_H

#include "analysis/result/json.h"
#include "commands/programs/serve/door.h"

#define SURVEY_TIMES_MAX 1000U
#define SURVEY_NAMES_MAX 20U /* in each list */

struct survey;

struct survey *survey_new(void);
void survey_free(struct survey *survey);

/* The hooks of a watcher. */
void survey_recorded(struct survey *survey, const struct stage *stage, const struct history_event *event);
void survey_published(struct survey *survey, const struct publication *publication, uint32_t queues);
void survey_missed(struct survey *survey, const char *virtual_host, const char *name, bool is_exchange);
void survey_turned(struct survey *survey, const struct stage *stage, struct gateway *gateway);

uint64_t survey_events(const struct survey *survey);
/* Whether a longer run would teach little more. */
bool survey_suffices(const struct survey *survey, const struct stage *stage);
void survey_json(struct json *json, const struct survey *survey, const struct scenario *scenario);

#endif
