/* Writes the shell script that applies the changes proposed by `crashq audit` to RabbitMQ, NATS or Kafka. */
#include "commands/deployment/audit/plan/script.h"

static const struct dialect {
    const char *broker, *functions, *usage;
} dialects[] = {
    {"RabbitMQ", steps_rabbitmq,
     "# It needs jq, and rabbitmqctl and rabbitmq-queues with access to a node (RABBITMQ_NODENAME names another one).\n"
     "# A queue is declared anew only while it is empty and its virtual host has no clients. --downtime closes their\n"
     "# connections, and refuses new ones until the queues are back.\n"},
    {"NATS", steps_nats,
     "# It needs jq, and the tool nats with a context or NATS_URL for the account of the streams.\n"
     "# --downtime lets a stream refuse publishes from its backup until its restore. It then forgets the\n"
     "# Nats-Msg-Id of removed messages, such as the acknowledged ones of a work queue.\n"},
    {"Kafka", steps_kafka,
     "# It needs jq, and the folder bin of Kafka in the PATH. BROKER is the address of a broker, and COMMAND_CONFIG "
     "can\n"
     "# name a file with settings for the tools, such as credentials.\n"},
};

struct script {
    const struct dialect *dialect; /* NULL: the broker has none */
    GString *stages[STAGE_COUNT];
    GHashTable *lines;
};

struct script *script_new(const char *broker)
{
    struct script *script = g_new0(struct script, 1);
    for (size_t i = 0; i < G_N_ELEMENTS(dialects); i++)
        if (g_str_equal(dialects[i].broker, broker))
            script->dialect = &dialects[i];
    for (enum stage stage = 0; stage < STAGE_COUNT; stage++)
        script->stages[stage] = g_string_new(NULL);
    script->lines = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    return script;
}

void script_free(struct script *script)
{
    for (enum stage stage = 0; stage < STAGE_COUNT; stage++)
        g_string_free(script->stages[stage], TRUE);
    g_hash_table_unref(script->lines);
    g_free(script);
}

void script_add(struct script *script, enum stage stage, const char *format, ...)
{
    if (script->dialect == NULL)
        return;
    va_list arguments;
    va_start(arguments, format);
    char *line = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (g_hash_table_add(script->lines, line))
        g_string_append_printf(script->stages[stage], "%s\n", line);
}

char *script_commands(const struct script *script)
{
    if (g_hash_table_size(script->lines) == 0)
        return g_strdup("");
    GString *text = g_string_new(
        "#!/bin/bash\n"
        "# Carries out the plan on your broker. crashq has not run it. Usage: bash " SCRIPT_NAME " [--dry-run]\n"
        "# It prints its steps, and checks their preconditions before its first change. You can interrupt it and run\n"
        "# it again. At a step that only you can do, it prints instructions and ends with status 3.\n");
    g_string_append(text, script->dialect->usage);
    g_string_append(text, "cd \"$(dirname \"$0\")\" && . ./" SCRIPT_FUNCTIONS_NAME " || exit\n\n");
    for (enum stage stage = 0; stage < STAGE_COUNT; stage++)
        g_string_append(text, script->stages[stage]->str);
    return g_string_free(g_string_append(text, "\nsteps_run \"$@\"\n"), FALSE);
}

char *script_functions(const struct script *script)
{
    if (g_hash_table_size(script->lines) == 0)
        return g_strdup("");
    return g_strconcat(steps_common, steps_known, script->dialect->functions, NULL);
}
