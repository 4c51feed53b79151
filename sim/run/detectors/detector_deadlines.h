/* Cross-checks the failure detectors. The simulator keeps its own record (account) of the heartbeats that a detector
 * has received, and computes when the detector must suspect its peer (docs/reference/detectors.md). The oracle compares
 * both times (models/oracle/liveness/detection.c). Private to this folder.
 *
 * The detectors keep running sums and sorted lists. The account shares no code and no state with them: it only stores
 * the samples, and each computation reads all of them. So it is due only after a part of the window has changed, and
 * after each gap in the heartbeats. */
#ifndef CRASHQ_DETECTOR_DEADLINES_H
#define CRASHQ_DETECTOR_DEADLINES_H

#include "models/detector/detector.h"

struct account {
    int64_t heard_ns;     /* the latest heartbeat; before the first one: when that is expected at the earliest */
    uint64_t sequence;    /* of the latest heartbeat; 0: there was none */
    uint64_t heartbeats;  /* since the opening */
    uint64_t due;         /* the number of heartbeats from which the next comparison is due */
    uint64_t samples;     /* since the opening */
    uint64_t mistakes;    /* LEARNED: heartbeats that came after a suspicion, and within the largest margin */
    uint64_t relaxations; /* LEARNED: heartbeats that came while the margin was above the smallest one */
    int64_t ring_ns[];    /* the last `window` samples */
};

uint64_t account_bytes(const struct detector_config *config); /* 0: the detector counts bytes */
void account_open(struct account *account, const struct detector_config *config, int64_t now_ns);
/* `deadline_ns`: the time from which the detector would have suspected the peer without this heartbeat. */
void account_add(struct account *account, const struct detector_config *config, uint64_t sequence, int64_t now_ns,
                 int64_t deadline_ns);

static inline bool account_is_due(const struct account *account)
{
    return account->heartbeats >= account->due;
}

/* The time from which the detector must suspect the peer. Afterwards, the account is not due. */
int64_t account_deadline_ns(struct account *account, const struct detector_config *config);

/* The times between two heartbeats of an idle end, and between two checks (0: it checks at its deadline). */
int64_t account_send_ns(const struct detector_config *config);
int64_t account_check_ns(const struct detector_config *config);

#endif
