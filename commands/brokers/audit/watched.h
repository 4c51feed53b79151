/* A case of an audit, as a Prometheus would have scraped it. */
#ifndef CRASHQ_AUDIT_WATCHED_H
#define CRASHQ_AUDIT_WATCHED_H

#include "commands/brokers/audit/trial.h"
#include "commands/brokers/import/door.h"
#include "commands/brokers/monitor/door.h"

enum { TIMINGS = 3 };

struct watching {
    int64_t every_ns;
    const char *const *labels;
    int64_t lead_ns, tail_ns;        /* of load before and after that of the case; whole seconds */
    const struct imported *imported; /* has the real names of the queues; or NULL */
};

struct watched {
    struct series series[TIMINGS];
    guint before[TIMINGS];      /* the last scrape before the failure */
    int64_t strike_ns[TIMINGS]; /* the begin of the failure, in the time of the series */
    char *problem;              /* why the series are unusable; NULL: they are not */
};

#define EACH_QUEUE UINT32_MAX
#define NO_QUEUE (UINT32_MAX - 1)

/* The first timing has a scrape just before the failure, and so the fewest during it. Nothing fails with NO_QUEUE, and
 * with the number of a queue only its own consumers do. Any thread may call it. */
struct watched watched_run(const struct audit_case *one, const struct watching *watching, uint32_t queue);
void watched_clear(struct watched *watched);

struct queue_labels {
    const char *host, *name;
};
/* The labels of a queue with this name in the scenario. They belong to the arguments. */
struct queue_labels watched_queue(const struct imported *imported, const char *queue);

#endif
