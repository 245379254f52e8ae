/* SPDX-License-Identifier: MPL-2.0 */

#include "precompiled.hpp"
#include "account.hpp"
#include "err.hpp"
#include "mutex.hpp"

#include <map>
#include <stdio.h>

static zmq::atomic_ptr_t<void> discard_handler;
static zmq::atomic_ptr_t<void> patience_handler;
static zmq::atomic_ptr_t<void> foreign_peer_handler;
static zmq::atomic_value_t has_discarded (0);

//  The ending sessions of the process that have is_reported, is_owed and
//  is_awaited, by the kinds of zmq_count_lingering.
static zmq::atomic_counter_t lingering_counts[3];

void zmq_set_discard_handler (zmq_discard_fn *handler_)
{
    discard_handler.xchg (reinterpret_cast<void *> (handler_));
}

int zmq_has_discarded ()
{
    return has_discarded.load ();
}

void zmq_set_patience_handler (zmq_patience_fn *handler_)
{
    patience_handler.xchg (reinterpret_cast<void *> (handler_));
}

void zmq_set_foreign_peer_handler (zmq_foreign_peer_fn *handler_)
{
    foreign_peer_handler.xchg (reinterpret_cast<void *> (handler_));
}

int zmq_count_lingering (int index_)
{
    return static_cast<int> (lingering_counts[index_].get ());
}

int zmq_account_duty (void *account_)
{
    return static_cast<zmq::account_t *> (account_)->duty ();
}

void zmq_account_settle (void *account_, int cause_)
{
    static_cast<zmq::account_t *> (account_)->settle (cause_);
}

void zmq_account_release (void *account_, int has_unsent_)
{
    zmq::account_t *const account = static_cast<zmq::account_t *> (account_);
    if (has_unsent_)
        account->note_unsent ();
    account->release ();
}

//  Never deleted, because the last exit handler reads it.
static struct wait_list_t
{
    zmq::mutex_t mutex;
    std::map<const void *, zmq::account_t::wait_t> waits;
} *const wait_list = new wait_list_t;

int zmq_describe_wait (char *text_, size_t size_)
{
    zmq::scoped_lock_t lock (wait_list->mutex);
    int best = -1;
    for (const auto &entry : wait_list->waits) {
        const zmq::account_t::wait_t &wait = entry.second;
        const int rank = 2 * wait.is_unlimited + !wait.is_connected;
        if (rank <= best)
            continue;
        best = rank;
        snprintf (text_, size_, "%s to %s", wait.sender.c_str (),
                  wait.peer.c_str ());
    }
    if (best < 0)
        return ZMQ_CZMQ_WAIT_UNKNOWN;
    return best % 2 ? ZMQ_CZMQ_WAIT_ABSENT : ZMQ_CZMQ_WAIT_CONNECTED;
}

void zmq::account_t::list_wait (const void *session_, const wait_t *wait_)
{
    scoped_lock_t lock (wait_list->mutex);
    if (wait_)
        wait_list->waits[session_] = *wait_;
    else
        wait_list->waits.erase (session_);
}

std::string zmq::account_t::find_absent_peer () const
{
    scoped_lock_t lock (wait_list->mutex);
    for (const auto &entry : wait_list->waits)
        if (entry.second.account == this && !entry.second.is_connected)
            return entry.second.peer;
    return std::string ();
}

static int duty_of_type (int type_)
{
    switch (type_) {
        case ZMQ_PUSH:
        case ZMQ_SCATTER:
        case ZMQ_PAIR:
        case ZMQ_CHANNEL:
            return zmq::account_t::must_deliver;
        //  Clients abandon requests on purpose.
        case ZMQ_DEALER:
        case ZMQ_CLIENT:
            return zmq::account_t::serves_slow_peer;
        default:
            return zmq::account_t::best_effort;
    }
}

zmq::account_t::account_t (int socket_type_) :
    _duty_of_type (duty_of_type (socket_type_))
{
}

void zmq::account_t::choose_duty (bool is_linger_finite_)
{
    if (duty () != abandons && !is_closed ())
        _duty.store (foresee_duty (is_linger_finite_));
}

int zmq::account_t::foresee_duty (bool is_linger_finite_) const
{
    //  A thread that has both ends cannot read while it waits, and chooses
    //  the loss if it closes them.
    const int own_peers = _own_peers.load ();
    const bool has_only_own_peers =
      own_peers > 0 && static_cast<int> (connections.get ()) <= own_peers;
    if (is_linger_finite_)
        return accepts_loss;
    return own_peers < 0 || has_only_own_peers ? best_effort : _duty_of_type;
}

void zmq::account_t::close ()
{
    _is_closed.store (1);
    report_pending_loss ();
    report_unsent ();
}

void zmq::account_t::note_unsent ()
{
    _has_unsent.store (1);
    if (is_closed ())
        report_unsent ();
}

void zmq::account_t::report_unsent ()
{
    if (_has_unsent.load () && duty () >= best_effort)
        report (ECANCELED, duty () == must_deliver);
}

bool zmq::account_t::is_patient () const
{
    void *const handler = patience_handler.cas (NULL, NULL);
    return duty () >= serves_slow_peer && handler
           && reinterpret_cast<zmq_patience_fn *> (handler) ();
}

bool zmq::account_t::is_exit_abnormal ()
{
    void *const handler = patience_handler.cas (NULL, NULL);
    return handler && !reinterpret_cast<zmq_patience_fn *> (handler) ();
}

void zmq::account_t::note_foreign_peer (const std::string &endpoint_,
                                        const std::string &peer_)
{
    void *const handler = foreign_peer_handler.cas (NULL, NULL);
    if (handler && _foreign_peers.add (1) == 0)
        reinterpret_cast<zmq_foreign_peer_fn *> (handler) (endpoint_.c_str (),
                                                           peer_.c_str ());
}

void zmq::account_t::note_loss (int cause_, bool is_after_close_)
{
    //  No pattern drops messages on purpose because of a rejection.
    if (!counts_losses () && cause_ != EACCES && cause_ != EPROTO)
        return;
    if (loss () == 0)
        _loss.store (cause_);

    //  Before the close, a call can still report the loss.
    if ((is_after_close_ || cause_ == ETIMEDOUT) && duty () == must_deliver)
        report (cause_, true);
}

void zmq::account_t::note_pending_loss (int cause_, int failed_calls_)
{
    note_loss (cause_, false);
    if (failed_calls_ != failed_calls ())
        return;
    _failed_calls_at_loss.store (failed_calls_);
    _pending_loss.store (cause_);
    if (is_closed ())
        report_pending_loss ();
}

void zmq::account_t::report_pending_loss ()
{
    const int cause = _pending_loss.load ();
    if (cause != 0 && _failed_calls_at_loss.load () == failed_calls ()
        && duty () == must_deliver)
        report (cause, true);
}

void zmq::account_t::report (int cause_, int must_fail_)
{
    has_discarded.store (1);
    if (void *const handler = discard_handler.cas (NULL, NULL))
        reinterpret_cast<zmq_discard_fn *> (handler) (cause_, must_fail_);
}

int zmq::account_t::count_session (int old_bits_,
                                   bool has_messages_,
                                   bool is_connected_)
{
    int bits = 0;
    if (has_messages_) {
        const int own = duty ();
        bits = is_unsettled | (own >= best_effort ? is_reported : 0)
               | (own == must_deliver ? is_owed : 0)
               | (own >= serves_slow_peer && is_connected_ ? is_awaited : 0);
    }

    //  The order keeps a finished wait from seeing a stale count.
    for (int i = 0; i < 4; i++) {
        atomic_counter_t &count = i == 0 ? _unsettled : lingering_counts[i - 1];
        if (bits & ~old_bits_ & (1 << i))
            count.add (1);
        else if (old_bits_ & ~bits & (1 << i))
            count.sub (1);
    }
    return bits;
}

zmq::account_t *zmq::account_t::hand_over ()
{
    _references.add (1);
    _unsettled.add (1);
    return this;
}

void zmq::account_t::settle (int cause_)
{
    if (cause_ == ETIMEDOUT || (cause_ != 0 && is_closed ()))
        note_loss (cause_, true);
    else if (cause_ != 0)
        note_pending_loss (cause_, failed_calls ());
    _unsettled.sub (1);
    release ();
}

void zmq::account_t::release ()
{
    if (!_references.sub (1))
        delete this;
}
