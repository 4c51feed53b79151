/* Picks a random value for a setting in `crashq hunt --swarm`, from a pattern (range) such as "never|3*<1..50>ms".
 * value_range.h has the syntax. `rng` is a stream of random numbers. */
#include "commands/lab/search/swarm/value_range.h"

#include <string.h>

#include "models/base/check.h"

/* Draws uniformly within a random octave, so that no floating-point function decides a scenario. Two digits are kept,
 * because people read the result. */
uint64_t range_number(struct stream *rng, uint64_t least, uint64_t most)
{
    CHECK(least >= 1);
    CHECK(least <= most);
    uint64_t number = UINT64_MAX, unit = 1;
    while (number > most) {
        uint64_t octave = least << rng_below(rng, g_bit_storage(most / least));
        number = octave + draw_below(stream_next(rng), octave);
    }
    while (number / unit >= 100)
        unit *= 10;
    return MAX(least, number / unit * unit);
}

/* Reads the weight of the alternative at *at, and moves past it. */
static uint32_t weight_scan(const char **at)
{
    size_t digits = strspn(*at, "0123456789");
    if (digits == 0 || (*at)[digits] != '*')
        return 1;
    uint32_t weight = (uint32_t)g_ascii_strtoull(*at, NULL, 10);
    *at += digits + 1;
    return weight;
}

static char *alternative_generate(const char *range, struct stream *rng)
{
    const char *chosen = range;
    uint32_t sum = 0;
    for (const char *at = range;; at++) {
        uint32_t weight = weight_scan(&at);
        sum += weight;
        if (rng_below(rng, sum) < weight)
            chosen = at;
        at = strchr(at, '|');
        if (at == NULL)
            return g_strndup(chosen, strcspn(chosen, "|"));
    }
}

static void number_append(GString *to, const char *bounds, struct stream *rng)
{
    char *dots;
    uint64_t least = g_ascii_strtoull(bounds, &dots, 10);
    CHECK(g_str_has_prefix(dots, ".."));
    g_string_append_printf(to, "%" G_GUINT64_FORMAT, range_number(rng, least, g_ascii_strtoull(dots + 2, NULL, 10)));
}

char *range_generate(const char *range, struct stream *rng, range_namer namer, const void *context)
{
    g_autofree char *chosen = alternative_generate(range, rng);
    if (g_str_equal(chosen, "-"))
        return NULL;
    GString *value = g_string_new(NULL);
    bool complete = true;
    for (char *at = chosen; complete && *at != '\0'; at++) {
        if (*at != '<' || !g_ascii_isalnum(at[1])) {
            g_string_append_c(value, *at);
            continue;
        }
        const char *name = at + 1;
        at = strchr(at, '>');
        CHECK(at != NULL);
        *at = '\0';
        if (g_ascii_isdigit(*name))
            number_append(value, name, rng);
        else
            complete = namer(context, name, rng, value);
    }
    return g_string_free(value, !complete);
}

char *range_of_key(const struct key *key)
{
    if (key->not_drawn != NULL)
        return NULL;
    if (key->range != NULL)
        return g_strdup(key->range);
    if (key->shape == KEY_MAP)
        return g_strdup(key->optional ? "-|{}" : "{}");
    if (key->shape == KEY_BOOL)
        return g_strdup("true|false");
    if (key->shape == KEY_WORD)
        return g_strdup(key->words);
    char *unit = NULL;
    uint64_t usual = key->fallback != NULL ? g_ascii_strtoull(key->fallback, &unit, 10) : 0;
    if (usual == 0)
        return NULL;
    return g_strdup_printf("-|<%" G_GUINT64_FORMAT "..%" G_GUINT64_FORMAT ">%s", (usual + 3) / 4, usual * 4, unit);
}
