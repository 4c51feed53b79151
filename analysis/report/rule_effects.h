/* The effects of rules and alarms in words, for the first lines of a run and of its page. */
#ifndef CRASHQ_REPORT_RULE_EFFECTS_H
#define CRASHQ_REPORT_RULE_EFFECTS_H

struct effect {
    const char *count;         /* a measure of the run, or only of each queue if it has no dot */
    const char *one, *several; /* follow the count */
    const char *time, *lead;   /* a measure in seconds and the words before it, or NULL */
};

extern const struct effect rule_effects[]; /* ends with a NULL count */

/* Arguments: the queue, and the two times. */
#define PRIORITY_SENTENCE "In %s, messages of the highest priority waited %s on average, and those of the lowest %s."
#define NO_FALL_BACK_SENTENCE "No leader fell back to asynchronous confirms."

#endif
