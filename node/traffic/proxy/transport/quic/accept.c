/* Decides what a packet is for: an existing connection, a new one, another worker, or a reply that needs no connection. */
#include "quic.h"
#include <string.h>
#include <time.h>

enum {
	MIN_INITIAL_BYTES = NGTCP2_MAX_UDP_PAYLOAD_SIZE,
	MIN_RESET_BYTES = NGTCP2_MIN_STATELESS_RESET_RANDLEN + NGTCP2_STATELESS_RESET_TOKENLEN,
	/* Long enough to pass for a packet with the longest connection id. */
	MAX_RESET_BYTES = 64,
};

static uint64_t wall_clock_ms(void) {
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

static void drop(struct endpoint *endpoint) { endpoint->counters[PACKETS_DROPPED]++; }

static bool may_reply(struct endpoint *endpoint, struct budget *budget) {
	if (budget_spend(budget, endpoint->worker->now, STATELESS_PER_SECOND, STATELESS_PER_SECOND)) return true;
	drop(endpoint);
	return false;
}

/* Queues what was written to `packet_room`. Every such reply is shorter than the packet that caused it. */
static void reply(struct endpoint *endpoint, const ngtcp2_path *path, ngtcp2_ssize length, enum counter counter) {
	if (length <= 0) return drop(endpoint);
	packet_queue(endpoint, path, (size_t)length);
	endpoint->counters[counter]++;
}

static void negotiate_version(struct endpoint *endpoint, const ngtcp2_path *path, const ngtcp2_version_cid *ids) {
	static const uint32_t versions[] = { NGTCP2_PROTO_VER_V1 };
	if (!may_reply(endpoint, &endpoint->worker->refusals)) return;
	uint8_t unused;
	crypto_random(&unused, 1);
	reply(endpoint, path,
		ngtcp2_pkt_write_version_negotiation(packet_room(endpoint), MAX_PACKET_BYTES, unused, ids->scid, ids->scidlen, ids->dcid, ids->dcidlen, versions, 1),
		VERSION_NEGOTIATIONS);
}

/* A reset is shorter than its cause, so two servers cannot keep resetting each other (RFC 9000 §10.3.3). */
static void send_reset(struct endpoint *endpoint, const ngtcp2_path *path, const uint8_t *cid, size_t cause_length) {
	if (cause_length <= MIN_RESET_BYTES) return drop(endpoint);
	if (!may_reply(endpoint, &endpoint->worker->resets)) return;
	size_t length = cause_length > MAX_RESET_BYTES ? MAX_RESET_BYTES : cause_length - 1;
	uint8_t token[STEER_TOKEN_BYTES], noise[MAX_RESET_BYTES];
	steer_reset_token(endpoint->steer, cid, path->local.addr, token);
	crypto_random(noise, sizeof noise);
	reply(endpoint, path, ngtcp2_pkt_write_stateless_reset(packet_room(endpoint), length, token, noise, length - sizeof token), STATELESS_RESETS);
}

static void send_retry(struct endpoint *endpoint, const ngtcp2_path *path, const ngtcp2_pkt_hd *initial) {
	ngtcp2_cid next = { .datalen = STEER_CID_BYTES };
	steer_new_cid(endpoint->steer, next.data);
	reply(endpoint, path,
		crypto_write_retry(packet_room(endpoint), MIN_INITIAL_BYTES, initial, &next, path->remote.addr, steer_retry_secret(endpoint->steer), wall_clock_ms()), RETRIES);
}

static void refuse(struct endpoint *endpoint, const ngtcp2_path *path, const ngtcp2_pkt_hd *initial, uint64_t error, enum counter counter) {
	if (may_reply(endpoint, &endpoint->worker->refusals)) reply(endpoint, path, crypto_write_refusal(packet_room(endpoint), MIN_INITIAL_BYTES, initial, error), counter);
}

/* An IPv6 client counts by its /64. */
static int32_t source_bucket(const struct worker *worker, const struct sockaddr *client) {
	static const uint8_t mapped[12] = { [10] = 0xff, [11] = 0xff };
	uint8_t address[ADDRESS_BYTES];
	encode_address(address, client);
	return (int32_t)(keyed_hash(worker, address, memcmp(address, mapped, sizeof mapped) == 0 ? 16 : 8) % SOURCE_BUCKETS);
}

/* Refuses the client if it returns false, unless JavaScript has closed the endpoint. */
static bool admit(struct endpoint *endpoint, const ngtcp2_path *path, const ngtcp2_pkt_hd *initial) {
	bool admitted = endpoint->accepting && endpoint->worker->connection_count < MAX_CONNECTIONS && ask_admission(endpoint, path->remote.addr);
	if (endpoint->closed) return false;
	if (!admitted) refuse(endpoint, path, initial, NGTCP2_CONNECTION_REFUSED, REFUSED);
	return admitted;
}

/* Only a client with a proved address may wait for long, or cause an eviction. */
static bool needs_retry(const struct endpoint *endpoint) {
	const struct queue *queue = &endpoint->worker->queue;
	return queue->total.pending + queue->total.waiting >= RETRY_ABOVE ||
		endpoint->counters[PENDING_HANDSHAKES] + endpoint->counters[WAITING_HANDSHAKES] >= endpoint->settings.max_handshakes;
}

static void queue_initial(struct endpoint *endpoint, const ngtcp2_path *path, const struct steer_packet *packet) {
	ngtcp2_pkt_hd initial;
	ngtcp2_cid original_id;
	if (ngtcp2_accept(&initial, packet->data, packet->length) != 0) return drop(endpoint);
	/* A further part of the ClientHello, or a retransmission, whose token may have expired meanwhile. */
	struct waiter *waiter = waiter_find(endpoint, &initial.dcid);
	if (waiter != NULL) return waiter_hold(waiter, packet);
	uint64_t now_ms = wall_clock_ms();
	enum retry_token token = crypto_check_retry_token(&original_id, &initial, packet->remote, steer_retry_secret(endpoint->steer), now_ms);
	if (token == RETRY_TOKEN_INVALID) return refuse(endpoint, path, &initial, NGTCP2_INVALID_TOKEN, INVALID_TOKENS);
	bool proved = token == RETRY_TOKEN_VALID;
	if (!proved && initial.dcid.datalen < NGTCP2_MIN_INITIAL_DCIDLEN) return drop(endpoint);
	if (!proved && endpoint->accepting && needs_retry(endpoint)) return send_retry(endpoint, path, &initial);
	if (!admit(endpoint, path, &initial)) return;
	waiter = waiter_new(endpoint, &initial.dcid, proved ? source_bucket(endpoint->worker, packet->remote) : SOURCE_UNPROVED, now_ms);
	if (waiter == NULL) return drop(endpoint);
	waiter_hold(waiter, packet);
}

/* Any packet of a pending handshake may cause a key operation: it may complete the ClientHello, or a client certificate. */
static void queue_continuation(struct endpoint *endpoint, const ngtcp2_version_cid *ids, const struct steer_packet *packet) {
	ngtcp2_cid id;
	ngtcp2_cid_init(&id, ids->dcid, ids->dcidlen);
	struct waiter *waiter = waiter_find(endpoint, &id);
	if (waiter == NULL && (waiter = waiter_new(endpoint, &id, SOURCE_BEGUN, 0)) == NULL) return drop(endpoint);
	waiter_hold(waiter, packet);
}

/* Returns false if the waiter's other datagrams are of no use. After a damaged one, the next may still begin the handshake. */
static bool begin_handshake(const struct waiter *waiter, const ngtcp2_path *path, const struct datagram *datagram) {
	struct endpoint *endpoint = waiter->endpoint;
	ngtcp2_pkt_hd initial;
	ngtcp2_cid original_id;
	if (ngtcp2_accept(&initial, datagram->data, datagram->length) != 0) return true;
	enum retry_token token = crypto_check_retry_token(&original_id, &initial, path->remote.addr, steer_retry_secret(endpoint->steer), waiter->arrived_wall_clock_ms);
	bool proved = token == RETRY_TOKEN_VALID;
	if (!proved && waiter->source != SOURCE_UNPROVED) return true;
	/* The listener may have filled up during the wait. */
	if (!admit(endpoint, path, &initial)) return false;
	struct connection *connection = connection_new(endpoint, path, &initial, proved ? &original_id : NULL);
	if (connection == NULL) return false;
	handshake_begun(connection, waiter->source);
	if (!connection_read(connection, path, datagram->data, datagram->length)) return true;
	send_retry(endpoint, path, &initial);
	return false;
}

void waiter_read(const struct waiter *waiter) {
	bool is_new = waiter->source != SOURCE_BEGUN;
	if (is_new && waiter->last != waiter->first && crypto_is_initial_close(waiter->last->data, waiter->last->length))
		return event_handshake_failed(waiter->endpoint, &waiter->first->remote.sa, "closed while waiting");
	for (const struct datagram *datagram = waiter->first; datagram != NULL; datagram = datagram->next) {
		ngtcp2_path path = path_of(&datagram->local.sa, &datagram->remote.sa);
		struct connection *connection = id_find(waiter->endpoint, waiter->id.data, waiter->id.datalen);
		if (connection != NULL) connection_read(connection, &path, datagram->data, datagram->length);
		else if (!is_new || !begin_handshake(waiter, &path, datagram)) return;
	}
}

void packet_received(struct endpoint *endpoint, const struct steer_packet *packet) {
	if (packet->length == 0) return drop(endpoint);
	ngtcp2_path path = path_of(packet->local, packet->remote);
	ngtcp2_version_cid ids;
	bool is_long = packet->data[0] & LONG_HEADER_BIT;
	int error = ngtcp2_pkt_decode_version_cid(&ids, packet->data, packet->length, STEER_CID_BYTES);
	if (error != 0 && error != NGTCP2_ERR_VERSION_NEGOTIATION) return drop(endpoint);
	if (is_long && ids.version != NGTCP2_PROTO_VER_V1)
		/* Version 0 is itself a Version Negotiation packet. */
		return ids.version == 0 || packet->length < MIN_INITIAL_BYTES ? drop(endpoint) : negotiate_version(endpoint, &path, &ids);
	struct connection *connection = id_find(endpoint, ids.dcid, ids.dcidlen);
	if (connection != NULL) {
		if (connection->handshaking && !connection->failing) queue_continuation(endpoint, &ids, packet);
		else connection_read(connection, &path, packet->data, packet->length);
		return;
	}
	enum steer_verdict verdict = steer_route(endpoint->steer, packet);
	if (verdict == STEER_TAKEN) return;
	if (is_long) queue_initial(endpoint, &path, packet);
	else if (verdict == STEER_RESET) send_reset(endpoint, &path, ids.dcid, packet->length);
	else drop(endpoint);
}
