/* The broker and the version in the name of a container image, such as docker.io/library/rabbitmq:3.13-management. */
#ifndef CRASHQ_IMPORT_IMAGES_H
#define CRASHQ_IMPORT_IMAGES_H

#include "commands/brokers/import/facts.h"

/* 0: it is none of the brokers. */
unsigned image_broker(const char *image);
/* Sets the version of the import from an image of its broker, or notes that the tag has none. */
void image_version_put(struct import *import, const char *image, struct place at);

#endif
