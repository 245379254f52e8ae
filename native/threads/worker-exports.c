//  Exports the functions of worker-cleanup.c to JavaScript.
//
//      openSocket (context: bigint, kind: number, type: number, linger)
//          returns a socket, or -errno; `kind` is a kind_t, and context 0n is CZMQ's own
//      closeSocket (socket: bigint)
//          closes a tracked socket; returns false if the socket is not tracked
//      keepSocket (socket: bigint, poller: bigint)
//          tracks a socket that was opened elsewhere; `poller` is the void ** of a poller to destroy first, or 0n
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
    instance_t *instance;
    void *context;
    int32_t numbers [3];
    napi_value js_result;
    CHECK (addon_read_arguments (env, info, &instance, 1, &context, 3, numbers));
    int32_t kind = numbers [0], type = numbers [1], linger = numbers [2];
    if (kind < PLAIN || kind > MONITOR)
        return addon_throw (env, "openSocket was called with invalid arguments");
    void *socket = s_create_socket (&instance->zmq, (kind_t) kind, context, type);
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
    napi_value js_result;
    CHECK (addon_read_address (env, info, &instance, &socket, 0, NULL));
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
    instance_t *instance;
    void *addresses [2];
    CHECK (addon_read_arguments (env, info, &instance, 2, addresses, 0, NULL));
    void *socket = addresses [0], *poller = addresses [1];
    if (!socket || (poller && !instance->zmq.poller_destroy))
        return addon_throw (env, "keepSocket was called with invalid arguments");
    tracked_t *tracked = worker_cleanup_track (instance, socket, PLAIN, OWN_LINGER);
    if (!tracked)
        return addon_throw (env, "out of memory");
    tracked->poller = poller;
    return NULL;
}

static napi_value
s_keep_lent (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *addresses [2];
    CHECK (addon_read_arguments (env, info, &instance, 2, addresses, 0, NULL));
    if (!worker_cleanup_track (instance, addresses [1], LENT, OWN_LINGER))
        return addon_throw (env, "out of memory");
    worker_cleanup_forget (instance, addresses [0]);
    return NULL;
}

static napi_value
s_open_context (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    int32_t linger;
    napi_value result;
    CHECK (addon_read_arguments (env, info, &instance, 0, NULL, 1, &linger));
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
    instance_t *instance;
    void *address;
    int32_t numbers [2];
    CHECK (addon_read_address (env, info, &instance, &address, 2, numbers));
    tracked_t *tracked = *worker_cleanup_find_link (instance, address);
    if (tracked) {
        tracked->linger = numbers [0];
        tracked->linger_mode = numbers [1];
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
    CHECK (addon_read_address (env, info, &instance, &context, 1, &linger));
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
    CHECK (addon_read_address (env, info, &instance, &address, 0, NULL));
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
