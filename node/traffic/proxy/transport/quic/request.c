/* Request streams: their life in ngtcp2 and nghttp3, and what the client sends on them. */
#include "quic.h"
#include <string.h>

/* Before each field in a section: the lengths of its name and of `name: value`, 16 bits each. stream.ts reads them. */
enum { FIELD_PREFIX_BYTES = 4, FIRST_FIELDS_BYTES = 1000 };

static int fail_by_http(struct connection *connection, int error) {
	connection->http_failed = true;
	connection_fail(connection, CLOSED_PROTOCOL, nghttp3_err_infer_quic_app_error_code(error));
	return NGTCP2_ERR_CALLBACK_FAILURE;
}

static int overloaded(struct connection *connection) {
	connection_fail(connection, CLOSED_FLOOD, NGHTTP3_H3_EXCESSIVE_LOAD);
	return NGHTTP3_ERR_CALLBACK_FAILURE;
}

/* A slow member must not make the connection of a live client time out. */
static void set_keep_alive(struct connection *connection, bool on) {
	ngtcp2_duration idle = connection->idle_timeout, theirs = ngtcp2_conn_get_remote_transport_params(connection->quic)->max_idle_timeout;
	if (theirs >= NGTCP2_SECONDS && theirs < idle) idle = theirs;
	ngtcp2_conn_set_keep_alive_timeout(connection->quic, on ? idle / 2 : UINT64_MAX);
}

static void detach(struct stream *stream) {
	struct connection *connection = stream->connection;
	connection->worker->stream_slots.objects[stream->slot] = NULL;
	stream->slot = -1;
	account(connection, -stream->held);
	stream->held = 0;
	connection->progress_at = connection->worker->now;
	if (--connection->attached_count == 0) set_keep_alive(connection, false);
}

static void report_reset(struct stream *stream, uint64_t code, enum reset_source source) {
	if (stream->slot < 0) return;
	struct event_record *event = event_notice(stream->connection->worker, EVENT_RESET, stream->slot);
	event->flags = source;
	event->value = code <= INT32_MAX ? (int32_t)code : NGHTTP3_H3_GENERAL_PROTOCOL_ERROR;
	detach(stream);
}

static void drop_fields(struct stream *stream) {
	stream->connection->http_allocator.free(stream->fields, stream->connection);
	stream->fields = NULL;
	stream->fields_length = stream->fields_capacity = stream->fields_size = 0;
	stream->truncated = false;
}

static void stop_reading(struct stream *stream, uint64_t code) {
	struct connection *connection = stream->connection;
	if (stream->request_ended || connection->http_failed) return;
	stream->request_ended = true;
	if (nghttp3_conn_shutdown_stream_read(connection->http, stream->id) != 0 || ngtcp2_conn_shutdown_stream_read(connection->quic, 0, stream->id, code) != 0)
		overloaded(connection);
}

/* Response data stays until ngtcp2 closes the stream, because packets in flight refer to it. */
static void shut_down(struct stream *stream, uint64_t code) {
	struct connection *connection = stream->connection;
	stream->reset = true;
	if (connection->http_failed) return;
	stop_reading(stream, code);
	nghttp3_conn_shutdown_stream_write(connection->http, stream->id);
	if (ngtcp2_conn_shutdown_stream_write(connection->quic, 0, stream->id, code) != 0) overloaded(connection);
	mark_dirty(connection);
}

void stream_reset(struct stream *stream, uint64_t code, enum reset_source source) {
	if (stream->reset) return;
	if (!stream->head_sent) connection_count_reset(stream->connection);
	report_reset(stream, code, source);
	shut_down(stream, source == RESET_PEER ? NGHTTP3_H3_REQUEST_CANCELLED : code);
}

/* ngtcp2 has no callback for STOP_SENDING. It shows when a write fails, or when the stream closes. */
void stream_stopped(struct connection *connection, int64_t id) {
	nghttp3_conn_shutdown_stream_write(connection->http, id);
	if (!ngtcp2_is_bidi_stream(id)) {
		nghttp3_conn_block_stream(connection->http, id);
		return connection_fail(connection, CLOSED_PROTOCOL, NGHTTP3_H3_CLOSED_CRITICAL_STREAM);
	}
	/* A packet is being written, during which ngtcp2 allows no other call. `reset_stopped_streams` follows. */
	for (struct stream *stream = connection->streams; stream != NULL; stream = stream->next)
		if (stream->id == id) stream->stopped = connection->has_stopped_streams = true;
}

void reset_stopped_streams(struct connection *connection) {
	connection->has_stopped_streams = false;
	for (struct stream *stream = connection->streams; stream != NULL; stream = stream->next)
		if (stream->stopped) stream_reset(stream, NGHTTP3_H3_REQUEST_CANCELLED, RESET_PEER);
}

void stream_consume(struct stream *stream, int64_t bytes, int64_t credit) {
	struct connection *connection = stream->connection;
	if (bytes < 0 || bytes > stream->held || credit < 0) return;
	stream->held -= bytes;
	account(connection, -bytes);
	if (stream->request_ended) return;
	if (ngtcp2_conn_extend_max_stream_offset(connection->quic, stream->id, (uint64_t)credit) != 0) overloaded(connection);
	mark_dirty(connection);
}

void stream_free(struct stream *stream) {
	report_reset(stream, NGHTTP3_H3_REQUEST_CANCELLED, RESET_CONNECTION);
	drop_fields(stream);
	response_free(stream);
	*stream->link = stream->next;
	if (stream->next != NULL) stream->next->link = stream->link;
	stream->connection->stream_count--;
	free(stream);
}

void grant_stream_credit(struct connection *connection) {
	if (connection->owed_credit == 0) return;
	ngtcp2_conn_extend_max_streams_bidi(connection->quic, (size_t)connection->owed_credit);
	connection->stream_credit += connection->owed_credit;
	connection->owed_credit = 0;
}

/* MAX_STREAMS waits for the next response, which saves a packet, unless the client may soon need it. */
static void grant_credit_if_short(struct connection *connection) {
	if (8 * connection->owed_credit >= connection->max_streams || 2 * connection->stream_credit <= connection->max_streams) grant_stream_credit(connection);
}

static void retire(struct stream *stream) {
	struct connection *connection = stream->connection;
	stream_free(stream);
	connection->owed_credit++;
	grant_credit_if_short(connection);
}

void stream_release(struct stream *stream, uint64_t code) {
	if (code == 0 && !stream->head_sent) code = NGHTTP3_H3_INTERNAL_ERROR;
	if (code == 0) response_data(stream, NULL, 0, true);
	detach(stream);
	mark_dirty(stream->connection);
	if (stream->closed) retire(stream);
	else if (code != 0) shut_down(stream, code);
	else stop_reading(stream, NGHTTP3_H3_NO_ERROR);
}

/* Callbacks of nghttp3. Without a dynamic QPACK table no stream is ever blocked, so they all concern `connection->reading`. */

static int on_begin_fields(nghttp3_conn *http, int64_t id, void *user, void *stream_user) {
	(void)stream_user;
	return nghttp3_conn_set_stream_user_data(http, id, ((struct connection *)user)->reading);
}

static int on_field(nghttp3_conn *http, int64_t id, int32_t token, nghttp3_rcbuf *name_buffer, nghttp3_rcbuf *value_buffer, uint8_t flags, void *user, void *stream_user) {
	(void)http, (void)id, (void)token, (void)flags;
	struct connection *connection = user;
	struct stream *stream = stream_user;
	nghttp3_vec name = nghttp3_rcbuf_get_buf(name_buffer), value = nghttp3_rcbuf_get_buf(value_buffer);
	size_t length = name.len + 2 + value.len;
	if (stream->truncated || stream->fields_size + length + 2 > connection->max_head_bytes) {
		stream->truncated = true;
		return 0;
	}
	size_t needed = stream->fields_length + FIELD_PREFIX_BYTES + length;
	if (needed > stream->fields_capacity) {
		size_t capacity = needed <= FIRST_FIELDS_BYTES ? FIRST_FIELDS_BYTES : 2 * needed;
		uint8_t *grown = connection->state_bytes > MAX_CONNECTION_STATE ? NULL : connection->http_allocator.realloc(stream->fields, capacity, connection);
		if (grown == NULL) return overloaded(connection);
		stream->fields = grown;
		stream->fields_capacity = (uint32_t)capacity;
	}
	uint8_t prefix[FIELD_PREFIX_BYTES] = { (uint8_t)name.len, (uint8_t)(name.len >> 8), (uint8_t)length, (uint8_t)(length >> 8) };
	uint8_t *at = mempcpy(stream->fields + stream->fields_length, prefix, sizeof prefix);
	at = mempcpy(mempcpy(at, name.base, name.len), ": ", 2);
	if (value.len > 0) memcpy(at, value.base, value.len);
	stream->fields_length = (uint32_t)needed;
	stream->fields_size += (uint32_t)length + 2;
	return 0;
}

static struct event_record *report_fields(struct stream *stream, enum event type, int32_t slot) {
	struct event_record *event = event_with_bytes(stream->connection->worker, type, slot, stream->fields, stream->fields_length);
	if (event != NULL && stream->truncated) event->flags = FLAG_TRUNCATED;
	drop_fields(stream);
	return event;
}

static int on_end_head(nghttp3_conn *http, int64_t id, int fin, void *user, void *stream_user) {
	(void)http, (void)fin;
	struct connection *connection = user;
	struct stream *stream = stream_user;
	struct slots *slots = &connection->worker->stream_slots;
	int32_t slot = slot_take(slots, stream);
	if (slot < 0) {
		stream_reset(stream, NGHTTP3_H3_REQUEST_REJECTED, RESET_LOCAL);
		return 0;
	}
	struct event_record *event = report_fields(stream, EVENT_HEAD, slot);
	if (event == NULL) {
		slot_free(slots, slot);
		return overloaded(connection);
	}
	event->owner = connection->slot;
	event->value = (int32_t)(id / 4 & INT32_MAX);
	stream->slot = slot;
	if (connection->attached_count++ == 0) set_keep_alive(connection, true);
	return 0;
}

static int on_data(nghttp3_conn *http, int64_t id, const uint8_t *bytes, size_t length, void *user, void *stream_user) {
	(void)http, (void)id;
	struct connection *connection = user;
	struct stream *stream = stream_user;
	if (stream == NULL || stream->slot < 0) return 0;
	stream->held += (int64_t)length;
	account(connection, (int64_t)length);
	return event_data(connection->worker, stream->slot, bytes, length) ? 0 : overloaded(connection);
}

/* Trailers are reported here, because only now has nghttp3 compared the body with its declared length. */
static int on_end_request(nghttp3_conn *http, int64_t id, void *user, void *stream_user) {
	(void)http, (void)id;
	struct connection *connection = user;
	struct stream *stream = stream_user;
	if (stream == NULL || stream->slot < 0) return 0;
	stream->request_ended = true;
	bool has_trailers = stream->fields_length > 0 || stream->truncated;
	bool reported = has_trailers ? report_fields(stream, EVENT_TRAILERS, stream->slot) != NULL : event_request_end(connection->worker, stream->slot);
	return reported ? 0 : overloaded(connection);
}

/* nghttp3 rejects a stream: a malformed head, a request after GOAWAY, or a unidirectional stream of an unknown type. */
static int on_rejected(nghttp3_conn *http, int64_t id, uint64_t code, void *user, void *stream_user) {
	(void)http, (void)stream_user;
	struct connection *connection = user;
	if (connection->reading != NULL) stream_reset(connection->reading, code, RESET_LOCAL);
	else if (ngtcp2_conn_shutdown_stream_read(connection->quic, 0, id, code) != 0) return NGHTTP3_ERR_CALLBACK_FAILURE;
	return 0;
}

static int on_body_acknowledged(nghttp3_conn *http, int64_t id, uint64_t bytes, void *user, void *stream_user) {
	(void)http, (void)id, (void)user;
	response_acknowledged(stream_user, bytes);
	return 0;
}

int http_start(struct connection *connection) {
	static const nghttp3_callbacks callbacks = { .acked_stream_data = on_body_acknowledged, .recv_data = on_data, .begin_headers = on_begin_fields, .recv_header = on_field,
		.end_headers = on_end_head, .recv_trailer = on_field, .stop_sending = on_rejected, .reset_stream = on_rejected, .end_stream = on_end_request };
	nghttp3_settings settings;
	nghttp3_settings_default(&settings);
	settings.qpack_max_dtable_capacity = settings.qpack_encoder_max_dtable_capacity = settings.qpack_blocked_streams = 0;
	int64_t ids[3];
	for (int i = 0; i < 3; i++)
		if (ngtcp2_conn_open_uni_stream(connection->quic, &ids[i], NULL) != 0) return NGHTTP3_ERR_H3_GENERAL_PROTOCOL_ERROR;
	nghttp3_conn *http;
	int error = nghttp3_conn_server_new(&http, &callbacks, &settings, &connection->http_allocator, connection);
	if (error != 0) return error;
	nghttp3_conn_set_max_client_streams_bidi(http, connection->max_streams);
	nghttp3_conn_set_max_concurrent_streams(http, connection->max_streams);
	if ((error = nghttp3_conn_bind_control_stream(http, ids[0])) == 0) error = nghttp3_conn_bind_qpack_streams(http, ids[1], ids[2]);
	if (error == 0) connection->http = http;
	else nghttp3_conn_del(http);
	return error;
}

/* Callbacks of ngtcp2. Only request streams have user data. */

static int on_stream_open(ngtcp2_conn *quic, int64_t id, void *user) {
	struct connection *connection = user;
	if (connection->slot < 0) return NGTCP2_ERR_CALLBACK_FAILURE;
	if (!ngtcp2_is_bidi_stream(id)) return 0;
	struct stream *stream = malloc(sizeof *stream);
	if (stream == NULL) return NGTCP2_ERR_CALLBACK_FAILURE;
	*stream = (struct stream){ .connection = connection, .next = connection->streams, .link = &connection->streams, .id = id, .slot = -1 };
	if (stream->next != NULL) stream->next->link = &stream->next;
	connection->streams = stream;
	if (connection->stream_count++ == connection->attached_count) connection->progress_at = connection->worker->now;
	connection->stream_credit--;
	grant_credit_if_short(connection);
	return ngtcp2_conn_set_stream_user_data(quic, id, stream) == 0 ? 0 : NGTCP2_ERR_CALLBACK_FAILURE;
}

/* After a complete response the request is only discarded. nghttp3 would end the connection if the client cut it short. */
static int report_unparsed(struct stream *stream, const uint8_t *bytes, size_t length, bool last) {
	int error = length == 0 ? 0 : on_data(NULL, stream->id, bytes, length, stream->connection, stream);
	if (error == 0 && last) error = on_end_request(NULL, stream->id, stream->connection, stream);
	return error == 0 ? 0 : NGTCP2_ERR_CALLBACK_FAILURE;
}

static int on_stream_data(ngtcp2_conn *quic, uint32_t flags, int64_t id, uint64_t offset, const uint8_t *bytes, size_t length, void *user, void *stream_user) {
	(void)offset;
	struct connection *connection = user;
	struct stream *stream = stream_user;
	if (connection->failing || connection->slot < 0) return NGTCP2_ERR_CALLBACK_FAILURE;
	ngtcp2_conn_extend_max_offset(quic, length);
	if (stream != NULL && stream->request_ended) return 0;
	if (stream != NULL && stream->response_ended) return report_unparsed(stream, bytes, length, flags & NGTCP2_STREAM_DATA_FLAG_FIN);
	connection->reading = stream;
	nghttp3_ssize framing = nghttp3_conn_read_stream(connection->http, id, bytes, length, flags & NGTCP2_STREAM_DATA_FLAG_FIN);
	connection->reading = NULL;
	/* nghttp3 cannot be used after any error, so even a body that differs from its declared length ends the connection. */
	if (framing < 0) return fail_by_http(connection, (int)framing);
	/* Body bytes are credited when JavaScript has consumed them. */
	if (ngtcp2_conn_extend_max_stream_offset(quic, id, (uint64_t)framing) != 0) return NGTCP2_ERR_CALLBACK_FAILURE;
	return 0;
}

static int on_stream_acknowledged(ngtcp2_conn *quic, int64_t id, uint64_t offset, uint64_t length, void *user, void *stream_user) {
	(void)quic, (void)offset, (void)stream_user;
	struct connection *connection = user;
	int error = nghttp3_conn_add_ack_offset(connection->http, id, length);
	return error == 0 ? 0 : fail_by_http(connection, error);
}

static int on_stream_reset(ngtcp2_conn *quic, int64_t id, uint64_t final_size, uint64_t code, void *user, void *stream_user) {
	(void)quic, (void)id, (void)final_size, (void)user;
	struct stream *stream = stream_user;
	if (stream == NULL) return 0;
	/* After a complete response, RESET_STREAM only ends the upload, and the response is still wanted. */
	if (stream->response_ended) report_reset(stream, code, RESET_PEER);
	else stream_reset(stream, code, RESET_PEER);
	return 0;
}

static int on_stream_close(ngtcp2_conn *quic, uint32_t flags, int64_t id, uint64_t code, void *user, void *stream_user) {
	(void)quic;
	struct connection *connection = user;
	struct stream *stream = stream_user;
	bool clean = !(flags & NGTCP2_STREAM_CLOSE_FLAG_APP_ERROR_CODE_SET);
	int error = connection->http == NULL || connection->http_failed ? 0 : nghttp3_conn_close_stream(connection->http, id, clean ? NGHTTP3_H3_NO_ERROR : code);
	if (error != 0 && error != NGHTTP3_ERR_STREAM_NOT_FOUND) return fail_by_http(connection, error);
	if (stream == NULL) return 0;
	if (!stream->reset && !stream->head_sent) connection_count_reset(connection);
	/* After a clean close JavaScript may still hold request data. It lets go of the stream when it is done. */
	if (clean && stream->slot >= 0) stream->closed = true;
	else {
		report_reset(stream, code, RESET_PEER);
		retire(stream);
	}
	return 0;
}

static int on_stream_window(ngtcp2_conn *quic, int64_t id, uint64_t max_data, void *user, void *stream_user) {
	(void)quic, (void)max_data, (void)stream_user;
	struct connection *connection = user;
	int error = connection->http == NULL || connection->failing ? 0 : nghttp3_conn_unblock_stream(connection->http, id);
	return error == 0 ? 0 : fail_by_http(connection, error);
}

static int on_stream_limit(ngtcp2_conn *quic, uint64_t max_streams, void *user) {
	(void)quic;
	struct connection *connection = user;
	if (connection->http != NULL && !connection->http_failed) nghttp3_conn_set_max_client_streams_bidi(connection->http, max_streams);
	return 0;
}

void request_set_callbacks(ngtcp2_callbacks *callbacks) {
	callbacks->stream_open = on_stream_open;
	callbacks->recv_stream_data = on_stream_data;
	callbacks->acked_stream_data_offset = on_stream_acknowledged;
	callbacks->stream_reset = on_stream_reset;
	callbacks->stream_close = on_stream_close;
	callbacks->extend_max_stream_data = on_stream_window;
	callbacks->extend_max_remote_streams_bidi = on_stream_limit;
}
