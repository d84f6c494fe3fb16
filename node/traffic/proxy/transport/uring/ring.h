/* What `ring.c` and `tls.c` share. */
#pragma once
#include <linux/io_uring.h>
#include <netinet/in.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <node_api.h>
#include <uv.h>

/*
 * Ends the process, also in production, before a bug can corrupt memory or give one connection's bytes to another.
 * The condition must hold whatever a peer sends, and when memory or descriptors run out.
 */
#define INVARIANT(condition) (__builtin_expect(!!(condition), 1) ? (void)0 : invariant_failed(__func__, #condition))
__attribute__((cold, noreturn)) static inline void invariant_failed(const char *function, const char *condition) {
	fprintf(stderr, "haechi: invariant failed in %s: %s\n", function, condition);
	abort();
}

/* `build.cjs` defines the opcodes and sizes that ring.ts shares, from `constants.json`. */
_Static_assert(SMALL_BLOCKS > MAX_SLOTS, "each slot has a small block of its own, and all share the rest");
/* Never told to JavaScript: what goes on by itself, how that is read, sends and closes that have not been done, and ciphertext. */
enum { OP_RELAY = 128, OP_BULK, OP_BULK_ENDED, OP_UNSENT, OP_UNCLOSED, OP_CIPHER, OP_WAKE };
enum {
	SUBMISSIONS = 2048,
	COMPLETIONS = 16384,
	MAX_EVENTS = 512,
	/* One completion can become so many events: secured, a session, data, the end, and that reading has to be begun again; also for input that waited. */
	EVENTS_OF_ONE = 12,
	/* Threads of the kernel, for what cannot wait otherwise. */
	MAX_WORKERS = 64,
	RECEIVE_BUFFERS = 1024,
	RECEIVE_BYTES = 65536,
	/* The largest plaintext of a TLS record. */
	RECORD_BYTES = 16384,
	/* The largest datagram, and before it who it is from. */
	DATAGRAM_BUFFERS = 256,
	DATAGRAM_BYTES = 65600,
	ADDRESS_BYTES = sizeof(struct sockaddr_in6),
	/* A burst waits in the kernel (which may allow less). Bytes. */
	DATAGRAMS_WAITING = 1024 * 1024,
	MAX_PIECES = 16,
	/* Handshakes begun in one turn. */
	MAX_EARLY = 64,
	/* Plaintext of one read: what was missing of a record, and all that came. */
	PLAIN_BYTES = RECORD_BYTES + RECEIVE_BYTES + 1024,
	/* A connection that has relayed a full buffer is a bulk one: it is read by other means (`bulk.c`), until it had little so many times. */
	BULK_QUIET = 64,
	BULK_LITTLE_BYTES = 16384,
	/* Of one: read at once, and so many times in a row. */
	BULK_BYTES = 65536,
	BULK_READS = 4,
	/* Bulk connections in one turn; and such as have room again for what waits. */
	MAX_BULK = 32,
	MAX_ROOM = 64,
	/* Batches handled before other handles of the event loop have their turn. */
	MAX_ROUNDS = 8,
	/* No further batch begins after this time. */
	MAX_TURN_NS = 2000000,
	/* Once handshakes have taken this much of a batch, the others wait for the next one. */
	MAX_HANDSHAKES_NS = 1000000,
};

/* What all connections receive into; then plaintext; then datagrams. */
#define PLAIN_FROM ((size_t)RECEIVE_BUFFERS * RECEIVE_BYTES)
#define DATAGRAMS_FROM (PLAIN_FROM + (size_t)(MAX_EVENTS + 64) * PLAIN_BYTES)
#define RECEIVE_SIZE (DATAGRAMS_FROM + (size_t)DATAGRAM_BUFFERS * DATAGRAM_BYTES)

struct tables {
	/* [0]: how many commands wait; [1]: number of the turn; [2]: how many events JavaScript has been told; then, from [4] on, COMMAND_WORDS each. */
	int32_t commands[4 + MAX_COMMANDS * COMMAND_WORDS];
	int32_t events[MAX_EVENTS * EVENT_WORDS];
	/* Of each connection: blocks that the send under way has. 0: none is under way. */
	int32_t sending[MAX_SLOTS];
	/* The turn in which that send began. */
	int32_t begun[MAX_SLOTS];
	/* Of each block: bytes in it, and the block after it, -1: none. */
	int32_t filled[SMALL_BLOCKS + LARGE_BLOCKS];
	int32_t next[SMALL_BLOCKS + LARGE_BLOCKS];
	/* Of each connection: bytes of its first block that the kernel has taken. */
	int32_t skipped[MAX_SLOTS];
	/* Of each slot: its descriptor and 1; 0: none. They are closed when the thread ends. */
	int32_t descriptors[MAX_SLOTS];
	/* Of each slot: the slot and 1 that all it receives is sent on to, without JavaScript; 0: none. */
	int32_t relays[MAX_SLOTS];
	/* Of each slot: bytes that went that way. */
	double relayed[MAX_SLOTS];
};

/* Bytes of `receive` that are being sent on. */
struct relayed { int slot, start, length; };

/* The send of a slot: its first block, all its bytes, and how many of them the kernel has. */
struct send {
	int first, total, taken;
	/* The position of its submission in the queue. */
	unsigned position;
	/* It waits for room; the connection is to be closed with its last byte. */
	uint8_t waits, closes;
};

struct ring {
	int fd;
	unsigned *sq_head, *sq_tail, *sq_flags, *cq_head, *cq_tail;
	unsigned sq_mask, cq_mask, sq_entries;
	struct io_uring_sqe *sqes;
	struct io_uring_cqe *cqes;
	void *sq_memory, *cq_memory;
	size_t sq_size, cq_size, sqes_size;
	unsigned tail, submitted;
	struct group *groups;
	struct tables *tables;
	char *receive, *small, *large;
	struct msghdr *messages;
	struct iovec *pieces;
	struct sockaddr_storage *addresses;
	/* Of each slot that goes on inside TLS. */
	struct tls **tls;
	/* Slots whose handshake waits for its turn. */
	int early[MAX_SLOTS + MAX_EARLY], early_count;
	/* What handshakes have taken of this batch. */
	uint64_t handshakes_ns;
	/* Plaintext of this turn, behind `receive`. */
	size_t plain_used;
	int events;
	/* Sent on in this batch, and of each slot its place there and 1; 0: nothing. */
	struct relayed relayed[MAX_EVENTS];
	int relayed_count;
	uint16_t relaying[MAX_SLOTS];
	/* Completions of them come from here on. */
	unsigned relayed_from;
	struct send *sends;
	struct bulk *bulk;
	struct room *room;
	napi_env env;
	napi_ref callback;
	napi_async_context context;
	uv_poll_t poll, bulk_poll, room_poll;
	uv_prepare_t prepare;
	/* Active after a turn that ran out of time, so that the event loop does not wait before the next one. */
	uv_idle_t resume;
	int closing_handles;
	int inside;
	napi_async_cleanup_hook_handle cleanup;
};

/* The descriptor of a slot that must be open. After its close, the number may belong to another connection. */
static inline int ring_descriptor(const struct ring *ring, int slot) {
	INVARIANT((unsigned)slot < MAX_SLOTS && ring->tables->descriptors[slot] > 0);
	return ring->tables->descriptors[slot] - 1;
}

/* The slot that this one's input is relayed to; -1: none. Relayed bytes are not encrypted. */
static inline int ring_relay_target(const struct ring *ring, int slot) {
	int target = ring->tables->relays[slot] - 1;
	INVARIANT(target == -1 || ((unsigned)target < MAX_SLOTS && ring->tls[target] == NULL));
	return target;
}

/* Hands over what was prepared. */
void ring_flush(struct ring *ring);
/* The next submission; NULL: the kernel takes none. */
struct io_uring_sqe *ring_prepare(struct ring *ring);
char *ring_block(const struct ring *ring, int id);
/* Tells JavaScript with the events of this turn. */
void ring_event(struct ring *ring, int op, int slot, int result, int flags, int start);

/* An error's number, or 0. */
int buffers_make(struct ring *ring);
void buffers_free(struct ring *ring);
/* Called for every completion of a read. Returns where its bytes begin in `receive`. */
int buffers_take(struct ring *ring, int op, const struct io_uring_cqe *cqe);
/* The batch has been handled, so its buffers can be used again. */
void buffers_return(struct ring *ring);

/* An error's number, or 0. */
int bulk_make(struct ring *ring);
void bulk_free(struct ring *ring);
/* A buffer of the slot went on by itself. Returns 1: it has a lot. */
int bulk_counts(struct ring *ring, int slot, int length);
/* From now on it is read by other means. Returns 0: that cannot be. */
int bulk_begin(struct ring *ring, int slot);
/* Its reading is to be cancelled. Returns 1: it was read by other means, and is not any more. */
int bulk_cancel(struct ring *ring, int slot);
/* Its reading has ended. Returns 1: because it is to be read by other means. */
int bulk_due(struct ring *ring, int slot, int result);
void bulk_mark(struct ring *ring, int slot);
/* Bulk connections that have something. Returns how many. */
int bulk_turn(struct ring *ring);
/* What is readable when they have, and then `bulk_ready` is called. */
int bulk_descriptor(struct ring *ring);
void bulk_ready(struct ring *ring);
void ring_receive(struct ring *ring, int slot, int argument);

/* An error's number, or 0. */
int room_make(struct ring *ring);
void room_free(struct ring *ring);
/* The kernel has taken only a part: `ring_send_more` is called when it has room again. `anew`: also if it has some now. */
void room_wait(struct ring *ring, int slot, int anew);
/* Its descriptor is about to be closed. */
void room_leave(struct ring *ring, int slot);
/* Returns how many connections had room. */
int room_turn(struct ring *ring);
int room_descriptor(struct ring *ring);
void room_ready(struct ring *ring);
void ring_send_more(struct ring *ring, int slot);
void ring_send_failed(struct ring *ring, int target, int error);

void tls_send(struct ring *ring, int slot, int first, int last_words);
void tls_finish(struct ring *ring, int slot);
/* `length`: the result of a read, which may also be its end or an error. */
void tls_received(struct ring *ring, int slot, const char *data, int length);
void tls_early(struct ring *ring, int slot);
/* There is room for ciphertext that waits. */
void tls_send_more(struct ring *ring, int slot);
/* It waits no longer. Returns 0: none did. */
int tls_gives_up(struct ring *ring, int slot);
/* `op`: OP_CIPHER or OP_WAKE. */
void tls_completed(struct ring *ring, int slot, int op, int result);
/* Closed by the kernel. Returns 0: not told yet, since its last bytes are still under way. */
int tls_closed(struct ring *ring, int slot, int result);
void tls_free(struct ring *ring, int slot);
void tls_exports(napi_env env, napi_value object, struct ring *ring);

/* Of a function that JavaScript calls: its arguments, one of them as a number, and a number as its result. */
struct ring *js_arguments(napi_env env, napi_callback_info info, size_t count, napi_value *arguments);
int32_t js_number(napi_env env, napi_value value);
napi_value js_result(napi_env env, int result);
void set_function(napi_env env, napi_value object, const char *name, napi_callback function, void *data);
