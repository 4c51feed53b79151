/* Builds the report of `crashq live` from the member `live` of a result. It shows the simulator's prediction next to
 * the measurement of a real broker, for one scenario or several variants. */

#include <json-c/json.h>

#include "analysis/measures/prediction_agreement.h"
#include "analysis/report/sections.h"
#include "models/base/check.h"

static struct compared_measure measure_of(struct json_object *row)
{
    const char *path = field_text(row, "measure");
    for (size_t i = 0; i < COMPARED_MEASURES; i++)
        if (g_str_equal(compared_measures[i].path, path))
            return compared_measures[i];
    return (struct compared_measure){.title = path, .unit = MEASURE_NUMBER};
}

static char *spread_cell(struct json_object *spread, enum measure_unit unit)
{
    struct interval range = {.centre = field_number(spread, "median"),
                             .low = field_number(spread, "low"),
                             .high = field_number(spread, "high")};
    return interval_cell(unit, range, false);
}

/* With several queues, the table leaves out the counts that are 0 on both sides. */
static void comparison_add(const struct subject *subject, struct json_object *live)
{
    struct json_object *row;
    guint agreeing = 0, zeros = 0, count = field_count(live, "comparison");
    bool several = !field_is(field_item(live, "comparison", 0), "queue",
                             field_text(field_item(live, "comparison", count - 1), "queue"));
    double runs = field_number(live, "runs");
    g_autofree char *caption =
        g_strdup_printf("Medians of %s simulated seeds (5 to 95 %%), and of %.0f real run%s.",
                        field_text(live, "seeds"), runs, runs > 1 ? "s (lowest to highest)" : "");
    struct page_table *table =
        report_table(subject->report, caption, "k:queue|t:measure|n:predicted|n:measured|k:outcome");
    for (guint i = 0; (row = field_item(live, "comparison", i)) != NULL; i++) {
        struct compared_measure measure = measure_of(row);
        bool zero = field_number(row, "predicted.high") == 0 && field_number(row, "measured.high") == 0;
        zeros += zero;
        agreeing += !zero && field_is(row, "verdict", "agrees");
        if (zero && several)
            continue;
        cell_add(table, field_text(row, "queue"));
        cell_add(table, measure.title);
        cell_take(table, spread_cell(field(row, "predicted"), measure.unit));
        cell_take(table, spread_cell(field(row, "measured"), measure.unit));
        cell_add(table, field_text(row, "verdict"));
        row_mark(table, !field_is(row, "verdict", "agrees"));
    }
    g_autofree char *more = g_strdup_printf("; %u more %s 0 in both", zeros, zeros == 1 ? "is" : "are");
    report_add(subject->report, BLOCK_ANSWER, "The simulation agrees with %s %s in %u of %u value%s%s.",
               field_text(live, "broker"), field_text(live, "version"), agreeing, count - zeros,
               plural_ending(count - zeros), zeros > 0 ? more : "");
}

static void basis_add(const struct subject *subject, struct json_object *live)
{
    struct json_object *machine = field(live, "machine");
    g_autofree char *latency = value_words(MEASURE_SECONDS, field_number(machine, "latency"));
    g_autofree char *fsync = value_words(MEASURE_SECONDS, field_number(machine, "fsync"));
    g_autofree char *boot_min = value_words(MEASURE_SECONDS, field_number(machine, "boot_min"));
    g_autofree char *boot_max = value_words(MEASURE_SECONDS, field_number(machine, "boot_max"));
    g_autofree char *boot = g_strdup_printf(", cluster.boot-time %s to %s", boot_min, boot_max);
    report_add(subject->report, BLOCK_TEXT,
               "They agree if %s. The prediction has 'profile: %s'. From the measured machine, it takes only "
               "network.latency %s, cluster.disk.fsync %s%s.",
               AGREEMENT_RULE, field_text(live, "profile"), latency, fsync,
               field_number(machine, "boot_min") <= field_number(machine, "boot_max") ? boot : "")
        ->detail = true;
}

static void warnings_add(const struct subject *subject, struct json_object *live)
{
    g_autofree char *share = value_words(MEASURE_SHARE, field_number(live, "machine.busy_share"));
    g_autofree char *late = value_words(MEASURE_SECONDS, field_number(live, "machine.late_max"));
    if (field_number(live, "machine.busy_runs") > 0)
        report_add(subject->report, BLOCK_ANSWER,
                   "WARNING: the machine was too busy for exact times in %s of %s runs (CPUs up to %s busy, timers up "
                   "to %s late).",
                   field_text(live, "machine.busy_runs"), field_text(live, "runs"), share, late);
    if (field_number(live, "seeds_stopped") > 0)
        report_add(subject->report, BLOCK_ANSWER, "WARNING: %s simulated seeds stopped early; 'crashq run' shows why.",
                   field_text(live, "seeds_stopped"));
}

void prediction_add(const struct subject *subject)
{
    struct json_object *live = field(subject->result, "live");
    origin_add(subject, "%s %s", field_text(live, "broker"), field_text(live, "version"));
    report_add(subject->report, BLOCK_SECTION, "Predicted versus measured");
    figure_add(subject, (struct figure_wish){.kind = "live", .lead = "", .wide = true});
    comparison_add(subject, live);
    basis_add(subject, live);
    warnings_add(subject, live);
    answers_copy(subject, "live.notes", STATEMENT_NOTE, "Note: ");
    if (result_kind(subject->result) == RESULT_LIVE)
        report_add(subject->report, BLOCK_TEXT, "All other values are measured. A real run cannot be replayed exactly.")
            ->detail = true;
}

struct report *report_of_prediction(const char *json)
{
    struct subject subject = {.report = report_new(), .result = json_tokener_parse(json)};
    CHECK(subject.result != NULL);
    subject.report->title = g_strdup(field_text(subject.result, "scenario"));
    subject.report->origin = g_strdup("Prediction versus a stored measurement");
    subject.report->verbose = true; /* the basis of the prediction is part of this answer */
    prediction_add(&subject);
    subject_close(&subject);
    return subject.report;
}

/* `seed` and `message` are texts of a failure. */
static void trace_add(const struct subject *subject, GHashTable *told, const char *seed, const char *message)
{
    g_autofree char *run = g_strconcat(subject->wishes.directory, "/seed-", seed, NULL);
    GString *line = g_string_new("crashq trace");
    command_add(line, "", run);
    command_add(line, "", message);
    char *text = g_string_free(line, FALSE);
    if (g_hash_table_add(told, text) && *seed != '\0' && *message != '\0')
        report_labelled(subject->report, BLOCK_CODE, report_find(subject->report, "next") == NULL ? "next" : "trace",
                        "%s", text);
}

void live_commands_add(const struct subject *subject)
{
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct json_object *item;
    if (subject->wishes.directory == NULL)
        return;
    for (guint i = 0; (item = field_item(subject->result, "broken", i)) != NULL; i++)
        trace_add(subject, told, field_text(item, "seed"), field_text(item, "message"));
    for (guint i = 0; (item = field_item(subject->result, "expectations", i)) != NULL; i++)
        trace_add(subject, told, field_text(item, "seed"), field_text(field_item(item, "messages", 0), ""));
    g_autoptr(GString) plot = g_string_new("crashq plot");
    command_add(plot, "", subject->wishes.directory);
    report_labelled(subject->report, BLOCK_CODE, "figure", "%s -o live.svg", plot->str);
}

/* ---- variants: each entry of `live_variants` is a result of its own ---- */

/* Whether any variant has a value of this measure above 0. */
static bool variants_have(struct json_object *entries, const char *path)
{
    struct json_object *entry, *row;
    for (guint i = 0; (entry = field_item(entries, "", i)) != NULL; i++)
        for (guint at = 0; (row = field_item(entry, "live.comparison", at)) != NULL; at++)
            if (field_is(row, "measure", path) && !live_row_is_zero(row))
                return true;
    return false;
}

static void variant_rows_add(struct page_table *table, struct json_object *entry,
                             const struct compared_measure *measure)
{
    struct json_object *row;
    for (guint at = 0; (row = field_item(entry, "live.comparison", at)) != NULL; at++) {
        if (!field_is(row, "measure", measure->path))
            continue;
        cell_add(table, measure->title);
        cell_add(table, live_entry_name(entry));
        cell_add(table, field_text(row, "queue"));
        cell_take(table, spread_cell(field(row, "predicted"), measure->unit));
        cell_take(table, spread_cell(field(row, "measured"), measure->unit));
        cell_add(table, field_text(row, "verdict"));
        row_mark(table, !field_is(row, "verdict", "agrees"));
    }
}

static void variants_table_add(const struct subject *subject, struct json_object *entries)
{
    struct page_table *table = report_table(
        subject->report,
        "Medians of the simulated seeds (5 to 95 %), and of the real runs (lowest to highest). Measures that are "
        "0 everywhere are left out, except for the losses between confirm and delivery.",
        "t:measure|k:variant|k:queue|n:predicted|n:measured|k:outcome");
    for (size_t i = 0; i < COMPARED_MEASURES; i++) {
        const struct compared_measure *measure = &compared_measures[i];
        bool shown = g_str_equal(measure->key, "lost") || variants_have(entries, measure->path);
        for (guint at = 0; shown && at < field_count(entries, ""); at++)
            variant_rows_add(table, field_item(entries, "", at), measure);
    }
}

/* The statements about the agreement of a variant with its prediction, after its name. */
static void agreement_add(const struct subject *subject, struct json_object *entry)
{
    struct subject own = {.report = report_new(), .result = entry, .status = subject->status};
    comparison_add(&own, field(entry, "live"));
    warnings_add(&own, field(entry, "live"));
    answers_copy(&own, "live.notes", STATEMENT_PLAIN, "");
    for (guint i = 0; i < own.report->blocks->len; i++) {
        const struct page_block *block = own.report->blocks->pdata[i];
        if (block->kind == BLOCK_ANSWER)
            report_add(subject->report, BLOCK_ANSWER, "%s: %s", live_entry_name(entry), block->text);
    }
    report_free(own.report);
}

/* False: the entries are predictions compared with stored measurements, which have no verdict and no scorecard. */
static bool variants_conclude(const struct subject *subject, struct json_object *entries)
{
    g_autoptr(json_object) variants = json_object_new_array();
    struct json_object *entry;
    for (guint i = 0; field(entry = field_item(entries, "", i), "verdict") != NULL; i++) {
        g_autofree char *reason = verdict_reason(entry);
        report_case(subject->report, result_outcome(entry), reason != NULL ? reason : "", "%s: verdict",
                    live_entry_name(entry));
        entry_append_as(variants, entry, live_entry_name(entry));
    }
    if (field_count(variants, "") == 0)
        return false;
    entries_conclude(subject->report, variants);
    entries_scorecard_add(subject, variants);
    return true;
}

void report_of_live_variants(struct subject *subject)
{
    struct json_object *entries = field(subject->result, "live_variants"), *first = field_item(entries, "", 0);
    guint count = field_count(entries, "");
    origin_add(subject, "%s %s", field_text(first, "live.broker"), field_text(first, "live.version"));
    bool measured = variants_conclude(subject, entries);
    if (count < field_number(subject->result, "variants_asked"))
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "only %u of %s variants were measured", count,
                        field_text(subject->result, "variants_asked"));
    for (guint i = 0; i < count; i++)
        agreement_add(subject, field_item(entries, "", i));
    report_add(subject->report, BLOCK_SECTION, "Predicted versus measured");
    if (count > 0)
        figure_add(subject, (struct figure_wish){.kind = "live", .lead = "", .wide = true});
    variants_table_add(subject, entries);
    report_add(subject->report, BLOCK_TEXT, "They agree if %s.", AGREEMENT_RULE)->detail = measured;
    live_commands_add(subject);
}
