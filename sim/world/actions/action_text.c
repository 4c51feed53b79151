/* Names of actions, as traces show them and reproducers contain them:
 *
 *   boot n1                    accept web.1 -> n1          refuse web.1 -> n1         established web.1 -> n1
 *   deliver web.1 -> n1        notice web.1 -> n1          writable web.1 -> n1       break web.1 - n1 keep 0 1
 *   timer web.1 arrival        timer web.1 arrival 300     timer web.1 retry early    continue n1
 *   fsync n1                   restart n1                  crash n1                   crash n1 in-flight lost
 *   crash n1 power kept 2 torn short in-flight lost        crash n1 wiped             crash worker.1
 *   accept n2 -> n1            deliver n1 -> n2            give-up n1 -> n2           break n2 - n1 keep 0 1
 *   beat n1 -> n2              heartbeat n1 -> n2          look n2 -> n1
 *   stall worker.1 -> n1       resume worker.1 -> n1       repeat 3
 *   promote n1 standby         promote n4 first-site       promote n4 force           promote n4 force 3
 *   disk-error n1 kept 1 torn short                        corrupt n1 bit 32 back 2   corrupt n1 block   corrupt n1 end
 *
 * An arrow points from the sender to the receiver of a frame, of an opening or of the notice that a connection is gone.
 * For `writable` it points to the end that can receive frames again, for `give-up` and `look` to the peer that the
 * detector watches. In `break`, the opener comes first.
 *
 * `keep` counts the frames that still arrive at the opener and at the acceptor. " #2" after a pair names the second of
 * its two slots, which are used in turn. " cut 3" means that the node crashes after the first three outputs of the
 * step; a disk image may follow (" cut 3 power kept 1 torn zeroed"). " picks 1 0" lists the choices made inside the
 * step. " back 2" counts the synced records behind the damaged one. Numbers that are left out are 0. */
#include "models/base/check.h"
#include "models/contract/sites.h"
#include "sim/world/actions/action_kinds.h"
#include "sim/world/text.h"

static const char *const torn_words[] = {[TORN_SHORT] = "short", [TORN_ZEROED] = "zeroed"};
static const char *const damage_words[] = {[DAMAGE_BIT] = "bit", [DAMAGE_BLOCK] = "block", [DAMAGE_END] = "end"};
static const char *const promote_words[] = {
    [PROMOTE_FIRST_SITE] = "first-site", [PROMOTE_STANDBY] = "standby", [PROMOTE_BY_FORCE] = "force"};

/* ---- writing ---- */

static void put_word_number(struct text_writer *writer, const char *word, uint64_t number)
{
    text_put(writer, word);
    text_put_number(writer, number);
}

/* The end that the second name of a pair stands for. */
static unsigned pair_leads_to(enum action_names names, unsigned end)
{
    return names == NAMES_TO_END ? end : names == NAMES_FROM_END ? 1 - end : 1;
}

static void put_pair(struct text_writer *writer, const struct world_shape *shape, const struct action *action)
{
    enum action_names names = action_rows[action->kind].names;
    unsigned to = pair_leads_to(names, action->end);
    text_put(writer, shape->actors[shape_actor_at(shape, action->connection, 1 - to)].name);
    text_put(writer, names == NAMES_BOTH ? " - " : " -> ");
    text_put(writer, shape->actors[shape_actor_at(shape, action->connection, to)].name);
    if (shape_connection_turn(action->connection) == 1)
        text_put(writer, " #2");
}

static void put_kept(struct text_writer *writer, const struct action *action)
{
    if (action->kept != 0)
        put_word_number(writer, " kept ", action->kept);
    if (action->torn != TORN_NOTHING) {
        CHECK(action->torn <= TORN_ZEROED);
        text_put(writer, " torn ");
        text_put(writer, torn_words[action->torn]);
    }
}

static void put_image(struct text_writer *writer, const struct action *action)
{
    if (action->power)
        text_put(writer, " power");
    if (action->torn == TORN_WIPED)
        text_put(writer, " wiped");
    else if (action->power)
        put_kept(writer, action);
}

static void put_damage(struct text_writer *writer, const struct action *action)
{
    CHECK(action->argument <= DAMAGE_END);
    text_put(writer, " ");
    text_put(writer, damage_words[action->argument]);
    if (action->value != 0)
        put_word_number(writer, " ", action->value);
    if (action->kept != 0)
        put_word_number(writer, " back ", action->kept);
}

static void put_timer(struct text_writer *writer, const struct world_shape *shape, const struct action *action)
{
    const char *name = shape_timer_name(shape, action->actor, action->argument);
    text_put(writer, " ");
    if (name != NULL)
        text_put(writer, name);
    else
        text_put_number(writer, action->argument);
    if (action->value != 0)
        put_word_number(writer, " ", action->value);
    if (action->early)
        text_put(writer, " early");
}

static void put_values(struct text_writer *writer, const struct world_shape *shape, const struct action *action)
{
    switch ((enum action_values)action_rows[action->kind].values) {
    case VALUES_NONE:
        return;
    case VALUES_TIMER:
        put_timer(writer, shape, action);
        return;
    case VALUES_KEEP:
        put_word_number(writer, " keep ", action->keep[0]);
        put_word_number(writer, " ", action->keep[1]);
        return;
    case VALUES_SITE:
        text_put(writer, " ");
        text_put(writer, promote_words[action->argument]);
        if (action->value != 0)
            put_word_number(writer, " ", action->value);
        return;
    case VALUES_CRASH:
        put_image(writer, action);
        if (action->argument == ACTION_IN_FLIGHT_LOST)
            text_put(writer, " in-flight lost");
        return;
    case VALUES_IMAGE:
        put_kept(writer, action);
        return;
    case VALUES_DAMAGE:
        put_damage(writer, action);
        return;
    }
}

void action_text(const struct world_shape *shape, const struct action *action, char ret_text[ACTION_TEXT_MAX])
{
    struct text_writer writer = {.at = ret_text, .end = ret_text + ACTION_TEXT_MAX};
    CHECK(action->kind > ACTION_NONE && action->kind < ACTION_KINDS);
    text_put(&writer, action_rows[action->kind].word);
    text_put(&writer, " ");
    if (action_has_connection(action))
        put_pair(&writer, shape, action);
    else if (action_rows[action->kind].names == NAMES_COUNT)
        text_put_number(&writer, action->argument);
    else
        text_put(&writer, shape->actors[action->actor].name);
    put_values(&writer, shape, action);
    if (action->cut != 0) {
        put_word_number(&writer, " cut ", action->cut);
        put_image(&writer, action);
    }
    for (uint32_t i = 0; i < action->pick_count; i++)
        put_word_number(&writer, i == 0 ? " picks " : " ", action->picks[i]);
}

/* ---- reading ---- */

static bool take_actor(struct text_reader *reader, const struct world_shape *shape, uint32_t *ret_actor)
{
    for (uint32_t actor = 0; actor < shape->actor_count; actor++)
        if (text_take_word(reader, shape->actors[actor].name)) {
            *ret_actor = actor;
            return true;
        }
    return false;
}

static bool take_pair(struct text_reader *reader, const struct world_shape *shape, enum action_names names,
                      struct action *action)
{
    uint32_t from, to;
    if (!take_actor(reader, shape, &from) || !text_take_word(reader, names == NAMES_BOTH ? "-" : "->"))
        return false;
    struct text_reader before = *reader;
    if (!take_actor(reader, shape, &to))
        return false;
    uint32_t connection = shape_connection_between(shape, from, to, 0);
    bool either = names == NAMES_TO_END || names == NAMES_FROM_END;
    if (connection == SHAPE_NO_CONNECTION || (!either && shape_end_of(shape, connection, to) != 1)) {
        *reader = before;
        return false;
    }
    action->connection = connection + (text_take_word(reader, "#2") ? 1 : 0);
    if (either)
        action->end = (uint8_t)shape_end_of(shape, connection, names == NAMES_TO_END ? to : from);
    return true;
}

static bool take_u32(struct text_reader *reader, uint32_t *ret_number)
{
    uint64_t number;
    if (!text_take_number(reader, UINT32_MAX, &number))
        return false;
    *ret_number = (uint32_t)number;
    return true;
}

static bool take_kept(struct text_reader *reader, struct action *action)
{
    if (text_take_word(reader, "kept") && !take_u32(reader, &action->kept))
        return false;
    if (!text_take_word(reader, "torn"))
        return true;
    action->torn = text_take_word(reader, "short")    ? TORN_SHORT
                   : text_take_word(reader, "zeroed") ? TORN_ZEROED
                                                      : TORN_NOTHING;
    return action->torn != TORN_NOTHING;
}

static bool take_image(struct text_reader *reader, struct action *action)
{
    action->power = text_take_word(reader, "power");
    if (text_take_word(reader, "wiped"))
        action->torn = TORN_WIPED;
    return !action->power || action->torn == TORN_WIPED || take_kept(reader, action);
}

static bool take_damage(struct text_reader *reader, struct action *action)
{
    while (action->argument <= DAMAGE_END && !text_take_word(reader, damage_words[action->argument]))
        action->argument++;
    if (action->argument > DAMAGE_END)
        return false;
    text_take_number(reader, UINT32_MAX, &action->value);
    return !text_take_word(reader, "back") || take_u32(reader, &action->kept);
}

static bool take_command(struct text_reader *reader, struct action *action)
{
    while (action->argument <= PROMOTE_BY_FORCE && !text_take_word(reader, promote_words[action->argument]))
        action->argument++;
    if (action->argument == PROMOTE_BY_FORCE)
        text_take_number(reader, PROMOTIONS_MAX, &action->value);
    return action->argument <= PROMOTE_BY_FORCE;
}

static bool take_timer(struct text_reader *reader, const struct world_shape *shape, struct action *action)
{
    for (uint32_t timer = 0; timer < TIMERS_MAX; timer++) {
        const char *name = shape_timer_name(shape, action->actor, timer);
        if (name != NULL && text_take_word(reader, name)) {
            action->argument = timer;
            text_take_number(reader, UINT64_MAX, &action->value);
            action->early = text_take_word(reader, "early");
            return true;
        }
    }
    uint64_t timer;
    struct text_reader before = *reader;
    if (!text_take_number(reader, TIMERS_MAX - 1, &timer) || shape_timer_name(shape, action->actor, (uint32_t)timer)) {
        *reader = before;
        return false;
    }
    action->argument = (uint32_t)timer;
    text_take_number(reader, UINT64_MAX, &action->value);
    return true;
}

static bool take_crash(struct text_reader *reader, struct action *action)
{
    if (!take_image(reader, action))
        return false;
    if (!text_take_word(reader, "in-flight"))
        return true;
    action->argument = ACTION_IN_FLIGHT_LOST;
    return text_take_word(reader, "lost");
}

static bool take_values(struct text_reader *reader, const struct world_shape *shape, struct action *action)
{
    switch ((enum action_values)action_rows[action->kind].values) {
    case VALUES_NONE:
        return true;
    case VALUES_TIMER:
        return take_timer(reader, shape, action);
    case VALUES_KEEP:
        return text_take_word(reader, "keep") && take_u32(reader, &action->keep[0]) &&
               take_u32(reader, &action->keep[1]);
    case VALUES_SITE:
        return take_command(reader, action);
    case VALUES_CRASH:
        return take_crash(reader, action);
    case VALUES_IMAGE:
        return take_kept(reader, action);
    case VALUES_DAMAGE:
        return take_damage(reader, action);
    }
    return false;
}

static bool take_cut(struct text_reader *reader, struct action *action)
{
    uint64_t cut;
    if (action_rows[action->kind].values >= VALUES_CRASH || !text_take_word(reader, "cut"))
        return true;
    struct text_reader before = *reader;
    if (!text_take_number(reader, OUTPUTS_MAX - 1, &cut) || cut == 0) {
        *reader = before;
        return false;
    }
    action->cut = (uint16_t)cut;
    return take_image(reader, action);
}

static bool take_picks(struct text_reader *reader, struct action *action)
{
    uint64_t pick;
    if (!text_take_word(reader, "picks"))
        return true;
    while (action->pick_count < PICKS_MAX && text_take_number(reader, UINT16_MAX, &pick))
        action->picks[action->pick_count++] = (uint16_t)pick;
    return action->pick_count > 0;
}

static bool take_names(struct text_reader *reader, const struct world_shape *shape, struct action *action)
{
    enum action_names names = action_rows[action->kind].names;
    if (action_has_connection(action))
        return take_pair(reader, shape, names, action);
    if (names == NAMES_COUNT)
        return take_u32(reader, &action->argument);
    struct text_reader before = *reader;
    uint32_t actor;
    if (!take_actor(reader, shape, &actor))
        return false;
    if (names == NAMES_DISK && !shape_is_node(shape, actor)) {
        *reader = before;
        return false;
    }
    action->actor = (uint16_t)actor;
    return true;
}

static bool take_action(struct text_reader *reader, const struct world_shape *shape, struct action *action)
{
    for (uint8_t kind = ACTION_NONE + 1; kind < ACTION_KINDS && action->kind == ACTION_NONE; kind++)
        if (text_take_word(reader, action_rows[kind].word))
            action->kind = kind;
    return action->kind != ACTION_NONE && take_names(reader, shape, action) && take_values(reader, shape, action) &&
           take_cut(reader, action) && take_picks(reader, action) && *reader->at == '\0';
}

bool action_parse(const struct world_shape *shape, const char *text, struct action *ret_action, size_t *ret_at)
{
    struct text_reader reader = {.at = text};
    struct action action = {0};
    if (!take_action(&reader, shape, &action)) {
        *ret_at = (size_t)(reader.at - text);
        return false;
    }
    *ret_action = action;
    return true;
}
