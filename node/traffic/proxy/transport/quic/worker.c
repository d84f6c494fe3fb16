/* The addon's place in a thread's event loop: the timers of all connections, one flush per turn, and the end of the thread. */
#include "quic.h"
#include <sys/timerfd.h>
#include <unistd.h>

static const ngtcp2_tstamp NEVER = UINT64_MAX;
static const ngtcp2_duration SHED_INTERVAL = 100 * NGTCP2_MILLISECONDS;
static const ngtcp2_duration HANDSHAKE_SHARE = 1 * NGTCP2_MILLISECONDS;

static void place(struct worker *worker, uint32_t index, struct timer timer) {
	worker->timers[index] = timer;
	timer.connection->timer_index = index;
}

void timer_set(struct connection *connection, ngtcp2_tstamp due) {
	struct worker *worker = connection->worker;
	struct timer *timers = worker->timers;
	uint32_t index = connection->timer_index;
	for (uint32_t parent; index > 0 && timers[parent = (index - 1) / 2].due > due; index = parent) place(worker, index, timers[parent]);
	for (uint32_t child; (child = 2 * index + 1) < worker->connection_count; index = child) {
		if (child + 1 < worker->connection_count && timers[child + 1].due < timers[child].due) child++;
		if (timers[child].due >= due) break;
		place(worker, index, timers[child]);
	}
	place(worker, index, (struct timer){ due, connection });
}

void timer_add(struct connection *connection) {
	place(connection->worker, connection->worker->connection_count++, (struct timer){ NEVER, connection });
}

void timer_remove(struct connection *connection) {
	struct worker *worker = connection->worker;
	struct timer last = worker->timers[--worker->connection_count];
	if (last.connection == connection) return;
	last.connection->timer_index = connection->timer_index;
	timer_set(last.connection, last.due);
}

static void on_idle(uv_idle_t *handle) { (void)handle; }
static void on_timer(uv_timer_t *handle) { ((struct worker *)handle->data)->timer_due = NEVER; }

static void on_pacing(uv_poll_t *handle, int status, int events) {
	(void)status, (void)events;
	struct worker *worker = handle->data;
	uint64_t expirations;
	if (read(worker->pacing_fd, &expirations, sizeof expirations) > 0) worker->pacing_due = NEVER;
}

void worker_wake(struct worker *worker) {
	if (!worker->ending) uv_idle_start(&worker->idle, on_idle);
}

void mark_dirty(struct connection *connection) {
	if (connection->dirty_link != NULL) return;
	struct worker *worker = connection->worker;
	if (worker->dirty == NULL) worker_wake(worker);
	else worker->dirty->dirty_link = &connection->next_dirty;
	connection->next_dirty = worker->dirty;
	connection->dirty_link = &worker->dirty;
	worker->dirty = connection;
}

void unmark_dirty(struct connection *connection) {
	if (connection->dirty_link == NULL) return;
	*connection->dirty_link = connection->next_dirty;
	if (connection->next_dirty != NULL) connection->next_dirty->dirty_link = connection->dirty_link;
	connection->dirty_link = NULL;
}

/* Closes the connections that hold the most memory until the worker is within its limit. */
static void shed_memory(struct worker *worker) {
	int64_t excess = worker->memory - MAX_WORKER_MEMORY - (int64_t)worker->connection_count * CONNECTION_ALLOWANCE;
	if (excess <= 0 || worker->now < worker->shed_at) return;
	worker->shed_at = worker->now + SHED_INTERVAL;
	for (int64_t threshold = 32 * MIB; excess > 0 && threshold >= CONNECTION_ALLOWANCE; threshold /= 2)
		for (uint32_t i = 0; excess > 0 && i < worker->connection_count; i++) {
			struct connection *connection = worker->timers[i].connection;
			if (connection->failing || connection->memory < threshold) continue;
			excess -= connection->memory - CONNECTION_ALLOWANCE;
			connection_fail(connection, CLOSED_FLOOD, NGHTTP3_H3_EXCESSIVE_LOAD);
		}
}

/* Both timers only wake the loop. One that is set too early is left alone, which is cheaper than moving it for every packet. */
static void arm_timers(struct worker *worker) {
	if (worker->pacing_wanted < worker->pacing_due) {
		struct itimerspec when = { .it_value = { (time_t)(worker->pacing_wanted / NGTCP2_SECONDS), (long)(worker->pacing_wanted % NGTCP2_SECONDS) } };
		if (timerfd_settime(worker->pacing_fd, TFD_TIMER_ABSTIME, &when, NULL) == 0) worker->pacing_due = worker->pacing_wanted;
	}
	worker->pacing_wanted = NEVER;
	ngtcp2_tstamp due = worker->connection_count > 0 ? worker->timers[0].due : NEVER;
	if (worker->queue.sweep_at < due) due = worker->queue.sweep_at;
	if (due >= worker->timer_due) return;
	worker->timer_due = due;
	uv_update_time(worker->loop);
	uv_timer_start(&worker->timer, on_timer, due <= worker->now ? 0 : (due - worker->now) / NGTCP2_MILLISECONDS + 1, 0);
}

/* Works on queued handshakes until their share of this turn is used, and on at least one. */
static void run_handshakes(struct worker *worker) {
	worker->now = uv_hrtime();
	ngtcp2_tstamp end = worker->now + HANDSHAKE_SHARE;
	for (struct waiter *waiter; worker->now < end && (waiter = queue_take(worker)) != NULL; worker->now = uv_hrtime()) {
		waiter_read(waiter);
		waiter_free(waiter);
		while (worker->dirty != NULL) connection_write(worker->dirty);
	}
	packets_flush(worker);
}

/* Runs before the loop waits. */
static void on_prepare(uv_prepare_t *handle) {
	struct worker *worker = handle->data;
	worker->now = uv_hrtime();
	while (worker->connection_count > 0 && worker->timers[0].due <= worker->now) connection_expire(worker->timers[0].connection);
	shed_memory(worker);
	while (worker->dirty != NULL) connection_write(worker->dirty);
	packets_flush(worker);
	if (worker->queue.sweep_at <= worker->now) queue_sweep(worker);
	bool has_handshakes = worker->queue.changed;
	if (has_handshakes) run_handshakes(worker);
	arm_timers(worker);
	if (worker->event_count == 0 && !has_handshakes) {
		uv_idle_stop(&worker->idle);
		return;
	}
	/* What the handlers begin may need another prepare handle, such as the ring's, that has already run in this turn. */
	worker_wake(worker);
	events_dispatch(worker);
}

static void worker_free(struct worker *worker) {
	if (worker->pacing_fd >= 0) close(worker->pacing_fd);
	events_free(worker);
	spare_chunks_free(worker);
	free(worker->timers);
	free(worker->ids);
	free(worker->buffers);
	free(worker);
}

void worker_handle_closed(struct worker *worker) {
	if (--worker->open_handles > 0) return;
	napi_async_cleanup_hook_handle cleanup = worker->cleanup;
	worker_free(worker);
	napi_remove_async_cleanup_hook(cleanup);
}

static void on_handle_closed(uv_handle_t *handle) { worker_handle_closed(handle->data); }

/* The thread ends. Its clients get CONNECTION_CLOSE, and JavaScript is not called again. */
static void on_cleanup(napi_async_cleanup_hook_handle handle, void *data) {
	(void)handle;
	struct worker *worker = data;
	worker->ending = true;
	while (worker->endpoints != NULL) endpoint_close(worker->endpoints);
	napi_delete_reference(worker->env, worker->on_events);
	napi_delete_reference(worker->env, worker->on_admit);
	napi_async_destroy(worker->env, worker->context);
	uv_close((uv_handle_t *)&worker->prepare, on_handle_closed);
	uv_close((uv_handle_t *)&worker->idle, on_handle_closed);
	uv_close((uv_handle_t *)&worker->timer, on_handle_closed);
	uv_close((uv_handle_t *)&worker->pacing_poll, on_handle_closed);
}

struct worker *worker_new(napi_env env, napi_value on_events, napi_value on_admit) {
	struct worker *worker = calloc(1, sizeof *worker);
	if (worker == NULL) return NULL;
	worker->env = env;
	queue_init(&worker->queue);
	worker->timer_due = worker->pacing_due = worker->pacing_wanted = NEVER;
	worker->timers = calloc(MAX_CONNECTIONS, sizeof *worker->timers);
	worker->ids = calloc(ID_BUCKETS, sizeof *worker->ids);
	worker->buffers = socket_buffers_new();
	worker->pacing_fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
	if (worker->timers == NULL || worker->ids == NULL || worker->buffers == NULL || worker->pacing_fd < 0 || !events_init(worker) ||
	    napi_get_uv_event_loop(env, &worker->loop) != napi_ok || uv_poll_init(worker->loop, &worker->pacing_poll, worker->pacing_fd) != 0) {
		worker_free(worker);
		return NULL;
	}
	crypto_random(worker->hash_keys, sizeof worker->hash_keys);
	uv_prepare_init(worker->loop, &worker->prepare);
	uv_idle_init(worker->loop, &worker->idle);
	uv_timer_init(worker->loop, &worker->timer);
	worker->prepare.data = worker->idle.data = worker->timer.data = worker->pacing_poll.data = worker;
	worker->open_handles = 4;
	uv_prepare_start(&worker->prepare, on_prepare);
	uv_poll_start(&worker->pacing_poll, UV_READABLE, on_pacing);
	/* Only an open socket or a pending flush keeps the thread alive. */
	uv_unref((uv_handle_t *)&worker->prepare);
	uv_unref((uv_handle_t *)&worker->timer);
	uv_unref((uv_handle_t *)&worker->pacing_poll);
	napi_value name;
	napi_create_string_utf8(env, "haechi:quic", NAPI_AUTO_LENGTH, &name);
	napi_async_init(env, NULL, name, &worker->context);
	napi_create_reference(env, on_events, 1, &worker->on_events);
	napi_create_reference(env, on_admit, 1, &worker->on_admit);
	napi_add_async_cleanup_hook(env, on_cleanup, worker, &worker->cleanup);
	return worker;
}
