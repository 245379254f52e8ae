//  Direct sockets are TCP and IPC sockets that JavaScript reads and writes on its own thread. src/direct
//  implements ZMTP on top of them; docs/internals/remote.md gives the reasons. Linux only.
//
//      bindings.c      the functions exported to JavaScript
//      io-thread.c     the socket table, and the thread that serves it while JavaScript is busy or has ended
//      connection.c    the data, greeting and heartbeats of one connection
//      wakeup.c        the events that wake the I/O thread
//      address.c       listening, connecting and peer addresses
//      queue.c         byte queues
//
//  One global lock protects the socket table, and each connection has its own lock. The global lock is always
//  taken first. To read or write, JavaScript needs only the connection's lock.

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
    int32_t interval;                   //  Interval between PINGs
    int32_t timeout;                    //  How long to wait for any input after a PING
    int32_t time_to_live;               //  The TTL that our PINGs announce
    int32_t linger;                     //  How long to keep sending after the socket is closed
    int32_t awaited;                    //  Bytes of the peer's greeting to receive before we send all of ours
    size_t opening_size;
    uint8_t opening [128];              //  Our greeting and READY
} settings_t;

//  Records that all input up to `position` had arrived by `time`.
typedef struct {
    uint64_t position;
    uint64_t time;
} arrival_t;

enum { MAX_ARRIVALS = 64 };

//  A notifier is an eventfd that the I/O thread uses to wake one JavaScript thread.
typedef enum { NOTIFIER, LISTENER, CONNECTION } direct_kind_t;

typedef struct direct_s direct_t;
struct direct_s {
    direct_kind_t kind;
    int descriptor;
    settings_t settings;

    //  Protected by the global lock
    direct_t *notifier;
    bool has_pending_input;             //  Has queued connections or input, which polling would not show
    direct_t *accepted;                 //  Head (in a listener) or next link of the accept queue
    direct_t *last_accepted;
    uint64_t closes_at;                 //  The linger deadline; 0 while the socket is open

    //  Protected by the connection's lock
    pthread_mutex_t lock;
    queue_t input;
    queue_t output;
    uint64_t received;                  //  In bytes
    uint64_t sent;
    arrival_t arrivals [MAX_ARRIVALS];  //  Arrival times of the read-ahead input, oldest first
    size_t arrival_count;
    uint64_t waited;                    //  Minimum age in ms of the last bytes read; JavaScript's thread only
    uint8_t peer_version [12];          //  The peer's greeting, up to the minor version
    size_t greeted;                     //  Bytes of `opening` written so far
    int error;                          //  The errno that ended sending, or 0
    bool input_ended;
    bool is_awaited;                    //  Registered in the epoll set of wakeup.c
    bool blocked;                       //  The kernel's send buffer is full
    size_t taken;                       //  Bytes that JavaScript has read since the last tick
    bool keeps_up;                      //  In this tick, JavaScript read all input or FAST_READER_BYTES
    bool reads_ahead;                   //  The I/O thread reads until JavaScript catches up
    bool owes_pong;
    uint64_t pong_due_at;               //  When the delayed PONG is due; 0 if none is delayed
    uint64_t received_at_tick;
    uint32_t peer_time_to_live;
    bool peer_pings;
    uint64_t flushed_at;                //  In nanoseconds; reset to 0 by a read
    uint64_t next_ping;                 //  0 until the handshake is complete
    uint64_t expires_at;                //  The deadline for input from the peer; 0 if none
};

//  --------------------------------------------------------------------------
//  queue.c

//  Returns the free space at the end of the queue, with length 0 if out of memory. Call queue_commit with the
//  number of bytes written to it.
struct iovec
    queue_reserve (queue_t *self);
void
    queue_commit (queue_t *self, size_t size);

//  Appends a copy of the bytes. Returns false if out of memory.
bool
    queue_append (queue_t *self, const void *bytes, size_t size);

//  Points `parts` at the first chunks of the queue, and returns how many parts it filled.
size_t
    queue_peek (const queue_t *self, struct iovec *parts, size_t max_count);

//  Removes up to `size` bytes, and copies them to `target` unless it is NULL. Returns the number of bytes
//  removed.
size_t
    queue_take (queue_t *self, uint8_t *target, size_t size);

//  Frees some of the spare chunks. Returns false if none are left.
bool
    queue_trim (void);

//  --------------------------------------------------------------------------
//  address.c. `host` is an IP address, or a path if `port` is negative. address_listen and address_connect
//  return a descriptor, or -errno.

int
    address_listen (const char *host, int port);
int
    address_connect (const char *host, int port);

//  Returns a descriptor, or -1 with errno set.
int
    address_accept (int listener);
int
    address_local_port (int descriptor);

//  Formats the peer's address like libzmq's Peer-Address property. The text is empty if the address is
//  unknown.
void
    address_of_peer (int descriptor, char *text, size_t size);

//  --------------------------------------------------------------------------
//  connection.c. The caller must hold the connection's lock.

//  Sends as much of our greeting and READY as the peer's greeting allows so far.
void
    connection_greet (direct_t *self);

//  Records `now` as the arrival time of the input that has been read ahead.
void
    connection_note_arrival (direct_t *self, uint64_t now);

//  Returns the number of bytes read, or -errno at the end of input. A short read means that no more bytes are
//  available or, if `waited` is above 0, that the next bytes may have a later arrival time.
ssize_t
    connection_read (direct_t *self, uint8_t *target, size_t size);

//  Writes a whole message. Returns true if it is held back for batching; the caller must then flush soon.
bool
    connection_write (direct_t *self, struct iovec *parts, size_t count);
void
    connection_flush (direct_t *self);

//  Reads available bytes into the input queue. Returns true if JavaScript must be notified.
bool
    connection_read_ahead (direct_t *self);

//  Records a PING that JavaScript has read. Returns true if a PONG is needed. Pending output counts as a
//  reply, so it makes a PONG unnecessary.
bool
    connection_on_ping (direct_t *self, uint32_t time_to_live);

//  Sends any heartbeats that are due, and fails the connection if the peer has timed out.
void
    connection_check_heartbeats (direct_t *self, uint64_t now);

//  Discards the input of a closed connection, and sends its output. Returns true if nothing is left to send.
bool
    connection_finish (direct_t *self);

//  --------------------------------------------------------------------------
//  io-thread.c

//  Takes ownership of the descriptor. Returns NULL with errno set on failure.
direct_t *
    io_thread_open (direct_kind_t kind, int descriptor, direct_t *notifier, const settings_t *settings);

//  Takes ownership of the socket, and frees it once its output is sent or `linger` has expired.
void
    io_thread_close (direct_t *self, int32_t linger);

//  Returns a listener's next connection, or NULL with errno set.
direct_t *
    io_thread_accept (direct_t *listener);

//  Fills `descriptors` with the sockets that have queued connections or input, and returns their count.
size_t
    io_thread_list_ready (direct_t *notifier, int32_t *descriptors, size_t max_count);

//  --------------------------------------------------------------------------
//  wakeup.c

struct epoll_event;

//  Opens the descriptors. Returns false with errno set on failure, and keeps those already opened for the
//  next attempt.
bool
    wakeup_open (void);

//  The monotonic time in milliseconds.
uint64_t
    wakeup_now (void);

//  Calls epoll_ctl. Returns true on success.
bool
    wakeup_watch (int set, int operation, int descriptor, uint32_t events);

//  wakeup_wait is the I/O thread's epoll_wait. Other threads interrupt it with wakeup_signal.
int
    wakeup_wait (struct epoll_event *events, int max_count, int timeout);
void
    wakeup_signal (void);

//  Whether the input queue of a connection has space.
bool
    wakeup_wants_input (const direct_t *self);

//  Wakes the I/O thread when a blocked connection becomes writable, or one that reads ahead becomes readable.
//  The caller must hold the connection's lock.
void
    wakeup_await (direct_t *self);

//  Undoes wakeup_await. Must be called before the descriptor is closed.
void
    wakeup_forget (direct_t *self);

//  Asks the I/O thread to flush batched output, in case JavaScript is too busy to do so.
void
    wakeup_flush_soon (void);
bool
    wakeup_is_flush_due (void);
void
    wakeup_clear_flush (void);

#endif
