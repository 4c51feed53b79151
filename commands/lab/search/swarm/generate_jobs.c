/* The swarm's ranges for dependencies, time limits and retries. Each theme combines them with the ranges of another. */
#include "commands/lab/search/swarm/generator.h"

const struct theme_range failing_jobs[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<3..10>s"},
    {IN_SCENARIO, "dependencies", "3*1|2"},
    {IN_PRODUCER, "messages", "<20..150>"},
    {IN_PRODUCER, "job", "3*-|{}"},
    {IN_JOB, "calls", "2*-|none|<dependency>"},
    {IN_JOB, "call-time", "3*-|<1..100>ms"},
    {IN_DEPENDENCY, "rate-limit", "4*-|<20..500>/s"},
    {IN_DEPENDENCY, "burst", "-|<1..20>"},
    {IN_CONSUMER, "count", "-|<2..5>"},
    {IN_CONSUMER, "calls", "-|4*<dependency>"},
    {IN_CONSUMER, "job-timeout", "-|2*<5..300>ms"},
    {IN_CONSUMER, "job-retry", "-|5*{}"},
    {IN_CONSUMER, "reject", "-|{}"},
    {0},
};
