//  A library for LD_PRELOAD that delays the clocks of a process. It reads its setting from the file named by
//  CZMQ_TEST_CLOCK, which shared-clock.ts writes.

#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_SECOND 1000000000

//  The process sees the real monotonic time minus `lag`, but at most `limit`. Both fields are in nanoseconds.
typedef struct {
    int64_t lag, limit;
} setting_t;

//  The file is not written atomically, so it holds two copies of the setting. Readers retry until they match.
static const volatile setting_t *s_settings;

__attribute__ ((constructor)) static void
s_open (void)
{
    if (s_settings)
        return;
    const char *path = getenv ("CZMQ_TEST_CLOCK");
    int file = path? open (path, O_RDONLY): -1;
    void *mapping = mmap (NULL, 2 * sizeof (setting_t), PROT_READ, MAP_SHARED, file, 0);
    if (mapping == MAP_FAILED) {
        perror ("CZMQ_TEST_CLOCK");
        abort ();
    }
    close (file);
    s_settings = mapping;
}

static int64_t
s_read_real_clock (clockid_t clock)
{
    struct timespec time;
    syscall (SYS_clock_gettime, clock, &time);
    return (int64_t) time.tv_sec * NS_PER_SECOND + time.tv_nsec;
}

int
clock_gettime (clockid_t clock, struct timespec *time)
{
    int is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE;
    if (!is_monotonic && clock != CLOCK_REALTIME)
        return (int) syscall (SYS_clock_gettime, clock, time);
    s_open ();                          //  Another library's constructor may run before ours
    setting_t setting;
    int64_t real, result;
    do {
        setting = s_settings [0];
        real = s_read_real_clock (CLOCK_MONOTONIC);
        result = is_monotonic? real: s_read_real_clock (CLOCK_REALTIME);
    } while (setting.lag != s_settings [1].lag || setting.limit != s_settings [1].limit);
    result -= real - setting.lag < setting.limit? setting.lag: real - setting.limit;
    time->tv_sec = (time_t) (result / NS_PER_SECOND);
    time->tv_nsec = (long) (result % NS_PER_SECOND);
    return 0;
}

//  Replaced too, because Date.now() calls gettimeofday, and leases expire by Date.now()
int
gettimeofday (struct timeval *time, void *zone)
{
    struct timespec now;
    clock_gettime (CLOCK_REALTIME, &now);
    *time = (struct timeval) { now.tv_sec, now.tv_nsec / 1000 };
    return 0;
}
