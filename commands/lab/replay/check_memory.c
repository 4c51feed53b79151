/* The default memory limit of the model checker: three quarters of the available memory. */
#include "commands/lab/replay/replay.h"
#include "models/base/host/host_system.h"

guint64 check_memory_default(void)
{
    return system_available_bytes() / 4 * 3;
}
