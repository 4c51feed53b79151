/* Builds the report of `crashq test`: the conclusion, a table of the standard failures, and each problem found in the
 * user's program (a finding) with the events that led to it (its story). */
#include <math.h>

#include "analysis/report/sections.h"
#include "analysis/text/measure_names.h"
#include "analysis/text/say.h"
#include "real/programs/report/internal.h"
#include "real/programs/report/report.h"

enum { FINDINGS_TOLD = 5 }; /* the terminal shows the stories of further ones only with --verbose */
enum { SEARCH_RUNS = 20 };  /* that the answer suggests */
enum { DELAY_TOLD_S = 10 }; /* a shorter wait after a fault is the usual time to reconnect */

#define SCORE_COLUMNS "n:lost|n:duplicated|n:unfinished|n:longest delay|t:fault"

static char *delay_words(struct json_object *object)
{
    double delay = field_number(object, "scorecard.longest_delay");
    return g_strdup_printf(delay < 9.95 ? "%.1f s" : "%.0f s", delay);
}

static char *list_text(struct json_object *object, const char *path)
{
    g_autoptr(GPtrArray) texts = field_texts(object, path);
    return list_words(texts);
}

/* Whether the run without faults has a problem, and is the only one. */
static bool test_halted(struct json_object *test)
{
    return field_count(test, "failures") == 1 && field_count(test, "only") == 0;
}

static bool test_is_replay(struct json_object *test)
{
    return field_is(field_item(test, "only", 0), "", TEST_REPLAY_NAME);
}

/* A cell of every-step has its own name, such as "kill at step 2". */
static const char *row_name(struct json_object *row)
{
    return field_text(row, field(row, "step") != NULL ? "description" : "name");
}

/* ---- the conclusion ---- */

static char *problem_sentence(struct json_object *problem)
{
    return g_strconcat(field_text(problem, "text"), ".", field(problem, "remedy") != NULL ? " " : NULL,
                       field_text(problem, "remedy"), NULL);
}

/* crashq has guessed the type of the queues that it has created. */
static void guess_answer(const struct subject *subject, struct json_object *test)
{
    g_autoptr(GPtrArray) numbers = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < field_count(test, "findings"); i++)
        if (field_is(field_item(test, "findings", i), "only_classic", "true"))
            g_ptr_array_add(numbers, g_strdup_printf("%u", i + 1));
    if (numbers->len == 0)
        return;
    g_autofree char *list = list_words(numbers);
    report_add(subject->report, BLOCK_ANSWER,
               "Finding%s %s occurred only with classic queues. If yours are quorum queues, add --queues quorum.",
               plural_ending(numbers->len), list);
}

/* The first standard failure with this finding. NULL: there is none. */
static struct json_object *finding_row(struct json_object *test, guint number)
{
    struct json_object *row;
    for (guint i = 0; field_count(test, "accepted") == 0 && (row = field_item(test, "failures", i)) != NULL; i++)
        if (test_run_row_of(row)->outcome == OUTCOME_FAILED && field_number(row, "finding") == number)
            return field(row, "problem") != NULL ? row : NULL;
    return NULL;
}

/* The headline describes the run of the finding's trace, which can have simpler faults than the row. A long wait
 * changes only the end of a text. The caller frees the words. */
static char *origin_words(struct json_object *row, struct json_object *problem)
{
    const char *own = field_text(row, "problem"), *shown = field_text(problem, "text");
    bool is_same = strncmp(own, shown, strcspn(shown, ";")) == 0;
    return g_strdup_printf("in %s%s, ", is_same ? "" : "a simplified run of ", row_name(row));
}

static void findings_answer(const struct subject *subject, struct json_object *test)
{
    struct json_object *finding;
    guint count = field_count(test, "findings");
    for (guint i = 0; (finding = field_item(test, "findings", i)) != NULL; i++) {
        struct json_object *problem = field_item(finding, "problems", 0), *row = finding_row(test, i + 1);
        g_autofree char *sentence = problem_sentence(problem);
        g_autofree char *number = count > 1 ? g_strdup_printf("finding %u: ", i + 1) : g_strdup("");
        bool faultless = field(finding, "faults") != NULL && field_count(finding, "faults") == 0;
        g_autofree char *where = faultless                              ? g_strdup("without any fault, ")
                                 : row != NULL && !test_is_replay(test) ? origin_words(row, problem)
                                                                        : g_strdup("");
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s%s%s", number, where, sentence);
        report_case(subject->report, OUTCOME_FAILED, sentence, "finding %u: %s", i + 1, field_text(finding, "key"));
    }
    for (guint i = 0; (finding = field_item(test, "others", i)) != NULL; i++) {
        g_autofree char *sentence = problem_sentence(finding);
        if (field(finding, "follows") == NULL)
            report_add(subject->report, BLOCK_ANSWER, "In some of these runs, also: %s", sentence);
    }
    guess_answer(subject, test);
    if (field(subject->result, "vacuous") != NULL)
        undecided_add(subject, field_text(subject->result, "vacuous"));
    for (guint i = 0; (finding = field_item(test, "undecided", i)) != NULL; i++) {
        g_autofree char *sentence = problem_sentence(field_item(finding, "problems", 0));
        undecided_add(subject, sentence);
        report_case(subject->report, OUTCOME_UNTESTED, sentence, "undecided %u", i + 1);
    }
    if (result_outcome(subject->result) != OUTCOME_HELD)
        return;
    if (test_is_replay(test)) {
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%sthe program coped with the stored faults",
                        field_count(test, "accepted") > 0 ? "apart from accepted findings, " : "");
        return;
    }
    double standard = 0;
    for (guint i = 0; i < field_count(test, "failures"); i++) {
        struct json_object *row = field_item(test, "failures", i);
        bool passed = test_run_row_of(row)->outcome == OUTCOME_HELD || field_is(row, "accepted", "true");
        standard += passed && !field_is(row, "name", "none");
    }
    double searched = field_number(test, "search.held");
    g_autofree char *search =
        searched > 0 ? g_strdup_printf(", and in %.0f of the search", searched)
        : field_count(test, "only") > 0
            ? g_strdup(". There was no search")
            : g_strdup_printf(". There was no search; --runs %u adds one", field_count(test, "failures") + SEARCH_RUNS);
    report_labelled(subject->report, BLOCK_TEXT, "verdict",
                    "%sthe program coped with the faults in %.0f run%s of the standard failures%s",
                    field_count(test, "accepted") > 0 ? "apart from accepted findings, " : "", standard,
                    plural_ending(standard), search);
}

/* The largest value of this field in the standard runs that have passed. */
static double passed_maximum(struct json_object *test, const char *path)
{
    struct json_object *row;
    double maximum = 0;
    for (guint i = 0; (row = field_item(test, "failures", i)) != NULL; i++)
        maximum = test_run_row_of(row)->outcome == OUTCOME_HELD ? fmax(maximum, field_number(row, path)) : maximum;
    return maximum;
}

/* If there is a finding, harm that the program cannot prevent must not take the first line. */
static void harm_answer(const struct subject *subject, struct json_object *test)
{
    bool ranks = field_count(test, "findings") == 0;
    double lost = field_number(test, "runs_with.lost"), twice = field_number(test, "runs_with.twice");
    double permitted = field_number(test, "runs_with.permitted_loss");
    double unexplained = field_number(test, "runs_with.unexplained_loss");
    if (unexplained > 0)
        report_harm(
            subject->report, ranks ? SEVERITY_LOST : SEVERITY_NONE,
            "Messages were lost with a node in %.0f run%s, by the program or by the broker, as may-lose permits.",
            unexplained, plural_ending(unexplained));
    if (lost > 0)
        report_harm(
            subject->report, ranks ? SEVERITY_LOST : SEVERITY_NONE,
            "The broker lost confirmed messages in %.0f run%s, as a classic or temporary queue may. A durable "
            "quorum queue prevents that, and --set expect.lost=0 --set expect.messages.unprocessed=0 makes it a "
            "finding.",
            lost, plural_ending(lost));
    double early = passed_maximum(test, "scorecard.before_start");
    if (early > 0)
        report_add(subject->report, BLOCK_ANSWER,
                   "Not checked: up to %.0f job%s per run came before the first finished one, and %s never done. "
                   "The broker may drop jobs until the worker has subscribed.",
                   early, plural_ending(early), early == 1 ? "was" : "were");
    if (permitted > 0 && (field(test, "scorecard") == NULL || passed_maximum(test, "scorecard.lost") > 0))
        report_add(subject->report, BLOCK_ANSWER,
                   "In %.0f run%s, messages were lost without harm: their work was done or never wanted, or may-lose "
                   "permits the loss.",
                   permitted, plural_ending(permitted));
    double sigkill = field_number(test, "runs_with.sigkill");
    if (sigkill > 0)
        report_add(subject->report, BLOCK_ANSWER,
                   "In %.0f run%s, SIGTERM did not end a process of the worker, so it got SIGKILL. It may lack a "
                   "handler, or its parent, such as a shell or npm, may not pass the signal on.",
                   sigkill, plural_ending(sigkill));
    if (twice > 0 && !field_is(test, "ledger", "true"))
        report_harm(
            subject->report, ranks ? SEVERITY_DUPLICATED : SEVERITY_NONE,
            "The program received messages twice in %.0f run%s, as with any broker. Its work must be safe to repeat.",
            twice, plural_ending(twice));
}

static void delay_answer(const struct subject *subject, struct json_object *test)
{
    struct json_object *row, *worst = NULL;
    double worst_s = DELAY_TOLD_S + field_number(test, "scorecard.longest_delay");
    for (guint i = 0; (row = field_item(test, "failures", i)) != NULL; i++) {
        if (test_run_row_of(row)->outcome != OUTCOME_HELD || !(field_number(row, "scorecard.longest_wait") > worst_s))
            continue;
        worst = row;
        worst_s = field_number(row, "scorecard.longest_wait");
    }
    g_autofree char *calm = delay_words(test);
    if (worst != NULL)
        report_add(subject->report, BLOCK_ANSWER,
                   "In %s, jobs waited up to %.0f s while %s ran, against %s without faults.%s", row_name(worst),
                   worst_s, field_number(test, "nodes") > 1 ? "most nodes" : "the broker", calm,
                   field(test, "max_delay") == NULL ? " --set program.max-delay=TIME sets a limit." : "");
    if (passed_maximum(test, "scorecard.longest_delay") > field_number(test, "max_delay"))
        report_add(subject->report, BLOCK_ANSWER,
                   "Longer delays passed, because program.max-delay does not count the time of a partition, or in "
                   "which the program or half of the nodes are down.");
}

static void accepted_answer(const struct subject *subject, struct json_object *test)
{
    struct json_object *finding;
    for (guint i = 0; (finding = field_item(test, "accepted", i)) != NULL; i++) {
        g_autofree char *names = list_text(finding, "names");
        report_add(subject->report, BLOCK_ANSWER, "Accepted as %s, in %s run%s: %s.", names,
                   field_text(finding, "runs"), plural_ending(field_number(finding, "runs")),
                   field_text(field_item(finding, "problems", 0), "text"));
    }
}

static void assumptions_answer(const struct subject *subject, struct json_object *test)
{
    g_autofree char *named = list_text(test, "assumed.stable_host_name"),
                    *signalled = list_text(test, "assumed.signal_all");
    if (result_outcome(subject->result) != OUTCOME_HELD)
        return;
    if (*signalled != '\0')
        report_add(
            subject->report, BLOCK_ANSWER,
            "This assumes that SIGTERM reaches every process of %s, but Kubernetes signals only the first one. Remove "
            "'signal: all', and put your image's init process into the command, as in 'tini -- ./worker'.",
            signalled);
    if (*named != '\0')
        report_add(subject->report, BLOCK_ANSWER,
                   "This assumes stable host names for %s, as in a StatefulSet. For a Deployment, set 'host-name: "
                   "per-pod' in the role.",
                   named);
}

/* A worker that acknowledges first never gets a fault during its work, so dies-at-work always has its reason. */
static void omitted_answer(const struct subject *subject, struct json_object *test)
{
    struct json_object *row, *every_role = NULL;
    g_autoptr(GString) names = g_string_new(NULL), needs = g_string_new(NULL);
    if (result_outcome(subject->result) != OUTCOME_HELD || test_is_replay(test))
        return;
    for (guint i = 0; (row = field_item(test, "omitted", i)) != NULL; i++) {
        if (field_is(row, "name", "every-role")) {
            every_role = row;
            continue;
        }
        g_string_append_printf(names, "%s%s", names->len > 0 ? ", " : "", field_text(row, "name"));
        if (subject->wishes.verbose || (field_is(row, "name", "dies-at-work") && field_is(test, "receives", "true")))
            g_string_append_printf(needs, " %s needs %s.", field_text(row, "name"), field_text(row, "needs"));
    }
    if (names->len > 0)
        report_add(subject->report, BLOCK_ANSWER, "Standard failures that were left out: %s.%s%s", names->str,
                   needs->str, subject->wishes.verbose ? "" : " --verbose says what each one needs.");
    if (every_role != NULL)
        report_add(subject->report, BLOCK_ANSWER,
                   "Not tested: a fault at each step of each role. --only every-role tries that%s%s.",
                   field(every_role, "needs") != NULL ? ", and needs " : "", field_text(every_role, "needs"));
}

static void setting_answer(const struct subject *subject, struct json_object *test)
{
    struct report *report = subject->report;
    g_autofree char *queues = list_text(test, "created"), *exchanges = list_text(test, "exchanges");
    g_autofree char *fed = list_text(test, "fed"), *unfed = list_text(test, "unfed");
    g_autoptr(GPtrArray) actions = g_ptr_array_new_with_free_func(g_free);
    if (*queues != '\0')
        g_ptr_array_add(actions, g_strdup_printf("created the %s%squeue%s %s", field_text(test, "created_as"),
                                                 field(test, "created_as") != NULL ? " " : "",
                                                 plural_ending(field_count(test, "created")), queues));
    if (*exchanges != '\0')
        g_ptr_array_add(actions, g_strdup_printf("created the topic exchange%s %s",
                                                 plural_ending(field_count(test, "exchanges")), exchanges));
    if (*fed != '\0')
        g_ptr_array_add(actions,
                        g_strdup_printf("fed %s with %s", fed,
                                        field_is(test, "made_up", "true") ? "made-up JSON messages" : "the bodies"));
    g_autofree char *list = list_words(actions);
    if (actions->len > 0)
        report_add(report, BLOCK_ANSWER, "crashq %s.", list);
    if (field_is(test, "older_profile", "true"))
        report_statement(report, STATEMENT_NOTE,
                         "Note: RabbitMQ 4.2 rejects this client's frame_max, so crashq simulated %s.",
                         field_text(test, "profile"));
    if (field_is(test, "bodies_unused", "true"))
        report_statement(report, STATEMENT_NOTE, "Note: --bodies had no effect, because no consumer lacked messages.");
    if (test_halted(test))
        report_add(report, BLOCK_ANSWER, "No failure was tried, because the run without faults must pass first.");
    else if (*unfed != '\0')
        report_add(report, BLOCK_ANSWER, "Not tested: the work on messages from %s, because none arrived.", unfed);
    g_autofree char *only = list_text(test, "only");
    if (*only != '\0' && !test_is_replay(test))
        report_add(report, BLOCK_ANSWER, "Not tested: the failures other than %s, because of --only.", only);
    double ended = field_number(test, "search.ended_first");
    struct json_object *row;
    for (guint i = 0; (row = field_item(test, "failures", i)) != NULL; i++) {
        if (field(row, "skip_reason") != NULL)
            report_add(report, BLOCK_ANSWER, "Not tested: the recovery in %s, because %s.", row_name(row),
                       field_text(row, "skip_reason"));
        else
            ended += field_is(row, "outcome", "ended_first");
    }
    if (ended > 0)
        report_add(
            report, BLOCK_ANSWER,
            "Not tested: the recovery in %.0f run%s, in which the command ended first. Let it work for some minutes.",
            ended, plural_ending(ended));
    if (field(test, "ledger_problem") != NULL)
        report_add(report, BLOCK_ANSWER, "Not tested: the work in the ledger, because %s.",
                   field_text(test, "ledger_problem"));
    else if (field_is(test, "losses_tested", "false") && !test_halted(test))
        report_add(
            report, BLOCK_ANSWER,
            "Losses were not tested, because crashq does not see the messages of a real broker. Let the program print "
            "the id of each one, and add --ledger 'want=sent (\\S+)' --ledger 'done=got (\\S+)'.");
    else if (!field_is(test, "ledger", "true") && !test_halted(test))
        report_add(report, BLOCK_ANSWER,
                   "Not tested: work that is never published, acknowledged too early or done twice. For that, append "
                   "'want ID' and 'done ID' to the file $CRASHQ_LEDGER, or match lines of the output with --ledger.");
    if (field_is(test, "kept_writes", "true"))
        report_statement(
            report, STATEMENT_NOTE,
            "Note: the machine permitted no overlay, so each run saw the files of the earlier ones, except in "
            "$TMPDIR.");
    struct json_object *limit;
    for (guint i = 0; (limit = field_item(test, "limits", i)) != NULL; i++)
        report_statement(report, STATEMENT_NOTE,
                         "Note: the clock fell back to real time, because %s. Another test can differ.",
                         field_text(limit, ""));
}

/* `replay` takes no option from a result that would open the network. */
char *test_repeat_line(const struct subject *subject, struct json_object *entry)
{
    const char *directory = subject->wishes.directory != NULL ? subject->wishes.directory : "";
    g_autoptr(GPtrArray) options = field_texts(subject->result, "test.serve_options");
    bool serves = g_ptr_array_find_with_equal_func(options, "--share-network", g_str_equal, NULL);
    g_autofree char *path = g_build_filename(*directory == '-' ? "." : "", directory, field_text(entry, "folder"),
                                             serves ? "scenario.yaml" : NULL, NULL);
    GString *line = g_string_new(serves ? "crashq serve --virtual-time" : "crashq replay");
    for (guint i = 0; serves && i < options->len; i++)
        command_add(line, "", options->pdata[i]);
    command_add(line, "", path);
    g_string_append_printf(line, " --%s", subject->wishes.program != NULL ? subject->wishes.program : " COMMAND");
    return g_string_free(line, FALSE);
}

/* ---- the table ---- */

/* Without a scorecard, the connections tell how soon the program was back. */
static char *outcome_cell(struct json_object *row, bool numbered)
{
    const struct test_run_row *kind = test_run_row_of(row);
    if (field_is(row, "accepted", "true"))
        return g_strdup("accepted");
    if (kind->outcome == OUTCOME_FAILED && numbered)
        return g_strdup_printf("%s, finding %s", kind->shown, field_text(row, "finding"));
    if (kind->outcome != OUTCOME_HELD || field(row, "scorecard") != NULL)
        return g_strdup(kind->shown);
    GString *text = g_string_new(kind->shown);
    double back = field_number(row, "back"), lost = field_number(row, "lost");
    if (!isnan(back))
        g_string_append_printf(text, ", back in %.1f s", back);
    if (lost > 0)
        g_string_append_printf(text, ", %.0f lost", lost);
    return g_string_free(text, FALSE);
}

static void row_case(const struct subject *subject, struct json_object *row, bool is_repeated)
{
    const struct test_run_row *kind = test_run_row_of(row);
    const char *message = kind->skipped != NULL ? kind->skipped : field_text(row, "problem");
    if (field(row, "skip_reason") != NULL)
        message = field_text(row, "skip_reason");
    const char *detail = is_repeated || field(row, "step") != NULL ? "description" : "queues";
    report_case(subject->report, field_is(row, "accepted", "true") ? OUTCOME_SKIPPED : kind->outcome, message, "%s%s%s",
                field_text(row, "name"), field(row, detail) != NULL ? ", " : "", field_text(row, detail));
}

/* Whether the row before it has its failure for another role or copy. */
static bool row_is_repeated(struct json_object *test, guint index)
{
    struct json_object *row = field_item(test, "failures", index),
                       *last = index > 0 ? field_item(test, "failures", index - 1) : NULL;
    return field_is(last, "name", field_text(row, "name")) &&
           !field_is(last, "description", field_text(row, "description"));
}

struct json_object *test_standard_row(struct json_object *test, guint index)
{
    struct json_object *row = field_item(test, "failures", index);
    return field(row, "step") == NULL ? row : NULL;
}

/* The jobs that came in a longer rerun were not lost. */
static void score_cells_add(struct page_table *table, struct json_object *row)
{
    bool is_late = field_number(row, "long_wait.done") > 0;
    cell_take(table, is_late ? g_strdup_printf("%.0f", field_number(row, "scorecard.lost") -
                                                           field_number(row, "long_wait.done"))
                             : g_strdup(field_text(row, "scorecard.lost")));
    cell_add(table, field_text(row, "scorecard.duplicated"));
    cell_add(table, field_text(row, "scorecard.unfinished"));
    cell_take(table, is_late                           ? g_strconcat(field_text(row, "long_wait.late"), " s", NULL)
                     : field(row, "scorecard") != NULL ? delay_words(row)
                                                       : g_strdup(""));
}

/* Whether a finding got a long wait, and one of its standard failures did not. */
static bool some_row_was_not_awaited(struct json_object *test)
{
    struct json_object *row;
    for (guint i = 0; (row = test_standard_row(test, i)) != NULL; i++) {
        if (!field_is(row, "outcome", test_run_word(OUTCOME_FAILED)) || !(field_number(row, "finding") >= 1))
            continue;
        struct json_object *finding = field_item(test, "findings", (guint)field_number(row, "finding") - 1);
        if (field(field_item(finding, "problems", 0), "long_wait") != NULL && field(row, "long_wait") == NULL)
            return true;
    }
    return false;
}

static void scores_add(struct page_table *table, struct json_object *test, bool has_types)
{
    struct json_object *row;
    for (guint i = 0; (row = test_standard_row(test, i)) != NULL; i++) {
        cell_add(table, field_text(row, "name"));
        if (has_types)
            cell_add(table, field_text(row, "queues"));
        cell_take(table, outcome_cell(row, field_count(test, "findings") > 1));
        score_cells_add(table, row);
        cell_add(table, field_text(row, "description"));
        row_mark(table, field(row, "finding") != NULL);
    }
}

static void outcomes_add(struct page_table *table, struct json_object *test, bool has_types)
{
    struct json_object *row;
    bool numbered = field_count(test, "findings") > 1;
    for (guint i = 0; (row = test_standard_row(test, i)) != NULL; i++) {
        bool is_quorum = field_is(row, "queues", "quorum");
        struct json_object *next = field_is(row, "queues", "classic") ? field_item(test, "failures", i + 1) : NULL;
        struct json_object *quorum = is_quorum ? row : field_is(next, "name", field_text(row, "name")) ? next : NULL;
        i += quorum != NULL && !is_quorum;
        cell_add(table, field_text(row, "name"));
        cell_take(table, is_quorum ? g_strdup("") : outcome_cell(row, numbered));
        if (has_types)
            cell_take(table, quorum != NULL ? outcome_cell(quorum, numbered) : g_strdup(""));
        cell_add(table, field_text(row, "description"));
        row_mark(table, field(row, "finding") != NULL || field(quorum, "finding") != NULL);
    }
}

static void search_add(const struct subject *subject, struct json_object *search)
{
    const char *const words[] = {test_run_word(OUTCOME_FAILED), test_run_word(OUTCOME_HELD),
                                 test_run_word(OUTCOME_UNTESTED), TEST_RUN_ENDED_FIRST, TEST_RUN_UNTOUCHED};
    bool is_accepted = result_outcome(subject->result) == OUTCOME_HELD;
    g_autoptr(GString) counts = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(words); i++)
        if (field_number(search, words[i]) > 0)
            g_string_append_printf(counts, "%s %s %s", counts->len > 0 ? "," : ":", field_text(search, words[i]),
                                   is_accepted && test_run_row_named(words[i])->outcome > OUTCOME_HELD
                                       ? "accepted"
                                       : test_run_row_named(words[i])->shown);
    if (counts->len > 0)
        report_add(subject->report, BLOCK_TEXT, "The search made %s more run%s%s.", field_text(search, "runs"),
                   plural_ending(field_number(search, "runs")), counts->str);
}

static void failures_add(const struct subject *subject, struct json_object *test)
{
    struct json_object *row;
    bool both = false, returned = false, has_scores = field(test, "scorecard") != NULL;
    for (guint i = 0; (row = field_item(test, "failures", i)) != NULL; i++) {
        both |= field_is(row, "queues", "quorum");
        returned |= test_run_row_of(row)->outcome == OUTCOME_HELD && !isnan(field_number(row, "back"));
        row_case(subject, row, row_is_repeated(test, i));
    }
    if (test_halted(test) || test_standard_row(test, 0) == NULL)
        return;
    report_add(subject->report, BLOCK_SECTION, "Failures");
    const char *broker = field_text(test, field(test, "broker") != NULL ? "broker" : "profile");
    g_autofree char *caption =
        g_strdup_printf("On %s node%s%s%s%s:", field_text(test, "nodes"), plural_ending(field_number(test, "nodes")),
                        *broker != '\0' ? " of " : "", broker,
                        field_number(test, "nodes") > 1 ? "; single-node faults hit the program's node" : "");
    if (has_scores)
        scores_add(
            report_table(subject->report, caption,
                         both ? "k:failure|t:queue|t:outcome|" SCORE_COLUMNS : "k:failure|t:outcome|" SCORE_COLUMNS),
            test, both);
    else
        outcomes_add(
            report_table(subject->report, caption,
                         both ? "k:failure|t:classic queue|t:quorum queue|t:fault" : "k:failure|t:outcome|t:fault"),
            test, both);
    g_autofree char *calm = delay_words(test);
    if (has_scores && !test_is_replay(test))
        report_add(subject->report, BLOCK_TEXT,
                   "The numbers count the jobs of the ledger. Without faults, the longest delay is %s.", calm);
    if (some_row_was_not_awaited(test))
        report_add(subject->report, BLOCK_TEXT,
                   "A job that the table counts as lost may only be late: crashq waited longer in just one run of each "
                   "finding. With --only, it waits in each failure that you name.");
    if (returned && !has_scores && field(test, "broker") != NULL)
        report_add(subject->report, BLOCK_TEXT,
                   "'back in' is the longest time from the failure of a connection to the first answer on a new one.");
}

/* ---- findings ---- */

static void faults_add(struct report *report, struct json_object *finding, bool fails)
{
    guint count = field_count(finding, "faults");
    g_autoptr(GString) faults = g_string_new(NULL);
    for (guint i = 0; i < count; i++)
        g_string_append_printf(faults, "- %s\n", field_text(field_item(finding, "faults", i), ""));
    if (count == 0)
        return;
    bool reduced = fails && field(finding, "second_run") != NULL && !field_is(finding, "second_run", "none");
    report_add(report, BLOCK_TEXT, "%s%s%s%s%s:",
               count > 1 ? (reduced ? "The smallest faults that show it" : "Its faults")
               : reduced ? "The smallest fault that shows it"
                         : "Its fault",
               field(finding, "queues") != NULL ? ", with a " : "", field_text(finding, "queues"),
               field(finding, "queues") != NULL ? " queue" : "",
               field_is(finding, "apart", "true") ? ", while the queues are on another node than the program" : "");
    report_add(report, BLOCK_CODE, "%s", faults->str);
}

static void story_add(struct report *report, struct json_object *entry)
{
    struct json_object *item;
    struct page_table *table = report_table(report, "Trace of this run:", "n:time|k:source|t:event");
    for (guint i = 0; (item = field_item(entry, "story", i)) != NULL; i++) {
        cell_take(table, g_strdup_printf(MOMENT, field_number(item, "time")));
        cell_add(table, field_text(item, "source"));
        cell_add(table, field_text(item, "text"));
        row_mark(table, field_is(item, "source", "fault"));
    }
}

static void finding_add(const struct subject *subject, struct json_object *finding, guint number, bool fails)
{
    struct report *report = subject->report;
    struct json_object *item;
    const char *title = fails ? "Finding" : "Open question";
    double runs = field_number(finding, "runs");
    report_add(report, BLOCK_SECTION, "%s %u", title, number)->detail = number > FINDINGS_TOLD;
    report_add(report, BLOCK_TEXT, "%s %u occurred in %.0f run%s. In the run below, %s.", title, number, runs,
               plural_ending(runs), field_text(field_item(finding, "problems", 0), "text"));
    for (guint i = 1; (item = field_item(finding, "problems", i)) != NULL; i++) {
        g_autofree char *sentence = problem_sentence(item);
        bool has_failed = test_run_row_of(item)->outcome == OUTCOME_FAILED;
        if (field_is(item, "follows", "true") && has_failed)
            report_add(report, BLOCK_TEXT, "As a result, %s.", field_text(item, "text"));
        else if (field(item, "follows") != NULL ? !fails : !field_is(finding, "key", "command_failed"))
            report_add(report, BLOCK_TEXT, "%s: %s", has_failed ? "Also" : "Also unsure", sentence);
    }
    g_autoptr(GString) names = g_string_new(NULL);
    for (guint i = 0; (item = field_item(finding, "names", i)) != NULL; i++)
        g_string_append_printf(names, "%s%s", i > 0 ? ", " : "", field_text(item, ""));
    if (names->len > 0)
        report_add(report, BLOCK_TEXT, "To accept it as known, add this to the section 'program': accept: [%s]",
                   names->str);
    faults_add(report, finding, fails);
    story_add(report, finding);
    if (field(finding, "folder") == NULL)
        return;
    g_autofree char *line = test_repeat_line(subject, finding);
    report_add(report, BLOCK_TEXT, "%s %s, %s, until a test replaces this folder:",
               field_is(finding, "second_run", "same") ? "A second run had the same fingerprint."
               : field_is(finding, "second_run", "different")
                   ? "A second run had a different fingerprint, so it may not be reproducible."
               : field_count(finding, "limits") > 0 ? "It ran in real time, so it may not be reproducible."
                                                    : "The run is stored.",
               subject->wishes.directory != NULL ? "This command repeats it"
                                                 : "In the folder of the result, this command repeats it",
               field(finding, "timing") != NULL ? "while the program's timing is unchanged"
                                                : "also after a change of the program");
    report_add(report, BLOCK_CODE, "%s", line);
}

void report_of_test(struct subject *subject)
{
    struct json_object *test = field(subject->result, "test"), *finding;
    origin_add(subject, "seed %s", field_text(subject->result, "seed"));
    findings_answer(subject, test);
    harm_answer(subject, test);
    accepted_answer(subject, test);
    delay_answer(subject, test);
    assumptions_answer(subject, test);
    test_steps_answer(subject, test);
    setting_answer(subject, test);
    omitted_answer(subject, test);
    failures_add(subject, test);
    test_steps_add(subject, test);
    search_add(subject, field(test, "search"));
    for (guint i = 0; (finding = field_item(test, "findings", i)) != NULL; i++)
        finding_add(subject, finding, i + 1, true);
    for (guint i = 0; (finding = field_item(test, "undecided", i)) != NULL; i++)
        finding_add(subject, finding, i + 1, false);
}

/* ---- the folder of one finding with a real broker ---- */

struct json_object *test_entry_of_folder(struct json_object *result, const char *folder, guint *ret_number)
{
    const char *list = g_str_has_prefix(folder, "step")        ? "test.failures"
                       : g_str_has_prefix(folder, "undecided") ? "test.undecided"
                                                               : "test.findings";
    struct json_object *entry;
    for (*ret_number = 1; (entry = field_item(result, list, *ret_number - 1)) != NULL; ++*ret_number)
        if (field_is(entry, "folder", folder))
            return entry;
    return NULL;
}

/* Reads the result above the folder into the subject, which needs subject_close(). NULL: an error was printed. */
static struct json_object *finding_open(struct subject *subject, const char *directory, guint *ret_number)
{
    g_autofree char *whole = g_canonicalize_filename(directory, NULL), *folder = g_path_get_basename(whole);
    subject->wishes.directory = subject->directory = g_path_get_dirname(whole);
    subject->result = stored_json_tree(subject->directory, subject->status);
    struct json_object *finding = test_entry_of_folder(subject->result, folder, ret_number);
    if (finding != NULL)
        return finding;
    cli_say(stderr, "crashq: %s is a finding of a test, and needs the result.json in the folder above it\n", directory);
    subject_fail(subject, EXIT_USAGE);
    return NULL;
}

struct report *report_of_finding(const char *directory, int *ret_status)
{
    struct subject subject = {.status = ret_status};
    guint number = 0;
    struct json_object *finding = finding_open(&subject, directory, &number);
    if (finding != NULL) {
        subject.report = report_new();
        subject.report->verbose = true;
    }
    if (field(finding, "step") != NULL) {
        faults_add(subject.report, finding, false);
        story_add(subject.report, finding);
    } else if (finding != NULL) {
        finding_add(&subject, finding, number, g_str_has_prefix(field_text(finding, "folder"), "finding"));
    }
    subject_close(&subject);
    return subject.report;
}

char *finding_command(const char *directory, int *ret_status)
{
    struct subject subject = {.status = ret_status};
    struct json_object *finding = finding_open(&subject, directory, &(guint){0});
    char *line = finding != NULL ? test_repeat_line(&subject, finding) : NULL;
    subject_close(&subject);
    return line;
}
