/* The way of `crashq fault` to `crashq serve`: a Unix socket in Linux's abstract namespace, which is named after the
 * user and the first AMQP port. Such a socket has no permissions, so each side asks the kernel for the other's user.
 * A request is one packet with a text. The answer is one packet with an exit status as its first byte, and a line. */
#ifndef CRASHQ_SERVE_CONTROL_H
#define CRASHQ_SERVE_CONTROL_H

#include <glib.h>
#include <stdint.h>

#define CONTROL_TEXT_MAX 4096

/* Returns the exit status for the client. */
typedef int (*control_answer)(void *context, const char *request, GString *ret_line);

struct control;
/* Answers on GLib's default main context. NULL: see errno. */
struct control *control_open(uint16_t port, control_answer answer, void *context);
void control_close(struct control *control);

/* Returns the exit status. The line describes the outcome, also if no server answers. */
int control_ask(uint16_t port, const char *request, GString *ret_line);

#endif
