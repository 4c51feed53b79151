/* Implements --fail-on and --baseline of `crashq audit`: a CI gate that turns the risks found, such as lost messages,
 * into an exit status. The baseline is an earlier result, whose risks are accepted unless they have grown. The gate
 * passes only if the audit could have failed it. */
#include "commands/deployment/audit/internal.h"

#include <math.h>

#include "analysis/result/result.h"
#include "commands/deployment/audit/audit_state.h"

/* Bits that extend enum harm. A harm that only `any` names counts only where it is a risk. */
enum { GATE_MISTAKES = 1 << HARMS, GATE_ANY = GATE_MISTAKES << 1 };

#define CHANCE_S 20.0

struct gate {
    unsigned harms;
    GHashTable *known; /* identities of the baseline's risks and mistakes -> double: their size; NULL: there is none */
};

static unsigned harms_named(const char *word)
{
    for (enum harm harm = 0; harm < HARMS; harm++)
        if (g_str_equal(word, harm_name(harm)))
            return 1u << harm;
    if (g_str_equal(word, "outage"))
        return 1u << HARM_PUBLISH_OUTAGE | 1u << HARM_DELIVERY_OUTAGE;
    return g_str_equal(word, "mistake") ? GATE_MISTAKES : g_str_equal(word, "any") ? GATE_ANY : 0;
}

bool option_harms(const char *name, const char *text, void *member)
{
    g_auto(GStrv) words = g_strsplit(*text != '\0' ? text : ",", ",", -1);
    for (char **word = words; *word != NULL; word++) {
        unsigned harms = harms_named(g_strstrip(*word));
        if (harms == 0) {
            cli_say(stderr,
                    "crashq: --%s takes lost, expired, rejected, outage, publish_outage, delivery_outage, duplicated, "
                    "stuck, mistake or any, not '%s'\n",
                    name, *word);
            return false;
        }
        *(unsigned *)member |= harms;
    }
    return true;
}

void option_harms_add(GPtrArray *words, unsigned harms)
{
    for (unsigned bit = 0; harms >> bit != 0; bit++) {
        const char *word = bit < HARMS ? harm_name(bit) : 1U << bit == GATE_MISTAKES ? "mistake" : "any";
        if (harms >> bit & 1)
            g_ptr_array_add(words, g_strconcat("--fail-on=", word, NULL));
    }
}

/* ---- the baseline ---- */

/* Chance decides in which failure a single message is processed twice, so duplicates are one risk of a queue. */
static char *risk_identity(const char *queue, const char *failure, const char *harm)
{
    return g_strjoin("\n", harm, g_str_equal(harm, "duplicated") ? "" : failure, queue, NULL);
}

/* Takes ownership of `identity`. */
static void known_add(GHashTable *known, char *identity, double value)
{
    g_hash_table_insert(known, identity, g_memdup2(&value, sizeof value));
}

/* Chance moves a count by about its root, and an outage by an election and a reconnect. */
bool gate_risk_has_grown(enum harm harm, double before, double now)
{
    if (harm == HARM_DUPLICATED || harm == HARM_STUCK)
        return false;
    return now > 2 * before && now - before > (harm_is_outage(harm) ? CHANCE_S : 3 * sqrt(now + before));
}

static GHashTable *known_read(struct json_object *result)
{
    GHashTable *known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    struct json_object *item;
    for (guint i = 0; (item = field_item(result, "risks", i)) != NULL; i++)
        known_add(known,
                  risk_identity(field_text(item, "queue"), field_text(item, "failure"), field_text(item, "harm")),
                  field_number(item, "value"));
    for (guint i = 0; (item = field_item(result, "cells", i)) != NULL; i++)
        for (enum harm harm = 0; harm < HARMS; harm++)
            if (field_is(field(item, harm_name(harm)), "finding", finding_name(FINDING_ONLY_NODE)))
                known_add(known, risk_identity(field_text(item, "queue"), field_text(item, "failure"), harm_name(harm)),
                          field_number(field(item, harm_name(harm)), "value"));
    for (guint i = 0; (item = field_item(result, "mistakes", i)) != NULL; i++)
        known_add(known, g_strdup(field_text(item, "identity")), 0);
    return known;
}

/* NULL: a problem was printed. */
static GHashTable *baseline_read(const char *baseline, int *ret_status)
{
    g_autofree char *path = g_file_test(baseline, G_FILE_TEST_IS_DIR) ? g_build_filename(baseline, "result.json", NULL)
                                                                      : g_strdup(baseline);
    g_autofree char *text = stored_read(path, ret_status), *problem = NULL;
    if (text == NULL)
        return NULL;
    g_autoptr(json_object) result = stored_json_parse(text, &problem);
    if (field_type(result) == FIELD_OBJECT) {
        problem = stored_json_too_new(result);
        result_migrate(result, NULL);
    }
    if (problem == NULL && result_kind(result) == RESULT_AUDIT && field_type(field(result, "cells")) == FIELD_LIST &&
        field_type(field(result, "risks")) == FIELD_LIST)
        return known_read(result);
    cli_say(stderr, "crashq: --baseline %s: %s. Give the results of an earlier 'crashq audit'\n", path,
            problem != NULL ? problem : "it is not the result of an audit");
    *ret_status = EXIT_USAGE;
    return NULL;
}

bool gate_open(const struct gate_options *options, struct gate **ret_gate, int *ret_status)
{
    GHashTable *known = options->baseline != NULL ? baseline_read(options->baseline, ret_status) : NULL;
    if (options->baseline != NULL && known == NULL)
        return false;
    struct gate gate = {options->harms != 0 ? options->harms : GATE_ANY, known};
    *ret_gate = options->harms != 0 || known != NULL ? g_memdup2(&gate, sizeof gate) : NULL;
    return true;
}

void gate_free(struct gate *gate)
{
    if (gate != NULL && gate->known != NULL)
        g_hash_table_unref(gate->known);
    g_free(gate);
}

/* ---- the judgement ---- */

static void failure_offer(struct gate_result *result, const struct gate *gate, const char *identity,
                          struct gate_failure failure)
{
    if (gate->known != NULL && g_hash_table_contains(gate->known, identity) && !failure.grown)
        result->known++;
    else
        g_array_append_val(result->failed, failure);
}

/* Takes ownership of `reason`. */
static void undecided_add(struct gate_result *result, char *reason)
{
    if (g_ptr_array_find_with_equal_func(result->undecided, reason, g_str_equal, NULL))
        g_free(reason);
    else
        g_ptr_array_add(result->undecided, reason);
}

/* The outage of an only node is no risk of the report, but a change to one node must not pass. */
static void figure_judge(struct gate_result *result, const struct gate *gate, const struct audit *audit,
                         struct audit_row row, enum harm harm)
{
    enum finding finding = audit_finding(audit, audit->table, row, harm);
    const GArray *members = audit->table->kinds->members[audit->table->kinds->of[row.queue]];
    struct gate_failure failure = {.failure = table_trial(audit->table, row.failure)->failure->name,
                                   .harm = harm_name(harm),
                                   .value = audit_figure(audit->table, row, harm)->value};
    for (guint i = 0; finding_is_avoidable(finding) && i < members->len; i++) {
        failure.queue = audit_queue_name(audit, g_array_index(members, uint32_t, i));
        g_autofree char *identity = risk_identity(failure.queue, failure.failure, failure.harm);
        const double *before = gate->known != NULL ? g_hash_table_lookup(gate->known, identity) : NULL;
        failure.grown = before != NULL && gate_risk_has_grown(harm, *before, failure.value);
        failure_offer(result, gate, identity, failure);
    }
    if (isnan(failure.value))
        undecided_add(result, g_strdup_printf("'%s' was not measured in each failure", failure.harm));
    if (!harm_is_outage(harm) && (audit->judge.assumed[row.queue] >> harm & 1) != 0 && (gate->harms >> harm & 1) != 0)
        undecided_add(result, g_strdup_printf("'%s' depends on settings of the consumers that the input lacks: audit a "
                                              "scenario that has them",
                                              failure.harm));
}

/* Dead letters that reach no queue are lost, but the consumers of an audit reject no message. */
static void mistakes_judge(struct gate_result *result, const struct gate *gate, const GPtrArray *mistakes)
{
    for (guint i = 0; i < mistakes->len; i++) {
        const struct mistake *mistake = mistakes->pdata[i];
        unsigned harms = GATE_MISTAKES | GATE_ANY | (mistake->kind == MISTAKE_DEAD_END ? 1u << HARM_LOST : 0);
        if ((gate->harms & harms) != 0)
            failure_offer(result, gate, mistake->identity, (struct gate_failure){.mistake = mistake->text});
    }
}

static void input_judge(struct gate_result *result, const struct audit *audit)
{
    const struct imported *imported = audit->input.imported;
    if (!table_is_sound(audit->table))
        undecided_add(result, g_strdup("some runs have a problem"));
    if (imported == NULL)
        return;
    if (imported->version_guessed)
        undecided_add(result, g_strdup("the version is a guess: name it with --set profile=NAME"));
    if (imported->unread->len > 0)
        undecided_add(result, g_strdup("parts of the files were guessed, not read or not simulated"));
    if (imported_queue(imported, audit_queue_name(audit, 0)) == NULL)
        undecided_add(result, g_strdup("the files have no queue, so only an example was tested"));
}

struct gate_result *gate_judge(const struct gate *gate, const struct audit *audit)
{
    struct gate_result *result = g_new(struct gate_result, 1);
    *result = (struct gate_result){.harms = g_ptr_array_new(),
                                   .compares = gate->known != NULL,
                                   .failed = g_array_new(FALSE, FALSE, sizeof(struct gate_failure)),
                                   .undecided = g_ptr_array_new_with_free_func(g_free)};
    mistakes_judge(result, gate, audit->mistakes);
    for (enum harm harm = 0; harm < HARMS; harm++) {
        if ((gate->harms >> harm & 1) != 0)
            g_ptr_array_add(result->harms, (char *)harm_name(harm));
        for (guint i = 0; (gate->harms & (1u << harm | GATE_ANY)) != 0 && i < audit->rows->len; i++)
            figure_judge(result, gate, audit, g_array_index(audit->rows, struct audit_row, i), harm);
    }
    if ((gate->harms & GATE_MISTAKES) != 0)
        g_ptr_array_add(result->harms, "mistake");
    if ((gate->harms & GATE_ANY) != 0)
        g_ptr_array_add(result->harms, "any");
    input_judge(result, audit);
    result->outcome = result->failed->len > 0      ? OUTCOME_FAILED
                      : result->undecided->len > 0 ? OUTCOME_UNTESTED
                                                   : OUTCOME_HELD;
    return result;
}

void gate_result_free(struct gate_result *result)
{
    if (result == NULL)
        return;
    g_ptr_array_unref(result->harms);
    g_array_unref(result->failed);
    g_ptr_array_unref(result->undecided);
    g_free(result);
}
