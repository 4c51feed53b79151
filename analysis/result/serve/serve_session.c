/* Extends a scenario for `crashq serve`, in which a real client program uses the simulated broker. It adds the program
 * as one more client (the guest), and the queues that the program declares. */
#include "analysis/result/serve/serve_session.h"

#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"

#define NO_QUEUE "(no queue)"     /* the loader needs one */
#define NO_QUEUE_YET "(none yet)" /* ... also with simulated producers, where results of 5a858b3 keep the other */
#define TAIL_NS (10 * NS_PER_S)   /* after the guest, so that its last frames arrive */
#define QUORUM_REPLICAS 3         /* the default of x-quorum-initial-group-size */

static struct tree_node *section_of(struct tree_node *map, const char *key)
{
    if (tree_get(map, key) == NULL || tree_null(tree_get(map, key)))
        tree_put(map, key, tree_collection(TREE_MAP, (struct place){0}));
    return tree_get(map, key);
}

static void text_set(struct tree_node *map, const char *key, const char *text)
{
    tree_put(map, key, tree_text(text, (struct place){0}));
}

void served_commands_remove(struct tree_node *root)
{
    const struct tree_node *program = tree_get(root, "program");
    const struct tree_node *roles = program != NULL && program->kind == TREE_MAP ? tree_get(program, "roles") : NULL;
    for (guint i = 1; roles != NULL && roles->kind == TREE_MAP && i < roles->items->len; i += 2)
        if (((struct tree_node *)roles->items->pdata[i])->kind == TREE_MAP)
            tree_remove(roles->items->pdata[i], "command");
}

char *served_prepare(struct tree_node *root)
{
    struct tree_node *queues = section_of(root, "queues"), *producers = section_of(root, "producers");
    const struct tree_node *consumers = tree_get(root, "consumers");
    if (queues->kind != TREE_MAP || producers->kind != TREE_MAP)
        return NULL; /* the loader reports it */
    if (tree_get(producers, SERVED_GUEST) != NULL || (consumers != NULL && tree_get(consumers, SERVED_GUEST) != NULL))
        return g_strdup("the name '" SERVED_GUEST "' stands for the real clients: give the simulated one another name");
    served_commands_remove(root);
    if (queues->items->len == 0)
        text_set(section_of(queues, producers->items->len > 0 ? NO_QUEUE_YET : NO_QUEUE), "replication", "none");
    struct tree_node *guest = section_of(producers, SERVED_GUEST);
    text_set(guest, "queue", ((const struct tree_node *)queues->items->pdata[0])->text);
    text_set(guest, "rate", "1/s");
    return NULL;
}

/* ---- the beginning ---- */

/* Queues with the defaults of the scenario's profile. */
static struct scenario *samples_load(const struct scenario *scenario, GPtrArray **ret_problems)
{
    static const char *const kept[] = {"schema", "profile", "cluster"};
    struct tree_node *root = tree_collection(TREE_MAP, (struct place){0}), *queues = section_of(root, "queues");
    for (size_t i = 0; i < G_N_ELEMENTS(kept); i++)
        if (tree_get(scenario->tree, kept[i]) != NULL)
            tree_put(root, kept[i], tree_copy(tree_get(scenario->tree, kept[i])));
    text_set(section_of(queues, "classic"), "replication", "none");
    if (scenario->node_count > 1)
        text_set(section_of(queues, "quorum"), "replication", "quorum");
    g_free(served_prepare(root));
    struct scenario *samples = scenario_load_tree(scenario->file, root, NULL, ret_problems);
    tree_free(root);
    return samples;
}

void served_process_clear(struct served_process *process)
{
    g_free(process->name);
    g_free(process->client);
    g_free(process->error);
}

static void process_clear(gpointer process)
{
    served_process_clear(process);
}

GArray *served_processes_new(void)
{
    GArray *processes = g_array_new(FALSE, TRUE, sizeof(struct served_process));
    g_array_set_clear_func(processes, process_clear);
    return processes;
}

static void served_free(struct guest *guest)
{
    struct served *served = (struct served *)guest;
    for (guint i = 0; i < served->queues->len; i++)
        g_free(g_array_index(served->queues, struct served_queue, i).name);
    for (guint i = 0; i < served->faults->len; i++)
        g_free(g_array_index(served->faults, struct served_fault, i).text);
    for (guint i = 0; i < served->routes->len; i++)
        g_free(g_array_index(served->routes, struct reroute, i).queues);
    g_array_unref(served->routes);
    g_array_unref(served->queues);
    g_array_unref(served->faults);
    g_ptr_array_unref(served->work);
    g_array_unref(served->processes);
    g_clear_pointer(&served->virtual_time.limits, g_ptr_array_unref);
    g_byte_array_unref(served->inputs);
    g_hash_table_unref(served->names);
    scenario_free(served->samples);
    g_free(served);
}

static char *scenario_unfit(const struct scenario *scenario)
{
    const struct scenario_producer *guest = &scenario->producers[scenario->producer_count - 1];
    if (!g_str_equal(guest->name, SERVED_GUEST) || guest->count != 1 || guest->exchange != SCENARIO_NO_EXCHANGE)
        return g_strdup("the last producer must be '" SERVED_GUEST "', as 'crashq serve' has written it");
    if (scenario->model != MODEL_BROKER)
        return g_strdup("only the broker speaks AMQP: remove 'model'");
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (scenario->queues[i].replication == REPLICATION_ACTIVE)
            return g_strdup_printf("AMQP clients do not copy messages to the replicas of '%s' themselves: use "
                                   "replication: passive or quorum",
                                   scenario->queues[i].name);
    char *problem = NULL;
    for (uint32_t i = 0; i < scenario->fault_count && problem == NULL; i++)
        problem = served_check_fault(&scenario->faults[i]);
    return problem;
}

/* All queues of a node share a log with their strictest policy. So declared queues get the laxest one of the scenario,
 * and change nothing for its own queues. */
static void fsync_choose(struct served *served, const struct scenario *scenario)
{
    const struct scenario_queue *laxest = NULL;
    for (const struct scenario_queue *it = scenario->queues; it < scenario->queues + scenario->queue_count; it++)
        if (it->durable && (laxest == NULL || it->fsync > laxest->fsync ||
                            (it->fsync == laxest->fsync && it->fsync_interval_ns > laxest->fsync_interval_ns)))
            laxest = it;
    if (laxest == NULL)
        laxest = &served->samples->queues[served->samples->queue_count - 1];
    served->guest.fsync = laxest->fsync;
    served->guest.fsync_interval_ns = laxest->fsync_interval_ns;
}

/* The guest can publish to every queue, through every node. */
static void queue_enlist(struct scenario *scenario, uint32_t queue)
{
    struct scenario_producer *guest = &scenario->producers[scenario->producer_count - 1];
    guest->further[guest->further_count++] = queue;
    scenario->queues[queue].forwards = scenario->forwards;
    g_hash_table_add(served_of(scenario)->names, scenario->queues[queue].name);
}

static void scenario_open(struct scenario *scenario)
{
    struct scenario_producer *guest = &scenario->producers[scenario->producer_count - 1];
    guest->queue = SCENARIO_UNROUTABLE;
    guest->first_node = 0;
    guest->further = g_renew(uint32_t, guest->further, QUEUES_MAX);
    scenario->queues = g_renew(struct scenario_queue, scenario->queues, QUEUES_MAX);
    scenario->faults = g_renew(struct scenario_fault, scenario->faults, scenario->fault_count + GUEST_FAULTS);
    scenario->forwards = scenario->node_count > 1;
    scenario->drain_ns += TAIL_NS;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        queue_enlist(scenario, queue);
}

static bool has_only_stand_in(const struct scenario *scenario)
{
    for (uint32_t i = 0; i + 1 < scenario->producer_count; i++)
        if (scenario->producers[i].queue != SCENARIO_UNROUTABLE)
            return false;
    return scenario->queue_count == 1 && scenario->consumer_count == 0 && scenario->binding_count == 0 &&
           g_str_equal(scenario->queues[0].name, scenario->producer_count > 1 ? NO_QUEUE_YET : NO_QUEUE);
}

char *served_begin(struct scenario *scenario)
{
    char *problem = scenario_unfit(scenario);
    if (problem != NULL)
        return problem;
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *samples = samples_load(scenario, &problems);
    if (samples == NULL)
        return g_strdup_printf("clients cannot declare queues in this cluster: %s",
                               ((const struct scenario_problem *)problems->pdata[0])->message);
    if (has_only_stand_in(scenario))
        g_free(scenario->queues[--scenario->queue_count].name);
    struct served *served = g_new(struct served, 1);
    *served = (struct served){
        .guest = {.own_queues = scenario->queue_count, .own_faults = scenario->fault_count},
        .inputs = g_byte_array_new(),
        .queues = g_array_new(FALSE, FALSE, sizeof(struct served_queue)),
        .faults = g_array_new(FALSE, FALSE, sizeof(struct served_fault)),
        .work = g_ptr_array_new_with_free_func(g_free),
        .processes = served_processes_new(),
        .routes = g_array_new(FALSE, FALSE, sizeof(struct reroute)),
        .names = g_hash_table_new(g_str_hash, g_str_equal),
        .samples = samples,
        .planned_ns = scenario->duration_ns + scenario->drain_ns,
    };
    scenario->guest = &served->guest;
    scenario->guest_free = served_free;
    fsync_choose(served, scenario);
    scenario_open(scenario);
    return NULL;
}

/* ---- additions ---- */

void served_add_input(struct scenario *scenario, const struct guest_input *input)
{
    struct served *served = served_of(scenario);
    uint8_t bytes[GUEST_INPUT_BYTES_MAX];
    g_byte_array_append(served->inputs, bytes, guest_input_write(input, bytes));
    served->guest.inputs = served->inputs->data;
    served->guest.input_bytes = served->inputs->len;
}

/* A queue that was deleted and declared again has measures of its own, such as those of "orders#7". */
static char *name_unused(const struct scenario *scenario, const char *name)
{
    GString *unused = g_string_new(name);
    while (unused->len == 0 || g_hash_table_contains(served_of(scenario)->names, unused->str))
        g_string_append_printf(unused, "#%u", scenario->queue_count + 1);
    return g_string_free(unused, FALSE);
}

/* A scenario cannot have a Raft group of one. Its member needs no vote, so it leads soon after each start. */
static void quorum_of_one(struct scenario_queue *queue)
{
    queue->quorum = queue->catch_up = queue->pre_vote = true;
    queue->replication = REPLICATION_PASSIVE;
    queue->confirm_after = CONFIRM_AFTER_MAJORITY;
    queue->on_disconnect = queue->on_suspect = variate_constant(NS_PER_MS);
}

bool served_add_queue(struct scenario *scenario, const struct served_queue *queue)
{
    struct served *served = served_of(scenario);
    if (scenario->queue_count == QUEUES_MAX)
        return false;
    struct served_queue kept = *queue;
    kept.name = g_strdelimit(text_escaped(queue->name, ""), "\"", '\'');
    g_array_append_val(served->queues, kept);
    uint32_t wished = queue->replicas == 0 ? QUORUM_REPLICAS : queue->replicas;
    uint32_t replicas = queue->quorum ? MIN(MIN(wished, REPLICAS_MAX), scenario->node_count) : 1;
    struct scenario_queue *added = &scenario->queues[scenario->queue_count];
    *added = served->samples->queues[replicas > 1];
    if (queue->quorum && replicas == 1)
        quorum_of_one(added);
    added->name = name_unused(scenario, kept.name);
    added->durable = queue->durable || queue->quorum;
    added->fsync = served->guest.fsync;
    added->fsync_interval_ns = served->guest.fsync_interval_ns;
    added->timeout = variate_constant(0); /* it would change the detectors of all nodes */
    added->delivery_limit = queue->delivery_limit;
    added->rules = queue->rules;
    added->dead_letter_exchange = SCENARIO_NO_EXCHANGE;
    scenario->has_dead_letters |= queue->rules.dead_letters != DEAD_LETTERS_NONE;
    added->first = queue->node;
    added->replicas = 0;
    for (uint32_t i = 0; i < replicas; i++)
        added->replicas |= node_bit((queue->node + i) % scenario->node_count);
    queue_enlist(scenario, scenario->queue_count++);
    return true;
}

const char *const served_ledger_words[SIGN_ONCE + 1] = {
    [SIGN_WANT] = "want", [SIGN_REFUSED] = "refused", [SIGN_DONE] = "done", [SIGN_ONCE] = "once"};

const char *served_ledger_pattern(const struct scenario *scenario, enum guest_sign sign)
{
    const char *const path[] = {"program", "ledger", served_ledger_words[sign]};
    const struct tree_node *node = scenario->tree;
    for (size_t i = 0; i < G_N_ELEMENTS(path) && node != NULL; i++)
        node = node->kind == TREE_MAP ? tree_get(node, path[i]) : NULL;
    return node != NULL ? node->text : NULL;
}

static void letters_note(struct scenario *scenario)
{
    const struct guest *guest = scenario->guest;
    struct guest_input input;
    for (uint32_t at = 0; at < guest->input_bytes && scenario->has_dead_letters;) {
        at += guest_input_read(guest->inputs + at, guest->input_bytes - at, &input);
        for (uint32_t i = 0; i < input.queue_count && input.kind == GUEST_DEAD_LETTER; i++)
            scenario->queues[input.queues[i]].receives_letters = true;
    }
}

/* A fault after the end of the guest would test nothing, so all faults end with it. */
void served_end(struct scenario *scenario)
{
    const struct guest_end *end = &scenario->guest->end;
    letters_note(scenario);
    served_routes_end(scenario);
    if (end->time_ns >= scenario->duration_ns)
        return;
    scenario->duration_ns = end->time_ns + 1;
    scenario->window_ns = MIN(scenario->window_ns, scenario->duration_ns);
    scenario->warm_up_ns = MIN(scenario->warm_up_ns, end->time_ns);
    scenario->heal = true;
}
