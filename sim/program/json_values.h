/* stored_json_parse() for callers that need no reason for a failure. */
#ifndef CRASHQ_JSON_VALUES_H
#define CRASHQ_JSON_VALUES_H

#include "sim/program/stored_json.h"

static inline GHashTable *json_values(const char *text)
{
    g_autofree char *problem = NULL;
    return stored_json_parse(text, &problem);
}

#endif
