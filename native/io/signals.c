//  What JavaScript cannot find out about signals, or do with them.
//
//      signalled ()        true if JavaScript listeners of a signal are still to be called, or if a handler other than libuv's may
//                          have run
//      wasAskedToEnd ()    true if a listener for SIGINT or SIGTERM has received its signal
//      resetSignals ()     lets SIGHUP, SIGINT and SIGTERM end the process

#include "../addon.h"
#include "../system/system.h"

static void
s_look (uv_handle_t *handle, void *found)
{
    if (handle->type == UV_SIGNAL && system_is_pending ((const uv_signal_t *) handle))
        *(bool *) found = true;
}

//  libuv's internal watcher for child processes that exit is not among the handles, so it does not count.
static napi_value
s_signalled (napi_env env, napi_callback_info info)
{
    (void) info;
    bool found = system_has_own_handler ();
    uv_loop_t *loop;
    napi_value answer;
    CHECK (napi_get_uv_event_loop (env, &loop));
    uv_walk (loop, s_look, &found);
    CHECK (napi_get_boolean (env, found, &answer));
    return answer;
}

static void
s_look_for_end (uv_handle_t *handle, void *found)
{
    const uv_signal_t *signal = (const uv_signal_t *) handle;
    if (handle->type == UV_SIGNAL && (signal->signum == SIGINT || signal->signum == SIGTERM) && system_was_caught (signal))
        *(bool *) found = true;
}

static napi_value
s_was_asked_to_end (napi_env env, napi_callback_info info)
{
    (void) info;
    bool found = false;
    uv_loop_t *loop;
    napi_value answer;
    //  Runtimes without libuv have no loop
    if (napi_get_uv_event_loop (env, &loop) == napi_ok && loop)
        uv_walk (loop, s_look_for_end, &found);
    CHECK (napi_get_boolean (env, found, &answer));
    return answer;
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
    { "signalled", s_signalled },
    { "wasAskedToEnd", s_was_asked_to_end },
    { "resetSignals", s_reset_signals },
    { NULL, NULL }
};
