//  An actor with the program's own function, which runs a loop.

static int
s_on_command (zloop_t *loop, zsock_t *pipe, void *prefix)
{
    char *command = zstr_recv (pipe);
    if (streq (command, "$TERM"))
        return -1;
    return zstr_sendf (pipe, "%s %s", (char *) prefix, command);
}

static void
s_echo (zsock_t *pipe, void *prefix)
{
    zloop_t *loop = zloop_new ();
    zloop_reader (loop, pipe, s_on_command, prefix);
    zsock_signal (pipe, 0);
    zloop_start (loop);
    zloop_destroy (&loop);
    memcpy (prefix, "done", 5);
}

static void
actors (void)
{
    char *prefix = strdup ("echo");
    zactor_t *actor = zactor_new (s_echo, prefix);
    printf ("is an actor %d\n", zactor_is (actor));
    zstr_send (actor, "one");
    printf ("%s\n", zstr_recv (actor));
    zclock_sleep (120);
    zstr_send (actor, "two");
    zpoller_t *poller = zpoller_new (actor, NULL);
    printf ("%s\n", zstr_recv (zpoller_wait (poller, -1)));
    zpoller_destroy (&poller);
    zactor_destroy (&actor);
    printf ("%s %d\n", prefix, actor == NULL);
    free (prefix);
}
