/* SPDX-License-Identifier: MPL-2.0 */

#ifndef __ZMQ_DELIVERY_STATE_HPP_INCLUDED__
#define __ZMQ_DELIVERY_STATE_HPP_INCLUDED__

#include "stdint.hpp"

namespace zmq
{
//  What one session knows about the delivery of its messages. Unlike the
//  socket's account_t, it is not shared.
struct delivery_state_t
{
    //  A session is unconnected until its first handshake has finished. If it
    //  connects by itself, it then alternates between the other two states.
    enum
    {
        unconnected,
        connected,
        disconnected
    } connection = unconnected;

    bool is_connected () const { return connection == connected; }
    bool was_connected () const { return connection != unconnected; }

    //  Whether the socket has ended the pipe.
    bool has_socket_left = false;

    //  Whether a close, disconnect or unbind is ending the session.
    bool is_cut_off = false;

    //  Whether the last connection failed before the socket was closed.
    bool has_failed_while_open = false;

    //  Whether the engine has ever taken a frame, and since it last asked.
    bool has_sent = false;
    bool has_pulled = false;

    //  What the session has last told the account.
    int account_bits = 0;

    //  Why messages are lost from now on, or 0 for ECONNRESET, and the
    //  account's failed_calls at that time.
    int loss_cause = 0;
    int failed_calls_at_loss = 0;

    //  The linger of the term command, and when that arrived, in microseconds.
    int linger = 0;
    uint64_t linger_start = 0;

    //  Whether the engine has pushed a frame since it last asked.
    bool has_pushed = false;

    //  For a receiver: whether this connection is an open sender.
    bool awaits_mark = false;

    //  Whether it has filled the queue, and its input has not run out since.
    bool is_lagging = false;

    //  Whether the peer of this connection is a monitor instead of a sender.
    bool is_monitor = false;

    //  For a sender. Each connection passes through these in their order.
    enum
    {
        mark_unwanted,
        mark_wanted, //  The peer has asked for it.
        mark_due,    //  The peer's system has all messages.
        mark_sent
    } mark = mark_unwanted;

    //  Whether the peer counts its senders, and has been sent a frame.
    bool is_counted = false;
    bool has_carried = false;

    //  Whether a counting receiver has left with its mark.
    bool is_mark_spent = false;

    //  For a publisher: the progress, and when it last changed, in ms.
    uint64_t pulled_frames = 0;
    uint64_t progress = 0;
    uint64_t progress_time = 0;

    //  Whether it has dropped a message for a pipe that has since ended.
    bool has_missed = false;

    //  Whether the account lists the session, and a call waits for its peer.
    bool is_listed = false;
    bool is_peer_awaited = false;
};
}

#endif
