/* The ids of messages. They tell which publishes repeat an earlier one, and which work of the ledger a message carries.
 *
 * An id can be the message-id, the correlation-id, a header, a field of a JSON body, a short body, or its last word.
 * Only digests are kept, and only in memory, because a short text could be guessed from one. */
#ifndef CRASHQ_SERVE_MESSAGE_IDS_H
#define CRASHQ_SERVE_MESSAGE_IDS_H

#include <glib.h>

#include "commands/programs/amqp/door.h"

#define MESSAGE_ID_BYTES_MAX 255U
#define MESSAGE_JSON_BYTES_MAX (1U << 20) /* of a longer body, only the beginning is searched */

struct message_ids;

/* Relates a publish to earlier ones. struct guest_input describes the members of the same names. */
struct likeness {
    uint64_t alike;
    uint32_t address;
    uint32_t traits; /* enum publish_trait */
};

/* `field` is program.message-id, or NULL. It is borrowed. */
struct message_ids *message_ids_new(const char *field);
void message_ids_free(struct message_ids *ids);
/* From now on, the ids of all messages are kept for message_ids_match(). */
void message_ids_keep(struct message_ids *ids);

struct likeness message_ids_publish(struct message_ids *ids, const struct message *message,
                                    const struct publication *publication);
/* A message of a simulated producer reaches the program. */
void message_ids_simulated(struct message_ids *ids, const struct message *message,
                           const struct publication *publication);

uint64_t message_id_digest(const void *text, size_t bytes);
/* Finds the place in which messages have the ids of `known`, whose keys are digests. Then visits each message that has
 * an id there, known or not. False: there was no room for the ids of all messages. */
bool message_ids_match(const struct message_ids *ids, GHashTable *known,
                       void (*visit)(void *context, const struct message *message, uint64_t digest), void *context);

#endif
