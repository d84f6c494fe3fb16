/*
 * The buffers that the kernel reads into. It uses those that it is offered in turn, so with all of them on offer every read would miss the CPU cache,
 * and all would become resident. It is therefore offered only as many as recent batches needed.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>
#include "ring.h"

enum { STREAMS, DATAGRAMS, GROUPS };
/* The offer grows at once, and can halve after each period. */
enum { MIN_STREAM_OFFER = 16, READS_PER_PERIOD = 2048 };
/* The memory of a burst is released when the offer has shrunk by this factor. */
enum { RELEASE_FACTOR = 8 };

struct group {
	struct io_uring_buf_ring *ring;
	/* Where the first buffer begins in `receive`. */
	size_t from;
	/* `count` and the offers are powers of two. */
	unsigned bytes, count, offer, min_offer, peak_offer;
	/* Reads, including those that found no buffer: in this batch, in this period, and in the period's largest batch. */
	unsigned batch_reads, period_reads, peak_reads;
	/* A stack of the buffers that the kernel does not have, with those of this batch on top. */
	uint16_t spare[RECEIVE_BUFFERS], spare_count, tail;
	/* Of each buffer: whether the kernel has it. */
	uint8_t is_offered[RECEIVE_BUFFERS];
};

/* Between batches, neither the spare buffers nor the plaintext of TLS are in use. */
static void release_memory(struct ring *ring, struct group *group) {
	for (int i = 0; i < group->spare_count; i++) madvise(ring->receive + group->from + (size_t)group->spare[i] * group->bytes, group->bytes, MADV_DONTNEED);
	madvise(ring->receive + PLAIN_FROM, (size_t)MAX_EVENTS * PLAIN_BYTES, MADV_DONTNEED);
	group->peak_offer = group->offer;
}

static void adjust_offer(struct ring *ring, struct group *group) {
	while (group->offer <= group->batch_reads && group->offer < group->count) group->offer *= 2;
	if (group->batch_reads > group->peak_reads) group->peak_reads = group->batch_reads;
	group->period_reads += group->batch_reads;
	group->batch_reads = 0;
	if (group->period_reads < READS_PER_PERIOD) return;
	if (group->offer > group->peak_offer) group->peak_offer = group->offer;
	if (group->offer * RELEASE_FACTOR <= group->peak_offer) release_memory(ring, group);
	if (group->peak_reads < group->offer / 2 && group->offer > group->min_offer) group->offer /= 2;
	group->period_reads = group->peak_reads = 0;
}

static void refill(struct ring *ring, struct group *group) {
	/* Events and relayed sends point into the spare buffers. */
	INVARIANT(ring->events == 0 && ring->relayed_count == 0);
	while (group->count - group->spare_count < group->offer) {
		struct io_uring_buf *buffer = &group->ring->bufs[group->tail++ & (group->count - 1)];
		buffer->bid = group->spare[--group->spare_count];
		INVARIANT(buffer->bid < group->count && !group->is_offered[buffer->bid]);
		group->is_offered[buffer->bid] = 1;
		buffer->addr = (uintptr_t)ring->receive + group->from + (uintptr_t)buffer->bid * group->bytes;
		buffer->len = group->bytes;
	}
	__atomic_store_n(&group->ring->tail, group->tail, __ATOMIC_RELEASE);
}

int buffers_take(struct ring *ring, int op, const struct io_uring_cqe *cqe) {
	struct group *group = &ring->groups[op == OP_DATAGRAMS ? DATAGRAMS : STREAMS];
	if (!(cqe->flags & IORING_CQE_F_BUFFER)) {
		INVARIANT(cqe->res <= 0);
		/* The offer was too small, even if earlier batches took its buffers. */
		if (cqe->res == -ENOBUFS) group->batch_reads = (group->batch_reads > group->offer ? group->batch_reads : group->offer) + 1;
		return 0;
	}
	uint16_t id = (uint16_t)(cqe->flags >> IORING_CQE_BUFFER_SHIFT);
	INVARIANT(id < group->count && group->is_offered[id] && cqe->res <= (int)group->bytes);
	group->is_offered[id] = 0;
	group->spare[group->spare_count++] = id;
	group->batch_reads++;
	return (int)(group->from + (size_t)id * group->bytes);
}

void buffers_return(struct ring *ring) {
	for (struct group *group = ring->groups; group < ring->groups + GROUPS; group++) {
		if (group->batch_reads == 0) continue;
		adjust_offer(ring, group);
		refill(ring, group);
	}
}

static int make_group(struct ring *ring, int number, size_t from, unsigned bytes, unsigned count, unsigned min_offer) {
	void *entries = mmap(NULL, count * sizeof(struct io_uring_buf), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (entries == MAP_FAILED) return ENOMEM;
	struct group *group = &ring->groups[number];
	*group = (struct group){ .ring = entries, .from = from, .bytes = bytes, .count = count, .offer = min_offer, .min_offer = min_offer };
	struct io_uring_buf_reg registered = { .ring_addr = (uintptr_t)entries, .ring_entries = count, .bgid = (uint16_t)number };
	if (syscall(__NR_io_uring_register, ring->fd, IORING_REGISTER_PBUF_RING, &registered, 1) < 0) return errno;
	for (unsigned id = count; id > 0; id--) group->spare[group->spare_count++] = (uint16_t)(id - 1);
	refill(ring, group);
	return 0;
}

int buffers_make(struct ring *ring) {
	ring->groups = calloc(GROUPS, sizeof *ring->groups);
	if (ring->groups == NULL) return ENOMEM;
	int error = make_group(ring, STREAMS, 0, RECEIVE_BYTES, RECEIVE_BUFFERS, MIN_STREAM_OFFER);
	/* Datagrams get all their buffers, because a burst that has to wait may be lost. */
	return error != 0 ? error : make_group(ring, DATAGRAMS, DATAGRAMS_FROM, DATAGRAM_BYTES, DATAGRAM_BUFFERS, DATAGRAM_BUFFERS);
}

void buffers_free(struct ring *ring) {
	if (ring->groups == NULL) return;
	for (struct group *group = ring->groups; group < ring->groups + GROUPS; group++)
		if (group->ring != NULL) munmap(group->ring, group->count * sizeof(struct io_uring_buf));
	free(ring->groups);
}
