/* Tells the processes of a program apart. The kernel names the inode of the client's socket, and /proc the process that
 * has it open. Only descendants of crashq are examined. */
#ifndef CRASHQ_SERVE_PEERS_H
#define CRASHQ_SERVE_PEERS_H

#include <stdint.h>

struct peers;

struct peers *peers_new(void);
void peers_free(struct peers *peers);

/* The process at the other end of a TCP socket. They are numbered from 1, in the order of these calls; 0: unknown. */
uint32_t peers_process(struct peers *peers, int descriptor);

#endif
