/* Stands between a program and the system's clock: the time of day is off by what a file says. Other clocks, by which
 * programs wait, stay as they are. Loaded by LD_PRELOAD. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const int64_t SECOND = 1000000000;

/* In nanoseconds. */
struct offset {
    /* How far the clock is ahead. */
    int64_t ahead;
    /* Since when, by the system's clock, it goes at half speed; 0: it does not. */
    int64_t slow_since;
};

static const volatile struct offset *offset;

__attribute__((constructor)) static void open_file(void)
{
    const char *path = getenv("TORTURE_CLOCK");
    int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    void *mapped = file < 0 ? MAP_FAILED : mmap(NULL, sizeof *offset, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED)
        abort();
    offset = mapped;
}

int clock_gettime(clockid_t clock, struct timespec *time)
{
    int failed = (int)syscall(SYS_clock_gettime, clock, time);
    if (failed || clock != CLOCK_REALTIME || !offset)
        return failed;
    int64_t now = time->tv_sec * SECOND + time->tv_nsec, since = offset->slow_since;
    now += offset->ahead - (since ? (now - since) / 2 : 0);
    time->tv_sec = now / SECOND;
    time->tv_nsec = now % SECOND;
    return 0;
}
