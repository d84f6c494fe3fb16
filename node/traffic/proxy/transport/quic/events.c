/* The way to JavaScript: a table of events and their bytes, which it reads in batches, and the slots that the events name. */
#include "quic.h"
#include <string.h>
#include <sys/mman.h>

enum {
	MAX_CLIENT_EVENTS = 65536,
	/* A stream can have EVENT_WRITABLE and EVENT_RESET, a connection EVENT_CLOSED. */
	MAX_EVENTS = MAX_CLIENT_EVENTS + 2 * MAX_REQUESTS + MAX_CONNECTIONS,
	/* One packet that fills a gap can release a whole CONNECTION_WINDOW. Pages that are never used cost nothing. */
	MAX_BYTES = 32 * MIB,
	MANY_EVENTS = 1024,
	MANY_BYTES = 1 * MIB,
	/* The start of the bytes is the address that `ask_admission` asks about. */
	FIRST_BYTE = 32,
};

static void *reserve(size_t size) {
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	return memory == MAP_FAILED ? NULL : memory;
}

static bool slots_init(struct slots *slots, int32_t capacity) {
	*slots = (struct slots){ calloc(capacity, sizeof(void *)), calloc(capacity, sizeof(int32_t)), calloc(capacity, sizeof(bool)), 0, 0, capacity };
	return slots->objects != NULL && slots->free != NULL && slots->taken != NULL;
}

static void slots_free(struct slots *slots) {
	free(slots->objects);
	free(slots->free);
	free(slots->taken);
}

int32_t slot_take(struct slots *slots, void *object) {
	if (slots->free_count == 0 && slots->used == slots->capacity) return -1;
	int32_t slot = slots->free_count > 0 ? slots->free[--slots->free_count] : slots->used++;
	slots->objects[slot] = object;
	slots->taken[slot] = true;
	return slot;
}

void *slot_object(const struct slots *slots, int32_t slot) { return slot >= 0 && slot < slots->used ? slots->objects[slot] : NULL; }

void slot_free(struct slots *slots, int32_t slot) {
	if (slot < 0 || slot >= slots->used || !slots->taken[slot]) return;
	slots->objects[slot] = NULL;
	slots->taken[slot] = false;
	slots->free[slots->free_count++] = slot;
}

bool events_init(struct worker *worker) {
	worker->events = reserve(MAX_EVENTS * sizeof *worker->events);
	worker->bytes = reserve(MAX_BYTES);
	worker->byte_count = FIRST_BYTE;
	return worker->events != NULL && worker->bytes != NULL && slots_init(&worker->connection_slots, MAX_CONNECTIONS) && slots_init(&worker->stream_slots, MAX_REQUESTS);
}

void events_free(struct worker *worker) {
	if (worker->events != NULL) munmap(worker->events, MAX_EVENTS * sizeof *worker->events);
	if (worker->bytes != NULL) munmap(worker->bytes, MAX_BYTES);
	slots_free(&worker->connection_slots);
	slots_free(&worker->stream_slots);
}

void events_export(struct worker *worker, napi_value object) {
	napi_value buffer;
	if (napi_create_external_arraybuffer(worker->env, worker->events, MAX_EVENTS * sizeof *worker->events, NULL, NULL, &buffer) == napi_ok)
		napi_set_named_property(worker->env, object, "events", buffer);
	if (napi_create_external_arraybuffer(worker->env, worker->bytes, MAX_BYTES, NULL, NULL, &buffer) == napi_ok)
		napi_set_named_property(worker->env, object, "bytes", buffer);
}

struct event_record *event_notice(struct worker *worker, enum event type, int32_t slot) {
	struct event_record *event = &worker->events[worker->event_count++];
	*event = (struct event_record){ .type = type, .slot = slot };
	return event;
}

static bool append_bytes(struct worker *worker, const void *bytes, size_t length) {
	if (length > (size_t)(MAX_BYTES - worker->byte_count)) return false;
	if (length > 0) memcpy(worker->bytes + worker->byte_count, bytes, length);
	worker->byte_count += (int32_t)length;
	return true;
}

struct event_record *event_with_bytes(struct worker *worker, enum event type, int32_t slot, const void *bytes, size_t length) {
	int32_t start = worker->byte_count;
	if (worker->event_count >= MAX_CLIENT_EVENTS || !append_bytes(worker, bytes, length)) return NULL;
	struct event_record *event = event_notice(worker, type, slot);
	event->start = start;
	event->end = worker->byte_count;
	return event;
}

static struct event_record *last_event(struct worker *worker, enum event type, int32_t slot) {
	if (worker->event_count == 0) return NULL;
	struct event_record *event = &worker->events[worker->event_count - 1];
	return event->type == (int32_t)type && event->slot == slot ? event : NULL;
}

bool event_data(struct worker *worker, int32_t slot, const uint8_t *bytes, size_t length) {
	struct event_record *event = last_event(worker, EVENT_DATA, slot);
	if (event == NULL) return event_with_bytes(worker, EVENT_DATA, slot, bytes, length) != NULL;
	if (!append_bytes(worker, bytes, length)) return false;
	event->end = worker->byte_count;
	return true;
}

bool event_request_end(struct worker *worker, int32_t slot) {
	struct event_record *event = last_event(worker, EVENT_HEAD, slot);
	if (event == NULL) event = last_event(worker, EVENT_DATA, slot);
	if (event == NULL) event = event_with_bytes(worker, EVENT_DATA, slot, NULL, 0);
	if (event != NULL) event->flags |= FLAG_LAST;
	return event != NULL;
}

void event_handshake_failed(struct endpoint *endpoint, const struct sockaddr *client, const char *reason) {
	uint8_t address[ADDRESS_BYTES];
	encode_address(address, client);
	endpoint->counters[HANDSHAKES_FAILED]++;
	struct event_record *event = event_with_bytes(endpoint->worker, EVENT_FAILED, -1, address, sizeof address);
	if (event == NULL) return;
	event->owner = endpoint->id;
	if (append_bytes(endpoint->worker, reason, strlen(reason))) event->end = endpoint->worker->byte_count;
}

bool events_are_many(const struct worker *worker) { return worker->event_count >= MANY_EVENTS || worker->byte_count >= MANY_BYTES; }

/* Calls a function with two numbers. Returns whether it returned true. An exception is reported as uncaught. */
static bool call(struct worker *worker, napi_ref function, int32_t first, int32_t second) {
	napi_env env = worker->env;
	napi_handle_scope scope;
	if (worker->ending || napi_open_handle_scope(env, &scope) != napi_ok) return false;
	napi_value callback, receiver, arguments[2], result, error;
	napi_valuetype type = napi_undefined;
	bool returned = false;
	napi_get_reference_value(env, function, &callback);
	napi_get_global(env, &receiver);
	napi_create_int32(env, first, &arguments[0]);
	napi_create_int32(env, second, &arguments[1]);
	napi_status status = napi_make_callback(env, worker->context, receiver, callback, 2, arguments, &result);
	if (status == napi_ok) napi_get_value_bool(env, result, &returned);
	/* A thread that is being terminated has no exception to report. */
	else if (napi_get_and_clear_last_exception(env, &error) == napi_ok && napi_typeof(env, error, &type) == napi_ok && type != napi_undefined && type != napi_null)
		napi_fatal_exception(env, error);
	napi_close_handle_scope(env, scope);
	return returned;
}

void events_dispatch(struct worker *worker) {
	if (worker->dispatching) return;
	worker->dispatching = true;
	/* Closing an endpoint from a handler adds events. */
	for (int32_t from = 0, to; from < (to = worker->event_count); from = to) call(worker, worker->on_events, from, to);
	if (worker->byte_count > 4 * MANY_BYTES) madvise(worker->bytes + 2 * MANY_BYTES, MAX_BYTES - 2 * MANY_BYTES, MADV_DONTNEED);
	worker->event_count = 0;
	worker->byte_count = FIRST_BYTE;
	worker->dispatching = false;
}

void encode_address(uint8_t to[ADDRESS_BYTES], const struct sockaddr *address) {
	if (address->sa_family == AF_INET) {
		const struct sockaddr_in *v4 = (const struct sockaddr_in *)address;
		memset(to, 0, 10);
		to[10] = to[11] = 0xff;
		memcpy(to + 12, &v4->sin_addr, 4);
		memcpy(to + 16, &v4->sin_port, 2);
	} else {
		const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)address;
		memcpy(to, &v6->sin6_addr, 16);
		memcpy(to + 16, &v6->sin6_port, 2);
	}
}

bool ask_admission(struct endpoint *endpoint, const struct sockaddr *client) {
	struct worker *worker = endpoint->worker;
	encode_address(worker->bytes, client);
	return call(worker, worker->on_admit, endpoint->id, worker->bytes[16] << 8 | worker->bytes[17]);
}
