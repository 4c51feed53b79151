/* Lists all kinds of harm that clients can suffer, such as lost messages, duplicates and outages, the worst first, and
 * computes their amounts for reports and for `expect.harm`. Each row has the severity, the words for reports, and the
 * measure that counts the harm, less its `parts`. */
#include "analysis/text/severity.h"

#include <math.h>
#include <string.h>

#include <glib.h>

#include "analysis/text/numbers.h"
#include "models/base/check.h"

/* As a user writes them. */
static const char *const severity_names[] = {
    [SEVERITY_NONE] = "none",
    [SEVERITY_UNAVAILABLE] = "outage",
    [SEVERITY_DELAYED] = "delayed-messages",
    [SEVERITY_DUPLICATED] = "duplicates",
    [SEVERITY_REJECTED] = "failed-publishes",
    [SEVERITY_STUCK] = "stuck-messages",
    [SEVERITY_UNFINISHED] = "unfinished-messages",
    [SEVERITY_LOST] = "lost-messages",
};

const struct harm_kind harm_kinds[HARM_KINDS] = {
    {"lost", SEVERITY_LOST, "messages lost between confirm and delivery", "Confirmed messages were lost",
     .path = "messages.lost"},
    {"lost_after_delivery", SEVERITY_LOST, "messages lost after a delivery", "Messages were lost after a delivery",
     "messages.unprocessed", .parts = {"messages.discarded", "messages.in_progress"}},
    {"undelivered", SEVERITY_LOST, "messages lost without a confirm", "Messages were sent and never delivered",
     "messages.missing",
     .parts = {"messages.lost", "messages.kept", "messages.kept_unconfirmed", "messages.expired", "messages.rejected",
               "messages.unanswered"}},
    {"dead_letters_lost", SEVERITY_LOST, "lost dead letters", "Dead letters were lost",
     .path = "messages.dead_letters_lost", .repeats = true},
    {"erased", SEVERITY_LOST, "erased messages", "Processed messages were erased from a log",
     .path = "messages.erased"},
    {"expired", SEVERITY_UNFINISHED, "expired messages", "Undelivered messages were expired, dropped or purged",
     .path = "messages.expired"},
    {"discarded", SEVERITY_UNFINISHED, "discarded messages", "Messages were discarded after a delivery",
     .path = "messages.discarded"},
    {"abandoned", SEVERITY_UNFINISHED, "messages whose consumer was away at the end",
     "Messages were left for a consumer that was away when the run ended", .path = "messages.abandoned",
     .repeats = true},
    {"unfinished", SEVERITY_UNFINISHED, "unfinished messages", "Messages were delivered and never finished",
     "messages.delivered", .parts = {"messages.consumed", "messages.unprocessed"}},
    {"in_progress", SEVERITY_UNFINISHED, "messages left at a consumer", "Messages were left at a consumer at the end",
     .path = "messages.in_progress"},
    {"kept", SEVERITY_UNFINISHED, "messages left in a queue", "Messages were left in a queue at the end",
     .path = "messages.kept"},
    {"kept_unconfirmed", SEVERITY_UNFINISHED, "unconfirmed messages left in a queue",
     "Messages without a confirm were left in a queue at the end", .path = "messages.kept_unconfirmed"},
    {"stuck", SEVERITY_STUCK, "stuck messages", "Messages were stuck at a consumer", .path = "messages.stuck"},
    {"rejected", SEVERITY_REJECTED, "rejected publishes", "Publishes were rejected", .path = "messages.rejected"},
    {"unanswered", SEVERITY_REJECTED, "unanswered publishes", "Publishes were never answered",
     .path = "messages.unanswered"},
    {"duplicated", SEVERITY_DUPLICATED, "duplicates", "Duplicates were processed", .path = "messages.duplicated"},
    {"publish_delay", SEVERITY_DELAYED, "delay of single confirms", "Some confirms came late",
     .path = "outage.publish.longest_delay"},
    {"delivery_delay", SEVERITY_DELAYED, "delay of single deliveries", "Some deliveries came late",
     .path = "outage.delivery.longest_delay"},
    {"publish_outage", SEVERITY_UNAVAILABLE, "publishing outage", "Publishing had outages", "outage.publish.longest",
     .windowed_path = "availability.publish.max_outage"},
    {"delivery_outage", SEVERITY_UNAVAILABLE, "delivery outage", "Delivery had outages", "outage.delivery.longest",
     .windowed_path = "availability.delivery.max_outage"},
    {"downtime", SEVERITY_UNAVAILABLE, "unnoticed downtime", "A queue had unnoticed downtime",
     .path = "system.downtime"},
};

const struct harm_kind *harm_kind_named(const char *key)
{
    const struct harm_kind *kind = harm_kinds;
    while (strcmp(kind->key, key) != 0) {
        kind++;
        CHECK(kind < harm_kinds + HARM_KINDS);
    }
    return kind;
}

const struct harm_kind *harm_kind_at(const char *path)
{
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
        if (kind->parts[0] == NULL && strcmp(kind->path, path) == 0)
            return kind;
    return NULL;
}

char *harm_witness_path(const struct harm_kind *kind)
{
    return harm_is_time(kind) ? g_strdup(kind->path) : g_strconcat("messages.", kind->key, NULL);
}

char *harm_amount_words(const struct harm_kind *kind, double amount)
{
    return value_words(harm_is_time(kind) ? MEASURE_SECONDS : MEASURE_COUNT, amount);
}

/* messages.unanswered also counts publishes that asked for no confirm. The error rate covers only the others, and
 * messages.failed adds those that a crashed producer never sent. */
static double part_value(const char *path, measure_reader *value, const void *source)
{
    double count = value(source, path);
    if (strcmp(path, "messages.unanswered") != 0 || !(count > 0))
        return count;
    double rate = value(source, "error_rate.publish");
    double failed = fmin(count, fmax(0, value(source, "messages.failed") - value(source, "messages.rejected")));
    if (isnan(rate) || rate >= 1)
        return isnan(rate) ? failed : count;
    double unconfirmed = round(value(source, "messages.acknowledged") * rate / (1 - rate));
    return fmin(count, fmax(failed, unconfirmed - value(source, "messages.rejected")));
}

double harm_amount(const struct harm_kind *kind, measure_reader *value, const void *source)
{
    double amount = part_value(kind->path, value, source);
    for (size_t i = 0; i < HARM_PARTS_MAX && kind->parts[i] != NULL && amount > 0; i++)
        amount -= fmax(0, part_value(kind->parts[i], value, source));
    return amount < 0 ? 0 : amount;
}

/* The name of a kind is its key. */
const struct harm_name *harm_names(void)
{
    static struct harm_name names[HARM_NAMES + 1];
    static gsize filled;
    if (!g_once_init_enter(&filled))
        return names;
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        struct harm_name *own = &names[harm_name_of_kind(kind)], *all = &names[harm_name_of_severity(kind->severity)];
        own->unit = all->unit = harm_is_time(kind) ? MEASURE_SECONDS : MEASURE_COUNT;
        g_strlcpy(own->name, kind->key, sizeof own->name);
        g_strlcpy(all->name, severity_names[kind->severity], sizeof all->name);
        g_strdelimit(own->name, "_", '-');
        own->line = kind->sentence;
    }
    g_once_init_leave(&filled, 1);
    return names;
}

struct property_harm property_harm(const char *property)
{
    static const struct {
        const char *property;
        struct property_harm harm;
    } rows[] = {
        {"durability", {SEVERITY_LOST, "A confirmed message can be lost"}},
        {"none-lost", {SEVERITY_LOST, "A message can be lost"}},
        {"none-lost-by-rule", {SEVERITY_LOST, "A TTL or a limit can remove a message"}},
        {"none-vanished", {SEVERITY_LOST, "A confirmed message can be lost"}},
        {"none-dropped", {SEVERITY_REJECTED, "A consumer can reject a message for good"}},
        {"none-duplicated", {SEVERITY_DUPLICATED, "A message can be processed twice"}},
        {"none-failed", {SEVERITY_REJECTED, "A publish can fail"}},
        {"dead-letter", {SEVERITY_LOST, "A dead letter can miss its queue"}},
        {"delivered", {SEVERITY_UNFINISHED, "A confirmed message can remain undelivered"}},
        {"answered", {SEVERITY_REJECTED, "A publish can remain unanswered"}},
        {"no-duplicate", {SEVERITY_DUPLICATED, "A message can be processed twice"}},
        {"enqueued-once", {SEVERITY_DUPLICATED, "A message can enter a queue twice, or out of order"}},
        {"settled-stays-settled", {SEVERITY_DUPLICATED, "A finished message can return"}},
        {"serves", {SEVERITY_UNAVAILABLE, "Publishing can stop although a majority works"}},
        {"leader-returns", {SEVERITY_UNAVAILABLE, "A queue can remain without a leader"}},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (strcmp(rows[i].property, property) == 0)
            return rows[i].harm;
    return (struct property_harm){SEVERITY_NONE, NULL};
}
