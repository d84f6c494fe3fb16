/*
 * The cryptography of QUIC (RFC 9001) on the OpenSSL inside Node: what the rest of the addon calls.
 * protection.c protects packets, handshake.c runs TLS, tokens.c writes the packets that need no connection. Only QUIC version 1.
 */
#ifndef HAECHI_QUIC_CRYPTO_H
#define HAECHI_QUIC_CRYPTO_H

#include <ngtcp2/ngtcp2.h>
#include <node_api.h>
#include <stdbool.h>

/* Call when the addon is loaded, on every thread. Returns 0 if OpenSSL lacks an algorithm. */
int crypto_init(void);

/* Unpredictable bytes. */
void crypto_random(void *to, size_t length);

/*
 * Sets recv_client_initial, recv_crypto_data, encrypt, decrypt, hp_mask, update_key, delete_crypto_aead_ctx,
 * delete_crypto_cipher_ctx, rand and get_path_challenge_data. None of them uses the connection's user data.
 */
void crypto_set_callbacks(ngtcp2_callbacks *callbacks);

/* The certificates and the client-certificate policy of a listener. Counts references: each handshake holds one. */
struct tls_settings;

/* `value` is a `ServerTls` from `TlsContexts.forListener(plan, scope, 'quic')`. Returns NULL if it is something else. */
struct tls_settings *tls_settings_new(napi_env env, napi_value value);
/* Accepts NULL. To swap certificates, make new settings and release the old ones. */
void tls_settings_release(struct tls_settings *settings);

/* The TLS side of one connection. */
struct tls_session;

/*
 * Call after ngtcp2_conn_server_new and before the first ngtcp2_conn_read_pkt. Returns NULL without memory.
 * During the handshake, ngtcp2_conn_read_pkt calls `ServerTls.select`, which only looks up a name.
 * A refused handshake makes it return NGTCP2_ERR_CRYPTO: close with ngtcp2_ccerr_set_tls_alert(ngtcp2_conn_get_tls_alert(conn)).
 * ngtcp2's handshake_completed is called only when ALPN, server name and client certificate have been accepted.
 */
struct tls_session *tls_session_new(struct tls_settings *settings, ngtcp2_conn *conn);
/* Accepts NULL. Call before or after ngtcp2_conn_del, but not from a callback of the connection. */
void tls_session_free(struct tls_session *session);

/* The `SessionFacts` (tls-facts.ts) of a completed or failed handshake. Call it once, in a handle scope. */
napi_value tls_session_facts(napi_env env, struct tls_session *session);

/* Why this side refused a handshake, as `refusal` of `Handshake.failed`. */
enum tls_refusal { TLS_NOT_REFUSED, TLS_REFUSED_NAME, TLS_REFUSED_CERTIFICATE };
enum tls_refusal tls_session_refusal(const struct tls_session *session);

enum { RETRY_KEY_BYTES = 32, RETRY_TOKEN_LIFETIME_MS = 10000 };

/*
 * Writes the Retry packet for the Initial packet `initial` (from ngtcp2_accept). Its token is sealed under `key` and bound to the
 * client's address and to `retry_scid`, the id that the client will use next. `now_ms` is wall-clock time, since another node
 * may get the token. Returns the length, or a negative number.
 */
ngtcp2_ssize crypto_write_retry(uint8_t *to, size_t room, const ngtcp2_pkt_hd *initial, const ngtcp2_cid *retry_scid, const ngtcp2_sockaddr *client, const uint8_t key[RETRY_KEY_BYTES], uint64_t now_ms);

enum retry_token {
	/* No token, or one that is not a Retry token of ours: treat the client as not validated. */
	RETRY_TOKEN_ABSENT,
	/* Altered, expired, or for another address: refuse with NGTCP2_INVALID_TOKEN (RFC 9000 §8.1.2). */
	RETRY_TOKEN_INVALID,
	RETRY_TOKEN_VALID
};

/* Checks the token of an Initial packet. If it is valid, `original_dcid` is set; the packet's dcid is then the `retry_scid`. */
enum retry_token crypto_check_retry_token(ngtcp2_cid *original_dcid, const ngtcp2_pkt_hd *initial, const ngtcp2_sockaddr *client, const uint8_t key[RETRY_KEY_BYTES], uint64_t now_ms);

/* Writes an Initial packet with CONNECTION_CLOSE that refuses `initial` without a connection. Returns the length, or a negative number. */
ngtcp2_ssize crypto_write_refusal(uint8_t *to, size_t room, const ngtcp2_pkt_hd *initial, uint64_t transport_error);

/* Whether a datagram begins with a client's Initial packet whose first frame is CONNECTION_CLOSE. For clients without a connection. */
bool crypto_is_initial_close(const uint8_t *datagram, size_t length);

#endif
