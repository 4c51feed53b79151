/* Monitoring: the metrics of simulated nodes for Prometheus, and a probe for Nagios and Zabbix. */
#ifndef CRASHQ_MONITOR_DOOR_H
#define CRASHQ_MONITOR_DOOR_H

#include "commands/brokers/monitor/alert_rules.h"
#include "commands/brokers/monitor/alerts.h"
#include "commands/brokers/monitor/http_port.h"
#include "commands/brokers/monitor/meter.h"
#include "commands/brokers/monitor/metrics_ports.h"
#include "commands/brokers/monitor/probe.h"
#include "commands/brokers/monitor/series.h"
#include "commands/brokers/monitor/threshold.h"

#endif
