//  A direct connection. This file implements only the parts of ZMTP that must continue while JavaScript is
//  busy: the greeting, PING and PONG. It does not parse frames. Output is queued as whole messages, so a
//  heartbeat can always be appended. All system calls are non-blocking.

#if defined (__linux__)
#include "direct.h"
#include <errno.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <uv.h>

enum { SIGNATURE_SIZE = 10, VERSION_SIZE = 11, GREETING_SIZE = 64 };
//  Messages written in quick succession are batched into one system call, up to these limits.
enum { BATCH_WINDOW_NS = 200000, MAX_BATCH_SIZE = 16384 };
//  If JavaScript reads at least this much per tick, read-ahead is turned off: it would only add a copy.
enum { FAST_READER_BYTES = 4 << 20 };
//  The maximum number of chunks to process for one connection before serving the others.
enum { MAX_CHUNKS_PER_CALL = 16 };
//  While at least BULK_SIZE bytes arrive per tick, the PONG for unread input is delayed by up to
//  MAX_PONG_DELAY_MS.
enum { BULK_SIZE = 16384, MAX_PONG_DELAY_MS = 500 };
//  SIOCOUTQNSD, which musl's headers do not define.
enum { IOCTL_UNSENT_BYTES = 0x894B };

//  Marks the connection as failed and discards its output. Input stays readable, because it may contain the
//  peer's last messages.
static void
s_fail (direct_t *self, int reason)
{
    if (!self->error)
        self->error = reason;
    self->blocked = false;
    self->sent += queue_take (&self->output, NULL, SIZE_MAX);
    shutdown (self->descriptor, SHUT_RDWR);
}

static size_t
s_send (direct_t *self, struct iovec *parts, size_t count)
{
    struct msghdr message = { .msg_iov = parts, .msg_iovlen = count < UIO_MAXIOV? count: UIO_MAXIOV };
    ssize_t size = sendmsg (self->descriptor, &message, MSG_NOSIGNAL);
    if (size < 0 && errno != EAGAIN && errno != EINTR)
        s_fail (self, errno);
    if (size <= 0)
        return 0;
    self->sent += (size_t) size;
    return (size_t) size;
}

static void
s_defer_to_io_thread (direct_t *self)
{
    self->blocked = self->output.size > 0;
    if (self->blocked)
        wakeup_await (self);
}

void
connection_flush (direct_t *self)
{
    if (self->output.size == 0)
        return;
    struct iovec parts [MAX_CHUNKS_PER_CALL];
    size_t size = s_send (self, parts, queue_peek (&self->output, parts, MAX_CHUNKS_PER_CALL));
    queue_take (&self->output, NULL, size);
    if (size > 0 && self->blocked)
        self->expires_at = 0;           //  The peer is reading; our PING may be far back in the queue
    s_defer_to_io_thread (self);
}

static void
s_enqueue (direct_t *self, const struct iovec *parts, size_t count, size_t skipped)
{
    for (const struct iovec *part = parts; part < parts + count && !self->error; part++) {
        size_t start = skipped < part->iov_len? skipped: part->iov_len;
        skipped -= start;
        if (!queue_append (&self->output, (uint8_t *) part->iov_base + start, part->iov_len - start))
            s_fail (self, ENOMEM);
    }
}

//  Writes immediately, and queues a copy of only the bytes that the kernel does not accept.
static void
s_write_now (direct_t *self, struct iovec *parts, size_t count)
{
    if (!self->blocked)
        connection_flush (self);
    if (self->blocked || self->error) {
        s_enqueue (self, parts, count, 0);
        return;
    }
    s_enqueue (self, parts, count, s_send (self, parts, count));
    s_defer_to_io_thread (self);
}

static void
s_write_bytes (direct_t *self, uint8_t *bytes, size_t size)
{
    s_write_now (self, &(struct iovec) { bytes, size }, 1);
}

bool
connection_write (direct_t *self, struct iovec *parts, size_t count)
{
    if (self->blocked || count != 1 || parts->iov_len >= MAX_BATCH_SIZE) {
        s_write_now (self, parts, count);
        return false;
    }
    s_enqueue (self, parts, count, 0);
    if (self->output.size < MAX_BATCH_SIZE && uv_hrtime () - self->flushed_at < BATCH_WINDOW_NS) {
        wakeup_flush_soon ();
        return true;
    }
    connection_flush (self);
    self->flushed_at = uv_hrtime ();
    return false;
}

//  ZMTP 1.0 peers receive only the signature, and ZMTP 2.0 peers also the major version. JavaScript sends
//  them the rest of the greeting.
void
connection_greet (direct_t *self)
{
    const uint8_t *peer = self->peer_version;
    bool has_version = peer [0] == 0xFF && (peer [SIGNATURE_SIZE - 1] & 1);
    bool is_current = has_version && peer [SIGNATURE_SIZE] >= 3;
    size_t due = has_version? VERSION_SIZE: SIGNATURE_SIZE;
    if (self->settings.awaited == 0 || (is_current && self->received >= (uint64_t) self->settings.awaited))
        due = self->settings.opening_size;
    if (due > self->greeted) {
        s_write_bytes (self, self->settings.opening + self->greeted, due - self->greeted);
        self->greeted = due;
    }
    //  libzmq treats a heartbeat as a protocol error until it has sent its READY
    if (is_current && self->received > GREETING_SIZE)
        self->next_ping = wakeup_now () + (uint64_t) self->settings.interval;
}

static size_t
s_receive (direct_t *self, uint8_t *target, size_t size)
{
    ssize_t count = self->input_ended? 0: recv (self->descriptor, target, size, 0);
    if (count < 0 && (errno == EAGAIN || errno == EINTR))
        return 0;
    if (count <= 0) {
        if (!self->input_ended)
            s_fail (self, count < 0? errno: EPIPE);
        self->input_ended = true;
        return 0;
    }
    for (size_t index = 0; index < (size_t) count && self->received + index < sizeof (self->peer_version); index++)
        self->peer_version [self->received + index] = target [index];
    self->received += (size_t) count;
    self->expires_at = 0;
    if (!self->next_ping)
        connection_greet (self);
    return (size_t) count;
}

void
connection_note_arrival (direct_t *self, uint64_t now)
{
    size_t count = self->arrival_count;
    if (self->input.size == 0 || (count > 0 && self->arrivals [count - 1].position == self->received))
        return;
    if (count == MAX_ARRIVALS) {        //  Merge pairs of entries, keeping the later one
        count /= 2;
        for (size_t index = 0; index < count; index++)
            self->arrivals [index] = self->arrivals [2 * index + 1];
    }
    self->arrivals [count] = (arrival_t) { self->received, now };
    self->arrival_count = count + 1;
}

//  Limits a read to bytes that arrived together, and records in `waited` how long ago they arrived.
static size_t
s_limit_to_arrival (direct_t *self, size_t size)
{
    self->waited = 0;
    if (self->arrival_count == 0)
        return size;
    uint64_t left = self->arrivals [0].position - (self->received - self->input.size);
    uint64_t waited = wakeup_now () - self->arrivals [0].time;
    self->waited = waited > 0? waited: 1;
    if (left > size)
        return size;
    memmove (self->arrivals, self->arrivals + 1, --self->arrival_count * sizeof (arrival_t));
    return (size_t) left;
}

ssize_t
connection_read (direct_t *self, uint8_t *target, size_t size)
{
    size = s_limit_to_arrival (self, size);
    size_t count = queue_take (&self->input, target, size);
    if (count < size)
        count += s_receive (self, target + count, size - count);
    self->taken += count;
    if (count < size || self->taken >= FAST_READER_BYTES) {
        self->keeps_up = true;
        self->reads_ahead = false;
    }
    self->flushed_at = 0;               //  The peer may be waiting for the next message
    return count == 0 && self->input_ended? -self->error: (ssize_t) count;
}

bool
connection_read_ahead (direct_t *self)
{
    size_t before = self->input.size;
    for (int turn = 0; turn < MAX_CHUNKS_PER_CALL && wakeup_wants_input (self); turn++) {
        struct iovec space = queue_reserve (&self->input);
        if (space.iov_len == 0) {
            s_fail (self, ENOMEM);
            self->input_ended = true;
            break;
        }
        size_t count = s_receive (self, (uint8_t *) space.iov_base, space.iov_len);
        queue_commit (&self->input, count);
        if (count < space.iov_len)
            break;
    }
    return before == 0 && self->input.size > 0;
}

//  Sets a deadline for the next input, unless an earlier one is set. The connection fails when it expires.
static void
s_expect_input (direct_t *self, uint64_t deadline)
{
    if (!self->expires_at || deadline < self->expires_at)
        self->expires_at = deadline;
}

bool
connection_on_ping (direct_t *self, uint32_t time_to_live)
{
    self->peer_pings = true;
    self->peer_time_to_live = time_to_live;
    if (time_to_live > 0 && self->input.size == 0)
        s_expect_input (self, wakeup_now () + time_to_live);
    return !self->blocked;
}

static void
s_ping (direct_t *self, uint64_t now)
{
    int tenths = self->settings.time_to_live / 100;
    uint8_t ping [] = { 4, 7, 4, 'P', 'I', 'N', 'G', (uint8_t) (tenths >> 8), (uint8_t) tenths };
    self->next_ping = now + (uint64_t) self->settings.interval;
    //  A peer that reads our output counts as alive. epoll reports a socket as writable only once much space
    //  is free, so try a write to detect a slow reader.
    connection_flush (self);
    if (!self->blocked)
        s_write_bytes (self, ping, sizeof (ping));
    if (self->settings.timeout > 0)
        s_expect_input (self, now + (uint64_t) self->settings.timeout);
}

//  Returns true if the PONG should be delayed. A peer that sends in bulk may already have closed its socket.
//  A PONG would then reset the connection, and the peer's kernel would discard its unsent data.
static bool
s_should_delay_pong (direct_t *self, uint64_t now)
{
    int unread = 0;
    if (ioctl (self->descriptor, FIONREAD, &unread) != 0 || self->received - self->received_at_tick + (uint64_t) unread < BULK_SIZE)
        return false;
    uint32_t allowed = self->peer_time_to_live / 4;
    if (!self->pong_due_at)
        self->pong_due_at = now + (allowed > 0 && allowed < MAX_PONG_DELAY_MS? allowed: MAX_PONG_DELAY_MS);
    return now < self->pong_due_at;
}

//  Sends a PONG, because unread input may contain a PING. In ZMTP any traffic counts as a reply, so there is
//  no need to find that PING.
static void
s_pong (direct_t *self)
{
    uint8_t pong [] = { 4, 5, 4, 'P', 'O', 'N', 'G' };
    //  Some ZMTP 3.0 peers do not support heartbeats, so they get a PONG only if either side sends PINGs.
    bool supports_pong = self->peer_version [VERSION_SIZE] > 0 || self->peer_pings || self->settings.interval > 0;
    if (supports_pong && !self->blocked)
        s_write_bytes (self, pong, sizeof (pong));
    self->owes_pong = false;
    self->pong_due_at = 0;
}

void
connection_check_heartbeats (direct_t *self, uint64_t now)
{
    if (!self->next_ping || self->error)
        return;
    if (self->settings.interval > 0 && now >= self->next_ping)
        s_ping (self, now);
    if (self->owes_pong && !s_should_delay_pong (self, now))
        s_pong (self);
    self->received_at_tick = self->received;
    if (self->expires_at && now >= self->expires_at)
        s_fail (self, ETIMEDOUT);
}

//  Also waits for the kernel's send queue to drain. If input arrives for a closed descriptor, the kernel
//  resets the connection and discards unsent data.
bool
connection_finish (direct_t *self)
{
    connection_flush (self);
    connection_read_ahead (self);
    queue_take (&self->input, NULL, SIZE_MAX);
    int unsent = 0;
    return self->error || (self->output.size == 0 && (ioctl (self->descriptor, IOCTL_UNSENT_BYTES, &unsent) != 0 || unsent == 0));
}

#endif
