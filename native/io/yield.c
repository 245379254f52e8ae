//  One step of busy-waiting for a message. See src/event-loop/spinner.ts.
//
//      yieldCore ()        yields the CPU and returns true, or returns false if the event loop has events

#include "../addon.h"
#include "../system/system.h"

static napi_value
s_yield_core (napi_env env, napi_callback_info info)
{
    (void) info;
    uv_loop_t *loop;
    napi_value result;
    CHECK (napi_get_uv_event_loop (env, &loop));
    CHECK (napi_get_boolean (env, system_yield (loop), &result));
    return result;
}

const export_t yield_exports [] = {
    { "yieldCore", s_yield_core },
    { NULL, NULL }
};
