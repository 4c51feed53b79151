/* Generates the message bodies that real clients of `crashq serve` receive from a simulated producer. The templates
 * come from the producer's key `body`, or from the file that `bodies` names, one on each line. Lines with only spaces
 * are skipped. A result does not need the file, because the simulation knows only the `size` of a message. */
#include "real/programs/amqp/amqp.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <string.h>

#include "sim/scenario/yaml/paste_repair.h"
#include "sim/scenario/yaml/text_file.h"

#define MARK_ID "{{id}}"
#define MARK_NUMBER "{{n}}"

struct bodies {
    char *text;
    GPtrArray *lines; /* point into `text` */
};

void bodies_free(struct bodies *bodies)
{
    if (bodies == NULL)
        return;
    g_free(bodies->text);
    g_ptr_array_unref(bodies->lines);
    g_free(bodies);
}

/* ---- reading ---- */

static guint marks_count(const char *line)
{
    guint count = 0;
    for (; *line != '\0'; line++)
        count += *line == '{' && line[1] == '{' &&
                 (strncmp(line, MARK_ID, strlen(MARK_ID)) == 0 || strncmp(line, MARK_NUMBER, strlen(MARK_NUMBER)) == 0);
    return count;
}

/* No JSON value ends with one of these characters, but the first line of an indented document does. A body that is
 * invalid in another way can be meant as a test. */
static bool opens_document(const char *line, size_t length)
{
    while (g_ascii_isspace(line[length - 1]))
        length--;
    return strchr("{[,", line[length - 1]) != NULL;
}

static char *line_problem(const char *line, size_t length, bool first_of_json)
{
    if (length > BODIES_LINE_MIB << 20)
        return g_strdup_printf("a body can have at most %d MiB", BODIES_LINE_MIB);
    if (marks_count(line) > BODIES_MARKS_MAX)
        return g_strdup_printf("a body can have " MARK_ID " and " MARK_NUMBER " at most %d times", BODIES_MARKS_MAX);
    if (first_of_json && opens_document(line, length))
        return g_strdup("this JSON continues on the next line, but each line is a body: convert the file with "
                        "'jq -c .', or an array with 'jq -c .[]'");
    return NULL;
}

struct bodies *bodies_parse(char *text, gsize length, const char *content_type, char **ret_problem)
{
    struct bodies *bodies = g_new(struct bodies, 1);
    *bodies = (struct bodies){.text = text, .lines = g_ptr_array_new()};
    bool json = content_type != NULL && strstr(content_type, "json") != NULL;
    *ret_problem = NULL;
    pasted_fence_blank(text);
    guint number = 1;
    for (char *line = text, *end; line < text + length && *ret_problem == NULL; line = end + 1, number++) {
        for (end = line; *end != '\0' && *end != '\r' && *end != '\n';)
            end++;
        bool binary = *end == '\0' && end < text + length, pair = end[0] == '\r' && end[1] == '\n';
        *end = '\0';
        g_autofree char *problem =
            binary ? g_strdup("a zero byte: the file must be text, with a body on each line") : NULL;
        if (!binary && line[strspn(line, " \t\f\v")] != '\0') {
            problem = line_problem(line, (size_t)(end - line),
                                   bodies->lines->len == 0 && (json || *line == '{' || *line == '['));
            g_ptr_array_add(bodies->lines, line);
        }
        if (problem != NULL)
            *ret_problem = g_strdup_printf(":%u: %s", number, problem);
        end += pair;
    }
    if (*ret_problem == NULL && bodies->lines->len == 0)
        *ret_problem = g_strdup(": the file is empty: write a body on each line");
    if (*ret_problem != NULL)
        g_clear_pointer(&bodies, bodies_free);
    return bodies;
}

static struct bodies *file_read(const char *path, const char *content_type, char **ret_problem)
{
    GStatBuf about;
    gsize length = 0;
    g_autoptr(GError) error = NULL;
    char *text = NULL;
    if (g_stat(path, &about) != 0)
        *ret_problem = g_strdup_printf(": cannot be read: %s", g_strerror(errno));
    else if (!S_ISREG(about.st_mode))
        *ret_problem = g_strdup(": cannot be read: not a regular file");
    else if (about.st_size > BODIES_FILE_MIB << 20)
        *ret_problem = g_strdup_printf(": the file has more than %d MiB: keep fewer lines", BODIES_FILE_MIB);
    else if ((text = text_file_read(path, &length, &error)) == NULL)
        *ret_problem = g_strdup_printf(": %s", error->message);
    return text == NULL ? NULL : bodies_parse(text, length, content_type, ret_problem);
}

static void bodies_release(gpointer bodies)
{
    bodies_free(bodies);
}

GPtrArray *bodies_load(const struct scenario *scenario, char **ret_problem)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new_with_free_func(bodies_release);
    g_autofree char *directory = g_path_get_dirname(scenario->file);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        g_ptr_array_add(all, NULL);
        g_autofree char *problem = NULL;
        if (producer->body != NULL)
            all->pdata[i] = bodies_parse(g_strdup(producer->body), strlen(producer->body), NULL, &problem);
        if (problem != NULL) {
            *ret_problem = g_strdup_printf("'body' of producer '%s'%s", producer->name, problem);
            return NULL;
        }
        if (producer->bodies == NULL)
            continue;
        g_autofree char *shown = text_escaped(producer->bodies, "");
        g_autofree char *path =
            g_build_filename(g_path_is_absolute(producer->bodies) ? "/" : directory, producer->bodies, NULL);
        all->pdata[i] = file_read(path, producer->content_type, &problem);
        if (problem == NULL)
            continue;
        *ret_problem = g_strdup_printf("'bodies' of producer '%s': %s%s", producer->name, shown, problem);
        return NULL;
    }
    return g_steal_pointer(&all);
}

char *bodies_problem(const struct scenario *scenario)
{
    char *problem = NULL;
    GPtrArray *bodies = bodies_load(scenario, &problem);
    g_clear_pointer(&bodies, g_ptr_array_unref);
    return problem;
}

/* ---- messages ---- */

GBytes *bodies_make(const struct bodies *bodies, const char *id, uint64_t number)
{
    GString *body = g_string_new(NULL);
    for (const char *at = bodies->lines->pdata[(number - 1) % bodies->lines->len]; *at != '\0';) {
        if (*at == '{' && strncmp(at, MARK_ID, strlen(MARK_ID)) == 0) {
            g_string_append(body, id);
            at += strlen(MARK_ID);
        } else if (*at == '{' && strncmp(at, MARK_NUMBER, strlen(MARK_NUMBER)) == 0) {
            g_string_append_printf(body, "%" G_GUINT64_FORMAT, number);
            at += strlen(MARK_NUMBER);
        } else {
            g_string_append_c(body, *at++);
        }
    }
    return g_string_free_to_bytes(body);
}
