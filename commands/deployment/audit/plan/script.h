/* Writes the shell script that applies the changes proposed by `crashq audit`. commands.sh lists the steps, and
 * steps.bash has their functions, from the folder steps/. */
#ifndef CRASHQ_AUDIT_SCRIPT_H
#define CRASHQ_AUDIT_SCRIPT_H

#include <glib.h>

#define SCRIPT_NAME "commands.sh"
#define SCRIPT_FUNCTIONS_NAME "steps.bash"

/* The Makefile makes these of the files in steps/. */
extern const char steps_common[], steps_known[], steps_kafka[], steps_nats[], steps_rabbitmq[];

/* A script orders its steps by stage and not by gain, because each stage relies on the earlier ones. */
enum stage {
    STAGE_LIMITS,   /* so that no message expires during a later step */
    STAGE_STORAGE,  /* before a server stops */
    STAGE_NODES,    /* by a person */
    STAGE_QUEUES,   /* are declared on all nodes */
    STAGE_REPLICAS, /* of existing queues */
    STAGE_RULES,    /* can demand replicas */
    STAGE_RESTARTS, /* by a person, when the queues survive them */
    STAGE_COUNT
};

struct script;

/* `broker` is the title of a profile. A broker without a file in steps/ gets no script. */
struct script *script_new(const char *broker);
void script_free(struct script *script);

/* Adds a line once. A name from a user's file must be quoted for the shell. */
void script_add(struct script *script, enum stage stage, const char *format, ...) G_GNUC_PRINTF(3, 4);

/* The caller frees both texts. They are empty if there is no step. */
char *script_commands(const struct script *script);
char *script_functions(const struct script *script);

#endif
