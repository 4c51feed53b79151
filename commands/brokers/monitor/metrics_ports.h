/* An HTTP port with /metrics for each node. The port of a dead process refuses connections, and that of a silent node
 * leaves requests unanswered. GLib's default main context drives the ports. */
#ifndef CRASHQ_MONITOR_METRICS_PORTS_H
#define CRASHQ_MONITOR_METRICS_PORTS_H

#include "commands/brokers/monitor/meter.h"

struct metrics_ports;
/* `address` is numeric. The nodes get `first_port` and the following ones; 0: free ports. `meter` is borrowed. */
struct metrics_ports *metrics_ports_open(const struct meter *meter, const char *address, uint16_t first_port,
                                         GError **error);
void metrics_ports_close(struct metrics_ports *ports);
void metrics_ports_drive(struct metrics_ports *ports); /* see http_port_drive(); `ports` can be NULL */
uint16_t metrics_ports_number(const struct metrics_ports *ports, uint32_t node);

#endif
