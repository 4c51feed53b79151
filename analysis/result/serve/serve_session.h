/* Extends the scenario of `crashq serve`, in which a real client program (the guest) uses the simulated broker. The
 * session adds queues, faults and client inputs to those of the scenario file. A result stores these additions in
 * program.json and inputs.bin, so that the run can be repeated. */
#ifndef CRASHQ_RESULTS_SERVE_SESSION_H
#define CRASHQ_RESULTS_SERVE_SESSION_H

#include "sim/scenario/yaml/tree.h"
#include "sim/world/guest_input.h"

#define SERVED_GUEST "program" /* its name as a client */
#define SERVED_PROGRAM_FILE "program.json"
#define SERVED_INPUTS_FILE "inputs.bin"
#define SERVED_INPUT_BYTES_MAX (256U << 20) /* a run ends when it has more */
#define SERVED_ROUTE_NUMBERS_MAX 100000     /* ... entries of `routes` and their queues */
#define SERVED_NEEDS_COMMAND                                                                                           \
    "kill, stop and pause of 'program' reach only processes that crashq has started: write 'crashq serve FILE -- "     \
    "COMMAND', or use 'disconnect: program'"
#define SERVED_WORK_NAMES_MAX 100000U /* a result names further work by its number */

struct served_queue {
    char *name;
    uint16_t node, replicas, delivery_limit; /* replicas 0: the default */
    uint8_t quorum, durable;
    struct queue_rules rules;
};

struct served_fault {
    char *text;
    uint32_t queues; /* of the scenario at that time */
};

/* The texts are escaped, and can be NULL. Without virtual time, only `client` is known. */
struct served_process {
    char *name;   /* from its command */
    char *client; /* the library, as its handshake names it */
    char *error;  /* the last line of its output that names one */
    int64_t started_ns, error_ns;
    int64_t ended_ns; /* NS_NEVER: it ran until the end */
    uint32_t status;  /* after a signal, 128 + its number */
    uint32_t part;    /* the copy of a role that it belongs to; see scenario_part_role(). 0: unknown */
    bool dismissed;   /* a signal has asked or forced it to end */
    bool restarted;   /* after its end, another process has begun with its arguments */
    bool shares;      /* its threads have taken turns to write to one socket */
    bool buffers;     /* its lines for the ledger came late, and many at once */
};

void served_process_clear(struct served_process *process);
/* A list of them, which clears its elements. */
GArray *served_processes_new(void);

enum second_run { SECOND_RUN_NONE, SECOND_RUN_SAME, SECOND_RUN_DIFFERENT };

struct served_virtual_time {
    GPtrArray *limits; /* the reasons for the real pace; NULL: virtual time was not asked for */
    bool own_network;
    bool keeps_writes; /* although it should discard them; not stored */
    enum second_run second_run;
};

struct served {
    struct guest guest;
    GByteArray *inputs;
    GArray *queues;    /* struct served_queue, with escaped names */
    GArray *faults;    /* struct served_fault */
    GPtrArray *work;   /* the escaped ids of the ledger, from work 1 on; at most SERVED_WORK_NAMES_MAX */
    GArray *processes; /* struct served_process, from process 1 on; older results have none */
    GArray *routes;    /* the list of guest.reroutes */
    uint64_t route_numbers;
    bool routes_full;
    GHashTable *names;        /* of the scenario's queues */
    struct scenario *samples; /* has a classic queue, and with several nodes a quorum queue */
    int64_t planned_ns;       /* the end of the scenario, after its drain */
    struct served_virtual_time virtual_time;
    bool lacks_command; /* so no injected fault can signal the program */
};

static inline struct served *served_of(const struct scenario *scenario)
{
    return (struct served *)scenario->guest;
}

/* Functions that return a text return NULL, or a problem that the caller frees. */

/* Adds a stand-in for the guest to the tree of a file, so that it loads and its faults can name the guest. */
char *served_prepare(struct tree_node *root);
/* Removes the commands of its roles, which no result may store. served_prepare() includes this. */
void served_commands_remove(struct tree_node *root);
/* Gives the scenario of such a tree its guest. */
char *served_begin(struct scenario *scenario);

/* These three keep the addresses of the scenario's queues and faults, so a simulator can be running. */
void served_add_input(struct scenario *scenario, const struct guest_input *input);
/* False: there is no room. */
bool served_add_queue(struct scenario *scenario, const struct served_queue *queue);
/* `text` is an entry of `faults` without a time, and can name the first `queues` queues. */
char *served_add_fault(struct scenario *scenario, const char *text, uint32_t queues);
char *served_check_fault(const struct scenario_fault *fault);

/* The word of a line of the ledger, and its pattern in program.ledger; NULL: it has none. */
extern const char *const served_ledger_words[SIGN_ONCE + 1];
const char *served_ledger_pattern(const struct scenario *scenario, enum guest_sign sign);

/* Fits the phases to the end of the guest. Events up to that time stay the same. */
void served_end(struct scenario *scenario);

/* ---- serve_routes.c ---- */

/* Notes the queues of a simulated producer's newest message, if they have changed. False: there is no room. */
bool served_add_route(struct scenario *scenario, const struct reroute *route);
void served_routes_end(struct scenario *scenario); /* for served_end() */

/* ---- serve_files.c ---- */

extern const char *const served_endings[GUEST_TOO_LONG + 1];

struct json;
/* Writes the member `virtual_time`, if it was asked for. */
void served_virtual_time_json(struct json *json, const struct scenario *scenario);
char *served_json(const struct scenario *scenario); /* the text of program.json */
/* After served_begin(): repeats the additions, and ends the scenario. */
char *served_read(struct scenario *scenario, const char *json, const uint8_t *inputs, size_t input_bytes);
/* Both, with the files of a directory. False: an error was printed. */
bool served_load(struct scenario *scenario, const char *directory);

#endif
