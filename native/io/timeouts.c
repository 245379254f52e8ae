//  Shortens a socket's timeout for one call, so that a worker does not block. See
//  src/raw/io/interruptible.ts.
//
//      shortenTimeout (socket, option)     sets ZMQ_RCVTIMEO or ZMQ_SNDTIMEO to 1 ms, unless it is 0, and
//                                          returns the previous value; does nothing and returns undefined
//                                          if the socket is invalid or thread-safe
//      restoreTimeout ()                   undoes the last shortenTimeout

#include "../addon.h"

enum { ZMQ_THREAD_SAFE = 81 };

static bool
s_read_option (const functions_t *zmq, void *socket, int option, int *value)
{
    size_t size = sizeof (int);
    return zmq->getsockopt (socket, option, value, &size) == 0;
}

static napi_value
s_shorten_timeout (napi_env env, napi_callback_info info)
{
    size_t count = 2;
    napi_value arguments [2], result;
    instance_t *instance;
    uint64_t address;
    int32_t option;
    bool lossless;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [0], &address, &lossless));
    CHECK (napi_get_value_int32 (env, arguments [1], &option));
    if (!instance->configured || address == 0)
        return addon_throw (env, "shortenTimeout was called with invalid arguments");
    const functions_t *zmq = &instance->zmq;
    void *socket = zmq->zsock_resolve ((void *) (uintptr_t) address);
    int is_shared, timeout, shortest = 1;
    if (!socket || !s_read_option (zmq, socket, ZMQ_THREAD_SAFE, &is_shared) || is_shared
    ||  !s_read_option (zmq, socket, option, &timeout))
        return NULL;
    CHECK (napi_create_int32 (env, timeout, &result));
    if (timeout != 0 && zmq->setsockopt (socket, option, &shortest, sizeof (int)) == 0)
        instance->saved_timeout = (saved_timeout_t) { socket, option, timeout };
    return result;
}

static napi_value
s_restore_timeout (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    CHECK (napi_get_cb_info (env, info, NULL, NULL, NULL, (void **) &instance));
    saved_timeout_t *last = &instance->saved_timeout;
    if (last->socket)
        instance->zmq.setsockopt (last->socket, last->option, &last->timeout, sizeof (int));
    last->socket = NULL;
    return NULL;
}

const export_t timeouts_exports [] = {
    { "shortenTimeout", s_shorten_timeout },
    { "restoreTimeout", s_restore_timeout },
    { NULL, NULL }
};
