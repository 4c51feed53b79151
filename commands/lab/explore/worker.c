/* A worker process of `crashq explore`: it applies the edits of one request (an order), loads the scenario, and
 * performs the requested task. */
#include "commands/lab/explore/internal.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "analysis/report/report.h"
#include "analysis/result/result.h"
#include "commands/study/experiment/experiment.h"
#include "models/base/host/host_system.h"
#include "sim/scenario/load.h"
#include "sim/scenario/version.h"
#include "sim/scenario/yaml/text_file.h"

enum { QUICK_S = 30, SLOW_S = 900 };

/* ---- lines ---- */

struct json line_begin(const char *member)
{
    struct json json = {.text = g_string_new(NULL), .one_line = TRUE};
    json_open(&json, NULL, '{');
    json_open(&json, member, '{');
    return json;
}

void line_send(struct json *json)
{
    json_close(json, '}');
    json_close(json, '}'); /* which ends the line */
    for (size_t done = 0; done < json->text->len;) {
        ssize_t written = TEMP_FAILURE_RETRY(write(WORKER_OUTPUT, json->text->str + done, json->text->len - done));
        if (written < 0)
            _exit(EXIT_IO); /* the server has ended */
        done += (size_t)written;
    }
    g_string_free(json->text, TRUE);
}

void failure_send(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    struct json json = line_begin("failure");
    json_string(&json, "text", text);
    line_send(&json);
}

void problems_write(struct json *json, const char *key, const GPtrArray *problems)
{
    json_open(json, key, '[');
    for (guint i = 0; i < problems->len; i++) {
        const struct scenario_problem *problem = problems->pdata[i];
        json_open(json, NULL, '{');
        json_unsigned(json, "line", problem->line);
        json_string(json, "text", problem->message);
        json_close(json, '}');
    }
    json_close(json, ']');
}

/* ---- the scenario ---- */

const char *side_name(const struct scenario *side)
{
    return side->variant != NULL ? side->variant : SCENARIO_BASE;
}

char *side_command(const struct page_work *work, const char *command, const struct scenario *side)
{
    g_autofree char *file = g_strconcat(*work->name == '-' ? "./" : "", work->name, NULL);
    GString *line = g_string_new("crashq ");
    g_string_append(line, command);
    command_add(line, "", file);
    if (side->variant != NULL)
        command_add(line, "--only", side->variant);
    return g_string_free(line, FALSE);
}

void side_refuse(const struct page_work *work, const struct scenario *side, const char *reason)
{
    g_autofree char *command = side_command(work, "run", side);
    failure_send("This page cannot run the scenario: %s. Download it, and run: %s", reason, command);
}

bool sides_fit(const struct page_work *work, const struct scenario *only)
{
    for (guint i = 0; i < work->side_count; i++) {
        g_autofree char *excess = only == NULL || only == work->sides[i] ? scenario_excess(work->sides[i]) : NULL;
        if (excess == NULL)
            continue;
        side_refuse(work, work->sides[i], excess);
        return false;
    }
    return true;
}

static const struct scenario *variant_named(const GPtrArray *scenarios, const char *name)
{
    for (guint i = 0; i < scenarios->len; i++)
        if (g_str_equal(side_name(scenarios->pdata[i]), name))
            return scenarios->pdata[i];
    return NULL;
}

/* If the order names no variants, or a removed one: the first two, or the scenario and its only variant. */
static void sides_choose(struct page_work *work)
{
    const GPtrArray *scenarios = work->scenarios;
    bool found = work->order.side_count > 0;
    for (guint i = 0; i < work->order.side_count; i++)
        found &= (work->sides[i] = variant_named(scenarios, work->order.sides[i])) != NULL;
    work->side_count = found ? work->order.side_count : MIN(scenarios->len, SIDES_MAX);
    for (guint i = 0; !found && i < work->side_count; i++)
        work->sides[i] = scenarios->pdata[i + (scenarios->len > SIDES_MAX)];
    if (work->side_count == SIDES_MAX && work->sides[0] == work->sides[1])
        work->side_count = 1;
}

/* Anyone can have written the scenario of an address. */
static bool work_is_foreign(const struct page_work *work)
{
    return *work->order.lesson != '\0' && !lesson_exists(work->order.lesson);
}

static bool scenario_names_broker(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->point_count; i++)
        if (scenario_names_broker(scenario->points[i]))
            return true;
    return scenario->broker.name != NULL || scenario->broker.dir != NULL;
}

static bool names_broker(const GPtrArray *scenarios)
{
    for (guint i = 0; i < scenarios->len; i++)
        if (scenario_names_broker(scenarios->pdata[i]))
            return true;
    return false;
}

/* False: the page was told why. */
static bool work_load(struct page_work *work)
{
    work->text = g_strdup(work->order.text);
    for (guint i = 0; i < work->order.edit_count; i++) {
        g_autofree char *problem = NULL, *before = work->text;
        work->text = edit_apply(before, &work->order.edits[i], &problem);
        if (work->text == NULL) {
            failure_send("The change is not possible: %s.", problem);
            return false;
        }
    }
    g_autofree char *file = g_build_filename(work->desk->directory, work->name, NULL);
    work->scenarios = scenario_load_all_bytes(file, work->text, strlen(work->text), NULL, &work->notes);
    if (work->scenarios != NULL && work_is_foreign(work) && names_broker(work->scenarios)) {
        side_refuse(work, work->scenarios->pdata[0], "it starts a real broker, so read it before you run it");
        return false;
    }
    if (work->scenarios != NULL) {
        sides_choose(work);
        return true;
    }
    struct json json = line_begin("problems");
    problems_write(&json, "list", work->notes);
    line_send(&json);
    return false;
}

/* ---- the tasks that simulate nothing ---- */

/* The user's file as a text field holds it. NULL: the page was told why. */
static char *file_text(const struct desk *desk)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *text = text_file_read(desk->file, NULL, &error);
    if (text == NULL) {
        failure_send("%s: %s", desk->file, error->message);
        return NULL;
    }
    GString *plain = g_string_new(text);
    g_string_replace(plain, "\r\n", "\n", 0);
    return g_string_free(plain, FALSE);
}

static void task_open(struct page_work *work)
{
    g_autofree char *stored = work->desk->file != NULL ? file_text(work->desk) : NULL;
    g_autofree char *text = stored != NULL ? g_utf8_make_valid(stored, -1) : NULL;
    struct json json = line_begin("opened");
    json_string(&json, "file", text != NULL ? work->name : NULL);
    json_string(&json, "text", text);
    json_string(&json, "version", CRASHQ_VERSION);
    injections_write(&json);
    lessons_write(&json);
    questions_write(&json);
    figures_write(&json);
    line_send(&json);
}

void file_send(const char *name, const char *bytes, gsize length)
{
    g_autofree char *encoded = g_base64_encode((const guchar *)bytes, length);
    struct json json = line_begin("file");
    json_string(&json, "name", name);
    json_string(&json, "base64", encoded);
    line_send(&json);
}

char *portable_text(const struct page_work *work)
{
    const struct scenario *base = work->scenarios->pdata[0];
    g_autoptr(GPtrArray) recordings = resume_recordings(base);
    for (guint i = 0; i < recordings->len; i++) {
        struct recording *recording = recordings->pdata[i];
        g_autofree char *path = g_path_is_absolute(recording->source)
                                    ? g_strdup(recording->source)
                                    : g_build_filename(work->desk->directory, recording->source, NULL);
        char *real = realpath(path, NULL);
        g_free(recording->name);
        recording->name = real != NULL ? real : g_strdup(recording->source);
    }
    struct tree_node *old = recordings->len > 0 ? yaml_map_read(work->text, NULL) : NULL;
    struct tree_node *moved = old != NULL ? tree_copy(old) : NULL;
    if (moved != NULL)
        recordings_take(recordings, base, moved);
    char *text = moved != NULL ? yaml_rewritten(work->text, old, moved) : g_strdup(work->text);
    tree_free(moved);
    tree_free(old);
    return text;
}

static void task_download(struct page_work *work)
{
    g_autofree char *text = portable_text(work);
    file_send(work->name, text, strlen(text));
}

static void task_save(struct page_work *work)
{
    const char *file = work->desk->file;
    if (file == NULL || *work->order.lesson != '\0') {
        failure_send("This scenario has no file. Download it instead.");
        return;
    }
    g_autofree char *stored = file_text(work->desk);
    g_autoptr(GError) error = NULL;
    struct stat about;
    if (stored == NULL)
        return;
    if (!g_utf8_validate(stored, -1, NULL)) {
        failure_send("Saving would destroy the comments of %s that are not in UTF-8. Download your version instead.",
                     work->name);
    } else if (!g_str_equal(stored, work->order.subject)) {
        failure_send("%s has changed since this page read it, so it was not replaced. Download your version instead.",
                     work->name);
    } else if (stat(file, &about) != 0 || access(file, W_OK) != 0) {
        failure_send("%s cannot be written: %s.", work->name, g_strerror(errno));
    } else if (!g_file_set_contents_full(file, work->text, -1, G_FILE_SET_CONTENTS_CONSISTENT,
                                         (int)(about.st_mode & (S_IRWXU | S_IRWXG | S_IRWXO)), &error)) {
        failure_send("%s", error->message);
    } else {
        struct json json = line_begin("saved");
        json_string(&json, "text", work->text);
        line_send(&json);
    }
}

static const struct page_task tasks[] = {
    {"open", task_open, false, QUICK_S},        {"run", task_run, true, QUICK_S},
    {"story", task_story, true, QUICK_S},       {"compare", task_compare, true, SLOW_S},
    {"hunt", task_hunt, true, SLOW_S},          {"figure", task_figure, true, SLOW_S},
    {"report", task_report, true, SLOW_S},      {"save", task_save, true, QUICK_S},
    {"download", task_download, true, QUICK_S}, {"csv", task_csv, true, SLOW_S},
    {"contrast", task_contrast, true, QUICK_S},
};

const struct page_task *task_find(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(tasks); i++)
        if (g_str_equal(tasks[i].name, name))
            return &tasks[i];
    return NULL;
}

/* In addition to the files of the user's scenario: the standard input, and results. A foreign scenario loads only if it
 * names no file at all. */
static bool file_is_permitted(const char *path, void *context)
{
    const struct page_work *work = context;
    const struct desk *desk = work->desk;
    if (work_is_foreign(work) && work->scenarios == NULL)
        return false;
    g_autofree char *real = realpath(path, NULL);
    g_autofree char *results = g_strconcat(desk->folder, "/", NULL);
    return g_str_equal(path, "-") ||
           (real != NULL && (g_hash_table_contains(desk->readable, real) || g_str_has_prefix(real, results)));
}

void work_perform(struct desk *desk, const struct page_task *task, const char *folder, const char *order)
{
    struct page_work work = {.desk = desk, .folder = folder};
    const char *problem = page_request_parse(order, &work.order);
    if (problem != NULL) {
        failure_send("%s", problem);
        return;
    }
    text_files_confine(file_is_permitted, &work);
    bool own = desk->file != NULL && *work.order.lesson == '\0';
    work.name = own ? g_path_get_basename(desk->file)
                    : g_strconcat(lesson_exists(work.order.lesson) ? work.order.lesson : "scenario", ".yaml", NULL);
    if (!task->loads || work_load(&work))
        task->perform(&work);
    page_request_clear(&work.order);
}
