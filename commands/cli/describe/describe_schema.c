/* Makes a JSON Schema (draft 7) of scenario files for `describe schema` and `init`. It has one definition for each kind
 * of YAML mapping (a place of keys), such as a queue or a fault.
 *
 * It lets an editor complete and explain keys, and mark unknown keys, wrong words and counts out of range. Units and
 * relations between keys are left to `crashq validate`, so that the schema accepts the valid scenarios. */
#include "analysis/result/json.h"
#include "analysis/text/severity.h"
#include "commands/cli/describe/describe.h"
#include "sim/scenario/loss_chance.h"
#include "sim/scenario/measure.h"
#include "sim/scenario/spellings/spellings.h"

static char *definition_name(enum key_place place)
{
    return g_strcanon(g_strdup(key_place_name(place)), G_CSET_a_2_z G_CSET_A_2_Z ".", '-');
}

/* `words` as in the table of keys: "a|b". */
static void words_write(struct json *json, const char *keyword, const char *words)
{
    g_auto(GStrv) each = g_strsplit(words, "|", -1);
    json_open(json, keyword, '[');
    for (guint i = 0; each[i] != NULL; i++)
        json_string(json, NULL, each[i]);
    json_close(json, ']');
}

/* YAML reads some words as booleans or numbers. */
static void choices_write(struct json *json, const char *words)
{
    g_auto(GStrv) each = g_strsplit(words, "|", -1);
    json_open(json, "enum", '[');
    for (guint i = 0; each[i] != NULL; i++) {
        gint64 number;
        json_string(json, NULL, each[i]);
        if (g_str_equal(each[i], "true") || g_str_equal(each[i], "false"))
            json_bool(json, NULL, each[i][0] == 't');
        else if (g_ascii_string_to_signed(each[i], 10, G_MININT64, G_MAXINT64, &number, NULL))
            json_number(json, NULL, (double)number);
    }
    json_close(json, ']');
}

/* Draft 7 ignores the neighbours of a $ref, so it stands alone in an allOf. */
static void mapping_write(struct json *json, enum key_place place, const char *types)
{
    g_autofree char *name = definition_name(place);
    g_autofree char *pointer = g_strconcat("#/definitions/", name, NULL);
    if (types != NULL)
        words_write(json, "type", types);
    json_open(json, "allOf", '[');
    json_open(json, NULL, '{');
    json_string(json, "$ref", pointer);
    json_close(json, '}');
    json_close(json, ']');
}

static void harm_write(struct json *json)
{
    json_open(json, EXPECT_HARM_KEY, '{');
    json_string(json, "description", "none, or the harm that is permitted, with its limits: {outage: 10s}");
    words_write(json, "type", "object|string");
    json_string(json, "pattern", "^none$");
    json_open(json, "properties", '{');
    for (const struct harm_name *harm = harm_names(); *harm->name != '\0'; harm++) {
        json_open(json, harm->name, '{');
        json_string(json, "description", harm->line != NULL ? harm->line : "all kinds of this harm together");
        words_write(json, "examples", harm->unit == MEASURE_SECONDS ? "10s|any|none" : "any|none");
        json_close(json, '}');
    }
    json_close(json, '}');
    json_close(json, '}');
}

static void named_write(struct json *json, enum key_place inner)
{
    if (inner == IN_EXPECT)
        words_write(json, "type", "object|array");
    else
        json_string(json, "type", "object");
    if (inner == IN_EXPECT) {
        json_open(json, "properties", '{');
        harm_write(json);
        json_open(json, EXPECT_LOSS_CHANCE_KEY, '{');
        json_string(json, "description", "the chance of losing any message within the horizon");
        json_close(json, '}');
        for (const struct measure_short *row = measure_shorts; row->name != NULL; row++) {
            if (g_str_has_suffix(row->name, "."))
                continue;
            json_open(json, row->name, '{');
            json_string(json, "description", row->line != NULL ? row->line : row->path);
            json_close(json, '}');
        }
        json_close(json, '}');
    } else if (inner != IN_SCENARIO) { /* variants are patches, with paths as keys */
        json_open(json, "additionalProperties", '{');
        mapping_write(json, inner, "object");
        json_close(json, '}');
    }
}

static void count_write(struct json *json, const struct key *key)
{
    const char *words = key->zero != NULL ? key->zero : key->words;
    g_autofree char *pattern = g_strconcat("^[0-9]", words != NULL ? "|^(" : "", words, ")$", NULL);
    words_write(json, "type", "integer|string");
    json_string(json, "pattern", pattern);
    json_unsigned(json, "minimum", key->min);
    if (key->max > 0)
        json_unsigned(json, "maximum", key->max);
    if (words != NULL)
        words_write(json, "examples", words);
}

static void items_write(struct json *json, enum key_place place)
{
    json_open(json, "items", '{');
    mapping_write(json, place, "object");
    json_close(json, '}');
}

/* "raft|classic", or "" if the key accepts no guessed values. The guesses for a KEY_WORD are plain words. */
static char *guesses_of(const struct key *key)
{
    GString *guesses = g_string_new(NULL);
    for (const struct value_spelling *row = value_spellings; row->key != NULL; row++)
        if (row->place == key->place && g_str_equal(row->key, key->name))
            g_string_append_printf(guesses, "%s%s", guesses->len > 0 ? "|" : "", row->guess);
    return g_string_free(guesses, FALSE);
}

static void value_write(struct json *json, const struct key *key)
{
    g_autofree char *guesses = guesses_of(key), *pattern = g_strconcat("^(", guesses, ")$", NULL);
    g_autofree char *words = g_strconcat(key->words != NULL ? key->words : "", *guesses ? "|" : "", guesses, NULL);
    switch (key->shape) {
    case KEY_MAP:
        mapping_write(json, key->inner,
                      key->inner == IN_DETECTOR ? "object|array"
                      : *guesses != '\0'        ? "object|string|boolean"
                                                : "object");
        if (*guesses != '\0')
            json_string(json, "pattern", pattern);
        if (key->inner == IN_DETECTOR)
            items_write(json, key->inner);
        break;
    case KEY_NAMED:
        named_write(json, key->inner);
        break;
    case KEY_LIST:
        json_string(json, "type", "array");
        items_write(json, key->inner);
        break;
    case KEY_OWN:
        if (key->inner != IN_SCENARIO)
            mapping_write(json, key->inner, NULL);
        if (key->words != NULL)
            words_write(json, "examples", key->words);
        break;
    case KEY_WORD:
        choices_write(json, words);
        if (*guesses != '\0')
            words_write(json, "examples", key->words);
        break;
    case KEY_BOOL:
        words_write(json, "type", "boolean|string");
        json_string(json, "pattern", "^(true|false)$");
        break;
    case KEY_COUNT:
        count_write(json, key);
        break;
    default:
        words_write(json, "type", key->shape == KEY_TEXT ? "string|number|boolean" : "string|number");
    }
}

/* As patterns, other spellings are accepted, but an editor does not offer them. */
static void spellings_write(struct json *json, enum key_place place)
{
    json_open(json, "patternProperties", '{');
    for (const struct spelling *row = spellings; row->name != NULL; row++) {
        if (row->place != place)
            continue;
        g_autofree char *pattern = g_strconcat("^", row->name, "$", NULL);
        json_open(json, pattern, '{');
        if (row->standard != NULL && key_find(place, row->standard) != NULL)
            value_write(json, key_find(place, row->standard));
        json_close(json, '}');
    }
    json_close(json, '}');
}

static void definition_write(struct json *json, enum key_place place)
{
    g_autoptr(GPtrArray) rows = keys_at(place);
    g_autofree char *name = definition_name(place);
    json_open(json, name, '{');
    json_bool(json, "additionalProperties", FALSE);
    json_open(json, "properties", '{');
    for (guint i = 0; i < rows->len; i++) {
        const struct key *key = rows->pdata[i];
        g_autofree char *line =
            key->fallback != NULL ? g_strdup_printf("%s (default %s)", key->line, key->fallback) : g_strdup(key->line);
        json_open(json, key->name, '{');
        json_string(json, "description", line);
        value_write(json, key);
        json_close(json, '}');
    }
    json_close(json, '}');
    spellings_write(json, place);
    json_close(json, '}');
}

char *scenario_schema(void)
{
    GString *text = g_string_new(NULL);
    struct json json = {.text = text, .first = TRUE};
    json_open(&json, NULL, '{');
    json_string(&json, "$schema", "http://json-schema.org/draft-07/schema#");
    json_string(&json, "title", "A scenario of crashq " CRASHQ_VERSION);
    mapping_write(&json, IN_SCENARIO, "object");
    json_open(&json, "definitions", '{');
    for (enum key_place place = 0; place < KEY_PLACES; place++)
        definition_write(&json, place);
    json_close(&json, '}');
    json_close(&json, '}');
    return g_string_free(text, FALSE);
}
