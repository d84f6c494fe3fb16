/* The functions that JavaScript calls; `Native` in native.ts describes them. None of them calls JavaScript in turn. */
#include "quic.h"
#include <errno.h>
#include "identity.h"

enum { MAX_ARGUMENTS = 9, MAX_HEAD_BYTES = 64 * KIB };

struct call {
	napi_env env;
	struct worker *worker;
	napi_value arguments[MAX_ARGUMENTS];
};

static void begin(struct call *call, napi_env env, napi_callback_info info, size_t count) {
	call->env = env;
	napi_get_cb_info(env, info, &count, call->arguments, NULL, (void **)&call->worker);
}

/* -1 if the argument is not a number. */
static int32_t integer(const struct call *call, int index) {
	int32_t value = -1;
	napi_get_value_int32(call->env, call->arguments[index], &value);
	return value;
}

static napi_value number(napi_env env, double value) {
	napi_value result = NULL;
	napi_create_double(env, value, &result);
	return result;
}

/* The range `[start, end)` of a Buffer argument. Throws and returns false if it is not within the buffer. */
static bool range(const struct call *call, int index, int32_t start, int32_t end, const uint8_t **bytes) {
	void *data;
	size_t length;
	if (napi_get_buffer_info(call->env, call->arguments[index], &data, &length) != napi_ok || start < 0 || end < start || (size_t)end > length) {
		napi_throw_range_error(call->env, NULL, "the range is not within the buffer");
		return false;
	}
	*bytes = start == end ? NULL : (const uint8_t *)data + start;
	return true;
}

/* These three find the object that the first argument names, or NULL if it has ended. */
static struct endpoint *endpoint_of(const struct call *call) {
	int32_t id = integer(call, 0);
	struct endpoint *endpoint = call->worker->endpoints;
	while (endpoint != NULL && endpoint->id != id) endpoint = endpoint->next;
	return endpoint;
}
static struct connection *connection_of(const struct call *call) { return slot_object(&call->worker->connection_slots, integer(call, 0)); }
static struct stream *stream_of(const struct call *call) { return slot_object(&call->worker->stream_slots, integer(call, 0)); }

/* From the six arguments after the endpoint's id. */
static bool read_settings(const struct call *call, struct settings *settings) {
	int32_t streams = integer(call, 1), head_bytes = integer(call, 2), handshakes = integer(call, 3), handshake_ms = integer(call, 4), idle_ms = integer(call, 5);
	if (streams < 1 || head_bytes < 1 || handshakes < 1 || handshake_ms < 1 || idle_ms < 1) return false;
	*settings = (struct settings){ (uint32_t)streams, head_bytes < MAX_HEAD_BYTES ? (uint32_t)head_bytes : MAX_HEAD_BYTES, (uint32_t)handshakes,
		handshake_ms * NGTCP2_MILLISECONDS, idle_ms * NGTCP2_MILLISECONDS, tls_settings_new(call->env, call->arguments[6]) };
	return settings->tls != NULL;
}

static napi_value js_open(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 9);
	char host[80];
	struct settings settings;
	struct endpoint *endpoint;
	int32_t port = integer(&call, 8);
	if (napi_get_value_string_latin1(env, call.arguments[7], host, sizeof host, NULL) != napi_ok || port < 0 || port > UINT16_MAX || !read_settings(&call, &settings))
		return number(env, -EINVAL);
	int error = endpoint_open(call.worker, integer(&call, 0), host, port, &settings, &endpoint);
	if (error == 0) return number(env, ntohs(endpoint->address.sa.sa_family == AF_INET ? endpoint->address.in.sin_port : endpoint->address.in6.sin6_port));
	tls_settings_release(settings.tls);
	return number(env, error);
}

static napi_value js_configure(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 7);
	struct endpoint *endpoint = endpoint_of(&call);
	struct settings settings;
	if (endpoint == NULL) return number(env, 0);
	if (!read_settings(&call, &settings)) return number(env, -EINVAL);
	tls_settings_release(endpoint->settings.tls);
	endpoint->settings = settings;
	return number(env, 0);
}

static napi_value js_set_accepting(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 2);
	struct endpoint *endpoint = endpoint_of(&call);
	if (endpoint != NULL) endpoint->accepting = integer(&call, 1) == 1;
	return NULL;
}

static napi_value js_counter(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 2);
	struct endpoint *endpoint = endpoint_of(&call);
	int32_t index = integer(&call, 1);
	return number(env, endpoint != NULL && index >= 0 && index < COUNTERS ? (double)endpoint->counters[index] : 0);
}

static napi_value js_close_endpoint(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 1);
	struct endpoint *endpoint = endpoint_of(&call);
	if (endpoint != NULL) endpoint_close(endpoint);
	return NULL;
}

static napi_value js_facts(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 1);
	struct connection *connection = connection_of(&call);
	return connection == NULL ? NULL : tls_session_facts(env, connection->tls);
}

static napi_value js_count_reset(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 1);
	struct connection *connection = connection_of(&call);
	/* The second takes back what the error response to that request earns. */
	for (int i = 0; connection != NULL && i < 2; i++) connection_count_reset(connection);
	return NULL;
}

static napi_value js_refund_reset(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 1);
	struct connection *connection = connection_of(&call);
	if (connection != NULL) connection_count_response(connection);
	return NULL;
}

static napi_value js_shutdown(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 1);
	struct connection *connection = connection_of(&call);
	if (connection != NULL) connection_shutdown(connection);
	return NULL;
}

static napi_value js_close(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 2);
	struct connection *connection = connection_of(&call);
	int32_t code = integer(&call, 1);
	if (connection != NULL && code <= 0) connection_refuse(connection);
	else if (connection != NULL) connection_fail(connection, CLOSED_LOCAL, (uint64_t)code);
	return NULL;
}

static napi_value js_release_connection(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 1);
	if (connection_of(&call) == NULL) slot_free(&call.worker->connection_slots, integer(&call, 0));
	return NULL;
}

static napi_value js_send_head(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 5);
	struct stream *stream = stream_of(&call);
	int32_t length = integer(&call, 3);
	const uint8_t *lines;
	if (stream != NULL && range(&call, 2, 0, length, &lines)) response_head(stream, integer(&call, 1), lines, (size_t)length, integer(&call, 4) == 1);
	return NULL;
}

static napi_value js_send(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 5);
	struct stream *stream = stream_of(&call);
	int32_t start = integer(&call, 2), end = integer(&call, 3);
	const uint8_t *bytes;
	napi_value result = NULL;
	napi_get_boolean(env, stream != NULL && range(&call, 1, start, end, &bytes) && response_data(stream, bytes, (size_t)(end - start), integer(&call, 4) == 1), &result);
	return result;
}

static napi_value js_send_trailers(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 3);
	struct stream *stream = stream_of(&call);
	int32_t length = integer(&call, 2);
	const uint8_t *lines;
	if (stream != NULL && range(&call, 1, 0, length, &lines)) response_trailers(stream, lines, (size_t)length);
	return NULL;
}

static napi_value js_consume(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 3);
	struct stream *stream = stream_of(&call);
	if (stream != NULL) stream_consume(stream, integer(&call, 1), integer(&call, 2));
	return NULL;
}

static napi_value js_acknowledged(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 1);
	struct stream *stream = stream_of(&call);
	return number(env, stream == NULL ? 0 : (double)stream->acknowledged);
}

static napi_value js_release(napi_env env, napi_callback_info info) {
	struct call call;
	begin(&call, env, info, 2);
	struct stream *stream = stream_of(&call);
	int32_t code = integer(&call, 1);
	if (stream != NULL) stream_release(stream, code < 0 ? NGHTTP3_H3_INTERNAL_ERROR : (uint64_t)code);
	slot_free(&call.worker->stream_slots, integer(&call, 0));
	return NULL;
}

static void set_function(napi_env env, napi_value object, const char *name, napi_callback function, void *data) {
	napi_value value;
	if (napi_create_function(env, name, NAPI_AUTO_LENGTH, function, data, &value) == napi_ok) napi_set_named_property(env, object, name, value);
}

static napi_value js_start(napi_env env, napi_callback_info info) {
	static const struct {
		const char *name;
		napi_callback function;
	} functions[] = {
		{ "open", js_open }, { "configure", js_configure }, { "setAccepting", js_set_accepting }, { "counter", js_counter }, { "closeEndpoint", js_close_endpoint },
		{ "facts", js_facts }, { "countReset", js_count_reset }, { "shutdown", js_shutdown }, { "close", js_close }, { "releaseConnection", js_release_connection },
		{ "sendHead", js_send_head }, { "send", js_send }, { "sendTrailers", js_send_trailers }, { "consume", js_consume }, { "acknowledged", js_acknowledged },
		{ "release", js_release }, { "refundReset", js_refund_reset },
	};
	struct call call;
	begin(&call, env, info, 2);
	napi_value native;
	struct worker *worker = worker_new(env, call.arguments[0], call.arguments[1]);
	if (worker == NULL || napi_create_object(env, &native) != napi_ok) return NULL;
	for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) set_function(env, native, functions[i].name, functions[i].function, worker);
	events_export(worker, native);
	return native;
}

NAPI_MODULE_INIT() {
	if (!crypto_init()) {
		napi_throw_error(env, NULL, "OpenSSL lacks an algorithm that QUIC needs");
		return NULL;
	}
	identity_export(env, exports);
	set_function(env, exports, "start", js_start, NULL);
	steer_export(env, exports);
	return exports;
}
