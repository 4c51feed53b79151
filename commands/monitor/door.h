/* Monitoring: the metrics of simulated nodes for Prometheus, and a probe for Nagios and Zabbix. */
#ifndef CRASHQ_MONITOR_DOOR_H
#define CRASHQ_MONITOR_DOOR_H

#include "commands/monitor/alert_rules.h"
#include "commands/monitor/alerts.h"
#include "commands/monitor/http_port.h"
#include "commands/monitor/meter.h"
#include "commands/monitor/metrics_ports.h"
#include "commands/monitor/probe.h"
#include "commands/monitor/series.h"
#include "commands/monitor/threshold.h"

#endif
