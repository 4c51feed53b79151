/* Translates the section `expect` of an older scenario file (formats 1 to 3) so that it keeps its meaning. There, a
 * short name such as `lost` was one measure, and the `expect` of a variant replaced the shared one. The translation
 * states both in the current format, so it can be stored again. */
#include <string.h>

#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/measure.h"
#include "sim/scenario/spellings/formats.h"

static struct tree_node *map_under(const struct tree_node *map, const char *key)
{
    struct tree_node *node = map && map->kind == TREE_MAP ? tree_get(map, key) : NULL;
    return node && node->kind == TREE_MAP ? node : NULL;
}

static bool sets_deadline(const struct tree_node *map, bool otherwise)
{
    const struct tree_node *measures = map_under(map, "measures");
    const struct tree_node *deadline = measures ? tree_get(measures, "deadline") : NULL;
    return deadline && deadline->kind == TREE_TEXT ? !g_str_equal(deadline->text, "auto") : otherwise;
}

/* If the full name has a condition of its own, quotes give a second key for the same measure. */
static void names_translate(struct tree_node *expect, bool windowed)
{
    for (guint i = 0; expect && i < expect->items->len; i += 2) {
        g_autofree char *written = g_strdup(((const struct tree_node *)expect->items->pdata[i])->text);
        g_autofree char *full = g_str_equal(written, EXPECT_HARM_KEY) ? g_strdup(EXPECT_NARROW_HARM_KEY)
                                                                      : measure_spelled_out(written, windowed);
        if (!full)
            continue;
        const char *last = strrchr(full, '.') + 1;
        g_autofree char *quoted = g_strdup_printf("%.*s\"%s\"", (int)(last - full), full, last);
        const char *name = tree_spelled(expect, full) ? quoted : full;
        if (!tree_get(expect, name))
            tree_rename(expect, written, name);
    }
}

/* Makes a variant remove the shared expectations, except for those of a --set. */
static void shared_remove(struct tree_node *own, const struct tree_node *shared)
{
    for (guint i = 0; own && shared && i < shared->items->len; i += 2) {
        const struct tree_node *name = shared->items->pdata[i], *condition = shared->items->pdata[i + 1];
        if (tree_spelled(own, name->text))
            continue;
        tree_put(own, name->text, condition->at.source != 0 ? tree_copy(condition) : tree_text(EXPECT_OFF, own->at));
    }
}

void format_translate_expect(struct tree_node *root, struct problems *problems)
{
    struct tree_node *shared = map_under(root, "expect"), *variants = map_under(root, "variants");
    struct tree_node *written = shared ? tree_copy(shared) : NULL;
    bool varied = map_under(root, "vary") && tree_get(map_under(root, "vary"), "measures.deadline");
    bool windowed = varied || sets_deadline(root, false);
    names_translate(shared, windowed);
    for (guint i = 1; variants && i < variants->items->len; i += 2) {
        struct tree_node *overlay = variants->items->pdata[i];
        if (overlay->kind != TREE_MAP)
            continue;
        overlay_expand(overlay, root, problems);
        for (uint32_t set = 0; problems->sets && problems->sets[set]; set++)
            if (!g_str_has_prefix(problems->sets[set], SCENARIO_VARY))
                set_lay_over(overlay, problems->sets[set], set + 1);
        bool own = varied || sets_deadline(overlay, windowed);
        if (own != windowed && written && !tree_get(overlay, "expect"))
            tree_put(overlay, "expect", tree_copy(written));
        names_translate(map_under(overlay, "expect"), own);
        shared_remove(map_under(overlay, "expect"), shared);
    }
    tree_free(written);
}

void format_variant_expect(struct tree_node *overlay, const struct tree_node *root)
{
    struct tree_node *own = map_under(overlay, "expect");
    if (own && own->items->len == 0)
        shared_remove(own, map_under(root, "expect"));
}

/* Format 1 printed each value without a comparison as an equation: "availability = 100%". A web page
 * may have put no-break spaces into the text. */
static char *expectation_plain(const char *text, guint64 format)
{
    GString *plain = g_string_new(text);
    g_string_replace(plain, "\u00a0", " ", 0);
    if (format == 1) {
        g_string_replace(plain, " at least ", " = ", 1);
        g_string_replace(plain, " at most ", " = ", 1);
    }
    return g_string_free(plain, FALSE);
}

bool format_expectation_is(const char *stored, guint64 format, const char *text)
{
    if (stored == NULL || text == NULL)
        return stored == text;
    g_autofree char *before = expectation_plain(stored, format), *now = expectation_plain(text, format);
    for (int windowed = 0; format <= FORMAT_NARROW && windowed < 2; windowed++)
        for (const char *rest = strchr(before, ' '); rest != NULL; rest = strchr(rest + 1, ' ')) {
            g_autofree char *name = g_strndup(before, (size_t)(rest - before));
            g_autofree char *full = measure_spelled_out(name, windowed);
            if (full != NULL && g_str_has_prefix(now, full) && g_str_equal(now + strlen(full), rest))
                return true;
        }
    return g_str_equal(before, now);
}
