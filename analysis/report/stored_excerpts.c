/* See stored_excerpts.h. */
#include "analysis/report/stored_excerpts.h"

#include "analysis/result/json.h"

enum { COLUMNS = 3 };

static void table_json(struct json *json, const struct page_block *block)
{
    json_string(json, "caption", block->text);
    json_open(json, "lines", '[');
    for (guint row = 1; row < page_table_rows(&block->table); row++) {
        char *const *cells = (char *const *)block->table.cells->pdata + (size_t)row * COLUMNS;
        json_open(json, NULL, '{');
        json_string(json, "time", cells[0]);
        json_string(json, "who", cells[1]);
        json_string(json, "event", cells[2]);
        json_bool(json, "marked", row_is_marked(&block->table, row));
        json_close(json, '}');
    }
    json_close(json, ']');
}

char *stored_excerpts_json(const struct report *report)
{
    if (report->blocks->len == 0)
        return NULL;
    struct json json = json_stored(NULL);
    json_open(&json, "excerpts", '[');
    for (guint i = 0; i < report->blocks->len; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind == BLOCK_SECTION) {
            json_open(&json, NULL, '{');
            json_string(&json, "heading", block->text);
            json_bool(&json, "detail", block->detail);
            json_open(&json, "sentences", '[');
        } else if (block->kind == BLOCK_TABLE) {
            json_close(&json, ']');
            table_json(&json, block);
            json_close(&json, '}');
        } else {
            json_string(&json, NULL, block->text);
        }
    }
    json_close(&json, ']');
    return json_finish(&json);
}

static void excerpt_add(struct report *report, struct json_object *excerpt, const char *of)
{
    struct json_object *item;
    struct page_block *heading = report_add(report, BLOCK_SECTION, "%s%s", field_text(excerpt, "heading"), of);
    heading->detail = field_is(excerpt, "detail", "true");
    for (guint i = 0; (item = field_item(excerpt, "sentences", i)) != NULL; i++)
        report_add(report, BLOCK_TEXT, "%s", field_text(item, ""));
    struct page_table *table = report_table(report, field_text(excerpt, "caption"), EXCERPT_COLUMNS);
    for (guint i = 0; (item = field_item(excerpt, "lines", i)) != NULL; i++) {
        cell_add(table, field_text(item, "time"));
        cell_add(table, field_text(item, "who"));
        cell_add(table, field_text(item, "event"));
        row_mark(table, field_is(item, "marked", "true"));
    }
}

bool stored_excerpts_add(const struct subject *subject, const char *of)
{
    if (!subject_has(subject, EXCERPTS_FILE))
        return false;
    g_autofree char *path = g_build_filename(subject->directory, EXCERPTS_FILE, NULL), *problem = NULL;
    g_autofree char *text = stored_read(path, subject->status);
    g_autoptr(json_object) file = text != NULL ? stored_json_parse(text, &problem) : NULL;
    if (text != NULL && field_count(file, "excerpts") == 0)
        subject_fail(subject, stored_refuse(path, "%s", problem != NULL ? problem : "there is no list 'excerpts'"));
    for (guint i = 0; i < field_count(file, "excerpts"); i++)
        excerpt_add(subject->report, field_item(file, "excerpts", i), of);
    return true;
}
