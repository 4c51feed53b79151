/* Event queues for tests with fixed and random events. The value of an event is its number. */
#ifndef CRASHQ_TESTS_QUEUES_H
#define CRASHQ_TESTS_QUEUES_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "models/base/units.h"
#include "sim/run/event_queue/event_queue.h"

static inline event_handle push(struct event_queue *queue, int64_t time_ns, uint64_t number)
{
    return event_queue_push(queue, time_ns, &(struct due){.kind = 1, .value = number});
}

/* Removes the next event and returns its number. The test fails if the event has another time. */
static inline uint64_t popped_at(struct event_queue *queue, int64_t time_ns)
{
    int64_t at_ns;
    struct due due;
    assert_true(event_queue_pop(queue, NS_NEVER, &at_ns, &due));
    assert_int_equal(at_ns, time_ns);
    return due.value;
}

static inline int is_empty(struct event_queue *queue)
{
    int64_t at_ns;
    struct due due;
    return !event_queue_pop(queue, NS_NEVER, &at_ns, &due) && queue->live == 0;
}

#endif
