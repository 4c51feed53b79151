/* Parses distributions: a name with one or two arguments, some of which follow a keyword, as in normal(5ms sd 1ms).
 * Commas count as spaces, so "uniform(1ms, 3ms)" works in quotes. Without quotes, YAML splits it at the comma inside
 * {...}; yaml_tree.c reports this. */
#include "sim/scenario/yaml/distribution.h"

#include <glib.h>
#include <string.h>

#include "sim/scenario/yaml/problem.h"
#include "sim/scenario/yaml/value.h"

enum { TEXT_MAX = 1000 };

const struct distribution_form distribution_forms[] = {
    {"uniform", "", "..", VARIATE_UNIFORM, false, "uniform(1ms..3ms)", "uniform between 1 ms and 3 ms, both included"},
    {"exponential", "", NULL, VARIATE_EXPONENTIAL, false, "exponential(2ms)", "exponential with a mean of 2 ms"},
    {"normal", "", "sd", VARIATE_NORMAL, false, "normal(5ms sd 1ms)",
     "normal with this mean and standard deviation; negative values count as 0"},
    {"lognormal", "median", "p99", VARIATE_LOGNORMAL, false, "lognormal(median 1ms p99 8ms)",
     "lognormal with this median and 99th percentile; typical of latencies"},
    {"pareto", "", "shape", VARIATE_PARETO, true, "pareto(1ms shape 1.5)",
     "Pareto with a minimum of 1 ms; the mean is infinite up to shape 1"},
    {"weibull", "", "shape", VARIATE_WEIBULL, true, "weibull(1ms shape 2)",
     "Weibull with a scale of 1 ms; failures come in bursts below shape 1"},
    {"empirical", "", NULL, VARIATE_EMPIRICAL, false, "empirical(file.csv)",
     "measured values from a CSV file, each equally likely"},
    {NULL, NULL, NULL, 0, false, NULL, NULL},
};

static const struct distribution_form *form_find(const char *name, size_t length)
{
    for (const struct distribution_form *form = distribution_forms; form->name; form++)
        if (strlen(form->name) == length && strncmp(form->name, name, length) == 0)
            return form;
    return NULL;
}

/* Splits the arguments into words. `..` is a word of its own. */
static GPtrArray *arguments_split(const char *inside)
{
    GPtrArray *words = g_ptr_array_new_with_free_func(g_free);
    for (inside += strspn(inside, " ,"); *inside; inside += strspn(inside, " ,")) {
        size_t word = strcspn(inside, " ,");
        const char *dots = strstr(inside, "..");
        if (dots == inside)
            word = 2;
        else if (dots && dots < inside + word)
            word = (size_t)(dots - inside);
        g_ptr_array_add(words, g_strndup(inside, word));
        inside += word;
    }
    return words;
}

/* Reads an argument and its keyword. Returns the position after them, or 0 if they are missing. */
static guint argument_take(const GPtrArray *words, guint at, const char *word, const char **ret_value)
{
    if (*word && (at >= words->len || !g_str_equal(g_ptr_array_index(words, at), word)))
        return 0;
    at += *word != '\0';
    if (at >= words->len)
        return 0;
    *ret_value = g_ptr_array_index(words, at);
    return at + 1;
}

/* Finds the values of the arguments; *ret_second is NULL if the form has only one. Returns NULL, or a problem with an
 * example of the form. */
static char *arguments_match(const struct distribution_form *form, const GPtrArray *words, const char **ret_first,
                             const char **ret_second)
{
    guint at = argument_take(words, 0, form->first, ret_first);
    *ret_second = NULL;
    if (at > 0 && form->second) {
        /* "uniform(1ms, 3ms)": the comma replaces the two dots */
        bool comma = form->kind == VARIATE_UNIFORM && words->len == 2;
        at = argument_take(words, at, comma ? "" : form->second, ret_second);
    }
    if (at == 0 || at != words->len)
        return g_strdup_printf("invalid arguments for %s: write for example %s", form->name, form->example);
    return NULL;
}

static char *bounds_check(const struct variate *variate)
{
    switch (variate->kind) {
    case VARIATE_UNIFORM:
        return variate->a > variate->b ? g_strdup("uniform: write the lower value first") : NULL;
    case VARIATE_LOGNORMAL:
        if (variate->a <= 0 || variate->b <= variate->a)
            return g_strdup("lognormal: the median must be above 0, and the p99 above the median");
        return NULL;
    case VARIATE_PARETO:
    case VARIATE_WEIBULL:
        if (variate->a <= 0 || variate->c_ppm < 10000 || variate->c_ppm > 100000000)
            return g_strdup_printf("%s: the duration must be above 0, and the shape between 0.01 and 100",
                                   variate->kind == VARIATE_PARETO ? "pareto" : "weibull");
        return NULL;
    default:
        return NULL;
    }
}

static char *arguments_read(const struct distribution_form *form, const GPtrArray *words, struct variate *ret)
{
    const char *first = NULL, *second = NULL;
    struct variate variate = {.kind = form->kind};
    char *problem = arguments_match(form, words, &first, &second);
    if (!problem)
        problem = value_duration(first, &variate.a);
    if (!problem && second)
        problem = form->shape ? value_number(second, &variate.c_ppm) : value_duration(second, &variate.b);
    if (!problem)
        problem = bounds_check(&variate);
    if (!problem && variate.kind == VARIATE_LOGNORMAL)
        variate.sigma_q56 = variate_sigma_q56(&variate);
    if (!problem)
        *ret = variate;
    return problem;
}

char *distribution_read(const char *text, struct variate *ret, char **ret_file)
{
    *ret_file = NULL;
    const char *open = strchr(text, '(');
    size_t length = strlen(text);
    if (!open) {
        int64_t ns;
        char *problem = value_duration(text, &ns);
        if (!problem)
            *ret = variate_constant(ns);
        return problem;
    }
    g_autofree char *shown = problem_shown(text);
    if (length > TEXT_MAX)
        return g_strdup_printf("'%s' is too long", shown);
    const struct distribution_form *form = form_find(text, (size_t)(open - text));
    if (!form)
        return g_strdup_printf(
            "'%s' is not a distribution: use uniform, exponential, normal, lognormal, pareto, weibull "
            "or empirical",
            shown);
    if (text[length - 1] != ')')
        return g_strdup_printf("'%s' has no closing parenthesis: write it without a comma, such as %s", shown,
                               form->example);
    g_autofree char *inside = g_strndup(open + 1, length - 1 - (size_t)(open + 1 - text));
    if (form->kind != VARIATE_EMPIRICAL) {
        g_autoptr(GPtrArray) words = arguments_split(inside);
        if (form->kind == VARIATE_NORMAL && words->len == 2 && strchr(inside, ',')) /* "normal(5ms, 1ms)" */
            g_ptr_array_insert(words, 1, g_strdup(form->second));
        return arguments_read(form, words, ret);
    }
    if (!*g_strstrip(inside))
        return g_strdup_printf("invalid arguments for %s: write for example %s", form->name, form->example);
    *ret = (struct variate){.kind = VARIATE_EMPIRICAL};
    *ret_file = g_steal_pointer(&inside);
    return NULL;
}
