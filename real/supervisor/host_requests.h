/* Encodes the requests (orders) with which a traced process asks the tracer to control a simulated machine
 * (hosts.h): prctl(HOST_ORDER, order, host, value, value, value). */
#ifndef CRASHQ_SUPERVISOR_HOST_REQUESTS_H
#define CRASHQ_SUPERVISOR_HOST_REQUESTS_H

#define HOST_ORDER 0x63726171 /* Linux has no such option */
#define HOST_ORDER_VALUES 3
#define RESET_PARTS_SHIFT 16 /* the first value of HOST_RESET has a port below this bit, and parts above it; 0: all */

enum reset_side { RESET_BOTH, RESET_HOST, RESET_PEERS, RESET_PEERS_SILENTLY };

enum host_order {
    HOST_ENTER,
    HOST_PAUSE,
    HOST_POWER,
    HOST_CLOCK_SET,
    HOST_COMPUTED,
    HOST_QUOTA_SET,
    HOST_LANE_SET,
    HOST_RESET,
    HOST_DISK_SET,
    HOST_DISK_SYNC,
    HOST_DISK_SLOW,
    HOST_DISK_WATCH,
    HOST_SIGNAL,
    HOST_PART_ENTER,
    HOST_PARTS_HOLD,
    HOST_WATCH,
    HOST_FORWARD,
    HOST_TELL,
    HOST_ORDERS,
};

#endif
