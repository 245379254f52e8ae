//  A reader that replaces itself with a poller, which adds a ticket.

static int
s_on_ticket (zloop_t *loop, int id, void *arg)
{
    printf ("ticket %d %s\n", id, (char *) arg);
    return -1;
}

static int
s_on_item (zloop_t *loop, zmq_pollitem_t *item, void *arg)
{
    printf ("poller %d %s\n", item->revents, zstr_recv (item->socket));
    zloop_poller_end (loop, item);
    zloop_ticket_delete (loop, zloop_ticket (loop, s_on_ticket, "deleted"));
    zloop_ticket (loop, s_on_ticket, "due");
    return 0;
}

static int
s_on_reader (zloop_t *loop, zsock_t *reader, void *arg)
{
    printf ("reader %s\n", zstr_recv (reader));
    zloop_reader_end (loop, reader);
    zmq_pollitem_t item = { .socket = zsock_resolve (reader), .events = ZMQ_POLLIN };
    zloop_poller (loop, &item, s_on_item, NULL);
    return zstr_send (arg, "second");
}

static void
loop_readers (void)
{
    zsock_t *input = zsock_new_pull ("inproc://loop-readers");
    zsock_t *output = zsock_new_push ("inproc://loop-readers");
    zloop_t *loop = zloop_new ();
    zloop_set_ticket_delay (loop, 1);
    zloop_set_verbose (loop, 0);
    zloop_reader (loop, input, s_on_reader, output);
    zstr_send (output, "first");
    printf ("result %d\n", zloop_start (loop));
    zloop_destroy (&loop);
    zsock_destroy (&input);
    zsock_destroy (&output);
}
