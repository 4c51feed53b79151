/* The state that the files of an audit share. Private to commands/audit. */
#ifndef CRASHQ_AUDIT_AUDITING_H
#define CRASHQ_AUDIT_AUDITING_H

#include "commands/audit/audit.h"
#include "commands/audit/trial.h"

struct audit_risk {
    const struct trial *trial;
    uint32_t queue;
    enum harm harm;
    const struct trial *remedied; /* NULL: no remedy helps */
    bool searched;
};

struct audit {
    const struct request *request;
    struct runner *runner; /* of audit_run() */
    const struct scenario *scenario; /* of the user */
    const struct tree_node *tree;
    guint64 seed;
    double tolerated_s; /* a longer outage is a risk */
    GPtrArray *setups;  /* struct setup; the first has no remedies */
    GPtrArray *trials;  /* struct trial; the first `failures` are those of the first setup */
    guint failures;
    GArray *rows;     /* struct audit_row, the worst queue first, and within it the worst failure */
    GArray *risks;    /* struct audit_risk, the worst harm first */
    GPtrArray *notes; /* char * */
    bool interrupted; /* in the search for remedies */
};

struct audit_row {
    const struct trial *trial;
    uint32_t queue;
};

static inline const struct audit_figure *figure_of(const struct trial *trial, uint32_t queue, enum harm harm)
{
    return &trial->cells[queue].figures[harm];
}

bool audit_is_risk(const struct audit *audit, const struct trial *trial, uint32_t queue, enum harm harm);
/* The cases (struct audit_case) of the table, of the chosen remedies, and with a problem. The caller frees it. */
GPtrArray *audit_cases(const struct audit *audit);

#endif
