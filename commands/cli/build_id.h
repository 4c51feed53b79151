/* Tells builds with the same version apart, such as those before and after a change to a model. */
#ifndef CRASHQ_BUILD_ID_H
#define CRASHQ_BUILD_ID_H

/* The linker's hash of this program in hexadecimal digits, or "unknown". Free it with g_free(). */
char *build_id(void);

#endif
