/* Mounts a private /dev/shm and overlays for the program under test, so that its temporary files end with the run.
 * isolation.c calls it in the new namespaces. */
#ifndef CRASHQ_SUPERVISOR_MOUNTS_H
#define CRASHQ_SUPERVISOR_MOUNTS_H

#include <stdbool.h>

#define MOUNTS_MEMORY "/dev/shm"
#define MOUNTS_TEMPORARY MOUNTS_MEMORY "/tmp" /* the same name in each run, because a program may hash it */

/* For the first process of new PID and mount namespaces. It also fails if it cannot discard the writes that
 * `discards_writes` asks for: see isolation.h. False: see errno. */
bool mounts_renew(bool discards_writes);

#endif
