/* The story of a run, in a few lines: its faults, the program as the broker saw it, and the program's own output.
 *
 * Messages are only counted, and stack frames and debug lines are left out. A line that repeats an earlier one, apart
 * from its numbers, is counted there until the next fault. The member `story` of the JSON is a list of {time, source,
 * text}; the sources are fault, broker, output and end. */
#ifndef CRASHQ_TRIAL_RUN_STORY_H
#define CRASHQ_TRIAL_RUN_STORY_H

#include "analysis/result/json.h"
#include "commands/programs/serve/door.h"

struct run_story;

/* `output` is the descriptor of the file to which the program writes. The story frees the space that it has read. */
struct run_story *run_story_new(int output);
void run_story_free(struct run_story *story);

void run_story_recorded(struct run_story *story, const struct stage *stage, const struct history_event *event);
void run_story_noted(struct run_story *story, int64_t time_ns, const char *text, bool of_fault);
/* Reads the new output, which gets this time. */
void run_story_listen(struct run_story *story, int64_t now_ns);
/* Takes bytes in place of the file. */
void run_story_hear(struct run_story *story, int64_t now_ns, const char *bytes, size_t count);

/* Ends the story, and writes it. */
void run_story_json(struct json *json, struct run_story *story, const struct guest_end *end);
/* The last lines of the output up to then, each with its time. */
const char *run_story_output(const struct run_story *story);

#endif
