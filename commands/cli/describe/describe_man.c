/* Prints the man page crashq(1) for `crashq describe man`, from the tables of commands and options, in man(7)
 * macros. */
#include "commands/cli/cli.h"
#include "commands/cli/describe/describe.h"

/* Prints lines of text. Quotes and hyphens stay ASCII, so that readers can copy commands. */
static void text_print(const char *text)
{
    static const char *const escapes[256] = {['\\'] = "\\e",  ['-'] = "\\-",   ['\''] = "\\(aq",
                                             ['"'] = "\\(dq", ['^'] = "\\(ha", ['~'] = "\\(ti"};
    for (const char *at = text; *at != '\0'; at++) {
        bool begins_line = at == text || at[-1] == '\n';
        if (begins_line && *at == '\n')
            printf(".PP");
        if (begins_line && *at == '.')
            printf("\\&");
        if (escapes[(guchar)*at] != NULL)
            fputs(escapes[(guchar)*at], stdout);
        else
            putchar(*at);
    }
    putchar('\n');
}

static void entry_print(const char *term, const char *text)
{
    printf(".TP\n.B ");
    text_print(term);
    text_print(text);
}

static void command_print(const struct command *command)
{
    if (command_heading(command) != NULL) {
        g_autofree char *heading = g_ascii_strup(command_heading(command), -1);
        printf(".SH COMMANDS: %s\n", heading);
    }
    printf(".SS crashq %s [options] %s\n", command->name, command->rows[0].value);
    text_print(command->about);
    for (const struct option_row *row = command->rows; row < command->rows + command->row_count; row++) {
        g_autofree char *synopsis = row->name != NULL ? option_synopsis(row) : NULL;
        if (synopsis != NULL)
            entry_print(synopsis, row->help);
    }
}

static void place_print(enum key_place place)
{
    g_autoptr(GPtrArray) rows = keys_at(place);
    if (rows->len == 0)
        return;
    printf(".SS Keys of ");
    text_print(key_place_name(place));
    for (guint i = 0; i < rows->len; i++) {
        const struct key *key = rows->pdata[i];
        entry_print(key->name, key->line);
        if (key->shape == KEY_WORD) {
            g_auto(GStrv) each = g_strsplit(key->words, "|", -1);
            g_autofree char *words = g_strjoinv(", ", each);
            printf(".br\nValues: ");
            text_print(words);
        }
        if (key->fallback != NULL) {
            printf(".br\nDefault: ");
            text_print(key->fallback);
        }
    }
}

static void ending_print(void)
{
    printf(".SH EXIT STATUS\n");
    entry_print("0", "PASS: all expectations and guarantees held.");
    entry_print("1", "FAIL: an expectation or a guarantee was violated.");
    entry_print("2", "The command line or an input file is invalid; nothing was run.");
    entry_print("3", "UNSURE: something was not tested. The output says how to settle it.");
    entry_print("4", "Input or output error.");
    entry_print("70", "Internal error.");
    entry_print("130", "Interrupted.");
    printf(".SH FILES\n");
    entry_print("PREFIX/share/doc/crashq/README.md", "The first page of the manual.");
    entry_print("PREFIX/share/crashq", "Examples, plot layouts, and scenario.schema.json for editors.");
}

void describe_man(void)
{
    printf(".TH CRASHQ 1 \"\" \"crashq %s\" \"User Commands\"\n.nh\n.ad l\n"
           ".SH NAME\ncrashq \\- a crash-test lab for message queues\n"
           ".SH SYNOPSIS\n.B crashq\n.I COMMAND\n[options]\n.IR FILE ...\n.br\n.B crashq \\-\\-version\n"
           ".br\n.B crashq\n.RI [ COMMAND ]\n.B \\-\\-help\n"
           ".SH DESCRIPTION\n",
           CRASHQ_VERSION);
    text_print("crashq simulates a message broker under the crashes, partitions and delays of a YAML scenario, and "
               "reports lost messages, outages and latencies. The same scenario and seed give the same result.");
    printf(".SH EXAMPLES\n.nf\n");
    text_print("crashq example machine-dies >crash.yaml\n"
               "crashq compare crash.yaml --runs 30\n"
               "crashq plot out/latest -o figure.svg");
    printf(".fi\n");
    for (size_t i = 0; command_at(i) != NULL; i++)
        command_print(command_at(i));
    printf(".SH SCENARIOS\n");
    for (enum key_place place = 0; place < KEY_PLACES; place++)
        place_print(place);
    ending_print();
}
