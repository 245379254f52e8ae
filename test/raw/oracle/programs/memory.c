//  Memory from malloc in messages, in a configuration walk and in timers.

static int
s_visit (zconfig_t *item, void *arg, int level)
{
    printf ("%s %d %s\n", (char *) arg, level, zconfig_name (item));
    return 1;
}

static void
s_tick (int id, void *arg)
{
    printf ("tick %d %s\n", id, (char *) arg);
}

static void
memory (void)
{
    char *text = malloc (6);
    memcpy (text, "hello", 6);
    zmq_msg_t message;
    zmq_msg_init_data (&message, text, 6, (zmq_free_fn *) free, NULL);
    memcpy (zmq_msg_data (&message), "J", 1);
    char copy [6];
    memcpy (copy, zmq_msg_data (&message), zmq_msg_size (&message));
    printf ("%s, equal %d\n", copy, strcmp (copy, text) == 0);
    zconfig_t *root = zconfig_new ("root", NULL);
    zconfig_put (root, "server/name", text);
    printf ("visited %d\n", zconfig_execute (root, s_visit, copy));
    printf ("%s\n", zconfig_get (root, "server/name", NULL));
    zconfig_destroy (&root);
    void *timers = zmq_timers_new ();
    zmq_timers_add (timers, 1, s_tick, text);
    zmq_timers_cancel (timers, zmq_timers_add (timers, 1, s_tick, "cancelled"));
    zclock_sleep (5);
    zmq_timers_execute (timers);
    zmq_timers_destroy (&timers);
    zmq_msg_close (&message);
    free (NULL);
}
