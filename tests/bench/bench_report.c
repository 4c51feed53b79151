/* The size of the report of a run with 10 million messages, 20,000 windows and a failover every 20 s, and the time to
 * write it. It runs the crashq of its own build. */
#include <stdio.h>
#include <sys/resource.h>

#include <glib.h>

#include "analysis/result/result.h"
#include "models/base/check.h"

static const char scenario[] = "duration: 2000s\n"
                               "measures: {window: 100ms, deadline: 50ms}\n"
                               "cluster: {nodes: 3}\n"
                               "queues: {orders: {replication: passive, confirm-after: primary, ship: {every: 10ms}}}\n"
                               "producers: {web: {queue: orders, rate: 5010/s}}\n"
                               "consumers: {worker: {queue: orders, prefetch: 10, service: 100us}}\n"
                               "faults:\n"
                               "  - {every: 20s, kill: leader of orders, restart: 1s}\n"
                               "  - {at: 19s, stall: consumer worker, for: 2s}\n";

static double children_seconds(void)
{
    struct rusage usage;
    CHECK(getrusage(RUSAGE_CHILDREN, &usage) == 0);
    return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           1e-6 * (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

/* Returns its processor time. The caller frees its output. */
static double command_run(const char *directory, char **words, char **ret_output)
{
    double before = children_seconds();
    int status = 0;
    CHECK(g_spawn_sync(directory, words, NULL, G_SPAWN_SEARCH_PATH, NULL, NULL, ret_output, NULL, &status, NULL));
    CHECK(status == 0);
    return children_seconds() - before;
}

int main(void)
{
    g_autofree char *self = g_file_read_link("/proc/self/exe", NULL), *directory = g_dir_make_tmp(NULL, NULL);
    CHECK(self != NULL && directory != NULL);
    const char *named = g_getenv("CRASHQ"); /* the absolute path of another program than that of this build */
    g_autofree char *crashq = g_canonicalize_filename(named != NULL ? named : "../../../crashq", self);
    g_autofree char *file = g_build_filename(directory, "long.yaml", NULL), *json = NULL, *page = NULL, *problem = NULL;
    CHECK(g_file_set_contents(file, scenario, -1, NULL));
    double run_s = command_run(directory, (char *[]){crashq, "run", file, "--json", "--quiet", NULL}, &json);
    double report_s = command_run(directory, (char *[]){crashq, "report", "out/latest", "--as", "html", NULL}, &page);
    command_run(NULL, (char *[]){"rm", "-r", directory, NULL}, NULL);
    g_autoptr(json_object) tree = stored_json_parse(json, &problem);
    CHECK(strstr(page, "<figure") != NULL);
    CHECK(strstr(page, "Trace of message") != NULL);
    printf("report of %.1f million messages: %.2f MB (target: below 5 MB), in %.1f times the %.0f s of the run\n",
           field_number(tree, "messages.attempted") / 1e6, (double)strlen(page) / 1e6, report_s / run_s, run_s);
    return 0;
}
