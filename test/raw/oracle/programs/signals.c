//  A child that exits changes nothing; SIGINT sets the flags and ends loops and pollers.

static int
s_interrupt (zloop_t *loop, int id, void *arg)
{
    kill (getpid (), SIGINT);
    printf ("flags %d %d\n", zsys_interrupted, zctx_interrupted);
    return 0;
}

static void
signals (void)
{
    zsys_catch_interrupts ();
    zsock_t *input = zsock_new_pull (NULL);
    zsock_set_rcvtimeo (input, 60);
    if (fork () == 0) execlp ("sleep", "sleep", "0.02", NULL);
    if (!zstr_recv (input))
        printf ("%s\n", zmq_strerror (zmq_errno ()));
    zloop_t *loop = zloop_new ();
    zloop_timer (loop, 1, 0, s_interrupt, NULL);
    printf ("loop %d\n", zloop_start (loop));
    zpoller_t *poller = zpoller_new (input, NULL);
    printf ("nothing %d\n", zpoller_wait (poller, -1) == NULL);
    printf ("terminated %d\n", zpoller_terminated (poller));
    zpoller_set_nonstop (poller, 1);
    printf ("nothing %d\n", zpoller_wait (poller, 1) == NULL);
    printf ("expired %d\n", zpoller_expired (poller));
    zsys_interrupted = 0;
    kill (getpid (), SIGTERM);
    if (!zstr_recv (input))
        printf ("%s\n", zmq_strerror (zmq_errno ()));
    printf ("flag %d\n", zsys_interrupted);
    zpoller_destroy (&poller);
    zloop_destroy (&loop);
    zsock_destroy (&input);
}
