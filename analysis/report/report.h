/* Turns a result into the sentences and tables that all formats share: terminal, HTML, Markdown, LaTeX and JUnit XML. A
 * `struct subject` holds the result and its growing report. An answer is a sentence of the opening summary. */
#ifndef CRASHQ_ANALYSIS_REPORT_H
#define CRASHQ_ANALYSIS_REPORT_H

#include "analysis/report/page.h"
#include "analysis/report/result_report.h"
#include "analysis/report/sentences/reasons.h"
#include "analysis/report/sentences/run_summary.h"
#include "analysis/report/stored_excerpts.h"
#include "analysis/result/result.h"
#include "analysis/story/story.h"

/* ---- confidence_bounds.c ---- */

/* The bound for an event that occurred in no run, such as "With 95 % confidence, the chance of a loss in a run with a
 * fault is below 6.89 %." If no run counts, the sentence says that there is no bound. */
char *bound_sentence(struct json_object *entry, const char *event);
/* The same for several variants or points (struct json_object): a bound that holds for each of them. */
char *bound_sentence_of_all(const GPtrArray *entries, const char *event);
/* The chance of the harm that `share`, a member of the variant's `runs_with`, counts. */
char *bound_cell(struct json_object *variant, struct json_object *share);

/* States in how many runs a fault occurred. If none did, no case of the report stays passed. */
void injected_answer_add(const struct subject *subject);
struct drawing;
/* Warns below a figure if its results include runs that do not count. */
void injected_note(struct drawing *drawing, const struct results *results);

/* ---- caption.c ---- */

struct figure_kind;

/* After drawing: a sentence about the plotted measures and variants. If the plot is part of a `page`, the sentence says
 * something new. NULL: there is none. The caller frees it. */
char *caption_finding(const struct drawing *drawing, const struct figure_kind *kind, const struct results *results,
                      const struct report *page);

/* ---- causes.c ---- */

/* For a table: the cause of an entry of `summary.outages`. The caller frees it. */
char *outage_cause_words(struct json_object *result, struct json_object *outage);
/* The sentences for a member `timeout`: its key, its proof and its real name. The caller frees them. */
char *timeout_words(struct json_object *timeout);

/* The timeout that held the clients, a table of the harm to messages with its causes, and a note on the proof. */
void causes_add(const struct subject *subject);

/* ---- conclusion.c ---- */

/* The whole conclusion for a list of variants or points. Later statements become notes. */
void entries_conclude(struct report *report, struct json_object *list);
void entries_scorecard_add(const struct subject *subject, struct json_object *list); /* entry_tables.c */
/* entries.c: appends a result of another kind to such a list, as a variant with this name. */
void entry_append_as(struct json_object *list, struct json_object *entry, const char *name);

/* ---- animation_logs.c ---- */

struct animation_logs;
struct json;

/* The messages of `queue` around this time, unless animation_logs_follow() chooses others. */
struct animation_logs *animation_logs_new(const struct world_shape *shape, uint32_t queue, int64_t around_ns);
void animation_logs_free(struct animation_logs *logs);
/* Before the events: each message of recorder_foreach_gone(), and then the first lost one. */
void animation_logs_gone(void *logs, const struct message *message);
void animation_logs_follow(struct animation_logs *logs, const struct message *message);

void animation_logs_event(void *logs, const struct event *event);
void animation_logs_transfer(void *logs, const struct transfer *transfer);
bool animation_logs_may_show(const struct transfer *transfer);
/* Whether later events of messages would change nothing. */
bool animation_logs_are_complete(const struct animation_logs *logs);

/* The moment in seconds since which the queue cannot deliver the followed message; NAN: it is not known. */
double animation_logs_moment(const struct animation_logs *logs);
/* What happened at that moment. `lost` is the number for the whole run;
 * `of` is "" or such as " with async". The caller frees the sentence. */
char *animation_logs_sentence(const struct animation_logs *logs, double lost, const char *of);
/* Lost messages without a known moment are counted at `end`. */
void animation_logs_write(const struct animation_logs *logs, struct json *json, double lost, double end);

/* ---- animation.c ---- */

struct animation;
struct recorder;

/* The recorder knows the lengths of the queues. Without it, the animation shows no queues. */
struct animation *animation_new(const struct subject *subject, const struct world_shape *shape,
                                const struct recorder *recorder);
void animation_free(struct animation *animation);
void animation_event(void *animation, const struct event *event);
/* Notes the connections of clients and the flow of messages, which are not all events. */
void animation_recorded(struct animation *animation, const struct history_event *event);
/* Notes the lengths of the queues. */
void animation_sample(struct animation *animation, int64_t time_ns);
/* After the run: adds logs to the animation, which need the events once more. NULL: there is no queue. */
struct animation_logs *animation_logs_begin(struct animation *animation);
/* The time of the last change of a leader, in seconds. */
double animation_last_election(const struct animation *animation);
/* With the logs of a loss, it also adds the poster. `of` is "", or names the variant: " with async". */
void animation_add(const struct animation *animation, const struct subject *subject, const char *of);
/* A player from timeline.csv and faults.csv alone, for a run that cannot be repeated. */
void animation_add_stored(const struct subject *subject);

/* ---- formats.c ---- */

struct page_format {
    const char *name, *ending; /* for --as; of the file after -o */
    bool (*write)(GString *out, const GPtrArray *reports);
    bool stories;  /* it shows them, so the command must repeat runs */
    bool pictures; /* it shows figures and the player */
    bool labels;   /* its tables use the labels of the scenario */
    bool scores;   /* it has only the scorecard */
};

extern const struct page_format page_formats[]; /* ends with a NULL name */

/* ---- outcomes.c ---- */

enum outcome_kind expectation_outcome(struct json_object *expectation);
/* "Expected: ... Seen: ..." of a broken property; "" if the result lacks them. The caller frees it. */
char *mismatch_words(struct json_object *broken);
/* Adds the two sentences as blocks. */
void mismatch_add(struct report *report, struct json_object *broken);
/* The broken promises and failed expectations of a run in sentences, or "". The caller frees the text. */
char *run_failures(struct json_object *run);
/* The same as a table, with the time and the message of each failure. */
void failure_table_add(const struct subject *subject);
/* Whether any of its runs has lost a message, a dead letter or an entry of a log. */
bool run_has_loss(struct json_object *run);
/* The message of the stored run that shows a broken promise, a loss or a failed expectation; "" if there is none. */
const char *run_telling_message(struct json_object *run);
/* The entry of `broken` for durability that is not promised; NULL: none. */
struct json_object *durability_finding(struct json_object *run);
/* The properties of a run that broke although the configuration does not promise them. */
void findings_add(const struct subject *subject);
/* The test cases of the expectations, and a table of those that did not fail. */
void expectations_add(const struct subject *subject);
/* The test cases of the properties of a run or a check, and those that held or were not tested. */
void property_results_add(const struct subject *subject);
const char *property_meaning(const char *name);

/* The begin of the caption of a table of differences. The name of a variant and a comma follow. */
#define DIFFERENCES_TO "Differences to "
#define COLUMN_FOR_EACH ", with a column for each value of " /* a path and a full stop follow */
/* Adds a crashq command for the reader to run. It gets each --model of the present command. */
struct page_block *command_line_add(struct report *report, const char *label, const char *line);

#endif
