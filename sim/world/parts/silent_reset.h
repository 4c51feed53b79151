/* `disconnect: program` with `seen-by: broker-only`. The broker's end is reset, and all later packets of the connection
 * vanish, as if a firewall had dropped it. New connections work. */
#ifndef CRASHQ_WORLD_SILENT_RESET_H
#define CRASHQ_WORLD_SILENT_RESET_H

#include "sim/scenario/scenario.h"

#define SEEN_BY_BROKER_ONLY (SEEN_BY_BROKER + 1) /* continues enum scenario_seen_by */

/* A program may take this long to notice. That allows for slow pings, but not for Linux's 15-minute TCP timeout. */
#define SILENCE_ALLOWED_NS INT64_C(600000000000)

#endif
