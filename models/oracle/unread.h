/* The progress of consumer groups, for a search that ends its runs early. */
#ifndef CRASHQ_ORACLE_UNREAD_H
#define CRASHQ_ORACLE_UNREAD_H

#include "models/oracle/oracle.h"

/* Whether the partition has records that this group has not processed. */
bool oracle_has_unread(const struct oracle *oracle, uint16_t queue, uint32_t group);

#endif
