/* What the files of the addon's core share. README.md describes how they work together. */
#pragma once
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <nghttp3/nghttp3.h>
#include <ngtcp2/ngtcp2.h>
#include <node_api.h>
#include <stdbool.h>
#include <uv.h>
#include "crypto.h"
#include "steer.h"

enum { KIB = 1024, MIB = 1024 * KIB };

/* Limits of one worker, unless a name says otherwise. README.md states them. */
enum {
	MAX_CONNECTIONS = 65536,
	MAX_REQUESTS = 262144,
	/* With this many handshakes pending or waiting, a client must prove its address by Retry first. */
	RETRY_ABOVE = 128,
	MAX_HANDSHAKES = 2048,
	MAX_HANDSHAKES_PER_SOURCE = 256,
	/* The handshake queue: new clients, all datagrams, and the datagrams for one connection id. */
	MAX_WAITING = 8192,
	MAX_QUEUE_BYTES = 32 * MIB,
	MAX_WAITER_BYTES = 64 * KIB,
	/* Of stateless resets, and separately of refusals and Version Negotiation packets. */
	STATELESS_PER_SECOND = 10000,

	/* stream.ts sizes the window of a stream whose data is passed on. */
	STREAM_WINDOW = 64 * KIB,
	/* Renewed as data arrives, so it bounds only what waits for a lost packet. */
	CONNECTION_WINDOW = 10 * MIB,
	/* What ngtcp2, nghttp3 and incomplete heads may allocate for one connection. */
	MAX_CONNECTION_STATE = 16 * MIB,
	/* Above these amounts of response data, a stream gets more only when nearly all of its own is acknowledged. */
	MAX_CONNECTION_UNACKNOWLEDGED = 8 * MIB,
	MAX_WORKER_QUEUED = 256 * MIB,
	/* Above this, plus CONNECTION_ALLOWANCE for each connection, the connections that hold the most memory are closed. */
	MAX_WORKER_MEMORY = 512 * MIB,
	CONNECTION_ALLOWANCE = 256 * KIB,

	MAX_PACKET_BYTES = NGTCP2_MAX_PMTUD_UDP_PAYLOAD_SIZE,
	SOURCE_BUCKETS = 4096,
	ID_BUCKETS = 131072,
};

/* The numbers that native.ts shares. */
enum event { EVENT_CONNECTION = 1, EVENT_FAILED, EVENT_MIGRATED, EVENT_CLOSED, EVENT_HEAD, EVENT_DATA, EVENT_TRAILERS, EVENT_WRITABLE, EVENT_RESET, EVENT_ID_CHANGED };
enum { FLAG_LAST = 1, FLAG_TRUNCATED = 2 };
enum close_reason { CLOSED_LOCAL, CLOSED_PEER, CLOSED_IDLE, CLOSED_PROTOCOL, CLOSED_FLOOD };
enum reset_source { RESET_PEER, RESET_LOCAL, RESET_CONNECTION };
enum counter {
	PACKETS_RECEIVED, PACKETS_SENT, PACKETS_DROPPED, PACKETS_LOST, HANDSHAKES, HANDSHAKES_FAILED, REFUSED, RETRIES, INVALID_TOKENS,
	VERSION_NEGOTIATIONS, STATELESS_RESETS, MIGRATIONS, FLOODS, CONNECTIONS, PENDING_HANDSHAKES, WAITING_HANDSHAKES, BUFFERED_BYTES, COUNTERS
};
/* 16 bytes of address, IPv4 as mapped, and the port in network order. */
enum { ADDRESS_BYTES = 18 };
enum { LONG_HEADER_BIT = 0x80 };

/* `[start, end)` is a range of the shared bytes. The meaning of `flags`, `owner` and `value` depends on the type; see native.ts. */
struct event_record {
	int32_t type, flags, slot, owner, value, start, end;
};

/*
 * Numbers by which JavaScript names connections and streams. When the object ends, its slot is emptied, but only JavaScript frees it.
 * A late call therefore finds nothing instead of another client's object.
 */
struct slots {
	void **objects;
	int32_t *free;
	bool *taken;
	int32_t free_count, used, capacity;
};

/* A token bucket. */
struct budget {
	int64_t tokens;
	ngtcp2_tstamp refilled;
};

struct timer {
	ngtcp2_tstamp due;
	struct connection *connection;
};

/* An element or the head of a circular list. */
struct link {
	struct link *next, *previous;
};

struct datagram {
	struct datagram *next;
	ngtcp2_sockaddr_union local, remote;
	size_t length;
	uint8_t data[];
};

/* A source is the bucket of an address that Retry has proved. All other addresses share one, so nobody can use up another client's share. */
enum { SOURCE_UNPROVED = SOURCE_BUCKETS, SOURCE_BEGUN = -1 };
enum { RANKS = 12 };

/* The queued datagrams for one connection id; at least one. */
struct waiter {
	struct link link;
	struct endpoint *endpoint;
	/* SOURCE_BEGUN: they are for an existing connection, which is counted already. */
	int32_t source;
	ngtcp2_tstamp arrived_at, heard_at;
	uint64_t arrived_wall_clock_ms;
	struct waiter *next_in_bucket;
	ngtcp2_cid id;
	struct datagram *first, *last;
	size_t bytes;
};

struct queue {
	/* Waiters, oldest first. Rank 0: handshakes that have begun. Rank n: the source had 2^(n-1) or more handshakes when this one arrived. */
	struct link ranks[RANKS];
	/* How many clients in a row have overtaken a later rank, and the later rank that had the last turn. */
	int overtakes, turn_rank;
	/* Connections in their handshake, oldest first. */
	struct link pending;
	size_t bytes;
	/* False: `queue_take` would find nothing. */
	bool changed;
	ngtcp2_tstamp sweep_at;
	struct {
		int32_t pending, waiting;
	} total, sources[SOURCE_BUCKETS + 1];
	struct waiter *buckets[MAX_WAITING];
};

/* One per thread. */
struct worker {
	napi_env env;
	napi_ref on_events, on_admit;
	napi_async_context context;
	napi_async_cleanup_hook_handle cleanup;
	uv_loop_t *loop;
	uv_prepare_t prepare;
	uv_idle_t idle;
	uv_timer_t timer;
	/* libuv's timers count milliseconds, which is too coarse for pacing. */
	uv_poll_t pacing_poll;
	int pacing_fd, open_handles;
	bool dispatching, ending;
	ngtcp2_tstamp now, timer_due, pacing_due, pacing_wanted, shed_at;

	struct event_record *events;
	uint8_t *bytes;
	int32_t event_count, byte_count;
	struct slots connection_slots, stream_slots;

	struct endpoint *endpoints;
	/* A binary heap of all connections. */
	struct timer *timers;
	uint32_t connection_count;
	/* Connections that may have something to send. */
	struct connection *dirty;
	struct connection_id **ids;
	uint64_t hash_keys[4];
	struct budget resets, refusals;

	/* Bytes: response data, and all that connections hold. */
	int64_t queued, memory;
	struct chunk *spare_chunks;
	uint32_t spare_count;
	struct socket_buffers *buffers;
	struct queue queue;
};

struct settings {
	uint32_t max_streams, max_head_bytes, max_handshakes;
	ngtcp2_duration handshake_timeout, idle_timeout;
	struct tls_settings *tls;
};

/* One UDP socket. */
struct endpoint {
	struct worker *worker;
	struct endpoint *next;
	int32_t id;
	int fd;
	uv_poll_t poll;
	ngtcp2_sockaddr_union address;
	bool wildcard, segments, accepting, closed;
	struct settings settings;
	struct steer *steer;
	int64_t counters[COUNTERS];
};

enum goaway { GOAWAY_NONE, GOAWAY_ANNOUNCED, GOAWAY_FINAL };

struct connection {
	struct worker *worker;
	struct endpoint *endpoint;
	/* NULL in the closing and draining periods. */
	ngtcp2_conn *quic;
	/* NULL until the handshake is complete. */
	nghttp3_conn *http;
	struct tls_session *tls;
	ngtcp2_mem quic_allocator;
	nghttp3_mem http_allocator;
	struct connection_id *ids;
	struct connection *next_dirty, **dirty_link, *next_to_close;
	uint32_t id_count, timer_index;
	/* -1 while JavaScript does not know it. */
	int32_t slot;
	/* These three are valid while `handshaking`. */
	int32_t source;
	struct link pending_link;
	ngtcp2_tstamp begun_at;
	/* The first local address, and the last remote address that was proved. */
	ngtcp2_sockaddr_union local, remote;
	/* The id in the client's last packet. A client accepts a stateless reset only for an id that it uses (RFC 9000 §10.3.1). */
	uint8_t used_id[STEER_CID_BYTES];
	uint32_t max_streams, max_head_bytes;
	ngtcp2_duration idle_timeout;
	bool handshaking, has_stopped_streams;

	struct stream *streams;
	/* The stream whose bytes nghttp3 is reading. */
	struct stream *reading;
	/* All request streams, and those that JavaScript has. */
	uint32_t stream_count, attached_count;
	/* Streams that the client may still open, and closed ones that it has not been credited for. */
	int64_t stream_credit, owed_credit;
	struct budget reset_budget;
	/* When a stream without JavaScript last made progress. */
	ngtcp2_tstamp progress_at;
	enum goaway goaway;
	ngtcp2_tstamp goaway_at;

	/* Bytes: allocations of the libraries; response data, and the part of it that nghttp3 has not taken; everything. */
	int64_t state_bytes, queued, unsent, memory;

	/* Set by `connection_fail`; the connection closes when no library call is in progress. */
	bool failing;
	/* nghttp3 has reported a connection error, after which only `nghttp3_conn_del` may be called. */
	bool http_failed;
	enum close_reason reason;
	ngtcp2_ccerr error;
	uint8_t *close_packet;
	uint32_t close_length, late_packets;
};

struct stream {
	struct connection *connection;
	struct stream *next, **link;
	int64_t id;
	/* -1 before the head is complete, and after JavaScript has let go or was told of a reset. */
	int32_t slot;
	bool request_ended, truncated, head_sent, response_ended, sends_trailers, waiting;
	/* This side has reset it; the client has sent STOP_SENDING; ngtcp2 has forgotten it. */
	bool reset, stopped, closed;
	/* The field section that is being received. */
	uint8_t *fields;
	uint32_t fields_length, fields_capacity, fields_size;
	/* Request bytes that JavaScript has not consumed. */
	int64_t held;
	/* Response data from the oldest unacknowledged byte on. `sending` is the first chunk with bytes that nghttp3 has not taken. */
	struct chunk *first, *sending, *last;
	int64_t queued, unsent, acknowledged;
};

static inline socklen_t address_length(const struct sockaddr *address) {
	return address->sa_family == AF_INET ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6);
}

static inline ngtcp2_path path_of(const struct sockaddr *local, const struct sockaddr *remote) {
	return (ngtcp2_path){ { (struct sockaddr *)local, address_length(local) }, { (struct sockaddr *)remote, address_length(remote) }, NULL };
}

/* Adds to the memory that a connection holds. */
static inline void account(struct connection *connection, int64_t bytes) {
	connection->memory += bytes;
	connection->worker->memory += bytes;
	connection->endpoint->counters[BUFFERED_BYTES] += bytes;
}

/* Returns false if the budget is used up. */
static inline bool budget_spend(struct budget *budget, ngtcp2_tstamp now, int64_t burst, int64_t per_second) {
	int64_t refill = (int64_t)((now - budget->refilled) / (NGTCP2_SECONDS / per_second));
	if (refill > 0) {
		if (budget->tokens < burst) budget->tokens = budget->tokens + refill < burst ? budget->tokens + refill : burst;
		budget->refilled = now;
	}
	if (budget->tokens <= 0) return false;
	budget->tokens--;
	return true;
}

/* worker.c */
struct worker *worker_new(napi_env env, napi_value on_events, napi_value on_admit);
/* Makes sure that the event loop does not wait before the worker's next flush. */
void worker_wake(struct worker *worker);
void worker_handle_closed(struct worker *worker);
void mark_dirty(struct connection *connection);
void unmark_dirty(struct connection *connection);
void timer_add(struct connection *connection);
void timer_set(struct connection *connection, ngtcp2_tstamp due);
void timer_remove(struct connection *connection);

/* events.c */
bool events_init(struct worker *worker);
void events_free(struct worker *worker);
/* Adds `events` and `bytes` to an object. */
void events_export(struct worker *worker, napi_value object);
/* An event that a client causes, with a copy of its bytes. Returns NULL if there is no room. */
struct event_record *event_with_bytes(struct worker *worker, enum event type, int32_t slot, const void *bytes, size_t length);
/* An event that occurs at most once per slot between two dispatches. There is always room for it. */
struct event_record *event_notice(struct worker *worker, enum event type, int32_t slot);
/* Request data, joined with the previous event if that is data of the same stream. Returns false if there is no room. */
bool event_data(struct worker *worker, int32_t slot, const uint8_t *bytes, size_t length);
bool event_request_end(struct worker *worker, int32_t slot);
/* Also counts it. `reason` is that of `onHandshakeFailed` in quic.ts. */
void event_handshake_failed(struct endpoint *endpoint, const struct sockaddr *client, const char *reason);
bool events_are_many(const struct worker *worker);
/* Calls JavaScript, which may close any endpoint. Never call it from a callback of ngtcp2 or nghttp3. */
void events_dispatch(struct worker *worker);
/* The same applies to this one. */
bool ask_admission(struct endpoint *endpoint, const struct sockaddr *client);
void encode_address(uint8_t to[ADDRESS_BYTES], const struct sockaddr *address);
/* Returns -1 if all are taken. */
int32_t slot_take(struct slots *slots, void *object);
void *slot_object(const struct slots *slots, int32_t slot);
void slot_free(struct slots *slots, int32_t slot);

/* socket.c */
struct socket_buffers *socket_buffers_new(void);
/* Takes over the settings on success. Returns 0 or a negative errno. */
int endpoint_open(struct worker *worker, int32_t id, const char *host, int port, const struct settings *settings, struct endpoint **result);
void endpoint_close(struct endpoint *endpoint);
/* Room for MAX_PACKET_BYTES, valid until the next call of any of these three. */
uint8_t *packet_room(struct endpoint *endpoint);
/* Queues the packet that was written there. */
void packet_queue(struct endpoint *endpoint, const ngtcp2_path *path, size_t length);
void packets_flush(struct worker *worker);

/* accept.c */
void packet_received(struct endpoint *endpoint, const struct steer_packet *packet);
/* Reads the datagrams of a waiter from `queue_take`. Calls JavaScript, as `ask_admission` does. */
void waiter_read(const struct waiter *waiter);

/* queue.c */
void queue_init(struct queue *queue);
/* Removes the waiters that have expired, and those of closed endpoints. */
void queue_sweep(struct worker *worker);
/* Removes the waiter that is next, for the caller to free. Returns NULL if none may proceed. */
struct waiter *queue_take(struct worker *worker);
struct waiter *waiter_find(const struct endpoint *endpoint, const ngtcp2_cid *id);
/* For an id that has none. Call `waiter_hold` next. Returns NULL without memory. */
struct waiter *waiter_new(struct endpoint *endpoint, const ngtcp2_cid *id, int32_t source, uint64_t wall_clock_ms);
/* Copies the datagram. May free any waiter, including this one. */
void waiter_hold(struct waiter *waiter, const struct steer_packet *packet);
void waiter_free(struct waiter *waiter);
void handshake_begun(struct connection *connection, int32_t source);
/* The connection no longer counts as a pending handshake. */
void handshake_over(struct connection *connection);

/* ids.c */
uint64_t keyed_hash(const struct worker *worker, const uint8_t *bytes, size_t length);
struct connection *id_find(const struct endpoint *endpoint, const uint8_t *bytes, size_t length);
bool id_add(struct connection *connection, const ngtcp2_cid *cid);
/* NULL removes all. */
void id_remove(struct connection *connection, const ngtcp2_cid *cid);

/* connection.c */
/* `original_id` is from a valid Retry token, or NULL. Returns NULL without memory. */
struct connection *connection_new(struct endpoint *endpoint, const ngtcp2_path *path, const ngtcp2_pkt_hd *initial, const ngtcp2_cid *original_id);
/* These may free the connection. Reading returns true if it has done so because the client must be sent a Retry. */
bool connection_read(struct connection *connection, const ngtcp2_path *path, const uint8_t *packet, size_t length);
void connection_write(struct connection *connection);
void connection_expire(struct connection *connection);
/* Closes and frees it at once, without a closing period. */
void connection_destroy(struct connection *connection);
/* The same for a pending handshake that has to make room for another. */
void connection_evict(struct connection *connection);
/* Closes it at the next flush. Safe in every callback. */
void connection_fail(struct connection *connection, enum close_reason reason, uint64_t http_error);
void connection_refuse(struct connection *connection);
void connection_shutdown(struct connection *connection);
void connection_count_reset(struct connection *connection);
void connection_count_response(struct connection *connection);

/* request.c */
void request_set_callbacks(ngtcp2_callbacks *callbacks);
/* Starts HTTP/3 after the handshake. Returns 0 or an error of nghttp3. */
int http_start(struct connection *connection);
void grant_stream_credit(struct connection *connection);
/* Ends both directions, and tells JavaScript if it has the stream. */
void stream_reset(struct stream *stream, uint64_t code, enum reset_source source);
/* The client has sent STOP_SENDING. */
void stream_stopped(struct connection *connection, int64_t id);
void reset_stopped_streams(struct connection *connection);
void stream_consume(struct stream *stream, int64_t bytes, int64_t credit);
/* JavaScript lets go: with code 0 the response is still delivered, with any other the stream is reset. */
void stream_release(struct stream *stream, uint64_t code);
void stream_free(struct stream *stream);

/* response.c */
void response_head(struct stream *stream, int status, const uint8_t *lines, size_t length, bool last);
/* Returns false if the sender has to wait for EVENT_WRITABLE. */
bool response_data(struct stream *stream, const uint8_t *bytes, size_t length, bool last);
void response_trailers(struct stream *stream, const uint8_t *lines, size_t length);
void response_acknowledged(struct stream *stream, uint64_t bytes);
void response_free(struct stream *stream);
void spare_chunks_free(struct worker *worker);
