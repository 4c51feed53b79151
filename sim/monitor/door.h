/* Monitoring: the metrics of simulated nodes for Prometheus, and a probe for Nagios and Zabbix. */
#ifndef CRASHQ_MONITOR_DOOR_H
#define CRASHQ_MONITOR_DOOR_H

#include "sim/monitor/alerts.h"
#include "sim/monitor/meter.h"
#include "sim/monitor/metrics_ports.h"
#include "sim/monitor/probe.h"
#include "sim/monitor/series.h"
#include "sim/monitor/threshold.h"

#endif
