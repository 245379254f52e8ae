//  The epoll set on which the I/O thread waits, and the functions that wake the thread.

#if defined (__linux__)
#include "direct.h"
#include <errno.h>
#include <stdatomic.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <uv.h>

//  Read-ahead stops once this much input is queued, which applies backpressure to the peer.
enum { MAX_READ_AHEAD_BYTES = 64 << 20 };

static int s_wait_set = -1;             //  The epoll set on which the I/O thread waits
static int s_wakeup_fd = -1;
static atomic_bool s_is_flush_due;      //  Output has been batched since the thread's last flush

uint64_t
wakeup_now (void)
{
    return uv_hrtime () / 1000000;
}

bool
wakeup_watch (int set, int operation, int descriptor, uint32_t events)
{
    return epoll_ctl (set, operation, descriptor, &(struct epoll_event) { events, { .fd = descriptor } }) == 0;
}

void
wakeup_await (direct_t *self)
{
    uint32_t events = (self->blocked? EPOLLOUT: 0) | (self->reads_ahead && wakeup_wants_input (self)? EPOLLIN: 0);
    self->is_awaited |= events != 0;
    if (events && !wakeup_watch (s_wait_set, EPOLL_CTL_MOD, self->descriptor, events | EPOLLONESHOT))
        if (!wakeup_watch (s_wait_set, EPOLL_CTL_ADD, self->descriptor, events | EPOLLONESHOT))
            shutdown (self->descriptor, SHUT_RDWR);
}

void
wakeup_forget (direct_t *self)
{
    if (self->is_awaited)
        wakeup_watch (s_wait_set, EPOLL_CTL_DEL, self->descriptor, 0);
}

void
wakeup_flush_soon (void)
{
    if (!s_is_flush_due && !atomic_exchange (&s_is_flush_due, true))
        wakeup_signal ();
}

bool
wakeup_wants_input (const direct_t *self)
{
    return !self->input_ended && self->input.size < MAX_READ_AHEAD_BYTES;
}

bool
wakeup_is_flush_due (void)
{
    return s_is_flush_due;
}

void
wakeup_clear_flush (void)
{
    s_is_flush_due = false;
}

void
wakeup_signal (void)
{
    eventfd_write (s_wakeup_fd, 1);
}

int
wakeup_wait (struct epoll_event *events, int max_count, int timeout)
{
    return epoll_wait (s_wait_set, events, max_count, timeout);
}

bool
wakeup_open (void)
{
    return (s_wait_set >= 0 || (s_wait_set = epoll_create1 (EPOLL_CLOEXEC)) >= 0)
        && (s_wakeup_fd >= 0 || (s_wakeup_fd = eventfd (0, EFD_NONBLOCK | EFD_CLOEXEC)) >= 0)
        && (wakeup_watch (s_wait_set, EPOLL_CTL_ADD, s_wakeup_fd, EPOLLIN | EPOLLET) || errno == EEXIST);
}

#endif
