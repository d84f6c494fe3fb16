/* An endpoint's UDP socket: batches in (recvmmsg, GRO) and out (sendmmsg, GSO), with the local address of every packet. */
#include "quic.h"
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/udp.h>
#include <string.h>
#include <unistd.h>

enum {
	RECEIVE_BATCH = 32,
	RECEIVE_BYTES = 65536,
	/* Batches read before the rest of the event loop has its turn. */
	RECEIVE_ROUNDS = 4,
	SEND_BATCH = 64,
	SEND_BYTES = 256 * KIB,
	/* The kernel's limits for one GSO message. */
	MAX_SEGMENTS = 64,
	MAX_MESSAGE_BYTES = 65000,
	/* The kernel may allow less. */
	SOCKET_BUFFER_BYTES = 4 * MIB,
};

struct control {
	_Alignas(struct cmsghdr) uint8_t bytes[CMSG_SPACE(sizeof(struct in6_pktinfo)) + CMSG_SPACE(sizeof(int))];
};

/* Packets for one path. All but the last have `segment` bytes. */
struct message {
	ngtcp2_sockaddr_union local, remote;
	uint32_t start, length, segment, packets;
};

struct socket_buffers {
	/* The endpoint that the queued messages belong to. */
	struct endpoint *sender;
	uint32_t message_count, send_length;
	struct message messages[SEND_BATCH];
	struct mmsghdr headers[RECEIVE_BATCH];
	struct iovec pieces[RECEIVE_BATCH];
	ngtcp2_sockaddr_union sources[RECEIVE_BATCH];
	struct control controls[RECEIVE_BATCH];
	uint8_t send[SEND_BYTES];
	uint8_t receive[RECEIVE_BATCH][RECEIVE_BYTES];
};

static void reset_header(struct socket_buffers *buffers, int i) {
	buffers->pieces[i] = (struct iovec){ buffers->receive[i], RECEIVE_BYTES };
	buffers->headers[i].msg_hdr = (struct msghdr){ .msg_name = &buffers->sources[i], .msg_namelen = sizeof buffers->sources[i], .msg_iov = &buffers->pieces[i],
		.msg_iovlen = 1, .msg_control = &buffers->controls[i], .msg_controllen = sizeof buffers->controls[i] };
}

struct socket_buffers *socket_buffers_new(void) {
	struct socket_buffers *buffers = calloc(1, sizeof *buffers);
	for (int i = 0; buffers != NULL && i < RECEIVE_BATCH; i++) reset_header(buffers, i);
	return buffers;
}

static void add_control(struct msghdr *header, int level, int type, const void *value, size_t length) {
	struct cmsghdr *control = (struct cmsghdr *)((uint8_t *)header->msg_control + header->msg_controllen);
	memset(control, 0, CMSG_SPACE(length));
	*control = (struct cmsghdr){ .cmsg_len = CMSG_LEN(length), .cmsg_level = level, .cmsg_type = type };
	memcpy(CMSG_DATA(control), value, length);
	header->msg_controllen += CMSG_SPACE(length);
}

static void describe(const struct endpoint *endpoint, struct message *message, struct msghdr *header, struct iovec *piece, struct control *control) {
	*header = (struct msghdr){ .msg_name = &message->remote, .msg_namelen = address_length(&message->remote.sa), .msg_iov = piece, .msg_iovlen = 1, .msg_control = control };
	if (endpoint->wildcard && message->local.sa.sa_family == AF_INET) {
		struct in_pktinfo source = { .ipi_spec_dst = message->local.in.sin_addr };
		add_control(header, IPPROTO_IP, IP_PKTINFO, &source, sizeof source);
	} else if (endpoint->wildcard) {
		struct in6_pktinfo source = { .ipi6_addr = message->local.in6.sin6_addr };
		add_control(header, IPPROTO_IPV6, IPV6_PKTINFO, &source, sizeof source);
	}
	uint16_t segment = (uint16_t)message->segment;
	if (piece->iov_len > segment) add_control(header, SOL_UDP, UDP_SEGMENT, &segment, sizeof segment);
}

static void send_singly(struct endpoint *endpoint, struct message *message) {
	for (uint32_t at = 0; at < message->length; at += message->segment) {
		uint32_t left = message->length - at;
		struct iovec piece = { endpoint->worker->buffers->send + message->start + at, left < message->segment ? left : message->segment };
		struct msghdr header;
		struct control control;
		describe(endpoint, message, &header, &piece, &control);
		endpoint->counters[sendmsg(endpoint->fd, &header, 0) < 0 ? PACKETS_LOST : PACKETS_SENT]++;
	}
}

/* A packet that the kernel does not take counts as lost: QUIC sends its content again, and more slowly. */
void packets_flush(struct worker *worker) {
	struct socket_buffers *buffers = worker->buffers;
	struct endpoint *endpoint = buffers->sender;
	uint32_t count = buffers->message_count;
	struct mmsghdr headers[SEND_BATCH];
	struct iovec pieces[SEND_BATCH];
	struct control controls[SEND_BATCH];
	for (uint32_t i = 0; i < count; i++) {
		pieces[i] = (struct iovec){ buffers->send + buffers->messages[i].start, buffers->messages[i].length };
		describe(endpoint, &buffers->messages[i], &headers[i].msg_hdr, &pieces[i], &controls[i]);
	}
	for (uint32_t next = 0; next < count;) {
		int sent = sendmmsg(endpoint->fd, headers + next, count - next, 0);
		for (int i = 0; i < sent; i++) endpoint->counters[PACKETS_SENT] += buffers->messages[next++].packets;
		if (sent > 0 || errno == EINTR) continue;
		struct message *failed = &buffers->messages[next++];
		/* EIO: the device cannot segment. The others: the first packet probes for an MTU that the device does not have. */
		if (failed->packets > 1 && (errno == EIO || errno == EINVAL || errno == EMSGSIZE)) {
			if (errno == EIO) endpoint->segments = false;
			send_singly(endpoint, failed);
		} else if (errno != EMSGSIZE) endpoint->counters[PACKETS_LOST] += failed->packets;
	}
	buffers->message_count = buffers->send_length = 0;
	buffers->sender = NULL;
}

uint8_t *packet_room(struct endpoint *endpoint) {
	struct socket_buffers *buffers = endpoint->worker->buffers;
	if (buffers->sender != endpoint || buffers->message_count == SEND_BATCH || buffers->send_length + MAX_PACKET_BYTES > SEND_BYTES) packets_flush(endpoint->worker);
	buffers->sender = endpoint;
	return buffers->send + buffers->send_length;
}

static bool can_join(const struct message *message, const ngtcp2_path *path, size_t length) {
	return length <= message->segment && message->length == message->packets * message->segment && message->packets < MAX_SEGMENTS &&
		message->length + length <= MAX_MESSAGE_BYTES && memcmp(&message->remote, path->remote.addr, path->remote.addrlen) == 0 &&
		memcmp(&message->local, path->local.addr, path->local.addrlen) == 0;
}

void packet_queue(struct endpoint *endpoint, const ngtcp2_path *path, size_t length) {
	struct socket_buffers *buffers = endpoint->worker->buffers;
	struct message *message = buffers->messages + buffers->message_count;
	if (buffers->message_count > 0 && endpoint->segments && can_join(message - 1, path, length)) message--;
	else {
		*message = (struct message){ .start = buffers->send_length, .segment = (uint32_t)length };
		memcpy(&message->local, path->local.addr, path->local.addrlen);
		memcpy(&message->remote, path->remote.addr, path->remote.addrlen);
		buffers->message_count++;
	}
	message->length += (uint32_t)length;
	message->packets++;
	buffers->send_length += (uint32_t)length;
}

/* Takes a received message apart into its datagrams. */
static void receive_message(struct endpoint *endpoint, struct msghdr *header, size_t length) {
	ngtcp2_sockaddr_union local = endpoint->address;
	size_t segment = length;
	for (struct cmsghdr *control = CMSG_FIRSTHDR(header); control != NULL; control = CMSG_NXTHDR(header, control)) {
		if (control->cmsg_level == SOL_UDP && control->cmsg_type == UDP_GRO) {
			int size;
			memcpy(&size, CMSG_DATA(control), sizeof size);
			if (size > 0) segment = (size_t)size;
		} else if (control->cmsg_level == IPPROTO_IP && control->cmsg_type == IP_PKTINFO)
			memcpy(&local.in.sin_addr, CMSG_DATA(control) + offsetof(struct in_pktinfo, ipi_addr), sizeof local.in.sin_addr);
		else if (control->cmsg_level == IPPROTO_IPV6 && control->cmsg_type == IPV6_PKTINFO)
			memcpy(&local.in6.sin6_addr, CMSG_DATA(control) + offsetof(struct in6_pktinfo, ipi6_addr), sizeof local.in6.sin6_addr);
	}
	struct steer_packet packet = { .local = &local.sa, .remote = header->msg_name };
	for (size_t at = 0; at < length && !endpoint->closed; at += segment) {
		packet.data = (const uint8_t *)header->msg_iov->iov_base + at;
		packet.length = length - at < segment ? length - at : segment;
		endpoint->counters[PACKETS_RECEIVED]++;
		packet_received(endpoint, &packet);
		if (events_are_many(endpoint->worker)) events_dispatch(endpoint->worker);
	}
}

static void on_readable(uv_poll_t *handle, int status, int events) {
	(void)events;
	struct endpoint *endpoint = handle->data;
	struct worker *worker = endpoint->worker;
	struct socket_buffers *buffers = worker->buffers;
	/* libuv stops polling after a socket error. Reading clears the error. */
	if (status < 0) uv_poll_start(handle, UV_READABLE, on_readable);
	for (int round = 0, count = RECEIVE_BATCH; round < RECEIVE_ROUNDS && count == RECEIVE_BATCH && !endpoint->closed; round++) {
		count = recvmmsg(endpoint->fd, buffers->headers, RECEIVE_BATCH, 0, NULL);
		worker->now = uv_hrtime();
		for (int i = 0; i < count; i++) {
			receive_message(endpoint, &buffers->headers[i].msg_hdr, buffers->headers[i].msg_len);
			reset_header(buffers, i);
		}
	}
	events_dispatch(worker);
}

static bool is_bound_to(const struct endpoint *endpoint, const struct sockaddr *local) {
	uint8_t own[ADDRESS_BYTES], given[ADDRESS_BYTES];
	encode_address(own, &endpoint->address.sa);
	encode_address(given, local);
	size_t from = endpoint->wildcard ? ADDRESS_BYTES - sizeof(in_port_t) : 0;
	return memcmp(own + from, given + from, ADDRESS_BYTES - from) == 0;
}

/* A packet that another worker or node has received. Its events are dispatched with the next flush. */
static void on_forwarded(void *user, const struct steer_packet *packet) {
	struct endpoint *endpoint = user;
	if (endpoint->closed) return;
	/* Otherwise an id of this listener would let a client reach it through any other listener, past a firewall. */
	if (!is_bound_to(endpoint, packet->local)) {
		endpoint->counters[PACKETS_DROPPED]++;
		return;
	}
	endpoint->worker->now = uv_hrtime();
	packet_received(endpoint, packet);
	if (events_are_many(endpoint->worker)) events_dispatch(endpoint->worker);
}

static int set_option(int fd, int level, int name, int value) { return setsockopt(fd, level, name, &value, sizeof value); }

/* Returns false with errno set. */
static bool bind_socket(struct endpoint *endpoint) {
	int fd = endpoint->fd;
	bool v6 = endpoint->address.sa.sa_family == AF_INET6;
	socklen_t length = address_length(&endpoint->address.sa);
	if (set_option(fd, SOL_SOCKET, SO_REUSEPORT, 1) < 0 || (v6 && set_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 0) < 0)) return false;
	if (endpoint->wildcard && (v6 ? set_option(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1) : set_option(fd, IPPROTO_IP, IP_PKTINFO, 1)) < 0) return false;
	/* QUIC packets must not be fragmented (RFC 9000 §14). ngtcp2 finds the path's MTU by probing, so ICMP cannot lower it. */
	set_option(fd, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_PROBE);
	if (v6) set_option(fd, IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_PROBE);
	if (set_option(fd, SOL_SOCKET, SO_RCVBUFFORCE, SOCKET_BUFFER_BYTES) < 0) set_option(fd, SOL_SOCKET, SO_RCVBUF, SOCKET_BUFFER_BYTES);
	if (set_option(fd, SOL_SOCKET, SO_SNDBUFFORCE, SOCKET_BUFFER_BYTES) < 0) set_option(fd, SOL_SOCKET, SO_SNDBUF, SOCKET_BUFFER_BYTES);
	set_option(fd, SOL_UDP, UDP_GRO, 1);
	endpoint->segments = set_option(fd, SOL_UDP, UDP_SEGMENT, 0) == 0;
	return bind(fd, &endpoint->address.sa, length) == 0 && getsockname(fd, &endpoint->address.sa, &length) == 0;
}

static int start(struct endpoint *endpoint, const char *host, int port) {
	ngtcp2_sockaddr_union *address = &endpoint->address;
	if (uv_ip4_addr(host, port, &address->in) == 0) endpoint->wildcard = address->in.sin_addr.s_addr == INADDR_ANY;
	else if (uv_ip6_addr(host, port, &address->in6) == 0) endpoint->wildcard = IN6_IS_ADDR_UNSPECIFIED(&address->in6.sin6_addr);
	else return -EINVAL;
	endpoint->fd = socket(address->sa.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (endpoint->fd < 0 || !bind_socket(endpoint)) return -errno;
	endpoint->steer = steer_open(endpoint->worker->loop, on_forwarded, endpoint);
	return endpoint->steer == NULL ? -ENOMEM : uv_poll_init(endpoint->worker->loop, &endpoint->poll, endpoint->fd);
}

int endpoint_open(struct worker *worker, int32_t id, const char *host, int port, const struct settings *settings, struct endpoint **result) {
	struct endpoint *endpoint = malloc(sizeof *endpoint);
	if (endpoint == NULL) return -ENOMEM;
	*endpoint = (struct endpoint){ .worker = worker, .next = worker->endpoints, .id = id, .fd = -1, .accepting = true, .settings = *settings };
	int error = start(endpoint, host, port);
	if (error != 0) {
		if (endpoint->steer != NULL) steer_close(endpoint->steer);
		if (endpoint->fd >= 0) close(endpoint->fd);
		free(endpoint);
		return error;
	}
	endpoint->poll.data = *result = worker->endpoints = endpoint;
	worker->open_handles++;
	uv_poll_start(&endpoint->poll, UV_READABLE, on_readable);
	return 0;
}

static void on_closed(uv_handle_t *handle) {
	struct endpoint *endpoint = handle->data;
	struct worker *worker = endpoint->worker;
	free(endpoint);
	worker_handle_closed(worker);
}

/* The structure stays valid until the loop's next turn, for callers that are in the middle of a batch. */
void endpoint_close(struct endpoint *endpoint) {
	struct worker *worker = endpoint->worker;
	endpoint->closed = true;
	queue_sweep(worker);
	/* Removing a connection reorders the heap, so they are collected first. */
	struct connection *own = NULL;
	for (uint32_t i = 0; i < worker->connection_count; i++) {
		struct connection *connection = worker->timers[i].connection;
		if (connection->endpoint != endpoint) continue;
		connection->next_to_close = own;
		own = connection;
	}
	for (struct connection *next; own != NULL; own = next) {
		next = own->next_to_close;
		connection_destroy(own);
	}
	packets_flush(worker);
	struct endpoint **link = &worker->endpoints;
	while (*link != endpoint) link = &(*link)->next;
	*link = endpoint->next;
	steer_close(endpoint->steer);
	tls_settings_release(endpoint->settings.tls);
	uv_close((uv_handle_t *)&endpoint->poll, on_closed);
	close(endpoint->fd);
	worker_wake(worker);
}
