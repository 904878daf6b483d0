/*
 * Routes IPv4 packets between network namespaces, with a delay, a rate and random loss. It stands in
 * for netem, which many kernels lack.
 *
 * Usage: shaped-links NAMESPACE...
 * Creates the TUN device link0 in each namespace file and prints "ready". The last byte of a host's
 * address is its position in the arguments, from 1. The last host is the client, and the others are
 * brokers. Each line on stdin is `brokers|client ONE_WAY_MS BITS_PER_SECOND LOSS QUEUE_MS`, where a
 * rate of 0 is unlimited. Exits when stdin closes.
 *
 * What a broker sends to all other brokers shares one lane. The client has one lane per direction.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if_tun.h>
#include <math.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define HOSTS_MAX 8
#define SLOTS 16384
#define MTU 1500
#define DESTINATION_BYTE 19
#define NAP_MS_MIN 0.1
#define NAP_MS_MAX 500

struct shape {
  double delay_ms, bits_per_second, loss, queue_ms;
};

struct packet {
  double due_ms;
  int length;
  unsigned char bytes[MTU];
};

struct lane {
  /* When the packets that it has accepted will all have been transmitted. */
  double idle_ms;
  unsigned long head, tail;
  struct packet ring[SLOTS];
};

static struct shape brokers, client;
/* Lane N carries what host N sends, except that lane 0 carries everything to the client. */
static struct lane lanes[HOSTS_MAX + 1];
/* Entry 0 is stdin. */
static struct pollfd inputs[HOSTS_MAX + 1];
static int hosts;

static double now_ms(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return 1e3 * time.tv_sec + 1e-6 * time.tv_nsec;
}

static void fail(const char *what) {
  perror(what);
  exit(1);
}

static int open_device(const char *namespace) {
  if (setns(open(namespace, O_RDONLY), CLONE_NEWNET) < 0) fail(namespace);
  int tun = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  struct ifreq device = {.ifr_name = "link0", .ifr_flags = IFF_TUN | IFF_NO_PI};
  if (ioctl(tun, TUNSETIFF, &device) < 0) fail("/dev/net/tun");
  return tun;
}

static void admit(int source, struct packet *packet) {
  int destination = packet->bytes[DESTINATION_BYTE];
  if (packet->bytes[0] >> 4 != 4 || destination < 1 || destination > hosts) return;
  struct lane *lane = &lanes[destination == hosts ? 0 : source];
  struct shape *shape = source == hosts || destination == hosts ? &client : &brokers;
  double arrived_ms = now_ms(), start_ms = fmax(arrived_ms, lane->idle_ms);
  int is_full = start_ms - arrived_ms > shape->queue_ms || lane->tail - lane->head == SLOTS;
  if (is_full || drand48() < shape->loss) return;
  double sending_ms = shape->bits_per_second > 0 ? 8e3 * packet->length / shape->bits_per_second : 0;
  lane->idle_ms = start_ms + sending_ms;
  packet->due_ms = lane->idle_ms + shape->delay_ms;
  lane->ring[lane->tail++ % SLOTS] = *packet;
}

/* Returns the time until the lane's next packet is due. */
static double deliver(struct lane *lane) {
  for (; lane->head != lane->tail; lane->head++) {
    struct packet *packet = &lane->ring[lane->head % SLOTS];
    double left_ms = packet->due_ms - now_ms();
    if (left_ms > 0) return left_ms;
    int device = inputs[packet->bytes[DESTINATION_BYTE]].fd;
    if (write(device, packet->bytes, packet->length) < 0) perror("link0 dropped a packet");
  }
  return NAP_MS_MAX;
}

static void read_shape(void) {
  char line[200], name[16];
  struct shape s;
  if (fgets(line, sizeof line, stdin) == NULL) exit(0);
  if (sscanf(line, "%15s %lf %lf %lf %lf", name, &s.delay_ms, &s.bits_per_second, &s.loss, &s.queue_ms) != 5)
    exit(2);
  *(strcmp(name, "client") == 0 ? &client : &brokers) = s;
}

int main(int argc, char **argv) {
  hosts = argc - 1;
  if (hosts < 2 || hosts > HOSTS_MAX) return 2;
  inputs[0] = (struct pollfd){STDIN_FILENO, POLLIN, 0};
  for (int host = 1; host <= hosts; host++)
    inputs[host] = (struct pollfd){open_device(argv[host]), POLLIN, 0};
  /* A buffer would hide a second line from ppoll. */
  setbuf(stdin, NULL);
  /* A real network does not wait for a free core. This is best effort. */
  sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1});
  puts("ready");
  fflush(stdout);

  for (;;) {
    double nap_ms = NAP_MS_MAX;
    for (int lane = 0; lane <= hosts; lane++) nap_ms = fmin(nap_ms, deliver(&lanes[lane]));
    struct timespec nap = {0, 1e6 * fmax(nap_ms, NAP_MS_MIN)};
    ppoll(inputs, hosts + 1, &nap, NULL);
    if (inputs[0].revents) read_shape();
    for (int host = 1; host <= hosts; host++) {
      struct packet packet;
      while (inputs[host].revents && (packet.length = read(inputs[host].fd, packet.bytes, MTU)) > 0)
        admit(host, &packet);
    }
  }
}
