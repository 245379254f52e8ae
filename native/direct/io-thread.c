//  The I/O thread of direct sockets. Like libzmq's I/O thread, it keeps working while JavaScript is busy: it
//  accepts and greets peers, exchanges heartbeats, sends queued output and reads ahead. Incoming messages do
//  not wake it. Instead, it checks for unread input on each tick, and polls only connections with a backlog.

#if defined (__linux__)
#include "direct.h"
#include "../system/system.h"
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

//  The interval between ticks, and the delay before batched output is flushed.
enum { TICK_MS = 50, FLUSH_DELAY_MS = 5 };
enum { MAX_EVENTS = 64 };

static pthread_mutex_t s_lock = PTHREAD_MUTEX_INITIALIZER;
static direct_t **s_sockets;            //  Indexed by descriptor. Stale events for a reused one are harmless.
static struct epoll_event *s_input_events; //  Has room for one event per socket
static int s_capacity;
static size_t s_socket_count;           //  The number of listeners and connections
static int s_input_set = -1;            //  The epoll set of all inputs, checked on each tick
static bool s_started;
static bool s_ticking;

//  --------------------------------------------------------------------------
//  The table of sockets

static bool
s_grow_table (int descriptor)
{
    if (descriptor < s_capacity)
        return true;
    size_t capacity = (size_t) descriptor + 256;
    struct epoll_event *unread = (struct epoll_event *) realloc (s_input_events, capacity * sizeof (*unread));
    if (!unread)
        return false;
    s_input_events = unread;
    direct_t **sockets = (direct_t **) realloc (s_sockets, capacity * sizeof (*sockets));
    if (!sockets)
        return false;
    memset (sockets + s_capacity, 0, (capacity - (size_t) s_capacity) * sizeof (*sockets));
    s_sockets = sockets;
    s_capacity = (int) capacity;
    return true;
}

static direct_t *
s_add (direct_kind_t kind, int descriptor, direct_t *notifier, const settings_t *settings)
{
    if (!s_grow_table (descriptor)
    ||  (kind != NOTIFIER && !wakeup_watch (s_input_set, EPOLL_CTL_ADD, descriptor, EPOLLIN)))
        return NULL;
    direct_t *self = (direct_t *) malloc (sizeof (direct_t));
    if (!self)
        return NULL;
    *self = (direct_t) { .kind = kind, .descriptor = descriptor, .settings = *settings, .notifier = notifier };
    pthread_mutex_init (&self->lock, NULL);
    s_socket_count += kind != NOTIFIER;
    return s_sockets [descriptor] = self;
}

static direct_t *
s_dequeue_accepted (direct_t *listener)
{
    direct_t *self = listener->accepted;
    if (self)
        listener->accepted = self->accepted;
    return self;
}

static void
s_destroy (direct_t *self)
{
    while (self->kind == LISTENER && self->accepted)
        s_destroy (s_dequeue_accepted (self));
    for (int index = 0; self->kind == NOTIFIER && index < s_capacity; index++)
        if (s_sockets [index] && s_sockets [index]->notifier == self)
            s_sockets [index]->notifier = NULL;
    s_sockets [self->descriptor] = NULL;
    s_socket_count -= self->kind != NOTIFIER;
    //  Remove it explicitly: a child process may hold a copy of the descriptor, which would keep it in the
    //  epoll sets
    wakeup_watch (s_input_set, EPOLL_CTL_DEL, self->descriptor, 0);
    wakeup_forget (self);
    close (self->descriptor);
    queue_take (&self->input, NULL, SIZE_MAX);
    queue_take (&self->output, NULL, SIZE_MAX);
    pthread_mutex_destroy (&self->lock);
    free (self);
}

static direct_t *
s_find_connection (int descriptor)
{
    direct_t *self = s_sockets [descriptor];
    return self && self->kind == CONNECTION? self: NULL;
}

//  --------------------------------------------------------------------------
//  The thread

static void
s_notify (direct_t *self)
{
    if (!self->has_pending_input && self->notifier)
        eventfd_write (self->notifier->descriptor, 1);
    self->has_pending_input = true;
}

//  Accepts and greets a connection. Returns NULL with errno set if none is pending or resources are
//  exhausted.
static direct_t *
s_accept (direct_t *listener)
{
    int descriptor = address_accept (listener->descriptor);
    if (descriptor < 0)
        return NULL;
    direct_t *self = s_add (CONNECTION, descriptor, listener->notifier, &listener->settings);
    if (!self) {
        close (descriptor);
        errno = ENOMEM;
        return NULL;
    }
    connection_read_ahead (self);
    connection_greet (self);
    return self;
}

static void
s_accept_ahead (direct_t *listener)
{
    direct_t *self;
    for (int count = 0; count < SOMAXCONN && (self = s_accept (listener)); count++) {
        (listener->accepted? listener->last_accepted: listener)->accepted = self;
        listener->last_accepted = self;
        s_notify (listener);
    }
}

//  Finishes a closed connection. Its lock is not needed, because JavaScript no longer has access to it.
static void
s_linger (direct_t *self)
{
    if (connection_finish (self) || wakeup_now () >= self->closes_at)
        s_destroy (self);
}

static void
s_read_ahead (direct_t *self)
{
    self->reads_ahead = true;
    if (connection_read_ahead (self))
        s_notify (self);
    wakeup_await (self);
}

static void
s_on_ready (direct_t *self)
{
    uint64_t received = self->received;
    connection_flush (self);
    if (self->reads_ahead)
        s_read_ahead (self);
    self->owes_pong |= self->received > received;
}

static void
s_on_unread_input (direct_t *self)
{
    self->expires_at = 0;
    self->owes_pong = true;
    if (!self->keeps_up)
        s_read_ahead (self);
}

static void
s_dispatch (const struct epoll_event *events, int count, void (*serve) (direct_t *))
{
    for (int index = 0; index < count; index++) {
        int descriptor = events [index].data.fd;
        direct_t *self = descriptor < s_capacity? s_sockets [descriptor]: NULL;
        if (!self || self->kind != CONNECTION)
            continue;
        if (self->closes_at) {
            s_linger (self);
            continue;
        }
        pthread_mutex_lock (&self->lock);
        serve (self);
        pthread_mutex_unlock (&self->lock);
    }
}

//  Checks input before timeouts. After this process has been suspended, pending input shows which peers are
//  still alive.
static void
s_tick (uint64_t now)
{
    s_ticking = queue_trim () || s_socket_count > 0;
    int count = epoll_wait (s_input_set, s_input_events, s_capacity, 0);
    s_dispatch (s_input_events, count, s_on_unread_input);
    for (int index = 0; index < count; index++) {
        direct_t *self = s_sockets [s_input_events [index].data.fd];
        if (self && self->kind == LISTENER)
            s_accept_ahead (self);
    }
    for (int descriptor = 0; descriptor < s_capacity; descriptor++) {
        direct_t *self = s_find_connection (descriptor);
        if (self && self->closes_at)
            s_linger (self);
        else
        if (self) {
            pthread_mutex_lock (&self->lock);
            self->keeps_up = false;
            self->taken = 0;
            connection_note_arrival (self, now);
            connection_check_heartbeats (self, now);
            pthread_mutex_unlock (&self->lock);
        }
    }
}

static void
s_flush_batches (void)
{
    wakeup_clear_flush ();
    for (int descriptor = 0; descriptor < s_capacity; descriptor++) {
        direct_t *self = s_find_connection (descriptor);
        if (!self)
            continue;
        pthread_mutex_lock (&self->lock);
        if (!self->blocked)
            connection_flush (self);
        pthread_mutex_unlock (&self->lock);
    }
}

static void *
s_run (void *unused)
{
    uint64_t tick_at = 0, flush_at = UINT64_MAX;
    for (int timeout = 0;;) {
        struct epoll_event events [MAX_EVENTS];
        int count = wakeup_wait (events, MAX_EVENTS, timeout);
        pthread_mutex_lock (&s_lock);
        s_dispatch (events, count, s_on_ready);
        uint64_t now = wakeup_now ();
        if (now >= flush_at) {
            s_flush_batches ();
            flush_at = UINT64_MAX;
        }
        if (wakeup_is_flush_due () && flush_at == UINT64_MAX)
            flush_at = now + FLUSH_DELAY_MS;
        if (now >= tick_at) {
            s_tick (now);
            tick_at = now + TICK_MS;
        }
        timeout = s_ticking? (int) ((flush_at < tick_at? flush_at: tick_at) - now): -1;
        pthread_mutex_unlock (&s_lock);
    }
    return unused;
}

//  Sends queued output at process exit, for up to each connection's linger time.
static void
s_at_exit (void)
{
    pthread_mutex_lock (&s_lock);
    uint64_t start = wakeup_now ();
    for (bool waits = true; waits;) {
        waits = false;
        for (int descriptor = 0; descriptor < s_capacity; descriptor++) {
            direct_t *self = s_find_connection (descriptor);
            if (!self)
                continue;
            uint64_t end = self->closes_at? self->closes_at: start + (uint64_t) self->settings.linger;
            pthread_mutex_lock (&self->lock);
            waits |= self->received > 0 && !connection_finish (self) && wakeup_now () < end;
            pthread_mutex_unlock (&self->lock);
        }
        if (waits)
            poll (NULL, 0, 1);
    }
    pthread_mutex_unlock (&s_lock);
}

//  Starts the I/O thread. On failure, descriptors that are already open are kept for the next attempt.
static bool
s_start (void)
{
    if (!wakeup_open () || (s_input_set < 0 && (s_input_set = epoll_create1 (EPOLL_CLOEXEC)) < 0))
        return false;
    s_started = system_at_exit (s_at_exit) && system_start_thread (s_run, NULL);
    if (!s_started)
        errno = ENOMEM;
    return s_started;
}

//  --------------------------------------------------------------------------
//  Functions called from JavaScript threads

direct_t *
io_thread_open (direct_kind_t kind, int descriptor, direct_t *notifier, const settings_t *settings)
{
    pthread_mutex_lock (&s_lock);
    direct_t *self = s_started || s_start ()? s_add (kind, descriptor, notifier, settings): NULL;
    int reason = errno;
    if (!self)
        close (descriptor);
    else
    if (kind == CONNECTION)
        connection_greet (self);
    if (self && !s_ticking) {
        wakeup_signal ();
        s_ticking = true;
    }
    pthread_mutex_unlock (&s_lock);
    errno = reason;
    return self;
}

void
io_thread_close (direct_t *self, int32_t linger)
{
    pthread_mutex_lock (&s_lock);
    self->notifier = NULL;
    self->closes_at = wakeup_now () + (uint64_t) linger;
    if (self->kind == CONNECTION)
        s_linger (self);
    else
        s_destroy (self);
    pthread_mutex_unlock (&s_lock);
}

direct_t *
io_thread_accept (direct_t *listener)
{
    pthread_mutex_lock (&s_lock);
    direct_t *self = listener->accepted? s_dequeue_accepted (listener): s_accept (listener);
    int reason = errno;
    pthread_mutex_unlock (&s_lock);
    errno = reason;
    return self;
}

size_t
io_thread_list_ready (direct_t *notifier, int32_t *descriptors, size_t max_count)
{
    size_t count = 0;
    eventfd_t ignored;
    pthread_mutex_lock (&s_lock);
    for (int descriptor = 0; descriptor < s_capacity && count < max_count; descriptor++) {
        direct_t *self = s_sockets [descriptor];
        if (self && self->has_pending_input && self->notifier == notifier) {
            self->has_pending_input = false;
            descriptors [count++] = descriptor;
        }
    }
    if (count < max_count)              //  If more sockets remain, leave the notifier readable
        eventfd_read (notifier->descriptor, &ignored);
    pthread_mutex_unlock (&s_lock);
    return count;
}

#endif
