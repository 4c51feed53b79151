/* Upgrades a parsed result.json in memory, and runs the other steps of migration.h. Results of release 0.5.0 and
 * earlier have no `kind`, and state some facts only in a sentence. The phrases here are those of the old releases, so
 * they do not follow changes of wording. */
#include "analysis/result/migration/migration.h"

#include <math.h>
#include <string.h>

#include <json-c/json.h>

#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/version.h"
#include "sim/scenario/yaml/stored_tree.h"

struct json_object *member_put(struct json_object *parent, const char *key, struct json_object *value)
{
    if (key != NULL)
        json_object_object_add(parent, key, value);
    else
        json_object_array_add(parent, value);
    return value;
}

void member_copy(struct json_object *object, const char *key, struct json_object *from, const char *path)
{
    member_put(object, key, json_object_get(field(from, path)));
}

void flag_put(struct json_object *object, const char *key)
{
    member_put(object, key, json_object_new_boolean(true));
}

static const char *entries_key(struct json_object *result)
{
    return result_kind(result) == RESULT_LIVE_VARIANTS ? "live_variants" : result_entries_key(result);
}

static bool is_run(struct json_object *result)
{
    return result_kind(result) == RESULT_RUN || result_kind(result) == RESULT_LIVE;
}

static enum result_kind kind_infer(struct json_object *result)
{
    static const struct {
        const char *path; /* a field that the kinds of the later rows do not have */
        enum result_kind kind;
    } signs[] = {
        {"test.failures", RESULT_TEST},
        {"tune.measure", RESULT_TUNING},
        {"reproducer", RESULT_REPLAY},
        {"cells", RESULT_AUDIT},
        {"live_variants", RESULT_LIVE_VARIANTS},
        {"variants", RESULT_COMPARISON},
        {"points", RESULT_SWEEP},
        {"causes", RESULT_HUNT},
        {"transitions", RESULT_CHECK},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(signs); i++)
        if (field(result, signs[i].path) != NULL)
            return signs[i].kind;
    bool measured = field(result, "messages.attempted") != NULL;
    if (field(result, "live.broker") != NULL)
        return measured ? RESULT_LIVE : RESULT_PREDICTION;
    return measured ? RESULT_RUN : RESULT_UNKNOWN;
}

/* Of a result, a variant or a point. */
static void entry_migrate(struct json_object *entry)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(entry, "doubts", i)) != NULL; i++)
        if (strstr(field_text(item, ""), ". Not modelled for ") != NULL)
            flag_put(entry, "unmodelled");
    for (guint i = 0; (item = field_item(entry, "summary.outages", i)) != NULL; i++)
        if (g_str_has_prefix(field_text(item, "cause"), "no fault"))
            flag_put(item, "faultless");
}

/* Formats 1 and 2 have at most one trace, and format 1 does not say whether it is a violation. */
static void check_migrate(struct json_object *check)
{
    struct json_object *trace = field(check, "trace");
    if (field(check, "traces") != NULL || field_type(trace) != FIELD_OBJECT)
        return;
    if (field(trace, "violation") == NULL && result_outcome(check) == OUTCOME_FAILED)
        flag_put(trace, "violation");
    member_copy(member_put(check, "traces", json_object_new_array()), NULL, trace, "");
}

/* Release 0.3.0 counted only the seeds with a loss, so a hunt that a later release resumed has too few of them. */
static void risk_migrate(struct json_object *risk)
{
    if (!(field_number(risk, "runs_with_loss") > fmax(0, field_number(risk, "runs_with_harm.lost"))))
        return;
    if (field_type(field(risk, "runs_with_harm")) != FIELD_OBJECT)
        member_put(risk, "runs_with_harm", json_object_new_object());
    member_copy(field(risk, "runs_with_harm"), "lost", risk, "runs_with_loss");
}

static void audit_migrate(struct json_object *audit)
{
    struct json_object *failure;
    if (g_str_has_prefix(field_text(field_item(audit, "notes", 0), ""), "INTERRUPTED"))
        flag_put(audit, "plan_interrupted");
    for (guint i = 0; (failure = field_item(audit, "failures", i)) != NULL; i++) {
        g_autofree char *shortened = evidence_shortened(field_text(failure, "evidence"));
        if (*shortened != '\0')
            json_object_object_add(failure, "short_evidence", json_object_new_string(shortened));
    }
}

/* False: the result has its kind already, or has the fields of none. */
static bool kind_migrate(struct json_object *result)
{
    enum result_kind kind = field(result, "kind") == NULL ? kind_infer(result) : RESULT_UNKNOWN;
    if (kind != RESULT_UNKNOWN)
        json_object_object_add(result, "kind", json_object_new_string(result_kind_name(kind)));
    return kind != RESULT_UNKNOWN;
}

/* Of a result that had no kind. */
static void fields_migrate(struct json_object *result)
{
    struct json_object *entry;
    verdict_migrate(result);
    entry_migrate(result);
    for (guint i = 0; (entry = field_item(result, "live_variants", i)) != NULL; i++)
        if (kind_migrate(entry))
            entry_migrate(entry);
    for (guint i = 0; (entry = field_item(result, result_entries_key(result), i)) != NULL; i++)
        entry_migrate(entry);
    if (result_kind(result) == RESULT_AUDIT)
        audit_migrate(result);
    if (result_kind(result) == RESULT_CHECK)
        check_migrate(result);
}

static void names_migrate(struct json_object *result, const char *directory)
{
    struct tree_node *scenario = directory != NULL ? stored_tree_load(directory, "scenario.yaml") : NULL;
    struct json_object *entry;
    expectations_migrate(result, result, scenario);
    for (guint i = 0; (entry = field_item(result, entries_key(result), i)) != NULL; i++)
        expectations_migrate(result, entry, scenario);
    g_clear_pointer(&scenario, tree_free);
}

/* A cell of release 0.9.0 has a worst seed only for each measure. */
static void matrix_migrate(struct json_object *result)
{
    struct json_object *set, *cell;
    for (guint row = 0; (set = field_item(result, "matrix.fault_sets", row)) != NULL; row++)
        for (guint i = 0; (cell = field_item(set, "cells", i)) != NULL; i++) {
            guint64 index;
            if (field(cell, "worst_run") != NULL || !field_whole(cell, "point", 0, G_MAXINT, &index))
                continue;
            struct json_object *point = field_item(result, "points", (guint)index);
            struct json_object *worst = member_put(cell, "worst_run", json_object_new_object());
            bool by_stop = !(field_number(cell, "lost.hits") > 0) && field(cell, "delivery_stop") != NULL;
            if (result_outcome(point) == OUTCOME_FAILED)
                member_copy(worst, "seed", point, "seed");
            else
                member_copy(worst, "seed", cell, by_stop ? "delivery_stop.worst_seed" : "lost.worst_seed");
        }
}

void result_migrate(struct json_object *result, const char *directory)
{
    if (!field_is(result, "crashq", CRASHQ_VERSION))
        member_put(result, "read_by", json_object_new_string(CRASHQ_VERSION));
    if (kind_migrate(result))
        fields_migrate(result);
    risk_migrate(field(result, "at_risk"));
    matrix_migrate(result);
    if (is_run(result))
        summary_migrate(result, directory);
    if (stored_json_format(result) <= FORMAT_NARROW)
        names_migrate(result, directory);
}

static void variant_migrate(struct json_object *result, struct json_object *entry, struct result_variant *variant)
{
    scorecard_migrate(entry, variant);
    if (field(entry, "verdict") != NULL)
        verdict_migrate_entry(result, entry, variant->result);
}

void runs_migrate(struct json_object *result, const struct results *results, guint first)
{
    enum result_kind kind = result_kind(result);
    if (stored_json_format(result) > FORMAT_NARROW)
        return;
    if (kind == RESULT_TUNING) {
        scorecard_migrate_harms(field(result, "winner"), field_number(result, "runs"));
        scorecard_migrate_harms(field(result, "winner.present"), field_number(result, "runs"));
    }
    if (is_run(result)) {
        variant_migrate(result, result, results->variants->pdata[first]);
        summary_migrate_runs(result, results->variants->pdata[first++]);
    }
    struct json_object *entry;
    for (guint i = 0; first < results->variants->len && (entry = field_item(result, entries_key(result), i)) != NULL;
         i++) {
        const char *name = kind == RESULT_LIVE_VARIANTS ? live_entry_name(entry)
                                                        : field_text(entry, kind == RESULT_SWEEP ? "variant" : "name");
        if (results->only == NULL || g_strv_contains((const char *const *)results->only, name))
            variant_migrate(result, entry, results->variants->pdata[first++]);
    }
}
