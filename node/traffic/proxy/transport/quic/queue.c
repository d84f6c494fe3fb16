/*
 * The handshake queue: holds the datagrams of unfinished handshakes, and decides whose are read next.
 * A new client has no connection while it waits, and gets no acknowledgement, so it repeats whatever is dropped here.
 */
#include "quic.h"
#include <string.h>

/* With a longer wait, the newest client goes first: it is the least likely to give up during its handshake. */
static const ngtcp2_duration NEWEST_FIRST_AFTER = 1 * NGTCP2_SECONDS;
/* Counted from the start of the handshake, because a client could fake progress with PING frames. */
static const ngtcp2_duration EVICT_AFTER = 3 * NGTCP2_SECONDS;
/* Three times a client's first probe timeout (RFC 9002 §6.2.2). */
static const ngtcp2_duration MIN_SILENCE = 3 * NGTCP2_SECONDS;
static const ngtcp2_duration SWEEP_INTERVAL = 100 * NGTCP2_MILLISECONDS;
/* After this many clients have overtaken busier sources, one of those gets a turn. */
enum { MAX_OVERTAKES = 3 };

static void list_init(struct link *list) { list->next = list->previous = list; }
static bool is_empty(const struct link *list) { return list->next == list; }

static void list_append(struct link *list, struct link *link) {
	*link = (struct link){ list, list->previous };
	list->previous->next = link;
	list->previous = link;
}

static void list_remove(struct link *link) {
	link->previous->next = link->next;
	link->next->previous = link->previous;
}

static struct waiter *waiter_of(struct link *link) { return (struct waiter *)((char *)link - offsetof(struct waiter, link)); }
static struct connection *connection_of(struct link *link) { return (struct connection *)((char *)link - offsetof(struct connection, pending_link)); }

void queue_init(struct queue *queue) {
	list_init(&queue->pending);
	for (int rank = 0; rank < RANKS; rank++) list_init(&queue->ranks[rank]);
	queue->sweep_at = UINT64_MAX;
}

static void count_pending(struct connection *connection, int change) {
	struct queue *queue = &connection->worker->queue;
	queue->total.pending += change;
	queue->sources[connection->source].pending += change;
	connection->endpoint->counters[PENDING_HANDSHAKES] += change;
}

static void count_waiting(struct waiter *waiter, int change) {
	if (waiter->source == SOURCE_BEGUN) return;
	struct queue *queue = &waiter->endpoint->worker->queue;
	queue->total.waiting += change;
	queue->sources[waiter->source].waiting += change;
	waiter->endpoint->counters[WAITING_HANDSHAKES] += change;
}

void handshake_begun(struct connection *connection, int32_t source) {
	connection->handshaking = true;
	connection->source = source;
	connection->begun_at = connection->worker->now;
	list_append(&connection->worker->queue.pending, &connection->pending_link);
	count_pending(connection, 1);
}

void handshake_over(struct connection *connection) {
	if (!connection->handshaking) return;
	connection->handshaking = false;
	list_remove(&connection->pending_link);
	count_pending(connection, -1);
	connection->worker->queue.changed = true;
}

/* Points to the waiter with this id, or to the NULL at the end of its bucket. */
static struct waiter **bucket_link(const struct endpoint *endpoint, const ngtcp2_cid *id) {
	struct waiter **link = &endpoint->worker->queue.buckets[keyed_hash(endpoint->worker, id->data, id->datalen) % MAX_WAITING];
	while (*link != NULL && ((*link)->endpoint != endpoint || !ngtcp2_cid_eq(&(*link)->id, id))) link = &(*link)->next_in_bucket;
	return link;
}

struct waiter *waiter_find(const struct endpoint *endpoint, const ngtcp2_cid *id) { return *bucket_link(endpoint, id); }

struct waiter *waiter_new(struct endpoint *endpoint, const ngtcp2_cid *id, int32_t source, uint64_t wall_clock_ms) {
	struct worker *worker = endpoint->worker;
	struct queue *queue = &worker->queue;
	struct waiter *waiter = malloc(sizeof *waiter);
	if (waiter == NULL) return NULL;
	*waiter = (struct waiter){ .endpoint = endpoint, .id = *id, .source = source, .arrived_at = worker->now, .arrived_wall_clock_ms = wall_clock_ms };
	*bucket_link(endpoint, id) = waiter;
	count_waiting(waiter, 1);
	int rank = 0;
	if (source != SOURCE_BEGUN)
		for (int32_t count = queue->sources[source].waiting + queue->sources[source].pending; count > 0 && rank < RANKS - 1; count /= 2) rank++;
	list_append(&queue->ranks[rank], &waiter->link);
	if (queue->sweep_at == UINT64_MAX) queue->sweep_at = worker->now + SWEEP_INTERVAL;
	queue->changed = true;
	return waiter;
}

static struct waiter *dequeue(struct waiter *waiter) {
	*bucket_link(waiter->endpoint, &waiter->id) = waiter->next_in_bucket;
	list_remove(&waiter->link);
	count_waiting(waiter, -1);
	waiter->endpoint->worker->queue.bytes -= waiter->bytes;
	return waiter;
}

void waiter_free(struct waiter *waiter) {
	for (struct datagram *datagram = waiter->first, *next; datagram != NULL; datagram = next) {
		next = datagram->next;
		free(datagram);
	}
	free(waiter);
}

static void discard(struct waiter *waiter, const char *reason) {
	if (waiter->source != SOURCE_BEGUN) event_handshake_failed(waiter->endpoint, &waiter->first->remote.sa, reason);
	waiter_free(dequeue(waiter));
}

void waiter_hold(struct waiter *waiter, const struct steer_packet *packet) {
	struct worker *worker = waiter->endpoint->worker;
	struct queue *queue = &worker->queue;
	size_t size = sizeof(struct datagram) + packet->length;
	struct datagram *datagram = waiter->bytes + size <= MAX_WAITER_BYTES ? malloc(size) : NULL;
	waiter->heard_at = worker->now;
	if (datagram == NULL) {
		waiter->endpoint->counters[PACKETS_DROPPED]++;
		if (waiter->first == NULL) waiter_free(dequeue(waiter));
		return;
	}
	*datagram = (struct datagram){ .length = packet->length };
	memcpy(&datagram->local, packet->local, address_length(packet->local));
	memcpy(&datagram->remote, packet->remote, address_length(packet->remote));
	memcpy(datagram->data, packet->data, packet->length);
	*(waiter->first == NULL ? &waiter->first : &waiter->last->next) = datagram;
	waiter->last = datagram;
	waiter->bytes += size;
	queue->bytes += size;
	for (int rank = RANKS - 1; queue->total.waiting > MAX_WAITING || queue->bytes > MAX_QUEUE_BYTES;)
		if (is_empty(&queue->ranks[rank])) rank--;
		else discard(waiter_of(queue->ranks[rank].next), "limit");
}

/* A live client doubles the pause between its retransmissions, so the next pause is about as long as all earlier ones. */
static bool has_expired(const struct waiter *waiter, ngtcp2_tstamp now) {
	return now >= waiter->arrived_at + waiter->endpoint->settings.handshake_timeout || now >= waiter->heard_at + (waiter->heard_at - waiter->arrived_at) + MIN_SILENCE;
}

void queue_sweep(struct worker *worker) {
	struct queue *queue = &worker->queue;
	for (struct link *list = queue->ranks; list < queue->ranks + RANKS; list++)
		for (struct link *link = list->next, *next; link != list; link = next) {
			next = link->next;
			struct waiter *waiter = waiter_of(link);
			if (waiter->endpoint->closed) waiter_free(dequeue(waiter));
			else if (waiter->source != SOURCE_BEGUN && has_expired(waiter, worker->now)) discard(waiter, "timeout");
		}
	queue->sweep_at = queue->total.waiting > 0 ? worker->now + SWEEP_INTERVAL : UINT64_MAX;
	/* A handshake may have become old enough to evict, or a limit may have been raised. */
	queue->changed = true;
}

static bool is_worker_full(const struct queue *queue) { return queue->total.pending >= MAX_HANDSHAKES; }
static bool is_source_full(const struct queue *queue, int32_t source) { return queue->sources[source].pending >= MAX_HANDSHAKES_PER_SOURCE; }
static bool is_endpoint_full(const struct endpoint *endpoint) { return endpoint->counters[PENDING_HANDSHAKES] >= endpoint->settings.max_handshakes; }

/* Closes the oldest stalled handshake that keeps a client waiting. Returns whether there was one. */
static bool evict_stalled(struct worker *worker) {
	struct queue *queue = &worker->queue;
	for (struct link *link = queue->pending.next; link != &queue->pending; link = link->next) {
		struct connection *connection = connection_of(link);
		if (worker->now < connection->begun_at + EVICT_AFTER) break;
		if (is_worker_full(queue) || (is_endpoint_full(connection->endpoint) && connection->endpoint->counters[WAITING_HANDSHAKES] > 0) ||
		    (is_source_full(queue, connection->source) && queue->sources[connection->source].waiting > 0)) {
			connection_evict(connection);
			return true;
		}
	}
	return false;
}

/* The rank's next client that is within the limits, or NULL. */
static struct waiter *next_of_rank(struct worker *worker, int rank) {
	struct link *list = &worker->queue.ranks[rank];
	bool newest_first = !is_empty(list) && worker->now >= waiter_of(list->next)->arrived_at + NEWEST_FIRST_AFTER;
	for (struct link *link = list; (link = newest_first ? link->previous : link->next) != list;) {
		struct waiter *waiter = waiter_of(link);
		if (!is_endpoint_full(waiter->endpoint) && !is_source_full(&worker->queue, waiter->source)) return waiter;
	}
	return NULL;
}

/* A client of a rank after `first` if it is their turn, or NULL. Those ranks rotate, so that none starves. */
static struct waiter *next_overtaken(struct worker *worker, int first) {
	struct queue *queue = &worker->queue;
	for (int step = 1; step <= RANKS; step++) {
		int rank = (queue->turn_rank + step) % RANKS;
		if (rank <= first || is_empty(&queue->ranks[rank])) continue;
		if (queue->overtakes++ < MAX_OVERTAKES) return NULL;
		struct waiter *waiter = next_of_rank(worker, rank);
		if (waiter == NULL) continue;
		queue->turn_rank = rank;
		queue->overtakes = 0;
		return waiter;
	}
	queue->overtakes = 0;
	return NULL;
}

struct waiter *queue_take(struct worker *worker) {
	struct queue *queue = &worker->queue;
	if (!is_empty(&queue->ranks[0])) return dequeue(waiter_of(queue->ranks[0].next));
	bool evicted = queue->total.waiting > 0 && evict_stalled(worker);
	for (int rank = 1; rank < RANKS && !is_worker_full(queue); rank++) {
		struct waiter *waiter = next_of_rank(worker, rank);
		if (waiter == NULL) continue;
		struct waiter *overtaken = next_overtaken(worker, rank);
		return dequeue(overtaken != NULL ? overtaken : waiter);
	}
	queue->changed = evicted;
	return NULL;
}
