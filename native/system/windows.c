//  Implements system.h for Windows.

#if defined (_WIN32)
#include "imports.h"
#include "system.h"
#include <limits.h>
#include <process.h>
#include <stdlib.h>

typedef struct {
    void *(*function) (void *);
    void *argument;
} start_t;

static unsigned __stdcall
s_run (void *argument)
{
    start_t start = *(start_t *) argument;
    free (argument);
    start.function (start.argument);
    return 0;
}

bool
system_start_thread (void *(*function) (void *), void *argument)
{
    start_t *start = (start_t *) malloc (sizeof (start_t));
    if (!start)
        return false;
    *start = (start_t) { function, argument };
    HANDLE thread = (HANDLE) _beginthreadex (NULL, 0, s_run, start, 0, NULL);
    if (!thread) {
        free (start);
        return false;
    }
    CloseHandle (thread);
    return true;
}

bool
system_yield (const uv_loop_t *loop)
{
    (void) loop;
    SwitchToThread ();
    return true;
}

void
system_write_stderr (const char *text, size_t size)
{
    DWORD written;
    WriteFile (GetStdHandle (STD_ERROR_HANDLE), text, (DWORD) size, &written, NULL);
}

static BOOL WINAPI
s_end_process (DWORD event)
{
    (void) event;
    return TerminateProcess (GetCurrentProcess (), STATUS_CONTROL_C_EXIT);
}

//  The handler that was added last is called first.
void
system_reset_signals (void)
{
    SetConsoleCtrlHandler (s_end_process, TRUE);
}

static void (*volatile s_observer) (void);

static BOOL WINAPI
s_observe (DWORD event)
{
    void (*observer) (void) = s_observer;
    if (observer && event == CTRL_C_EVENT)
        observer ();
    return FALSE;
}

void
system_observe_interrupts (void (*function) (void))
{
    SetConsoleCtrlHandler (s_observe, FALSE);
    s_observer = function;
    if (function)
        SetConsoleCtrlHandler (s_observe, TRUE);
}

unsigned
system_pending_count (const uv_signal_t *signal)
{
    return signal->pending_signum != 0;
}

int
system_unread_signals (const uv_loop_t *loop)
{
    (void) loop;
    return INT_MAX;
}

unsigned
system_caught_count (const uv_signal_t *signal)
{
    return system_pending_count (signal);
}

uint64_t
system_unsent_bytes (void)
{
    return 0;
}

bool
system_has_own_handler (void)
{
    return false;
}

//  A DLL's exit handlers run inside ExitProcess, after it has killed all other threads, so they cannot wait
//  for libzmq. Node's 'exit' event is too early, because workers are still running. So our handlers run from
//  a hook on the program's call to ExitProcess, which is the last step of exit ().

typedef struct handler_s {
    void (*function) (void);
    struct handler_s *next;
} handler_t;

static SRWLOCK s_lock = SRWLOCK_INIT;   //  Protects the two variables below
static handler_t *s_handlers;           //  In the order in which they run
static uintptr_t s_next_exit;           //  ExitProcess, or another library's hook for it
static bool s_must_fail;                //  Only the exiting thread uses it

static void WINAPI
s_exit_process (UINT code)
{
    AcquireSRWLockExclusive (&s_lock);
    handler_t *each = s_handlers;
    s_handlers = NULL;
    ReleaseSRWLockExclusive (&s_lock);
    for (; each; each = each->next)
        each->function ();
    ((void (WINAPI *) (UINT)) s_next_exit) (code == 0 && s_must_fail? 1: code);
}

static bool
s_add_handler (void (*function) (void), bool is_last)
{
    handler_t *handler = (handler_t *) malloc (sizeof (handler_t));
    if (!handler)
        return false;
    AcquireSRWLockExclusive (&s_lock);
    handler_t **place = &s_handlers;
    while (is_last && *place)
        place = &(*place)->next;
    *handler = (handler_t) { function, *place };
    *place = handler;
    //  If the program does not import ExitProcess, the addon still works, but exit does not wait
    if (!s_next_exit)
        s_next_exit = imports_replace_in_program ((replacement_t) { "ExitProcess", (uintptr_t) s_exit_process });
    ReleaseSRWLockExclusive (&s_lock);
    return true;
}

bool
system_at_exit (void (*function) (void))
{
    return s_add_handler (function, false);
}

//  zsys_init may already have registered libczmq's handler.
bool
system_at_last_exit (void (*function) (void))
{
    return s_add_handler (function, true);
}

void
system_fail_exit (void)
{
    s_must_fail = true;
}

#endif
