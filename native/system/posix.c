//  system.h for Linux and macOS.

#if !defined (_WIN32)
#include "system.h"
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

bool
system_start_thread (void *(*function) (void *), void *argument)
{
    pthread_attr_t attributes;
    pthread_t thread;
    sigset_t all, before;
    if (pthread_attr_init (&attributes) != 0)
        return false;
    pthread_attr_setdetachstate (&attributes, PTHREAD_CREATE_DETACHED);
    sigfillset (&all);
    pthread_sigmask (SIG_SETMASK, &all, &before);
    int reason = pthread_create (&thread, &attributes, function, argument);
    pthread_sigmask (SIG_SETMASK, &before, NULL);
    pthread_attr_destroy (&attributes);
    return reason == 0;
}

void
system_complain (const char *text, size_t size)
{
    if (write (STDERR_FILENO, text, size) < 0)
        return;
}

void
system_reset_signals (void)
{
    signal (SIGHUP, SIG_DFL);
    signal (SIGINT, SIG_DFL);
    signal (SIGTERM, SIG_DFL);
}

//  libuv counts the signals that its handler has caught, and those that the event loop has seen.
bool
system_is_pending (const uv_signal_t *signal)
{
    return signal->caught_signals != signal->dispatched_signals;
}

//  Node's prompt has a handler for Ctrl-C of its own while a line runs, and so has CZMQ where a program wants that. What libuv
//  has is restarted, and what Node begins with is reset.
bool
system_has_own_handler (void)
{
    struct sigaction action;
    return sigaction (SIGINT, NULL, &action) == 0 && action.sa_handler != SIG_DFL && action.sa_handler != SIG_IGN
        && (action.sa_flags & (SA_RESTART | SA_RESETHAND)) == 0;
}

bool
system_at_exit (void (*function) (void))
{
    return atexit (function) == 0;
}

#endif
