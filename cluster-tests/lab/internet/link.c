/*
 * A long network path: relays IP packets between two tun devices, with a delay, a line rate, a drop-tail queue and random
 * loss in each direction. It needs no netem. See link.ts.
 *
 *     link NAMESPACE_FILE NAMESPACE_FILE DEVICE DELAY_MS MEGABITS QUEUE_MS LOSS SEED OFFLOAD
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <linux/virtio_net.h>
#include <math.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

/* Packets that are due within this time share one wake-up. */
#define TICK_MS 0.5
/* IPv4, and TCP with timestamps. */
#define SEGMENT_HEADER_BYTES 52

struct packet {
  struct packet *next;
  double due_ms;
  size_t size;
  char bytes[];
};

struct direction {
  int from, to;
  struct packet *first, *last;
  /* When the line has sent all queued packets. */
  double idle_ms;
  unsigned short random[3];
};

static double delay_ms, megabits, queue_ms, loss;

static double now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

static int open_tun(const char *namespace_file, const char *device, int offload) {
  int namespace = open(namespace_file, O_RDONLY);
  if (namespace < 0 || setns(namespace, CLONE_NEWNET) < 0) err(1, "%s", namespace_file);
  close(namespace);
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
  snprintf(request.ifr_name, IFNAMSIZ, "%s", device);
  int tun = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (tun < 0 || ioctl(tun, TUNSETIFF, &request) < 0) err(1, "tun device %s", device);
  if (offload && ioctl(tun, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) < 0) err(1, "offload on %s", device);
  return tun;
}

static void receive(struct direction *direction) {
  static struct {
    struct virtio_net_hdr header;
    char ip[65536];
  } frame;
  for (int count = 0; count < 256; count++) {
    ssize_t size = read(direction->from, &frame, sizeof frame);
    if (size <= 0) return;
    double now = now_ms();
    if (erand48(direction->random) < loss || direction->idle_ms - now > queue_ms) continue;
    size_t wire_bytes = size - sizeof frame.header;
    if (frame.header.gso_size > 0)
      wire_bytes += (wire_bytes - SEGMENT_HEADER_BYTES - 1) / frame.header.gso_size * SEGMENT_HEADER_BYTES;
    direction->idle_ms = fmax(direction->idle_ms, now) + wire_bytes * 8 / (megabits * 1e3);

    struct packet *packet = malloc(sizeof *packet + size);
    if (packet == NULL) err(1, "malloc");
    *packet = (struct packet){.due_ms = direction->idle_ms + delay_ms, .size = size};
    memcpy(packet->bytes, &frame, size);
    if (direction->first == NULL) direction->first = packet;
    else direction->last->next = packet;
    direction->last = packet;
  }
}

/* Writes the packets that are due, and returns the time at which the next one is. */
static double deliver(struct direction *direction) {
  double now = now_ms();
  for (struct packet *packet; (packet = direction->first) != NULL; free(packet)) {
    if (packet->due_ms > now) return packet->due_ms;
    direction->first = packet->next;
    if (write(direction->to, packet->bytes, packet->size) < 0) continue; /* The device is down: a lost packet. */
  }
  return INFINITY;
}

int main(int count, char **arguments) {
  if (count != 10) errx(2, "expected 9 arguments");
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  delay_ms = atof(arguments[4]);
  megabits = atof(arguments[5]);
  queue_ms = atof(arguments[6]);
  loss = atof(arguments[7]);
  long seed = atol(arguments[8]);
  int near = open_tun(arguments[1], arguments[3], atoi(arguments[9]));
  int far = open_tun(arguments[2], arguments[3], atoi(arguments[9]));
  struct direction directions[] = {
      {.from = near, .to = far, .random = {1, seed, seed >> 16}},
      {.from = far, .to = near, .random = {2, seed, seed >> 16}},
  };
  struct pollfd devices[] = {{.fd = near, .events = POLLIN}, {.fd = far, .events = POLLIN}};
  puts("ready");
  fflush(stdout);

  for (;;) {
    double next_ms = fmin(deliver(&directions[0]), deliver(&directions[1]));
    struct timespec wait = {.tv_nsec = fmin(fmax(next_ms - now_ms(), TICK_MS), 999) * 1e6};
    if (ppoll(devices, 2, &wait, NULL) <= 0) continue;
    for (int i = 0; i < 2; i++) {
      if (devices[i].revents & POLLERR) usleep(10000); /* The device is down. */
      if (devices[i].revents & POLLIN) receive(&directions[i]);
    }
  }
}
