/*
 * An LD_PRELOAD library that makes every sync take a minimum time: fsync, fdatasync, msync, and
 * positioned writes to a file opened with O_DSYNC or O_SYNC.
 *
 * SLOW_SYNC_CONTROL names a file of two 32-bit integers that all processes map. The first is the
 * minimum in microseconds, which the benchmark changes while the brokers run; 0 turns the delay
 * off. The second counts delayed syncs, so that the benchmark can verify that the library works.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static volatile struct { uint32_t micros, count; } *control;

__attribute__((constructor)) static void map_control(void) {
  const char *path = getenv("SLOW_SYNC_CONTROL");
  int fd = path ? open(path, O_RDWR) : -1;
  if (fd < 0) return;
  void *mapped = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (mapped != MAP_FAILED) control = mapped;
  close(fd);
}

static int writes_through(int fd) {
  int flags = fcntl(fd, F_GETFL);
  return flags >= 0 && (flags & O_DSYNC);
}

static void wait_from(struct timespec start) {
  long long nanos = start.tv_nsec + control->micros * 1000LL;
  struct timespec end = {start.tv_sec + nanos / 1000000000, nanos % 1000000000};
  __atomic_fetch_add(&control->count, 1, __ATOMIC_RELAXED);
  while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) {}
}

#define WRAP(type, name, parameters, arguments, is_sync)                  \
  type name parameters {                                                  \
    static type(*real) parameters;                                        \
    if (!real) real = dlsym(RTLD_NEXT, #name);                            \
    if (!control || !control->micros || !(is_sync)) return real arguments; \
    struct timespec start;                                                \
    clock_gettime(CLOCK_MONOTONIC, &start);                               \
    type result = real arguments;                                         \
    wait_from(start);                                                     \
    return result;                                                        \
  }

WRAP(int, fsync, (int fd), (fd), 1)
WRAP(int, fdatasync, (int fd), (fd), 1)
WRAP(int, msync, (void *at, size_t n, int flags), (at, n, flags), flags & MS_SYNC)
WRAP(ssize_t, pwrite, (int fd, const void *b, size_t n, off_t at), (fd, b, n, at), writes_through(fd))
WRAP(ssize_t, pwrite64, (int fd, const void *b, size_t n, off64_t at), (fd, b, n, at), writes_through(fd))
WRAP(ssize_t, pwritev, (int fd, const struct iovec *v, int n, off_t at), (fd, v, n, at), writes_through(fd))
WRAP(ssize_t, pwritev64, (int fd, const struct iovec *v, int n, off64_t at), (fd, v, n, at), writes_through(fd))
