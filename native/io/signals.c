//  After a signal has interrupted a call, decides whether that signal was meant for the program.
//
//      signalled ()        true if JavaScript listeners of a signal are still to be called, or if a handler other than libuv's may
//                          have run

#include "../addon.h"
#include "../system/system.h"

static void
s_look (uv_handle_t *handle, void *found)
{
    if (handle->type == UV_SIGNAL && system_is_pending ((const uv_signal_t *) handle))
        *(bool *) found = true;
}

//  What libuv has for itself, to learn of children that end, is not among the handles.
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

const export_t signals_exports [] = {
    { "signalled", s_signalled },
    { NULL, NULL }
};
