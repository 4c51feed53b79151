/* Runs the standard failures against a scenario, and searches for settings that remove its risks. */
#ifndef CRASHQ_AUDIT_DOOR_H
#define CRASHQ_AUDIT_DOOR_H

#include "commands/audit/audit.h"
#include "commands/audit/edit.h"
#include "commands/audit/failures.h"

#endif
