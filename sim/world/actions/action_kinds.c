/* The table of the kinds of actions (action_kinds.h). A part offers its actions in the order of these rows, and a
 * check visits its states in that order. */
#include "sim/world/actions/action_kinds.h"

/* clang-format off */
/*      kind         word           names     values  steps     needs  input                   budget       order */
#define ACTION_ROWS(ROW)                                                                                              \
    ROW(BOOT,        "boot",        ACTOR,    NONE,  ACTOR,    NONE, ACTOR_START,            NOTHING,     OWN_WORK)   \
    ROW(RESTART,     "restart",     ACTOR,    NONE,  ACTOR,    NONE, ACTOR_START,            RESTARTS,    ANY_TIME)   \
    ROW(SERVE,       "serve",       ACTOR,    NONE,  ACTOR,    NONE, ACTOR_START,            NOTHING,     OWN_WORK)   \
    ROW(CONTINUE,    "continue",    ACTOR,    NONE,  ACTOR,    NONE, ACTOR_CONTINUE,         NOTHING,     OWN_WORK)   \
    ROW(SYNCED,      "fsync",       DISK,     NONE,  ACTOR,    NONE, DISK_COMPLETE,          NOTHING,     DISK)       \
    ROW(CRASH,       "crash",       ACTOR,    CRASH, NONE,     UP,   ACTOR_CRASH,            KILLS,       FAULT)      \
    ROW(DISK_ERROR,  "disk-error",  DISK,     IMAGE, NONE,     UP,   ACTOR_DISK_ERROR,       DISK_ERRORS, FAULT)      \
    ROW(CORRUPT,     "corrupt",     DISK,     DAMAGE, NONE,    OFF,  ACTOR_CORRUPT,          CORRUPTIONS, ANY_TIME)   \
    ROW(HAND_OVER,   "hand-over",   ACTOR,    NONE,  ACTOR,    UP,   ACTOR_HAND_OVER,        STOPS,       FAULT)      \
    ROW(PROMOTE,     "promote",     ACTOR,    SITE,  ACTOR,    UP,   ACTOR_PROMOTE,          PROMOTIONS,  FAULT)      \
    ROW(TIMER,       "timer",       ACTOR,    TIMER, ACTOR,    NONE, ACTOR_TIMER,            TIMEOUTS,    TIMER)      \
    ROW(ACCEPT,      "accept",      OPENING,  NONE,  ACCEPTOR, UP,   CONNECTION_ACCEPT,      NOTHING,     MESSAGE)    \
    ROW(REFUSE,      "refuse",      OPENING,  NONE,  OPENER,   DOWN, CONNECTION_REFUSE,      NOTHING,     MESSAGE)    \
    ROW(ESTABLISHED, "established", OPENING,  NONE,  OPENER,   NONE, CONNECTION_ESTABLISHED, NOTHING,     MESSAGE)    \
    ROW(DELIVER,     "deliver",     TO_END,   NONE,  END,      NONE, CONNECTION_POP,         NOTHING,     MESSAGE)    \
    ROW(NOTICE,      "notice",      TO_END,   NONE,  END,      NONE, CONNECTION_NOTICE,      NOTHING,     MESSAGE)    \
    ROW(WRITABLE,    "writable",    FROM_END, NONE,  END,      NONE, CONNECTION_WRITABLE,    NOTHING,     MESSAGE)    \
    ROW(GIVE_UP,     "give-up",     FROM_END, NONE,  END,      NONE, CONNECTION_GIVE_UP,     SUSPICIONS,  FAULT)      \
    ROW(HANG_UP,     "hang-up",     FROM_END, NONE,  END,      NONE, SUSPICION_HANG_UP,      SUSPICIONS,  FAULT)      \
    ROW(SUSPECT,     "suspect",     FROM_END, NONE,  END,      NONE, SUSPICION_BEGIN,        SUSPICIONS,  FAULT)      \
    ROW(TRUST,       "trust",       FROM_END, NONE,  END,      NONE, SUSPICION_END,          NOTHING,     ANY_TIME)   \
    ROW(BEAT,        "beat",        FROM_END, NONE,  NONE,     NONE, CONNECTION_BEAT,        TICKS,       NEVER)      \
    ROW(HEARTBEAT,   "heartbeat",   TO_END,   NONE,  NONE,     NONE, CONNECTION_HEARTBEAT,   NOTHING,     NEVER)      \
    ROW(LOOK,        "look",        FROM_END, NONE,  END,      NONE, CONNECTION_LOOK,        TICKS,       NEVER)      \
    ROW(GUEST,       "guest",       ACTOR,    NONE,  ACTOR,    NONE, NONE,                   NOTHING,     NEVER)      \
    ROW(ALARM,       "alarm",       ACTOR,    NONE,  ACTOR,    UP,   ACTOR_ALARM,            NOTHING,     FAULT)      \
    ROW(SESSIONS,    "sessions",    ACTOR,    NONE,  ACTOR,    UP,   ACTOR_SESSIONS,         NOTHING,     NEVER)      \
    ROW(BLOCK,       "block",       FROM_END, NONE,  END,      NONE, CONNECTION_BLOCK,       NOTHING,     NEVER)      \
    ROW(STALL,       "stall",       TO_END,   NONE,  END,      NONE, CONNECTION_BLOCK,       STALLS,      ANY_TIME)   \
    ROW(RESUME,      "resume",      TO_END,   NONE,  END,      NONE, CONNECTION_WRITABLE,    NOTHING,     ANY_TIME)   \
    ROW(REPEAT,      "repeat",      COUNT,    NONE,  NONE,     NONE, MONITOR_OBSERVE,        NOTHING,     NEVER)      \
    ROW(DROP,        "drop",        BOTH,     KEEP,  NONE,     NONE, CONNECTION_BREAK,       NOTHING,     NEVER)      \
    ROW(BREAK,       "break",       BOTH,     KEEP,  NONE,     NONE, CONNECTION_BREAK,       DISCONNECTS, FAULT)
/* clang-format on */

#define ROW_CONTENT(kind, word, names, values, steps, needs, input, budget, order)                                     \
    [ACTION_##kind] = {word,          NAMES_##names, VALUES_##values, STEPS_##steps,                                   \
                       NEEDS_##needs, PART_##input,  BUDGET_##budget, ORDER_##order},
const struct action_row action_rows[ACTION_KINDS] = {ACTION_ROWS(ROW_CONTENT)};

#define ROW_KIND(kind, ...) ACTION_##kind,
const uint8_t action_listing[] = {ACTION_ROWS(ROW_KIND)};
static_assert(sizeof action_listing == ACTION_KINDS - 1, "each kind of action has a row");
