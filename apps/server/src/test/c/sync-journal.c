// For LD_PRELOAD: before every sync, link, renaming and deletion, it notes in $JOURNAL/journal what
// the folder $WATCHED holds. A link in $JOURNAL keeps each file. PowerCuts.java reads the lines.
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static pthread_mutex_t one_step = PTHREAD_MUTEX_INITIALIZER;

// The first bytes are in the line, because a note of the store is overwritten in place.
static void note_file(FILE *journal, int folder, const char *name) {
    int fd = openat(folder, name, O_RDONLY);
    struct stat file;
    if (fd < 0) return;
    if (fstat(fd, &file) == 0 && S_ISREG(file.st_mode)) {
        char kept[PATH_MAX];
        unsigned char first[16];
        snprintf(kept, sizeof kept, "%s/%lu", getenv("JOURNAL"), (unsigned long) file.st_ino);
        linkat(folder, name, AT_FDCWD, kept, 0);
        fprintf(journal, "file %s %lu %ld ", name, (unsigned long) file.st_ino, (long) file.st_size);
        for (ssize_t i = 0, n = read(fd, first, sizeof first); i < n; i++)
            fprintf(journal, "%02x", first[i]);
        fprintf(journal, "\n");
    }
    close(fd);
}

static void note_step(const char *call, int synced) {
    static char lines[1 << 16];
    char path[PATH_MAX];
    struct stat file, watched;
    DIR *folder = opendir(getenv("WATCHED"));
    snprintf(path, sizeof path, "%s/journal", getenv("JOURNAL"));
    FILE *journal = fopen(path, "a");
    if (!folder || !journal || fstat(dirfd(folder), &watched) != 0) abort();
    // One write, since the program appends lines too.
    setvbuf(journal, lines, _IOFBF, sizeof lines);
    for (struct dirent *entry; (entry = readdir(folder));)
        note_file(journal, dirfd(folder), entry->d_name);
    fprintf(journal, "before %s\n", call);
    if (fstat(synced, &file) == 0) {
        if (file.st_ino == watched.st_ino) fprintf(journal, "synced-folder\n");
        else fprintf(journal, "synced %lu %ld\n", (unsigned long) file.st_ino, (long) file.st_size);
    }
    fclose(journal);
    closedir(folder);
}

#define WRAP(name, parameters, arguments, synced)       \
    int name parameters {                               \
        int(*real) parameters = dlsym(RTLD_NEXT, #name); \
        pthread_mutex_lock(&one_step);                  \
        note_step(#name, synced);                       \
        int result = real arguments;                    \
        pthread_mutex_unlock(&one_step);                \
        return result;                                  \
    }

WRAP(fsync, (int fd), (fd), fd)
WRAP(fdatasync, (int fd), (fd), fd)
WRAP(link, (const char *from, const char *to), (from, to), -1)
WRAP(rename, (const char *from, const char *to), (from, to), -1)
WRAP(unlink, (const char *path), (path), -1)
