//  Creates, sends, receives and destroys messages with frames of 32 bytes, over inproc in one thread.
//
//      frames zstr|zframe|zmsg|walk    reads counts from stdin

#include <czmq.h>
#include "turns.h"

static const char s_data [] = "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx";

static void
s_transfer_string (void *sender, void *receiver)
{
    assert (zstr_send (sender, s_data) == 0);
    char *string = zstr_recv (receiver);
    assert (string);
    zstr_free (&string);
}

static void
s_transfer_frame (void *sender, void *receiver)
{
    zframe_t *frame = zframe_new (s_data, sizeof s_data - 1);
    assert (zframe_send (&frame, sender, 0) == 0);
    frame = zframe_recv (receiver);
    assert (frame);
    zframe_destroy (&frame);
}

static zmsg_t *
s_pass_message (void *sender, void *receiver)
{
    zmsg_t *message = zmsg_new ();
    for (int part = 0; part < 3; part++)
        zmsg_addmem (message, s_data, sizeof s_data - 1);
    assert (zmsg_send (&message, sender) == 0);
    message = zmsg_recv (receiver);
    assert (message);
    return message;
}

static void
s_transfer_message (void *sender, void *receiver)
{
    zmsg_t *message = s_pass_message (sender, receiver);
    zmsg_destroy (&message);
}

static void
s_walk_message (void *sender, void *receiver)
{
    zmsg_t *message = s_pass_message (sender, receiver);
    size_t size = 0;
    for (zframe_t *frame = zmsg_first (message); frame; frame = zmsg_next (message))
        size += zframe_size (frame);
    assert (size == 3 * (sizeof s_data - 1));
    zmsg_destroy (&message);
}

int
main (int argc, char *argv [])
{
    if (argc < 2) {
        fprintf (stderr, "usage: frames zstr|zframe|zmsg|walk\n");
        return 2;
    }
    void (*transfer) (void *, void *) =
        streq (argv [1], "zstr")? s_transfer_string: streq (argv [1], "zframe")? s_transfer_frame:
        streq (argv [1], "zmsg")? s_transfer_message: s_walk_message;
    void *context = zmq_ctx_new ();
    void *receiver = zmq_socket (context, ZMQ_PULL);
    void *sender = zmq_socket (context, ZMQ_PUSH);
    assert (zmq_bind (receiver, "inproc://benchmark") == 0);
    assert (zmq_connect (sender, "inproc://benchmark") == 0);
    while (s_has_work (1))
        transfer (sender, receiver);
    zmq_close (sender);
    zmq_close (receiver);
    zmq_ctx_term (context);
    return 0;
}
