/* The records of a log as bytes: sealed before they are written, and checked when they are read.
 *
 * The checksum covers everything behind it, so it does not match a record whose length reached the disk without its
 * data. The length must match the kind, so recovery never uses a damaged length. */
#ifndef CRASHQ_RECORD_H
#define CRASHQ_RECORD_H

#include "models/contract/contract.h"

#define COUNTER_BITS 48 /* of places and log positions: enough for years of simulated time */
#define COUNTER_MASK ((UINT64_C(1) << COUNTER_BITS) - 1)

/* Fills in the length and the checksum. */
void record_seal(struct record *record);
/* Reads the record at `position`. False: there is none that is whole and matches its checksum. */
bool record_read(const struct disk_view *disk, uint64_t position, struct record *ret_record);

#endif
