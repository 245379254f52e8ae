//  A preloaded library that slows down libzmq's threads. Each time one wakes up, it first sleeps for up to
//  SLOW_REAPER or SLOW_IO milliseconds. libuv waits with a different function, so the event loop is not
//  affected.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>

enum { UNKNOWN = -1, NAME_SIZE = 16 };

static __thread long s_max_delay = UNKNOWN;       //  Microseconds
static __thread unsigned s_seed;

static long
s_read_delay (const char *variable)
{
    const char *milliseconds = getenv (variable);
    return milliseconds? 1000 * strtol (milliseconds, NULL, 10): 0;
}

static long
s_find_max_delay (void)
{
    char name [NAME_SIZE] = "";
    pthread_getname_np (pthread_self (), name, sizeof (name));
    if (strstr (name, "Reaper"))
        return s_read_delay ("SLOW_REAPER");
    return strstr (name, "ZMQ")? s_read_delay ("SLOW_IO"): 0;
}

int
epoll_wait (int descriptor, struct epoll_event *events, int max_events, int timeout)
{
    int (*wait) (int, struct epoll_event *, int, int);
    *(void **) &wait = dlsym (RTLD_NEXT, "epoll_wait");
    int count = wait (descriptor, events, max_events, timeout);
    if (s_max_delay == UNKNOWN)
        s_max_delay = s_find_max_delay ();
    if (s_max_delay > 0) {
        struct timespec pause = { 0, rand_r (&s_seed) % s_max_delay * 1000 };
        nanosleep (&pause, NULL);
    }
    return count;
}
