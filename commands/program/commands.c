/* The table of commands: name, function, arguments, options and help. */
#include <stdio.h>
#include <string.h>

#include "commands/cli/door.h"
#include "commands/program/describe.h"
#include "sim/scenario/keys.h"

static const struct command commands[] = {
    {"run", command_run, "FILE...",
     "seed runs resume precision set vary only jobs out force json quiet explain show-faults verify-determinism "
     "shard on shards",
     "simulate scenarios, and print measures and a verdict",
     "Simulates each scenario, and prints its measures and a verdict.\n"
     "\n"
     "The results are written to out/NAME-SEED, and out/latest is a link to the newest ones: result.json,\n"
     "timeline.csv, faults.csv, repro.yaml for 'crashq replay', and runs.csv if there are several runs. With several\n"
     "runs, repro.yaml repeats the first run that violated something, otherwise the first run. --runs and --set\n"
     "become part of the directory's name, as in out/NAME-1-runs-30-set-1f0c83d2.\n"
     "\n"
     "With --vary, or with 'vary:' in the scenario, it runs all combinations of the given values with the same seeds,\n"
     "and prints a table for each measure, those in 'expect:' first. runs.csv has a column for each varied path, with\n"
     "durations in seconds. --set chooses one value of a path: crashq run FILE --set cluster.nodes=3\n"
     "\n"
     "Ctrl-C stops a single run without a result. Of several runs, the results of the finished ones are kept."},
    {"compare", command_compare, "FILE",
     "seed runs resume shard on shards precision set vary only jobs out force json quiet",
     "run the variants of a scenario with the same seeds, side by side",
     "Runs each variant of the scenario with the same seeds, so all variants meet the same arrivals, latencies and\n"
     "faults. Prints each measure with its 95 % confidence interval: the mean over the runs, or the median for\n"
     "percentiles. Then it prints the differences to the first variant, and marks the significant ones.\n"
     "\n"
     "With --vary, or with 'vary:' in the scenario, it runs each variant with all combinations of the given values.\n"
     "It then prints a table for each measure, and no differences.\n"
     "\n"
     "The results are written to out/NAME-compare-SEED: result.json, runs.csv, timeline.csv and faults.csv (both of\n"
     "the first seed), and a directory for each variant with the files that 'crashq run' writes.\n"
     "\n"
     "The exit status is 1 only if a variant violates its own expectations. After Ctrl-C, the comparison covers the\n"
     "seeds that all variants have finished."},
    {"tune", command_tune, "FILE", "minimize maximize vary runs seed resume set only jobs out force json quiet",
     "find the best settings that meet the expectations",
     "Searches the combinations of --vary for the best value of a measure, among those that meet 'expect:'. Poor\n"
     "candidates are dropped after a few seeds, and the winner must hold again on fresh seeds. Prints the lines to\n"
     "change, with the real broker's names if the scenario has a profile.\n"
     "\n"
     "  crashq tune mine.yaml --vary cluster.detector.timeout=500ms,1s,2s,5s --minimize max-outage\n"
     "\n"
     "The exit status is 1 if no candidate qualifies, or 3 if none could be tested."},
    {"merge", command_merge, "DIR...", "jobs out force resume json quiet", "join the shards of a study into its result",
     "Joins the directories that 'run', 'compare' or 'hunt' wrote with --shard. The files and the exit status are\n"
     "those of the same command without --shard. Missing, repeated, foreign and unfinished shards are named.\n"
     "\n"
     "  crashq compare mine.yaml --runs 1000 --shard 1/2 --out shards/1\n"
     "  crashq compare mine.yaml --runs 1000 --shard 2/2 --out shards/2\n"
     "  crashq merge shards/* --out result"},
    {"check", command_check, "FILE", "set only jobs memory states out force json quiet",
     "let faults strike at every moment, and look for broken promises",
     "Tries every moment for a fault, instead of the times that the scenario sets under 'faults:'. First there is\n"
     "one fault, and everything else happens in its usual order. Then one action is out of order, then there are two\n"
     "faults, and so on, for 60 seconds. Small scenarios are explored completely. 'check:' in the scenario changes\n"
     "the bounds, see 'crashq list keys'.\n"
     "\n"
     "Prints the schedules that were covered, and a list of actions for each property that can break. The results are\n"
     "written to out/NAME-check: result.json, and repro.yaml for 'crashq replay' if a property broke."},
    {"live", command_live, "FILE", "broker broker-dir against seed runs set only jobs out force json quiet",
     "run a scenario on a real broker, and print the prediction beside the measurement",
     "Starts a private cluster of RabbitMQ or NATS, declares the scenario's queues, runs its clients and faults in\n"
     "real time, and stops everything. It needs no root, and touches no other broker and no network of the host. Then\n"
     "it simulates 200 seeds, and prints for each queue whether prediction and measurement agree.\n"
     "\n"
     "  crashq example leader-killed | crashq live - --broker rabbitmq\n"
     "\n"
     "The results are written to out/NAME-live-BROKER-NUMBER, with the logs of the nodes. 'crashq plot' and 'trace'\n"
     "read them. The exit status judges the measurement by 'expect:' and the properties, not by the prediction."},
    {"serve", command_serve, "[FILE] [-- COMMAND...]", "port metrics-port listen seed set only out force json quiet",
     "crash-test your own program: open the simulated cluster to AMQP clients",
     "Runs a scenario at the pace of the real clock, with an AMQP 0-9-1 port for each node. Its faults reach the\n"
     "sockets. Without FILE there is one node. User and password are 'guest'. It stores no message.\n"
     "\n"
     "  crashq serve leader-dies.yaml -- python3 worker.py\n"
     "\n"
     "COMMAND finds the nodes in AMQP_URL and AMQP_URLS. The run ends with it, with the scenario, or with Ctrl-C.\n"
     "crashq then says which messages the program lost, and why. The exit status is 1 if the program, the command or\n"
     "an expectation failed. 'crashq replay', 'trace' and 'report' read the result without the program."},
    {"fault", command_fault, "FAULT", "port quiet", "inject a fault into a running 'crashq serve'",
     "FAULT is an entry of 'faults:' without a time, or 'heal', which ends all faults:\n"
     "\n"
     "  crashq fault 'kill: leader of orders, restart: 2s'\n"
     "\n"
     "It has struck when the command returns. The exit status is 3 if it had no effect, and 4 if this user runs no\n"
     "such server."},
    {"replay", command_replay, "RESULT...", "json quiet", "repeat a run or a counterexample, and compare the outcome",
     "Repeats the repro.yaml that 'crashq run' or 'crashq check' wrote, and reports whether the same violation "
     "occurs.\n"
     "RESULT is that file or its directory. Of a comparison, give the directory of one variant.\n"
     "A reproducer of another release is repeated with today's simulation. If its actions no longer apply, replay\n"
     "searches again within its bounds.\n"
     "\n"
     "Exit status: 1 if a violation occurred, 0 if the outcome is the same and no violation, 3 if the outcome differs\n"
     "and is no violation."},
    {"trace", command_trace, "RESULT [MESSAGE]", "around only all as",
     "print what happened in a run, or to one message",
     "Repeats the run or counterexample of a result, and prints its faults, elections, lost messages and broken\n"
     "properties. With the name of a message, such as web.1/1988, it prints the events of this message, and what\n"
     "happened to the nodes meanwhile. 'crashq list events' explains the events. If a trace does not start at the\n"
     "beginning, it first lists the leaders, the nodes that are down, and the faults that have not ended.\n"
     "\n"
     "--as svg draws a diagram in which time runs down: crashq trace out/latest web.1/1988 --as svg >story.svg\n"
     "\n"
     "In a counterexample of 'crashq check', times are numbers of actions, and --around 12 shows actions 7 to 17."},
    {"hunt", command_hunt, "[FILE]",
     "swarm for first seed runs resume shard on shards set only jobs out force json quiet",
     "search many seeds for failures, and reduce one of each cause",
     "Runs the scenario with many seeds, and groups the failures by their cause: the broken property or the failed\n"
     "expectation, and the action of the last fault before it. Prints how many seeds failed for each cause, and\n"
     "reduces the first one to a short scenario, as 'crashq shrink' does. Random faults are useful here: 'faults:\n"
     "[{chaos: {}}]'.\n"
     "\n"
     "With --swarm, each seed also draws the faults and all keys that FILE leaves out: crashq hunt --swarm --for 60s\n"
     "\n"
     "The results are written to out/NAME-hunt-SEED: result.json, and a directory for each cause. After Ctrl-C,\n"
     "--resume continues the search."},
    {"shrink", command_shrink, "RESULT", "jobs out force quiet",
     "reduce a failing run to a short scenario that fails for the same cause",
     "Repeats the failing run of a results directory, and removes faults, nodes, clients and settings from its\n"
     "scenario as long as it still fails for the same cause. The cause is the broken property or the failed\n"
     "expectation, and the action of the last fault before it.\n"
     "\n"
     "Prints the short scenario. The results are written to out/NAME-shrink-SEED, for 'crashq trace' and 'replay'."},
    {"plot", command_plot, "RESULT...", "kind output measure only where along panels against width font data quiet",
     "draw a figure of results as svg, png or pdf",
     "Draws a figure of one or more results directories of 'crashq run' or 'crashq compare'. It needs gnuplot.\n"
     "\n"
     "'crashq list plots' explains the kinds. Without --kind, it draws the trade-off or the differences of a\n"
     "comparison, the distribution over many seeds, or the timeline of one run. plots/README.md shows an example of\n"
     "each kind, and the files in plots/ set colours and layout.\n"
     "\n"
     "The default width is a column of a two-column paper, 88 mm, with text of 8 pt. A timeline is wider."},
    {"report", command_report, "RESULT...", "output as quiet", "write results as one page, as Markdown or as JUnit XML",
     "Writes a report of results directories of any command and any release: the conclusion in words, figures,\n"
     "outages with their causes, the story of the first lost message, tables, and the command that repeats it.\n"
     "\n"
     "HTML is one file that needs no network. For a run, it has a time slider that shows the cluster. Markdown is for\n"
     "pull requests, and JUnit XML for CI. The exit status is 0 if the report was written, whatever the verdicts are."},
    {"export", command_export, "RESULT", "as output every epoch", "write the metrics of a run for Prometheus",
     "Repeats a run, and writes the series that Prometheus would have scraped from its nodes, under RabbitMQ's names.\n"
     "'promtool tsdb create-blocks-from openmetrics' reads them."},
    {"alerts", command_alerts, "RESULT [RULES...]", "every json", "show when alert rules of Prometheus fire in a run",
     "Repeats a run, lets promtool evaluate alert rules on the metrics of its nodes, and prints how long after a\n"
     "fault each alert fires. RULES are rule files of Prometheus (default: the rules that ship with crashq)."},
    {"probe", command_probe, "HOST:PORT...", "measure queue warning critical timeout for as",
     "check a running cluster, for Nagios and Zabbix",
     "Reads the metrics ports of 'crashq serve' (default: CRASHQ_METRICS_URLS), and prints one measure as a plugin of\n"
     "Nagios. The exit status is 0 (OK), 1 (WARNING), 2 (CRITICAL) or 3 (UNKNOWN).\n"
     "\n"
     "Measures of nodes: down, alarms, connections, unconfirmed. Of queues: leaderless, ready, unacked, consumers.\n"
     "Rates: published, confirmed, delivered (per second), errors (percent), latency (seconds)."},
    {"validate", command_validate, "FILE...", "set json quiet", "check scenario files without running them",
     "Reads each scenario, and prints all problems of a file at once, as FILE:LINE:COLUMN: MESSAGE."},
    {"import", command_import, "DEFINITIONS", "config set quiet",
     "print the definitions of a RabbitMQ broker as a scenario",
     "Reads the definitions that 'rabbitmqctl export_definitions FILE' or the management plugin exported, and prints\n"
     "a scenario with the same queues, exchanges and bindings, and the profile of their version. Arguments, policies\n"
     "and defaults apply as in RabbitMQ. Producers and consumers are examples. With - as DEFINITIONS, it reads\n"
     "standard input.\n"
     "\n"
     "Settings that are not simulated are listed as notes, and as comments in the scenario."},
    {"audit", command_audit, "FILE", "config seed runs set only all jobs out force json quiet",
     "run standard failures against each queue, and name remedies",
     "Runs standard failures against a scenario, or against the definitions of a RabbitMQ broker: a process dies, a\n"
     "machine dies, a pause, a partition, a rolling restart, a power loss of all nodes, and a stuck consumer.\n"
     "\n"
     "Prints the losses, rejections, outages and duplicates of each queue, worst first. For each risk it simulates\n"
     "other settings, and names those that help. The results have a scenario for each run. Risks do not change the\n"
     "exit status."},
    {"list", command_list, "TOPIC...", "",
     "explain keys, faults, measures, properties, events, marks, distributions or plots",
     "Explains the entries of a topic, one per line. Topics: keys, faults, measures, properties, events,\n"
     "marks (rare situations that a hunt looks for), distributions, plots, profiles (real brokers and clients)."},
    {"example", command_example, "[NAME]", "", "list the shipped scenarios, or print one",
     "Lists the scenarios that ship with crashq. With a name, with or without its folder, it prints that scenario:\n"
     "\n"
     "  crashq example primary-crash >crash.yaml\n"
     "  crashq compare crash.yaml --runs 30"},
    {"describe", command_describe, "TOPIC", "", "print the man page, the bash completion or a JSON Schema of scenarios",
     "Prints a description of crashq for another program. Topics: man (the man page), completion (for bash), schema\n"
     "(a JSON Schema of scenarios, for editors). 'make install' installs all three."},
    {"stream-events", command_stream, "FILE", "seed set only", NULL,
     "Writes the events that --verify-determinism compares."},
};

const struct command *command_find(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++)
        if (strcmp(name, commands[i].name) == 0)
            return &commands[i];
    return NULL;
}

const struct command *command_at(size_t index)
{
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++)
        if (commands[i].line != NULL && index-- == 0)
            return &commands[i];
    return NULL;
}

void command_unknown(const char *name)
{
    struct nearest nearest = {.text = name};
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++)
        if (commands[i].line != NULL)
            nearest_offer(&nearest, commands[i].name);
    if (nearest.best != NULL)
        cli_say(stderr, "crashq: there is no command '%s', did you mean '%s'?\n", name, nearest.best);
    else
        cli_say(stderr, "crashq: there is no command '%s'; see 'crashq --help'\n", name);
}

void commands_usage(FILE *to)
{
    fprintf(to, "crashq %s: a crash-test lab for message queues\n\nusage: crashq COMMAND [options] FILE...\n\n",
            CRASHQ_VERSION);
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++)
        if (commands[i].line != NULL)
            fprintf(to, "  %-10s %s\n", commands[i].name, commands[i].line);
    fprintf(to, "\n'crashq COMMAND --help' describes a command. To start: crashq example one-node | crashq run -\n\n"
                "exit status  0 everything held, 1 an expectation or a promised property was violated, 2 bad input,\n"
                "             3 vacuous: something was not tested, 4 input or output error, 70 internal error,\n"
                "             130 interrupted\n");
}
