/* Copies the record of a scaled scenario into result.json, and multiplies the counts of its scorecard. */
#include "commands/study/runs/scale_json.h"

#include "analysis/result/json.h"
#include "sim/scenario/variants/scale.h"

/* The backlog is measured per queue. */
static bool row_multiplies(const struct scenario *scenario, enum score_id row)
{
    if (row == SCORE_BACKLOG)
        return !scale_omits_queues(scenario->tree);
    return score_rows[row].unit == MEASURE_COUNT || row == SCORE_THROUGHPUT || row == SCORE_OFFERED;
}

void scale_json(struct json *json, const struct scenario *scenario, const struct scorecard *card)
{
    uint32_t factor = scale_factor(scenario->tree);
    if (factor == 1)
        return;
    const GPtrArray *changes = tree_get(tree_get(scenario->tree, "scale"), "changes")->items;
    json_open(json, "scale", '{');
    json_unsigned(json, "factor", factor);
    json_open(json, "changes", '[');
    for (guint i = 0; i < changes->len; i += 2) {
        const struct tree_node *key = changes->pdata[i], *pair = changes->pdata[i + 1];
        const struct tree_node *from = pair->items->pdata[0], *to = pair->items->pdata[1];
        json_open(json, NULL, '{');
        json_string(json, "key", key->text);
        json_string(json, "from", from->text);
        json_string(json, "to", to->text);
        json_close(json, '}');
    }
    json_close(json, ']');
    json_open(json, "full_size", '{');
    for (enum score_id row = 0; row < SCORE_ROWS; row++)
        if (row_multiplies(scenario, row))
            json_number(json, score_rows[row].key, card->scores[row].value.centre * factor);
    json_close(json, '}');
    json_close(json, '}');
}
