/* Words the line of a report that tells how far a simulated result applies to a real broker. The scenario may match
 * measurements of that broker (recordings), only use defaults from its source code (a profile), or do neither. A doubt
 * names a figure that may differ on the real broker. */
#include "sim/scenario/profiles/evidence.h"

#include "sim/scenario/in_sync.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/profiles/profile_limits.h"
#include "sim/scenario/profiles/recordings.h"
#include "sim/scenario/profiles/situations.h"
#include "sim/scenario/yaml/text_file.h"

#define ALL_FIGURES "outages and counts of messages"
#define QUEUES_COMPARED_MAX 64 /* far more than a recording has, so further queues cannot change the first word */
#define NAMED_MAX 8

struct evidence {
    char *line, *lack;
    bool lacks_design;
    unsigned queues;        /* bits of enum profile_scope; 0: the line describes only crashq's own broker */
    GArray *caveats;        /* struct recorded_caveat, or NULL */
    GPtrArray *client_gaps; /* struct profile_gap of the libraries of consumers, if their queue is in its scope */
    char *short_line;       /* NULL: the same as `line` */
};

static void word_add(GPtrArray *words, const char *word)
{
    if (!g_ptr_array_find_with_equal_func(words, word, g_str_equal, NULL))
        g_ptr_array_add(words, (char *)word);
}

static void words_append(GString *line, const char *label, const GPtrArray *words)
{
    for (guint i = 0; i < MIN(words->len, NAMED_MAX); i++)
        g_string_append_printf(line, "%s%s", i == 0 ? label : ", ", (const char *)words->pdata[i]);
    if (words->len > NAMED_MAX)
        g_string_append_printf(line, " and %u more", words->len - NAMED_MAX);
}

/* Whether a value differs from that of the profile, or else from the default. */
static bool value_is_own(const struct tree_node *value, const struct key *key)
{
    if (value->row || value->kind == TREE_TEXT) {
        g_autofree char *written = value->text ? g_strdup(value->text) : tree_inline(value);
        return g_strcmp0(written, value->row ? value->row->value : key->fallback) != 0;
    }
    bool own = false, map = value->kind == TREE_MAP;
    for (guint i = 0; !own && i < value->items->len; i += 1 + map) {
        const struct key *inner = map ? key_find(key->inner, ((struct tree_node *)value->items->pdata[i])->text) : key;
        own = !inner || value_is_own(value->items->pdata[i + map], inner);
    }
    return own;
}

/* Adds the keys with which the scenario changes the behaviour of the broker. */
static void changes_add(GPtrArray *changes, const struct tree_node *map, enum key_place place)
{
    static const char *const of_setup[] = {"nodes", "boot-time", "cpu",      "connect",
                                           "disk",  "replicas",  "recovery", NULL};
    static const char *const of_rules[] = {
        "ttl",    "max-length", "max-bytes", "overflow", "dead-letter", "priorities", "single-active-consumer",
        "memory", NULL};
    for (guint i = 0; i < map->items->len; i += 2) {
        const struct tree_node *name = map->items->pdata[i], *value = map->items->pdata[i + 1];
        bool setup = g_strv_contains(of_setup, name->text) || (g_str_equal(name->text, "replication") && !value->row);
        setup |= g_str_equal(name->text, "catch-up") && !value->row && g_strcmp0(value->text, "false") == 0 &&
                 g_strcmp0(tree_get(map, "replication")->text, "active") == 0; /* its default */
        setup |= g_str_equal(name->text, "confirm-after") && /* the producers of an active queue count the confirms */
                 g_strcmp0(tree_get(map, "replication")->text, "active") == 0;
        if (!setup && !g_strv_contains(of_rules, name->text) && value_is_own(value, key_find(place, name->text)))
            word_add(changes, name->text);
    }
}

/* ---- rules that crashq lacks ---- */

static void client_gaps_find(struct evidence *evidence, const struct scenario *scenario, const struct tree_node *root)
{
    const struct tree_node *group;
    for (guint i = 0; (group = tree_entry(root, "consumers", i)) != NULL; i++) {
        const struct tree_node *name = tree_get(group, "client");
        const struct profile *client = profile_find(client_profiles, name ? name->text : NULL);
        unsigned scope = profile_queue_scope(tree_entry(root, "queues", scenario->consumers[i].queue));
        for (const struct profile_gap *gap = client ? client->gaps : NULL; gap && gap->rule; gap++)
            if ((gap->scope & scope) != 0 && !g_ptr_array_find(evidence->client_gaps, gap, NULL))
                g_ptr_array_add(evidence->client_gaps, (void *)gap);
    }
}

/* A gap of idempotent producers matters only if one of them publishes to an unreplicated queue. */
static bool lacks_subject(const struct scenario *scenario, const struct profile_gap *gap)
{
    bool lacks = gap->of_idempotence;
    for (uint32_t i = 0; lacks && i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        lacks = !scenario_is_idempotent(scenario, producer) || producer->queue >= scenario->queue_count ||
                scenario->queues[producer->queue].replication != REPLICATION_NONE;
    }
    return lacks;
}

/* Each struct profile_gap that matters if these faults occur; `injected` NULL: all of them. */
static GArray *gaps_met(const struct scenario *scenario, const struct evidence *evidence, const bool *injected,
                        unsigned unmet)
{
    static const struct profile_gap of_all_brokers[] = {
        {FOR_QUEUES, WHEN_DISK_DAMAGED, .rule = "its reaction to a damaged disk"},
        {FOR_QUEUES, WHEN_DISK_FAILS, .rule = "its reaction to a disk error"},
        {0}};
    const struct profile_gap *const tables[] = {of_all_brokers, scenario->profile->gaps};
    GArray *gaps = g_array_new(FALSE, FALSE, sizeof(struct profile_gap));
    unsigned situations = situations_of(scenario, injected) & ~unmet;
    bool only_logs = scenario->has_logs;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        only_logs &= scenario->queues[scenario->consumers[i].queue].is_log;
    for (size_t i = 0; i < G_N_ELEMENTS(tables); i++)
        for (const struct profile_gap *gap = tables[i]; gap->rule; gap++)
            if ((gap->scope & evidence->queues) != 0 && (gap->when & situations) != 0 &&
                (gap->only == 0 || (gap->only & scenario->profile->member) != 0) &&
                !((gap->when & UNLESS_ONLY_LOGS) && only_logs) && !lacks_subject(scenario, gap))
                g_array_append_val(gaps, *gap);
    for (guint i = 0; i < evidence->client_gaps->len; i++)
        if ((((const struct profile_gap *)evidence->client_gaps->pdata[i])->when & situations) != 0)
            g_array_append_vals(gaps, evidence->client_gaps->pdata[i], 1);
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        struct profile_gap gap = {.rule = scenario->faults[i].kind->unmodelled};
        if (gap.rule && (!injected || injected[i]))
            g_array_append_val(gaps, gap);
    }
    return gaps;
}

static void gaps_append(GString *line, const struct scenario *scenario, const struct evidence *evidence)
{
    g_autoptr(GArray) gaps = gaps_met(scenario, evidence, NULL, 0);
    g_autoptr(GPtrArray) rules = g_ptr_array_new();
    for (guint i = 0; i < gaps->len; i++)
        word_add(rules, g_array_index(gaps, struct profile_gap, i).rule);
    words_append(line, "; not modelled: ", rules);
}

/* ---- recordings ---- */

/* The enum profile_scope of a queue; 0: the broker has no such queue. Active replication needs only independent nodes,
 * but counts only if it was recorded. */
static unsigned queue_scope(const struct profile *profile, const struct tree_node *queue)
{
    unsigned scope = profile_queue_scope(queue);
    for (const struct recorded_case *recorded = recorded_cases; scope == 0 && recorded->profile; recorded++)
        if (g_str_equal(recorded->profile, profile->name) && g_str_equal(recorded->replication, "active"))
            scope = FOR_SINGLE;
    return scope & profile_queue_scopes(profile);
}

/* Those of the profile, or those of all profiles with its broker and major version. */
static GPtrArray *cases_of(const struct profile *profile, bool related)
{
    GPtrArray *cases = g_ptr_array_new();
    for (const struct recorded_case *recorded = recorded_cases; recorded->profile; recorded++) {
        const struct profile *other = profile_find(broker_profiles, recorded->profile);
        bool relative = g_str_equal(other->title, profile->title) &&
                        strncmp(other->version, profile->version, strcspn(profile->version, ".") + 1) == 0;
        if (related ? relative : other == profile)
            g_ptr_array_add(cases, (void *)recorded);
    }
    return cases;
}

/* False: the profile has no recording. Those of its relatives then cover nothing, but their differences cast doubt. */
static bool coverage_find(struct coverage *coverage, const struct scenario *scenario, const struct tree_node *tree)
{
    g_autoptr(GPtrArray) own = cases_of(scenario->profile, false), cases = cases_of(scenario->profile, own->len == 0);
    for (uint32_t queue = 0; cases->len > 0 && queue < MIN(scenario->queue_count, QUEUES_COMPARED_MAX); queue++) {
        struct facts facts;
        facts_init(&facts, scenario, tree, queue);
        coverage_add(coverage, cases, &facts, queue);
        facts_clear(&facts);
    }
    if (own->len == 0) {
        g_ptr_array_set_size(coverage->outside, 0);
        g_ptr_array_set_size(coverage->unset, 0);
    }
    return own->len > 0;
}

static void recorded_append(GString *line, const struct scenario *scenario, const struct coverage *coverage,
                            bool lacks_rules)
{
    const char *version = ((const struct recorded_case *)coverage->alike->pdata[0])->version;
    guint agreeing = 0, count = coverage->alike->len;
    for (guint i = 0; i < count; i++)
        agreeing += ((const struct recorded_case *)coverage->alike->pdata[i])->differences[0].figure == NULL;
    if (coverage->caveats->len > 0 || lacks_rules)
        g_string_append_printf(line, "recorded on %s %s", scenario->profile->title, version);
    else
        g_string_append_printf(line,
                               "measured on %s %s (" ALL_FIGURES "); the prediction agrees in %u of %u recorded case%s "
                               "with these faults%s",
                               scenario->profile->title, version, agreeing, count, count == 1 ? "" : "s",
                               agreeing < count ? ", and the others are less like this scenario" : "");
    if ((situations_of(scenario, NULL) & WHEN_POWER_FAILS) != 0)
        g_string_append(line, "; the real disk lost nothing");
}

static void differences_append(GString *line, const GArray *caveats)
{
    g_autoptr(GPtrArray) figures = g_ptr_array_new();
    for (guint i = 0; i < caveats->len; i++)
        word_add(figures, g_array_index(caveats, struct recorded_caveat, i).difference->figure);
    words_append(line, "; the prediction DIFFERS from similar recordings in ", figures);
}

/* ---- the line ---- */

/* NULL: the broker has all rules of the scenario, which are then in *ret_rules. */
static char *rules_refusal(const struct scenario *scenario, unsigned *ret_rules)
{
    const struct profile *profile = scenario->profile;
    unsigned of_cluster = rules_of_cluster(scenario), all = 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        unsigned used = of_cluster | rules_of_queue(&scenario->queues[i]);
        unsigned foreign = used & ~profile_rules(profile, scenario->queues[i].quorum ? DESIGN_QUORUM : DESIGN_NONE);
        if (foreign != 0)
            return g_strdup_printf("such a queue of %s %s does not have crashq's %s", profile->title, profile->version,
                                   rule_name(foreign));
        all |= used;
    }
    *ret_rules = all;
    return NULL;
}

static void rules_append(GString *line, const char *label, unsigned rules)
{
    for (unsigned rest = rules; rest != 0; rest &= rest - 1)
        g_string_append_printf(line, "%s%s", rest == rules ? label : ", ", rule_name(rest));
}

static char *line_find(struct evidence *evidence, const struct scenario *scenario, const struct tree_node *root,
                       const struct tree_node *tree, bool served)
{
    const struct profile *profile = scenario->profile;
    const struct tree_node *queue;
    g_autoptr(GPtrArray) changes = g_ptr_array_new();
    unsigned queues = 0;
    unsigned rules = 0;
    if (scenario->exchange_count > 0 && (profile_rules(profile, DESIGN_NONE) & RULE_EXCHANGES) == 0)
        evidence->lack = g_strdup_printf("%s has no exchanges", profile->title);
    else
        evidence->lack = rules_refusal(scenario, &rules);
    bool imitated = evidence->lack == NULL;
    changes_add(changes, tree_get(root, "cluster"), IN_CLUSTER);
    for (guint i = 0; (queue = tree_entry(root, "queues", i)) != NULL; i++) {
        enum design design = design_of_queue(root, tree_name_at(tree_get(root, "queues"), i));
        bool has_design = profile_has_design(profile, design);
        if (!has_design) {
            bool has_kind = (profile_queue_scope(queue) & profile_queue_scopes(profile)) != 0;
            g_free(evidence->lack);
            evidence->lack = g_strdup_printf("%s %s has no 'replication: %s'", profile->title, profile->version,
                                             has_kind ? design_names[design] : tree_get(queue, "replication")->text);
            evidence->lacks_design = true;
        }
        imitated = imitated && (has_design || (design == DESIGN_ACTIVE && queue_scope(profile, queue) != 0));
        queues |= queue_scope(profile, queue);
        changes_add(changes, queue, IN_QUEUE);
    }
    if (!imitated)
        return g_strconcat(EVIDENCE_PROFILE_DENIED, evidence->lack, NULL);
    struct coverage coverage;
    coverage_init(&coverage);
    bool recorded = coverage_find(&coverage, scenario, tree);
    for (guint i = 0; i < coverage.unset->len; i++)
        g_ptr_array_add(coverage.outside, g_strdup(coverage.unset->pdata[i]));
    if (recorded && served) { /* the file tells neither the queues of the program nor the nodes that it chooses */
        g_ptr_array_set_size(coverage.outside, 0);
        g_ptr_array_add(coverage.outside, g_strdup("a real program"));
    }
    g_autoptr(GString) line = g_string_new(NULL), lists = g_string_new(NULL);
    evidence->queues = queues;
    client_gaps_find(evidence, scenario, root);
    if (recorded && coverage.outside->len == 0) {
        g_autoptr(GArray) gaps = gaps_met(scenario, evidence, NULL, 0);
        recorded_append(line, scenario, &coverage, gaps->len > 0);
    } else {
        g_string_printf(line, "read in the source of %s %s (settings only), not measured", profile->title,
                        profile->version);
        rules_append(lists, "; modelled on RabbitMQ 4.2: ", rules);
        words_append(lists, "; the scenario changes ", changes);
        words_append(lists, "; outside the recordings: ", coverage.outside);
    }
    gssize lists_at = (gssize)line->len;
    differences_append(line, coverage.caveats);
    gaps_append(line, scenario, evidence);
    evidence->caveats = g_array_ref(coverage.caveats);
    coverage_clear(&coverage);
    evidence->short_line = text_escaped(line->str, "");
    return text_escaped(g_string_insert(line, lists_at, lists->str)->str, "");
}

struct evidence *evidence_find(const struct scenario *scenario, const struct tree_node *root,
                               const struct tree_node *tree, bool served)
{
    struct evidence *evidence = g_new0(struct evidence, 1);
    evidence->client_gaps = g_ptr_array_new();
    evidence->line = line_find(evidence, scenario, root, tree, served);
    return evidence;
}

void evidence_free(struct evidence *evidence)
{
    if (!evidence)
        return;
    g_clear_pointer(&evidence->caveats, g_array_unref);
    g_ptr_array_unref(evidence->client_gaps);
    g_free(evidence->line);
    g_free(evidence->short_line);
    g_free(evidence->lack);
    g_free(evidence);
}

char *evidence_text(const struct scenario *scenario)
{
    if (scenario->model != MODEL_BROKER)
        return g_strdup("describes only this model");
    return g_strdup(scenario->evidence ? scenario->evidence->line : EVIDENCE_NO_PROFILE);
}

char *evidence_shortened(const char *line)
{
    g_auto(GStrv) clauses = g_strsplit(line, "; ", -1);
    GString *kept = g_string_new(NULL);
    for (char **clause = clauses; *clause != NULL; clause++)
        if (!g_str_has_prefix(*clause, "outside the recordings") &&
            !g_str_has_prefix(*clause, "the scenario changes") && !g_str_has_prefix(*clause, "modelled on"))
            g_string_append_printf(kept, "%s%s", kept->len > 0 ? "; " : "", *clause);
    return g_string_free(kept, FALSE);
}

char *evidence_short_text(const struct scenario *scenario)
{
    const struct evidence *evidence = scenario->model == MODEL_BROKER ? scenario->evidence : NULL;
    return evidence && evidence->short_line ? g_strdup(evidence->short_line) : evidence_text(scenario);
}

const char *evidence_lack(const struct scenario *scenario)
{
    return scenario->evidence ? scenario->evidence->lack : NULL;
}

bool evidence_lacks_design(const struct scenario *scenario)
{
    return scenario->evidence && scenario->evidence->lacks_design;
}

/* ---- doubts about runs ---- */

static bool caveat_is_met(const struct scenario *scenario, const struct recorded_caveat *caveat, const bool *injected)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (injected[i] && scenario->faults[i].entry == caveat->entry)
            return true;
    return caveat->entry == UINT32_MAX;
}

/* Names the queues for which this figure is doubtful, and the recording that differs most. NULL: there is none. */
static char *difference_sentence(const struct scenario *scenario, const char *figure, const bool *injected)
{
    const GArray *caveats = scenario->evidence->caveats;
    const struct recorded_caveat *worst = NULL;
    g_autoptr(GPtrArray) queues = g_ptr_array_new();
    for (guint i = 0; i < caveats->len; i++) {
        const struct recorded_caveat *caveat = &g_array_index(caveats, struct recorded_caveat, i);
        if (!g_str_equal(caveat->difference->figure, figure) || !caveat_is_met(scenario, caveat, injected))
            continue;
        word_add(queues, scenario->queues[caveat->queue].name);
        if (!worst || caveat->difference->factor > worst->difference->factor)
            worst = caveat;
    }
    if (!worst)
        return NULL;
    GString *sentence = g_string_new("Doubtful: ");
    words_append(g_string_append(sentence, figure), " in ", queues);
    g_string_append_printf(sentence, ". In the similar recording %s (queue %s), crashq predicts %s, and %s %s had %s.",
                           worst->recorded->recording, worst->recorded->queue, worst->difference->predicted,
                           scenario->profile->title, worst->recorded->version, worst->difference->measured);
    return g_string_free(sentence, FALSE);
}

/* Takes the sentence, which can be NULL. */
static void sentence_add(GPtrArray *sentences, char *sentence)
{
    if (sentence && !g_ptr_array_find_with_equal_func(sentences, sentence, g_str_equal, NULL))
        g_ptr_array_add(sentences, sentence);
    else
        g_free(sentence);
}

bool evidence_has_gap(const struct scenario *scenario, const bool *injected, unsigned unmet)
{
    if (!scenario->evidence || scenario->evidence->queues == 0)
        return false;
    g_autoptr(GArray) gaps = gaps_met(scenario, scenario->evidence, injected, unmet);
    return gaps->len > 0;
}

GPtrArray *evidence_limits_reached(const struct scenario *scenario, const bool *injected, unsigned unmet)
{
    const unsigned limits = WHEN_MESSAGES_LARGE | WHEN_PRODUCER_FILLS | WHEN_CONSUMER_ABSENT;
    GPtrArray *sentences = g_ptr_array_new_with_free_func(g_free);
    if (!scenario->evidence || scenario->evidence->queues == 0)
        return sentences;
    g_autoptr(GArray) gaps = gaps_met(scenario, scenario->evidence, injected, unmet);
    for (guint i = 0; i < gaps->len; i++) {
        const struct profile_gap *gap = &g_array_index(gaps, struct profile_gap, i);
        if ((gap->when & limits) != 0)
            sentence_add(sentences, g_strdup_printf("this run reaches a limit of %s that is not simulated: %s",
                                                    scenario->profile->title, gap->rule));
    }
    return sentences;
}

GPtrArray *evidence_caveats(const struct scenario *scenario, const bool *injected, unsigned unmet)
{
    GPtrArray *sentences = g_ptr_array_new_with_free_func(g_free);
    const struct evidence *evidence = scenario->evidence;
    if (!evidence || evidence->queues == 0)
        return sentences;
    g_autoptr(GPtrArray) figures = g_ptr_array_new();
    for (guint i = 0; i < evidence->caveats->len; i++)
        word_add(figures, g_array_index(evidence->caveats, struct recorded_caveat, i).difference->figure);
    for (guint i = 0; i < figures->len; i++)
        sentence_add(sentences, difference_sentence(scenario, figures->pdata[i], injected));
    g_autoptr(GArray) gaps = gaps_met(scenario, evidence, injected, unmet);
    for (guint i = 0; i < gaps->len; i++) {
        const struct profile_gap *gap = &g_array_index(gaps, struct profile_gap, i);
        sentence_add(sentences,
                     g_strdup_printf("Doubtful: %s. Not modelled for %s: %s.", gap->figure ? gap->figure : ALL_FIGURES,
                                     scenario->profile->title, gap->rule));
    }
    return sentences;
}
