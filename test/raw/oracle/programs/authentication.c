//  zauth accepts one password and rejects another.

static void
s_log_in (const char *password)
{
    zsock_t *server = zsock_new (ZMQ_PULL);
    zsock_set_zap_domain (server, "global");
    zsock_set_plain_server (server, 1);
    zactor_t *monitor = zactor_new (zmonitor, server);
    zstr_sendx (monitor, "LISTEN", "HANDSHAKE_SUCCEEDED", "HANDSHAKE_FAILED_AUTH", NULL);
    zstr_send (monitor, "START");
    zsock_wait (monitor);
    zsock_t *client = zsock_new (ZMQ_PUSH);
    zsock_set_plain_username (client, "admin");
    zsock_set_plain_password (client, password);
    zsock_connect (client, "tcp://127.0.0.1:%d", zsock_bind (server, "tcp://127.0.0.1:*"));
    printf ("%s: %s\n", password, zstr_recv (monitor));
    zactor_destroy (&monitor);
    zsock_destroy (&client);
    zsock_destroy (&server);
}

static void
authentication (void)
{
    FILE *file = fopen ("passwords", "w");
    fputs ("admin=secret\n", file);
    fclose (file);
    zactor_t *auth = zactor_new (zauth, NULL);
    zstr_sendx (auth, "PLAIN", "passwords", NULL);
    printf ("configured %d\n", zsock_wait (auth));
    s_log_in ("secret");
    s_log_in ("wrong");
    zactor_destroy (&auth);
    printf ("deleted %d\n", zsys_file_delete ("passwords"));
}
