// Preloaded into a broker: adds SYNC_MICROS to every sync and every O_DSYNC write. The calling thread blocks, as on a slow disk.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#define DELAYED(type, name, is_sync, parameters, arguments) \
  type name parameters {                                    \
    static type(*real) parameters;                          \
    if (!real) real = dlsym(RTLD_NEXT, #name);              \
    if (is_sync) usleep(SYNC_MICROS);                       \
    return real arguments;                                  \
  }

#define WRITES_THROUGH (fcntl(fd, F_GETFL) & O_DSYNC)

DELAYED(int, fsync, 1, (int fd), (fd))
DELAYED(int, fdatasync, 1, (int fd), (fd))
DELAYED(ssize_t, pwrite64, WRITES_THROUGH, (int fd, const void *data, size_t size, off64_t at), (fd, data, size, at))
DELAYED(ssize_t, pwritev64, WRITES_THROUGH, (int fd, const struct iovec *parts, int count, off64_t at), (fd, parts, count, at))
