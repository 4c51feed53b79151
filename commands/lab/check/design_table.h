/* The table of `crashq check --replication`: whether each design can harm a message, and with which faults.
 *
 * A cell takes up to three brief checks, whose only expectation forbids that harm (design_cells.c). If none of them has
 * a counterexample, simulations look for the harm too (design_simulations.c). */
#ifndef CRASHQ_LAB_CHECK_DESIGN_TABLE_H
#define CRASHQ_LAB_CHECK_DESIGN_TABLE_H

#include "commands/lab/check/check.h"

enum { ROW_LOST, ROW_DUPLICATED, ROW_WITHOUT_DEDUPE, ROW_REORDERED, HARM_ROWS };

struct harm_row {
    const char *name;                      /* in result.json, and in the names of folders */
    const char *set;                       /* makes a check fail at this harm */
    const char *measure;                   /* counts it in a run */
    enum property property;                /* that it breaks */
    const char *messages, *messages_least; /* of each producer, usually and with several faults */
};
extern const struct harm_row harm_rows[HARM_ROWS];

/* A standard failure in which a simulation had a harm that the search has not found. */
struct simulated_harm {
    char *failure;
    uint64_t seed;
    uint32_t faults;     /* as a search would count them */
    bool beyond_checker; /* a search has no action like one of them */
};

/* Schedules in which the harm does not occur. */
struct cleared_bounds {
    uint32_t faults, messages, reorderings;
};

struct design_cell {
    bool exists;
    char *untested;                   /* why the searches say nothing; NULL: they do */
    struct checked *failed;           /* the check with a counterexample; NULL: there is none */
    struct cleared_bounds cleared[2]; /* by the rounds, with ascending faults */
    guint cleared_count;
    uint64_t walks;
    GArray *simulated; /* struct simulated_harm */
};

struct design_column {
    const struct scenario *scenario; /* a variant of the table's scenario */
    struct design_cell cells[HARM_ROWS];
};

struct design_table {
    const struct scenario *base;
    struct design_column *columns;
    guint column_count;
    guint seeds; /* of the simulations; 0: there were none */
};

/* Whether the search has finished a round, and has found no counterexample. */
static inline bool cell_has_none(const struct design_cell *cell)
{
    return cell->exists && cell->untested == NULL && cell->failed == NULL;
}

static inline bool cell_needs_simulation(const struct design_cell *cell)
{
    return cell->exists && cell->failed == NULL;
}

/* design_cells.c */
void column_search(struct design_column *column, const struct scenario *base, struct search_wishes wishes);

/* design_simulations.c: runs the standard failures for the cells without a counterexample. */
void designs_simulate(struct design_table *table, const struct search_wishes *wishes);

#endif
