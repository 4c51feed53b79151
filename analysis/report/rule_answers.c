#include "analysis/report/rule_answers.h"

#include <math.h>

#include "analysis/report/rule_effects.h"

static void effect_put(GString *text, struct json_object *run, const GPtrArray *queues, const struct effect *effect)
{
    double count = fmax(0, field_number(run, effect->count));
    for (guint i = 0; strchr(effect->count, '.') == NULL && i < queues->len; i++)
        count += fmax(0, field_number(field(field(run, "queues"), queues->pdata[i]), effect->count));
    if (count == 0)
        return;
    g_string_append_printf(text, " %.0f %s", count, count == 1 ? effect->one : effect->several);
    if (effect->time != NULL) {
        g_autofree char *time = value_words(MEASURE_SECONDS, field_number(run, effect->time));
        g_string_append_printf(text, "%s %s", effect->lead, time);
    }
    g_string_append_c(text, '.');
}

void rule_answers_add(const struct subject *subject, const char *scope)
{
    g_autoptr(GPtrArray) queues = field_keys(subject->result, "queues");
    g_autoptr(GString) text = g_string_new(NULL);
    for (const struct effect *effect = rule_effects; effect->count != NULL; effect++)
        effect_put(text, subject->result, queues, effect);
    if (field_number(subject->result, "availability.fall_back.count") == 0)
        g_string_append(text, " " NO_FALL_BACK_SENTENCE);
    for (guint i = 0; i < queues->len; i++) {
        struct json_object *queue = field(field(subject->result, "queues"), queues->pdata[i]);
        g_autofree char *high = value_words(MEASURE_SECONDS, field_number(queue, "wait_high_priority"));
        g_autofree char *low = value_words(MEASURE_SECONDS, field_number(queue, "wait_low_priority"));
        if (!isnan(field_number(queue, "wait_high_priority")))
            g_string_append_printf(text, " " PRIORITY_SENTENCE, (const char *)queues->pdata[i], high, low);
    }
    if (text->len > 0)
        chapter_add(subject->chapter, BLOCK_ANSWER, "%s%s", scope, text->str + 1);
}
