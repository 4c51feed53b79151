/* The headers of messages, and the arguments with which a binding of a headers exchange asks for them. */
#ifndef CRASHQ_SCENARIO_HEADERS_H
#define CRASHQ_SCENARIO_HEADERS_H

#include "sim/scenario/loading.h"

/* `node` can be NULL. Only a binding has `x-match`, and names without a value. */
void headers_read(struct loading *loading, const struct tree_node *node, bool of_binding, struct scenario_headers *ret);
void headers_clear(struct scenario_headers *headers);
bool headers_satisfy(const struct scenario_headers *of_message, const struct scenario_headers *of_binding);

#endif
