/*
 * Creates a network namespace with a TUN device, delay0, and writes every packet that is routed to
 * the device back to it after a fixed delay. It stands in for netem, which many kernels lack.
 *
 * Usage: delay-link MICROSECONDS. Prints "ready", and exits when stdin closes.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#define SLOTS 512

static struct packet {
  long long due;
  ssize_t length;
  char bytes[65536 + 64];
} queue[SLOTS];

static long long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000LL + time.tv_nsec;
}

static int check(int result, const char *what) {
  if (result >= 0) return result;
  perror(what);
  exit(1);
}

static int open_device(void) {
  int tun = check(open("/dev/net/tun", O_RDWR | O_NONBLOCK), "/dev/net/tun");
  struct ifreq device = {.ifr_name = "delay0", .ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
  check(ioctl(tun, TUNSETIFF, &device), "TUNSETIFF");
  /* As on loopback, the kernel then neither computes checksums nor splits large packets. */
  check(ioctl(tun, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4), "TUNSETOFFLOAD");
  return tun;
}

int main(int argc, char **argv) {
  if (argc != 2) return 2;
  long long delay = atoll(argv[1]) * 1000;
  check(unshare(CLONE_NEWNET), "unshare");
  int tun = open_device();
  /* A real network does not wait for a free core. Both calls are best effort. */
  sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1});
  prctl(PR_SET_TIMERSLACK, 1);
  puts("ready");
  fflush(stdout);

  for (unsigned long head = 0, tail = 0;;) {
    long long wait = head == tail ? 0 : queue[head % SLOTS].due - now();
    struct timespec timeout = {0, wait > 0 ? wait : 0};
    struct pollfd fds[] = {{STDIN_FILENO, POLLIN, 0}, {tun, tail - head < SLOTS ? POLLIN : 0, 0}};
    ppoll(fds, 2, head == tail ? NULL : &timeout, NULL);
    if (fds[0].revents) return 0;
    for (; tail - head < SLOTS; tail++) {
      struct packet *packet = &queue[tail % SLOTS];
      packet->length = read(tun, packet->bytes, sizeof packet->bytes);
      if (packet->length <= 0) break;
      packet->due = now() + delay;
    }
    for (; head != tail && queue[head % SLOTS].due <= now(); head++) {
      struct packet *packet = &queue[head % SLOTS];
      if (write(tun, packet->bytes, packet->length) < 0) perror("delay0 dropped a packet");
    }
  }
}
