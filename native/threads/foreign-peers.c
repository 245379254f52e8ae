//  Warns of a peer that the patched libzmq refuses, because it speaks another protocol or ZMTP 1.0.

#include "monitor.h"

static const char s_explanation [] =
    " speaks another protocol or ZMTP 1.0, so this socket exchanges no messages with it. Check the address. "
    "If that program uses libzmq 2, set allowZmtp1: true before bind and connect.";

//  Runs on an I/O thread, which does not know the socket's own thread.
static void
s_warn (const char *endpoint, const char *peer)
{
    failures_t source = { .owner = warnings_find_listener (), .may_block = true };
    warnings_add (&source, "CZMQ_OTHER_PROTOCOL", (const char *[]) { endpoint, ": the program at ", peer, s_explanation, NULL });
}

void
foreign_peers_configure (const functions_t *zmq)
{
    if (zmq->set_foreign_peer_handler)
        zmq->set_foreign_peer_handler (s_warn);
}
