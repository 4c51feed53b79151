/* Implements the event log of a run on a real broker. The log is in shared memory, so all processes of the run can
 * append to it. */
#include "real/brokers/cluster/log.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "models/base/host.h"

#define RECORDS_MAX (UINT64_C(1) << 24)
#define RECORDS_MIN (UINT64_C(1) << 16)
#define RECORDS_AHEAD 2048

static size_t log_bytes(uint64_t capacity)
{
    return sizeof(struct live_log) + capacity * sizeof(struct live_record);
}

struct live_log *live_log_new(void)
{
    for (uint64_t capacity = RECORDS_MAX; capacity >= RECORDS_MIN; capacity /= 4) {
        struct live_log *log =
            mmap(NULL, log_bytes(capacity), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        if (log != MAP_FAILED) {
            log->capacity = capacity;
            log->bytes = log_bytes(capacity);
            return log;
        }
    }
    host_out_of_memory();
}

int live_log_create(const char *scenario)
{
    int file = memfd_create("history", MFD_CLOEXEC);
    size_t bytes = strlen(scenario) + 1;
    if (file < 0 || pwrite(file, scenario, bytes, (off_t)log_bytes(RECORDS_MAX)) == (ssize_t)bytes)
        return file;
    int error = errno;
    close(file);
    errno = error;
    return -1;
}

struct live_log *live_log_map(int file)
{
    struct stat status;
    if (fstat(file, &status) != 0 || status.st_nlink > 0 || (size_t)status.st_size <= log_bytes(RECORDS_MAX))
        return NULL;
    struct live_log *log = mmap(NULL, (size_t)status.st_size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (log == MAP_FAILED)
        return NULL;
    log->capacity = RECORDS_MAX;
    log->bytes = (size_t)status.st_size;
    return log;
}

const char *live_log_scenario(const struct live_log *log)
{
    return (const char *)log + log_bytes(log->capacity);
}

void live_log_free(struct live_log *log)
{
    munmap(log, log->bytes);
}

int64_t live_clock_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * NS_PER_S + now.tv_nsec;
}

int64_t live_now_ns(const struct live_log *log)
{
    return live_clock_ns() - log->began_ns;
}

int64_t live_progress_ns(const struct live_log *log)
{
    return log->is_virtual ? log->reached_ns : live_now_ns(log);
}

void live_log_add(struct live_log *log, const struct history_event *event)
{
    uint64_t index = log->count++;
    if (index >= log->capacity)
        return;
    struct live_record *record = &log->records[index];
    record->time_ns = event->time_ns;
    record->late_ns = event->late_ns;
    record->fault = event->fault;
    record->actor = event->actor;
    record->value = event->value;
    record->kind = (uint8_t)event->kind;
    if (event->observation != NULL)
        record->seen = *event->observation;
    record->written = true;
    if (event->observation != NULL && record->seen.kind < 64 && (log->awaited >> record->seen.kind & 1) != 0) {
        kill(log->driver, LIVE_WAKE_SIGNAL);
        g_usleep(1); /* the fault can occur before the client acts */
    }
}

void live_log_observe(struct live_log *log, const struct observation *seen)
{
    live_log_add(log, &(struct history_event){.time_ns = live_now_ns(log), .observation = seen});
}

uint64_t live_log_count(const struct live_log *log)
{
    uint64_t count = log->count;
    return MIN(count, log->capacity);
}

bool live_log_at(const struct live_log *log, uint64_t index, struct history_event *ret_event)
{
    const struct live_record *record = &log->records[index];
    if (!record->written)
        return false;
    *ret_event = (struct history_event){.time_ns = record->time_ns,
                                        .late_ns = record->late_ns,
                                        .kind = record->kind,
                                        .fault = record->fault,
                                        .actor = record->actor,
                                        .value = record->value,
                                        .observation = &record->seen};
    return true;
}

void live_log_prepare(const struct live_log *log)
{
    uint64_t first = live_log_count(log);
    for (uint64_t index = first; index < MIN(first + RECORDS_AHEAD, log->capacity); index += 16)
        (void)*(const volatile _Atomic bool *)&log->records[index].written;
}

bool live_fail(struct live_log *log, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    if (log->failure[0] == '\0')
        g_vsnprintf(log->failure, sizeof log->failure, format, arguments);
    va_end(arguments);
    return false;
}

bool live_inconclusive(struct live_log *log, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    if (log->inconclusive[0] == '\0')
        g_vsnprintf(log->inconclusive, sizeof log->inconclusive, format, arguments);
    va_end(arguments);
    return false;
}
