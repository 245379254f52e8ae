//  Exports the functions of worker-cleanup.c to JavaScript.
//
//      openSocket (kind: number, context: bigint, type: number, linger)
//          returns a socket, or -errno; `kind` is a kind_t, and context 0n is CZMQ's own
//      closeSocket (socket: bigint)
//          closes a tracked socket; returns false if the socket is not tracked
//      keepSocket (socket: bigint, poller: bigint | null)
//          tracks a socket that was opened elsewhere; `poller` is the void ** of a poller to destroy first
//      keepLent (socket: bigint, list: bigint)
//          instead of a socket, tracks the zlist_t ** whose destruction closes it
//      openContext (linger)
//          returns a context, or -errno
//      keepShared (address: BigUint64Array)
//          tracks the context, if any, whose address is in this array when the worker ends
//      setLinger (address: bigint, linger, mode: number)
//          changes the linger of a tracked socket or context; `mode` is 0 unless it is a default linger
//      endContext (context: bigint, linger)
//          starts terminating a context; returns an id for hasEnded, or 0 if no thread can be started
//      forget (address: bigint)
//          stops tracking a socket that another thread now owns, or an actor's context
//
//  `linger` is in milliseconds; null means that each socket uses its own.

#include "worker-cleanup.h"
#include <stdlib.h>

static void *
s_create_socket (functions_t *zmq, kind_t kind, void *context, int type)
{
    if (kind == COUNTED)
        return zmq->zsys_socket (type, NULL, 0);
    return kind == ZSOCK? zmq->zsock_new (type): zmq->socket (context, type);
}

static napi_value
s_open_socket (napi_env env, napi_callback_info info)
{
    size_t count = 4;
    napi_value arguments [4], js_result;
    napi_valuetype linger_type;
    instance_t *instance;
    uint64_t context;
    int32_t kind, type, linger = OWN_LINGER;
    bool lossless;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_int32 (env, arguments [0], &kind));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [1], &context, &lossless));
    CHECK (napi_get_value_int32 (env, arguments [2], &type));
    CHECK (napi_typeof (env, arguments [3], &linger_type));
    if (linger_type != napi_null)
        CHECK (napi_get_value_int32 (env, arguments [3], &linger));
    if (!instance->configured || kind < PLAIN || kind > MONITOR)
        return addon_throw (env, "openSocket was called with invalid arguments");
    void *socket = s_create_socket (&instance->zmq, (kind_t) kind, (void *) (uintptr_t) context, type);
    if (!socket) {
        CHECK (napi_create_int32 (env, -instance->zmq.error_number (), &js_result));
        return js_result;
    }
    if (!worker_cleanup_track (instance, socket, (kind_t) kind, linger))
        return addon_throw (env, "out of memory");
    CHECK (napi_create_bigint_uint64 (env, (uint64_t) (uintptr_t) socket, &js_result));
    return js_result;
}

static napi_value
s_close_socket (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *socket;
    int32_t none;
    napi_value js_result;
    CHECK (addon_read_address_and_linger (env, info, &instance, &socket, &none));
    tracked_t *tracked = worker_cleanup_unlink (instance, socket);
    if (tracked)
        worker_cleanup_close (&instance->zmq, tracked);
    CHECK (napi_get_boolean (env, tracked != NULL, &js_result));
    free (tracked);
    return js_result;
}

static napi_value
s_keep_socket (napi_env env, napi_callback_info info)
{
    size_t count = 2;
    napi_value arguments [2];
    napi_valuetype type;
    instance_t *instance;
    uint64_t socket, poller = 0;
    bool lossless;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [0], &socket, &lossless));
    CHECK (napi_typeof (env, arguments [1], &type));
    if (type != napi_null)
        CHECK (napi_get_value_bigint_uint64 (env, arguments [1], &poller, &lossless));
    if (!instance->configured || socket == 0 || (poller && !instance->zmq.poller_destroy))
        return addon_throw (env, "keepSocket was called with invalid arguments");
    tracked_t *tracked = worker_cleanup_track (instance, (void *) (uintptr_t) socket, PLAIN, OWN_LINGER);
    if (!tracked)
        return addon_throw (env, "out of memory");
    tracked->poller = (void *) (uintptr_t) poller;
    return NULL;
}

static napi_value
s_keep_lent (napi_env env, napi_callback_info info)
{
    size_t count = 2;
    napi_value arguments [2];
    instance_t *instance;
    uint64_t socket, list;
    bool lossless;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [0], &socket, &lossless));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [1], &list, &lossless));
    if (!worker_cleanup_track (instance, (void *) (uintptr_t) list, LENT, OWN_LINGER))
        return addon_throw (env, "out of memory");
    worker_cleanup_forget (instance, (void *) (uintptr_t) socket);
    return NULL;
}

static napi_value
s_open_context (napi_env env, napi_callback_info info)
{
    size_t count = 1;
    napi_value argument, result;
    napi_valuetype type;
    instance_t *instance;
    int32_t linger = OWN_LINGER;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, (void **) &instance));
    CHECK (napi_typeof (env, argument, &type));
    if (type != napi_null)
        CHECK (napi_get_value_int32 (env, argument, &linger));
    if (!instance->configured)
        return addon_throw (env, "openContext was called before configure");
    void *context = instance->zmq.ctx_new ();
    if (!context) {
        CHECK (napi_create_int32 (env, -instance->zmq.error_number (), &result));
        return result;
    }
    if (!worker_cleanup_track (instance, context, WHOLE_CONTEXT, linger))
        return addon_throw (env, "out of memory");
    CHECK (napi_create_bigint_uint64 (env, (uint64_t) (uintptr_t) context, &result));
    return result;
}

static napi_value
s_keep_shared (napi_env env, napi_callback_info info)
{
    napi_value argument;
    instance_t *instance;
    uint64_t *memory = addon_read_address_array (env, info, &instance, &argument, 1);
    if (!memory)
        return addon_throw (env, "keepShared was called with invalid arguments");
    //  Keeps the memory alive as long as the environment
    CHECK (napi_create_reference (env, argument, 1, &instance->shared_reference));
    instance->shared = memory;
    return NULL;
}

static napi_value
s_set_linger (napi_env env, napi_callback_info info)
{
    size_t count = 3;
    napi_value arguments [3];
    instance_t *instance;
    void *address;
    int32_t linger, mode;
    CHECK (addon_read_address_and_linger (env, info, &instance, &address, &linger));
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, NULL));
    CHECK (napi_get_value_int32 (env, arguments [2], &mode));
    tracked_t *tracked = *worker_cleanup_find_link (instance, address);
    if (tracked) {
        tracked->linger = linger;
        tracked->linger_mode = mode;
    }
    return NULL;
}

static napi_value
s_end_context (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *context;
    int32_t linger;
    napi_value js_result;
    CHECK (addon_read_address_and_linger (env, info, &instance, &context, &linger));
    context_end_t *ending = context_end_new (&instance->zmq, context, linger, false);
    uint32_t id = ending? ending->id: 0;
    free (worker_cleanup_unlink (instance, context));
    if (ending && !context_end_start (ending))
        id = 0;
    CHECK (napi_create_uint32 (env, id, &js_result));
    return js_result;
}

static napi_value
s_forget (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *address;
    int32_t none;
    CHECK (addon_read_address_and_linger (env, info, &instance, &address, &none));
    free (worker_cleanup_unlink (instance, address));
    actor_forget (instance, address);
    return NULL;
}

const export_t worker_cleanup_exports [] = {
    { "openSocket", s_open_socket },
    { "closeSocket", s_close_socket },
    { "keepSocket", s_keep_socket },
    { "keepLent", s_keep_lent },
    { "openContext", s_open_context },
    { "keepShared", s_keep_shared },
    { "setLinger", s_set_linger },
    { "endContext", s_end_context },
    { "forget", s_forget },
    { NULL, NULL }
};
