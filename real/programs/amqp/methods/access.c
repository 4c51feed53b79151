/* Checks that a client's user may access a queue or an exchange, for each command to the AMQP server of `crashq serve`.
 * Changed permissions take effect at once. */
#include "real/programs/amqp/internal.h"

static bool access_check(struct channel *channel, enum right right, const char *kind, const char *name)
{
    struct link *link = channel->link;
    const struct gateway *gateway = link->gateway;
    if (link->user == NULL)
        return true;
    if (link->accounts_revision != gateway->accounts->revision) {
        link->permission = user_permission(accounts_user(gateway->accounts, link->user), link->host->name);
        link->accounts_revision = gateway->accounts->revision;
    }
    bool named = gateway->dialect.names_right;
    return permission_covers(link->permission, right, name) ||
           refuse(channel, AMQP_ACCESS_REFUSED, "%s%saccess to %s '%s' in vhost '%s' refused for user '%s'",
                  named ? right_names[right] : "", named ? " " : "", kind, name, link->host->name, link->user);
}

bool access_queue(struct channel *channel, enum right right, const char *name)
{
    return access_check(channel, right, "queue", name);
}

bool access_exchange(struct channel *channel, enum right right, const char *name)
{
    return access_check(channel, right, "exchange", *name == '\0' ? "amq.default" : name);
}
