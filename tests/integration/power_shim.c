/* power_shim: notes the writes and syncs of a process in the file POWER_TRACE, so that a test can
 * drop what was not synced after it has killed the process. Loaded with LD_PRELOAD.
 *
 * A line is "write <number> <inode> <position> <length> <size before>" before a write begins, or
 * "sync <number> <inode>" after a sync that has covered the writes up to that number. Inode 0 is
 * the whole file system. */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

// Declared only with _GNU_SOURCE.
int syncfs(int descriptor);

#define REAL(name) ((__typeof__(&(name)))dlsym(RTLD_NEXT, #name))

static atomic_long writes;
static int trace = -1;

__attribute__((constructor)) static void open_trace(void) {
    trace = open(getenv("POWER_TRACE"), O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0644);
}

static struct stat status_of(int descriptor) {
    struct stat found = {0};
    fstat(descriptor, &found);
    return found;
}

ssize_t pwrite(int descriptor, const void* data, size_t length, off_t position) {
    if ((fcntl(descriptor, F_GETFL) & O_DSYNC) == 0) {
        const struct stat file = status_of(descriptor);
        dprintf(trace, "write %ld %lu %ld %zu %ld\n", ++writes, file.st_ino, position, length,
                file.st_size);
    }
    return REAL(pwrite)(descriptor, data, length, position);
}

static int note_sync(int (*call)(int), int descriptor, ino_t inode) {
    const long covered = writes;
    const int result = call(descriptor);
    if (result == 0) dprintf(trace, "sync %ld %lu\n", covered, inode);
    return result;
}

int fdatasync(int descriptor) {
    return note_sync(REAL(fdatasync), descriptor, status_of(descriptor).st_ino);
}

int syncfs(int descriptor) {
    return note_sync(REAL(syncfs), descriptor, 0);
}
