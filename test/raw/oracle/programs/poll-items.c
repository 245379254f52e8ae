//  libzmq's own sockets, messages and zmq_poll.

static void
poll_items (void)
{
    void *context = zmq_ctx_new ();
    void *server = zmq_socket (context, ZMQ_ROUTER);
    void *client = zmq_socket (context, ZMQ_DEALER);
    zmq_setsockopt (client, ZMQ_IDENTITY, "client", 7);
    zmq_bind (server, "inproc://poll");
    zmq_connect (client, "inproc://poll");
    zmq_pollitem_t items [] = { { server, 0, ZMQ_POLLIN, 0 }, { client, 0, ZMQ_POLLOUT, 0 } };
    printf ("without items %d\n", zmq_poll (NULL, 0, 1));
    printf ("first only %d\n", zmq_poll (items, 1, 1));
    zmq_send (client, "Hello", 5, ZMQ_SNDMORE);
    zmq_send_const (client, "World", 5, 0);
    printf ("ready %d\n", zmq_poll (items, 2, -1));
    printf ("revents %d %d\n", items [0].revents, items [1].revents);
    char identity [16] = { 0 };
    printf ("size %d\n", zmq_recv (server, identity, 16, 0));
    printf ("identity %s\n", identity);
    zmq_msg_t part;
    zmq_msg_init (&part);
    while (zmq_msg_recv (&part, server, ZMQ_DONTWAIT) != -1)
        printf ("%.5s, more %d\n", (char *) zmq_msg_data (&part), zmq_msg_more (&part));
    printf ("%s\n", zmq_strerror (zmq_errno ()));
    zmq_msg_close (&part);
    zmq_close (server);
    zmq_close (client);
    printf ("terminated %d\n", zmq_ctx_term (context));
}
