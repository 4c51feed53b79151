/* The items in the texts of events that concern rules and alarms: %j the priority and the deaths of a message, %x the
 * reason of a removal, %y that of a dead end, %z the kind of an alarm. */
#ifndef CRASHQ_STORY_RULE_TEXT_H
#define CRASHQ_STORY_RULE_TEXT_H

#include "analysis/result/json.h"
#include "sim/world/event.h"

#define RULE_ITEMS "hjxyz"

void rule_put_item(GString *text, const struct event *event, char item);
void rule_json_item(struct json *json, const struct event *event, char item);

#endif
