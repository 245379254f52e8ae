/* SPDX-License-Identifier: MPL-2.0 */

#ifndef __ZMQ_ACCOUNT_HPP_INCLUDED__
#define __ZMQ_ACCOUNT_HPP_INCLUDED__

#include <string>

#include "../include/zmq_czmq.h"
#include "atomic_counter.hpp"
#include "atomic_ptr.hpp"
#include "ends.hpp"

namespace zmq
{
//  Records whether the messages of a socket are under way, or were lost. Any
//  thread may use it. It outlasts its socket while the linger handler has one
//  of the connections.
class account_t
{
  public:
    //  What a socket owes its peers after a close, disconnect or unbind.
    enum duty_t
    {
        abandons = ZMQ_CZMQ_DUTY_ABANDONS,
        accepts_loss = ZMQ_CZMQ_DUTY_ACCEPTS_LOSS,
        best_effort = ZMQ_CZMQ_DUTY_BEST_EFFORT,
        serves_slow_peer = ZMQ_CZMQ_DUTY_SERVES_SLOW_PEER,
        must_deliver = ZMQ_CZMQ_DUTY_MUST_DELIVER
    };

    //  The bits of a session that is ending, and still has messages.
    enum
    {
        is_unsettled = 1,
        is_reported = 2,
        is_owed = 4,
        is_awaited = 8
    };

    explicit account_t (int socket_type_);

    //  These four are for the socket's thread.
    void choose_duty (bool is_linger_finite_);
    void set_own_peers (int count_) { _own_peers.store (count_); }
    void abandon () { _duty.store (abandons); }
    void close ();

    //  What choose_duty would choose now.
    int foresee_duty (bool is_linger_finite_) const;

    int duty () const { return _duty.load (); }
    bool is_closed () const { return _is_closed.load () != 0; }

    //  Whether the type of the socket keeps track of losses.
    bool counts_losses () const { return _duty_of_type > best_effort; }

    //  Whether a connected peer gets more time than the default linger.
    bool is_patient () const;

    //  Whether the process is exiting after a failure or a signal. During a
    //  normal exit, the call announces the wait.
    static bool is_exit_abnormal ();

    //  Calls the handler of zmq_set_foreign_peer_handler, once for a socket.
    void note_foreign_peer (const std::string &endpoint_,
                            const std::string &peer_);

    //  Records that sent messages cannot arrive. The cause is EACCES or EPROTO
    //  for a rejection, ETIMEDOUT if the socket has given up, ECONNABORTED if
    //  unbind or disconnect has discarded them, or ECONNRESET.
    void note_loss (int cause_, bool is_after_close_);

    //  The same for a loss that fails the process at the close, unless a call
    //  has failed. A queue is deleted some time after its connection has ended,
    //  so the second argument is what failed_calls returned at that end.
    void note_pending_loss (int cause_, int failed_calls_);

    //  The cause of the first loss, or 0.
    int loss () const { return _loss.load (); }

    //  A call has failed, so the program knows of the losses so far.
    void forgive ()
    {
        _failed_calls.add (1);
        has_waiting_call.store (0);
    }
    int failed_calls () const { return static_cast<int> (_failed_calls.get ()); }

    //  Calls the handler of zmq_set_discard_handler. A negative second argument
    //  only announces a failure.
    static void report (int cause_, int must_fail_);

    //  Replaces the bits of a session, and returns the new ones.
    int count_session (int old_bits_, bool has_messages_, bool is_connected_);

    //  Counts a connection for the linger handler, until it calls settle.
    account_t *hand_over ();
    void settle (int cause_);

    //  Whether an ending session or the linger handler still has messages.
    bool has_unsettled () const { return _unsettled.get () > 0; }

    //  A session for which a call or the exit may be waiting.
    struct wait_t
    {
        const account_t *account;
        std::string sender;
        std::string peer;
        bool is_connected;
        bool is_unlimited;
    };

    //  Adds or replaces the entry of a session; NULL removes it.
    static void list_wait (const void *session_, const wait_t *wait_);

    //  The address of a listed session that is not connected, or "".
    std::string find_absent_peer () const;

    //  Drops the socket's reference, or one of these.
    void release ();
    account_t *retain ()
    {
        _references.add (1);
        return this;
    }

    //  Records that the socket was closed before czmq could give it all messages.
    void note_unsent ();

    //  Whether a call has told the program that the peers' systems have all
    //  messages. A close would let the next packet of a peer reset its
    //  connection, so the linger handler gets it.
    atomic_value_t has_promised{0};

    //  The value of ZMQ_CZMQ_PROMISE_DELIVERY.
    atomic_value_t promise_limit{-1};

    //  The milliseconds without progress after which the socket gives up on an
    //  expendable subscriber, or 0 if it never does.
    atomic_value_t stall_limit{0};

    //  Whether every subscriber is expendable.
    atomic_value_t is_hurried{0};

    bool is_known_to_czmq () const { return _own_peers.load () >= 0; }

    //  The connections that have finished their handshake.
    atomic_counter_t connections;

    //  The questions of pipe_t::ask_delivery, and whether any answer was that
    //  messages are under way.
    atomic_counter_t open_questions;
    atomic_value_t is_under_way{0};

    //  Whether a call waits for delivery, and will report any loss.
    atomic_value_t has_waiting_call{0};

    //  The two roles of ends.hpp.
    senders_t senders;
    marks_t marks;

    //  A counting receiver has left early. It may have read everything, so this
    //  fails calls, but not the process.
    void note_broken_pipeline ()
    {
        note_loss (ECONNRESET, false);
        marks.is_broken.store (1);
    }

  private:
    void report_pending_loss ();
    void report_unsent ();

    const int _duty_of_type;

    //  How many peers are sockets of the same thread; -1 if czmq has not said,
    //  as for a socket of C code.
    atomic_value_t _own_peers{-1};

    atomic_counter_t _references{1};
    atomic_counter_t _unsettled;
    atomic_value_t _duty{accepts_loss};
    atomic_value_t _is_closed{0};
    atomic_value_t _has_unsent{0};
    atomic_value_t _loss{0};
    atomic_value_t _pending_loss{0};
    atomic_value_t _failed_calls_at_loss{0};
    atomic_counter_t _failed_calls;
    atomic_counter_t _foreign_peers;

    ZMQ_NON_COPYABLE_NOR_MOVABLE (account_t)
};
}

#endif
