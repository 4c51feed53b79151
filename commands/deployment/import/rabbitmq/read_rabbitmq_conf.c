/* Recognises and reads rabbitmq.conf for `crashq import`. config.c applies its settings when the version is known. */
#include "commands/deployment/import/import_state.h"
#include "commands/deployment/import/internal.h"

static unsigned conf_recognize(const struct document *document)
{
    static const char settings[] =
        "^[ \\t]*(heartbeat|net_ticktime|consumer_timeout|channel_max|load_definitions|loopback_users|listeners\\.(tcp|"
        "ssl)|log\\.(console|file|default)|default_(user|pass|vhost|queue_type|policies)|cluster_(name|formation|"
        "partition_handling)|vm_memory_\\w+|disk_free_limit|queue_(master|leader)_locator|quorum_queue|classic_queue|"
        "raft|management|definitions|ssl_options|auth_(backends|mechanisms))(\\.[\\w.-]+)?[ \\t]*=";
    bool is_mapping = document->roots->len > 0 && !document->is_json && document_matches(document, "^[\\w.-]+:( |$)");
    return !is_mapping && !document_matches(document, "^[\\w.-]+:$|^\\[\\w+\\]") && document_matches(document, settings)
               ? BROKER_RABBITMQ
               : 0;
}

static void conf_read(struct import *import, const struct document *document)
{
    if (!document->is_text)
        document_problems_copy(document, &import->problems);
    conf_tree_read(import->settings, document->text, document_place(document, 1), true, &import->problems);
}

const struct import_format format_rabbitmq_conf = {
    .name = "rabbitmq-conf",
    .title = "rabbitmq.conf",
    .recognize = conf_recognize,
    .read = conf_read,
};
