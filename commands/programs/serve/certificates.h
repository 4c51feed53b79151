/* The certificate with which the nodes speak TLS: the user's, or one that a generated authority has signed. Generated
 * keys stay in memory. */
#ifndef CRASHQ_SERVE_CERTIFICATES_H
#define CRASHQ_SERVE_CERTIFICATES_H

#include <openssl/ssl.h>
#include <stdbool.h>

struct certificate_options {
    const char *certificate, *key; /* files of the user, or NULL */
    const char *authority;         /* the file for a generated authority; NULL: a temporary one */
};

struct certificates {
    SSL_CTX *context;
    char *authority; /* the file that clients must trust; NULL with the user's certificate */
    bool temporary;
};

/* A generated certificate is valid for this machine and for the numeric `address`. Returns EXIT_HELD; otherwise an
 * error was printed. Call certificates_clear() in both cases. */
int certificates_init(struct certificates *certificates, const struct certificate_options *options,
                      const char *address);
void certificates_clear(struct certificates *certificates);

/* The reason of OpenSSL's oldest error. It forgets all of them. */
const char *certificates_error(void);

#endif
