/*
 * TLS between the kernel and JavaScript: what is received is decrypted before JavaScript hears of it, what it sends is encrypted when its turn ends.
 * OpenSSL is the one that Node brings, and so are the contexts (`createSecureContext`): names, tickets, authorities and revocation lists are theirs.
 */
#define _GNU_SOURCE
#include <ctype.h>
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include "ring.h"

SSL_CTX *openssl_context(napi_value value);
int openssl_use_key_pair(napi_env env, SSL *ssl, napi_value certificate);
void openssl_bind_names(SSL_CTX *context, SSL_client_hello_cb_fn on_hello);
int openssl_pin_name(SSL *ssl, unsigned char pinned[SHA256_DIGEST_LENGTH], int *alert);

struct bytes {
	char *data;
	size_t length, capacity;
};

enum { ASKS_CERTIFICATE = 1, NEEDS_CERTIFICATE = 2, IS_CLIENT = 4 };
/* All blocks of one send are 1 MiB. */
enum { MAX_OUT = 2 * 1024 * 1024 };
/* As `keyUpdates` in ../key-updates.ts, which says why. */
enum { KEY_UPDATES_AT_ONCE = 32, KEY_UPDATE_EVERY_MS = 1000 };

struct tls {
	struct ring *ring;
	int slot, fd, flags;
	SSL *ssl;
	/* What the kernel has given and OpenSSL has not read yet. */
	const char *input;
	int input_length;
	/* Input of a handshake that waits for its turn. */
	struct bytes early;
	/* Plaintext that waits for the end of a member's renegotiation. Its send completes only after that. */
	struct bytes held;
	/* The member's certificate in the first handshake. */
	X509 *member;
	/* Ciphertext: to be sent, and being sent; how much of that the kernel has, and whether the rest waits for room. */
	struct bytes out, flying;
	size_t flown;
	int waits;
	/* A send of JavaScript: how many bytes of plaintext it is, and after how many bytes of ciphertext it is done. -1: there is none. */
	int plain;
	/* Plaintext bytes of `writeSecure` whose ciphertext waits for the next send. */
	int carried;
	uint64_t written, sent, mark;
	int secured, failed, ended, finishing, is_last, has_session;
	/* The ClientHello was refused outside a batch, where JavaScript cannot be told. */
	int is_refused;
	/* When all key updates will be allowed again, milliseconds of uv_hrtime; and whether there were more. */
	uint64_t updates_full_at;
	int updates_too_often;
	/* Not all is sent that was to be: there is no goodbye, which would call it complete. */
	int is_cut;
	/* Submissions that have not completed; and the error that ended sending. */
	int pending, broken;
	/* The close has come before the last send has ended: it is told then. */
	int closed, close_result;
	char fault[64];
	unsigned char pinned_name[SHA256_DIGEST_LENGTH];
	/* Protocols offered (server: in its order), as ALPN has them on the wire; stapled OCSP response; a fresh session. */
	struct bytes alpn, ocsp, session;
	/* Server name → { context, ocspResponse }. */
	napi_ref choose;
};

static int own_data;
static BIO_METHOD *method;
static pthread_once_t once = PTHREAD_ONCE_INIT;

/* NULL if the slot has no TLS. */
static struct tls *find_tls(const struct ring *ring, int slot) {
	INVARIANT(slot >= 0 && slot < MAX_SLOTS);
	struct tls *tls = ring->tls[slot];
	INVARIANT(tls == NULL || (tls->ring == ring && tls->slot == slot));
	return tls;
}
static struct tls *require_tls(const struct ring *ring, int slot) {
	struct tls *tls = find_tls(ring, slot);
	INVARIANT(tls != NULL);
	return tls;
}

static int reserve(struct bytes *bytes, size_t capacity) {
	if (capacity <= bytes->capacity) return 1;
	char *grown = realloc(bytes->data, capacity);
	if (grown == NULL) return 0;
	bytes->data = grown;
	bytes->capacity = capacity;
	return 1;
}
static int append(struct bytes *to, const void *data, size_t length) {
	size_t needed = to->length + length;
	if (needed > to->capacity && !reserve(to, needed < 512 ? 1024 : needed * 2)) return 0;
	INVARIANT(to->length <= to->capacity && length <= to->capacity - to->length);
	memcpy(to->data + to->length, data, length);
	to->length += length;
	return 1;
}
static void fit(struct bytes *bytes) {
	/* With a length of 0, realloc would free the buffer. */
	INVARIANT(bytes->length > 0);
	char *smaller = realloc(bytes->data, bytes->length);
	if (smaller == NULL) return;
	bytes->data = smaller;
	bytes->capacity = bytes->length;
}
static void drop(struct bytes *bytes) {
	free(bytes->data);
	memset(bytes, 0, sizeof *bytes);
}

/* OpenSSL reads from what the kernel has just given, and writes behind what is to be sent. */
static int bio_read(BIO *bio, char *to, int wanted) {
	struct tls *tls = BIO_get_data(bio);
	BIO_clear_retry_flags(bio);
	if (tls->input_length == 0) {
		BIO_set_retry_read(bio);
		return -1;
	}
	int length = wanted < tls->input_length ? wanted : tls->input_length;
	INVARIANT(length >= 0 && length <= wanted && length <= tls->input_length);
	memcpy(to, tls->input, (size_t)length);
	tls->input += length;
	tls->input_length -= length;
	return length;
}
static int bio_write(BIO *bio, const char *from, int length) {
	struct tls *tls = BIO_get_data(bio);
	BIO_clear_retry_flags(bio);
	if (!append(&tls->out, from, (size_t)length)) return -1;
	tls->written += (uint64_t)length;
	return length;
}
static long bio_control(BIO *bio, int command, long number, void *pointer) {
	(void)bio;
	(void)number;
	(void)pointer;
	return command == BIO_CTRL_FLUSH;
}

/* The next turn begins with its first bytes. */
static void schedule(struct ring *ring, int slot) {
	for (int i = 0; i < ring->early_count; i++)
		if (ring->early[i] == slot) return;
	INVARIANT(ring->early_count < MAX_SLOTS + MAX_EARLY);
	ring->early[ring->early_count++] = slot;
}

static struct io_uring_sqe *submission(struct tls *tls, int op) {
	struct io_uring_sqe *sqe = ring_prepare(tls->ring);
	if (sqe == NULL) return NULL;
	sqe->user_data = (uint64_t)op << 32 | (uint32_t)tls->slot;
	tls->pending++;
	return sqe;
}

/* The descriptor is this connection's until its close is handed to the kernel; then it may be anybody's. */
static int is_open(const struct tls *tls) {
	int owned = tls->ring->tables->descriptors[tls->slot];
	INVARIANT(owned == 0 || (owned == tls->fd + 1 && !tls->closed));
	return owned != 0;
}

/* Sends ciphertext, unless some is under way. */
static void push(struct tls *tls) {
	if (tls->flying.length > 0 || tls->out.length == 0 || !is_open(tls)) return;
	INVARIANT(!tls->waits);
	struct bytes empty = tls->flying;
	tls->flying = tls->out;
	tls->out = empty;
	tls->out.length = 0;
	tls->flown = 0;
	struct io_uring_sqe *sqe = submission(tls, OP_CIPHER);
	if (sqe == NULL) {
		/* Without memory the kernel takes no submissions: then it goes as what found no room does. */
		tls->pending++;
		tls->waits = 1;
		return room_wait(tls->ring, tls->slot, 1);
	}
	sqe->opcode = IORING_OP_SEND;
	sqe->fd = tls->fd;
	sqe->addr = (uintptr_t)tls->flying.data;
	sqe->len = (uint32_t)tls->flying.length;
	sqe->msg_flags = MSG_NOSIGNAL | MSG_DONTWAIT;
}

/* Events are told after completions only: where there is nothing to send, this makes one. */
static void push_or_wake(struct tls *tls) {
	push(tls);
	if (tls->flying.length > 0) return;
	struct io_uring_sqe *sqe = submission(tls, OP_WAKE);
	if (sqe == NULL) return schedule(tls->ring, tls->slot);
	sqe->opcode = IORING_OP_NOP;
}

/* JavaScript is to hear of something that nothing under way will tell: the kernel took no submission for it. */
static int is_owed(const struct tls *tls) { return tls->pending == 0 && (tls->plain >= 0 || tls->finishing); }

/* OpenSSL's words as Node has them: ERR_SSL_WRONG_VERSION_NUMBER. */
static void name_fault(struct tls *tls) {
	unsigned long error = ERR_peek_last_error();
	const char *reason = error == 0 ? NULL : ERR_reason_error_string(error);
	if (tls->fault[0] == 0) {
		snprintf(tls->fault, sizeof tls->fault, "%s%s", reason == NULL ? "EPROTO" : "ERR_SSL_", reason == NULL ? "" : reason);
		for (char *at = tls->fault; *at != 0; at++) *at = *at == ' ' ? '_' : (char)toupper(*at);
	}
	ERR_clear_error();
}

static void fail(struct tls *tls) {
	if (tls->failed) return;
	tls->failed = 1;
	name_fault(tls);
	push(tls);
	ring_event(tls->ring, tls->secured ? OP_RECEIVE : OP_SECURED, tls->slot, -EPROTO, IORING_CQE_F_MORE, 0);
}

static void count_key_update(int is_sent, int version, int type, const void *message, size_t length, SSL *ssl, void *data) {
	(void)is_sent;
	(void)version;
	(void)ssl;
	if (type != SSL3_RT_HANDSHAKE || length == 0 || *(const unsigned char *)message != SSL3_MT_KEY_UPDATE) return;
	struct tls *tls = data;
	uint64_t now = uv_hrtime() / 1000000;
	tls->updates_full_at = (tls->updates_full_at > now ? tls->updates_full_at : now) + KEY_UPDATE_EVERY_MS;
	if (tls->updates_full_at - now <= KEY_UPDATES_AT_ONCE * KEY_UPDATE_EVERY_MS) return;
	tls->updates_too_often = 1;
	/* Nothing else ends the read that is under way. */
	tls->input_length = 0;
}

/* SSL_get_error needs an empty error queue. It nearly always is, and looking is much cheaper than clearing. */
static void clear_errors(void) {
	if (ERR_peek_error() != 0) ERR_clear_error();
}

/* Returns 0 on failure. OpenSSL takes no plaintext during a renegotiation. */
static int encrypt_or_hold(struct tls *tls, const char *data, int length) {
	if (tls->held.length > 0 || (tls->member != NULL && SSL_in_init(tls->ssl))) return append(&tls->held, data, (size_t)length);
	return SSL_write(tls->ssl, data, length) > 0;
}

/* Returns 0 on failure. */
static int encrypt_held(struct tls *tls) {
	if (tls->held.length == 0 || SSL_in_init(tls->ssl)) return 1;
	if (SSL_write(tls->ssl, tls->held.data, (int)tls->held.length) <= 0) return 0;
	drop(&tls->held);
	tls->mark = tls->written;
	return 1;
}

/* Frees what only the first handshake needs. */
static void release_handshake(struct tls *tls) {
	drop(&tls->alpn);
	drop(&tls->ocsp);
	if (tls->choose != NULL) napi_delete_reference(tls->ring->env, tls->choose);
	tls->choose = NULL;
}

/* Goes on with the handshake and gives plaintext. All of the input is read when it returns. */
static void advance(struct tls *tls) {
	struct ring *ring = tls->ring;
	if (tls->failed || !is_open(tls)) return;
	clear_errors();
	if (!tls->secured) {
		if (tls->is_refused) return fail(tls);
		uint64_t began = uv_hrtime();
		int done = SSL_do_handshake(tls->ssl);
		ring->handshakes_ns += uv_hrtime() - began;
		if (done != 1) {
			if (SSL_get_error(tls->ssl, done) != SSL_ERROR_WANT_READ) return fail(tls);
			return push(tls);
		}
		tls->secured = 1;
		release_handshake(tls);
		if (tls->flags & IS_CLIENT) tls->member = SSL_get1_peer_certificate(tls->ssl);
		SSL_set_msg_callback(tls->ssl, count_key_update);
		SSL_set_msg_callback_arg(tls->ssl, tls);
		ring_event(ring, OP_SECURED, tls->slot, 0, IORING_CQE_F_MORE, 0);
	}
	INVARIANT(ring->plain_used >= PLAIN_FROM && ring->plain_used + PLAIN_BYTES <= DATAGRAMS_FROM);
	char *plain = ring->receive + ring->plain_used;
	int length = 0;
	for (;;) {
		int room = PLAIN_BYTES - length;
		int got = room > 0 ? SSL_read(tls->ssl, plain + length, room) : 0;
		if (got > 0) {
			length += got;
			INVARIANT(length <= PLAIN_BYTES);
			/* A read that finds nothing would still allocate and free a record buffer. */
			if (tls->input_length > 0 || SSL_has_pending(tls->ssl)) continue;
		}
		/* Before the data: whoever gets those may close. */
		if (tls->has_session) {
			tls->has_session = 0;
			ring_event(ring, OP_SESSION, tls->slot, 0, IORING_CQE_F_MORE, 0);
		}
		/* With the rest of an earlier record it can be more than the largest read that owners expect. */
		for (int at = 0; at < length; at += RECEIVE_BYTES)
			ring_event(ring, OP_RECEIVE, tls->slot, length - at < RECEIVE_BYTES ? length - at : RECEIVE_BYTES, IORING_CQE_F_MORE, (int)ring->plain_used + at);
		/* The next one begins on a line of the cache. */
		ring->plain_used += ((size_t)length + 63) & ~(size_t)63;
		int error = got > 0 ? SSL_ERROR_WANT_READ : SSL_get_error(tls->ssl, got);
		if (error == SSL_ERROR_ZERO_RETURN && !tls->ended) {
			tls->ended = 1;
			ring_event(ring, OP_RECEIVE, tls->slot, 0, IORING_CQE_F_MORE, 0);
		} else if (error != SSL_ERROR_WANT_READ && error != SSL_ERROR_ZERO_RETURN) return fail(tls);
		break;
	}
	/* Answers of the protocol itself: tickets, new keys. Whoever asks for them without end and reads none is cut off. */
	if (tls->out.length > MAX_OUT || tls->updates_too_often || !encrypt_held(tls)) return fail(tls);
	push(tls);
}

static void consume(struct tls *tls, const char *data, int length) {
	INVARIANT(tls->input_length == 0 && length >= 0 && length <= RECEIVE_BYTES);
	tls->input = data;
	tls->input_length = length;
	advance(tls);
	tls->input_length = 0;
}

void tls_received(struct ring *ring, int slot, const char *data, int length) {
	struct tls *tls = require_tls(ring, slot);
	if (!tls->secured && length != -ENOBUFS) {
		int waits = ring->early_count > 0 || ring->handshakes_ns >= MAX_HANDSHAKES_NS;
		/* At most one record waits, so that its plaintext and that of a whole read fit into PLAIN_BYTES. */
		if (waits && length > 0 && tls->early.length + (size_t)length <= RECORD_BYTES && append(&tls->early, data, (size_t)length)) return schedule(ring, slot);
		/* Neither more input nor its end may overtake what waits. */
		if (tls->early.length > 0 || tls->is_refused) tls_early(ring, slot);
	}
	if (length > 0) consume(tls, data, length);
}

void tls_early(struct ring *ring, int slot) {
	struct tls *tls = find_tls(ring, slot);
	if (tls == NULL) return;
	struct bytes early = tls->early;
	memset(&tls->early, 0, sizeof tls->early);
	/* As much at a time as a read of the kernel gives. */
	for (size_t at = 0; at < early.length || at == 0; at += RECEIVE_BYTES) {
		size_t rest = early.length - at;
		consume(tls, early.data + at, (int)(rest < RECEIVE_BYTES ? rest : RECEIVE_BYTES));
		if (early.length == 0) break;
	}
	free(early.data);
	if (is_owed(tls)) push_or_wake(tls);
}

/* Encrypts all blocks that wait. Its completion is told when the kernel has the last byte. */
void tls_send(struct ring *ring, int slot, int first, int last_words) {
	struct tls *tls = require_tls(ring, slot);
	struct tables *tables = ring->tables;
	int count = 0, plain = tls->carried, skipped = tables->skipped[slot], id = first;
	/* One send at a time, and none after the close. */
	INVARIANT(tls->plain < 0 && is_open(tls));
	tls->carried = 0;
	tls->is_last = last_words;
	clear_errors();
	for (; id >= 0 && count < MAX_PIECES; id = tables->next[id], count++) {
		INVARIANT(id < SMALL_BLOCKS + LARGE_BLOCKS);
		INVARIANT(skipped >= 0 && skipped <= tables->filled[id] && tables->filled[id] <= (id < SMALL_BLOCKS ? SMALL_BYTES : LARGE_BYTES));
		int length = tables->filled[id] - skipped;
		if (length > 0 && !tls->failed && !encrypt_or_hold(tls, ring_block(ring, id) + skipped, length)) {
			tls->failed = 1;
			name_fault(tls);
		}
		plain += length;
		skipped = 0;
	}
	tls->is_cut = last_words && (id >= 0 || tls->held.length > 0);
	if (last_words && !tls->failed && !tls->is_cut) SSL_shutdown(tls->ssl);
	tables->sending[slot] = count;
	tables->begun[slot] = tables->commands[1];
	tls->plain = plain;
	tls->mark = tls->written;
	push_or_wake(tls);
}

/* The goodbye of TLS, and then of TCP. */
void tls_finish(struct ring *ring, int slot) {
	struct tls *tls = find_tls(ring, slot);
	if (tls == NULL) return;
	if (!tls->failed && tls->secured && !tls->is_cut) SSL_shutdown(tls->ssl);
	ERR_clear_error();
	tls->finishing = 1;
	push_or_wake(tls);
}

void tls_completed(struct ring *ring, int slot, int op, int result) {
	struct tls *tls = require_tls(ring, slot);
	INVARIANT(tls->pending > 0);
	if (op == OP_CIPHER) {
		if (result > 0) tls->flown += (size_t)result;
		INVARIANT(tls->flying.length > 0 && tls->flown <= tls->flying.length);
		if ((result >= 0 || result == -EAGAIN) && tls->flown < tls->flying.length) {
			if (is_open(tls) && !tls->is_last) {
				/* It may wait for long, beside thousands of others. */
				if (!tls->waits) fit(&tls->flying);
				room_wait(ring, slot, result <= 0 || !tls->waits);
				tls->waits = 1;
				return;
			}
			result = -EPIPE;
		}
		tls->waits = 0;
		tls->sent += tls->flying.length;
		tls->flying.length = 0;
		if (result < 0) {
			/* Nothing of what waits will arrive. */
			tls->sent = tls->written;
			tls->out.length = 0;
			tls->broken = result;
		}
	}
	tls->pending--;
	if (!is_open(tls) && tls->out.length > 0) {
		tls->out.length = 0;
		tls->sent = tls->written;
		if (tls->broken == 0) tls->broken = -ECANCELED;
	}
	if (tls->plain >= 0 && tls->sent >= tls->mark && tls->held.length == 0) {
		int plain = tls->plain;
		tls->plain = -1;
		ring_event(ring, OP_SEND, slot, tls->broken != 0 ? tls->broken : tls->failed ? -EPROTO : plain, 0, 0);
	}
	push(tls);
	if (tls->flying.length == 0) {
		/* An idle connection keeps no buffer. */
		drop(&tls->flying);
		drop(&tls->out);
		if (tls->finishing) {
			tls->finishing = 0;
			if (is_open(tls)) shutdown(tls->fd, SHUT_WR);
			ring_event(ring, OP_FINISH, slot, 0, 0, 0);
		}
	}
	if (tls->closed && tls->pending == 0) {
		ring_event(ring, OP_CLOSE, slot, tls->close_result, 0, 0);
		tls_free(ring, slot);
	}
}

void tls_send_more(struct ring *ring, int slot) {
	const struct tls *tls = require_tls(ring, slot);
	if (!tls->waits) return;
	INVARIANT(is_open(tls) && tls->flown < tls->flying.length);
	ssize_t taken = send(tls->fd, tls->flying.data + tls->flown, tls->flying.length - tls->flown, MSG_NOSIGNAL | MSG_DONTWAIT);
	tls_completed(ring, slot, OP_CIPHER, taken < 0 ? -errno : (int)taken);
}

int tls_gives_up(struct ring *ring, int slot) {
	struct tls *tls = require_tls(ring, slot);
	int waits = tls->waits;
	tls->waits = 0;
	return waits;
}

int tls_closed(struct ring *ring, int slot, int result) {
	struct tls *tls = require_tls(ring, slot);
	INVARIANT(!tls->closed && !is_open(tls));
	if (tls->held.length > 0) {
		drop(&tls->held);
		if (tls->plain >= 0) ring_event(ring, OP_SEND, slot, -ECANCELED, 0, 0);
		tls->plain = -1;
	}
	if (tls->pending > 0 || is_owed(tls)) {
		tls->closed = 1;
		tls->close_result = result;
		return 0;
	}
	tls_free(ring, slot);
	return 1;
}

void tls_free(struct ring *ring, int slot) {
	struct tls *tls = require_tls(ring, slot);
	/* Neither OpenSSL nor the kernel still uses its buffers. A closed ring has cancelled all submissions. */
	INVARIANT(tls->input_length == 0 && (tls->pending == 0 || ring->fd < 0));
	ring->tls[slot] = NULL;
	SSL_free(tls->ssl);
	X509_free(tls->member);
	drop(&tls->held);
	drop(&tls->early);
	drop(&tls->out);
	drop(&tls->flying);
	drop(&tls->session);
	release_handshake(tls);
	free(tls);
}

static struct tls *of(const SSL *ssl) { return SSL_get_ex_data(ssl, own_data); }

static int select_alpn(SSL *ssl, const unsigned char **out, unsigned char *length, const unsigned char *offered, unsigned int offered_length, void *nothing) {
	(void)nothing;
	struct tls *tls = of(ssl);
	if (tls == NULL || tls->alpn.length == 0) return SSL_TLSEXT_ERR_NOACK;
	int found = SSL_select_next_proto((unsigned char **)out, length, (const unsigned char *)tls->alpn.data, (unsigned int)tls->alpn.length, offered, offered_length);
	return found == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

static int staple(SSL *ssl, void *nothing) {
	(void)nothing;
	struct tls *tls = of(ssl);
	if (tls == NULL || tls->ocsp.length == 0) return SSL_TLSEXT_ERR_NOACK;
	void *copy = OPENSSL_memdup(tls->ocsp.data, tls->ocsp.length);
	if (copy == NULL) return SSL_TLSEXT_ERR_NOACK;
	SSL_set_tlsext_status_ocsp_resp(ssl, copy, (long)tls->ocsp.length);
	return SSL_TLSEXT_ERR_OK;
}

static int fresh_session(SSL *ssl, SSL_SESSION *session) {
	struct tls *tls = of(ssl);
	if (tls == NULL || !(tls->flags & IS_CLIENT)) return 0;
	int length = i2d_SSL_SESSION(session, NULL);
	if (length <= 0) return 0;
	drop(&tls->session);
	unsigned char *to = malloc((size_t)length);
	if (to == NULL) return 0;
	tls->session = (struct bytes){ .data = (char *)to, .length = (size_t)length, .capacity = (size_t)length };
	i2d_SSL_SESSION(session, &to);
	tls->has_session = 1;
	return 0;
}

static int pin_name(SSL *ssl, int *alert, void *nothing) {
	(void)nothing;
	struct tls *tls = of(ssl);
	return tls == NULL ? SSL_CLIENT_HELLO_ERROR : openssl_pin_name(ssl, tls->pinned_name, alert);
}

/* What a context needs of us. Contexts that connections of `node:tls` use as well must not come here: they have functions of their own there. */
static void equip(SSL_CTX *context, int is_client) {
	if (is_client) {
		SSL_CTX_sess_set_new_cb(context, fresh_session);
		return;
	}
	openssl_bind_names(context, pin_name);
	SSL_CTX_set_alpn_select_cb(context, select_alpn, NULL);
	SSL_CTX_set_tlsext_status_cb(context, staple);
	/* Sessions live in tickets; there is no store to look into. */
	SSL_CTX_sess_set_new_cb(context, NULL);
	SSL_CTX_sess_set_get_cb(context, NULL);
}

static void copy_buffer(napi_env env, napi_value value, struct bytes *to) {
	bool is_buffer = false;
	void *data;
	size_t length;
	drop(to);
	if (napi_is_buffer(env, value, &is_buffer) == napi_ok && is_buffer && napi_get_buffer_info(env, value, &data, &length) == napi_ok && length > 0) append(to, data, length);
}

/* The client has said which name it wants: JavaScript knows the certificate. */
static int choose_certificate(SSL *ssl, void *data) {
	struct tls *tls = data;
	napi_env env = tls->ring->env;
	const char *name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
	if (tls->choose == NULL || name == NULL) return 1;
	napi_handle_scope scope;
	napi_value choose, argument, global, chosen, response;
	napi_valuetype type = napi_undefined;
	if (napi_open_handle_scope(env, &scope) != napi_ok) return 0;
	napi_get_reference_value(env, tls->choose, &choose);
	napi_get_global(env, &global);
	napi_create_string_latin1(env, name, NAPI_AUTO_LENGTH, &argument);
	int is_chosen = 0;
	if (napi_call_function(env, global, choose, 1, &argument, &chosen) == napi_ok && napi_typeof(env, chosen, &type) == napi_ok && type == napi_object) {
		napi_get_named_property(env, chosen, "ocspResponse", &response);
		if (openssl_use_key_pair(env, ssl, chosen)) {
			copy_buffer(env, response, &tls->ocsp);
			is_chosen = 1;
		}
	}
	napi_value thrown;
	napi_get_and_clear_last_exception(env, &thrown);
	if (!is_chosen) snprintf(tls->fault, sizeof tls->fault, "no certificate for this name");
	napi_close_handle_scope(env, scope);
	return is_chosen;
}

static int accept_any(int ok, X509_STORE_CTX *store) {
	(void)ok;
	(void)store;
	/* Judged when the handshake is done, so that the reason has a name. */
	return 1;
}

/* Only the first handshake is judged, so a renegotiation must not change the certificate. */
static int accept_same_member(int ok, X509_STORE_CTX *store) {
	(void)ok;
	const struct tls *tls = of(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
	return tls->member == NULL || X509_cmp(tls->member, X509_STORE_CTX_get0_cert(store)) == 0;
}

/* The costly step of a server's handshake, done at once so that the caller can pace it. It cannot complete the handshake. */
static void respond_to_hello(struct tls *tls) {
	tls->input = tls->early.data;
	tls->input_length = (int)tls->early.length;
	clear_errors();
	tls->is_refused = SSL_get_error(tls->ssl, SSL_do_handshake(tls->ssl)) != SSL_ERROR_WANT_READ;
	tls->input_length = 0;
	drop(&tls->early);
	if (!tls->is_refused) return push(tls);
	name_fault(tls);
	schedule(tls->ring, tls->slot);
}

/* secure(slot, fd, flags, context, alpn, early, name | choose, ocsp | session): begins a handshake. 0: it could not. */
static napi_value js_secure(napi_env env, napi_callback_info info) {
	napi_value arguments[8];
	struct ring *ring = js_arguments(env, info, 8, arguments);
	int slot = js_number(env, arguments[0]), flags = js_number(env, arguments[2]), is_client = flags & IS_CLIENT;
	SSL_CTX *context = openssl_context(arguments[3]);
	if (context == NULL || slot < 0 || slot >= MAX_SLOTS || ring->tls[slot] != NULL) return js_result(env, 0);
	/* A client can reset while it waits for its handshake. No later close would free this state, and the slot's next connection would get it. */
	int fd = js_number(env, arguments[1]);
	if (fd < 0 || ring->tables->descriptors[slot] != fd + 1) return js_result(env, 0);
	struct tls *tls = calloc(1, sizeof *tls);
	BIO *bio = BIO_new(method);
	if (tls != NULL) tls->ssl = SSL_new(context);
	if (tls == NULL || bio == NULL || tls->ssl == NULL) {
		BIO_free(bio);
		if (tls != NULL) SSL_free(tls->ssl);
		free(tls);
		return js_result(env, 0);
	}
	tls->ring = ring;
	tls->slot = slot;
	tls->fd = fd;
	tls->flags = flags;
	tls->plain = -1;
	BIO_set_data(bio, tls);
	BIO_set_init(bio, 1);
	SSL_set_bio(tls->ssl, bio, bio);
	SSL_set_ex_data(tls->ssl, own_data, tls);
	SSL_set_mode(tls->ssl, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	/* IIS and Apache renegotiate to ask for a client certificate. */
	if (!is_client) SSL_set_options(tls->ssl, SSL_OP_NO_RENEGOTIATION);
	equip(context, is_client);
	copy_buffer(env, arguments[4], &tls->alpn);
	copy_buffer(env, arguments[5], &tls->early);
	if (is_client) {
		char name[256] = "";
		size_t length = 0;
		napi_get_value_string_latin1(env, arguments[6], name, sizeof name, &length);
		if (length > 0) SSL_set_tlsext_host_name(tls->ssl, name);
		if (tls->alpn.length > 0) SSL_set_alpn_protos(tls->ssl, (const unsigned char *)tls->alpn.data, (unsigned int)tls->alpn.length);
		SSL_set_verify(tls->ssl, SSL_VERIFY_PEER, accept_same_member);
		struct bytes kept = { 0 };
		copy_buffer(env, arguments[7], &kept);
		const unsigned char *at = (const unsigned char *)kept.data;
		SSL_SESSION *session = kept.length > 0 ? d2i_SSL_SESSION(NULL, &at, (long)kept.length) : NULL;
		if (session != NULL) {
			SSL_set_session(tls->ssl, session);
			SSL_SESSION_free(session);
		}
		drop(&kept);
		ERR_clear_error();
		SSL_set_connect_state(tls->ssl);
	} else {
		napi_valuetype type = napi_undefined;
		napi_typeof(env, arguments[6], &type);
		if (type == napi_function) {
			napi_create_reference(env, arguments[6], 1, &tls->choose);
			SSL_set_cert_cb(tls->ssl, choose_certificate, tls);
		}
		copy_buffer(env, arguments[7], &tls->ocsp);
		SSL_set_verify(tls->ssl, flags & NEEDS_CERTIFICATE ? SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT : flags & ASKS_CERTIFICATE ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, accept_any);
		SSL_set_accept_state(tls->ssl);
	}
	ring->tls[slot] = tls;
	if (is_client) schedule(ring, slot);
	else if (tls->early.length > 0) respond_to_hello(tls);
	return js_result(env, 1);
}

static void set_text(napi_env env, napi_value object, const char *name, const char *text, size_t length) {
	napi_value value;
	napi_create_string_latin1(env, text == NULL ? "" : text, text == NULL ? 0 : length, &value);
	napi_set_named_property(env, object, name, value);
}

/* Names of the reasons, as Node has them. */
static const char *verify_name(long error) {
	switch (error) {
	case X509_V_OK: return "";
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT: return "UNABLE_TO_GET_ISSUER_CERT";
	case X509_V_ERR_UNABLE_TO_GET_CRL: return "UNABLE_TO_GET_CRL";
	case X509_V_ERR_CERT_SIGNATURE_FAILURE: return "CERT_SIGNATURE_FAILURE";
	case X509_V_ERR_CRL_SIGNATURE_FAILURE: return "CRL_SIGNATURE_FAILURE";
	case X509_V_ERR_CERT_NOT_YET_VALID: return "CERT_NOT_YET_VALID";
	case X509_V_ERR_CERT_HAS_EXPIRED: return "CERT_HAS_EXPIRED";
	case X509_V_ERR_CRL_NOT_YET_VALID: return "CRL_NOT_YET_VALID";
	case X509_V_ERR_CRL_HAS_EXPIRED: return "CRL_HAS_EXPIRED";
	case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT: return "DEPTH_ZERO_SELF_SIGNED_CERT";
	case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN: return "SELF_SIGNED_CERT_IN_CHAIN";
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY: return "UNABLE_TO_GET_ISSUER_CERT_LOCALLY";
	case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE: return "UNABLE_TO_VERIFY_LEAF_SIGNATURE";
	case X509_V_ERR_CERT_CHAIN_TOO_LONG: return "CERT_CHAIN_TOO_LONG";
	case X509_V_ERR_CERT_REVOKED: return "CERT_REVOKED";
	case X509_V_ERR_INVALID_CA: return "INVALID_CA";
	case X509_V_ERR_PATH_LENGTH_EXCEEDED: return "PATH_LENGTH_EXCEEDED";
	case X509_V_ERR_INVALID_PURPOSE: return "INVALID_PURPOSE";
	case X509_V_ERR_CERT_UNTRUSTED: return "CERT_UNTRUSTED";
	case X509_V_ERR_CERT_REJECTED: return "CERT_REJECTED";
	case X509_V_ERR_HOSTNAME_MISMATCH: return "HOSTNAME_MISMATCH";
	case X509_V_ERR_EE_KEY_TOO_SMALL: return "EE_KEY_TOO_SMALL";
	case X509_V_ERR_CA_KEY_TOO_SMALL: return "CA_KEY_TOO_SMALL";
	case X509_V_ERR_CA_MD_TOO_WEAK: return "CA_MD_TOO_WEAK";
	default: return "UNSPECIFIED";
	}
}

/* facts(slot, name): what the handshake brought; `name`: whom the peer's certificate has to name, empty: nobody. */
static napi_value js_facts(napi_env env, napi_callback_info info) {
	napi_value arguments[2], result, value;
	struct ring *ring = js_arguments(env, info, 2, arguments);
	struct tls *tls = find_tls(ring, js_number(env, arguments[0]));
	if (tls == NULL) return NULL;
	napi_create_object(env, &result);
	const char *name = SSL_get_servername(tls->ssl, TLSEXT_NAMETYPE_host_name), *version = SSL_get_version(tls->ssl);
	set_text(env, result, "serverName", name, name == NULL ? 0 : strlen(name));
	set_text(env, result, "version", version, strlen(version));
	const char *cipher = SSL_get_cipher_name(tls->ssl);
	set_text(env, result, "cipher", cipher, strlen(cipher));
	const unsigned char *alpn = NULL;
	unsigned int alpn_length = 0;
	SSL_get0_alpn_selected(tls->ssl, &alpn, &alpn_length);
	set_text(env, result, "alpn", (const char *)alpn, alpn_length);
	napi_get_boolean(env, SSL_session_reused(tls->ssl), &value);
	napi_set_named_property(env, result, "resumed", value);
	set_text(env, result, "fault", tls->fault, strlen(tls->fault));
	X509 *peer = tls->flags & (IS_CLIENT | ASKS_CERTIFICATE | NEEDS_CERTIFICATE) ? SSL_get0_peer_certificate(tls->ssl) : NULL;
	const char *verdict = peer != NULL ? verify_name(SSL_get_verify_result(tls->ssl)) : tls->flags & IS_CLIENT ? "NO_CERTIFICATE" : "";
	char wanted[256] = "";
	size_t length = 0;
	napi_get_value_string_latin1(env, arguments[1], wanted, sizeof wanted, &length);
	if (peer != NULL && verdict[0] == 0 && length > 0) {
		int is_named = X509_check_ip_asc(peer, wanted, 0);
		/* -2: no address. */
		if (is_named == -2) is_named = X509_check_host(peer, wanted, length, 0, NULL);
		if (is_named != 1) verdict = "ERR_TLS_CERT_ALTNAME_INVALID";
	}
	set_text(env, result, "verdict", verdict, strlen(verdict));
	if (peer != NULL && tls->flags & (ASKS_CERTIFICATE | NEEDS_CERTIFICATE)) {
		int size = i2d_X509(peer, NULL);
		void *data;
		if (size > 0 && napi_create_buffer(env, (size_t)size, &data, &value) == napi_ok) {
			unsigned char *to = data;
			i2d_X509(peer, &to);
			napi_set_named_property(env, result, "certificate", value);
		}
		/* From the peer to the root. A resumed session has none. */
		STACK_OF(X509) *chain = SSL_get0_verified_chain(tls->ssl);
		if (chain != NULL && napi_create_int32(env, sk_X509_num(chain) > 2 ? sk_X509_num(chain) - 2 : 0, &value) == napi_ok) napi_set_named_property(env, result, "intermediates", value);
	}
	ERR_clear_error();
	return result;
}

/* session(slot): the newest one, to go on with later. */
static napi_value js_session(napi_env env, napi_callback_info info) {
	napi_value arguments[1], value;
	struct ring *ring = js_arguments(env, info, 1, arguments);
	struct tls *tls = find_tls(ring, js_number(env, arguments[0]));
	void *data;
	if (tls == NULL || tls->session.length == 0 || napi_create_buffer_copy(env, tls->session.length, tls->session.data, &data, &value) != napi_ok) return NULL;
	drop(&tls->session);
	return value;
}

static void prepare_openssl(void) {
	own_data = SSL_get_ex_new_index(0, NULL, NULL, NULL, NULL);
	method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "haechi");
	BIO_meth_set_read(method, bio_read);
	BIO_meth_set_write(method, bio_write);
	BIO_meth_set_ctrl(method, bio_control);
}

/* feed(slot, start, length): bytes of `receive` that JavaScript has been told of, and that belong to the handshake. */
static napi_value js_feed(napi_env env, napi_callback_info info) {
	napi_value arguments[3];
	struct ring *ring = js_arguments(env, info, 3, arguments);
	int slot = js_number(env, arguments[0]);
	struct tls *tls = find_tls(ring, slot);
	if (tls == NULL) return NULL;
	int start = js_number(env, arguments[1]), length = js_number(env, arguments[2]);
	INVARIANT(start >= 0 && length > 0 && (size_t)start + (size_t)length <= DATAGRAMS_FROM);
	append(&tls->early, ring->receive + start, (size_t)length);
	schedule(ring, slot);
	return NULL;
}

/*
 * writeSecure(slot, bytes, start, end): encrypts and sends without the ring, while the bytes are in the CPU cache.
 * Returns 0 or -errno. After -EAGAIN, all bytes are taken, and the slot's next send completes them.
 */
static napi_value js_write_secure(napi_env env, napi_callback_info info) {
	napi_value arguments[4];
	struct ring *ring = js_arguments(env, info, 4, arguments);
	struct tls *tls = find_tls(ring, js_number(env, arguments[0]));
	int start = js_number(env, arguments[2]), end = js_number(env, arguments[3]);
	void *data;
	size_t length;
	if (napi_get_buffer_info(env, arguments[1], &data, &length) != napi_ok || start < 0 || end <= start || (size_t)end > length) return js_result(env, -EINVAL);
	if (tls == NULL || tls->failed) return js_result(env, -EPROTO);
	if (tls->broken != 0) return js_result(env, tls->broken);
	INVARIANT(tls->secured && is_open(tls));
	struct bytes *out = &tls->out;
	/* Room for the records' headers and tags too, because growing would copy. */
	reserve(out, out->length + (size_t)(end - start) + 1024);
	clear_errors();
	if (!encrypt_or_hold(tls, (char *)data + start, end - start)) {
		tls->failed = 1;
		name_fault(tls);
		return js_result(env, -EPROTO);
	}
	/* It must not overtake a ticket or a key update. */
	ssize_t taken = tls->flying.length > 0 ? 0 : send(tls->fd, out->data, out->length, MSG_NOSIGNAL | MSG_DONTWAIT);
	if (taken < 0 && errno != EAGAIN) {
		tls->broken = -errno;
		taken = (ssize_t)out->length;
	}
	if (taken > 0) {
		INVARIANT((size_t)taken <= out->length);
		tls->sent += (uint64_t)taken;
		out->length -= (size_t)taken;
		memmove(out->data, out->data + taken, out->length);
	}
	if (out->length > 0 || tls->held.length > 0) {
		tls->carried = end - start;
		return js_result(env, -EAGAIN);
	}
	drop(out);
	return js_result(env, tls->broken);
}

void tls_exports(napi_env env, napi_value object, struct ring *ring) {
	pthread_once(&once, prepare_openssl);
	set_function(env, object, "secure", js_secure, ring);
	set_function(env, object, "writeSecure", js_write_secure, ring);
	set_function(env, object, "feed", js_feed, ring);
	set_function(env, object, "facts", js_facts, ring);
	set_function(env, object, "session", js_session, ring);
}
