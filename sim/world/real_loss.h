/* Flags of EVENT_LOST that tell how a real broker has lost a message. They continue the flags of event.h. */
#ifndef CRASHQ_WORLD_REAL_LOSS_H
#define CRASHQ_WORLD_REAL_LOSS_H

#include <stdint.h>

#define LOST_NOT_OFFERED (UINT64_C(1) << 39) /* the final reading of the queue lacked the message */
#define LOST_WITH_QUEUE (UINT64_C(1) << 40)  /* the queue no longer existed */
#define LOST_DAMAGED (UINT64_C(1) << 41)     /* the final reading had it only with other bytes */
#define LOST_SENT_AWAY (UINT64_C(1) << 43)   /* in the simulator: see OBSERVE_SENT_AWAY */

#endif
