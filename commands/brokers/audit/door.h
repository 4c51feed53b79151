/* Runs the standard failures against a scenario, and searches for settings that remove its risks. */
#ifndef CRASHQ_AUDIT_DOOR_H
#define CRASHQ_AUDIT_DOOR_H

#include "commands/brokers/audit/audit.h"
#include "commands/brokers/audit/edit.h"
#include "commands/brokers/audit/failures.h"

#endif
