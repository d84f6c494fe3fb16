/*
 * io_uring for one thread of Node: rings, buffers and tables in memory that JavaScript sees, and one call of JavaScript for a batch of
 * completions. JavaScript writes commands into a table; they become submissions when its turn ends, in one system call.
 * Only raw system calls (io_uring_setup(2), io_uring_enter(2), io_uring_register(2)). `ring.ts` is the other side and says what the numbers mean.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>
#include "ring.h"

/* Of every datagram the kernel says who it is from. */
static struct msghdr datagram_header = { .msg_namelen = ADDRESS_BYTES };

static int enter(struct ring *ring, unsigned submit, unsigned flags) {
	return (int)syscall(__NR_io_uring_enter, ring->fd, submit, 0, flags, NULL, 0);
}

/* Hands over what was prepared. What the kernel does not take now (EAGAIN, EBUSY) is handed over with the next call. */
void ring_flush(struct ring *ring) {
	unsigned waiting = ring->tail - ring->submitted;
	unsigned flags = __atomic_load_n(ring->sq_flags, __ATOMIC_RELAXED) & (IORING_SQ_CQ_OVERFLOW | IORING_SQ_TASKRUN) ? IORING_ENTER_GETEVENTS : 0;
	if (waiting == 0 && flags == 0) return;
	__atomic_store_n(ring->sq_tail, ring->tail, __ATOMIC_RELEASE);
	int taken = enter(ring, waiting, flags);
	if (taken > 0) ring->submitted += (unsigned)taken;
}

static int has_room(struct ring *ring, unsigned count) {
	for (int tries = 0; ring->tail - __atomic_load_n(ring->sq_head, __ATOMIC_ACQUIRE) + count > ring->sq_entries; tries++) {
		if (tries == 10) return 0;
		ring_flush(ring);
	}
	return 1;
}

struct io_uring_sqe *ring_prepare(struct ring *ring) {
	if (!has_room(ring, 1)) return NULL;
	struct io_uring_sqe *sqe = &ring->sqes[ring->tail++ & ring->sq_mask];
	memset(sqe, 0, sizeof *sqe);
	return sqe;
}

char *ring_block(const struct ring *ring, int id) {
	INVARIANT((unsigned)id < SMALL_BLOCKS + LARGE_BLOCKS);
	/* A freed block has a negative length. */
	INVARIANT((unsigned)ring->tables->filled[id] <= (id < SMALL_BLOCKS ? SMALL_BYTES : LARGE_BYTES));
	return id < SMALL_BLOCKS ? ring->small + (size_t)id * SMALL_BYTES : ring->large + (size_t)(id - SMALL_BLOCKS) * LARGE_BYTES;
}

/* What a completion is of: operation, slot, and of a datagram its block. */
static uint64_t tag(int op, int slot) { return (uint64_t)op << 32 | (uint32_t)slot; }

/* Up to `most` blocks from `first` on, without the bytes that the kernel has. Returns how many there are. */
static int gather(const struct ring *ring, int first, int most, int skipped, struct iovec *pieces, int *total) {
	const struct tables *tables = ring->tables;
	int count = 0;
	*total = 0;
	INVARIANT(skipped >= 0);
	for (int id = first, passed = 0; id >= 0 && passed < most; id = tables->next[id], passed++) {
		char *block = ring_block(ring, id);
		int length = tables->filled[id] - skipped;
		if (length <= 0) {
			skipped = -length;
			continue;
		}
		INVARIANT(count < MAX_PIECES);
		pieces[count].iov_base = block + skipped;
		pieces[count++].iov_len = (size_t)length;
		*total += length;
		skipped = 0;
	}
	return count;
}

/* Everything that a connection has to send, up to MAX_PIECES blocks, beginning with `first`. */
static void prepare_send(struct ring *ring, struct io_uring_sqe *sqe, int slot, int first) {
	struct tables *tables = ring->tables;
	struct send *send = &ring->sends[slot];
	unsigned at = (unsigned)(sqe - ring->sqes);
	struct iovec *pieces = ring->pieces + (size_t)at * MAX_PIECES;
	INVARIANT(!send->waits);
	int count = gather(ring, first, MAX_PIECES, tables->skipped[slot], pieces, &send->total);
	send->first = first;
	send->taken = 0;
	send->position = ring->tail - 1;
	tables->sending[slot] = count;
	tables->begun[slot] = tables->commands[1];
	/* What is not taken at once waits here (`room.c`), never in the kernel. */
	sqe->msg_flags = MSG_NOSIGNAL | MSG_DONTWAIT;
	if (count == 1) {
		sqe->opcode = IORING_OP_SEND;
		sqe->addr = (uintptr_t)pieces[0].iov_base;
		sqe->len = (uint32_t)pieces[0].iov_len;
	} else {
		struct msghdr *message = &ring->messages[at];
		memset(message, 0, sizeof *message);
		message->msg_iov = pieces;
		message->msg_iovlen = (size_t)count;
		sqe->opcode = IORING_OP_SENDMSG;
		sqe->addr = (uintptr_t)message;
		sqe->len = 1;
	}
}

/* One datagram, in one block. `addressed`: the block begins with where it goes. */
static void prepare_datagram(struct ring *ring, struct io_uring_sqe *sqe, int slot, int block, int addressed) {
	unsigned at = (unsigned)(sqe - ring->sqes);
	struct iovec *piece = ring->pieces + (size_t)at * MAX_PIECES;
	struct msghdr *message = &ring->messages[at];
	char *data = ring_block(ring, block);
	int skipped = addressed ? ADDRESS_BYTES : 0;
	INVARIANT(ring->tables->filled[block] >= skipped);
	memset(message, 0, sizeof *message);
	if (addressed) {
		message->msg_name = data;
		message->msg_namelen = ((struct sockaddr *)data)->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6) : sizeof(struct sockaddr_in);
	}
	piece->iov_base = data + skipped;
	piece->iov_len = (size_t)(ring->tables->filled[block] - skipped);
	message->msg_iov = piece;
	message->msg_iovlen = 1;
	sqe->opcode = IORING_OP_SENDMSG;
	sqe->addr = (uintptr_t)message;
	sqe->len = 1;
	/* What the kernel does not take is lost, as in any network: it must not wait in blocks that connections need. */
	sqe->msg_flags = MSG_NOSIGNAL | MSG_DONTWAIT;
	sqe->user_data = tag(OP_DATAGRAM | block << 8, slot);
}

static void prepare_receive(struct io_uring_sqe *sqe, int argument) {
	sqe->opcode = IORING_OP_RECV;
	/* 1: nothing can have arrived yet. 2: one read only. The higher bits limit its bytes, unless they are 0. */
	sqe->len = (uint32_t)argument >> 2;
	sqe->ioprio = (argument & 2 ? 0 : IORING_RECV_MULTISHOT) | (argument & 1 ? IORING_RECVSEND_POLL_FIRST : 0);
	sqe->flags = IOSQE_BUFFER_SELECT;
}

/* Reads it again as it was before. */
void ring_receive(struct ring *ring, int slot, int argument) {
	struct io_uring_sqe *sqe = ring_prepare(ring);
	if (sqe == NULL) {
		/* JavaScript does it, when it hears that the read has ended. */
		ring_event(ring, OP_RECEIVE, slot, -ENOBUFS, 0, 0);
		return;
	}
	sqe->fd = ring_descriptor(ring, slot);
	sqe->user_data = tag(OP_RECEIVE, slot);
	prepare_receive(sqe, argument);
}

/* The connection is closed with the last byte of its send, which has just been prepared. Returns 0: there is none, it is done, or it waits for room already. */
static int closes_later(struct ring *ring, int slot) {
	struct send *send = &ring->sends[slot];
	if (send->taken >= send->total || send->waits || ring->tls[slot] != NULL) return 0;
	send->closes = 1;
	/* If the send is not submitted yet, its last segment waits for the FIN, which saves a packet. */
	if (send->position - ring->submitted < ring->tail - ring->submitted) ring->sqes[send->position & ring->sq_mask].msg_flags |= MSG_MORE;
	return 1;
}

/* The slot's descriptor is about to be closed. Returns the operation that says so of a send that waits for room; 0: none does. */
static int leave(struct ring *ring, int slot) {
	struct send *send = &ring->sends[slot];
	int waits = send->waits;
	bulk_cancel(ring, slot);
	room_leave(ring, slot);
	send->waits = 0;
	send->total = send->taken;
	ring->tables->descriptors[slot] = 0;
	return waits ? OP_UNSENT : ring->tls[slot] != NULL && tls_gives_up(ring, slot) ? OP_CIPHER : 0;
}

/* Turns the commands into submissions, and hands them over. */
static void submit(struct ring *ring) {
	struct tables *tables = ring->tables;
	int count = tables->commands[0];
	INVARIANT((unsigned)count <= MAX_COMMANDS);
	tables->commands[0] = 0;
	for (int i = 0; i < count; i++) {
		/* A command takes one place or two. Without memory the kernel takes nothing: then it is tried again with the next turn. */
		if (!has_room(ring, 4)) {
			tables->commands[0] = count - i;
			memmove(tables->commands + 4, tables->commands + 4 + i * COMMAND_WORDS, (size_t)(count - i) * COMMAND_WORDS * sizeof(int32_t));
			break;
		}
		const int32_t *command = tables->commands + 4 + i * COMMAND_WORDS;
		int op = command[0], slot = command[1], fd = command[2], argument = command[3];
		INVARIANT((unsigned)slot < MAX_SLOTS);
		/* A slot uses only its own descriptor, and not after its close. */
		INVARIANT(op == OP_BARRIER || fd == tables->descriptors[slot] - 1);
		if (ring->tls[slot] != NULL && (op == OP_SEND || op == OP_SEND_LAST)) {
			tls_send(ring, slot, argument, op == OP_SEND_LAST);
			continue;
		}
		if (op == OP_FINISH) {
			tls_finish(ring, slot);
			continue;
		}
		if (op == OP_CLOSE && argument && closes_later(ring, slot)) continue;
		struct io_uring_sqe *sqe = ring_prepare(ring);
		if ((op == OP_CANCEL || op == OP_CANCEL_RECEIVE) && bulk_cancel(ring, slot)) {
			sqe->opcode = IORING_OP_NOP;
			sqe->user_data = tag(OP_BULK_ENDED, slot);
			sqe = ring_prepare(ring);
		}
		sqe->fd = fd;
		sqe->user_data = tag(op, slot);
		switch (op) {
		case OP_RECEIVE:
			prepare_receive(sqe, argument);
			break;
		case OP_SEND:
		case OP_SEND_LAST:
			prepare_send(ring, sqe, slot, argument);
			break;
		case OP_SEND_LATER:
			/* Nothing is offered, so `sent` waits for room. A send now would fill each small gap that the peer makes. */
			prepare_send(ring, sqe, slot, argument);
			sqe->opcode = IORING_OP_SEND;
			sqe->len = 0;
			sqe->user_data = tag(OP_SEND, slot);
			break;
		case OP_DATAGRAMS:
			sqe->opcode = IORING_OP_RECVMSG;
			sqe->addr = (uintptr_t)&datagram_header;
			sqe->len = 1;
			sqe->ioprio = IORING_RECV_MULTISHOT;
			sqe->flags = IOSQE_BUFFER_SELECT;
			sqe->buf_group = 1;
			break;
		case OP_DATAGRAM:
			prepare_datagram(ring, sqe, slot, argument >> 1, argument & 1);
			break;
		case OP_CANCEL:
			sqe->opcode = IORING_OP_ASYNC_CANCEL;
			/* The argument may name the operation. A search by descriptor visits all operations of the ring. */
			if (argument) {
				sqe->fd = -1;
				sqe->addr = tag(argument, slot);
			} else sqe->cancel_flags = IORING_ASYNC_CANCEL_FD | IORING_ASYNC_CANCEL_ALL;
			break;
		case OP_CANCEL_RECEIVE:
			/* By its name: the kernel finds it at once. */
			sqe->opcode = IORING_OP_ASYNC_CANCEL;
			sqe->fd = -1;
			sqe->addr = tag(OP_RECEIVE, slot);
			break;
		case OP_CLOSE: {
			if (argument && ring->sends[slot].waits) {
				sqe->opcode = IORING_OP_NOP;
				sqe->user_data = tag(OP_UNCLOSED, slot);
				break;
			}
			int given_up = leave(ring, slot);
			if (given_up) {
				sqe->opcode = IORING_OP_NOP;
				sqe->user_data = tag(given_up, slot);
				sqe = ring_prepare(ring);
				sqe->fd = fd;
				sqe->user_data = tag(op, slot);
			}
			sqe->opcode = IORING_OP_CLOSE;
			break;
		}
		case OP_ACCEPT:
			sqe->opcode = IORING_OP_ACCEPT;
			sqe->ioprio = IORING_ACCEPT_MULTISHOT;
			sqe->accept_flags = SOCK_CLOEXEC;
			break;
		case OP_CONNECT:
			sqe->opcode = IORING_OP_CONNECT;
			sqe->addr = (uintptr_t)&ring->addresses[slot];
			sqe->off = ring->addresses[slot].ss_family == AF_INET6 ? sizeof(struct sockaddr_in6) : sizeof(struct sockaddr_in);
			break;
		default:
			INVARIANT(op == OP_BARRIER);
			sqe->opcode = IORING_OP_NOP;
		}
	}
	ring_flush(ring);
}

void ring_event(struct ring *ring, int op, int slot, int result, int flags, int start) {
	INVARIANT(ring->events < MAX_EVENTS);
	INVARIANT(op != OP_RECEIVE || result <= 0 || (result <= RECEIVE_BYTES && start >= 0 && (size_t)start + (size_t)result <= DATAGRAMS_FROM));
	int32_t *event = ring->tables->events + ring->events++ * EVENT_WORDS;
	event[0] = op;
	event[1] = slot;
	event[2] = result;
	event[3] = flags;
	event[4] = start;
}

/*
 * What goes on by itself does not reach `target` any more (`error`: a number, 0: it does). Said at once: the kernel tells an error once, and the next
 * read of that connection would look like an orderly end.
 */
void ring_send_failed(struct ring *ring, int target, int error) {
	if (error != 0 && error != EAGAIN && target >= 0) ring_event(ring, OP_SEND, target, -error, IORING_CQE_F_MORE, 0);
}

/* The kernel took only so many bytes of what was to go on by itself: the rest goes to JavaScript, which says when this way is free again. */
static void relay_stopped(struct ring *ring, int slot, int sent) {
	if (ring->relaying[slot] == 0) return;
	const struct relayed *one = &ring->relayed[ring->relaying[slot] - 1];
	int left = one->length - (sent > 0 ? sent : 0);
	ring_send_failed(ring, ring->tables->relays[slot] - 1, sent < 0 ? -sent : 0);
	ring->relaying[slot] = 0;
	ring->tables->relays[slot] = 0;
	ring->tables->relayed[slot] -= left;
	ring_event(ring, OP_RECEIVE, slot, left, IORING_CQE_F_MORE, one->start + one->length - left);
}

/* Hands over what is to go on by itself. Afterwards it is with the kernel, or told to JavaScript before anything else of its connection. */
static void settle(struct ring *ring) {
	if (ring->relayed_count == 0) return;
	ring_flush(ring);
	for (unsigned head = ring->relayed_from, tail = __atomic_load_n(ring->cq_tail, __ATOMIC_ACQUIRE); head != tail; head++) {
		const struct io_uring_cqe *cqe = &ring->cqes[head & ring->cq_mask];
		if (cqe->user_data >> 32 == OP_RELAY) relay_stopped(ring, (int)cqe->user_data, cqe->res);
	}
	/* Without memory the kernel takes nothing, and its buffer will be another's soon. */
	for (unsigned at = ring->submitted; at != ring->tail; at++) {
		struct io_uring_sqe *sqe = &ring->sqes[at & ring->sq_mask];
		if (sqe->user_data >> 32 != OP_RELAY) continue;
		sqe->opcode = IORING_OP_NOP;
		relay_stopped(ring, (int)sqe->user_data, 0);
	}
	for (int i = 0; i < ring->relayed_count; i++) ring->relaying[ring->relayed[i].slot] = 0;
	ring->relayed_count = 0;
}

/* Sends on what has arrived, straight from where it is. Returns 0: that is for JavaScript to do. */
static int relay(struct ring *ring, int slot, int start, int length) {
	struct tables *tables = ring->tables;
	/* One at a time, or the second could overtake what is left of the first. */
	if (ring->relaying[slot] > 0) settle(ring);
	if (tables->relays[slot] == 0) return 0;
	int descriptor = tables->descriptors[ring_relay_target(ring, slot)] - 1;
	unsigned tail = __atomic_load_n(ring->cq_tail, __ATOMIC_ACQUIRE);
	/* A completion that overflows would be seen too late. */
	struct io_uring_sqe *sqe = descriptor < 0 || tail - *ring->cq_head > COMPLETIONS / 2 ? NULL : ring_prepare(ring);
	if (sqe == NULL) {
		tables->relays[slot] = 0;
		return 0;
	}
	/* All or a failure, at once; and nothing is said of a success. */
	sqe->opcode = IORING_OP_SEND;
	sqe->flags = IOSQE_CQE_SKIP_SUCCESS;
	sqe->fd = descriptor;
	sqe->addr = (uintptr_t)ring->receive + (uintptr_t)start;
	sqe->len = (uint32_t)length;
	sqe->msg_flags = MSG_DONTWAIT | MSG_WAITALL | MSG_NOSIGNAL;
	sqe->user_data = tag(OP_RELAY, slot);
	INVARIANT(ring->relayed_count < MAX_EVENTS);
	if (ring->relayed_count == 0) ring->relayed_from = tail;
	ring->relayed[ring->relayed_count++] = (struct relayed){ slot, start, length };
	ring->relaying[slot] = (uint16_t)ring->relayed_count;
	tables->relayed[slot] += length;
	return 1;
}

/* The read of a bulk connection is to end; OP_RECEIVE says when it has. */
static void end_receive(struct ring *ring, int slot) {
	struct io_uring_sqe *sqe = ring_prepare(ring);
	if (sqe == NULL) return;
	bulk_mark(ring, slot);
	sqe->opcode = IORING_OP_ASYNC_CANCEL;
	sqe->flags = IOSQE_CQE_SKIP_SUCCESS;
	sqe->fd = -1;
	sqe->addr = tag(OP_RECEIVE, slot);
	sqe->user_data = tag(OP_BULK, slot);
}

/* The kernel has taken `result` bytes of what the slot sends, or has said why not. */
static void sent(struct ring *ring, int slot, int result) {
	struct send *send = &ring->sends[slot];
	int descriptor = ring->tables->descriptors[slot] - 1;
	if (result > 0) send->taken += result;
	if ((result >= 0 || result == -EAGAIN) && send->taken < send->total && descriptor >= 0) {
		if (send->closes) ring_event(ring, OP_CLOSE, slot, -EAGAIN, 0, 0);
		/* Room that came before it waited was not for it. */
		room_wait(ring, slot, result <= 0 || !send->waits);
		send->closes = 0;
		send->waits = 1;
		return;
	}
	send->waits = 0;
	send->total = send->taken;
	ring_event(ring, OP_SEND, slot, result < 0 && result != -EAGAIN ? result : send->taken, 0, 0);
	if (!send->closes) return;
	INVARIANT(descriptor >= 0);
	send->closes = 0;
	leave(ring, slot);
	/* With unread input, close(2) alone would discard the segment that waits for the FIN. */
	shutdown(descriptor, SHUT_WR);
	close(descriptor);
	ring_event(ring, OP_CLOSE, slot, 0, 0, 0);
}

void ring_send_more(struct ring *ring, int slot) {
	const struct send *send = &ring->sends[slot];
	if (!send->waits) return;
	struct iovec pieces[MAX_PIECES];
	struct msghdr message = { .msg_iov = pieces };
	int total;
	message.msg_iovlen = (size_t)gather(ring, send->first, ring->tables->sending[slot], ring->tables->skipped[slot] + send->taken, pieces, &total);
	ssize_t taken = sendmsg(ring_descriptor(ring, slot), &message, MSG_NOSIGNAL | MSG_DONTWAIT);
	sent(ring, slot, taken < 0 ? -errno : (int)taken);
}

/* Takes completions into the table of events. Returns how many completions there were. */
static int take(struct ring *ring) {
	unsigned head = *ring->cq_head, tail = __atomic_load_n(ring->cq_tail, __ATOMIC_ACQUIRE);
	int count = 0;
	ring->events = 0;
	/* It goes round after some days. */
	ring->tables->commands[1] = (int32_t)((uint32_t)ring->tables->commands[1] + 1);
	ring->plain_used = PLAIN_FROM;
	/* Before what has arrived: where nothing waits any more, that can go on by itself. */
	count += room_turn(ring);
	/* In their order, as many as there is room for. One that has to come again puts itself behind the others. */
	int begun = 0, due = ring->early_count < MAX_EARLY ? ring->early_count : MAX_EARLY;
	ring->handshakes_ns = 0;
	while (begun < due && ring->events <= MAX_EVENTS / 2 && ring->handshakes_ns < MAX_HANDSHAKES_NS) {
		int slot = ring->early[begun];
		ring->early[begun++] = -1;
		tls_early(ring, slot);
	}
	ring->early_count -= begun;
	memmove(ring->early, ring->early + begun, (size_t)ring->early_count * sizeof *ring->early);
	for (; head != tail && ring->events + 2 * ring->relayed_count <= MAX_EVENTS - EVENTS_OF_ONE && count < MAX_EVENTS; head++, count++) {
		const struct io_uring_cqe *cqe = &ring->cqes[head & ring->cq_mask];
		int op = (int)(cqe->user_data >> 32) & 0xff, slot = (int)cqe->user_data, result = cqe->res, flags = (int)cqe->flags, start = 0;
		INVARIANT((unsigned)slot < MAX_SLOTS);
		/* TLS state outlives the operations that use its buffers. */
		INVARIANT(op < OP_CIPHER || ring->tls[slot] != NULL);
		if (op == OP_RECEIVE || op == OP_DATAGRAMS) start = buffers_take(ring, op, cqe);
		else if (op == OP_DATAGRAM) start = (int)(cqe->user_data >> 40);
		if (ring->tls[slot] != NULL) {
			if (op >= OP_CIPHER) {
				tls_completed(ring, slot, op, result);
				continue;
			}
			if (op == OP_CLOSE && !tls_closed(ring, slot, result)) continue;
			if (op == OP_RECEIVE) tls_received(ring, slot, ring->receive + start, result);
			if (op == OP_RECEIVE && result > 0) {
				/* The read has ended, and has to be begun again: no bytes, and not the end either. */
				if (!(flags & IORING_CQE_F_MORE)) ring_event(ring, op, slot, -ENOBUFS, 0, 0);
				continue;
			}
		}
		if (op == OP_RELAY || op == OP_BULK) continue;
		int last = !(flags & IORING_CQE_F_MORE);
		if (op == OP_RECEIVE && result > 0 && ring->tables->relays[slot] > 0 && relay(ring, slot, start, result)) {
			int much = bulk_counts(ring, slot, result);
			if (much && !last) end_receive(ring, slot);
			if (!last || (much && bulk_begin(ring, slot))) continue;
			result = -ENOBUFS;
		}
		if (op == OP_RECEIVE && last && bulk_due(ring, slot, result) && bulk_begin(ring, slot)) continue;
		/* In their order. */
		if (ring->relaying[slot] > 0) settle(ring);
		if (op == OP_SEND) sent(ring, slot, result);
		else if (op == OP_SEND_LAST) ring_event(ring, OP_SEND, slot, result, 0, 0);
		else if (op == OP_UNSENT) ring_event(ring, OP_SEND, slot, ring->sends[slot].taken, 0, 0);
		else if (op == OP_UNCLOSED) ring_event(ring, OP_CLOSE, slot, -EAGAIN, 0, 0);
		else if (op == OP_BULK_ENDED) ring_event(ring, OP_RECEIVE, slot, -ECANCELED, 0, 0);
		else ring_event(ring, op, slot, result, flags, start);
	}
	settle(ring);
	count += bulk_turn(ring);
	__atomic_store_n(ring->cq_head, head, __ATOMIC_RELEASE);
	return count;
}

static int has_more(struct ring *ring) {
	return *ring->cq_head != __atomic_load_n(ring->cq_tail, __ATOMIC_ACQUIRE) || __atomic_load_n(ring->sq_flags, __ATOMIC_ACQUIRE) & (IORING_SQ_CQ_OVERFLOW | IORING_SQ_TASKRUN);
}

/* Hands the table of events to JavaScript. Returns 0: the thread is being ended, and was not told all of it. */
static int tell(struct ring *ring) {
	int32_t *told = &ring->tables->commands[2];
	for (*told = 0; *told < ring->events;) {
		napi_handle_scope scope;
		if (napi_open_handle_scope(ring->env, &scope) != napi_ok) return 0;
		napi_value callback, argument, receiver, error;
		napi_valuetype type = napi_undefined;
		napi_get_reference_value(ring->env, ring->callback, &callback);
		napi_create_int32(ring->env, ring->events, &argument);
		napi_get_global(ring->env, &receiver);
		napi_status status = napi_make_callback(ring->env, ring->context, receiver, callback, 1, &argument, NULL);
		/* An owner's mistake ends the thread. Where somebody lives with it the others still hear of theirs. */
		if (status == napi_pending_exception && napi_get_and_clear_last_exception(ring->env, &error) == napi_ok && napi_typeof(ring->env, error, &type) == napi_ok &&
		    type != napi_undefined) napi_fatal_exception(ring->env, error);
		napi_close_handle_scope(ring->env, scope);
		/* A thread that is being ended has no exception to show, and nothing more to do. */
		if (status != napi_ok && type == napi_undefined) return 0;
	}
	return 1;
}

static void on_resume(uv_idle_t *handle) { (void)handle; }

/* Submits and tells JavaScript what is done, until nothing more is, or others have to have their turn. */
static void turn(struct ring *ring) {
	if (ring->inside || ring->fd < 0) return;
	ring->inside = 1;
	uv_idle_stop(&ring->resume);
	uint64_t deadline = uv_hrtime() + MAX_TURN_NS;
	submit(ring);
	for (int round = 0; round < MAX_ROUNDS; round++) {
		if (take(ring) == 0 && ring->events == 0) {
			if (ring->tail == ring->submitted && !has_more(ring)) break;
			ring_flush(ring);
			continue;
		}
		/* It stays inside: nothing more is taken, and `close_all` finds what nobody was told of. */
		if (ring->events > 0 && !tell(ring)) return;
		ring->events = 0;
		buffers_return(ring);
		submit(ring);
		if (uv_hrtime() < deadline) continue;
		uv_idle_start(&ring->resume, on_resume);
		break;
	}
	if (ring->early_count > 0) uv_idle_start(&ring->resume, on_resume);
	ring->inside = 0;
}

static void on_poll(uv_poll_t *handle, int status, int events) {
	(void)status;
	(void)events;
	turn(handle->data);
}
static void on_bulk(uv_poll_t *handle, int status, int events) {
	(void)status;
	(void)events;
	bulk_ready(handle->data);
	turn(handle->data);
}
static void on_room(uv_poll_t *handle, int status, int events) {
	(void)status;
	(void)events;
	room_ready(handle->data);
	turn(handle->data);
}
static void on_prepare(uv_prepare_t *handle) {
	struct ring *ring = handle->data;
	int is_due = uv_is_active((uv_handle_t *)&ring->resume);
	if (is_due || ring->tables->commands[0] > 0 || ring->early_count > 0 || ring->tail != ring->submitted || has_more(ring)) turn(ring);
}

static void *shared(size_t size) {
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	return memory == MAP_FAILED ? NULL : memory;
}

/* Connections, and what was accepted and nobody was told of: the process may go on without this thread. */
static void close_all(struct ring *ring) {
	const int32_t *descriptors = ring->tables->descriptors;
	for (int i = ring->tables->commands[2]; i < ring->events; i++) {
		const int32_t *event = ring->tables->events + i * EVENT_WORDS;
		if (event[0] == OP_ACCEPT && event[2] >= 0) close(event[2]);
	}
	do {
		unsigned head = *ring->cq_head;
		for (; head != __atomic_load_n(ring->cq_tail, __ATOMIC_ACQUIRE); head++) {
			const struct io_uring_cqe *cqe = &ring->cqes[head & ring->cq_mask];
			if (cqe->user_data >> 32 == OP_ACCEPT && cqe->res >= 0) close(cqe->res);
		}
		__atomic_store_n(ring->cq_head, head, __ATOMIC_RELEASE);
		/* And those for which there was no room. */
	} while (__atomic_load_n(ring->sq_flags, __ATOMIC_ACQUIRE) & IORING_SQ_CQ_OVERFLOW && enter(ring, 0, IORING_ENTER_GETEVENTS) >= 0);
	for (int slot = 0; slot < MAX_SLOTS; slot++)
		if (descriptors[slot] > 0) close(descriptors[slot] - 1);
}

static void release(struct ring *ring) {
	if (ring->fd >= 0) {
		/* Not until the kernel has let go of everything: it would write into memory that is somebody else's by then. */
		struct io_uring_sync_cancel_reg all = { .fd = -1, .flags = IORING_ASYNC_CANCEL_ANY, .timeout = { .tv_sec = 2 } };
		int cancelled = (int)syscall(__NR_io_uring_register, ring->fd, IORING_REGISTER_SYNC_CANCEL, &all, 1);
		int clean = cancelled >= 0 || errno == ENOENT;
		if (ring->tables != NULL) close_all(ring);
		close(ring->fd);
		ring->fd = -1;
		if (!clean) return;
		for (int slot = 0; slot < MAX_SLOTS; slot++)
			if (ring->tls != NULL && ring->tls[slot] != NULL) tls_free(ring, slot);
	}
	if (ring->sqes != NULL) munmap(ring->sqes, ring->sqes_size);
	if (ring->cq_memory != NULL && ring->cq_memory != ring->sq_memory) munmap(ring->cq_memory, ring->cq_size);
	if (ring->sq_memory != NULL) munmap(ring->sq_memory, ring->sq_size);
	buffers_free(ring);
	if (ring->tables != NULL) munmap(ring->tables, sizeof *ring->tables);
	if (ring->receive != NULL) munmap(ring->receive, RECEIVE_SIZE);
	if (ring->tls != NULL) munmap(ring->tls, MAX_SLOTS * sizeof *ring->tls);
	if (ring->small != NULL) munmap(ring->small, (size_t)SMALL_BLOCKS * SMALL_BYTES + (size_t)LARGE_BLOCKS * LARGE_BYTES);
	if (ring->addresses != NULL) munmap(ring->addresses, MAX_SLOTS * sizeof *ring->addresses);
	if (ring->sends != NULL) munmap(ring->sends, MAX_SLOTS * sizeof *ring->sends);
	bulk_free(ring);
	room_free(ring);
	free(ring->messages);
	free(ring->pieces);
	free(ring);
}

static void on_handle_closed(uv_handle_t *handle) {
	struct ring *ring = handle->data;
	if (--ring->closing_handles > 0) return;
	napi_async_cleanup_hook_handle cleanup = ring->cleanup;
	release(ring);
	napi_remove_async_cleanup_hook(cleanup);
}

/* The thread ends. */
static void on_cleanup(napi_async_cleanup_hook_handle handle, void *data) {
	(void)handle;
	struct ring *ring = data;
	ring->closing_handles = 5;
	ring->inside = 1;
	uv_close((uv_handle_t *)&ring->poll, on_handle_closed);
	uv_close((uv_handle_t *)&ring->bulk_poll, on_handle_closed);
	uv_close((uv_handle_t *)&ring->room_poll, on_handle_closed);
	uv_close((uv_handle_t *)&ring->prepare, on_handle_closed);
	uv_close((uv_handle_t *)&ring->resume, on_handle_closed);
}

static int make_ring(struct ring *ring) {
	struct io_uring_params params = { .flags = IORING_SETUP_CQSIZE | IORING_SETUP_CLAMP | IORING_SETUP_COOP_TASKRUN | IORING_SETUP_TASKRUN_FLAG | IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_SUBMIT_ALL,
		.cq_entries = COMPLETIONS };
	ring->fd = (int)syscall(__NR_io_uring_setup, SUBMISSIONS, &params);
	if (ring->fd < 0) return errno;
	fcntl(ring->fd, F_SETFD, FD_CLOEXEC);
	ring->sq_size = params.sq_off.array + params.sq_entries * sizeof(unsigned);
	ring->cq_size = params.cq_off.cqes + params.cq_entries * sizeof(struct io_uring_cqe);
	if (params.features & IORING_FEAT_SINGLE_MMAP) ring->sq_size = ring->cq_size = ring->sq_size > ring->cq_size ? ring->sq_size : ring->cq_size;
	void *sq = mmap(NULL, ring->sq_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, ring->fd, IORING_OFF_SQ_RING);
	if (sq == MAP_FAILED) return errno;
	ring->sq_memory = sq;
	void *cq = params.features & IORING_FEAT_SINGLE_MMAP ? sq : mmap(NULL, ring->cq_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, ring->fd, IORING_OFF_CQ_RING);
	if (cq == MAP_FAILED) return errno;
	ring->cq_memory = cq;
	ring->sqes_size = params.sq_entries * sizeof(struct io_uring_sqe);
	void *sqes = mmap(NULL, ring->sqes_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, ring->fd, IORING_OFF_SQES);
	if (sqes == MAP_FAILED) return errno;
	ring->sqes = sqes;
	ring->sq_head = (unsigned *)((char *)sq + params.sq_off.head);
	ring->sq_tail = (unsigned *)((char *)sq + params.sq_off.tail);
	ring->sq_flags = (unsigned *)((char *)sq + params.sq_off.flags);
	ring->sq_mask = *(unsigned *)((char *)sq + params.sq_off.ring_mask);
	ring->sq_entries = params.sq_entries;
	unsigned *array = (unsigned *)((char *)sq + params.sq_off.array);
	for (unsigned i = 0; i < params.sq_entries; i++) array[i] = i;
	ring->cq_head = (unsigned *)((char *)cq + params.cq_off.head);
	ring->cq_tail = (unsigned *)((char *)cq + params.cq_off.tail);
	ring->cq_mask = *(unsigned *)((char *)cq + params.cq_off.ring_mask);
	ring->cqes = (struct io_uring_cqe *)((char *)cq + params.cq_off.cqes);

	ring->tables = shared(sizeof *ring->tables);
	ring->receive = shared(RECEIVE_SIZE);
	ring->tls = shared(MAX_SLOTS * sizeof *ring->tls);
	ring->small = shared((size_t)SMALL_BLOCKS * SMALL_BYTES + (size_t)LARGE_BLOCKS * LARGE_BYTES);
	ring->addresses = shared(MAX_SLOTS * sizeof *ring->addresses);
	ring->sends = shared(MAX_SLOTS * sizeof *ring->sends);
	ring->messages = calloc(params.sq_entries, sizeof *ring->messages);
	ring->pieces = calloc((size_t)params.sq_entries * MAX_PIECES, sizeof *ring->pieces);
	if (!ring->tables || !ring->receive || !ring->small || !ring->addresses || !ring->tls || !ring->sends || !ring->messages || !ring->pieces) return ENOMEM;
	ring->large = ring->small + (size_t)SMALL_BLOCKS * SMALL_BYTES;
	/* Nothing should need threads of the kernel. If something does, it must not take all buffers. Where this is not known there is no such limit. */
	unsigned workers[2] = { MAX_WORKERS, MAX_WORKERS };
	syscall(__NR_io_uring_register, ring->fd, IORING_REGISTER_IOWQ_MAX_WORKERS, workers, 2);
	return buffers_make(ring);
}

struct ring *js_arguments(napi_env env, napi_callback_info info, size_t count, napi_value *arguments) {
	void *data = NULL;
	napi_get_cb_info(env, info, &count, arguments, NULL, &data);
	return data;
}
int32_t js_number(napi_env env, napi_value value) {
	int32_t result = 0;
	napi_get_value_int32(env, value, &result);
	return result;
}
napi_value js_result(napi_env env, int result) {
	napi_value value;
	napi_create_int32(env, result, &value);
	return value;
}

/* Address and port as the kernel wants them. Returns its length, 0: no numeric address. */
static socklen_t read_address(napi_env env, napi_value host, int port, struct sockaddr_storage *address) {
	char text[64];
	size_t length = 0;
	memset(address, 0, sizeof *address);
	if (napi_get_value_string_latin1(env, host, text, sizeof text, &length) != napi_ok) return 0;
	struct sockaddr_in *four = (void *)address;
	struct sockaddr_in6 *six = (void *)address;
	if (inet_pton(AF_INET, text, &four->sin_addr) == 1) {
		four->sin_family = AF_INET;
		four->sin_port = htons((uint16_t)port);
		return sizeof *four;
	}
	if (inet_pton(AF_INET6, text, &six->sin6_addr) == 1) {
		six->sin6_family = AF_INET6;
		six->sin6_port = htons((uint16_t)port);
		return sizeof *six;
	}
	return 0;
}

/* submit(): now, not at the end of the turn. For a full table of commands. */
static napi_value js_submit(napi_env env, napi_callback_info info) {
	struct ring *ring = js_arguments(env, info, 0, NULL);
	if (ring->fd >= 0) submit(ring);
	return NULL;
}

/* A socket for `arguments`, which begin with host and port; their address. Or the negative number of an error. */
static int new_socket(napi_env env, const napi_value *arguments, int type, struct sockaddr_storage *address, socklen_t *length) {
	*length = read_address(env, arguments[0], js_number(env, arguments[1]), address);
	if (*length == 0) return -EINVAL;
	int fd = socket(address->ss_family, type | SOCK_CLOEXEC, 0);
	return fd < 0 ? -errno : fd;
}
/* The socket; if something has `failed` with it, it is closed, and this is why. */
static napi_value socket_or_error(napi_env env, int fd, int failed) {
	if (!failed) return js_result(env, fd);
	int error = errno;
	close(fd);
	return js_result(env, -error);
}

/*
 * Urgent bytes are read like any others. A read that they wake and that gets nothing is tried again; after 128 times the kernel gives it to a thread of its
 * own, with a receive buffer that others need.
 */
static int in_line(int fd) {
	int on = 1;
	return setsockopt(fd, SOL_SOCKET, SO_OOBINLINE, &on, sizeof on);
}

/* listen(host, port, backlog): descriptor, or the negative number of an error. */
static napi_value js_listen(napi_env env, napi_callback_info info) {
	napi_value arguments[3];
	js_arguments(env, info, 3, arguments);
	struct sockaddr_storage address;
	socklen_t length;
	int on = 1, off = 0, fd = new_socket(env, arguments, SOCK_STREAM, &address, &length);
	if (fd < 0) return js_result(env, fd);
	/* Accepted connections inherit TCP_NODELAY and SO_OOBINLINE. An IPv6 listener takes IPv4 clients too, as those of Node do. */
	return socket_or_error(env, fd,
		setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof on) < 0 ||
		setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) < 0 || in_line(fd) < 0 ||
		(address.ss_family == AF_INET6 && setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off) < 0) ||
		bind(fd, (struct sockaddr *)&address, length) < 0 || listen(fd, js_number(env, arguments[2])) < 0);
}

/* datagrams(host, port, listens): descriptor of a socket that listens there or is connected to there, or the negative number of an error. */
static napi_value js_datagrams(napi_env env, napi_callback_info info) {
	napi_value arguments[3];
	js_arguments(env, info, 3, arguments);
	struct sockaddr_storage address;
	socklen_t length;
	int on = 1, waiting = DATAGRAMS_WAITING, fd = new_socket(env, arguments, SOCK_DGRAM, &address, &length);
	if (fd < 0) return js_result(env, fd);
	return socket_or_error(env, fd, js_number(env, arguments[2])
		? setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof on) < 0 || setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &waiting, sizeof waiting) < 0 ||
			bind(fd, (struct sockaddr *)&address, length) < 0
		: connect(fd, (struct sockaddr *)&address, length) < 0);
}

/* open(host, port, slot): descriptor of a socket that OP_CONNECT connects there, or the negative number of an error. */
static napi_value js_open(napi_env env, napi_callback_info info) {
	napi_value arguments[3];
	struct ring *ring = js_arguments(env, info, 3, arguments);
	int32_t slot = js_number(env, arguments[2]);
	if (slot < 0 || slot >= MAX_SLOTS) return js_result(env, -EINVAL);
	socklen_t length;
	int on = 1, fd = new_socket(env, arguments, SOCK_STREAM, &ring->addresses[slot], &length);
	if (fd < 0) return js_result(env, fd);
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
	in_line(fd);
	return js_result(env, fd);
}

/* keepalive(fd, idle, interval, count): in seconds; idle 0 turns it off. Accepted connections inherit it from a listening socket. */
static napi_value js_keepalive(napi_env env, napi_callback_info info) {
	napi_value arguments[4];
	js_arguments(env, info, 4, arguments);
	int fd = js_number(env, arguments[0]), idle = js_number(env, arguments[1]), interval = js_number(env, arguments[2]), count = js_number(env, arguments[3]);
	int on = idle > 0;
	/* In this order, TCP_KEEPIDLE takes off the time for which the connection has been idle already. */
	int failed = setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on) < 0 || (on && (
		setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval, sizeof interval) < 0 || setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &count, sizeof count) < 0 ||
		setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle, sizeof idle) < 0));
	return js_result(env, failed ? -errno : 0);
}

/* reset(fd): closing it will send a reset. */
static napi_value js_reset(napi_env env, napi_callback_info info) {
	napi_value arguments[1];
	js_arguments(env, info, 1, arguments);
	struct linger linger = { .l_onoff = 1, .l_linger = 0 };
	int done = setsockopt(js_number(env, arguments[0]), SOL_SOCKET, SO_LINGER, &linger, sizeof linger);
	return js_result(env, done < 0 ? -errno : 0);
}

/* shutdown(fd): half-closes. Not by the ring, which leaves it to another thread: by then the descriptor may be another connection's. */
static napi_value js_shutdown(napi_env env, napi_callback_info info) {
	napi_value arguments[1];
	js_arguments(env, info, 1, arguments);
	return js_result(env, shutdown(js_number(env, arguments[0]), SHUT_WR) < 0 ? -errno : 0);
}

/* close(fd): of a connection that nobody wants. */
static napi_value js_close(napi_env env, napi_callback_info info) {
	napi_value arguments[1];
	js_arguments(env, info, 1, arguments);
	return js_result(env, close(js_number(env, arguments[0])) < 0 ? -errno : 0);
}

/* write | read(fd, bytes, start, end): without the ring. How many of them the kernel has taken or given at once, or -errno. */
static napi_value transfer(napi_env env, napi_callback_info info, int sends) {
	napi_value arguments[4];
	js_arguments(env, info, 4, arguments);
	void *data;
	size_t length;
	int descriptor = js_number(env, arguments[0]), start = js_number(env, arguments[2]), end = js_number(env, arguments[3]);
	if (napi_get_buffer_info(env, arguments[1], &data, &length) != napi_ok || start < 0 || end < start || (size_t)end > length) return js_result(env, -EINVAL);
	data = (char *)data + start;
	length = (size_t)(end - start);
	ssize_t done = sends ? send(descriptor, data, length, MSG_NOSIGNAL | MSG_DONTWAIT) : recv(descriptor, data, length, MSG_DONTWAIT);
	return js_result(env, done < 0 ? -errno : (int)done);
}
static napi_value js_write(napi_env env, napi_callback_info info) { return transfer(env, info, 1); }
static napi_value js_read(napi_env env, napi_callback_info info) { return transfer(env, info, 0); }

/* acknowledged(fd): bytes that the peer has taken, ever. */
static napi_value js_acknowledged(napi_env env, napi_callback_info info) {
	napi_value arguments[1], value;
	js_arguments(env, info, 1, arguments);
	/* Up to `tcpi_bytes_acked` of linux/tcp.h, which cannot be included beside netinet/tcp.h. */
	uint64_t facts[16] = { 0 };
	socklen_t length = sizeof facts;
	getsockopt(js_number(env, arguments[0]), IPPROTO_TCP, TCP_INFO, facts, &length);
	napi_create_double(env, (double)facts[15], &value);
	return value;
}

/* Returns the end of the digits. This runs for every new connection, and inet_ntop and snprintf cost several times as much. */
static char *put_decimal(char *at, unsigned number) {
	if (number >= 10) at = put_decimal(at, number / 10);
	*at = (char)('0' + number % 10);
	return at + 1;
}
static char *put_ipv4(char *at, const uint8_t *bytes) {
	for (int i = 0; i < 4; i++) {
		if (i > 0) *at++ = '.';
		at = put_decimal(at, bytes[i]);
	}
	return at;
}

/* "address port"; an IPv4 address inside IPv6 is the IPv4 address. */
static napi_value text_of(napi_env env, const struct sockaddr_storage *address) {
	const struct sockaddr_in *four = (const void *)address;
	const struct sockaddr_in6 *six = (const void *)address;
	char text[64] = "", *end = text;
	napi_value value;
	if (address->ss_family == AF_INET) end = put_ipv4(text, (const uint8_t *)&four->sin_addr);
	else if (address->ss_family == AF_INET6) {
		if (IN6_IS_ADDR_V4MAPPED(&six->sin6_addr)) end = put_ipv4(text, &six->sin6_addr.s6_addr[12]);
		else if (inet_ntop(AF_INET6, &six->sin6_addr, text, sizeof text - 8) != NULL) end += strlen(text);
	}
	if (end != text) {
		*end++ = ' ';
		end = put_decimal(end, ntohs(address->ss_family == AF_INET ? four->sin_port : six->sin6_port));
	}
	napi_create_string_latin1(env, text, (size_t)(end - text), &value);
	return value;
}

/* end(fd, local): one end as text; empty: the connection is gone. */
static napi_value js_end(napi_env env, napi_callback_info info) {
	napi_value arguments[2];
	js_arguments(env, info, 2, arguments);
	struct sockaddr_storage address;
	socklen_t length = sizeof address;
	int fd = js_number(env, arguments[0]);
	int found = js_number(env, arguments[1]) ? getsockname(fd, (struct sockaddr *)&address, &length) : getpeername(fd, (struct sockaddr *)&address, &length);
	if (found < 0) address.ss_family = AF_UNSPEC;
	return text_of(env, &address);
}

/* sender(start): who the datagram is from whose address begins there in `receive`, as text. */
static napi_value js_sender(napi_env env, napi_callback_info info) {
	napi_value arguments[1];
	struct ring *ring = js_arguments(env, info, 1, arguments);
	struct sockaddr_storage address = { 0 };
	size_t start = (size_t)js_number(env, arguments[0]);
	INVARIANT(start >= DATAGRAMS_FROM && start <= RECEIVE_SIZE - ADDRESS_BYTES);
	memcpy(&address, ring->receive + start, ADDRESS_BYTES);
	return text_of(env, &address);
}

/* keep(on): whether the ring keeps the event loop alive. */
static napi_value js_keep(napi_env env, napi_callback_info info) {
	napi_value arguments[1];
	struct ring *ring = js_arguments(env, info, 1, arguments);
	if (js_number(env, arguments[0])) uv_ref((uv_handle_t *)&ring->poll);
	else uv_unref((uv_handle_t *)&ring->poll);
	return NULL;
}

static void set_memory(napi_env env, napi_value object, const char *name, void *memory, size_t size) {
	napi_value value;
	if (napi_create_external_arraybuffer(env, memory, size, NULL, NULL, &value) == napi_ok) napi_set_named_property(env, object, name, value);
}
void set_function(napi_env env, napi_value object, const char *name, napi_callback function, void *data) {
	napi_value value;
	if (napi_create_function(env, name, NAPI_AUTO_LENGTH, function, data, &value) == napi_ok) napi_set_named_property(env, object, name, value);
}

/* ring(callback): the thread's ring, or the number of the error that the kernel gave. */
static napi_value js_ring(napi_env env, napi_callback_info info) {
	size_t count = 1;
	napi_value arguments[1], result, name;
	napi_get_cb_info(env, info, &count, arguments, NULL, NULL);
	struct ring *ring = calloc(1, sizeof *ring);
	if (ring == NULL) return js_result(env, ENOMEM);
	ring->fd = -1;
	int error = make_ring(ring);
	uv_loop_t *loop;
	if (error == 0 && napi_get_uv_event_loop(env, &loop) != napi_ok) error = ENOSYS;
	if (error == 0) error = bulk_make(ring);
	if (error == 0) error = room_make(ring);
	if (error == 0 && uv_poll_init(loop, &ring->poll, ring->fd) != 0) error = ENOSYS;
	if (error != 0) {
		release(ring);
		return js_result(env, error);
	}
	/* The loop knows of the first one: the ring stays where it is. */
	if (uv_poll_init(loop, &ring->bulk_poll, bulk_descriptor(ring)) != 0 || uv_poll_init(loop, &ring->room_poll, room_descriptor(ring)) != 0) return js_result(env, ENOSYS);
	ring->env = env;
	ring->poll.data = ring->bulk_poll.data = ring->room_poll.data = ring->prepare.data = ring->resume.data = ring;
	uv_prepare_init(loop, &ring->prepare);
	uv_idle_init(loop, &ring->resume);
	uv_poll_start(&ring->poll, UV_READABLE, on_poll);
	uv_poll_start(&ring->bulk_poll, UV_READABLE, on_bulk);
	uv_poll_start(&ring->room_poll, UV_READABLE, on_room);
	uv_prepare_start(&ring->prepare, on_prepare);
	uv_unref((uv_handle_t *)&ring->poll);
	uv_unref((uv_handle_t *)&ring->bulk_poll);
	uv_unref((uv_handle_t *)&ring->room_poll);
	uv_unref((uv_handle_t *)&ring->prepare);
	uv_unref((uv_handle_t *)&ring->resume);
	napi_create_reference(env, arguments[0], 1, &ring->callback);
	napi_create_string_latin1(env, "haechi.ring", NAPI_AUTO_LENGTH, &name);
	napi_async_init(env, NULL, name, &ring->context);
	napi_add_async_cleanup_hook(env, on_cleanup, ring, &ring->cleanup);
	napi_create_object(env, &result);
	struct tables *tables = ring->tables;
	set_memory(env, result, "commands", tables->commands, sizeof tables->commands);
	set_memory(env, result, "events", tables->events, sizeof tables->events);
	set_memory(env, result, "sending", tables->sending, sizeof tables->sending);
	set_memory(env, result, "begun", tables->begun, sizeof tables->begun);
	set_memory(env, result, "filled", tables->filled, sizeof tables->filled);
	set_memory(env, result, "next", tables->next, sizeof tables->next);
	set_memory(env, result, "skipped", tables->skipped, sizeof tables->skipped);
	set_memory(env, result, "descriptors", tables->descriptors, sizeof tables->descriptors);
	set_memory(env, result, "relays", tables->relays, sizeof tables->relays);
	set_memory(env, result, "relayed", tables->relayed, sizeof tables->relayed);
	set_memory(env, result, "receive", ring->receive, RECEIVE_SIZE);
	set_memory(env, result, "blocks", ring->small, (size_t)SMALL_BLOCKS * SMALL_BYTES + (size_t)LARGE_BLOCKS * LARGE_BYTES);
	set_function(env, result, "submit", js_submit, ring);
	set_function(env, result, "listen", js_listen, ring);
	set_function(env, result, "datagrams", js_datagrams, ring);
	set_function(env, result, "open", js_open, ring);
	set_function(env, result, "keepalive", js_keepalive, ring);
	set_function(env, result, "reset", js_reset, ring);
	set_function(env, result, "shutdown", js_shutdown, ring);
	set_function(env, result, "close", js_close, ring);
	set_function(env, result, "write", js_write, ring);
	set_function(env, result, "read", js_read, ring);
	set_function(env, result, "acknowledged", js_acknowledged, ring);
	set_function(env, result, "end", js_end, ring);
	set_function(env, result, "sender", js_sender, ring);
	set_function(env, result, "keep", js_keep, ring);
	tls_exports(env, result, ring);
	return result;
}

NAPI_MODULE_INIT() {
	napi_value sources;
	napi_create_string_latin1(env, SOURCES, NAPI_AUTO_LENGTH, &sources);
	napi_set_named_property(env, exports, "sources", sources);
	set_function(env, exports, "ring", js_ring, NULL);
	return exports;
}
