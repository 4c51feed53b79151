/* Lets a test of a real broker divide traced processes into simulated machines (hosts), and inject faults such as a
 * power loss into them. A host has processes, an address, a disk and a clock.
 *
 * The first traced process is the driver. It belongs to the hub, a host that no fault hits. It starts the processes
 * of the hosts, and controls them with the functions below. Each call is an order: a system call that only the tracer
 * answers (host_requests.c). So they work only in traced processes, and an order takes effect before any other thread
 * runs. */
#ifndef CRASHQ_SUPERVISOR_HOSTS_H
#define CRASHQ_SUPERVISOR_HOSTS_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "models/base/variate.h"
#include "real/supervisor/sandbox/process_set.h"

#define HOSTS_MAX 128 /* hosts have the numbers below this one */
#define HOST_HUB HOSTS_MAX

/* In the byte order of the processor: 127.0.1.1 for the host 0, and 127.0.0.1 for the hub. */
uint32_t host_address(uint32_t host);
/* The host with this address, or HOST_HUB. */
uint32_t host_at(uint32_t address);

/* Later sockets and children of the calling thread belong to the host. So does its process, unless that is the command:
 * the command keeps the hub's clock, and survives all faults. */
void host_enter(uint32_t host);
/* The present processes of the host get no turn while they are paused. They notice only that time has passed. */
void host_pause(uint32_t host, bool paused);
/* Switching off kills all processes of the host, and returns when they are dead. Switching on starts none. */
void host_power(uint32_t host, bool on);
/* Each later child of the calling thread is the main process of this part of a process set; 0: of none. */
void host_part_enter(uint32_t part);
/* As supervisor_hold(), for all parts. The time is on the hub's CLOCK_MONOTONIC. */
void host_parts_hold(int64_t time_ns);
/* Sends a signal to parts of the process set on this host. */
struct process_set_state host_parts_signal(uint32_t host, struct process_set_signal signal);
/* The wall clock is `jump_ns` ahead. From now on, both clocks and all timers count `gain_ppm` too much. A gain of 0
 * takes from the wall clock what it has gained; the monotonic clock keeps that. The rules are those of the
 * simulator. */
void host_clock_set(uint32_t host, int64_t jump_ns, int64_t gain_ppm);
/* The virtual time that the system calls and clock readings of its processes have taken so far, without their waits. */
int64_t host_computed_ns(uint32_t host);
/* While that sum is above this one, each of them takes HOST_SLOWDOWN times as long. 0: there is no quota. */
void host_quota_set(uint32_t host, int64_t computed_ns);
#define HOST_SLOWDOWN 100

/* The network needs `own_network` of the isolation (links.h). Its faults concern TCP. */

/* Later packets in this direction are lost with this chance, or take so long. A cut is a loss of 1,000,000. */
void host_lane_set(uint32_t from, uint32_t to, int64_t loss_ppm, int64_t delay_ns);
/* Resets the connections between a host and the others, or only those at its `port`. False: there was none. */
bool host_reset(uint32_t host, uint16_t port);
/* The same for the connections that these parts of a process set have opened. */
bool host_reset_parts(uint32_t host, uint32_t parts);
/* Resets only their ends at the host, or only the other ends. A spared end learns of it when it sends, but the
 * host answers no packet of these connections for `mute_ns`. */
bool host_reset_side(uint32_t host, bool of_peers, int64_t mute_ns);
/* Resets only the other ends, which never respond again. */
bool host_silence(uint32_t host);

/* ---- traffic: the connections that a watched host makes to other hosts ---- */

#define HOST_WATCH_SIGNAL SIGUSR1
#define HOST_TOLD_BYTES_MAX 4096

enum traffic_kind {
    TRAFFIC_DIALLED, /* any address. A tree that is not alone tells only this kind */
    TRAFFIC_REFUSED,
    TRAFFIC_OPENED,
    TRAFFIC_SENT,
    TRAFFIC_RECEIVED,
    TRAFFIC_CLOSED, /* by the watched host */
    TRAFFIC_BROKEN, /* by a reset, a timeout or the peer */
    /* These two are only counted. */
    TRAFFIC_FILED, /* a write to a regular file */
    TRAFFIC_WROTE, /* a write() to a file or a pipe. If it wakes the driver, it also pauses the host */
    TRAFFIC_KINDS,
};

struct traffic_event { /* the bytes of TRACER_EVENT_TRAFFIC. Only TRAFFIC_DIALLED names its process */
    enum traffic_kind kind;
    uint32_t peer; /* HOST_HUB: the address is that of no host */
    uint32_t bytes;
    uint16_t own_port, port;
};

struct host_traffic {
    uint64_t counts[TRAFFIC_KINDS];
    int32_t open[HOSTS_MAX]; /* connections, by their peer */
    uint32_t silenced;       /* connections that are still open after host_silence() */
    uint32_t last_peer;      /* of the connection that was used last */
    int32_t last_writer;     /* the process of the last TRAFFIC_FILED */
    bool paused;             /* by a write since the last look */
    uint64_t stream;         /* ... its thread << 32 | its descriptor */
    char written[1024];      /* ... and the beginning of its bytes */
};

/* Watches the host from now on, and copies its counts. The kinds with a bit in `wakers` send HOST_WATCH_SIGNAL to the
 * command. */
void host_watch(uint32_t host, uint32_t wakers, struct host_traffic *ret_traffic);
/* The host reaches `to_port` of the host `to` at this port of its localhost. False: it has too many such ports. */
bool host_forward(uint32_t host, uint16_t port, uint32_t to, uint16_t to_port);
/* The caller of the supervisor gets these bytes as TRACER_EVENT_TOLD, in their order with all other events.
 * Returns the time of that event on the hub's CLOCK_MONOTONIC. */
int64_t host_report(const void *bytes, size_t count);

/* ---- disks: disks.h has the rules of a power loss ---- */

#define HOST_PATH_BYTES 256

struct host_disk {
    char directory[HOST_PATH_BYTES]; /* absolute and without links; it can be deleted and made again */
    struct variate write, fsync;     /* latencies */
    uint64_t bytes_per_s;            /* 0: unlimited */
};

/* Once for a host. From now on, it can lose its changes in the directory. */
void host_disk_set(uint32_t host, const struct host_disk *disk);
/* All changes so far have reached the disk. */
void host_disk_sync(uint32_t host);
/* Multiplies its latencies; 1,000,000 restores them. */
void host_disk_slow(uint32_t host, int64_t factor_ppm);
/* Returns the number of fsyncs that have begun since the last call. The next one sends this signal to the command. */
uint64_t host_disk_watch(uint32_t host, int signal);

#endif
