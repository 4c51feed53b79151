/* The protocols that the AMQP handshake recognises in a client's first bytes. */
#ifndef CRASHQ_AMQP_PROTOCOL_NAMES_H
#define CRASHQ_AMQP_PROTOCOL_NAMES_H

#define PROTOCOL_AMQP_1 "AMQP 1.0"
#define PROTOCOL_KAFKA "Kafka"
#define PROTOCOL_MQTT "MQTT"
#define PROTOCOL_REDIS "Redis"
#define PROTOCOL_STOMP "STOMP"

#endif
