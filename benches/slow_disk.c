// A network volume without a page cache, for LD_PRELOAD. `compare/growth/disk.rs` builds and controls it.
//
// A read of an .sst file waits, unless it starts where the previous read of that file ended. Reads wait concurrently.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

// The file that SLOW_DISK_CONTROL names.
struct control {
    _Atomic int64_t latency_ns; // 0 turns the volume off.
    _Atomic int64_t spacing_ns; // The least time between two reads, for a limit on IOPS.
    _Atomic int64_t reads;      // The reads that have waited.
};

enum { TRACKED_FILES = 1 << 16 };
static const int64_t SECOND_NS = 1000000000;

static struct control *control;
static _Atomic int64_t next_turn_ns;
static _Atomic off_t previous_end[TRACKED_FILES];

__attribute__((constructor)) static void map_control(void) {
    const char *path = getenv("SLOW_DISK_CONTROL");
    int file = path ? open(path, O_RDWR) : -1;
    void *mapped = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) {
        perror("cannot map SLOW_DISK_CONTROL");
        exit(1);
    }
    close(file);
    control = mapped;
}

static int is_sst(int file) {
    char link[32], target[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, target, sizeof target);
    return length >= 4 && strncmp(target + length - 4, ".sst", 4) == 0;
}

static void wait_for_volume(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    int64_t now_ns = time.tv_sec * SECOND_NS + time.tv_nsec, turn_ns = next_turn_ns, start_ns;
    do {
        start_ns = turn_ns > now_ns ? turn_ns : now_ns;
    } while (!atomic_compare_exchange_weak(&next_turn_ns, &turn_ns, start_ns + control->spacing_ns));
    control->reads++;
    int64_t end_ns = start_ns + control->latency_ns;
    struct timespec end = {end_ns / SECOND_NS, end_ns % SECOND_NS};
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) != 0) {
    }
}

ssize_t pread64(int file, void *buffer, size_t count, off_t offset) {
    static ssize_t (*_Atomic real)(int, void *, size_t, off_t);
    if (!real) {
        real = dlsym(RTLD_NEXT, "pread64");
    }
    if (control && control->latency_ns > 0 && is_sst(file)) {
        off_t end = atomic_exchange(&previous_end[file % TRACKED_FILES], offset + count);
        if (end != offset) {
            wait_for_volume();
        }
    }
    return real(file, buffer, count, offset);
}

ssize_t pread(int file, void *buffer, size_t count, off_t offset) {
    return pread64(file, buffer, count, offset);
}
