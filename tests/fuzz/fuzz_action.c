/* Names of actions in reproducers. A valid name is written in a form that is parsed as the same action; an invalid one
 * returns the position of the error. The world has three nodes with a replicated queue, and a client of each kind. */
#include <string.h>

#include "models/base/check.h"
#include "sim/world/action.h"
#include "sim/world/shape/shape.h"
#include "tests/support/small_scenario.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct world_shape *fuzz_shape(void)
{
    static struct small_scenario small;
    static struct world_shape *shape;
    if (shape == NULL) {
        small_scenario_init(&small);
        small_scenario_cluster(&small, 3);
        shape = shape_new(&small.scenario, SHAPE_RUN);
    }
    return shape;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct world_shape *shape = fuzz_shape();
    char text[ACTION_TEXT_MAX];
    if (size >= sizeof text)
        return 0;
    memcpy(text, data, size);
    text[size] = '\0';
    struct action action, again;
    size_t at = 0;
    if (!action_parse(shape, text, &action, &at)) {
        CHECK(at <= strlen(text));
        return 0;
    }
    action_text(shape, &action, text);
    CHECK(action_parse(shape, text, &again, &at) && memcmp(&action, &again, sizeof action) == 0);
    return 0;
}
