//  What our patches add to libzmq's interface. zmq_has ("czmq-patches") says whether a library has it; any other
//  libzmq rejects the options, and lacks the functions. Each heading names the patch in packages/native/patches.
//
//  The build copies this file to libzmq/include. `npm run generate` writes the numbers to
//  src/raw/io/libzmq-additions.ts.
//
//  An option belongs to a socket and is an int, unless it says otherwise. It is either for "set" or for "get".
//  A "do" is a set whose value is ignored.

#ifndef ZMQ_CZMQ_H_INCLUDED
#define ZMQ_CZMQ_H_INCLUDED

#include <stddef.h>

#if defined (_WIN32)
#define ZMQ_CZMQ_EXPORT
#else
#define ZMQ_CZMQ_EXPORT __attribute__ ((visibility ("default")))
#endif

#ifdef __cplusplus
extern "C" {
#endif

//  kept-events

//  Set: whether to keep the events, and the peers that leave, for the next monitor.
#define ZMQ_CZMQ_KEEP_EVENTS 0x637a01

//  fail-without-peers

//  Set: whether calls fail once libzmq has given up every endpoint of a socket that has never bound.
#define ZMQ_CZMQ_FAIL_WITHOUT_PEERS 0x637a03
//  Get: the errno of such a send, or 0.
#define ZMQ_CZMQ_SEND_ERROR 0x637a04
//  Get: the errno of such a receive, or 0. Only one reading or blocking receive gets it.
#define ZMQ_CZMQ_RECEIVE_ERROR 0x637a05

//  closed-after-authenticator

//  Get, of a context: whether an authenticator is running.
#define ZMQ_CZMQ_HAS_AUTHENTICATOR 0x637a10

//  account-of-delivery

//  Set, just before a close: one of the modes below.
#define ZMQ_CZMQ_LINGER_MODE 0x637a02
//  Set: the mode for the endpoints that unbind and disconnect end. The other connections keep theirs.
#define ZMQ_CZMQ_ENDING_MODE 0x637a0a

//  The program has chosen a linger of -1. With the next mode, -1 is the default, which exit may limit.
#define ZMQ_CZMQ_MODE_UNLIMITED (-1)
//  The program has chosen the linger. The modes above 0 are for a linger that czmq has chosen, whose end is reported.
#define ZMQ_CZMQ_MODE_CHOSEN 0
//  A failed attempt to connect ends the wait.
#define ZMQ_CZMQ_MODE_LEAVES_ABSENT_PEER 1
//  It does so only if that peer has been reached before.
#define ZMQ_CZMQ_MODE_WAITS_FOR_NEW_PEER 2
//  Only the linger ends the wait.
#define ZMQ_CZMQ_MODE_WAITS_FOR_ANY_PEER 3

//  Set: how many peers are sockets of the same thread. Until then, a socket's duty is at most BEST_EFFORT.
#define ZMQ_CZMQ_OWN_PEERS 0x637a06
//  Do: records that a call has reported the losses so far, which then do not fail the process.
#define ZMQ_CZMQ_FORGIVE 0x637a22
//  Do: forgives, and discards all messages at the close, also those of earlier disconnects.
#define ZMQ_CZMQ_ABANDON 0x637a23
//  Set: records that a call waits for delivery, and will report the next loss. The value is the least time for which
//  a publisher then waits for a subscriber without progress, in milliseconds; -1 means no limit.
#define ZMQ_CZMQ_AWAIT_DELIVERY 0x637a24
//  Set: keeps the connections after the close until their peers have read everything, whatever the linger. Exit waits
//  for them only until this many milliseconds after the close; -1 means no limit.
#define ZMQ_CZMQ_PROMISE_DELIVERY 0x637a25
//  Do: asks the I/O threads whether the peers' systems have all messages. Only in the state UNASKED.
#define ZMQ_CZMQ_ASK_DELIVERY 0x637a26
//  Get: a state below, or once nothing is under way, the errno of the first loss. It processes the socket's commands.
#define ZMQ_CZMQ_DELIVERY_STATE 0x637a27

//  The peers' systems have everything.
#define ZMQ_CZMQ_DELIVERED 0
//  They lack messages.
#define ZMQ_CZMQ_UNDER_WAY (-1)
//  An I/O thread has not answered yet.
#define ZMQ_CZMQ_UNANSWERED (-2)
//  The peers' systems have every message, but not every mark (see mark-the-end).
#define ZMQ_CZMQ_ONLY_MARKS (-3)
//  There was no question, or its answer has been read.
#define ZMQ_CZMQ_UNASKED (-4)

//  The duties: what a socket owes its peers after a close, disconnect or unbind. Each includes the one before it.
//  It drops everything at once.
#define ZMQ_CZMQ_DUTY_ABANDONS (-1)
//  The program has set a finite linger.
#define ZMQ_CZMQ_DUTY_ACCEPTS_LOSS 0
//  Giving up is reported.
#define ZMQ_CZMQ_DUTY_BEST_EFFORT 1
//  A connected peer has no time limit, either.
#define ZMQ_CZMQ_DUTY_SERVES_SLOW_PEER 2
//  Any loss after the close fails the process, too.
#define ZMQ_CZMQ_DUTY_MUST_DELIVER 3

//  How long a connection is to be kept after its socket has ended it.
typedef struct {
    int linger;                         //  The milliseconds that are left, -1, or PROMISED_LINGER
    int mode;
    int socket_type;
    int promise_limit;                  //  The value of PROMISE_DELIVERY
    int stall_limit;                    //  The milliseconds that a publisher waits without progress, or 0 for no limit
    int is_expendable;                  //  Whether it may leave this subscriber with unsent bytes
} zmq_linger_terms_t;
//  The `linger` after PROMISE_DELIVERY.
#define ZMQ_CZMQ_PROMISED_LINGER (-2)

//  An I/O thread offers each connection that ends with a linger. The handler returns 1 if it takes the descriptor.
//  If messages are under way, it gets an account, and must settle that once. `name` is "a Push to ADDRESS".
//  Windows lacks this function.
typedef int zmq_linger_fn (int fd, const zmq_linger_terms_t *terms, void *account, const char *name);
ZMQ_CZMQ_EXPORT void zmq_set_linger_handler (zmq_linger_fn *handler);

//  Returns the duty of that account.
ZMQ_CZMQ_EXPORT int zmq_account_duty (void *account);
//  Gives the account back, with 0 or the errno of a loss.
ZMQ_CZMQ_EXPORT void zmq_account_settle (void *account, int cause);

//  Any thread calls the handler when a socket without a finite linger discards messages. `cause` is an errno.
//  A negative `must_fail` only announces a failure, which a call can still avert.
typedef void zmq_discard_fn (int cause, int must_fail);
ZMQ_CZMQ_EXPORT void zmq_set_discard_handler (zmq_discard_fn *handler);
//  Returns whether that has ever happened, for callers that cannot have a handler.
ZMQ_CZMQ_EXPORT int zmq_has_discarded (void);

//  The handler returns 0 once connected peers must no longer get more time than the default linger.
typedef int zmq_patience_fn (void);
ZMQ_CZMQ_EXPORT void zmq_set_patience_handler (zmq_patience_fn *handler);

//  Counts the ending sessions of the process that still have messages, and are of a kind below.
ZMQ_CZMQ_EXPORT int zmq_count_lingering (int kind);
//  Those without a finite linger.
#define ZMQ_CZMQ_REPORTED_SESSIONS 0
//  Those that must deliver.
#define ZMQ_CZMQ_OWED_SESSIONS 1
//  Those that wait for a connected peer.
#define ZMQ_CZMQ_AWAITED_SESSIONS 2

//  peers

//  Get, as a string: the id, address and user id of each connection that has finished its handshake. A NUL ends each.
#define ZMQ_CZMQ_PEERS 0x637a09
//  Get: the number of these connections.
#define ZMQ_CZMQ_PEER_COUNT 0x637a18
//  Do: sends the monitor the event below from now on, and first for the peers that are connected or were kept.
#define ZMQ_CZMQ_REPORT_PEERS 0x637a08
//  Its value is 1 if a peer has joined, and 0 if it has left. Its address is the peer's entry of PEERS.
#define ZMQ_CZMQ_PEER_EVENT 0x8000

//  mark-the-end

//  Set: whether ASK_DELIVERY sends the mark behind the messages of a PUSH or SCATTER.
#define ZMQ_CZMQ_MARK_END 0x637a0c
//  Set: how many senders a PULL or GATHER expects to mark their end, or 0. After their last message, or if one has
//  failed, a receive that does not wait fails with EPIPE.
#define ZMQ_CZMQ_EXPECT_MARKS 0x637a14
//  Set: the same, but a sender that leaves has ended, too. Each of the two options replaces the other.
#define ZMQ_CZMQ_EXPECT_DEPARTURES 0x637a15
//  Get: how many senders have ended in the expected way.
#define ZMQ_CZMQ_ENDED_SENDERS 0x637a16
//  Get: how many senders have ever joined.
#define ZMQ_CZMQ_JOINED_SENDERS 0x637a0d
//  Do: expects no further sender, so receives no longer fail with EPIPE.
#define ZMQ_CZMQ_DRAIN 0x637a17
//  Get: a state below. It processes the socket's commands.
#define ZMQ_CZMQ_SENDERS_STATE 0x637a1a

//  A sender has not ended, or libzmq still has messages.
#define ZMQ_CZMQ_SENDERS_OPEN 0
//  Each sender has marked its end.
#define ZMQ_CZMQ_SENDERS_MARKED 1
//  A sender has left without its mark.
#define ZMQ_CZMQ_SENDERS_LEFT 2
//  The socket's own disconnect or unbind has discarded messages.
#define ZMQ_CZMQ_SENDERS_DISCARDED 3

//  take-waiting-messages

//  Do: lifts the high-water mark of the current connections.
#define ZMQ_CZMQ_LIFT_MARK 0x637a11
//  Get, as a uint64_t: the socket's account, which then outlasts the close until it is released.
#define ZMQ_CZMQ_ACCOUNT 0x637a12
//  Releases that account. `has_unsent` says whether messages have never reached libzmq.
ZMQ_CZMQ_EXPORT void zmq_account_release (void *account, int has_unsent);

//  leave-stalled-subscribers

//  Do: lets a publisher give up on any subscriber without progress, even if it has never dropped a message for it.
#define ZMQ_CZMQ_HURRY 0x637a29
//  How long a publisher waits for such a subscriber. It keeps exit within the 10 s of `docker stop`.
#define ZMQ_CZMQ_STALL_LIMIT_MS 8000

//  name-the-wait

//  Get, as a string: an address that is not connected, and for which ASK_DELIVERY has found messages or a mark; or "".
#define ZMQ_CZMQ_ABSENT_PEER 0x637a13
//  Writes "a Push to ADDRESS" for the session that is likeliest to hold up the exit, and returns a result below.
ZMQ_CZMQ_EXPORT int zmq_describe_wait (char *text, size_t size);
//  There is no such session.
#define ZMQ_CZMQ_WAIT_UNKNOWN 0
//  It is connected.
#define ZMQ_CZMQ_WAIT_CONNECTED 1
//  It is not connected.
#define ZMQ_CZMQ_WAIT_ABSENT 2

//  report-oversized-frame

//  Get, as a string: the address of the first peer that was disconnected for a frame above ZMQ_MAXMSGSIZE, or "".
#define ZMQ_CZMQ_OVERSIZED_PEER 0x637a19

//  event-handler

//  Gets a socket's events while it has no monitor, in any thread, and must not call libzmq. Its last event is
//  ZMQ_EVENT_MONITOR_STOPPED, when a monitor starts or the socket is destroyed.
typedef struct {
    void (*call) (void *argument, int event, int value, const char *address);
    void *argument;
} zmq_event_handler_t;
//  Set, as a zmq_event_handler_t. It fails with EBUSY if the socket has one.
#define ZMQ_CZMQ_EVENT_HANDLER 0x637a20
//  Get, of a context: how many of its sockets have one.
#define ZMQ_CZMQ_EVENT_HANDLERS 0x637a21

//  join-messages

//  Set: whether later connections concatenate their queued messages of one frame.
#define ZMQ_CZMQ_JOIN 0x637a28

//  refuse-other-protocols

//  Set and get: whether later endpoints accept peers of ZMTP 1.0.
#define ZMQ_CZMQ_ALLOW_ZMTP1 0x637a2a
//  An I/O thread calls the handler for the first peer that a socket refuses.
typedef void zmq_foreign_peer_fn (const char *endpoint, const char *peer);
ZMQ_CZMQ_EXPORT void zmq_set_foreign_peer_handler (zmq_foreign_peer_fn *handler);

//  name-lost-sender

//  Get, as a string: the address of the first sender that has left without its mark, or "". inproc has none.
#define ZMQ_CZMQ_LOST_SENDER 0x637a30

#ifdef __cplusplus
}
#endif

#endif
