/* Implements host_system.h for Linux (glibc and musl), for macOS, for the browser, and with plain POSIX calls. */
#include "models/base/host/host_system.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>

#include "models/base/units.h"

#define ANONYMOUS_PAGES (MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE)

/* ---- the executable format: Mach-O, WebAssembly or ELF ---- */

#ifdef __APPLE__
#include <mach-o/dyld.h>

static char *program_resolve(void)
{
    char path[PATH_MAX];
    uint32_t size = sizeof path;
    return _NSGetExecutablePath(path, &size) == 0 ? realpath(path, NULL) : NULL;
}

struct system_build_id system_build_id(void)
{
    const struct mach_header_64 *header = (const void *)_dyld_get_image_header(0);
    const uint8_t *at = (const void *)(header + 1);
    for (uint32_t i = 0; i < header->ncmds; i++) {
        const struct uuid_command *command = (const void *)at;
        if (command->cmd == LC_UUID)
            return (struct system_build_id){command->uuid, sizeof command->uuid};
        at += command->cmdsize;
    }
    return (struct system_build_id){0};
}
#elif defined __EMSCRIPTEN__
static char *program_resolve(void)
{
    return strdup("/crashq");
}

struct system_build_id system_build_id(void)
{
    return (struct system_build_id){0};
}
#else
#include <link.h>
#include <sys/auxv.h>

/* Without /proc, the path that was given to execve() still leads to the program. */
static char *program_resolve(void)
{
    char *path = realpath("/proc/self/exe", NULL);
    const char *executed = (const char *)getauxval(AT_EXECFN);
    return path == NULL && executed != NULL ? realpath(executed, NULL) : path;
}

static size_t note_padded(size_t bytes)
{
    return (bytes + 3) / 4 * 4;
}

static void notes_read(const uint8_t *at, const uint8_t *end, struct system_build_id *id)
{
    while (at + sizeof(ElfW(Nhdr)) <= end) {
        const ElfW(Nhdr) *note = (const void *)at;
        const uint8_t *content = at + sizeof *note + note_padded(note->n_namesz);
        at = content + note_padded(note->n_descsz);
        if (note->n_type == NT_GNU_BUILD_ID && at <= end)
            *id = (struct system_build_id){content, note->n_descsz};
    }
}

/* Stops after the first object, which is the program itself. See elf(5). */
static int program_read(struct dl_phdr_info *program, size_t size, void *id)
{
    (void)size;
    for (size_t i = 0; i < program->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &program->dlpi_phdr[i];
        const uint8_t *start = (const uint8_t *)(program->dlpi_addr + segment->p_vaddr);
        if (segment->p_type == PT_NOTE)
            notes_read(start, start + segment->p_memsz, id);
    }
    return 1;
}

struct system_build_id system_build_id(void)
{
    struct system_build_id id = {0};
    dl_iterate_phdr(program_read, &id);
    return id;
}
#endif

static const char *program_path;

static void program_remember(void)
{
    program_path = program_resolve();
}

const char *system_program(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, program_remember);
    return program_path != NULL ? program_path : "crashq";
}

/* ---- system calls: Linux or POSIX ---- */

static void descriptors_close(int first)
{
    enum { DESCRIPTORS_MAX = 1 << 20 }; /* the limit may be infinite */
    long limit = sysconf(_SC_OPEN_MAX);
    for (int file = first; file < DESCRIPTORS_MAX && (limit < 0 || file < limit); file++)
        close(file);
}

#if defined __linux__ && !defined CRASHQ_POSIX
#include <sys/prctl.h>
#include <sys/syscall.h>

/* Older C libraries lack these names. The two numbers are the same on x86-64 and aarch64. */
#ifndef sigev_notify_thread_id
#define sigev_notify_thread_id _sigev_un._tid
#endif
#ifndef MAP_FIXED_NOREPLACE
#define MAP_FIXED_NOREPLACE 0x100000
#endif
#ifndef SYS_close_range
#define SYS_close_range 436
#endif

int system_scratch_file(void)
{
    return memfd_create("crashq", MFD_CLOEXEC);
}

void system_close_from(int first)
{
    if (syscall(SYS_close_range, first, UINT_MAX, 0) != 0) /* before Linux 5.9 */
        descriptors_close(first);
}

void system_end_with_parent(void)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
}

bool system_thread_timer_start(int signal_number, int64_t period_ns, void **ret_timer)
{
    struct sigevent tick = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = signal_number};
    const struct timespec period = {.tv_sec = period_ns / NS_PER_S, .tv_nsec = period_ns % NS_PER_S};
    tick.sigev_notify_thread_id = (pid_t)syscall(SYS_gettid);
    if (timer_create(CLOCK_THREAD_CPUTIME_ID, &tick, ret_timer) != 0)
        return false;
    timer_settime(*ret_timer, 0, &(struct itimerspec){.it_interval = period, .it_value = period}, NULL);
    return true;
}

void system_thread_timer_stop(void *timer)
{
    timer_delete(timer);
}

void *system_pages_map(uintptr_t at, uint64_t bytes)
{
    int flags = ANONYMOUS_PAGES | (at != 0 ? MAP_FIXED_NOREPLACE : 0);
    return mmap((void *)at, bytes, PROT_READ | PROT_WRITE, flags, -1, 0);
}

bool system_pages_clear(void *pages, uint64_t bytes)
{
    return madvise(pages, bytes, MADV_DONTNEED) == 0;
}

bool system_pages_advise(void *pages, uint64_t bytes, bool huge)
{
    return madvise(pages, bytes, huge ? MADV_HUGEPAGE : MADV_NOHUGEPAGE) == 0;
}
#else
int system_scratch_file(void)
{
    FILE *stream = tmpfile();
    if (stream == NULL)
        return -1;
    int file = fcntl(fileno(stream), F_DUPFD_CLOEXEC, 0), error = errno;
    fclose(stream);
    errno = error;
    return file;
}

void system_close_from(int first)
{
    descriptors_close(first);
}

void system_end_with_parent(void)
{
}

bool system_thread_timer_start(int signal_number, int64_t period_ns, void **ret_timer)
{
    (void)signal_number, (void)period_ns, (void)ret_timer;
    return false;
}

void system_thread_timer_stop(void *timer)
{
    (void)timer;
}

void *system_pages_map(uintptr_t at, uint64_t bytes)
{
    return mmap((void *)at, bytes, PROT_READ | PROT_WRITE, ANONYMOUS_PAGES, -1, 0);
}

/* POSIX does not promise that MADV_DONTNEED zeroes the pages, so a new mapping replaces them. */
bool system_pages_clear(void *pages, uint64_t bytes)
{
    return mmap(pages, bytes, PROT_READ | PROT_WRITE, ANONYMOUS_PAGES | MAP_FIXED, -1, 0) == pages;
}

bool system_pages_advise(void *pages, uint64_t bytes, bool huge)
{
    (void)pages, (void)bytes, (void)huge;
    return false;
}
#endif

/* ---- the C library ---- */

#ifdef __GLIBC__
#include <malloc.h>

void system_limit_heaps(int count)
{
    mallopt(M_ARENA_MAX, count);
}
#else
void system_limit_heaps(int count)
{
    (void)count;
}
#endif

/* ---- /proc and /sys, which can also be missing on Linux ---- */

/* Reads the number that follows `label` at the start of a line, as in "MemAvailable:  24000000 kB". */
static bool number_read(const char *path, const char *label, uint64_t *ret_number)
{
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return false;
    char line[128];
    size_t length = strlen(label);
    bool found = false;
    while (!found && fgets(line, sizeof line, file) != NULL)
        found = strncmp(line, label, length) == 0 && sscanf(line + length, "%" SCNu64, ret_number) == 1;
    fclose(file);
    return found;
}

/* Lowers *bytes to what this control group and each one above it has left. A container often sees its own group as the
 * root, so the path need not exist. */
static void cgroup_room_apply(const char *mount, char *group, const char *limit_file, const char *usage_file,
                              uint64_t *bytes)
{
    for (char *end = group + strlen(group); end != NULL; end = strrchr(group, '/')) {
        char limit_path[PATH_MAX], usage_path[PATH_MAX];
        uint64_t limit, used;
        *end = '\0';
        snprintf(limit_path, sizeof limit_path, "%s%s/%s", mount, group, limit_file);
        snprintf(usage_path, sizeof usage_path, "%s%s/%s", mount, group, usage_file);
        if (number_read(limit_path, "", &limit) && number_read(usage_path, "", &used) && limit > used &&
            limit - used < *bytes)
            *bytes = limit - used;
    }
}

uint64_t system_available_bytes(void)
{
    uint64_t bytes = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE) / 2, kib;
    if (number_read("/proc/meminfo", "MemAvailable:", &kib))
        bytes = kib * 1024;
    FILE *groups = fopen("/proc/self/cgroup", "re");
    if (groups == NULL)
        return bytes;
    char line[1024], group[sizeof line];
    while (fgets(line, sizeof line, groups) != NULL)
        if (sscanf(line, "0::%1023[^\n]", group) == 1)
            cgroup_room_apply("/sys/fs/cgroup", group, "memory.max", "memory.current", &bytes);
        else if (sscanf(line, "%*[0-9]:memory:%1023[^\n]", group) == 1)
            cgroup_room_apply("/sys/fs/cgroup/memory", group, "memory.limit_in_bytes", "memory.usage_in_bytes", &bytes);
    fclose(groups);
    return bytes;
}

uint64_t system_resident_bytes(void)
{
    uint64_t kib;
    return number_read("/proc/self/status", "VmRSS:", &kib) ? kib * 1024 : 0;
}

bool system_overcommit_is_strict(void)
{
    uint64_t mode;
    return number_read("/proc/sys/vm/overcommit_memory", "", &mode) && mode == 2;
}

struct address_range system_widest_gap(void)
{
    struct address_range widest = {0};
    FILE *maps = fopen("/proc/self/maps", "re");
    if (maps == NULL)
        return widest;
    uintptr_t before = 0, start, end;
    for (; fscanf(maps, "%" SCNxPTR "-%" SCNxPTR "%*[^\n]", &start, &end) == 2 && start <= INTPTR_MAX; before = end)
        if (start > before && start - before > widest.end - widest.start)
            widest = (struct address_range){.start = before, .end = start};
    fclose(maps);
    return widest;
}
