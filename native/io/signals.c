//  Signal handling that is not possible in JavaScript.
//
//      signalled (wanted)          returns true if a signal's JavaScript listeners are pending, or if a
//                                  handler other than libuv's may have run; bit N of `wanted` is signal N
//      takeTermination (counts)    returns true if SIGINT or SIGTERM has arrived since `counts` was updated,
//                                  and its listeners have not started; updates `counts`
//      catchInterrupts (flags)     sets the two C variables at these addresses on SIGINT and SIGTERM;
//                                  null turns this off
//      interruptCount ()           returns the number of signals that catchInterrupts has caught
//      wasAskedToEnd ()            returns true if SIGINT or SIGTERM was delivered to a listener
//      resetSignals ()             lets SIGHUP, SIGINT and SIGTERM kill the process

#include "../addon.h"
#include "../system/system.h"

typedef struct {
    uint32_t wanted;
    bool found;
} search_t;

static void
s_find_pending_signal (uv_handle_t *handle, void *argument)
{
    search_t *search = (search_t *) argument;
    const uv_signal_t *signal = (const uv_signal_t *) handle;
    if (handle->type == UV_SIGNAL && system_pending_count (signal) && (signal->signum > 31 || (search->wanted >> signal->signum) & 1))
        search->found = true;
}

//  uv_walk skips libuv's internal SIGCHLD watcher, so the exit of a child process does not count as a signal.
static napi_value
s_was_signalled (napi_env env, napi_callback_info info)
{
    size_t count = 1;
    search_t search = { 0, system_has_own_handler () };
    uv_loop_t *loop;
    napi_value argument, js_result;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, NULL));
    CHECK (napi_get_value_uint32 (env, argument, &search.wanted));
    CHECK (napi_get_uv_event_loop (env, &loop));
    uv_walk (loop, s_find_pending_signal, &search);
    CHECK (napi_get_boolean (env, search.found, &js_result));
    return js_result;
}

//  With fewer handles, a search costs less than the system call that could rule it out.
enum { MANY_HANDLES = 100 };

typedef struct {
    uint32_t *counts;       //  How often SIGINT and SIGTERM had arrived at the last search
    int other_pending;      //  The number of pending signals other than SIGINT and SIGTERM
    int new_count;          //  How often they have arrived since then, if they are still pending
} termination_search_t;

static void
s_find_new_termination (uv_handle_t *handle, void *argument)
{
    termination_search_t *search = (termination_search_t *) argument;
    const uv_signal_t *signal = (const uv_signal_t *) handle;
    if (handle->type != UV_SIGNAL || signal->signum == 0)
        return;
    //  Read in this order, so that a signal that arrives in between is found by the next search
    unsigned caught = system_caught_count (signal);
    unsigned pending = system_pending_count (signal);
    if (signal->signum == SIGINT || signal->signum == SIGTERM) {
        uint32_t *count = &search->counts [signal->signum == SIGTERM];
        if (pending > 0)
            search->new_count += (int) (caught - *count);
        *count = caught;
    }
    else
        search->other_pending += (int) pending;
}

//  libuv counts a signal as pending until its listeners and their microtasks have returned. A cleanup that
//  runs there must not be interrupted, so a signal counts only while the event loop has not read it. If
//  it has read one of the new signals, the others are taken for copies that a parent has forwarded.
static napi_value
s_take_termination (napi_env env, napi_callback_info info)
{
    size_t count = 1, length;
    termination_search_t search = { NULL, 0, 0 };
    uv_loop_t *loop;
    napi_typedarray_type type;
    napi_value argument, js_result;
    CHECK (napi_get_uv_event_loop (env, &loop));
    bool always_searches = loop->active_handles < MANY_HANDLES;
    if (always_searches || system_unread_signals (loop) > 0) {
        CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, NULL));
        CHECK (napi_get_typedarray_info (env, argument, &type, &length, (void **) &search.counts, NULL, NULL));
        if (type != napi_uint32_array || length != 2)
            return addon_throw (env, "takeTermination was called with invalid arguments");
        uv_walk (loop, s_find_new_termination, &search);
    }
    //  If searches are skipped, a new signal that has been read may be of any age
    int required = search.other_pending + (always_searches? search.new_count: 1);
    CHECK (napi_get_boolean (env, search.new_count > 0 && system_unread_signals (loop) >= required, &js_result));
    return js_result;
}

static volatile int *s_flags [2];
static volatile uint32_t s_interrupt_count;

//  Runs in a signal handler.
static void
s_on_interrupt (void)
{
    s_interrupt_count = s_interrupt_count + 1;
    *s_flags [0] = 1;
    *s_flags [1] = 1;
}

static napi_value
s_catch_interrupts (napi_env env, napi_callback_info info)
{
    size_t count = 1, length = 0;
    napi_value argument;
    napi_typedarray_type type;
    bool has_flags;
    uint64_t *addresses;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, NULL));
    CHECK (napi_is_typedarray (env, argument, &has_flags));
    if (has_flags) {
        CHECK (napi_get_typedarray_info (env, argument, &type, &length, (void **) &addresses, NULL, NULL));
        if (type != napi_biguint64_array || length != 2 || !addresses [0] || !addresses [1])
            return addon_throw (env, "catchInterrupts was called with invalid arguments");
        for (size_t index = 0; index < length; index++)
            s_flags [index] = (volatile int *) (uintptr_t) addresses [index];
    }
    system_observe_interrupts (has_flags? s_on_interrupt: NULL);
    return NULL;
}

static napi_value
s_get_interrupt_count (napi_env env, napi_callback_info info)
{
    (void) info;
    napi_value js_result;
    CHECK (napi_create_uint32 (env, s_interrupt_count, &js_result));
    return js_result;
}

static void
s_find_termination_signal (uv_handle_t *handle, void *found)
{
    const uv_signal_t *signal = (const uv_signal_t *) handle;
    if (handle->type == UV_SIGNAL && (signal->signum == SIGINT || signal->signum == SIGTERM) && system_caught_count (signal))
        *(bool *) found = true;
}

static napi_value
s_was_asked_to_end (napi_env env, napi_callback_info info)
{
    (void) info;
    bool found = false;
    uv_loop_t *loop;
    napi_value js_result;
    //  Runtimes without libuv have no loop
    if (napi_get_uv_event_loop (env, &loop) == napi_ok && loop)
        uv_walk (loop, s_find_termination_signal, &found);
    CHECK (napi_get_boolean (env, found, &js_result));
    return js_result;
}

static napi_value
s_reset_signals (napi_env env, napi_callback_info info)
{
    (void) env;
    (void) info;
    system_reset_signals ();
    return NULL;
}

const export_t signals_exports [] = {
    { "signalled", s_was_signalled },
    { "takeTermination", s_take_termination },
    { "catchInterrupts", s_catch_interrupts },
    { "interruptCount", s_get_interrupt_count },
    { "wasAskedToEnd", s_was_asked_to_end },
    { "resetSignals", s_reset_signals },
    { NULL, NULL }
};
