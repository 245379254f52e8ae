//  Direct sockets: TCP and IPC sockets that JavaScript reads and writes in its own thread. src/direct speaks ZMTP on them, and
//  docs/internals/remote.md says why. Linux only.
//
//      bindings.c      the functions for JavaScript
//      io-thread.c     all sockets of the process, and the thread that serves them while JavaScript is busy or has ended
//      connection.c    one connection: its bytes, its greeting and its heartbeats
//      wakeup.c        what that thread waits for
//      address.c       listening, connecting, and the addresses of peers
//      queue.c         queues of bytes
//
//  The I/O thread has one lock for all sockets, and each connection has its own. They are taken in that order. JavaScript needs only
//  the second to read and write.

#ifndef DIRECT_H_INCLUDED
#define DIRECT_H_INCLUDED

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/uio.h>

typedef struct chunk_s chunk_t;

typedef struct {
    chunk_t *first;
    chunk_t *last;
    size_t size;
} queue_t;

//  Times are in milliseconds; 0 means none.
typedef struct {
    int32_t interval;                   //  Between two PINGs
    int32_t timeout;                    //  For anything to arrive after a PING
    int32_t time_to_live;               //  What PINGs announce
    int32_t linger;                     //  For unsent bytes after the socket is closed
    int32_t awaited;                    //  Bytes of the peer's greeting that must arrive before all of ours is sent
    size_t opening_size;
    uint8_t opening [128];              //  Our greeting and READY
} settings_t;

//  The input up to this position had arrived at this time.
typedef struct {
    uint64_t position;
    uint64_t time;
} arrival_t;

enum { MOST_ARRIVALS = 64 };

//  A notifier is an eventfd by which the I/O thread wakes one thread of JavaScript.
typedef enum { NOTIFIER, LISTENER, CONNECTION } direct_kind_t;

typedef struct direct_s direct_t;
struct direct_s {
    direct_kind_t kind;
    int descriptor;
    settings_t settings;

    //  Under the lock of the I/O thread
    direct_t *notifier;
    bool has_news;                      //  Connections or bytes wait here, which the descriptor does not show
    direct_t *accepted;                 //  Of a listener: the first connection that JavaScript has not taken; of that: the next
    direct_t *last_accepted;
    uint64_t closes_at;                 //  0 while it is open

    //  Under its own lock
    pthread_mutex_t lock;
    queue_t input;
    queue_t output;
    uint64_t received;                  //  Bytes
    uint64_t sent;
    arrival_t arrivals [MOST_ARRIVALS]; //  Of the input that was read ahead, the oldest first
    size_t arrival_count;
    uint64_t waited;                    //  Milliseconds, at least, for the bytes of the last read. Only JavaScript uses it.
    uint8_t peer_version [12];          //  The peer's greeting, up to the minor version
    size_t greeted;                     //  Bytes of the opening that were written
    int error;                          //  Why nothing can be sent any more
    bool input_ended;
    bool is_awaited;                    //  It is in the set of wakeup.c
    bool blocked;                       //  The system takes no more output
    size_t taken;                       //  Bytes that JavaScript has read since the last tick
    bool keeps_up;                      //  Since then it has read all that had arrived, or a lot
    bool reads_ahead;                   //  The I/O thread reads until JavaScript keeps up again
    bool owes_pong;
    uint64_t pong_due_at;               //  0 unless that PONG is delayed
    uint64_t received_at_tick;
    uint32_t peer_time_to_live;
    bool peer_pings;
    uint64_t flushed_at;                //  In nanoseconds; 0 after reading
    uint64_t next_ping;                 //  0 until the handshake is over
    uint64_t expires_at;                //  0 unless the peer has to send something
};

//  --------------------------------------------------------------------------
//  queue.c

//  Free space at the end, of which queue_commit adds what was filled. It is empty if there is no memory.
struct iovec
    queue_reserve (queue_t *self);
void
    queue_commit (queue_t *self, size_t size);

//  False if there is no memory.
bool
    queue_append (queue_t *self, const void *bytes, size_t size);

//  Describes the first bytes, and returns the number of parts.
size_t
    queue_peek (const queue_t *self, struct iovec *parts, size_t most);

//  Removes at most `size` bytes, copies them unless `target` is NULL, and returns their number.
size_t
    queue_take (queue_t *self, uint8_t *target, size_t size);

//  Frees a part of the memory that is kept for reuse; false if there is none.
bool
    queue_trim (void);

//  --------------------------------------------------------------------------
//  address.c. A host is an IP address, or a path if the port is negative. The first two return a descriptor, or -errno.

int
    address_listen (const char *host, int port);
int
    address_connect (const char *host, int port);

//  A descriptor; or -1, with errno.
int
    address_accept (int listener);
int
    address_local_port (int descriptor);

//  As libzmq's Peer-Address; empty if it is unknown.
void
    address_of_peer (int descriptor, char *text, size_t size);

//  --------------------------------------------------------------------------
//  connection.c. The caller has the lock of the connection.

//  Sends as much of the opening as the peer's greeting allows so far.
void
    connection_greet (direct_t *self);

//  Notes that the input which was read ahead has arrived by now.
void
    connection_note_arrival (direct_t *self, uint64_t now);

//  Returns the number of bytes, or -errno at the end. It is less than `size` if no more have arrived, or if the next bytes have arrived
//  later: then `waited` is above 0.
ssize_t
    connection_read (direct_t *self, uint8_t *target, size_t size);

//  Takes a whole message. True if it is held back for more to follow: then the caller flushes soon.
bool
    connection_write (direct_t *self, struct iovec *parts, size_t count);
void
    connection_flush (direct_t *self);

//  Moves what has arrived to the input queue. True if JavaScript must be notified.
bool
    connection_read_ahead (direct_t *self);

//  JavaScript has read a PING. True if a PONG is needed: otherwise output is waiting, which counts as one.
bool
    connection_pinged (direct_t *self, uint32_t time_to_live);

//  Sends the heartbeats that are due, and ends the connection if the peer's are missing.
void
    connection_beat (direct_t *self, uint64_t now);

//  Of a closed connection: discards input and sends output. True if nothing is left to send.
bool
    connection_finish (direct_t *self);

//  --------------------------------------------------------------------------
//  io-thread.c

//  Takes the descriptor. NULL, with errno, if the system refuses.
direct_t *
    io_thread_open (direct_kind_t kind, int descriptor, direct_t *notifier, const settings_t *settings);

//  Takes the socket, and frees it when its output is sent or `linger` is over.
void
    io_thread_close (direct_t *self, int32_t linger);

//  The next connection of a listener; or NULL, with errno.
direct_t *
    io_thread_take (direct_t *listener);

//  Lists descriptors of sockets that have news, and returns their number.
size_t
    io_thread_news (direct_t *notifier, int32_t *descriptors, size_t most);

//  --------------------------------------------------------------------------
//  wakeup.c

struct epoll_event;

//  Opens the descriptors; false, with errno, if the system refuses. What could be opened stays for the next attempt.
bool
    wakeup_open (void);

//  The monotonic time in milliseconds.
uint64_t
    wakeup_now (void);

//  epoll_ctl; true if it succeeds.
bool
    wakeup_watch (int set, int operation, int descriptor, uint32_t events);

//  epoll_wait, for the I/O thread; and how other threads end that wait.
int
    wakeup_wait (struct epoll_event *events, int most, int timeout);
void
    wakeup_signal (void);

//  Whether the input queue of a connection has space.
bool
    wakeup_wants_input (const direct_t *self);

//  Has the thread continue when a connection is ready for what it waits for. The caller has the lock of the connection.
void
    wakeup_await (direct_t *self);

//  Undoes that, before the descriptor is closed.
void
    wakeup_forget (direct_t *self);

//  Has the thread send output that is held back, in case JavaScript does not get to it.
void
    wakeup_flush_soon (void);
bool
    wakeup_is_flush_due (void);
void
    wakeup_clear_flush (void);

#endif
