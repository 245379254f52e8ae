//  A preloaded library that shifts the wall clock by the number of seconds in the file named by
//  CZMQ_TEST_CLOCK. The monotonic clock is unaffected, as when the system clock is set.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static volatile int64_t *s_offset;

__attribute__ ((constructor)) static void
s_open (void)
{
    const char *path = getenv ("CZMQ_TEST_CLOCK");
    int file = path ? open (path, O_RDONLY) : -1;
    if (file < 0)
        return;
    void *memory = mmap (NULL, sizeof (int64_t), PROT_READ, MAP_SHARED, file, 0);
    if (memory != MAP_FAILED)
        s_offset = (volatile int64_t *) memory;
    close (file);
}

static time_t
s_seconds (void)
{
    return s_offset ? (time_t) *s_offset : 0;
}

int
clock_gettime (clockid_t clock, struct timespec *now)
{
    static int (*real) (clockid_t, struct timespec *);
    if (!real)
        real = (int (*) (clockid_t, struct timespec *)) dlsym (RTLD_NEXT, "clock_gettime");
    int result = real (clock, now);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
        now->tv_sec += s_seconds ();
    return result;
}

int
gettimeofday (struct timeval *restrict now, void *restrict zone)
{
    static int (*real) (struct timeval *restrict, void *restrict);
    if (!real)
        real = (int (*) (struct timeval *restrict, void *restrict)) dlsym (RTLD_NEXT, "gettimeofday");
    int result = real (now, zone);
    if (result == 0)
        now->tv_sec += s_seconds ();
    return result;
}

time_t
time (time_t *result)
{
    struct timespec now;
    clock_gettime (CLOCK_REALTIME, &now);
    if (result)
        *result = now.tv_sec;
    return now.tv_sec;
}
