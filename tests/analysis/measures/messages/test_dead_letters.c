/* Short histories of one confirmed message in the queues a and b. Both pass dead letters on; c and d do not. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "analysis/measures/measures.h"
#include "models/base/units.h"

enum { A, B, C, D, END_MS = 100000 };

static struct scenario_queue queues[] = {{.name = (char[]){"a"}, .rules.dead_letters = DEAD_LETTERS_AT_MOST_ONCE},
                                         {.name = (char[]){"b"}, .rules.dead_letters = DEAD_LETTERS_AT_LEAST_ONCE},
                                         {.name = (char[]){"c"}, .fall_back_ns = 1},
                                         {.name = (char[]){"d"}, .fall_back_ns = 1}};
static struct scenario_producer producer = {
    .name = (char[]){"web"}, .count = 1, .confirms = true, .further = (uint32_t[]){B}, .further_count = 1};
static const struct scenario scenario = {.duration_ns = 10 * NS_PER_S,
                                         .window_ns = NS_PER_S,
                                         .deadline_ns = NS_PER_S,
                                         .queues = queues,
                                         .queue_count = 4,
                                         .producers = &producer,
                                         .producer_count = 1};

struct tale {
    struct recorder *recorder;
    struct measures *measures;
    int64_t now_ms;
};

/* The copy in a queue, after so many deaths. */
static struct message copy(uint16_t queue, uint16_t deaths, uint16_t origin)
{
    return (struct message){.producer = 1,
                            .sequence = 1,
                            .route = queue,
                            .flags = deaths > 0 ? MESSAGE_DEAD_LETTER : 0,
                            .deaths = deaths,
                            .trail = deaths > 0 ? (uint16_t)(TRAIL_FROM_QUEUE + origin) : 0};
}

/* Each observation takes a millisecond. `detail` is its reason, tag and value. */
static void see(struct tale *tale, uint8_t kind, struct message message, uint8_t detail)
{
    struct observation seen = {
        .kind = kind, .reason = detail, .tag = detail, .value = detail, .queue = message.route, .message = message};
    recorder_sink(tale->recorder, &(struct history_event){.time_ns = ++tale->now_ms * NS_PER_MS, .observation = &seen});
}

static void expire(struct tale *tale, struct message message)
{
    see(tale, OBSERVE_DROPPED, message, REMOVAL_EXPIRED);
    if (queues[message.route].rules.dead_letters)
        see(tale, OBSERVE_DEAD_LETTERED, message, 0);
}

static void pass_through(struct tale *tale, struct message message)
{
    static const uint8_t kinds[] = {OBSERVE_APPENDED, OBSERVE_DELIVERED, OBSERVE_COMPLETED, OBSERVE_SETTLED};
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++)
        see(tale, kinds[i], message, 0);
}

/* `wanted` is such as "lost=0 kept=1". */
static void ends_with(struct tale *tale, const char *group, const char *wanted)
{
    if (tale->measures == NULL) {
        recorder_sink(tale->recorder, &(struct history_event){
                                          .time_ns = END_MS * NS_PER_MS, .kind = HISTORY_PHASE, .value = PHASE_END});
        tale->measures = recorder_measures(tale->recorder, &(struct history_totals){0});
    }
    g_auto(GStrv) words = g_strsplit_set(wanted, " =", -1);
    g_autoptr(GString) got = g_string_new(NULL);
    for (char **word = words; *word != NULL; word += 2) {
        g_autofree char *path = g_strjoin(".", group, *word, NULL);
        g_string_append_printf(got, " %s=%g", *word, measures_get(tale->measures, path).value);
    }
    assert_string_equal(got->str + 1, wanted);
}

static int begin(void **state)
{
    struct tale *tale = *state = g_new0(struct tale, 1);
    tale->recorder = recorder_new(&scenario, 1, 1);
    see(tale, OBSERVE_ATTEMPTED, copy(A, 0, A), 0);
    see(tale, OBSERVE_APPENDED, copy(A, 0, A), 0);
    see(tale, OBSERVE_APPENDED, copy(B, 0, B), 0);
    see(tale, OBSERVE_ANSWERED, copy(A, 0, A), 0);
    return 0;
}

static int finish(void **state)
{
    struct tale *tale = *state;
    measures_free(tale->measures);
    recorder_free(tale->recorder);
    g_free(tale);
    return 0;
}

static void a_purged_message_is_not_lost_and_counts_once(void **state)
{
    see(*state, OBSERVE_DROPPED, copy(A, 0, A), REMOVAL_PURGED);
    see(*state, OBSERVE_RECOVERED, copy(A, 0, A), 0);
    see(*state, OBSERVE_DROPPED, copy(A, 0, A), REMOVAL_PURGED);
    ends_with(*state, "messages", "lost=0 kept=1 expired=1 removed.purged=1 dead_lettered=0");
}

static void a_dead_letter_counts_for_the_queue_that_it_came_from(void **state)
{
    expire(*state, copy(A, 0, A));
    expire(*state, copy(B, 0, B));
    pass_through(*state, copy(C, 1, B));
    ends_with(*state, "queues.a.messages", "delivered=0 lost=1 dead_letters_lost=1");
    ends_with(*state, "queues.b.messages", "delivered=1 consumed=1 lost=0 dead_lettered=1");
    ends_with(*state, "queues.c.messages", "delivered=0 unexpected=0 dead_letters_received=1");
    assert_int_equal(((struct tale *)*state)->measures->lost_from[A], 0); /* a has kept its promise */
}

static void only_a_second_time_in_one_queue_is_a_duplicate(void **state)
{
    expire(*state, copy(A, 0, A));
    expire(*state, copy(B, 0, B));
    pass_through(*state, copy(C, 1, A));
    pass_through(*state, copy(C, 1, B));
    pass_through(*state, copy(D, 1, A));
    pass_through(*state, copy(D, 1, A));
    ends_with(*state, "messages", "consumed=2 duplicated=1");
}

static void a_crash_can_swallow_a_dead_letter_in_its_next_queue(void **state)
{
    expire(*state, copy(A, 0, A));
    see(*state, OBSERVE_APPENDED, copy(C, 1, A), 0);
    see(*state, OBSERVE_CRASHED, (struct message){0}, 0);
    ends_with(*state, "queues.a.messages", "lost=1 expired=0 dead_letters_lost=1");
}

static void a_dead_letter_can_expire_in_its_next_queue_or_in_a_cycle(void **state)
{
    expire(*state, copy(A, 0, A));
    see(*state, OBSERVE_APPENDED, copy(C, 1, A), 0);
    expire(*state, copy(C, 1, A));
    expire(*state, copy(B, 0, B));
    see(*state, OBSERVE_DEAD_END, copy(B, 0, B), DEAD_END_CYCLE);
    ends_with(*state, "messages", "lost=0 expired=2 removed.ttl=3 removed.cycle=1 dead_letters_lost=0");
}

static void a_dead_letter_without_its_confirm_is_kept(void **state)
{
    see(*state, OBSERVE_DIED, copy(B, 0, B), REMOVAL_EXPIRED);
    see(*state, OBSERVE_DEAD_LETTERED, copy(B, 0, B), 0);
    see(*state, OBSERVE_DEAD_END, copy(B, 0, B), DEAD_END_UNAVAILABLE);
    ends_with(*state, "queues.b.messages", "lost=0 kept=1 dead_letters_kept=1");
}

static void a_dead_letter_under_way_at_the_end_is_kept_unless_it_was_refused(void **state)
{
    ((struct tale *)*state)->now_ms = END_MS - 10;
    expire(*state, copy(A, 0, A));
    expire(*state, copy(B, 0, B));
    see(*state, OBSERVE_REFUSED, copy(C, 1, B), 0);
    ends_with(*state, "queues", "a.messages.kept=1 b.messages.lost=1 c.messages.overflowed=1");
}

static void retries_go_on_when_the_number_of_deaths_wraps(void **state)
{
    expire(*state, copy(A, 0, A));
    for (uint32_t round = 0; round < 70000; round++) {
        struct message letter = copy(A, (uint16_t)(1 + round % UINT16_MAX), A);
        see(*state, OBSERVE_APPENDED, letter, 0);
        see(*state, OBSERVE_DROPPED, letter, REMOVAL_REJECTED);
        ((struct tale *)*state)->now_ms--;
    }
    ends_with(*state, "messages", "dead_lettered=1 dead_letters_received=70000 removed.rejected=70000");
}

static void times_that_overlap_count_once_and_end_with_a_crash(void **state)
{
    see(*state, OBSERVE_ALARM, (struct message){0}, ALARM_MEMORY);
    see(*state, OBSERVE_ALARM, (struct message){0}, ALARM_MEMORY | ALARM_DISK);
    see(*state, OBSERVE_AT_RISK, (struct message){.route = C}, 1);
    see(*state, OBSERVE_AT_RISK, (struct message){.route = D}, 1);
    see(*state, OBSERVE_AT_RISK, (struct message){.route = D}, 2);
    see(*state, OBSERVE_CRASHED, (struct message){0}, 0);
    ends_with(*state, "alarms", "memory=1 disk=1 blocked=0.005");
    ends_with(*state, "availability.fall_back", "count=2 at_risk=0.003");
    ends_with(*state, "queues.d.availability.fall_back", "count=1 at_risk=0.002");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_purged_message_is_not_lost_and_counts_once, begin, finish),
        cmocka_unit_test_setup_teardown(a_dead_letter_counts_for_the_queue_that_it_came_from, begin, finish),
        cmocka_unit_test_setup_teardown(only_a_second_time_in_one_queue_is_a_duplicate, begin, finish),
        cmocka_unit_test_setup_teardown(a_crash_can_swallow_a_dead_letter_in_its_next_queue, begin, finish),
        cmocka_unit_test_setup_teardown(a_dead_letter_can_expire_in_its_next_queue_or_in_a_cycle, begin, finish),
        cmocka_unit_test_setup_teardown(a_dead_letter_without_its_confirm_is_kept, begin, finish),
        cmocka_unit_test_setup_teardown(a_dead_letter_under_way_at_the_end_is_kept_unless_it_was_refused, begin,
                                        finish),
        cmocka_unit_test_setup_teardown(retries_go_on_when_the_number_of_deaths_wraps, begin, finish),
        cmocka_unit_test_setup_teardown(times_that_overlap_count_once_and_end_with_a_crash, begin, finish),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
