//  A poller whose readers change.

static void
poller (void)
{
    zsock_t *first = zsock_new_pull (NULL);
    zsock_t *second = zsock_new_pull ("inproc://poller-2");
    zsock_attach (first, "inproc://poller-1", 1);
    zsock_t *sender = zsock_new_push ("inproc://poller-1,inproc://poller-2");
    zpoller_t *poller = zpoller_new (second, NULL);
    printf ("empty %d\n", zpoller_wait (poller, 1) == NULL);
    printf ("expired %d, terminated %d\n", zpoller_expired (poller), zpoller_terminated (poller));
    zpoller_add (poller, first);
    zstr_send (sender, "one");
    zstr_send (sender, NULL);
    for (int count = 0; count < 2; count++) {
        void *reader = zpoller_wait (poller, -1);
        printf ("first %d: '%s'\n", reader == first, zstr_recv (reader));
        printf ("removed %d\n", zpoller_remove (poller, reader));
    }
    printf ("removed again %d\n", zpoller_remove (poller, first));
    zpoller_destroy (&poller);
    zsock_destroy (&first);
    zsock_destroy (&second);
    zsock_destroy (&sender);
}
