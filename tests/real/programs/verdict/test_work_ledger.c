/* The ledger of a program: its lines, and the verdict on its work. */
#include "real/programs/serve/serve.h"
#include "tests/real/programs/serve/fake_program.h"

#define THREE "{cluster: {nodes: 3}, queues: {q: {replication: quorum}, r: {replication: quorum}}}"

struct books {
    struct play *play;
    struct work_ledger *ledger;
    uint32_t wire;
};

static struct books books_open(const char *yaml)
{
    struct books books = {.play = play_new(yaml)};
    books.ledger = work_ledger_new(books.play->stage);
    books.wire = log_in(books.play, 0);
    return books;
}

static void note(const struct books *books, const char *lines)
{
    work_ledger_take(books->ledger, lines, strlen(lines));
}

static void send_body(const struct books *books, uint32_t exchange, const char *body, unsigned how)
{
    publish(books->play, books->wire, exchange, body, how);
    pass_ms(books->play, 20);
}

/* The publishes of this moment are lost. */
static void fail_over(struct books *books)
{
    inject(books->play, "kill: n1, restart: 1s");
    notice_loss(books->play, books->wire);
    books->wire = log_in(books->play, 1);
    pass_ms(books->play, 2000);
}

static int books_close(const struct books *books, enum guest_ending how)
{
    work_ledger_end(books->ledger, how == GUEST_EXITED);
    work_ledger_free(books->ledger);
    return play_end(books->play, how);
}

static void failure_has(const struct play *play, const char *text)
{
    assert_non_null(strstr(judgements_first(play->result->program_verdict->remarks, OUTCOME_FAILED)->text, text));
}

static void a_lost_message_does_harm_only_if_its_work_is_wanted(void **state)
{
    (void)state;
    const char *const lines[] = {"refused b\n", "want b\nrefused b\n", "", "want b\n", "refused b\nwant b\n"};
    for (size_t i = 0; i < G_N_ELEMENTS(lines); i++) {
        struct books books = books_open(THREE);
        bool wanted = i >= 3;
        send_body(&books, 0, "a", CONFIRMED | NAMED);
        note(&books, "want a\n");
        publish(books.play, books.wire, 0, "b", CONFIRMED | NAMED);
        fail_over(&books);
        note(&books, lines[i]);
        send_body(&books, 0, "c", CONFIRMED | NAMED);
        assert_int_equal(books_close(&books, GUEST_EXITED), wanted ? EXIT_VIOLATED : EXIT_HELD);
        assert_int_equal(symptoms(books.play, SYMPTOM_WANTED), wanted);
        assert_int_equal(symptoms(books.play, SYMPTOM_UNANSWERED), wanted);
        if (wanted)
            assert_int_equal(books.play->result->program_verdict->symptoms[SYMPTOM_WANTED].first.cause,
                             CAUSE_UNCONFIRMED);
        assert_int_equal(symptoms(books.play, SYMPTOM_PERMITTED), !wanted);
        play_free(books.play);
    }
}

static void the_id_of_wanted_work_is_found_anywhere_in_its_message(void **state)
{
    (void)state;
    const char *const forms[][2] = {{"", ""}, {"order ", "\n"}, {"{\"count\": 3, \"order\": {\"n\": ", "}}"}};
    for (size_t i = 0; i < G_N_ELEMENTS(forms); i++) {
        struct books books = books_open(THREE);
        note(&books, "want 1\nwant 2\nwant 3\nwant 4\n");
        for (const char *id = "124"; *id != '\0'; id++) {
            g_autofree char *body = g_strdup_printf("%s%c%s", forms[i][0], *id, forms[i][1]);
            send_body(&books, 0, body, CONFIRMED);
        }
        assert_int_equal(books_close(&books, GUEST_EXITED), EXIT_VIOLATED);
        assert_int_equal(symptoms(books.play, SYMPTOM_WANTED), 1);
        failure_has(books.play, "id '3'");
        play_free(books.play);
    }
}

static void ids_that_no_message_has_leave_the_work_undecided(void **state)
{
    (void)state;
    for (int count = 1; count <= 2; count++) {
        struct books books = books_open(THREE);
        note(&books, "want a\nwant b\n");
        for (int i = 0; i < count; i++)
            send_body(&books, 0, "opaque", CONFIRMED);
        assert_int_equal(books_close(&books, GUEST_EXITED), count == 2 ? EXIT_VACUOUS : EXIT_VIOLATED);
        assert_true(books.play->result->program_verdict->ledger.unmatched);
        play_free(books.play);
    }
}

static void work_is_safe_with_a_simulated_consumer_and_not_missed_after_a_loss_of_the_broker(void **state)
{
    (void)state;
    const char *const scenarios[] = {"{queues: {q: {}}, consumers: {c: {queue: q}}}", "queues: {q: {ttl: 1ms}}",
                                     "queues: {q: {}}"};
    for (size_t i = 0; i < G_N_ELEMENTS(scenarios); i++) {
        struct books books = books_open(scenarios[i]);
        note(&books, "want a\n");
        send_body(&books, 0, "a", CONFIRMED | NAMED);
        pass_ms(books.play, 1000);
        inject(books.play, "kill: n1, restart: 1s, disk: wipe");
        assert_int_equal(books_close(&books, GUEST_EXITED), EXIT_HELD);
        assert_int_equal(symptoms(books.play, SYMPTOM_BROKER), i == 2);
        play_free(books.play);
    }
}

/* The program acknowledges the messages a, b and c of the queue q. */
static struct books worker_books(const char *lines)
{
    struct books books = books_open(THREE);
    for (const char *const *id = (const char *const[]){"a", "b", "c", NULL}; *id != NULL; id++)
        send_body(&books, 0, *id, CONFIRMED | NAMED);
    consume(books.play, books.wire, 0, 0);
    answer_all(books.play, books.wire, 0);
    note(&books, lines);
    pass_ms(books.play, 20);
    return books;
}

static void worker_verdict_is(const char *lines, int status, enum symptom symptom)
{
    struct books books = worker_books(lines);
    assert_int_equal(books_close(&books, GUEST_EXITED), status);
    assert_int_equal(symptoms(books.play, symptom), status == EXIT_VIOLATED);
    play_free(books.play);
}

static void acknowledged_work_must_be_done_or_refused(void **state)
{
    (void)state;
    worker_verdict_is("done a\ndone c\n", EXIT_VIOLATED, SYMPTOM_ACKNOWLEDGED);
    worker_verdict_is("done a\nonce b\ndone c\ndone a\n", EXIT_HELD, SYMPTOM_ACKNOWLEDGED);
    worker_verdict_is("done a\nrefused b\ndone c\n", EXIT_HELD, SYMPTOM_ACKNOWLEDGED);
    worker_verdict_is("done x\ndone y\n", EXIT_HELD, SYMPTOM_ACKNOWLEDGED);
    worker_verdict_is("want a\nwant b\nwant c\n", EXIT_HELD, SYMPTOM_WANTED);
    worker_verdict_is("want x\nwant y\ndone x\n", EXIT_VIOLATED, SYMPTOM_WANTED);
}

static void a_skipped_redelivery_is_no_early_acknowledgement(void **state)
{
    (void)state;
    for (int again = 0; again <= 1; again++) {
        struct books books = worker_books("done a\ndone b\ndone c\n");
        send_body(&books, 0, "d", CONFIRMED | NAMED);
        if (again) {
            fail_over(&books);
            consume(books.play, books.wire, 0, 0);
        }
        answer_all(books.play, books.wire, 0);
        pass_ms(books.play, 20);
        assert_int_equal(books_close(&books, GUEST_EXITED), EXIT_VIOLATED);
        assert_int_equal(books.play->result->program_verdict->symptoms[SYMPTOM_ACKNOWLEDGED].first.cause,
                         again ? CAUSE_SKIPS_REDELIVERY : CAUSE_EARLY_ACK);
        play_free(books.play);
    }
}

static void a_worker_that_skips_most_of_its_work_never_holds(void **state)
{
    (void)state;
    for (int early = 0; early <= 1; early++) {
        struct books books = worker_books(early ? "done a\ndone b\ndone c\n" : "done a\n");
        fail_over(&books);
        consume(books.play, books.wire, 0, 0);
        for (char id[] = "d"; *id <= 'm'; ++*id)
            send_body(&books, 0, id, CONFIRMED | NAMED);
        answer_all(books.play, books.wire, 0);
        pass_ms(books.play, 20);
        assert_int_equal(books_close(&books, GUEST_EXITED), early ? EXIT_VIOLATED : EXIT_VACUOUS);
        assert_int_equal(symptoms(books.play, SYMPTOM_ACKNOWLEDGED), early ? 10 : 0);
        assert_int_equal(books.play->result->program_verdict->ledger.unlisted, early ? 0 : 12);
        play_free(books.play);
    }
}

static void acknowledged_work_may_wait_in_another_queue(void **state)
{
    (void)state;
    struct books books = worker_books("done a\ndone c\n");
    send_body(&books, 1, "b", CONFIRMED | NAMED);
    assert_int_equal(books_close(&books, GUEST_EXITED), EXIT_HELD);
    play_free(books.play);
}

static void discarded_work_must_be_refused(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct books books = worker_books(faulty ? "done a\ndone b\ndone c\n" : "done a\ndone b\ndone c\nrefused d\n");
        send_body(&books, 0, "d", CONFIRMED | NAMED);
        answer_all(books.play, books.wire, FRAME_NEGATIVE);
        pass_ms(books.play, 20);
        assert_int_equal(books_close(&books, GUEST_EXITED), faulty ? EXIT_VIOLATED : EXIT_HELD);
        assert_int_equal(symptoms(books.play, SYMPTOM_DISCARDED), faulty);
        play_free(books.play);
    }
}

static void a_late_batch_does_not_excuse_much_older_work(void **state)
{
    (void)state;
    struct books books = worker_books("done a\ndone c\n");
    pass_ms(books.play, 20000);
    send_body(&books, 0, "d", CONFIRMED | NAMED);
    answer_all(books.play, books.wire, 0);
    pass_ms(books.play, 3000);
    note(&books, "done d\n");
    assert_int_equal(books_close(&books, GUEST_OUTLASTED), EXIT_VIOLATED);
    failure_has(books.play, "program.1/2");
    play_free(books.play);
}

static void work_that_is_promised_once_must_not_be_done_twice(void **state)
{
    (void)state;
    worker_verdict_is("once a\nonce b\nonce c\nonce b\nonce b\n", EXIT_VIOLATED, SYMPTOM_DONE_TWICE);
}

static void the_end_of_the_scenario_leaves_recent_work_in_progress(void **state)
{
    (void)state;
    const struct {
        int ms, status;
    } ends[] = {{1000, EXIT_HELD}, {4000, EXIT_VACUOUS}, {7000, EXIT_VIOLATED}};
    for (size_t i = 0; i < 2 * G_N_ELEMENTS(ends); i++) {
        struct books books = worker_books(i % 2 == 0 ? "done a\ndone b\n" : "done a\ndone b\ndone c\nwant d\n");
        pass_ms(books.play, ends[i / 2].ms);
        assert_int_equal(books_close(&books, GUEST_OUTLASTED), ends[i / 2].status);
        play_free(books.play);
    }
}

static void a_backlog_that_still_shrinks_is_undecided(void **state)
{
    (void)state;
    struct books books = books_open(THREE);
    note(&books, "want a\nwant b\n");
    pass_ms(books.play, 20000);
    send_body(&books, 0, "a", CONFIRMED | NAMED);
    assert_int_equal(books_close(&books, GUEST_OUTLASTED), EXIT_VACUOUS);
    play_free(books.play);
}

static void a_publisher_whose_listed_work_is_safe_has_finished(void **state)
{
    (void)state;
    for (int ahead = 0; ahead <= 1; ahead++) {
        struct books books = books_open(THREE);
        for (int step = 0; step < 60; step++) {
            bool wants = ahead ? step < 30 : step % 2 == 0;
            g_autofree char *id = g_strdup_printf("%d", ahead ? step % 30 : step / 2);
            g_autofree char *line = g_strconcat("want ", id, "\n", NULL);
            if (wants)
                note(&books, line);
            else
                send_body(&books, 0, id, CONFIRMED | NAMED);
        }
        fail_over(&books);
        pass_ms(books.play, 11000);
        assert_int_equal(books_close(&books, GUEST_OUTLASTED), ahead ? EXIT_HELD : EXIT_VIOLATED);
        play_free(books.play);
    }
}

static void a_publisher_that_refuses_work_must_publish_again_if_work_still_comes(void **state)
{
    (void)state;
    for (int goes_on = 0; goes_on <= 1; goes_on++) {
        struct books books = books_open(THREE);
        for (int i = 0; i < 30; i++)
            send_body(&books, 0, "order", CONFIRMED);
        inject(books.play, "kill: n1, restart: 1s");
        notice_loss(books.play, books.wire);
        for (int ms = 0; ms < 12000; ms += 200) {
            note(&books, goes_on || ms < 1000 ? "refused order\n" : "");
            pass_ms(books.play, 200);
        }
        assert_int_equal(books_close(&books, GUEST_EXITED), goes_on ? EXIT_VIOLATED : EXIT_VACUOUS);
        assert_int_equal(symptoms(books.play, SYMPTOM_PUBLISHER_STALLED), 1);
        play_free(books.play);
    }
}

static struct ledger_summary summary_of(const char *bytes, size_t count, enum guest_ending how, int status)
{
    struct books books = books_open(THREE);
    for (size_t i = 0; i < count; i++)
        work_ledger_take(books.ledger, bytes + i, 1);
    assert_int_equal(books_close(&books, how), status);
    struct ledger_summary summary = books.play->result->program_verdict->ledger;
    play_free(books.play);
    return summary;
}

static void lines_may_have_any_usual_form(void **state)
{
    (void)state;
    const char lines[] = "\xEF\xBB\xBFwant a b\r\n\r\n# note\n  DONE\ta b \rwant \xFF\ndone \xFF";
    struct ledger_summary summary = summary_of(lines, strlen(lines), GUEST_EXITED, EXIT_HELD);
    assert_true(summary.lines == 4 && summary.wanted == 2 && summary.done == 2);
    assert_int_equal(summary_of(lines, strlen(lines), GUEST_OUTLASTED, EXIT_HELD).lines, 3);
}

static void an_invalid_line_leaves_the_run_undecided(void **state)
{
    (void)state;
    g_autofree char *long_id = g_strnfill(MESSAGE_ID_BYTES_MAX + 1, 'x');
    g_autofree char *too_long = g_strconcat("done ", long_id, NULL), *endless = g_strnfill(5000, ' ');
    const char *const lines[] = {"wanted a", "want", "want,a", too_long, endless};
    for (size_t i = 0; i < G_N_ELEMENTS(lines); i++) {
        g_autofree char *text = g_strconcat("want a\r\n\n", lines[i], "\nbad\n", NULL);
        assert_int_equal(summary_of(text, strlen(text), GUEST_EXITED, EXIT_VACUOUS).first_bad_line, 3);
    }
    assert_int_equal(summary_of("done a\0b\n", 9, GUEST_EXITED, EXIT_VACUOUS).first_bad_line, 1);
}

static void an_id_stays_text_in_the_verdict(void **state)
{
    (void)state;
    struct books books = books_open(THREE);
    note(&books, "want \x1B[31m\xFF\n");
    assert_int_equal(books_close(&books, GUEST_EXITED), EXIT_VIOLATED);
    failure_has(books.play, "id '\\u001B[31m\\xFF'");
    play_free(books.play);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_lost_message_does_harm_only_if_its_work_is_wanted),
        cmocka_unit_test(the_id_of_wanted_work_is_found_anywhere_in_its_message),
        cmocka_unit_test(ids_that_no_message_has_leave_the_work_undecided),
        cmocka_unit_test(work_is_safe_with_a_simulated_consumer_and_not_missed_after_a_loss_of_the_broker),
        cmocka_unit_test(acknowledged_work_must_be_done_or_refused),
        cmocka_unit_test(a_skipped_redelivery_is_no_early_acknowledgement),
        cmocka_unit_test(a_worker_that_skips_most_of_its_work_never_holds),
        cmocka_unit_test(acknowledged_work_may_wait_in_another_queue),
        cmocka_unit_test(discarded_work_must_be_refused),
        cmocka_unit_test(a_late_batch_does_not_excuse_much_older_work),
        cmocka_unit_test(work_that_is_promised_once_must_not_be_done_twice),
        cmocka_unit_test(the_end_of_the_scenario_leaves_recent_work_in_progress),
        cmocka_unit_test(a_backlog_that_still_shrinks_is_undecided),
        cmocka_unit_test(a_publisher_whose_listed_work_is_safe_has_finished),
        cmocka_unit_test(a_publisher_that_refuses_work_must_publish_again_if_work_still_comes),
        cmocka_unit_test(lines_may_have_any_usual_form),
        cmocka_unit_test(an_invalid_line_leaves_the_run_undecided),
        cmocka_unit_test(an_id_stays_text_in_the_verdict),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
