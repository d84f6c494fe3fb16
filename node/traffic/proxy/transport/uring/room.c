/*
 * Sends that the kernel did not take whole go on when there is room again. The ring itself cannot wait for that: it hears of a peer's end and of urgent
 * bytes as well, tries again each time, and after 128 times in a moment it gives the send to a thread of its own, which hangs in it.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>
#include "ring.h"

struct room {
	int epoll, ready;
	/* Of each slot: it is watched. That lasts as long as its connection. */
	uint8_t watched[MAX_SLOTS];
};

int room_make(struct ring *ring) {
	struct room *room = ring->room = calloc(1, sizeof *room);
	if (room == NULL) return ENOMEM;
	room->epoll = epoll_create1(EPOLL_CLOEXEC);
	return room->epoll < 0 ? errno : 0;
}

void room_free(struct ring *ring) {
	if (ring->room == NULL) return;
	if (ring->room->epoll >= 0) close(ring->room->epoll);
	free(ring->room);
}

void room_wait(struct ring *ring, int slot, int anew) {
	struct room *room = ring->room;
	if (room->watched[slot] && !anew) return;
	struct epoll_event event = { .events = (uint32_t)(EPOLLOUT | EPOLLET), .data.u32 = (uint32_t)slot };
	/* Without memory nobody is told of its room: its owner gives it up in time. */
	if (epoll_ctl(room->epoll, room->watched[slot] ? EPOLL_CTL_MOD : EPOLL_CTL_ADD, ring_descriptor(ring, slot), &event) == 0) room->watched[slot] = 1;
}

void room_leave(struct ring *ring, int slot) {
	if (!ring->room->watched[slot]) return;
	epoll_ctl(ring->room->epoll, EPOLL_CTL_DEL, ring_descriptor(ring, slot), NULL);
	ring->room->watched[slot] = 0;
}

int room_turn(struct ring *ring) {
	struct epoll_event ready[MAX_ROOM];
	int most = (MAX_EVENTS - ring->events) / EVENTS_OF_ONE;
	if (!ring->room->ready || most <= 0) return 0;
	ring->room->ready = 0;
	int count = epoll_wait(ring->room->epoll, ready, most < MAX_ROOM ? most : MAX_ROOM, 0);
	for (int i = 0; i < count; i++) {
		int slot = (int)ready[i].data.u32;
		if (ring->tls[slot] != NULL) tls_send_more(ring, slot);
		else ring_send_more(ring, slot);
	}
	return count > 0 ? count : 0;
}

int room_descriptor(struct ring *ring) { return ring->room->epoll; }
void room_ready(struct ring *ring) { ring->room->ready = 1; }
