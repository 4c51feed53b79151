/* How systemd and Kubernetes start and stop a role's processes. process_set.c implements their restart policies.
 * `role` can be NULL in all these functions. */
#ifndef CRASHQ_SUPERVISOR_SERVICE_MANAGER_H
#define CRASHQ_SUPERVISOR_SERVICE_MANAGER_H

#include <stdbool.h>
#include <stdint.h>

struct scenario_role;

/* The default time from SIGTERM to SIGKILL. */
int64_t manager_grace_ns(const struct scenario_role *role);
/* Whether death by the signal `status` - 128 is a clean exit, which prevents a restart. */
bool manager_accepts_signal(const struct scenario_role *role, uint32_t status);
/* Whether the main process is PID 1 in its container. With `signal: all`, the role has no namespaces. */
bool manager_runs_as_init(const struct scenario_role *role);
/* For such a role. Its copies share their process id, so libraries tell them apart by this name, which the caller
 * frees. NULL: it has only one copy, and keeps the name of the machine. */
char *manager_host_name(const struct scenario_role *role, uint32_t part, uint32_t pod);
/* Returns a copy, which the caller frees. A container gets HOSTNAME, and a new, empty TMPDIR at each start. */
char **manager_environment(const struct scenario_role *role, uint32_t part, uint32_t pod, char **environment);
/* Call this in the new process. systemd starts a service with SIGPIPE ignored (IgnoreSIGPIPE=). */
void manager_signals_prepare(const struct scenario_role *role);

/* containers.c. The child of a fork() between the first two functions becomes PID 1 if its role runs as such, and must
 * then call the third one. False: see errno. */
bool container_begin(const struct scenario_role *role);
void container_end(const struct scenario_role *role);
bool container_enter(const struct scenario_role *role, uint32_t part, uint32_t pod);

#endif
