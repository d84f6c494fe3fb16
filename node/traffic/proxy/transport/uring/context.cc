// What TLS on io_uring and QUIC share: the OpenSSL context behind a `SecureContext` of `node:tls`, which Node-API does
// not give, and the handling of the server name.
#include <cstring>
#include <node.h>
#include <node_api.h>
#include <openssl/ssl.h>
#include <pthread.h>

extern "C" struct ssl_ctx_st *openssl_context(napi_value value) {
	v8::Isolate *isolate = v8::Isolate::GetCurrent();
	v8::Local<v8::Value> local;
	// A napi_value is a handle of V8; node_api has no function for the way back.
	static_assert(sizeof(local) == sizeof(value));
	std::memcpy(static_cast<void *>(&local), &value, sizeof local);
	return node::crypto::GetSSLCtx(isolate->GetCurrentContext(), local);
}

// Gives a handshake the chain and key of a `ServerCertificate`. The handshake stays in the listener's context, which
// has the authority, the revocation lists and the ticket keys. Returns 0 on failure.
extern "C" int openssl_use_key_pair(napi_env env, SSL *ssl, napi_value certificate) {
	napi_value value;
	bool has_own = false;
	if (napi_has_named_property(env, certificate, "keyPairContext", &has_own) != napi_ok) return 0;
	if (napi_get_named_property(env, certificate, has_own ? "keyPairContext" : "context", &value) != napi_ok) return 0;
	SSL_CTX *source = openssl_context(value);
	if (source == nullptr) return 0;
	X509 *leaf = SSL_CTX_get0_certificate(source);
	EVP_PKEY *key = SSL_CTX_get0_privatekey(source);
	STACK_OF(X509) *chain = nullptr;
	if (leaf == nullptr || key == nullptr || !SSL_CTX_get0_chain_certs(source, &chain)) return 0;
	// Otherwise the listener's first certificate would remain a candidate if its key is of another type.
	SSL_certs_clear(ssl);
	return SSL_use_cert_and_key(ssl, leaf, key, chain, 1);
}

static int name_index = -1;

static const void *pinned_name(const SSL *ssl) { return SSL_get_ex_data(ssl, name_index); }

static int write_name_to_ticket(SSL *ssl, void *) {
	const void *name = pinned_name(ssl);
	return name != nullptr && SSL_SESSION_set1_ticket_appdata(SSL_get_session(ssl), name, SHA256_DIGEST_LENGTH);
}

static SSL_TICKET_RETURN check_name_in_ticket(SSL *ssl, SSL_SESSION *session, const unsigned char *, size_t, SSL_TICKET_STATUS status, void *) {
	if (status != SSL_TICKET_SUCCESS && status != SSL_TICKET_SUCCESS_RENEW) return SSL_TICKET_RETURN_IGNORE_RENEW;
	const void *name = pinned_name(ssl);
	void *issued_for = nullptr;
	size_t length = 0;
	SSL_SESSION_get0_ticket_appdata(session, &issued_for, &length);
	if (name == nullptr || length != SHA256_DIGEST_LENGTH || std::memcmp(issued_for, name, length) != 0) return SSL_TICKET_RETURN_IGNORE_RENEW;
	return status == SSL_TICKET_SUCCESS ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_USE_RENEW;
}

// A ticket for another server name then leads to a full handshake (RFC 6066 §3); OpenSSL alone would resume it.
// `on_hello` must call `openssl_pin_name`.
extern "C" void openssl_bind_names(SSL_CTX *context, SSL_client_hello_cb_fn on_hello) {
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	pthread_once(&once, [] { name_index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr); });
	SSL_CTX_set_client_hello_cb(context, on_hello, nullptr);
	SSL_CTX_set_session_ticket_cb(context, write_name_to_ticket, check_name_in_ticket, nullptr);
}

// Stores a digest of the first ClientHello's server name in `pinned`, which must live as long as `ssl`, and refuses a
// second ClientHello with another name (RFC 8446 §4.1.2). Returns the result for the ClientHello callback.
extern "C" int openssl_pin_name(SSL *ssl, unsigned char pinned[SHA256_DIGEST_LENGTH], int *alert) {
	const unsigned char *extension = nullptr;
	size_t length = 0;
	SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_server_name, &extension, &length);
	unsigned char digest[SHA256_DIGEST_LENGTH] = {};
	bool has_digest = length == 0 || SHA256(extension, length, digest) != nullptr;
	if (has_digest && pinned_name(ssl) == nullptr && SSL_set_ex_data(ssl, name_index, pinned)) std::memcpy(pinned, digest, sizeof digest);
	if (!has_digest || pinned_name(ssl) == nullptr) *alert = SSL_AD_INTERNAL_ERROR;
	else if (std::memcmp(pinned, digest, sizeof digest) != 0) *alert = SSL_AD_ILLEGAL_PARAMETER;
	else return SSL_CLIENT_HELLO_SUCCESS;
	return SSL_CLIENT_HELLO_ERROR;
}
