// A preloaded stand-in for a kernel with PROC_MEM_FORCE_PTRACE: a write to /proc/PID/mem fails unless the calling
// thread traces PID. It is stricter than the kernel, which allows writes to writable pages.
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool is_refused(int fd) {
    char path[64], target[64] = {}, line[256];
    int pid, end = 0, tracer = 0;
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    if (readlink(path, target, sizeof target - 1) < 0 || sscanf(target, "/proc/%d/mem%n", &pid, &end) != 1 || !end) {
        return false;
    }
    snprintf(path, sizeof path, "/proc/%d/status", pid);
    FILE *status = fopen(path, "r");
    while (status && fgets(line, sizeof line, status) && sscanf(line, "TracerPid: %d", &tracer) != 1) {}
    if (status) fclose(status);
    errno = EIO;
    return tracer != gettid();
}

ssize_t write(int fd, const void *bytes, size_t count) {
    return is_refused(fd) ? -1 : syscall(SYS_write, fd, bytes, count);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
    return is_refused(fd) ? -1 : syscall(SYS_pwrite64, fd, bytes, count, offset);
}
