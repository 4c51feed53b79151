/* Imitates the defaults of systemd and Kubernetes (service_manager.h). */
#include "real/supervisor/sandbox/service_manager.h"

#include <errno.h>
#include <glib.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#include "models/base/units.h"
#include "sim/scenario/scenario.h"

static enum role_manager manager_of(const struct scenario_role *role)
{
    return role != NULL ? role->manager : MANAGER_NONE;
}

int64_t manager_grace_ns(const struct scenario_role *role)
{
    static const int64_t graces_s[] = {[MANAGER_NONE] = 10, [MANAGER_KUBERNETES] = 30, [MANAGER_SYSTEMD] = 90};
    return graces_s[manager_of(role)] * NS_PER_S;
}

bool manager_accepts_signal(const struct scenario_role *role, uint32_t status)
{
    uint32_t number = status - 128;
    return manager_of(role) == MANAGER_SYSTEMD && role->restart == RESTART_ON_FAILURE &&
           (number == SIGHUP || number == SIGINT || number == SIGTERM || number == SIGPIPE);
}

bool manager_runs_as_init(const struct scenario_role *role)
{
    return manager_of(role) == MANAGER_KUBERNETES && role->signals_main;
}

char *manager_host_name(const struct scenario_role *role, uint32_t part, uint32_t pod)
{
    if (role->name_per_pod)
        return g_strdup_printf("%.40s-%u-%u", role->name, part, pod + 1);
    return role->copies > 1 ? g_strdup_printf("%.40s-%u", role->name, part) : NULL;
}

char **manager_environment(const struct scenario_role *role, uint32_t part, uint32_t pod, char **environment)
{
    char **copy = g_strdupv(environment);
    if (manager_of(role) != MANAGER_KUBERNETES)
        return copy;
    struct utsname machine;
    uname(&machine);
    g_autofree char *name = manager_runs_as_init(role) ? manager_host_name(role, part, pod) : NULL;
    copy = g_environ_setenv(copy, "HOSTNAME", name != NULL ? name : machine.nodename, TRUE);
    for (unsigned number = 1;; number++) {
        g_autofree char *path = g_strdup_printf("%s/container-%u", g_environ_getenv(environment, "TMPDIR"), number);
        if (mkdir(path, 0) != 0 && errno == EEXIST)
            continue;
        chmod(path, S_ISVTX | ACCESSPERMS);
        return g_environ_setenv(copy, "TMPDIR", path, TRUE);
    }
}

void manager_signals_prepare(const struct scenario_role *role)
{
    if (manager_of(role) == MANAGER_SYSTEMD)
        signal(SIGPIPE, SIG_IGN);
}
