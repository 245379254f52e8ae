//  zsys_init, as the file for Windows exports it. It adds what libczmq does on Unix alone: two threads may call it at once, and process exit
//  terminates CZMQ's context, which delivers the messages that linger there.

#include "../../native/system/system.h"

void *zsys_init (void);
void zsys_shutdown (void);
int zmq_ctx_shutdown (void *context);

static SRWLOCK s_lock = SRWLOCK_INIT;
static bool s_is_registered;

//  Actors that still run must stop before their sockets are closed.
static void
s_at_exit (void)
{
    zmq_ctx_shutdown (zsys_init ());
    zsys_shutdown ();
}

void *
windows_zsys_init (void)
{
    AcquireSRWLockExclusive (&s_lock);
    void *context = zsys_init ();
    if (context && !s_is_registered)
        s_is_registered = system_at_exit (s_at_exit);
    ReleaseSRWLockExclusive (&s_lock);
    return context;
}
