/* Translates a client setting of a scenario back into its Spring Boot property, so that advice uses the names of the
 * user's own files. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "sim/scenario/profiles/setting_names.h"

static char *rabbit_text(const char *listener, const char *set)
{
    const char *value = strrchr(set, '=') + 1;
    if (g_str_has_suffix(set, ".ack=manual"))
        return g_strdup_printf("%sacknowledge-mode = auto (Spring then acknowledges after the listener)", listener);
    if (text_matches(set, "\\.prefetch=[0-9]+\\z"))
        return g_strdup_printf("%sprefetch = %s (Spring)", listener, value);
    if (g_str_has_suffix(set, ".confirms=true"))
        return g_strdup("spring.rabbitmq.publisher-confirm-type = correlated (Spring; your code must resend)");
    if (text_matches(set, "\\.heartbeat-timeout=[0-9]+s\\z"))
        return g_strdup_printf("spring.rabbitmq.requested-heartbeat = %s (Spring)", value);
    return NULL;
}

/* `names`: Kafka's setting -> its property. */
static char *kafka_text(const struct tree_node *names, const char *text)
{
    g_auto(GStrv) words = g_strsplit(text, " ", -1);
    for (char **word = words; *word != NULL; word++) {
        const char *name = g_strcmp0(word[1], "=") == 0 ? text_of(names, *word, NULL) : NULL;
        if (name != NULL) {
            g_free(*word);
            *word = g_strdup(name);
        }
    }
    return g_strjoinv(" ", words);
}

char *imported_setting_text(const struct imported *imported, const char *set, char *text)
{
    const struct tree_node *names = imported != NULL ? imported->spring_names : NULL;
    g_autofree char *path = g_strndup(set, strcspn(set, "="));
    bool produces =
        g_str_has_prefix(set, "producers.") || (text != NULL && setting_has_flag(path, SETTING_OF_PRODUCER));
    if (names == NULL || (!produces && !g_str_has_prefix(set, "consumers.")))
        return text;
    char *own = has_any(names, "listener") ? rabbit_text(text_of(names, "listener", ""), set)
                : text != NULL             ? kafka_text(tree_get(names, produces ? "producer" : "consumer"), text)
                                           : NULL;
    if (own == NULL)
        return text;
    g_free(text);
    return own;
}
