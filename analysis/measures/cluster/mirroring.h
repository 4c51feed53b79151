/* Measures what a standby site lacks when it takes over.
 *
 * A message is unmirrored if its producer takes it to be safe, and the promoted site does not have the operation that
 * added it. That includes the messages which the old site confirms later, because it does not know of the promotion.
 * The RPO of a failover is the time from the oldest of them to the newest. It is at least the lag of the mirror, so
 * that a quiet moment does not flatter it. */
#ifndef CRASHQ_MEASURES_MIRRORING_H
#define CRASHQ_MEASURES_MIRRORING_H

#include "analysis/measures/recorder.h"

struct mirroring *mirroring_new(const struct scenario *scenario); /* NULL: it has no standby site */
void mirroring_free(struct mirroring *mirroring);

void mirroring_ordered(struct mirroring *mirroring, bool forced); /* a promotion */
void mirroring_placed(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
void mirroring_appended(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
void mirroring_confirmed(struct recorder *recorder, const struct producer_record *producer, uint64_t sequence);

double measured_unmirrored(const struct measured_run *run);
double measured_rpo(const struct measured_run *run);
double measured_promotions(const struct measured_run *run);
double measured_takeover(const struct measured_run *run);

#endif
