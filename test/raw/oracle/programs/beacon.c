//  Two zbeacon actors, of which one hears the other. It broadcasts, so it runs in a network namespace.

static void
beacon (void)
{
    zactor_t *speaker = zactor_new (zbeacon, NULL);
    zsock_send (speaker, "si", "CONFIGURE", 9999);
    char *address = zstr_recv (speaker);
    zactor_t *listener = zactor_new (zbeacon, NULL);
    zsock_send (listener, "si", "CONFIGURE", 9999);
    printf ("same address %d\n", streq (zstr_recv (listener), address));
    zsock_send (listener, "sb", "SUBSCRIBE", "NODE", (size_t) 4);
    zsock_send (speaker, "sbi", "PUBLISH", "NODE/1", (size_t) 6, 10);
    printf ("from the speaker %d\n", streq (zstr_recv (listener), address));
    zframe_t *content = zframe_recv (listener);
    printf ("%s\n", zframe_strdup (content));
    zframe_destroy (&content);
    zactor_destroy (&speaker);
    zactor_destroy (&listener);
}
