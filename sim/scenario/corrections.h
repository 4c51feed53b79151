/* Lists the corrections that changed the events of a seed. A stored result replays without the corrections that came
 * after its release, and `simulator-revision` does the same for a scenario file. Test for one with scenario_has().
 * docs/development/contributing.md says when a change needs an entry. */
#ifndef CRASHQ_SCENARIO_CORRECTIONS_H
#define CRASHQ_SCENARIO_CORRECTIONS_H

/* Each revision is named after the first release that has it. simulator_revision_of() must know all of them. */
enum { REVISION_0_1 = 1, REVISION_0_8, REVISION_0_9, REVISION_NEWEST = REVISION_0_9 };

/* The value of a correction is its revision. */
enum correction {
    WINDOWS_COUNT_BYTES = REVISION_0_8,         /* a connection carries 4 MiB, instead of 256 frames */
    UNSENT_FRAMES_ARE_DISCARDED = REVISION_0_8, /* a broken connection's unsent frames no longer occupy the link */
    FETCHES_COUNT_BYTES = REVISION_0_8,         /* a fetch returns 1 MiB, instead of 1,024 records */
    OPERATION_LOGS_GROW = REVISION_0_8,         /* a leader keeps more than 4,096 operations for its followers */
    FORWARDING_IS_UNLIMITED = REVISION_0_8,     /* a follower forwards more than 32 unconfirmed messages */
    RAFT_WINDOW_IS_UNLIMITED = REVISION_0_8,    /* only the connection limits the entries in flight */
    TRIMS_DO_NOT_SYNC = REVISION_0_8,           /* trimming the log does not protect it from a power failure */
    CALM_LINKS_SKIP_HEARTBEATS = REVISION_0_8,  /* see `calm_links` in struct simulator */
    DRAIN_ALLOWS_FOR_AUTOSCALER = REVISION_0_8, /* a run is not quiet while messages wait for a first worker */
    ACTIVE_QUEUE_DROPS_REJECTED = REVISION_0_8, /* its only consumer skips the other copies of a rejected message */
    PRODUCER_DEADLINE_IS_EXACT = REVISION_0_8,  /* a producer gives up at its deadline, not up to twice as late */
    PRODUCERS_AWAIT_REDIRECTS = REVISION_0_8,   /* without confirms, they publish only to a node that accepts them */
    RATE_FILES_STATE_UNITS = REVISION_0_8,      /* an unclear unit is an error */
    ZONE_LISTS_KEEP_ORDER = REVISION_0_8,       /* a client's list of zones is not sorted, and can have repeats */
    KEPT_MESSAGES_RAISE_NUMBERS = REVISION_0_9, /* see producers_kept() */
    ELECTIONS_SKIP_RESTARTED = REVISION_0_9,    /* see crashes_note() */
};

/* The revision of a release such as "0.7.0". NULL stands for the first release. */
unsigned simulator_revision_of(const char *version);

#endif
