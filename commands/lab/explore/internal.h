/* Declares the private parts of `crashq explore`. That command serves a local web page on which each click edits a
 * scenario, which is then run again.
 *
 * The page holds the text of the scenario, and sends it with each *order*. The server keeps nothing between orders, and
 * never parses one. It forks a *worker*, which parses the order, edits the text and performs the ordinary commands. So
 * a run that crashes, hangs or leaks costs only its worker. The worker answers in lines of JSON, each an object with
 * one member, and the server passes them on as they come:
 *
 *   scenario   the edited text, with its controls and faults (scenario_json.c)
 *   problems   why the text does not load
 *   answer     the verdict, the sentences and the scorecard of a run
 *   picture    its animation (analysis/report/animation/animation.c)
 *   failure    why there is no result
 *
 * plots/explore/server.js has the types of these lines, and of the others. */
#ifndef CRASHQ_EXPLORE_INTERNAL_H
#define CRASHQ_EXPLORE_INTERNAL_H

#include <glib.h>
#include <stdbool.h>

#include "analysis/result/json.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

/* ---- page_request.c: parses a request of the page ---- */

enum { PAGE_REQUEST_BYTES_MAX = 1 << 20, SIDES_MAX = 2, EDITS_MAX = 8 };

/* Each text is "" if the page has left it out. */
struct edit {
    const char *action; /* a row of `actions` in edit.c */
    const char *name;   /* of the setting, the offered fault, the existing fault or the lesson */
    const char *variant, *value;
    const char *target, *peer; /* such as "n1" or "consumer worker.1" */
    const char *at, *length;   /* durations as in a scenario */
};

struct order {
    struct json_object *tree;     /* owns all texts */
    const char *text;             /* of the scenario */
    const char *lesson;           /* that the text began as; "": the user's file; an unknown one: an address */
    const char *subject;          /* the message of a story, the kind of a figure, or the stored text before a save */
    const char *format;           /* of a figure */
    const char *sides[SIDES_MAX]; /* variants; none: the first ones of the scenario */
    guint side_count, side;       /* `side` is the one to run */
    struct edit edits[EDITS_MAX];
    guint edit_count;
};

/* Returns NULL or the problem. The order needs page_request_clear() in any case. */
const char *page_request_parse(const char *json, struct order *ret_order);
void page_request_clear(struct order *order);

/* ---- rewrite.c: updates the YAML text and keeps its layout ---- */

/* NULL: the text is no mapping, and the caller frees the problem. `ret_problem` can be NULL. */
struct tree_node *yaml_map_read(const char *text, char **ret_problem);
/* YAML that reads as `wanted`, and differs as little as possible from `text`, which reads as `old`. If the layout
 * cannot be kept, as after a change to the value of an anchor, the whole is written anew. The caller frees it. */
char *yaml_rewritten(const char *text, const struct tree_node *old, const struct tree_node *wanted);

/* ---- edit.c: applies a click to the scenario ---- */

/* Returns the edited text, or NULL and the problem. The caller frees both. Only the loader checks the new values. */
char *edit_apply(const char *text, const struct edit *edit, char **ret_problem);
/* The name of entry `index` of a list of faults. The caller frees it. */
char *fault_entry_name(const struct tree_node *entry, guint index);
const struct fault_kind *fault_entry_kind(const struct tree_node *entry); /* NULL: it has no action */
void injections_write(struct json *json);
/* Such as queues."orders.eu".fsync. The caller frees it. */
char *setting_path(const char *section, const char *entry, const char *key);

/* ---- lessons.c: loads the tutorial scenarios and the shipped questions ---- */

bool lesson_exists(const char *name);
/* The shipped scenario, or NULL if there is no such lesson. The caller frees it. */
struct tree_node *lesson_tree(const char *name);
/* The same before the reader's click: without its faults and its expectations. */
char *lesson_start(const char *name);
/* How far a scenario is the one that the lesson's answer is about. */
enum lesson_match { LESSON_OTHER_FAULTS, LESSON_OTHER_SETTINGS, LESSON_SAME };
/* Returns the name of the lesson whose answer the scenario has as its description, or NULL. */
const char *lesson_compare(const char *text, enum lesson_match *ret_match);
void lessons_write(struct json *json);
void questions_write(struct json *json);

/* ---- scenario_json.c: describes a scenario for the page ---- */

/* The members `controls`, `faults` and `more_faults`. */
void outline_write(struct json *json, const struct scenario *scenario);
/* NULL, or why the scenario is not run for a page. The caller frees it. */
char *scenario_excess(const struct scenario *scenario);

/* ---- worker.c: answers one request in a worker process ---- */

/* The facts that all workers share. They do not change after the start. */
struct desk {
    char *file;           /* the real path of the user's scenario; NULL: there is none */
    char *directory;      /* in which its relative names start */
    GHashTable *readable; /* real paths: this file, and those that it named at the start */
    char *folder;         /* private and temporary, for results */
};

struct page_work {
    const struct desk *desk;
    const char *folder; /* of this worker alone */
    struct order order;
    char *text;           /* after the edits */
    char *name;           /* of the file that the page offers */
    GPtrArray *scenarios; /* the scenario itself, then its variants */
    GPtrArray *notes;     /* of the loader */
    const struct scenario *sides[SIDES_MAX];
    guint side_count;
};

struct page_task {
    const char *name;
    void (*perform)(struct page_work *work);
    bool loads;     /* it needs a valid scenario */
    int patience_s; /* then the server ends the worker */
};

enum { WORKER_OUTPUT = 3 }; /* the descriptor of the answer */

const struct page_task *task_find(const char *name); /* NULL: there is none */
/* The life of a worker. It frees nothing that the end of its process frees. */
void work_perform(struct desk *desk, const struct page_task *task, const char *folder, const char *order);

/* Begins a line of the answer, and opens the object of its member. line_send() closes both, and frees the text. */
struct json line_begin(const char *member);
void line_send(struct json *json);
void failure_send(const char *format, ...) G_GNUC_PRINTF(1, 2);
void problems_write(struct json *json, const char *key, const GPtrArray *problems);
void file_send(const char *name, const char *bytes, gsize length);

/* The scenario for use in another folder: it names its recordings by their whole paths. The caller frees it. */
char *portable_text(const struct page_work *work);
/* The command line that runs this side of the downloaded scenario. The caller frees it. */
char *side_command(const struct page_work *work, const char *command, const struct scenario *side);
/* Tells the page why it cannot run this side, and which command can. */
void side_refuse(const struct page_work *work, const struct scenario *side, const char *reason);
const char *side_name(const struct scenario *side);
/* False: the page was told that a side is too large. `only` is a side, or NULL for all. */
bool sides_fit(const struct page_work *work, const struct scenario *only);

/* ---- tasks.c: runs the simulations ---- */

/* Runs a command with the worker's files as its standard streams, and returns its exit code. */
int command_redirected(const struct page_work *work, char **words);
void task_run(struct page_work *work);
void task_story(struct page_work *work);
void task_compare(struct page_work *work);
void task_hunt(struct page_work *work);
void task_figure(struct page_work *work);
void task_csv(struct page_work *work);
void task_report(struct page_work *work);
void figures_write(struct json *json); /* the kinds that task_figure() draws */

/* ---- contrast.c: finds the two variants that differ most ---- */

void task_contrast(struct page_work *work);

/* ---- jobs.c: starts and ends the workers ---- */

struct evhttp_request;
/* Starts a worker for the body of the request, and answers with its lines. The job is in `jobs` until it has ended. It
 * ends early if the page closes the connection. False: it was not started, and the request has no answer yet. */
bool job_start(GPtrArray *jobs, struct desk *desk, const struct page_task *task, struct evhttp_request *request);
void jobs_end(GPtrArray *jobs);
/* Calls command_redirected(), in a child process if the platform has processes. Returns -1 if it crashed. */
int job_command(const struct page_work *work, char **words);

/* ---- web_server.c: routes URLs and checks access ---- */

/* The path after the token, or NULL if the request is not one of our own page. Each header can be NULL. */
const char *gate_pass(const char *token, const char *host, const char *origin, const char *path);

struct site;
/* NULL: an error was printed. */
struct site *site_open(struct desk *desk, uint16_t port);
/* The address of the page. With `once`, another one that leads there a single time: other users can read the command
 * line of a browser. The caller frees it. */
char *site_address(const struct site *site, bool once);
void site_wait(struct site *site);
void site_close(struct site *site);

#endif
