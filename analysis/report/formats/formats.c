/* Lists the output formats of `crashq report`, each with its name, file extension and writer function. */
#include "analysis/report/report.h"

const struct page_format page_formats[] = {
    {"html", ".html", page_html, .stories = true, .pictures = true},
    {"markdown", ".md", page_markdown, .stories = true},
    {"junit", ".xml", page_junit, .stories = false},
    {"latex", ".tex", page_latex, .stories = true, .labels = true},
    {"csv", ".csv", page_csv, .scores = true},
    {"text", ".txt", page_text, .stories = true},
    {.name = NULL},
};
