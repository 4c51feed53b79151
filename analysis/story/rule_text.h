/* Expands placeholders (items) in the text templates of trace events: %h why a consumer group lost a member, %j the
 * priority and dead-letter count of a message, %x why it was removed, %y why a dead letter reached no queue, %z the
 * kind of an alarm. */
#ifndef CRASHQ_STORY_RULE_TEXT_H
#define CRASHQ_STORY_RULE_TEXT_H

#include "analysis/result/json.h"
#include "sim/world/event.h"

#define RULE_ITEMS "hjxyz"

void rule_put_item(GString *text, const struct event *event, char item);
void rule_json_item(struct json *json, const struct event *event, char item);

#endif
