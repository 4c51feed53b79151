/* Repeats a stored run, and scrapes its nodes on the way. */
#ifndef CRASHQ_MONITOR_SCRAPED_H
#define CRASHQ_MONITOR_SCRAPED_H

#include "commands/brokers/monitor/door.h"
#include "commands/cli/door.h"

struct scraped_fault {
    char *name;
    int64_t began_ns;
};

struct scraped {
    struct series series;
    GArray *faults; /* struct scraped_fault, in their order */
};

/* `every_ns` is --every. If it is 0, a short run is scraped each `usual_ns`. `labels` are those of --label. It needs
 * scraped_end() in any case. Unless it returns EXIT_HELD, an error was printed. */
int scraped_begin(struct scraped *scraped, const char *result, int64_t every_ns, int64_t usual_ns,
                  const char *const *labels);
void scraped_end(struct scraped *scraped);

#endif
