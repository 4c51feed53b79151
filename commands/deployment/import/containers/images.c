/* Derives the broker, its version and its data volume from the name of a container image, such as
 * rabbitmq:3.13-management. `crashq import` needs this for Compose, Helm and Kubernetes files. */
#include <string.h>

#include "commands/deployment/import/internal.h"

/* Without registry, owner and digest. The registry can have a port. */
static char *last_part(const char *image)
{
    g_autofree char *plain = g_ascii_strdown(image, -1);
    char *digest = strstr(plain, "@sha");
    if (digest != NULL)
        *digest = '\0';
    return g_strdup(strrchr(plain, '/') != NULL ? strrchr(plain, '/') + 1 : plain);
}

unsigned image_broker(const char *image)
{
    static const struct {
        unsigned broker;
        const char *names;
    } rows[] = {
        {BROKER_RABBITMQ, "^(docker-|rpi-|vmware-tanzu-)?rabbitmq([-_](server|cluster|management|alpine|ha|mqtt|stomp|"
                          "(delayed|with)[\\w-]*))*(:|$)"},
        {BROKER_LAVINMQ, "^lavinmq(:|$)"},
        {BROKER_NATS, "^nats(-server)?(:|$)"},
        {BROKER_KAFKA, "^(kafka(-native|-docker|-kraft)?|cp-(enterprise-)?kafka|cp-server|confluent-local)(:|$)"},
    };
    g_autofree char *name = last_part(image);
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (text_matches(name, rows[i].names))
            return rows[i].broker;
    return 0;
}

/* From VOLUME in the Dockerfiles of Docker's RabbitMQ 4.1.6, Apache's Kafka (120d52df), Confluent (0047f83a),
 * wurstmeister 2.4.0 and LavinMQ. */
const char *image_volume(const char *image)
{
    if (text_matches(image, DOCKER_RABBITMQ))
        return "/var/lib/rabbitmq";
    if (text_matches(image, "(^|/)(apache/kafka|cp-|confluent-local)"))
        return "/var/lib/kafka/data";
    if (image_broker(image) == BROKER_LAVINMQ)
        return "/var/lib/lavinmq";
    return strstr(image, "wurstmeister/") != NULL ? "/kafka" : "";
}

/* Confluent Platform 7.0 has Kafka 3.0, and 8.0 has 4.0. Its minor versions follow those of Kafka. */
static char *confluent_version(const char *tag)
{
    char *rest;
    guint major = (guint)MIN(g_ascii_strtoull(tag, &rest, 10), 999);
    guint minor = *rest == '.' ? (guint)MIN(g_ascii_strtoull(rest + 1, NULL, 10), 999) : 0;
    if (major < 5)
        return g_strdup(major == 0 ? "" : major == 4 ? "1" : "0");
    return major >= 7 ? g_strdup_printf("%u.%u", major - 4, minor) : g_strdup_printf("2.%u", minor + (major - 5) * 6);
}

/* Some tags begin with the version of Strimzi or of Scala. Debezium's have only its own. */
static char *kafka_version(const char *image, const char *name, const char *tag)
{
    if (g_str_has_prefix(name, "cp-") || g_str_has_prefix(name, "confluent-"))
        return confluent_version(tag);
    if (strstr(tag, "-kafka-") != NULL)
        return g_strdup(strstr(tag, "-kafka-") + strlen("-kafka-"));
    if (text_matches(tag, "^2\\.1[0-3]-[0-9]"))
        return g_strdup(tag + strlen("2.13-"));
    return g_strdup(strstr(image, "debezium/") != NULL ? "" : tag);
}

void image_version_put(struct import *import, const char *image, struct place at)
{
    g_autofree char *name = last_part(image);
    const char *tag = strchr(name, ':') != NULL ? strchr(name, ':') + 1 : "";
    g_autofree char *version = import->broker == BROKER_KAFKA ? kafka_version(image, name, tag) : g_strdup(tag);
    const char *plausible =
        import->broker == BROKER_RABBITMQ ? "^v?[3-9](\\.[0-9]|$|[-_])" : "^v?[0-9](\\.[0-9]|$|[-_])";
    if (text_matches(version, plausible))
        import_version_put(import, version, at);
    else
        problem_note(&import->problems, at, true, "the tag of the image names no version of the broker");
}
