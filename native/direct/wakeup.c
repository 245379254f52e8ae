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
enum { MOST_AHEAD = 64 << 20 };

static int s_awaited = -1;              //  The epoll set on which the I/O thread waits
static int s_wakeup = -1;
static atomic_bool s_holding;           //  Output has been batched since the thread's last flush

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
    if (events && !wakeup_watch (s_awaited, EPOLL_CTL_MOD, self->descriptor, events | EPOLLONESHOT))
        if (!wakeup_watch (s_awaited, EPOLL_CTL_ADD, self->descriptor, events | EPOLLONESHOT))
            shutdown (self->descriptor, SHUT_RDWR);
}

void
wakeup_forget (direct_t *self)
{
    if (self->is_awaited)
        wakeup_watch (s_awaited, EPOLL_CTL_DEL, self->descriptor, 0);
}

void
wakeup_flush_soon (void)
{
    if (!s_holding && !atomic_exchange (&s_holding, true))
        wakeup_signal ();
}

bool
wakeup_wants_input (const direct_t *self)
{
    return !self->input_ended && self->input.size < MOST_AHEAD;
}

bool
wakeup_is_flush_due (void)
{
    return s_holding;
}

void
wakeup_clear_flush (void)
{
    s_holding = false;
}

void
wakeup_signal (void)
{
    eventfd_write (s_wakeup, 1);
}

int
wakeup_wait (struct epoll_event *events, int most, int timeout)
{
    return epoll_wait (s_awaited, events, most, timeout);
}

bool
wakeup_open (void)
{
    return (s_awaited >= 0 || (s_awaited = epoll_create1 (EPOLL_CLOEXEC)) >= 0)
        && (s_wakeup >= 0 || (s_wakeup = eventfd (0, EFD_NONBLOCK | EFD_CLOEXEC)) >= 0)
        && (wakeup_watch (s_awaited, EPOLL_CTL_ADD, s_wakeup, EPOLLIN | EPOLLET) || errno == EEXIST);
}

#endif
