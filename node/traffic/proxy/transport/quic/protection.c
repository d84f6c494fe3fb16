/*
 * Key derivation and packet protection (RFC 9001 §5 and §6).
 * Each key has one cipher context for its lifetime, so that a packet only sets the nonce.
 */
#include <stdlib.h>
#include <string.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include "protection.h"

enum { AES_128, AES_256, CHACHA20, SUITE_COUNT };
enum { MAX_LABEL_BYTES = 16 };

/* The usage limits are those of RFC 9001 §6.6. ngtcp2 updates the keys at the first, and closes the connection at the second. */
static const struct {
	uint16_t id;
	const char *aead, *header, *digest;
	uint64_t max_encryptions, max_forgeries;
} suite_names[SUITE_COUNT] = {
	[AES_128] = { 0x1301, "AES-128-GCM", "AES-128-ECB", "SHA256", 1ULL << 23, 1ULL << 52 },
	[AES_256] = { 0x1302, "AES-256-GCM", "AES-256-ECB", "SHA384", 1ULL << 23, 1ULL << 52 },
	[CHACHA20] = { 0x1303, "ChaCha20-Poly1305", "ChaCha20", "SHA256", 1ULL << 62, 1ULL << 36 },
};
static ngtcp2_crypto_ctx suites[SUITE_COUNT];

/* RFC 9001 §5.2. */
static const char initial_salt[] = "\x38\x76\x2c\xf7\xf5\x59\x34\xb3\x4d\x17\x9a\xe6\xa4\xc8\x0c\xad\xcc\xbb\x7f\x0a";

int protection_init(void) {
	for (int i = 0; i < SUITE_COUNT; i++) {
		ngtcp2_crypto_ctx *suite = &suites[i];
		suite->aead = (ngtcp2_crypto_aead){ EVP_CIPHER_fetch(NULL, suite_names[i].aead, NULL), TAG_BYTES };
		suite->hp.native_handle = EVP_CIPHER_fetch(NULL, suite_names[i].header, NULL);
		suite->md.native_handle = EVP_MD_fetch(NULL, suite_names[i].digest, NULL);
		suite->max_encryption = suite_names[i].max_encryptions;
		suite->max_decryption_failure = suite_names[i].max_forgeries;
		if (suite->aead.native_handle == NULL || suite->hp.native_handle == NULL || suite->md.native_handle == NULL) return 0;
	}
	return 1;
}

const ngtcp2_crypto_ctx *suite_of(uint16_t id) {
	for (int i = 0; i < SUITE_COUNT; i++)
		if (suite_names[i].id == id) return &suites[i];
	return NULL;
}

const ngtcp2_crypto_ctx *initial_suite(void) { return &suites[AES_128]; }

void crypto_random(void *to, size_t length) {
	/* Callers cannot report a failure, and must not go on with predictable bytes. */
	if (RAND_bytes_ex(NULL, to, length, 0) != 1) abort();
}

/* HKDF-Expand-Label with an empty context (RFC 8446 §7.1). QUIC never needs more than one block of HKDF. */
static int expand_label(uint8_t *to, size_t length, const ngtcp2_crypto_ctx *suite, const uint8_t *secret, size_t secret_length, const char *label) {
	static const char prefix[] = "tls13 ";
	size_t prefix_length = sizeof prefix - 1, label_length = strlen(label), at = 0;
	uint8_t info[3 + sizeof prefix + MAX_LABEL_BYTES + 2], block[EVP_MAX_MD_SIZE];
	unsigned int block_length = 0;
	if (label_length > MAX_LABEL_BYTES) return 0;
	info[at++] = 0;
	info[at++] = (uint8_t)length;
	info[at++] = (uint8_t)(prefix_length + label_length);
	memcpy(info + at, prefix, prefix_length);
	at += prefix_length;
	memcpy(info + at, label, label_length);
	at += label_length;
	/* The length of the context, and the number of the block. */
	info[at++] = 0;
	info[at++] = 1;
	int ok = HMAC(suite->md.native_handle, secret, (int)secret_length, info, at, block, &block_length) != NULL && length <= block_length;
	if (ok) memcpy(to, block, length);
	OPENSSL_cleanse(block, sizeof block);
	return ok;
}

int derive_initial_secret(uint8_t secret[INITIAL_SECRET_BYTES], const ngtcp2_cid *client_dcid, int is_server) {
	const ngtcp2_crypto_ctx *suite = initial_suite();
	uint8_t common[INITIAL_SECRET_BYTES];
	return HMAC(suite->md.native_handle, initial_salt, sizeof initial_salt - 1, client_dcid->data, client_dcid->datalen, common, NULL) != NULL &&
		expand_label(secret, INITIAL_SECRET_BYTES, suite, common, sizeof common, is_server ? "server in" : "client in");
}

static EVP_CIPHER_CTX *cipher_new(const EVP_CIPHER *cipher, const uint8_t *key, int encrypts) {
	EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
	if (context != NULL && EVP_CipherInit_ex2(context, cipher, key, NULL, encrypts, NULL) == 1) return context;
	EVP_CIPHER_CTX_free(context);
	return NULL;
}

int aead_new(ngtcp2_crypto_aead_ctx *context, const ngtcp2_crypto_aead *aead, const uint8_t *key, int encrypts) {
	context->native_handle = cipher_new(aead->native_handle, key, encrypts);
	return context->native_handle != NULL;
}

void aead_free(ngtcp2_crypto_aead_ctx *context) {
	EVP_CIPHER_CTX_free(context->native_handle);
	context->native_handle = NULL;
}

static size_t key_length(const ngtcp2_crypto_ctx *suite) { return (size_t)EVP_CIPHER_get_key_length(suite->aead.native_handle); }

/* The key and IV for the payload. They change with every key update; the key for the header does not. */
static int derive_aead(ngtcp2_crypto_aead_ctx *context, uint8_t *iv, const ngtcp2_crypto_ctx *suite, const uint8_t *secret, size_t length, int encrypts) {
	uint8_t key[MAX_KEY_BYTES];
	int ok = expand_label(key, key_length(suite), suite, secret, length, "quic key") &&
		expand_label(iv, IV_BYTES, suite, secret, length, "quic iv") &&
		aead_new(context, &suite->aead, key, encrypts);
	OPENSSL_cleanse(key, sizeof key);
	return ok;
}

int packet_keys_derive(struct packet_keys *keys, const ngtcp2_crypto_ctx *suite, const uint8_t *secret, size_t length, int encrypts) {
	uint8_t key[MAX_KEY_BYTES];
	memset(keys, 0, sizeof *keys);
	int ok = derive_aead(&keys->aead, keys->iv, suite, secret, length, encrypts) &&
		expand_label(key, key_length(suite), suite, secret, length, "quic hp") &&
		(keys->header.native_handle = cipher_new(suite->hp.native_handle, key, 1)) != NULL;
	OPENSSL_cleanse(key, sizeof key);
	if (!ok) packet_keys_free(keys);
	return ok;
}

void packet_keys_free(struct packet_keys *keys) {
	aead_free(&keys->aead);
	EVP_CIPHER_CTX_free(keys->header.native_handle);
	keys->header.native_handle = NULL;
}

int aead_seal(uint8_t *to, const ngtcp2_crypto_aead *aead, const ngtcp2_crypto_aead_ctx *context, const uint8_t *from, size_t length, const uint8_t *nonce, size_t nonce_length, const uint8_t *aad, size_t aad_length) {
	(void)aead;
	(void)nonce_length;
	EVP_CIPHER_CTX *cipher = context->native_handle;
	OSSL_PARAM tag[] = { OSSL_PARAM_octet_string("tag", to + length, TAG_BYTES), OSSL_PARAM_END };
	int written;
	int ok = EVP_EncryptInit_ex2(cipher, NULL, NULL, nonce, NULL) == 1 &&
		EVP_EncryptUpdate(cipher, NULL, &written, aad, (int)aad_length) == 1 &&
		(length == 0 || EVP_EncryptUpdate(cipher, to, &written, from, (int)length) == 1) &&
		EVP_EncryptFinal_ex(cipher, to + length, &written) == 1 &&
		EVP_CIPHER_CTX_get_params(cipher, tag) == 1;
	return ok ? 0 : NGTCP2_ERR_CALLBACK_FAILURE;
}

int aead_open(uint8_t *to, const ngtcp2_crypto_aead *aead, const ngtcp2_crypto_aead_ctx *context, const uint8_t *from, size_t length, const uint8_t *nonce, size_t nonce_length, const uint8_t *aad, size_t aad_length) {
	(void)aead;
	(void)nonce_length;
	if (length < TAG_BYTES) return NGTCP2_ERR_DECRYPT;
	length -= TAG_BYTES;
	EVP_CIPHER_CTX *cipher = context->native_handle;
	OSSL_PARAM tag[] = { OSSL_PARAM_octet_string("tag", (void *)(from + length), TAG_BYTES), OSSL_PARAM_END };
	int written;
	int ok = EVP_DecryptInit_ex2(cipher, NULL, NULL, nonce, NULL) == 1 &&
		EVP_DecryptUpdate(cipher, NULL, &written, aad, (int)aad_length) == 1 &&
		(length == 0 || EVP_DecryptUpdate(cipher, to, &written, from, (int)length) == 1) &&
		EVP_CIPHER_CTX_set_params(cipher, tag) == 1 &&
		EVP_DecryptFinal_ex(cipher, to + length, &written) == 1;
	if (ok) return 0;
	/* The error queue belongs to the thread: TLS over TCP would take a leftover for its own. */
	ERR_clear_error();
	return NGTCP2_ERR_DECRYPT;
}

int header_mask(uint8_t *to, const ngtcp2_crypto_cipher *cipher, const ngtcp2_crypto_cipher_ctx *context, const uint8_t *sample) {
	static const uint8_t zeros[NGTCP2_HP_MASKLEN];
	EVP_CIPHER_CTX *header = context->native_handle;
	/* EVP_EncryptUpdate may write one block more than it reads. */
	uint8_t mask[2 * NGTCP2_HP_SAMPLELEN];
	int written, ok;
	/* OpenSSL's IV for ChaCha20 is the block counter followed by the nonce, which is the layout of the sample (RFC 9001 §5.4.4). */
	if (cipher->native_handle == suites[CHACHA20].hp.native_handle)
		ok = EVP_EncryptInit_ex2(header, NULL, NULL, sample, NULL) == 1 && EVP_EncryptUpdate(header, mask, &written, zeros, sizeof zeros) == 1;
	else ok = EVP_EncryptUpdate(header, mask, &written, sample, NGTCP2_HP_SAMPLELEN) == 1;
	if (!ok) return NGTCP2_ERR_CALLBACK_FAILURE;
	memcpy(to, mask, NGTCP2_HP_MASKLEN);
	return 0;
}

bool crypto_is_initial_close(const uint8_t *datagram, size_t length) {
	enum { MAX_BYTES = 1500, MAX_NUMBER_BYTES = 4, PADDING = 0, CONNECTION_CLOSE = 0x1c };
	const ngtcp2_crypto_ctx *suite = initial_suite();
	uint8_t packet[MAX_BYTES], secret[INITIAL_SECRET_BYTES], mask[NGTCP2_HP_MASKLEN] = { 0 };
	ngtcp2_pkt_hd header;
	struct packet_keys keys;
	ngtcp2_ssize number_at = ngtcp2_pkt_decode_hd_long(&header, datagram, length);
	if (number_at < 0 || length > sizeof packet || header.len > length - (size_t)number_at || header.len < MAX_NUMBER_BYTES + NGTCP2_HP_SAMPLELEN) return false;
	if (!derive_initial_secret(secret, &header.dcid, 0) || !packet_keys_derive(&keys, suite, secret, sizeof secret, 0)) return false;
	memcpy(packet, datagram, length);
	bool ok = header_mask(mask, &suite->hp, &keys.header, packet + number_at + MAX_NUMBER_BYTES) == 0;
	packet[0] ^= mask[0] & 0x0f;
	size_t number_length = (packet[0] & 3) + 1, at = (size_t)number_at + number_length, end = (size_t)number_at + header.len;
	/* Nothing has been acknowledged, so the packet number is not truncated. */
	for (size_t i = 0; i < number_length; i++) keys.iv[IV_BYTES - number_length + i] ^= packet[number_at + i] ^= mask[1 + i];
	ok = ok && aead_open(packet + at, &suite->aead, &keys.aead, packet + at, end - at, keys.iv, IV_BYTES, packet, at) == 0;
	packet_keys_free(&keys);
	while (at < end - TAG_BYTES && packet[at] == PADDING) at++;
	return ok && at < end - TAG_BYTES && packet[at] == CONNECTION_CLOSE;
}

static int install_initial_keys(ngtcp2_conn *conn, const ngtcp2_cid *dcid, void *user) {
	(void)user;
	const ngtcp2_crypto_ctx *suite = initial_suite();
	uint8_t secret[INITIAL_SECRET_BYTES];
	struct packet_keys rx = { 0 }, tx = { 0 };
	ngtcp2_conn_set_initial_crypto_ctx(conn, suite);
	if (derive_initial_secret(secret, dcid, 0) && packet_keys_derive(&rx, suite, secret, sizeof secret, 0) &&
		derive_initial_secret(secret, dcid, 1) && packet_keys_derive(&tx, suite, secret, sizeof secret, 1) &&
		ngtcp2_conn_install_initial_key(conn, &rx.aead, rx.iv, &rx.header, &tx.aead, tx.iv, &tx.header, IV_BYTES) == 0)
		return 0;
	packet_keys_free(&rx);
	packet_keys_free(&tx);
	return NGTCP2_ERR_CALLBACK_FAILURE;
}

/* RFC 9001 §6.1. */
static int update_keys(ngtcp2_conn *conn, uint8_t *rx_secret, uint8_t *tx_secret, ngtcp2_crypto_aead_ctx *rx, uint8_t *rx_iv, ngtcp2_crypto_aead_ctx *tx, uint8_t *tx_iv, const uint8_t *current_rx_secret, const uint8_t *current_tx_secret, size_t length, void *user) {
	(void)user;
	const ngtcp2_crypto_ctx *suite = ngtcp2_conn_get_crypto_ctx(conn);
	if (!expand_label(rx_secret, length, suite, current_rx_secret, length, "quic ku") ||
		!expand_label(tx_secret, length, suite, current_tx_secret, length, "quic ku") ||
		!derive_aead(rx, rx_iv, suite, rx_secret, length, 0))
		return NGTCP2_ERR_CALLBACK_FAILURE;
	if (derive_aead(tx, tx_iv, suite, tx_secret, length, 1)) return 0;
	aead_free(rx);
	return NGTCP2_ERR_CALLBACK_FAILURE;
}

static void delete_aead(ngtcp2_conn *conn, ngtcp2_crypto_aead_ctx *context, void *user) {
	(void)conn;
	(void)user;
	aead_free(context);
}

static void delete_cipher(ngtcp2_conn *conn, ngtcp2_crypto_cipher_ctx *context, void *user) {
	(void)conn;
	(void)user;
	EVP_CIPHER_CTX_free(context->native_handle);
}

static void fill_random(uint8_t *to, size_t length, const ngtcp2_rand_ctx *context) {
	(void)context;
	crypto_random(to, length);
}

static int path_challenge(ngtcp2_conn *conn, uint8_t *to, void *user) {
	(void)conn;
	(void)user;
	crypto_random(to, NGTCP2_PATH_CHALLENGE_DATALEN);
	return 0;
}

void protection_set_callbacks(ngtcp2_callbacks *callbacks) {
	callbacks->recv_client_initial = install_initial_keys;
	callbacks->encrypt = aead_seal;
	callbacks->decrypt = aead_open;
	callbacks->hp_mask = header_mask;
	callbacks->update_key = update_keys;
	callbacks->delete_crypto_aead_ctx = delete_aead;
	callbacks->delete_crypto_cipher_ctx = delete_cipher;
	callbacks->rand = fill_random;
	callbacks->get_path_challenge_data = path_challenge;
}
