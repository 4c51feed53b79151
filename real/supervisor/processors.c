/* Shows a traced program two processors and repeatable figures for memory and load, so that its runs repeat. It
 * emulates the system calls for CPU affinity, and replaces files of /proc and /sys.
 *
 * The program really shares one core with crashq (supervisor.c). Runtimes start a thread or a process for each
 * processor, so their number must not depend on the machine. */
#include <errno.h>
#include <string.h>
#include <sys/mount.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"
#include "real/supervisor/sandbox/mounts.h"

#define PROCESSORS_MASK UINT64_C(3)
#define PROCESSORS_RANGE "0-1\n"
#define NO_TICKS " 0 0 0 0 0 0 0 0 0 0\n"
#define FREQUENCY "cpu MHz\t\t: 1000.000\n" /* that of the virtual cycle counter */
#define RESIDENT_PAGES "16384"
#define DRAFT MOUNTS_MEMORY "/processors"

enum step call_getaffinity(struct tree *tree, struct thread *thread)
{
    (void)tree;
    const uint64_t *argument = thread->call.argument, mask = PROCESSORS_MASK;
    if ((uint32_t)argument[1] < sizeof mask || argument[1] % sizeof mask != 0)
        return call_answer(thread, -EINVAL, STEP_FREE);
    bool written = memory_write(thread->id, argument[2], &mask, sizeof mask);
    return call_answer(thread, written ? (long)sizeof mask : -EFAULT, STEP_FREE);
}

enum step call_setaffinity(struct tree *tree, struct thread *thread)
{
    (void)tree;
    return call_answer(thread, 0, STEP_FREE);
}

enum step call_getcpu(struct tree *tree, struct thread *thread)
{
    (void)tree;
    const uint64_t *argument = thread->call.argument;
    const uint32_t first = 0;
    bool written = (argument[0] == 0 || memory_write(thread->id, argument[0], &first, sizeof first)) &&
                   (argument[1] == 0 || memory_write(thread->id, argument[1], &first, sizeof first));
    return call_answer(thread, written ? 0 : -EFAULT, STEP_FREE);
}

void file_cover(const char *path, const char *text)
{
    if (g_file_set_contents_full(DRAFT, text, -1, G_FILE_SET_CONTENTS_NONE, 0444, NULL))
        mount(DRAFT, path, NULL, MS_BIND, NULL);
    unlink(DRAFT);
}

static char *file_edit(const char *path, const char *pattern, const char *replacement)
{
    g_autofree char *text = NULL;
    g_autoptr(GRegex) regex = g_regex_new(pattern, G_REGEX_MULTILINE | G_REGEX_RAW, 0, NULL);
    return g_regex_replace(regex, g_file_get_contents(path, &text, NULL, NULL) ? text : "", -1, 0, replacement, 0,
                           NULL);
}

/* The frequency varies. Valkey, for one, reads the cycle counter if that is constant, and each reading is a stop. */
static void model_show(void)
{
    g_autofree char *first =
        file_edit("/proc/cpuinfo", "^(processor|cpu MHz|bogomips)\\b.*\n| constant_tsc|^\n(?s:.*)", "");
    g_autofree char *both =
        g_strdup_printf("processor\t: 0\n" FREQUENCY "%s\nprocessor\t: 1\n" FREQUENCY "%s\n", first, first);
    file_cover("/proc/cpuinfo", both);
}

/* Half of the memory is free, as in sysinfo(). */
static void memory_show(void)
{
    unsigned long total_kib = (unsigned long)sysconf(_SC_PHYS_PAGES) * (unsigned long)(sysconf(_SC_PAGESIZE) / 1024);
    g_autofree char *rest =
        file_edit("/proc/meminfo", "\\A(Mem.*\n)*(\\S+:) +\\d+|^(?!Hugepagesize)(\\S+:) +\\d+", "\\2\\3 0");
    g_autofree char *text = g_strdup_printf("MemTotal: %lu kB\nMemFree: %lu kB\nMemAvailable: %lu kB\n%s", total_kib,
                                            total_kib / 2, total_kib / 2, rest);
    file_cover("/proc/meminfo", text);
}

/* The C library counts the processors in /sys, and libuv in /proc/stat. */
void processors_show(const struct tree *tree)
{
    if (!tree->options->isolation->own_processes)
        return;
    int64_t boot_s = (clock_origin_ns(tree, CLOCK_REALTIME) - clock_origin_ns(tree, CLOCK_BOOTTIME)) / NS_PER_S;
    g_autofree char *statistics =
        g_strdup_printf("cpu " NO_TICKS "cpu0" NO_TICKS "cpu1" NO_TICKS "intr 0\nctxt 0\nbtime %" G_GINT64_FORMAT
                        "\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n",
                        boot_s);
    file_cover("/proc/stat", statistics);
    file_cover("/proc/loadavg", "0.00 0.00 0.00 1/1 1\n");
    model_show();
    memory_show();
    file_cover("/sys/devices/system/cpu/online", PROCESSORS_RANGE);
    file_cover("/sys/devices/system/cpu/possible", PROCESSORS_RANGE);
}

bool proc_remount(void)
{
    static const char *const covered[] = {"/proc/stat", "/proc/loadavg", "/proc/cpuinfo", "/proc/meminfo"};
    char *texts[G_N_ELEMENTS(covered)] = {NULL};
    for (size_t i = 0; i < G_N_ELEMENTS(covered); i++)
        g_file_get_contents(covered[i], &texts[i], NULL, NULL);
    bool mounted = mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) == 0;
    for (size_t i = 0; i < G_N_ELEMENTS(covered); i++) {
        if (mounted && texts[i] != NULL)
            file_cover(covered[i], texts[i]);
        g_free(texts[i]);
    }
    return mounted;
}

/* ---- files of /proc that no cover can replace, because each reading differs ---- */

/* Servers publish their own load and size, so these numbers would change the length of a message. */
static char *statistics_text(int copy)
{
    enum { STATE = 3, FAULTS = 10, CHILD_TIME = 17, STARTED = 22, RESIDENT = 24, PROCESSOR = 39 }; /* see proc(5) */
    char real[2048] = "";
    char *name_end = pread(copy, real, sizeof real - 1, 0) > 0 ? strrchr(real, ')') : NULL;
    if (name_end == NULL)
        return NULL;
    g_auto(GStrv) fields = g_strsplit(name_end + 2, " ", -1);
    GString *text = g_string_new_len(real, name_end + 1 - real);
    for (int i = STATE; fields[i - STATE] != NULL; i++) {
        bool varies = (i >= FAULTS && i <= CHILD_TIME) || i == STARTED || i == PROCESSOR;
        g_string_append_printf(text, " %s", varies ? "0" : i == RESIDENT ? RESIDENT_PAGES : fields[i - STATE]);
    }
    return g_string_free(text, FALSE);
}

static char *uuid_text(struct tree *tree)
{
    uint64_t high = stream_next(&tree->entropy), low = stream_next(&tree->entropy);
    return g_strdup_printf("%08x-%04x-4%03x-8%03x-%012" G_GINT64_MODIFIER "x\n", (unsigned)(high >> 32),
                           (unsigned)(high >> 16 & 0xffff), (unsigned)(high & 0xfff), (unsigned)(low & 0xfff),
                           low >> 16);
}

/* NULL: the kernel's text stays. */
static char *changing_text(struct tree *tree, const struct thread *thread, int copy)
{
    g_autofree char *link = g_strdup_printf("/proc/self/fd/%d", copy), *path = g_file_read_link(link, NULL);
    if (path == NULL || !g_str_has_prefix(path, "/proc/"))
        return NULL;
    bool of_process = g_ascii_isdigit(path[strlen("/proc/")]);
    if (of_process && g_str_has_suffix(path, "/stat"))
        return statistics_text(copy);
    if (of_process && g_str_has_suffix(path, "/io")) /* its digits would change when a JVM compiles a method */
        return g_strdup(
            "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n");
    if (g_str_equal(path, "/proc/sys/kernel/random/uuid"))
        return uuid_text(tree);
    int64_t hundredths = clock_read_ns(tree, thread->process->host, CLOCK_BOOTTIME) / (10 * NS_PER_MS);
    return g_str_equal(path, "/proc/uptime")
               ? g_strdup_printf("%" G_GINT64_FORMAT ".%02d 0.00\n", hundredths / 100, (int)(hundredths % 100))
               : NULL;
}

enum step empty_file_read(struct tree *tree, const struct thread *thread, int copy)
{
    g_autofree char *text = changing_text(tree, thread, copy);
    off_t from = text != NULL ? lseek(copy, 0, SEEK_CUR) : -1;
    if (from < 0)
        return STEP_FREE;
    size_t done = MIN((size_t)from, strlen(text)), count = MIN(strlen(text) - done, thread->call.argument[2]);
    if (!memory_write(thread->id, thread->call.argument[1], text + done, count))
        return call_answer(thread, -EFAULT, STEP_FREE);
    lseek(copy, from + (off_t)count, SEEK_SET);
    return call_answer(thread, (long)count, STEP_FREE);
}
