/*
 * The TLS 1.3 handshake of a QUIC connection (RFC 9001 §4), through OpenSSL's interface for external QUIC stacks.
 * Certificates, authorities, revocation lists and ticket keys are in the contexts that tls/contexts.ts makes for QUIC.
 * A client sends no TLS message after its Finished, so the OpenSSL connection is freed as soon as the handshake is complete.
 */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <openssl/core_dispatch.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include "protection.h"

/* ../uring/context.cc */
SSL_CTX *openssl_context(napi_value value);
int openssl_use_key_pair(napi_env env, SSL *ssl, napi_value certificate);
void openssl_bind_names(SSL_CTX *context, SSL_client_hello_cb_fn on_hello);
int openssl_pin_name(SSL *ssl, unsigned char pinned[SHA256_DIGEST_LENGTH], int *alert);

/* OpenSSL allocates whatever length a ClientHello claims, up to 128 KiB, before the client's address is validated. */
enum { MAX_CLIENT_HELLO_BYTES = 16384, MESSAGE_HEADER_BYTES = 4 };
enum { MAX_TRANSPORT_PARAMETER_BYTES = 256, MAX_NAME_BYTES = 255 };

struct tls_settings {
	napi_env env;
	int references;
	/* The `ServerTls`. It keeps its contexts alive: their ticket callback uses the JavaScript object. */
	napi_ref value;
	SSL_CTX *context;
	int verify_mode;
	bool needs_name;
};

/* What is needed only until the handshake is complete. */
struct handshake {
	struct tls_settings *settings;
	SSL *ssl;
	unsigned char pinned_name[SHA256_DIGEST_LENGTH];
	ngtcp2_encryption_level read_level, write_level;
	/* CRYPTO data that OpenSSL has not read yet; valid during `receive_crypto_data` only. */
	const uint8_t *input;
	size_t input_length;
	/* The ClientHello that is arriving: how much of it has come, and the length in its header. */
	size_t hello_received, hello_length;
	/* An error of ngtcp2 that is more exact than a TLS alert. */
	int error;
	/* OpenSSL keeps a pointer to them. */
	uint8_t parameters[MAX_TRANSPORT_PARAMETER_BYTES];
};

struct tls_session {
	ngtcp2_conn *conn;
	struct handshake *handshake;
	char *server_name;
	X509 *client_certificate;
	/* The settings that verified it, until `tls_session_facts` has passed them on. */
	struct tls_settings *verified_by;
	bool resumed;
	enum tls_refusal refusal;
	/* Why the handshake failed: a static string. */
	const char *fault;
};

static int session_index = -1, has_algorithms;

static struct tls_session *session_of(const SSL *ssl) { return SSL_get_ex_data(ssl, session_index); }

/* NULL if `object` has no such property of that type. */
static napi_value property(napi_env env, napi_value object, const char *name, napi_valuetype wanted) {
	napi_value value;
	napi_valuetype type;
	if (object == NULL || napi_get_named_property(env, object, name, &value) != napi_ok || napi_typeof(env, value, &type) != napi_ok) return NULL;
	return type == wanted ? value : NULL;
}

/* OpenSSL calls no callback for an extension that is absent, and QUIC requires these two (RFC 9001 §8.1 and §8.2). */
static int check_extensions(SSL *ssl, int *alert, void *unused) {
	(void)unused;
	const unsigned char *data;
	size_t length;
	if (!SSL_client_hello_get0_ext(ssl, NGTCP2_TLSEXT_QUIC_TRANSPORT_PARAMETERS_V1, &data, &length)) *alert = SSL_AD_MISSING_EXTENSION;
	else if (!SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_application_layer_protocol_negotiation, &data, &length)) *alert = SSL_AD_NO_APPLICATION_PROTOCOL;
	else return openssl_pin_name(ssl, session_of(ssl)->handshake->pinned_name, alert);
	return SSL_CLIENT_HELLO_ERROR;
}

static int select_alpn(SSL *ssl, const unsigned char **out, unsigned char *length, const unsigned char *offered, unsigned int offered_length, void *unused) {
	(void)ssl;
	(void)unused;
	static const unsigned char h3[] = { 2, 'h', '3' };
	int found = SSL_select_next_proto((unsigned char **)out, length, h3, sizeof h3, offered, offered_length);
	return found == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

/* `use_certificate` has set the response, if there is one. */
static int staple(SSL *ssl, void *unused) {
	(void)unused;
	unsigned char *response;
	return SSL_get_tlsext_status_ocsp_resp(ssl, &response) > 0 ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

static int choose_certificate(SSL *ssl, int *alert, void *unused);

/* The listener's context, with our callbacks. node:tls and the ring set their own, so QUIC cannot share it. */
static SSL_CTX *context_of(napi_env env, napi_value certificate) {
	napi_value value = property(env, certificate, "context", napi_object);
	SSL_CTX *context = value == NULL ? NULL : openssl_context(value);
	if (context == NULL) return NULL;
	openssl_bind_names(context, check_extensions);
	SSL_CTX_set_tlsext_servername_callback(context, choose_certificate);
	SSL_CTX_set_alpn_select_cb(context, select_alpn, NULL);
	SSL_CTX_set_tlsext_status_cb(context, staple);
	/* Sessions live in tickets only. */
	SSL_CTX_sess_set_new_cb(context, NULL);
	SSL_CTX_sess_set_get_cb(context, NULL);
	return context;
}

static int use_certificate(napi_env env, SSL *ssl, napi_value certificate) {
	if (!openssl_use_key_pair(env, ssl, certificate)) return 0;
	napi_value response = property(env, certificate, "ocspResponse", napi_object);
	void *data, *copy;
	size_t length;
	if (response != NULL && napi_get_buffer_info(env, response, &data, &length) == napi_ok && length > 0 && (copy = OPENSSL_memdup(data, length)) != NULL)
		SSL_set_tlsext_status_ocsp_resp(ssl, copy, (long)length);
	return 1;
}

/* The `ServerCertificate` for a name, which may be NULL. Returns NULL if there is none. */
static napi_value certificate_for(const struct tls_settings *settings, const char *name) {
	napi_env env = settings->env;
	napi_value tls, argument, chosen;
	napi_valuetype type;
	if (napi_get_reference_value(env, settings->value, &tls) != napi_ok) return NULL;
	napi_value select = property(env, tls, "select", napi_function);
	if (select == NULL || name == NULL) return property(env, tls, "default", napi_object);
	char lower[MAX_NAME_BYTES];
	size_t length = strnlen(name, sizeof lower);
	for (size_t i = 0; i < length; i++) lower[i] = name[i] >= 'A' && name[i] <= 'Z' ? name[i] + ('a' - 'A') : name[i];
	if (napi_create_string_latin1(env, lower, length, &argument) != napi_ok || napi_call_function(env, tls, select, 1, &argument, &chosen) != napi_ok) return NULL;
	return napi_typeof(env, chosen, &type) == napi_ok && type == napi_object ? chosen : NULL;
}

/* Called for every ClientHello, also without a name and for a resumed session. */
static int choose_certificate(SSL *ssl, int *alert, void *unused) {
	(void)unused;
	struct tls_session *session = session_of(ssl);
	const struct tls_settings *settings = session->handshake->settings;
	const char *name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
	free(session->server_name);
	session->server_name = name == NULL ? NULL : strdup(name);
	napi_handle_scope scope;
	*alert = SSL_AD_INTERNAL_ERROR;
	if ((name != NULL && session->server_name == NULL) || napi_open_handle_scope(settings->env, &scope) != napi_ok) return SSL_TLSEXT_ERR_ALERT_FATAL;
	napi_value certificate = name == NULL && settings->needs_name ? NULL : certificate_for(settings, name), thrown;
	int ok = certificate != NULL && use_certificate(settings->env, ssl, certificate);
	napi_get_and_clear_last_exception(settings->env, &thrown);
	napi_close_handle_scope(settings->env, scope);
	if (certificate == NULL) {
		session->refusal = TLS_REFUSED_NAME;
		session->fault = name == NULL ? "no name asked for" : "no certificate for this name";
		*alert = SSL_AD_UNRECOGNIZED_NAME;
	}
	return ok ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

struct tls_settings *tls_settings_new(napi_env env, napi_value value) {
	SSL_CTX *context = context_of(env, property(env, value, "default", napi_object));
	napi_value needs_name = property(env, value, "needsName", napi_boolean), policy = property(env, value, "clientCertificate", napi_string);
	if (context == NULL || needs_name == NULL || policy == NULL) return NULL;
	struct tls_settings *settings = calloc(1, sizeof *settings);
	if (settings == NULL || napi_create_reference(env, value, 1, &settings->value) != napi_ok) {
		free(settings);
		return NULL;
	}
	char text[16] = "";
	napi_get_value_string_latin1(env, policy, text, sizeof text, NULL);
	napi_get_value_bool(env, needs_name, &settings->needs_name);
	settings->verify_mode = strcmp(text, "none") == 0 ? SSL_VERIFY_NONE : strcmp(text, "optional") == 0 ? SSL_VERIFY_PEER : SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
	settings->env = env;
	settings->context = context;
	settings->references = 1;
	return settings;
}

void tls_settings_release(struct tls_settings *settings) {
	if (settings == NULL || --settings->references > 0) return;
	napi_delete_reference(settings->env, settings->value);
	free(settings);
}

/* The six functions below are OpenSSL's record layer. They return 1 for success. */

static int send_messages(SSL *ssl, const unsigned char *data, size_t length, size_t *consumed, void *argument) {
	(void)ssl;
	struct tls_session *session = argument;
	struct handshake *handshake = session->handshake;
	int error = ngtcp2_conn_submit_crypto_data(session->conn, handshake->write_level, data, length);
	if (error != 0) handshake->error = error;
	*consumed = length;
	return error == 0;
}

static int lend_input(SSL *ssl, const unsigned char **data, size_t *length, void *argument) {
	(void)ssl;
	struct handshake *handshake = ((struct tls_session *)argument)->handshake;
	*data = handshake->input;
	*length = handshake->input_length;
	handshake->input_length = 0;
	return 1;
}

static int release_input(SSL *ssl, size_t length, void *argument) {
	(void)ssl;
	(void)length;
	(void)argument;
	return 1;
}

static int install_keys(ngtcp2_conn *conn, ngtcp2_encryption_level level, int is_write, const struct packet_keys *keys, const uint8_t *secret, size_t length) {
	if (level == NGTCP2_ENCRYPTION_LEVEL_HANDSHAKE)
		return (is_write ? ngtcp2_conn_install_tx_handshake_key : ngtcp2_conn_install_rx_handshake_key)(conn, &keys->aead, keys->iv, IV_BYTES, &keys->header);
	return (is_write ? ngtcp2_conn_install_tx_key : ngtcp2_conn_install_rx_key)(conn, secret, length, &keys->aead, keys->iv, IV_BYTES, &keys->header);
}

static int take_secret(SSL *ssl, uint32_t protection, int is_write, const unsigned char *secret, size_t length, void *argument) {
	struct tls_session *session = argument;
	struct handshake *handshake = session->handshake;
	/* There is no key for 0-RTT: its requests could be replayed. */
	if (protection != OSSL_RECORD_PROTECTION_LEVEL_HANDSHAKE && protection != OSSL_RECORD_PROTECTION_LEVEL_APPLICATION) return 0;
	ngtcp2_encryption_level level = protection == OSSL_RECORD_PROTECTION_LEVEL_HANDSHAKE ? NGTCP2_ENCRYPTION_LEVEL_HANDSHAKE : NGTCP2_ENCRYPTION_LEVEL_1RTT;
	const SSL_CIPHER *cipher = SSL_get_pending_cipher(ssl);
	const ngtcp2_crypto_ctx *suite = cipher == NULL ? NULL : suite_of(SSL_CIPHER_get_protocol_id(cipher));
	struct packet_keys keys;
	if (suite == NULL || !packet_keys_derive(&keys, suite, secret, length, is_write)) return 0;
	if (level == NGTCP2_ENCRYPTION_LEVEL_HANDSHAKE) ngtcp2_conn_set_crypto_ctx(session->conn, suite);
	int error = install_keys(session->conn, level, is_write, &keys, secret, length);
	if (error != 0) {
		handshake->error = error;
		packet_keys_free(&keys);
		return 0;
	}
	*(is_write ? &handshake->write_level : &handshake->read_level) = level;
	if (!is_write || level != NGTCP2_ENCRYPTION_LEVEL_HANDSHAKE) return 1;
	/* ngtcp2 completes the server's transport parameters when it gets this key. EncryptedExtensions, which carries them, is next. */
	ngtcp2_ssize size = ngtcp2_conn_encode_local_transport_params(session->conn, handshake->parameters, sizeof handshake->parameters);
	return size > 0 && SSL_set_quic_tls_transport_params(ssl, handshake->parameters, (size_t)size) == 1;
}

static int take_parameters(SSL *ssl, const unsigned char *data, size_t length, void *argument) {
	(void)ssl;
	struct tls_session *session = argument;
	/* The ClientHello after a HelloRetryRequest repeats them. */
	if (ngtcp2_conn_get_remote_transport_params(session->conn) != NULL) return 1;
	int error = ngtcp2_conn_decode_and_set_remote_transport_params(session->conn, data, length);
	if (error != 0) session->handshake->error = error;
	return error == 0;
}

static int take_alert(SSL *ssl, unsigned char alert, void *argument) {
	(void)ssl;
	ngtcp2_conn_set_tls_alert(((struct tls_session *)argument)->conn, alert);
	return 1;
}

static const OSSL_DISPATCH record_layer[] = {
	{ OSSL_FUNC_SSL_QUIC_TLS_CRYPTO_SEND, (void (*)(void))send_messages },
	{ OSSL_FUNC_SSL_QUIC_TLS_CRYPTO_RECV_RCD, (void (*)(void))lend_input },
	{ OSSL_FUNC_SSL_QUIC_TLS_CRYPTO_RELEASE_RCD, (void (*)(void))release_input },
	{ OSSL_FUNC_SSL_QUIC_TLS_YIELD_SECRET, (void (*)(void))take_secret },
	{ OSSL_FUNC_SSL_QUIC_TLS_GOT_TRANSPORT_PARAMS, (void (*)(void))take_parameters },
	{ OSSL_FUNC_SSL_QUIC_TLS_ALERT, (void (*)(void))take_alert },
	OSSL_DISPATCH_END,
};

static void end_handshake(struct tls_session *session) {
	struct handshake *handshake = session->handshake;
	if (handshake == NULL) return;
	SSL_free(handshake->ssl);
	tls_settings_release(handshake->settings);
	free(handshake);
	session->handshake = NULL;
	/* The error queue belongs to the thread: TLS over TCP would take a leftover for its own. */
	ERR_clear_error();
}

struct tls_session *tls_session_new(struct tls_settings *settings, ngtcp2_conn *conn) {
	struct tls_session *session = calloc(1, sizeof *session);
	struct handshake *handshake = calloc(1, sizeof *handshake);
	if (session == NULL || handshake == NULL) {
		free(session);
		free(handshake);
		return NULL;
	}
	session->conn = conn;
	session->handshake = handshake;
	handshake->settings = settings;
	settings->references++;
	handshake->read_level = handshake->write_level = NGTCP2_ENCRYPTION_LEVEL_INITIAL;
	SSL *ssl = handshake->ssl = SSL_new(settings->context);
	if (ssl != NULL) SSL_set_accept_state(ssl);
	if (ssl == NULL || SSL_set_ex_data(ssl, session_index, session) != 1 || SSL_set_quic_tls_cbs(ssl, record_layer, session) != 1) {
		tls_session_free(session);
		return NULL;
	}
	SSL_set_verify(ssl, settings->verify_mode, NULL);
	SSL_set_max_early_data(ssl, 0);
	/* With tickets turned off, OpenSSL would still send ids for a session cache, and there is none. */
	if (SSL_get_options(ssl) & SSL_OP_NO_TICKET) SSL_set_num_tickets(ssl, 0);
	ngtcp2_conn_set_tls_native_handle(conn, session);
	return session;
}

void tls_session_free(struct tls_session *session) {
	if (session == NULL) return;
	end_handshake(session);
	X509_free(session->client_certificate);
	tls_settings_release(session->verified_by);
	free(session->server_name);
	free(session);
}

/* Follows the message headers in the Initial CRYPTO stream. Returns 0 if a ClientHello is too long. */
static int is_hello_within_limit(struct handshake *handshake, const uint8_t *data, size_t length) {
	for (size_t i = 0; i < length; i++) {
		size_t at = handshake->hello_received++;
		if (at > 0 && at < MESSAGE_HEADER_BYTES) handshake->hello_length = handshake->hello_length << 8 | data[i];
		if (handshake->hello_length > MAX_CLIENT_HELLO_BYTES) return 0;
		if (handshake->hello_received == MESSAGE_HEADER_BYTES + handshake->hello_length) handshake->hello_received = handshake->hello_length = 0;
	}
	return 1;
}

static int refuse(struct tls_session *session, uint8_t alert, const char *fault) {
	ngtcp2_conn_set_tls_alert(session->conn, alert);
	if (session->fault == NULL) session->fault = fault;
	end_handshake(session);
	return NGTCP2_ERR_CRYPTO;
}

/* OpenSSL has given up. Returns the error for ngtcp2. */
static int fail(struct tls_session *session) {
	int error = session->handshake->error;
	long verdict = SSL_get_verify_result(session->handshake->ssl);
	unsigned long reason = ERR_peek_error();
	if (verdict != X509_V_OK || ERR_GET_REASON(reason) == SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE) {
		session->refusal = TLS_REFUSED_CERTIFICATE;
		session->fault = verdict != X509_V_OK ? X509_verify_cert_error_string(verdict) : "no client certificate";
	}
	uint8_t alert = ngtcp2_conn_get_tls_alert(session->conn);
	refuse(session, alert != 0 ? alert : SSL_AD_INTERNAL_ERROR, error != 0 ? ngtcp2_strerror(error) : ERR_reason_error_string(reason));
	return error != 0 ? error : NGTCP2_ERR_CRYPTO;
}

static int complete(struct tls_session *session) {
	SSL *ssl = session->handshake->ssl;
	int verify_mode = session->handshake->settings->verify_mode;
	if (verify_mode != SSL_VERIFY_NONE) {
		/* A resumed session skips verification, so check what its ticket has recorded. */
		X509 *certificate = SSL_get0_peer_certificate(ssl);
		if (certificate == NULL ? verify_mode & SSL_VERIFY_FAIL_IF_NO_PEER_CERT : SSL_get_verify_result(ssl) != X509_V_OK) {
			session->refusal = TLS_REFUSED_CERTIFICATE;
			return refuse(session, SSL_AD_CERTIFICATE_REQUIRED, "no client certificate");
		}
		if (certificate != NULL && SSL_session_reused(ssl) && X509_cmp_current_time(X509_get0_notAfter(certificate)) <= 0) {
			session->refusal = TLS_REFUSED_CERTIFICATE;
			return refuse(session, SSL_AD_CERTIFICATE_EXPIRED, X509_verify_cert_error_string(X509_V_ERR_CERT_HAS_EXPIRED));
		}
		session->client_certificate = SSL_get1_peer_certificate(ssl);
		if (certificate != NULL) {
			session->verified_by = session->handshake->settings;
			session->verified_by->references++;
		}
	}
	session->resumed = SSL_session_reused(ssl);
	end_handshake(session);
	ngtcp2_conn_tls_handshake_completed(session->conn);
	return 0;
}

static int receive_crypto_data(ngtcp2_conn *conn, ngtcp2_encryption_level level, uint64_t offset, const uint8_t *data, size_t length, void *user) {
	(void)offset;
	(void)user;
	struct tls_session *session = ngtcp2_conn_get_tls_native_handle(conn);
	struct handshake *handshake = session->handshake;
	/* This includes KeyUpdate, which QUIC forbids (RFC 9001 §6). */
	if (handshake == NULL || level != handshake->read_level) return refuse(session, SSL_AD_UNEXPECTED_MESSAGE, "unexpected message");
	if (level == NGTCP2_ENCRYPTION_LEVEL_INITIAL && !is_hello_within_limit(handshake, data, length)) return refuse(session, SSL_AD_ILLEGAL_PARAMETER, "excessive message size");
	handshake->input = data;
	handshake->input_length = length;
	ERR_clear_error();
	int result = SSL_do_handshake(handshake->ssl);
	if (result == 1) return complete(session);
	/* OpenSSL asks for more only when it has copied all of the input. */
	return SSL_get_error(handshake->ssl, result) == SSL_ERROR_WANT_READ ? 0 : fail(session);
}

void crypto_set_callbacks(ngtcp2_callbacks *callbacks) {
	protection_set_callbacks(callbacks);
	callbacks->recv_crypto_data = receive_crypto_data;
}

enum tls_refusal tls_session_refusal(const struct tls_session *session) { return session->refusal; }

static void set_text(napi_env env, napi_value object, const char *name, const char *text) {
	napi_value value;
	if (napi_create_string_latin1(env, text == NULL ? "" : text, NAPI_AUTO_LENGTH, &value) == napi_ok) napi_set_named_property(env, object, name, value);
}

napi_value tls_session_facts(napi_env env, struct tls_session *session) {
	static const char *const refusals[] = { [TLS_NOT_REFUSED] = "", [TLS_REFUSED_NAME] = "name", [TLS_REFUSED_CERTIFICATE] = "certificate" };
	napi_value facts, value;
	if (napi_create_object(env, &facts) != napi_ok) return NULL;
	set_text(env, facts, "serverName", session->server_name);
	set_text(env, facts, "fault", session->fault);
	set_text(env, facts, "refusal", refusals[session->refusal]);
	if (napi_get_boolean(env, session->resumed, &value) == napi_ok) napi_set_named_property(env, facts, "resumed", value);
	int size = session->client_certificate == NULL ? 0 : i2d_X509(session->client_certificate, NULL);
	void *data;
	if (size > 0 && napi_create_buffer(env, (size_t)size, &data, &value) == napi_ok) {
		unsigned char *to = data;
		i2d_X509(session->client_certificate, &to);
		napi_set_named_property(env, facts, "certificate", value);
	}
	if (session->verified_by != NULL && napi_get_reference_value(env, session->verified_by->value, &value) == napi_ok) napi_set_named_property(env, facts, "verifiedBy", value);
	tls_settings_release(session->verified_by);
	session->verified_by = NULL;
	return facts;
}

static void init_once(void) {
	session_index = SSL_get_ex_new_index(0, NULL, NULL, NULL, NULL);
	has_algorithms = protection_init();
	ERR_clear_error();
}

int crypto_init(void) {
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	pthread_once(&once, init_once);
	return session_index >= 0 && has_algorithms;
}
