/* SPDX-License-Identifier: MPL-2.0 */

#ifndef __ZMQ_ENDS_HPP_INCLUDED__
#define __ZMQ_ENDS_HPP_INCLUDED__

#include <stdlib.h>

#include "../include/zmq_czmq.h"
#include "atomic_counter.hpp"
#include "atomic_ptr.hpp"

namespace zmq
{
//  Every PULL and GATHER asks for the mark in its handshake, with the value 1 if
//  it counts its senders, and otherwise 0. The mark is a command that says: this
//  connection has carried all messages that were meant for it.
static const char wants_mark_property[] = "X-Wants-End";
static const char mark_cmd[] = "\3END";

//  A peer with this property in its handshake sends nothing, and is not counted.
static const char monitor_property[] = "X-Monitor";

//  How the senders of a receiver have ended. Any thread may use it.
struct senders_t
{
    enum outcome_t
    {
        are_open = ZMQ_CZMQ_SENDERS_OPEN,
        have_marked = ZMQ_CZMQ_SENDERS_MARKED,
        have_left = ZMQ_CZMQ_SENDERS_LEFT,
        were_discarded = ZMQ_CZMQ_SENDERS_DISCARDED
    };

    //  How many senders the receiver expects, or 0. If the number is negative,
    //  a sender that leaves has ended.
    atomic_value_t expected{0};

    //  A sender is added to `marked` or `left` after its messages were flushed,
    //  and before it stops being open.
    atomic_counter_t joined, open, marked, left;
    atomic_value_t has_discarded{0};

    //  How many open senders have input that waits behind a full queue.
    atomic_counter_t lagging;

    int count_ended () const
    {
        return static_cast<int> (marked.get ()
                                 + (expected.load () < 0 ? left.get () : 0));
    }

    //  Whether a receiver that expects senders accepts no further connection.
    bool have_all_ended () const
    {
        const int count = abs (expected.load ());
        return count != 0 && count_ended () >= count;
    }

    //  Whether that may be so, because the missing marks may be unread input.
    bool may_have_ended () const
    {
        const int count = abs (expected.load ());
        return count != 0 && lagging.get () > 0
               && static_cast<int> (open.get ()) + count_ended () >= count;
    }

    //  Whether a receiver that expects senders can no longer get everything.
    bool have_failed () const
    {
        const int count = expected.load ();
        return count != 0
               && (has_discarded.load () || (count > 0 && left.get () > 0));
    }

    //  A receiver that drains expects no further sender.
    outcome_t outcome (bool is_draining_, bool has_open_inproc_) const
    {
        const bool are_over =
          (is_draining_ || count_ended () >= abs (expected.load ()))
          && open.get () == 0 && !has_open_inproc_;
        if (!are_over && !have_failed ())
            return are_open;
        if (has_discarded.load ())
            return were_discarded;
        return left.get () > 0 ? have_left : have_marked;
    }
};

//  The marks of a sender. Any thread may use it.
struct marks_t
{
    //  Whether the sender has queued its last message, and has not failed.
    atomic_value_t are_due{0};

    //  Whether a mark waits for its first connection, or to be written.
    atomic_value_t is_late{0};

    //  Whether a counting receiver has left with messages, but without its mark.
    atomic_value_t is_broken{0};

    //  Whether an accepted one has left with its mark.
    atomic_value_t has_receiver_left{0};
};
}

#endif
