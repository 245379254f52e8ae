//  Functions that differ between operating systems: see posix.c and windows.c. Everything else uses libuv.

#ifndef SYSTEM_H_INCLUDED
#define SYSTEM_H_INCLUDED

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

//  Whether a thread can wait for one millisecond. On Windows it waits for the next tick of the clock, up to 16.
#if defined (_WIN32)
enum { SYSTEM_HAS_SHORT_WAITS = false };
#else
enum { SYSTEM_HAS_SHORT_WAITS = true };
#endif

//  Starts a detached thread with all signals blocked, because these are for Node.
bool
    system_start_thread (void *(*function) (void *), void *argument);

//  Lets other threads run, unless the loop has events to handle; returns whether it did. Windows does not show these.
bool
    system_yield (const uv_loop_t *loop);

//  Writes to stderr, and ignores errors.
void
    system_write_stderr (const char *text, size_t size);

//  Lets signals end the process from now on, because JavaScript listeners can no longer run.
void
    system_reset_signals (void);

//  Calls `function` in the handlers of SIGINT and SIGTERM, before libuv's own handlers, which must be installed.
//  NULL undoes that.
void
    system_observe_interrupts (void (*function) (void));

//  Whether listeners of the signal are still to be called.
bool
    system_is_pending (const uv_signal_t *signal);

//  Whether the signal has been received. Windows only knows that until the listeners are called.
bool
    system_was_caught (const uv_signal_t *signal);

#if !defined (_WIN32)
//  Returns the bytes in the system's send queue of a connection; 0 for any other descriptor.
int
    system_unsent_of (int descriptor);
#endif

//  Returns the bytes in the system's send queues, of the connections that have a backlog; 0 on Windows.
uint64_t
    system_unsent_bytes (void);

//  Whether something other than libuv handles Ctrl-C.
bool
    system_has_own_handler (void);

//  Registers a function that runs at process exit, after all JavaScript. Returns false if that fails.
bool
    system_at_exit (void (*function) (void));

#endif
