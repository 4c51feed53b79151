/* Sets up the TLS certificate of `crashq serve`: it loads the user's, or generates one and an authority that signs it.
 * Generated keys stay in memory. */
#include "real/programs/serve/serve.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <unistd.h>

#define DAY_S (24L * 60 * 60)

enum { VALID_DAYS = 30, SERIAL_BITS = 64 };

const char *certificates_error(void)
{
    unsigned long error = ERR_get_error();
    const char *reason = ERR_SYSTEM_ERROR(error) ? g_strerror(ERR_GET_REASON(error)) : ERR_reason_error_string(error);
    ERR_clear_error();
    return reason != NULL ? reason : "unknown reason";
}

/* ---- the user's ---- */

/* Without it, OpenSSL would ask on the terminal. */
static int passphrase_refuse(char *buffer G_GNUC_UNUSED, int size G_GNUC_UNUSED,
                             int writes G_GNUC_UNUSED, // NOLINT(readability-non-const-parameter)
                             void *context G_GNUC_UNUSED)
{
    return -1;
}

static int files_load(SSL_CTX *context, const struct certificate_options *options)
{
    const char *key = options->key != NULL ? options->key : options->certificate;
    SSL_CTX_set_default_passwd_cb(context, passphrase_refuse);
    if (SSL_CTX_use_certificate_chain_file(context, options->certificate) != 1)
        cli_say(stderr, "crashq: %s: %s. --tls-cert takes a certificate in PEM, followed by its chain\n",
                options->certificate, certificates_error());
    else if (SSL_CTX_use_PrivateKey_file(context, key, SSL_FILETYPE_PEM) != 1 ||
             SSL_CTX_check_private_key(context) != 1)
        cli_say(stderr, "crashq: %s: %s. --tls-key takes the key of the certificate in PEM, without a passphrase\n",
                key, certificates_error());
    else
        return EXIT_HELD;
    return EXIT_USAGE;
}

/* ---- generated ---- */

struct identity {
    EVP_PKEY *key;
    X509 *certificate;
};

/* `extensions` has names and values as in openssl.cnf, and ends with NULL. The issuer can be the identity itself. */
static bool identity_make(struct identity *identity, const struct identity *issuer, const char *name,
                          const char *const *extensions)
{
    X509 *certificate = identity->certificate = X509_new();
    BIGNUM *serial = BN_new();
    identity->key = EVP_EC_gen("P-256");
    bool made = certificate != NULL && serial != NULL && identity->key != NULL &&
                X509_set_version(certificate, X509_VERSION_3) &&
                BN_rand(serial, SERIAL_BITS, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) &&
                BN_to_ASN1_INTEGER(serial, X509_get_serialNumber(certificate)) != NULL &&
                X509_gmtime_adj(X509_getm_notBefore(certificate), -DAY_S) != NULL &&
                X509_gmtime_adj(X509_getm_notAfter(certificate), VALID_DAYS * DAY_S) != NULL &&
                X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_ASC,
                                           (const unsigned char *)name, -1, -1, 0) &&
                X509_set_issuer_name(certificate, X509_get_subject_name(issuer->certificate)) &&
                X509_set_pubkey(certificate, identity->key);
    BN_free(serial);
    X509V3_CTX context = {0};
    X509V3_set_ctx(&context, issuer->certificate, certificate, NULL, NULL, 0);
    for (; made && *extensions != NULL; extensions += 2) {
        X509_EXTENSION *extension = X509V3_EXT_conf(NULL, &context, extensions[0], extensions[1]);
        made = extension != NULL && X509_add_ext(certificate, extension, -1);
        X509_EXTENSION_free(extension);
    }
    return made && X509_sign(certificate, issuer->key, EVP_sha256()) > 0;
}

static void identity_clear(struct identity *identity)
{
    EVP_PKEY_free(identity->key);
    X509_free(identity->certificate);
}

static int authority_write(struct certificates *certificates, const char *file, X509 *certificate)
{
    if (file != NULL) {
        certificates->authority = g_canonicalize_filename(file, NULL);
    } else {
        int descriptor = g_file_open_tmp(NULL, &certificates->authority, NULL);
        certificates->temporary = descriptor >= 0 && close(descriptor) == 0;
    }
    FILE *to = file != NULL || certificates->temporary ? fopen(certificates->authority, "we") : NULL;
    bool written = to != NULL && PEM_write_X509(to, certificate) == 1;
    if (to != NULL && fclose(to) == 0 && written)
        return EXIT_HELD;
    cli_say(stderr, "crashq: cannot write %s: %s. Choose another file with --tls-ca-out\n",
            file != NULL ? file : "a temporary file", g_strerror(errno));
    return EXIT_IO;
}

static int certificates_generate(struct certificates *certificates, const char *file, const char *address)
{
    const char *machine = g_get_host_name();
    bool plain = *machine != '\0' && machine[strspn(machine, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS ".-")] == '\0';
    g_autofree char *names =
        g_strdup_printf("DNS:localhost,DNS:%s,IP:127.0.0.1,IP:::1,IP:%s", plain ? machine : "localhost", address);
    /* clang-format off */
    const char *of_authority[] = {"basicConstraints", "critical,CA:TRUE",
                                  "keyUsage", "critical,keyCertSign",
                                  "subjectKeyIdentifier", "hash", NULL};
    const char *of_server[] = {"basicConstraints", "CA:FALSE",
                               "keyUsage", "critical,digitalSignature",
                               "extendedKeyUsage", "serverAuth",
                               "authorityKeyIdentifier", "keyid",
                               "subjectAltName", names, NULL};
    /* clang-format on */
    struct identity authority = {0}, server = {0};
    int status = EXIT_IO;
    if (identity_make(&authority, &authority, "crashq test authority", of_authority) &&
        identity_make(&server, &authority, "localhost", of_server) &&
        SSL_CTX_use_certificate(certificates->context, server.certificate) == 1 &&
        SSL_CTX_use_PrivateKey(certificates->context, server.key) == 1)
        status = authority_write(certificates, file, authority.certificate);
    else
        cli_say(stderr, "crashq: cannot generate a certificate: %s. Give your own with --tls-cert\n",
                certificates_error());
    identity_clear(&authority);
    identity_clear(&server);
    return status;
}

int certificates_init(struct certificates *certificates, const struct certificate_options *options, const char *address)
{
    *certificates = (struct certificates){.context = SSL_CTX_new(TLS_server_method())};
    if (certificates->context == NULL) {
        cli_say(stderr, "crashq: cannot start OpenSSL: %s\n", certificates_error());
        return EXIT_IO;
    }
    SSL_CTX_set_min_proto_version(certificates->context, TLS1_2_VERSION);
    SSL_CTX_set_options(certificates->context, SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_mode(certificates->context, SSL_MODE_RELEASE_BUFFERS);
    /* A ticket makes a socket readable without data, which blocks clients that use select(). */
    SSL_CTX_set_num_tickets(certificates->context, 0);
    if (options->certificate != NULL)
        return files_load(certificates->context, options);
    return certificates_generate(certificates, options->authority, address);
}

void certificates_clear(struct certificates *certificates)
{
    if (certificates->temporary)
        g_unlink(certificates->authority);
    g_free(certificates->authority);
    SSL_CTX_free(certificates->context);
    *certificates = (struct certificates){0};
}
