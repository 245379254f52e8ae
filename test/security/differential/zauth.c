//  Runs libczmq's zauth and PULL servers. Reads one command per line from stdin, and prints one reply line
//  for each command. Tabs separate the fields of a line.

#include <czmq.h>

enum { MAX_FIELDS = 8, MAX_SERVERS = 64, ZAP_ENFORCE_DOMAIN = 93 };

static zactor_t *s_auth;
static zsock_t *s_servers [MAX_SERVERS];

static zsock_t *
s_server_new (const char *mechanism, const char *domain, int enforces, const char *secret_key)
{
    zsock_t *self = zsock_new (ZMQ_PULL);
    if (*domain)
        zsock_set_zap_domain (self, domain);
    zmq_setsockopt (zsock_resolve (self), ZAP_ENFORCE_DOMAIN, &enforces, sizeof (enforces));
    if (streq (mechanism, "PLAIN"))
        zsock_set_plain_server (self, 1);
    if (streq (mechanism, "CURVE")) {
        zsock_set_curve_secretkey (self, secret_key);
        zsock_set_curve_server (self, 1);
    }
    printf ("%d", zsock_bind (self, "tcp://127.0.0.1:*"));
    return self;
}

static void
s_print_sender (zsock_t *server)
{
    zframe_t *frame = zframe_recv (server);
    const char *user = zframe_meta (frame, "User-Id"), *name = zframe_meta (frame, "name");
    printf ("%s\t%s", user? user: "", name? name: "");
    zframe_destroy (&frame);
}

static void
s_execute (char **field)
{
    if (streq (field [0], "open"))
        s_auth = zactor_new (zauth, NULL);
    else if (streq (field [0], "close"))
        zactor_destroy (&s_auth);
    else if (streq (field [0], "serve"))
        s_servers [atoi (field [1])] = s_server_new (field [2], field [3], atoi (field [4]), field [5]);
    else if (streq (field [0], "end"))
        zsock_destroy (&s_servers [atoi (field [1])]);
    else if (streq (field [0], "receive"))
        s_print_sender (s_servers [atoi (field [1])]);
    else {
        zstr_sendx (s_auth, field [0], field [1], NULL);
        zsock_wait (s_auth);
    }
}

int
main (void)
{
    zsys_init ();
    zsys_set_logstream (NULL);
    for (char line [4096]; fgets (line, sizeof (line), stdin);) {
        char *field [MAX_FIELDS] = { NULL }, *rest = line;
        line [strcspn (line, "\n")] = 0;
        for (int index = 0; rest && index < MAX_FIELDS; index++)
            field [index] = strsep (&rest, "\t");
        s_execute (field);
        printf ("\n");
        fflush (stdout);
    }
    _exit (0);
}
