/* Looks up the definition of a scenario's YAML key by its name and its section (place). For a misspelt key in a file or
 * in --set, it suggests the nearest valid name, and for any other unknown key those that a search finds. */
#include "sim/scenario/suggestions/key_names.h"

#include <string.h>

#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/suggestions/key_search.h"
#include "sim/scenario/suggestions/term_suggestions.h"
#include "sim/scenario/tables.h"

/* ---- keys by name ---- */

static const struct key *table_find(const struct key *table, enum key_place place, const char *name)
{
    for (const struct key *key = table; key->name; key++)
        if (key->place == place && (!name || (*key->name == *name && g_str_equal(key->name, name))))
            return key;
    return NULL;
}

const struct key *keys_of(enum key_place place)
{
    bool of_random = place == IN_FAILURES || place == IN_CHAOS || place == IN_WEIGHTS;
    for (size_t i = 0; of_random && scenario_tables.faults[i]; i++)
        if (table_find(scenario_tables.faults[i]->keys, place, NULL))
            return scenario_tables.faults[i]->keys;
    return keys;
}

const struct key *key_find(enum key_place place, const char *name)
{
    const struct key *found = table_find(keys_of(place), place, name);
    /* keys that only some faults have */
    for (size_t i = 0; !found && place == IN_FAULT && scenario_tables.faults[i]; i++)
        found = table_find(scenario_tables.faults[i]->keys, place, name);
    return found;
}

static void keys_collect(const struct key *table, enum key_place place, GPtrArray *found)
{
    for (const struct key *key = table; key->name; key++)
        if (key->place == place && key_find(place, key->name) == key)
            g_ptr_array_add(found, (gpointer)key);
}

GPtrArray *keys_at(enum key_place place)
{
    GPtrArray *found = g_ptr_array_new();
    keys_collect(keys_of(place), place, found);
    for (size_t i = 0; place == IN_FAULT && scenario_tables.faults[i]; i++)
        keys_collect(scenario_tables.faults[i]->keys, place, found);
    return found;
}

const struct key *key_find_loosely(enum key_place place, const char *name)
{
    g_autofree char *dashed = g_strdelimit(g_strdup(name), "_", '-');
    return key_find(place, spelling_standard(place, dashed));
}

const char *key_place_name(enum key_place place)
{
    static const char *const names[KEY_PLACES] = {
        [IN_SCENARIO] = "a scenario",
        [IN_DRAIN] = "drain",
        [IN_MEASURES] = "measures",
        [IN_CLUSTER] = "cluster",
        [IN_SIZES] = "cluster.sizes",
        [IN_DISK] = "cluster.disk",
        [IN_DETECTOR] = "cluster.detector",
        [IN_CLIENT_DETECTOR] = "cluster.client-detector",
        [IN_NETWORK] = "network",
        [IN_QUEUE] = "queues.NAME",
        [IN_FSYNC] = "queues.NAME.fsync",
        [IN_ACK_BUFFER] = "queues.NAME.ack-buffer",
        [IN_SHIP] = "queues.NAME.ship",
        [IN_ELECTION] = "queues.NAME.election",
        [IN_DEAD_LETTER] = "queues.NAME.dead-letter",
        [IN_RETENTION] = "queues.NAME.retention",
        [IN_EXCHANGE] = "exchanges.NAME",
        [IN_BINDING] = "a binding",
        [IN_PRODUCER] = "producers.NAME",
        [IN_CLOSED_LOOP] = "producers.NAME.closed-loop",
        [IN_RETRY] = "producers.NAME.retry",
        [IN_CONSUMER] = "consumers.NAME",
        [IN_BATCH] = "producers.NAME.batch",
        [IN_RECONNECT] = "consumers.NAME.retry",
        [IN_BALANCER] = "cluster.balancer",
        [IN_STANDBY] = "cluster.standby",
        [IN_AUTOSCALE] = "consumers.NAME.autoscale",
        [IN_SCALE_UP] = "consumers.NAME.autoscale.scale-up",
        [IN_JOB] = "producers.NAME.job",
        [IN_JOB_RETRY] = "consumers.NAME.job-retry",
        [IN_DEPENDENCY] = "dependencies.NAME",
        [IN_DEDUPE] = "consumers.NAME.dedupe",
        [IN_REJECT] = "consumers.NAME.reject",
        [IN_FAULT] = "a fault",
        [IN_WHEN] = "a fault's when",
        [IN_FAILURES] = "a fault's failures",
        [IN_CHAOS] = "a fault's chaos",
        [IN_WEIGHTS] = "a fault's chaos.weights",
        [IN_EXPECT] = "expect",
        [IN_JUDGE] = "expect.PATH",
        [IN_PROGRAM] = "program",
        [IN_ROLE] = "program.roles.NAME",
        [IN_FIGURES] = "figures",
        [IN_BROKER] = "broker",
        [IN_CHECK] = "check",
    };
    return names[place];
}

/* ---- the nearest name ---- */

enum { NAME_MAX_BYTES = 40, SHORT_NAME_BYTES = 4, STEM_BYTES = 3, EDITS_MAX = 2 };

/* Damerau-Levenshtein distance, restricted to one edit per substring ("optimal string alignment"). */
static unsigned edits(const char *a, const char *b)
{
    size_t rows = strlen(a), columns = strlen(b);
    unsigned cell[NAME_MAX_BYTES + 1][NAME_MAX_BYTES + 1];
    for (unsigned i = 0; i <= rows; i++)
        for (unsigned j = 0; j <= columns; j++) {
            if (i == 0 || j == 0) {
                cell[i][j] = i + j;
                continue;
            }
            unsigned changed = cell[i - 1][j - 1] + (a[i - 1] != b[j - 1]);
            cell[i][j] = MIN(changed, MIN(cell[i - 1][j], cell[i][j - 1]) + 1);
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                cell[i][j] = MIN(cell[i][j], cell[i - 2][j - 2] + 1);
        }
    return cell[rows][columns];
}

void nearest_offer(struct nearest *nearest, const char *name)
{
    size_t length = strlen(nearest->text), other = strlen(name);
    if (length > NAME_MAX_BYTES || other > NAME_MAX_BYTES)
        return;
    unsigned distance = edits(nearest->text, name);
    /* Two edits can change the meaning of a short name or of a beginning: 'start' is no misspelt 'restart'. */
    char stem[STEM_BYTES + 1];
    g_strlcpy(stem, name, sizeof stem);
    bool is_alike = MAX(length, other) > SHORT_NAME_BYTES && strspn(nearest->text, stem) >= STEM_BYTES;
    if (distance > (is_alike ? EDITS_MAX : 1) || distance >= length || distance >= other)
        return;
    if (nearest->best && distance == nearest->distance && !g_str_equal(nearest->best, name))
        nearest->tied = true;
    if (!nearest->best || distance < nearest->distance) {
        nearest->best = name;
        nearest->distance = distance;
        nearest->tied = false;
    }
}

#define FEW_KEYS 8        /* an error names them all, instead of the related ones */
#define NAMED_KEYS_MAX 21 /* more are not a help in an error message */

char *keys_named(enum key_place place)
{
    if (place == IN_FAULT)
        return g_strdup("; 'crashq list faults' prints the valid keys");
    guint count = 0;
    for (const struct key *key = keys_of(place); key->name; key++)
        count += key->place == place;
    GString *text = g_string_new(NULL);
    const char *title = count > NAMED_KEYS_MAX ? "; the most common keys here: " : "; valid keys: ";
    for (const struct key *key = keys_of(place); key->name; key++)
        if (key->place == place && (count <= NAMED_KEYS_MAX || key->tier == TIER_BASIC))
            g_string_append_printf(text, "%s%s", text->len > 0 ? ", " : title, key->name);
    return g_string_free(text, FALSE);
}

static const char *key_nearest(enum key_place place, const char *name)
{
    struct nearest nearest = {.text = name};
    g_autoptr(GPtrArray) here = keys_at(place);
    for (guint i = 0; i < here->len; i++)
        nearest_offer(&nearest, ((const struct key *)here->pdata[i])->name);
    for (const struct spelling *row = spellings; row->name; row++)
        if (row->place == place && row->standard)
            nearest_offer(&nearest, row->name);
    return nearest.best;
}

/* A word that describes another key is no misspelling: 'nack' does not mean 'ack'. */
const char *key_meant(enum key_place place, const char *name)
{
    if (other_key_advice(place, name))
        return NULL;
    if (other_key_renamed(place, name))
        return other_key_renamed(place, name)->name;
    const char *nearest = key_nearest(place, name);
    g_autoptr(GPtrArray) hits = nearest ? key_search(name, place, 1) : NULL;
    const struct key_hit *best = hits && hits->len > 0 ? hits->pdata[0] : NULL;
    return best && best->has_all_words && best->key != key_find_loosely(place, nearest) ? NULL : nearest;
}

char *key_hint(enum key_place place, const char *name)
{
    const char *advice = other_key_advice(place, name), *meant = key_meant(place, name);
    if (advice)
        return g_strconcat(": ", advice, NULL);
    if (meant)
        return g_strdup_printf(other_key_renamed(place, name) ? ": write '%s'" : ", did you mean '%s'?", meant);
    g_autoptr(GPtrArray) hits = key_search(name, place, HITS_IN_ERROR);
    if (hits->len == 0)
        return keys_named(place);
    const struct key *best = ((const struct key_hit *)hits->pdata[0])->key;
    if (best && g_str_equal(best->name, name))
        return g_strdup_printf(": it is a key of %s", key_place_name(best->place));
    g_autoptr(GPtrArray) here = keys_at(place);
    if (here->len <= FEW_KEYS)
        return keys_named(place);
    char *names[HITS_IN_ERROR + 1] = {NULL};
    for (guint i = 0, count = 0; i < hits->len; i++)
        if (!g_strv_contains((const char *const *)names, ((struct key_hit *)hits->pdata[i])->name))
            names[count++] = ((struct key_hit *)hits->pdata[i])->name;
    g_autofree char *related = g_strjoinv(", ", names);
    return g_strconcat("; related keys: ", related, NULL);
}
