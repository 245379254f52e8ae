//  The zsys_init that the Windows binary exports. It adds two things that libczmq does only on Unix: it is
//  thread-safe, and it terminates CZMQ's context at process exit, which delivers lingering messages.

#include "../../native/system/system.h"

void *zsys_init (void);
void zsys_shutdown (void);
int zmq_ctx_shutdown (void *context);

static SRWLOCK s_lock = SRWLOCK_INIT;
static bool s_is_registered;

//  Shuts down the context first, because running actors must stop before their sockets are closed.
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
