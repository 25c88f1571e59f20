// For LD_PRELOAD: every read, write and sync of a regular file with the sticky bit fails with EIO.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <sys/stat.h>
#include <sys/types.h>

static int fails(int fd) {
    struct stat file;
    if (fstat(fd, &file) != 0 || !S_ISREG(file.st_mode) || !(file.st_mode & S_ISVTX)) return 0;
    errno = EIO;
    return 1;
}

#define WRAP(result, name, parameters, arguments)  \
    result name parameters {                       \
        static result(*real) parameters;           \
        if (!real) real = dlsym(RTLD_NEXT, #name); \
        return fails(fd) ? -1 : real arguments;    \
    }

WRAP(ssize_t, read, (int fd, void *to, size_t n), (fd, to, n))
WRAP(ssize_t, pread, (int fd, void *to, size_t n, off_t at), (fd, to, n, at))
WRAP(ssize_t, pread64, (int fd, void *to, size_t n, off_t at), (fd, to, n, at))
WRAP(ssize_t, write, (int fd, const void *from, size_t n), (fd, from, n))
WRAP(ssize_t, pwrite, (int fd, const void *from, size_t n, off_t at), (fd, from, n, at))
WRAP(ssize_t, pwrite64, (int fd, const void *from, size_t n, off_t at), (fd, from, n, at))
WRAP(int, fsync, (int fd), (fd))
WRAP(int, fdatasync, (int fd), (fd))

// RocksDB reads its manifest through stdio, which does not call the read above.
int fileno(void *stream);

size_t fread_unlocked(void *to, size_t size, size_t n, void *stream) {
    static size_t (*real)(void *, size_t, size_t, void *);
    if (!real) real = dlsym(RTLD_NEXT, "fread_unlocked");
    return fails(fileno(stream)) ? 0 : real(to, size, n, stream);
}
