/* Encrypts and decrypts the TLS connections of `crashq serve`, between a socket (sockets.c) and its AMQP connection
 * (link). It works only on memory buffers, so that an unresponsive node can also withhold the handshake. */
#include "real/programs/serve/internal.h"

#include <openssl/err.h>

#include "models/base/check.h"
#include "models/base/host.h"

#define RECORD_BYTES 16384
#define PORTION_BYTES (16 * (size_t)RECORD_BYTES)

struct tls {
    SSL *ssl;       /* between two buffers in memory */
    size_t written; /* of the buffer for the socket */
    bool failed;
};

struct tls *tls_new(SSL_CTX *context)
{
    struct tls *tls = g_new0(struct tls, 1);
    BIO *in = BIO_new(BIO_s_mem()), *out = BIO_new(BIO_s_mem());
    tls->ssl = SSL_new(context);
    if (tls->ssl == NULL || in == NULL || out == NULL)
        host_out_of_memory();
    SSL_set_bio(tls->ssl, in, out);
    SSL_set_accept_state(tls->ssl);
    return tls;
}

void tls_free(struct tls *tls)
{
    SSL_free(tls->ssl);
    g_free(tls);
}

bool tls_receive(struct tls *tls, struct link *link, const void *bytes, size_t count, const char **ret_flaw)
{
    uint8_t plain[RECORD_BYTES];
    int length;
    ERR_clear_error();
    if (BIO_write(SSL_get_rbio(tls->ssl), bytes, (int)count) != (int)count)
        host_out_of_memory();
    while ((length = SSL_read(tls->ssl, plain, sizeof plain)) > 0)
        link_receive_bytes(link, plain, (size_t)length);
    int error = SSL_get_error(tls->ssl, length);
    tls->failed |= error != SSL_ERROR_WANT_READ && error != SSL_ERROR_ZERO_RETURN;
    *ret_flaw = tls->failed ? certificates_error() : NULL;
    return error == SSL_ERROR_WANT_READ;
}

static const uint8_t *output_left(const struct tls *tls, size_t *ret_count)
{
    char *bytes = NULL;
    *ret_count = (size_t)BIO_get_mem_data(SSL_get_wbio(tls->ssl), &bytes) - tls->written;
    return *ret_count == 0 ? NULL : (const uint8_t *)bytes + tls->written;
}

/* After a failure or a close_notify, the output of the link is dropped. */
const uint8_t *tls_output(struct tls *tls, struct link *link, size_t *ret_count)
{
    size_t count;
    const uint8_t *plain = link_output(link, &count);
    if (output_left(tls, ret_count) == NULL && count > 0) {
        size_t portion = MIN(count, PORTION_BYTES);
        tls->failed = tls->failed || SSL_write(tls->ssl, plain, (int)portion) <= 0;
        link_written(link, tls->failed ? count : portion);
    }
    return output_left(tls, ret_count);
}

void tls_written(struct tls *tls, size_t count)
{
    size_t left;
    output_left(tls, &left);
    CHECK(count <= left);
    tls->written = count == left ? 0 : tls->written + count;
    if (count == left)
        (void)BIO_reset(SSL_get_wbio(tls->ssl));
}

void tls_close(struct tls *tls)
{
    if (!tls->failed && SSL_is_init_finished(tls->ssl) && !(SSL_get_shutdown(tls->ssl) & SSL_SENT_SHUTDOWN))
        SSL_shutdown(tls->ssl);
}
