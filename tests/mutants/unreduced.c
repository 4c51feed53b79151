/* Linked into crashq with -Wl,--wrap=check_run, this turns all reductions of its checks off (tests/mutants/run). */
#include "sim/check/check.h"

void reduced_check_run(const struct world_shape *shape, const struct check_options *options,
                       struct check_result *ret_result) __asm__("__real_check_run");
void unreduced_check_run(const struct world_shape *shape, const struct check_options *options,
                         struct check_result *ret_result) __asm__("__wrap_check_run");

void unreduced_check_run(const struct world_shape *shape, const struct check_options *options,
                         struct check_result *ret_result)
{
    struct check_options full = *options;
    full.groups_off = full.forms_off = full.disks_off = full.cuts_off = full.walks_off = true;
    reduced_check_run(shape, &full, ret_result);
}
