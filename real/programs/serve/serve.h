/* Declares the parts of `crashq serve`, which runs the simulated cluster in real time behind real sockets, so that the
 * user's programs can connect to it. `crashq test` uses them too. */
#ifndef CRASHQ_PROGRAMS_SERVE_H
#define CRASHQ_PROGRAMS_SERVE_H

#include <glib.h>
#include <openssl/ssl.h>
#include <stdbool.h>
#include <stdint.h>

#include "commands/cli/cli.h"
#include "commands/deployment/import/import.h"
#include "commands/study/folder/folder.h"
#include "real/programs/amqp/amqp.h"
#include "real/supervisor/supervisor.h"
#include "sim/run/real_time.h"
#include "sim/world/guest.h"
#include "sim/world/history.h"

/* ---- certificates.c ---- */

struct certificate_options {
    const char *certificate, *key; /* files of the user, or NULL */
    const char *authority;         /* the file for a generated authority; NULL: a temporary one */
};

struct certificates {
    SSL_CTX *context;
    char *authority; /* the file that clients must trust; NULL with the user's certificate */
    bool temporary;
};

/* A generated certificate is valid for this machine and for the numeric `address`. Returns EXIT_HELD; otherwise an
 * error was printed. Call certificates_clear() in both cases. */
int certificates_init(struct certificates *certificates, const struct certificate_options *options,
                      const char *address);
void certificates_clear(struct certificates *certificates);

/* The reason of OpenSSL's oldest error. It forgets all of them. */
const char *certificates_error(void);

/* ---- control.c ---- */

#define CONTROL_TEXT_MAX 4096

/* Returns the exit status for the client. */
typedef int (*control_answer)(void *context, const char *request, GString *ret_line);

struct control_port;
/* Answers on GLib's default main context. NULL: see errno. */
struct control_port *control_open(uint16_t port, control_answer answer, void *context);
void control_close(struct control_port *control);

/* Returns the exit status. The line describes the outcome, also if no server answers. */
int control_ask(uint16_t port, const char *request, GString *ret_line);

/* ---- definitions.c ---- */

struct definitions {
    struct import_input *input;
    struct imported *gathered;
    const struct tree_node *root; /* all files as one export */
};

/* Whether an argument of the command is a file of a broker, and not a scenario. Only a regular file can be. */
bool definitions_are_in(const char *path);
/* `paths`: at least one. NULL: an error was printed, and *ret_status is set. */
struct definitions *definitions_open(GPtrArray *paths, int *ret_status);
void definitions_close(struct definitions *definitions);

/* Adds the queues, exchanges and bindings to the tree of a scenario, whose own settings win. `hosts`: see struct
 * import_request. False: an error was printed. */
bool definitions_merge(const struct definitions *definitions, struct tree_node *scenario, const char *const *hosts,
                       bool quiet);

/* ---- logins.c ---- */

struct login_options {
    const char **users, **hosts, **definitions;
};

/* clang-format off */
// NOLINTBEGIN(bugprone-macro-parentheses): the parameter is a member
#define OPTIONS_LOGINS(member)                                                                                         \
    {"definitions", "FILE", "load users, queues and exchanges from this RabbitMQ definitions file; repeatable",        \
     REPEATED(option_append, member.definitions)},                                                                     \
    {"user", "NAME:PASSWORD", "add a user with all permissions; repeatable. The password defaults to CRASHQ_PASSWORD", \
     REPEATED(option_append, member.users)},                                                                           \
    {"vhost", "NAME", "add a virtual host; repeatable. The first holds the scenario's queues",                         \
     REPEATED(option_append, member.hosts)}
// NOLINTEND(bugprone-macro-parentheses)
/* clang-format on */

struct logins {
    struct accounts *accounts;
    char **hosts;          /* the first one is that of the URLs */
    char *user, *password; /* of the URLs */
    const char *printed;   /* in place of the password */
};

struct login_wishes {
    const struct definitions *definitions; /* or NULL */
    const char *public_address;            /* other machines can reach it; or NULL */
    bool for_command;                      /* the URLs need a password, even if the definitions have only hashes */
};

/* NULL: an error was printed. */
struct logins *logins_new(const struct login_options *options, struct login_wishes wishes);
void logins_free(struct logins *logins);

/* USER:PASSWORD. If the URL is `printed`, it has no real password but "guest". The caller frees it. */
char *logins_in_url(const struct logins *logins, bool printed);

/* ---- message_ids.c ---- */

#define MESSAGE_ID_BYTES_MAX 255U
#define MESSAGE_JSON_BYTES_MAX (1U << 20) /* of a longer body, only the beginning is searched */

struct message_ids;

/* Relates a publish to earlier ones. struct guest_input describes the members of the same names. */
struct likeness {
    uint64_t alike;
    uint32_t address;
    uint32_t traits; /* enum publish_trait */
};

/* `field` is program.message-id, or NULL. It is borrowed. */
struct message_ids *message_ids_new(const char *field);
void message_ids_free(struct message_ids *ids);
/* From now on, the ids of all messages are kept for message_ids_match(). */
void message_ids_keep(struct message_ids *ids);

struct likeness message_ids_publish(struct message_ids *ids, const struct message *message,
                                    const struct publication *publication);
/* A message of a simulated producer reaches the program. */
void message_ids_simulated(struct message_ids *ids, const struct message *message,
                           const struct publication *publication);

uint64_t message_id_digest(const void *text, size_t bytes);
/* Finds the place in which messages have the ids of `known`, whose keys are digests. Then visits each message that has
 * an id there, known or not. False: there was no room for the ids of all messages. */
bool message_ids_match(const struct message_ids *ids, GHashTable *known,
                       void (*visit)(void *context, const struct message *message, uint64_t digest), void *context);

/* ---- process_table.c ---- */

struct process_table;
struct work_ledger;

/* `records` is from served_processes_new(), and process_table_end() fills it. */
struct process_table *process_table_new(GArray *records);
void process_table_free(struct process_table *process_table);
/* From now on, the ledger gets each line of the output. */
void process_table_use_ledger(struct process_table *process_table, struct work_ledger *ledger);

void process_table_hear(struct process_table *process_table, const struct tracer_event *event, const char *bytes);
/* Processes are numbered from 1, in the order of these calls. The id 0 is an unknown process, and has the number 0. */
uint32_t process_table_number(struct process_table *process_table, int32_t id);
/* The part of the process with this number, or 0. */
uint32_t process_table_part(const struct process_table *process_table, uint32_t number);
/* `client` can be NULL. */
void process_table_identify(struct process_table *process_table, int32_t id, const char *client);
/* Once, before crashq ends the processes that are left. */
void process_table_end(struct process_table *process_table);

/* ---- multi_command.c ---- */

#define COMMAND_SEPARATOR "--and"
#define COPY_VARIABLE "CRASHQ_COPY"

/* False: an error was printed. */
bool command_is_valid(char *const *command);
bool command_fits_roles(char *const *command, const struct scenario *scenario);
/* Each of the commands, as a GStrv. The caller frees the list. */
GPtrArray *commands_split(char *const *command);
/* The same without repetitions: one for each role. */
GPtrArray *commands_distinct(char *const *command);
/* The words of one command that runs all; the command of a process set (process_set.h). The caller frees them. */
char **command_joined(char *const *command);
char **command_parts(char *const *command, const struct scenario_program *program);
/* Sets `role` and `copy` to select a part, as far as the program has several of them. */
struct scenario_selector role_part_target(const struct scenario_program *program, uint32_t part);
/* Such as "worker" or "worker 2". NULL: the target is no role; the program has only one part. The caller frees it. */
char *role_target_name(const struct scenario_program *program, const struct scenario_selector *target);
char *role_part_name(const struct scenario_program *program, uint32_t part);
/* The word of its script or module, or else its first word. */
char *const *command_file(char *const *command);
/* An escaped name, such as "worker.py+sender.py". The caller frees it. */
char *command_name(char *const *command);

/* ---- services.c ---- */

enum service { SERVICE_AMQP, SERVICE_AMQPS, SERVICE_HTTP, SERVICE_HTTPS, SERVICES };

struct service_row {
    const char *protocol; /* as RabbitMQ names it */
    const char *scheme, *option;
    const char *first_url, *all_urls; /* variables for the command */
    bool tls, manages;
};
extern const struct service_row service_rows[SERVICES];

struct port_choice {
    bool wanted;
    uint16_t first; /* the port of the first node; 0: free ones */
};

struct service_options {
    struct port_choice ports[SERVICES];
    struct certificate_options certificates;
};

option_parser port_choice_parse;

/* clang-format off */
// NOLINTBEGIN(bugprone-macro-parentheses): the parameter is a member
#define OPTION_SERVICE(member, service) PARSED(port_choice_parse, struct port_choice, member.ports[service])
#define OPTIONS_SERVICES(member)                                                                                       \
    {"management-port", "N", "serve a subset of RabbitMQ's management API, starting at this port (usually 15672)",     \
     OPTION_SERVICE(member, SERVICE_HTTP)},                                                                            \
    {"management-tls-port", "N", "the same over TLS (usually 15671)", OPTION_SERVICE(member, SERVICE_HTTPS)},          \
    {"tls-port", "N", "the first port for AMQP over TLS (usually 5671)", OPTION_SERVICE(member, SERVICE_AMQPS)},       \
    {"tls-cert", "FILE", "the TLS certificate, in PEM format (default: generated)",                                    \
     STRING(member.certificates.certificate)},                                                                         \
    {"tls-key", "FILE", "its private key (default: in the certificate file)", STRING(member.certificates.key)},        \
    {"tls-ca-out", "FILE", "write the generated CA certificate here (default: a temporary file)",                      \
     STRING(member.certificates.authority)}
// NOLINTEND(bugprone-macro-parentheses)
/* clang-format on */

bool services_use_tls(const struct service_options *options);
/* False: an error was printed. */
bool services_valid(const struct service_options *options, uint32_t nodes);
/* 0: a free one. */
uint32_t services_port(const struct service_options *options, enum service service, uint32_t node, uint32_t nodes);

/* The hooks through which another command follows a run of `crashq serve`. With a watcher, the run prints no faults and
 * no notes, makes no second run, and neither prints nor stores its result. */

struct experiment;
struct stage;

struct watcher {
    void (*recorded)(void *context, const struct stage *stage, const struct history_event *event);
    /* The program has published a message, which enters this number of queues. */
    void (*published)(void *context, const struct publication *publication, uint32_t queues);
    void (*missed)(void *context, const char *virtual_host, const char *name, bool is_exchange);
    void (*recognised)(void *context, const char *protocol); /* see struct gateway_hooks */
    void (*noted)(void *context, int64_t time_ns, const char *text, bool of_fault);
    tracer_event_listener *heard; /* in virtual time, until crashq ends the command */
    /* Between two turns of the program. False: the scenario ends now. */
    bool (*turned)(void *context, const struct stage *stage, struct gateway *gateway);
    /* Returns the exit status. */
    int (*judged)(void *context, const struct experiment *experiment, int status);
    void *context;
};

/* ---- server.c ----
 * Runs a scenario with a guest at the pace of the real clock, until the command, the scenario or a signal ends it. */

#define SERVER_PORT 5672
#define SERVER_PORT_VARIABLE "CRASHQ_SERVER"

struct server_options {
    uint64_t seed;
    const char *address; /* NULL: loopback */
    struct logins *logins;
    const struct tree_node *definitions; /* from which the scenario was imported, or NULL */
    struct service_options services;
    struct port_choice metrics;
    bool quiet;
    bool json;                       /* standard output is kept for the result */
    char **command;                  /* NULL: none */
    struct virtual_run *virtual_run; /* NULL: the run is not isolated, and has the real clock */
    const struct watcher *watcher;   /* or NULL */
};

/* Whether other machines can reach the ports. */
bool server_is_public(const struct server_options *options);
/* False: an error was printed. */
bool server_options_valid(const struct server_options *options, const struct scenario *scenario);
/* Returns EXIT_HELD; otherwise an error was printed. Sets the end of the guest, unless it has not begun. */
int server_run(struct scenario *scenario, const struct server_options *options);

/* ---- virtual_run.c ---- */

struct virtual_run {
    bool wanted, shares_network; /* the options */
    /* With one, it prints no limits, makes no second run, and insists on its own network */
    const struct watcher *watcher;
    struct scenario *scenario;
    struct process_table *process_table; /* hears the supervisor; NULL: nothing does */
    struct isolation isolation;
    bool supervised; /* false: the machine permits no virtual time */
    uint64_t seed;
    int64_t date_s;
    pid_t second; /* 0: there is none */
    int socket;
};

/* False: an error was printed. */
bool virtual_run_valid(const struct virtual_run *run, const struct scenario *scenario,
                       const struct server_options *options);
/* Directly before server_run(), if it is `wanted`. False: an error was printed. */
bool virtual_run_begin(struct virtual_run *run, struct scenario *scenario, struct server_options *options);
/* Starts the supervisor, but not yet the command. NULL: see errno. */
struct supervisor *virtual_run_supervise(struct virtual_run *run, char **command, char **environment, bool aside);
/* Adds the end of the command to a fingerprint of the simulator, which lacks it because it is no input. */
struct digest virtual_run_outcome(const struct scenario *scenario, struct digest fingerprint);
/* After a failure. Does nothing unless the whole run was in virtual time. */
void virtual_run_repeat(struct virtual_run *run, struct digest fingerprint);
void virtual_run_end(struct virtual_run *run);

/* ---- serve_run.c ---- */

struct serve_options {
    struct request request;
    struct server_options server;
    struct login_options logins;
    struct virtual_run virtual_run;
    const struct tree_node *tree; /* NULL, or the scenario. The file then only gives the folder of its paths */
};

/* Returns the exit status. */
int serve_perform(const struct serve_options *options);
/* The scenario that it would run. NULL: an error was printed, and *ret_status is the exit status. */
struct scenario *serve_inspect(const struct serve_options *options, int *ret_status);

typedef bool serve_store(const void *context, const struct result_file *files, size_t count,
                         const GPtrArray *recordings);
/* Gives the files of the result to `store`, and returns its answer. Adds to `recordings`. */
bool serve_files_give(const struct experiment *experiment, GPtrArray *recordings, serve_store *store,
                      const void *context);

/* ---- simulation.c ---- */

struct stage {
    struct scenario *scenario; /* borrowed; see analysis/result/serve/serve_session.h */
    struct world_shape *shape;
    struct simulator *sim; /* the owner makes it from `shape`, and stage_free() frees it */
    enum simulator_status status;
    int64_t now_ns, input_ns;
    struct supervisor *supervisor; /* of the program; NULL: the clock is real */
    const struct watcher *watcher; /* or NULL */
    uint64_t messages;
    struct topology *topology;
    struct message_ids *ids;
    struct process_table *process_table;
    uint64_t changes;        /* of the topology */
    int unbinds;             /* active faults `unbind` */
    uint64_t *routed_at;     /* by actor: `changes` when the producer's last message was routed */
    const GPtrArray *bodies; /* borrowed; see bodies_load(). NULL: none */
    struct guest_input input;
};

struct stage *stage_new(struct scenario *scenario);
void stage_free(struct stage *stage);

void stage_advance(struct stage *stage, int64_t now_ns);
/* Gives a line to the user, or to the watcher. */
void stage_say(const struct stage *stage, int64_t time_ns, const char *text, bool of_fault);

/* An input without a frame. For GUEST_OPEN, `value` is the node. */
void stage_input(struct stage *stage, enum guest_input_kind kind, uint32_t wire, uint32_t value);
/* GUEST_OPEN with its SIGN_LOGIN. */
void stage_log_in(struct stage *stage, uint32_t wire, uint32_t node, uint32_t process, uint32_t heartbeat_s);
void stage_log_in_management(struct stage *stage, uint32_t wire, uint32_t node);
/* `number` is its process or work, and `frame` has its other members. */
void stage_sign(struct stage *stage, enum guest_sign sign, uint32_t wire, uint64_t number, struct frame frame);

/* Whether this is a new message of a simulated producer, and bindings have changed since its last one. The caller must
 * then give its queues to served_add_route(), before the simulator continues. */
bool stage_reroutes(struct stage *stage, const struct history_event *event);

/* The hooks of the gateway. */
void stage_send(struct stage *stage, uint32_t wire, const struct frame *frame);
void stage_publish(struct stage *stage, uint32_t wire, struct frame *frame, const struct publication *publication);
uint32_t stage_route(const struct stage *stage, const struct address *address, uint16_t *ret_queues);
void stage_queue_defaults(const struct stage *stage, struct queue_wish *wish); /* those of the profile, and the node */
bool stage_queue_new(struct stage *stage, const struct queue_wish *wish, uint16_t *ret_queue);
bool stage_declare(struct stage *stage, const struct declaration *declaration);

/* ---- work_ledger.c ---- */

#define WORK_LEDGER_VARIABLE "CRASHQ_LEDGER"
#define WORK_LEDGER_LINES_MAX 4000000U
#define WORK_LEDGER_LINE_BYTES_MAX 1024U

/* clang-format off */
// NOLINTBEGIN(bugprone-macro-parentheses): the parameter is a member
#define OPTION_LEDGER(sets) \
    {"ledger", "WORD=PATTERN", "treat matching output as want, refused, done or once, as in 'done=got (\\S+)'", \
     REPEATED(work_ledger_option, sets)}
// NOLINTEND(bugprone-macro-parentheses)
/* clang-format on */
option_parser work_ledger_option;

struct ledger_sink {
    /* `number`: the work of a line, or that of SIGN_BAD_LINE in the file. `process`: the id of its writer, or 0. */
    void (*add)(void *context, enum guest_sign sign, uint64_t number, int32_t process);
    void *context;
    GPtrArray *names; /* gets the escaped ids, from work 1 on */
};

/* The scenario gives the patterns. The second one is for a stage, which is its sink. */
struct work_ledger *work_ledger_for(const struct scenario *scenario, struct ledger_sink sink);
struct work_ledger *work_ledger_new(struct stage *stage);
bool work_ledger_has_patterns(const struct scenario *scenario);
/* Also removes a temporary file. */
void work_ledger_free(struct work_ledger *ledger);

/* Follows a regular file from its present end, and creates it if necessary. Without a `path`, it is a temporary one.
 * Returns the path, or NULL with errno. */
const char *work_ledger_open(struct work_ledger *ledger, const char *path);
/* Takes the new bytes of the file, unless it has just done so. */
void work_ledger_follow(struct work_ledger *ledger, int64_t now_ns);
/* The next bytes, which can end within a line. */
void work_ledger_take(struct work_ledger *ledger, const char *bytes, size_t count);
/* A whole line of the output. Returns whether a pattern has matched. */
bool work_ledger_match(struct work_ledger *ledger, int32_t process, const char *line);
/* Takes the rest. A stage gets the inputs that name the work of each message. Unless the program has `finished`, a last
 * line without its end is incomplete. */
void work_ledger_end(struct work_ledger *ledger, bool finished);

#endif
