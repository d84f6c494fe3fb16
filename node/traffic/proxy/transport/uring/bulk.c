/*
 * Connections that bring a lot, all of which goes on to another one by itself: their bytes are moved through a pipe inside the kernel (splice(2)), which
 * costs half of what copying them does. JavaScript knows nothing of it: to it they are read as ever.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include "ring.h"

/* Urgent bytes stop splice(2): an ordinary read takes them. */
enum { WATCHED = EPOLLIN | EPOLLPRI | EPOLLRDHUP | EPOLLET };

/* Of each slot: 0; then that its ordinary read is being cancelled; then BULK_ON and how often it had little. */
enum { BULK_DUE = 1, BULK_ON };

struct bulk {
	int epoll, pipe[2], ready;
	uint8_t state[MAX_SLOTS];
};

int bulk_make(struct ring *ring) {
	struct bulk *bulk = ring->bulk = calloc(1, sizeof *bulk);
	if (bulk == NULL) return ENOMEM;
	bulk->pipe[0] = bulk->pipe[1] = -1;
	bulk->epoll = epoll_create1(EPOLL_CLOEXEC);
	if (bulk->epoll < 0 || pipe2(bulk->pipe, O_CLOEXEC | O_NONBLOCK) < 0) return errno;
	/* Each packet takes a place in it. Who may have no larger one gets by with less. */
	fcntl(bulk->pipe[1], F_SETPIPE_SZ, 1 << 20);
	return 0;
}

void bulk_free(struct ring *ring) {
	struct bulk *bulk = ring->bulk;
	if (bulk == NULL) return;
	if (bulk->epoll >= 0) close(bulk->epoll);
	for (int i = 0; i < 2; i++)
		if (bulk->pipe[i] >= 0) close(bulk->pipe[i]);
	free(bulk);
}

int bulk_counts(struct ring *ring, int slot, int length) { return length == RECEIVE_BYTES && ring->bulk->state[slot] == 0; }

void bulk_mark(struct ring *ring, int slot) { ring->bulk->state[slot] = BULK_DUE; }

int bulk_due(struct ring *ring, int slot, int result) {
	uint8_t *state = &ring->bulk->state[slot];
	if (*state != BULK_DUE) return 0;
	*state = 0;
	return result == -ECANCELED;
}

int bulk_begin(struct ring *ring, int slot) {
	struct bulk *bulk = ring->bulk;
	struct epoll_event event = { .events = (uint32_t)WATCHED, .data.u32 = (uint32_t)slot };
	int failed = epoll_ctl(bulk->epoll, EPOLL_CTL_ADD, ring_descriptor(ring, slot), &event);
	bulk->state[slot] = failed ? 0 : BULK_ON;
	bulk->ready = 1;
	return !failed;
}

static void leave(struct ring *ring, int slot) {
	epoll_ctl(ring->bulk->epoll, EPOLL_CTL_DEL, ring_descriptor(ring, slot), NULL);
	ring->bulk->state[slot] = 0;
}

int bulk_cancel(struct ring *ring, int slot) {
	uint8_t state = ring->bulk->state[slot];
	if (state >= BULK_ON) leave(ring, slot);
	ring->bulk->state[slot] = 0;
	return state >= BULK_ON;
}

/* splice(2) asks the sockets whether it may wait. Operations of the ring must find them as they were. */
static void may_wait(int descriptor, int yes) {
	int on = !yes;
	ioctl(descriptor, FIONBIO, &on);
}

/* Moves on what there is, up to BULK_BYTES. What the other one does not take now comes to `data`; `error`: why it never will. Returns how much was read, as recv(2) does. */
static ssize_t move(struct bulk *bulk, int from, int to, char *data, ssize_t *left, int *error) {
	ssize_t length = splice(from, NULL, bulk->pipe[1], NULL, BULK_BYTES, SPLICE_F_MOVE | SPLICE_F_NONBLOCK);
	*left = length > 0 ? length : 0;
	while (*left > 0) {
		ssize_t moved = splice(bulk->pipe[0], NULL, to, NULL, (size_t)*left, SPLICE_F_MOVE | SPLICE_F_NONBLOCK);
		if (moved < 0 && errno == EINTR) continue;
		if (moved < 0) *error = errno;
		if (moved <= 0) break;
		*left -= moved;
	}
	for (ssize_t at = 0; at < *left;) {
		ssize_t got = read(bulk->pipe[0], data + at, (size_t)(*left - at));
		if (got < 0 && errno == EINTR) continue;
		/* It has them. What stayed in the pipe would go to somebody else. */
		INVARIANT(got > 0);
		at += got;
	}
	return length;
}

/* Returns bytes that went through. */
static size_t handle(struct ring *ring, int slot) {
	struct tables *tables = ring->tables;
	int from = tables->descriptors[slot] - 1, target = tables->relays[slot] - 1, to = target < 0 ? -1 : tables->descriptors[target] - 1;
	INVARIANT(ring->plain_used >= PLAIN_FROM && ring->plain_used + BULK_BYTES <= DATAGRAMS_FROM);
	char *data = ring->receive + ring->plain_used;
	size_t through = 0;
	for (int reads = 0; reads < BULK_READS; reads++) {
		int error = 0;
		ssize_t left, length = to >= 0 ? move(ring->bulk, from, to, data, &left, &error) : (left = recv(from, data, BULK_BYTES, MSG_DONTWAIT));
		if (length < 0 && errno == EAGAIN) return through;
		if (length < 0 && errno == EINTR) continue;
		if (length == 0) {
			/* The end, or an urgent byte that has just come with the end behind it: an ordinary read knows. */
			leave(ring, slot);
			ring_receive(ring, slot, 2);
			return through;
		}
		if (length < 0) {
			int result = -errno;
			leave(ring, slot);
			ring_event(ring, OP_RECEIVE, slot, result, 0, 0);
			return through;
		}
		through += (size_t)length;
		tables->relayed[slot] += (double)(length - left);
		if (left == 0) continue;
		ring_send_failed(ring, target, error);
		/* JavaScript sends the rest, and says when this way is free again. */
		tables->relays[slot] = 0;
		ring_event(ring, OP_RECEIVE, slot, (int)left, IORING_CQE_F_MORE, (int)ring->plain_used);
		ring->plain_used += (size_t)left;
		break;
	}
	/* There may be more: it is told of it again. */
	struct epoll_event event = { .events = (uint32_t)WATCHED, .data.u32 = (uint32_t)slot };
	epoll_ctl(ring->bulk->epoll, EPOLL_CTL_MOD, from, &event);
	return through;
}

int bulk_turn(struct ring *ring) {
	struct bulk *bulk = ring->bulk;
	struct epoll_event ready[MAX_BULK];
	if (!bulk->ready) return 0;
	/* Each may have something for JavaScript. */
	int room = (int)((DATAGRAMS_FROM - ring->plain_used) / BULK_BYTES), places = (MAX_EVENTS - ring->events) / EVENTS_OF_ONE;
	int most = room < places ? room : places;
	if (most > MAX_BULK) most = MAX_BULK;
	if (most <= 0) return 0;
	/* Once in a turn: others wait, too. Where there is more, the event loop comes back. */
	bulk->ready = 0;
	int count = epoll_wait(bulk->epoll, ready, most, 0);
	for (int i = 0; i < count; i++) {
		int slot = (int)ready[i].data.u32, target = ring_relay_target(ring, slot);
		if (bulk->state[slot] < BULK_ON) continue;
		if (ready[i].events & EPOLLPRI) {
			leave(ring, slot);
			ring_receive(ring, slot, 2);
			continue;
		}
		int from = ring_descriptor(ring, slot), to = target < 0 ? -1 : ring->tables->descriptors[target] - 1;
		may_wait(from, 0);
		if (to >= 0) may_wait(to, 0);
		size_t through = handle(ring, slot);
		may_wait(from, 1);
		if (to >= 0) may_wait(to, 1);
		if (bulk->state[slot] < BULK_ON) continue;
		if (through >= BULK_LITTLE_BYTES) bulk->state[slot] = BULK_ON;
		else if (++bulk->state[slot] >= BULK_ON + BULK_QUIET) {
			leave(ring, slot);
			/* Once: then JavaScript says how. */
			ring_receive(ring, slot, 2);
		}
	}
	return count > 0 ? count : 0;
}

/* The epoll instance has something: it is looked at in this turn. */
int bulk_descriptor(struct ring *ring) { return ring->bulk->epoll; }
void bulk_ready(struct ring *ring) { ring->bulk->ready = 1; }
