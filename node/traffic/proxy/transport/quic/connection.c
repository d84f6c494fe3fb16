/* One QUIC connection, from its first packet to the end of its closing period. */
#include "quic.h"
#include <malloc.h>
#include <stdio.h>
#include <string.h>

enum {
	/* Three for HTTP/3, and some for extensions. They are never renewed. */
	MAX_UNIDIRECTIONAL_STREAMS = 16,
	/* The budget for streams that end before their response begins, as in HTTP/2. Each response earns one more. */
	RESET_BURST = 400,
	RESETS_PER_SECOND = 50,
	MAX_EARNED_RESETS = 25000,
	/* A burst may always be this long, however slow the path. */
	MIN_BURST_BYTES = 10 * MAX_PACKET_BYTES,
	MAX_VECTORS = 16,
};
static const ngtcp2_duration MAX_CLOSING_PERIOD = 3 * NGTCP2_SECONDS;
static const ngtcp2_duration MAX_GOAWAY_NOTICE = 2 * NGTCP2_SECONDS;
/* Other deadlines than pacing may be this late. An ACK then usually leaves together with the response. */
static const ngtcp2_duration TIMER_SLACK = 1 * NGTCP2_MILLISECONDS;

/* The libraries allocate through these, so that one limit covers every queue that a client can grow in them. */
static void *counted(struct connection *connection, void *memory, int64_t before) {
	int64_t change = (int64_t)malloc_usable_size(memory) - before;
	connection->state_bytes += change;
	account(connection, change);
	return memory;
}
static void *counted_malloc(size_t size, void *user) { return counted(user, malloc(size), 0); }
static void *counted_calloc(size_t count, size_t size, void *user) { return counted(user, calloc(count, size), 0); }
static void counted_free(void *memory, void *user) {
	counted(user, NULL, (int64_t)malloc_usable_size(memory));
	free(memory);
}
static void *counted_realloc(void *memory, size_t size, void *user) {
	int64_t before = (int64_t)malloc_usable_size(memory);
	void *moved = realloc(memory, size > 0 ? size : 1);
	return moved == NULL ? NULL : counted(user, moved, before);
}

/* Returns false if it is failing already. */
static bool begin_failing(struct connection *connection, enum close_reason reason) {
	if (connection->failing || connection->quic == NULL) return false;
	connection->failing = true;
	connection->reason = reason;
	mark_dirty(connection);
	return true;
}

void connection_fail(struct connection *connection, enum close_reason reason, uint64_t http_error) {
	if (begin_failing(connection, reason)) ngtcp2_ccerr_set_application_error(&connection->error, http_error, NULL, 0);
}

void connection_refuse(struct connection *connection) {
	if (!begin_failing(connection, CLOSED_LOCAL)) return;
	ngtcp2_ccerr_set_transport_error(&connection->error, NGTCP2_CONNECTION_REFUSED, NULL, 0);
	connection->endpoint->counters[REFUSED]++;
}

static void fail_by_library(struct connection *connection, int error) {
	if (!begin_failing(connection, CLOSED_PROTOCOL)) return;
	if (error == NGTCP2_ERR_CRYPTO) ngtcp2_ccerr_set_tls_alert(&connection->error, ngtcp2_conn_get_tls_alert(connection->quic), NULL, 0);
	else ngtcp2_ccerr_set_liberr(&connection->error, error, NULL, 0);
}

void connection_count_reset(struct connection *connection) {
	if (!budget_spend(&connection->reset_budget, connection->worker->now, RESET_BURST + connection->max_streams, RESETS_PER_SECOND))
		connection_fail(connection, CLOSED_FLOOD, NGHTTP3_H3_EXCESSIVE_LOAD);
}

void connection_count_response(struct connection *connection) {
	if (connection->reset_budget.tokens < MAX_EARNED_RESETS) connection->reset_budget.tokens++;
}

static int on_handshake_completed(ngtcp2_conn *quic, void *user) {
	(void)quic;
	struct connection *connection = user;
	struct worker *worker = connection->worker;
	int error = http_start(connection);
	if (error != 0) {
		connection_fail(connection, CLOSED_PROTOCOL, nghttp3_err_infer_quic_app_error_code(error));
		return 0;
	}
	uint8_t bytes[2 * ADDRESS_BYTES + STEER_CID_BYTES];
	encode_address(bytes, &connection->remote.sa);
	encode_address(bytes + ADDRESS_BYTES, &connection->local.sa);
	memcpy(bytes + 2 * ADDRESS_BYTES, connection->used_id, STEER_CID_BYTES);
	int32_t slot = slot_take(&worker->connection_slots, connection);
	struct event_record *event = slot < 0 ? NULL : event_with_bytes(worker, EVENT_CONNECTION, slot, bytes, sizeof bytes);
	if (event == NULL) {
		slot_free(&worker->connection_slots, slot);
		connection_refuse(connection);
		return 0;
	}
	event->owner = connection->endpoint->id;
	connection->slot = slot;
	connection->endpoint->counters[HANDSHAKES]++;
	connection->endpoint->counters[CONNECTIONS]++;
	handshake_over(connection);
	return 0;
}

static int on_new_id(ngtcp2_conn *quic, ngtcp2_cid *cid, uint8_t *token, size_t length, void *user) {
	(void)quic, (void)length;
	struct connection *connection = user;
	cid->datalen = STEER_CID_BYTES;
	steer_new_cid(connection->endpoint->steer, cid->data);
	steer_reset_token(connection->endpoint->steer, cid->data, &connection->local.sa, token);
	return id_add(connection, cid) ? 0 : NGTCP2_ERR_CALLBACK_FAILURE;
}

static int on_id_removed(ngtcp2_conn *quic, const ngtcp2_cid *cid, void *user) {
	(void)quic;
	id_remove(user, cid);
	return 0;
}

/* JavaScript learns of a new address only once the client has proved it. */
static int on_path_validated(ngtcp2_conn *quic, uint32_t flags, const ngtcp2_path *path, const ngtcp2_path *old_path, ngtcp2_path_validation_result result, void *user) {
	(void)flags, (void)old_path;
	struct connection *connection = user;
	if (result != NGTCP2_PATH_VALIDATION_RESULT_SUCCESS || connection->slot < 0 || !ngtcp2_path_eq(path, ngtcp2_conn_get_path(quic))) return 0;
	uint8_t before[ADDRESS_BYTES], after[ADDRESS_BYTES];
	encode_address(before, &connection->remote.sa);
	encode_address(after, path->remote.addr);
	if (memcmp(before, after, sizeof after) == 0) return 0;
	memcpy(&connection->remote, path->remote.addr, path->remote.addrlen);
	connection->endpoint->counters[MIGRATIONS]++;
	return event_with_bytes(connection->worker, EVENT_MIGRATED, connection->slot, after, sizeof after) != NULL ? 0 : NGTCP2_ERR_CALLBACK_FAILURE;
}

/* Frees all but what the closing period needs, and tells JavaScript. */
static void end(struct connection *connection, enum close_reason reason) {
	struct worker *worker = connection->worker;
	struct endpoint *endpoint = connection->endpoint;
	connection->failing = true;
	while (connection->streams != NULL) stream_free(connection->streams);
	if (connection->slot >= 0) {
		event_notice(worker, EVENT_CLOSED, connection->slot)->value = reason;
		worker->connection_slots.objects[connection->slot] = NULL;
		connection->slot = -1;
		endpoint->counters[CONNECTIONS]--;
	}
	if (reason == CLOSED_FLOOD) endpoint->counters[FLOODS]++;
	if (connection->http != NULL) nghttp3_conn_del(connection->http);
	tls_session_free(connection->tls);
	ngtcp2_conn_del(connection->quic);
	connection->http = NULL;
	connection->tls = NULL;
	connection->quic = NULL;
	steer_connection_closed(endpoint->steer, &connection->local.sa);
	unmark_dirty(connection);
}

static void connection_free(struct connection *connection) {
	handshake_over(connection);
	id_remove(connection, NULL);
	timer_remove(connection);
	free(connection->close_packet);
	free(connection);
}

static void end_silently(struct connection *connection, enum close_reason reason) {
	end(connection, reason);
	connection_free(connection);
}

static void report_failed_handshake(struct connection *connection, const char *cause, const ngtcp2_ccerr *error) {
	if (!connection->handshaking) return;
	char text[64];
	enum tls_refusal refusal = tls_session_refusal(connection->tls);
	if (refusal != TLS_NOT_REFUSED) snprintf(text, 64, "%s", refusal == TLS_REFUSED_NAME ? "name" : "certificate");
	else if (error == NULL) snprintf(text, 64, "%s", cause);
	else if (error->type == NGTCP2_CCERR_TYPE_TRANSPORT && (error->error_code & ~(uint64_t)0xff) == NGTCP2_CRYPTO_ERROR)
		snprintf(text, 64, "%s TLS alert %d", cause, (int)(error->error_code & 0xff));
	else snprintf(text, 64, "%s QUIC error 0x%" PRIx64, cause, error->error_code);
	event_handshake_failed(connection->endpoint, &connection->remote.sa, text);
}

/* The closing or draining period (RFC 9000 §10.2): late packets find the ids, and so cause no stateless reset. */
static void linger(struct connection *connection, enum close_reason reason) {
	ngtcp2_duration period = 3 * ngtcp2_conn_get_pto(connection->quic);
	end(connection, reason);
	timer_set(connection, connection->worker->now + (period < MAX_CLOSING_PERIOD ? period : MAX_CLOSING_PERIOD));
}

static void send_close(struct connection *connection) {
	ngtcp2_path_storage storage;
	ngtcp2_path_storage_zero(&storage);
	uint8_t *packet = packet_room(connection->endpoint);
	ngtcp2_ssize length = ngtcp2_conn_write_connection_close(connection->quic, &storage.path, NULL, packet, MAX_PACKET_BYTES, &connection->error, connection->worker->now);
	if (length <= 0) return;
	packet_queue(connection->endpoint, &storage.path, (size_t)length);
	if ((connection->close_packet = malloc((size_t)length)) == NULL) return;
	memcpy(connection->close_packet, packet, (size_t)length);
	connection->close_length = (uint32_t)length;
}

static void close_now(struct connection *connection) {
	report_failed_handshake(connection, "sent", &connection->error);
	send_close(connection);
	linger(connection, connection->reason);
}

/* Repeats CONNECTION_CLOSE for the 1st, 2nd, 4th, … late packet, within the amplification limit. */
static void repeat_close(struct connection *connection, const ngtcp2_path *path, size_t cause_length) {
	uint32_t count = ++connection->late_packets;
	if (connection->close_packet == NULL || (count & (count - 1)) != 0 || connection->close_length > 3 * cause_length) return;
	memcpy(packet_room(connection->endpoint), connection->close_packet, connection->close_length);
	packet_queue(connection->endpoint, path, connection->close_length);
}

static void check_state_size(struct connection *connection) {
	if (connection->state_bytes > MAX_CONNECTION_STATE) connection_fail(connection, CLOSED_FLOOD, NGHTTP3_H3_EXCESSIVE_LOAD);
}

/* If there is no room for the event, the next packet tries again. */
static void note_used_id(struct connection *connection, const uint8_t *packet, size_t length) {
	const uint8_t *id = packet + 1;
	if (connection->slot < 0 || (packet[0] & LONG_HEADER_BIT) || length <= STEER_CID_BYTES || memcmp(id, connection->used_id, STEER_CID_BYTES) == 0) return;
	if (event_with_bytes(connection->worker, EVENT_ID_CHANGED, connection->slot, id, STEER_CID_BYTES) != NULL) memcpy(connection->used_id, id, STEER_CID_BYTES);
}

bool connection_read(struct connection *connection, const ngtcp2_path *path, const uint8_t *packet, size_t length) {
	if (connection->quic == NULL) repeat_close(connection, path, length);
	if (connection->failing) return false;
	int error = ngtcp2_conn_read_pkt(connection->quic, path, NULL, packet, length, connection->worker->now);
	if (error == 0) {
		note_used_id(connection, packet, length);
		check_state_size(connection);
		mark_dirty(connection);
	} else if (error == NGTCP2_ERR_DRAINING) {
		report_failed_handshake(connection, "received", ngtcp2_conn_get_ccerr(connection->quic));
		linger(connection, CLOSED_PEER);
	} else if (error == NGTCP2_ERR_RETRY || error == NGTCP2_ERR_DROP_CONN) {
		if (error == NGTCP2_ERR_DROP_CONN) connection->endpoint->counters[PACKETS_DROPPED]++;
		end_silently(connection, CLOSED_PROTOCOL);
	} else fail_by_library(connection, error);
	return error == NGTCP2_ERR_RETRY;
}

/*
 * Writes one packet with as much stream data as fits. Returns its length, 0 if nothing can be sent now, or an error of ngtcp2.
 * `has_data` tells whether a stream had data to send.
 */
static ngtcp2_ssize write_packet(struct connection *connection, ngtcp2_path *path, uint8_t *packet, bool *has_data) {
	for (;;) {
		nghttp3_vec vectors[MAX_VECTORS];
		nghttp3_ssize count = 0;
		int64_t id = -1;
		int fin = 0;
		if (connection->http != NULL && !connection->http_failed && ngtcp2_conn_get_max_data_left(connection->quic) > 0)
			count = nghttp3_conn_writev_stream(connection->http, &id, &fin, vectors, MAX_VECTORS);
		if (count < 0) {
			/* A packet that has been begun must be completed before the connection can close. */
			connection_fail(connection, CLOSED_PROTOCOL, nghttp3_err_infer_quic_app_error_code((int)count));
			connection->http_failed = true;
			count = fin = 0;
			id = -1;
		}
		*has_data = id >= 0;
		ngtcp2_ssize taken;
		ngtcp2_ssize length = ngtcp2_conn_writev_stream(connection->quic, path, NULL, packet, MAX_PACKET_BYTES, &taken,
			NGTCP2_WRITE_STREAM_FLAG_MORE | (fin ? NGTCP2_WRITE_STREAM_FLAG_FIN : 0), id, (const ngtcp2_vec *)vectors, (size_t)count, connection->worker->now);
		if (length == NGTCP2_ERR_STREAM_DATA_BLOCKED) nghttp3_conn_block_stream(connection->http, id);
		else if (length == NGTCP2_ERR_STREAM_SHUT_WR || length == NGTCP2_ERR_STREAM_NOT_FOUND) stream_stopped(connection, id);
		else {
			if (taken >= 0 && nghttp3_conn_add_write_offset(connection->http, id, (size_t)taken) != 0) {
				connection->http_failed = true;
				connection_fail(connection, CLOSED_PROTOCOL, NGHTTP3_H3_INTERNAL_ERROR);
			}
			if (length != NGTCP2_ERR_WRITE_MORE) return length;
		}
	}
}

enum burst { BURST_COMPLETE, BURST_BLOCKED, BURST_FULL };

/* Queues as many packets as pacing allows at once. */
static enum burst write_burst(struct connection *connection) {
	size_t quantum = ngtcp2_conn_get_send_quantum(connection->quic);
	if (quantum < MIN_BURST_BYTES) quantum = MIN_BURST_BYTES;
	ngtcp2_path_storage storage;
	ngtcp2_path_storage_zero(&storage);
	for (size_t written = 0; written + MAX_PACKET_BYTES <= quantum;) {
		bool has_data;
		ngtcp2_ssize length = write_packet(connection, &storage.path, packet_room(connection->endpoint), &has_data);
		if (length < 0) fail_by_library(connection, (int)length);
		if (length <= 0) return has_data ? BURST_BLOCKED : BURST_COMPLETE;
		packet_queue(connection->endpoint, &storage.path, (size_t)length);
		written += (size_t)length;
		/* After an error, nghttp3 must not be called again. */
		if (connection->failing && connection->reason == CLOSED_PROTOCOL) return BURST_COMPLETE;
	}
	return BURST_FULL;
}

/* JavaScript watches its own streams. This is the deadline of the others: incomplete heads, and responses that the client does not take. */
static ngtcp2_tstamp stall_deadline(const struct connection *connection) {
	bool waits = connection->stream_count > connection->attached_count || (connection->goaway == GOAWAY_FINAL && connection->stream_count == 0);
	return waits ? connection->progress_at + connection->idle_timeout : UINT64_MAX;
}

static void schedule(struct connection *connection, enum burst burst) {
	struct worker *worker = connection->worker;
	ngtcp2_conn *quic = connection->quic;
	/* The pacing deadline of this burst matters only if there is more to send, so otherwise it is set after the others are read. */
	if (burst != BURST_COMPLETE) ngtcp2_conn_update_pkt_tx_time(quic, worker->now);
	ngtcp2_tstamp due = ngtcp2_conn_get_expiry(quic);
	if (burst == BURST_COMPLETE) ngtcp2_conn_update_pkt_tx_time(quic, worker->now);
	if (stall_deadline(connection) < due) due = stall_deadline(connection);
	bool awaits_goaway = connection->goaway == GOAWAY_ANNOUNCED || (connection->goaway == GOAWAY_FINAL && connection->goaway_at > worker->now);
	if (awaits_goaway && connection->goaway_at < due) due = connection->goaway_at;
	bool paced = burst != BURST_COMPLETE && connection->http != NULL && ngtcp2_conn_get_cwnd_left(quic) > 0;
	if (due < worker->now + TIMER_SLACK) {
		if (!paced) due = worker->now + TIMER_SLACK;
		else if (due > worker->now && due < worker->pacing_wanted) worker->pacing_wanted = due;
	}
	timer_set(connection, due);
}

/* Allows for the loss of a GOAWAY, and of a request that crosses it. */
static ngtcp2_duration goaway_notice(struct connection *connection) {
	ngtcp2_duration notice = 3 * ngtcp2_conn_get_pto(connection->quic);
	return notice < MAX_GOAWAY_NOTICE ? notice : MAX_GOAWAY_NOTICE;
}

/* Only the final GOAWAY tells the client which requests it may send again, so the close waits for its acknowledgment. */
static bool is_drained(struct connection *connection) {
	if (connection->goaway != GOAWAY_FINAL || connection->stream_count > 0) return false;
	ngtcp2_conn_info info;
	ngtcp2_conn_get_conn_info(connection->quic, &info);
	return info.bytes_in_flight == 0 || connection->goaway_at <= connection->worker->now;
}

void connection_write(struct connection *connection) {
	connection->worker->now = uv_hrtime();
	/* What JavaScript has sent before it closed the connection still leaves, as far as one burst goes. */
	bool writes = !connection->failing || (connection->reason == CLOSED_LOCAL && connection->error.type == NGTCP2_CCERR_TYPE_APPLICATION);
	enum burst burst = writes ? write_burst(connection) : BURST_COMPLETE;
	check_state_size(connection);
	if (burst == BURST_COMPLETE && is_drained(connection)) connection_fail(connection, CLOSED_LOCAL, NGHTTP3_H3_NO_ERROR);
	if (connection->failing) return close_now(connection);
	unmark_dirty(connection);
	schedule(connection, burst);
	if (connection->has_stopped_streams) reset_stopped_streams(connection);
}

/* The first GOAWAY names no stream, so requests that are on their way are still served (RFC 9114 §5.2). */
void connection_shutdown(struct connection *connection) {
	if (connection->failing || connection->goaway != GOAWAY_NONE) return;
	if (nghttp3_conn_submit_shutdown_notice(connection->http) != 0) return connection_fail(connection, CLOSED_LOCAL, NGHTTP3_H3_INTERNAL_ERROR);
	connection->goaway = GOAWAY_ANNOUNCED;
	connection->goaway_at = uv_hrtime() + goaway_notice(connection);
	mark_dirty(connection);
}

static void end_stalled_streams(struct connection *connection) {
	connection->progress_at = connection->worker->now;
	if (connection->attached_count == 0) return connection_fail(connection, CLOSED_IDLE, NGHTTP3_H3_NO_ERROR);
	for (struct stream *stream = connection->streams; stream != NULL; stream = stream->next)
		if (stream->slot < 0) stream_reset(stream, NGHTTP3_H3_REQUEST_CANCELLED, RESET_LOCAL);
}

void connection_expire(struct connection *connection) {
	ngtcp2_tstamp now = connection->worker->now;
	if (connection->quic == NULL) return connection_free(connection);
	timer_set(connection, UINT64_MAX);
	mark_dirty(connection);
	if (connection->failing) return;
	int error = ngtcp2_conn_handle_expiry(connection->quic, now);
	if (error == NGTCP2_ERR_IDLE_CLOSE || error == NGTCP2_ERR_HANDSHAKE_TIMEOUT) {
		report_failed_handshake(connection, "timeout", NULL);
		return end_silently(connection, CLOSED_IDLE);
	}
	if (error != 0) return fail_by_library(connection, error);
	if (stall_deadline(connection) <= now) end_stalled_streams(connection);
	if (connection->goaway == GOAWAY_ANNOUNCED && connection->goaway_at <= now) {
		connection->goaway = GOAWAY_FINAL;
		connection->goaway_at = now + goaway_notice(connection);
		if (connection->stream_count == 0) connection->progress_at = now;
		if (nghttp3_conn_shutdown(connection->http) != 0) connection_fail(connection, CLOSED_LOCAL, NGHTTP3_H3_INTERNAL_ERROR);
	}
}

void connection_destroy(struct connection *connection) {
	if (connection->quic != NULL) {
		connection_fail(connection, CLOSED_LOCAL, NGHTTP3_H3_NO_ERROR);
		/* So that an unfinished handshake is not reported as failed. */
		handshake_over(connection);
		connection_write(connection);
	}
	connection_free(connection);
}

void connection_evict(struct connection *connection) {
	if (!connection->failing) report_failed_handshake(connection, "limit", NULL);
	connection_refuse(connection);
	connection_destroy(connection);
}

static void set_parameters(ngtcp2_transport_params *parameters, const struct connection *connection, const ngtcp2_pkt_hd *initial, const ngtcp2_cid *original_id) {
	ngtcp2_transport_params_default(parameters);
	parameters->initial_max_streams_bidi = connection->max_streams;
	parameters->initial_max_streams_uni = MAX_UNIDIRECTIONAL_STREAMS;
	parameters->initial_max_stream_data_bidi_remote = parameters->initial_max_stream_data_uni = STREAM_WINDOW;
	parameters->initial_max_data = CONNECTION_WINDOW;
	parameters->max_idle_timeout = connection->idle_timeout;
	/* Each migration uses up one of the client's ids. */
	parameters->active_connection_id_limit = 4;
	parameters->original_dcid = original_id != NULL ? *original_id : initial->dcid;
	parameters->original_dcid_present = 1;
	parameters->retry_scid = initial->dcid;
	parameters->retry_scid_present = original_id != NULL;
	parameters->stateless_reset_token_present = 1;
}

struct connection *connection_new(struct endpoint *endpoint, const ngtcp2_path *path, const ngtcp2_pkt_hd *initial, const ngtcp2_cid *original_id) {
	const struct settings *own = &endpoint->settings;
	struct connection *connection = malloc(sizeof *connection);
	if (connection == NULL) return NULL;
	*connection = (struct connection){
		.worker = endpoint->worker,
		.endpoint = endpoint,
		.quic_allocator = { connection, counted_malloc, counted_free, counted_calloc, counted_realloc },
		.http_allocator = { connection, counted_malloc, counted_free, counted_calloc, counted_realloc },
		.slot = -1,
		.max_streams = own->max_streams,
		.max_head_bytes = own->max_head_bytes,
		.idle_timeout = own->idle_timeout,
		.stream_credit = own->max_streams,
		.reset_budget = { RESET_BURST + own->max_streams, endpoint->worker->now },
	};
	memcpy(&connection->local, path->local.addr, path->local.addrlen);
	memcpy(&connection->remote, path->remote.addr, path->remote.addrlen);
	timer_add(connection);
	steer_connection_opened(endpoint->steer, &connection->local.sa);

	ngtcp2_callbacks callbacks = { .handshake_completed = on_handshake_completed, .get_new_connection_id = on_new_id, .remove_connection_id = on_id_removed,
		.path_validation = on_path_validated };
	crypto_set_callbacks(&callbacks);
	request_set_callbacks(&callbacks);
	ngtcp2_settings settings;
	ngtcp2_settings_default(&settings);
	settings.initial_ts = endpoint->worker->now;
	settings.handshake_timeout = own->handshake_timeout;
	settings.max_tx_udp_payload_size = MAX_PACKET_BYTES;
	/* Without a token, ngtcp2 sends at most three times what it has received until the handshake proves the address. */
	if (original_id != NULL) {
		settings.token = initial->token;
		settings.tokenlen = initial->tokenlen;
		settings.token_type = NGTCP2_TOKEN_TYPE_RETRY;
	}
	ngtcp2_transport_params parameters;
	set_parameters(&parameters, connection, initial, original_id);
	ngtcp2_cid first_id;
	ngtcp2_conn *quic;
	if (on_new_id(NULL, &first_id, parameters.stateless_reset_token, STEER_CID_BYTES, connection) == 0 && id_add(connection, &initial->dcid) &&
	    ngtcp2_conn_server_new(&quic, &initial->scid, &first_id, path, initial->version, &callbacks, &settings, &parameters, &connection->quic_allocator, connection) == 0) {
		connection->quic = quic;
		memcpy(connection->used_id, first_id.data, STEER_CID_BYTES);
		if ((connection->tls = tls_session_new(own->tls, quic)) != NULL) return connection;
	}
	end_silently(connection, CLOSED_LOCAL);
	return NULL;
}
