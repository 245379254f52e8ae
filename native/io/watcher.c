//  Notifies the event loop when a ZeroMQ socket is ready.
//
//      watch (descriptor: number, callback: () => void)    returns a watcher, stopped and unreferenced
//      start, stop, reference, unreference, close (watcher)
//
//  After an error on the descriptor, libuv stops the watcher, and the callback receives true.

#include "../addon.h"
#include <stdlib.h>
#include <uv.h>

struct watcher_s {
    uv_poll_t poll;
    instance_t *instance;
    napi_ref callback;
    napi_async_context context;
    watcher_t *next;
    watcher_t **link;                   //  The list pointer that points to this watcher
    bool closing;
    bool collected;                     //  The JavaScript object was garbage-collected
    bool closed;                        //  libuv has closed the handle
};

static void
s_free_when_done (watcher_t *self)
{
    if (self->collected && self->closed)
        free (self);
}

static void
s_on_closed (uv_handle_t *handle)
{
    watcher_t *self = (watcher_t *) handle->data;
    instance_t *instance = self->instance;
    self->closed = true;
    instance->open--;
    s_free_when_done (self);
    addon_finish_cleanup (instance);
}

static void
s_close (watcher_t *self)
{
    if (self->closing)
        return;
    self->closing = true;
    *self->link = self->next;
    if (self->next)
        self->next->link = self->link;
    napi_env env = self->instance->env;
    if (self->callback)
        napi_delete_reference (env, self->callback);
    if (self->context)
        napi_async_destroy (env, self->context);
    self->callback = NULL;
    self->context = NULL;
    uv_close ((uv_handle_t *) &self->poll, s_on_closed);
}

static void
s_on_ready (uv_poll_t *handle, int status, int events)
{
    (void) events;
    watcher_t *self = (watcher_t *) handle->data;
    napi_env env = self->instance->env;
    napi_handle_scope scope;
    if (self->closing || napi_open_handle_scope (env, &scope) != napi_ok)
        return;
    napi_value callback, receiver, result, failed = NULL;
    if (napi_get_reference_value (env, self->callback, &callback) == napi_ok
    &&  napi_get_global (env, &receiver) == napi_ok
    &&  (status >= 0 || napi_get_boolean (env, true, &failed) == napi_ok)
    &&  napi_make_callback (env, self->context, receiver, callback, status < 0, &failed, &result) == napi_pending_exception) {
        napi_value error;
        if (napi_get_and_clear_last_exception (env, &error) == napi_ok)
            napi_fatal_exception (env, error);
    }
    napi_close_handle_scope (env, scope);
}

static void
s_on_collected (napi_env env, void *data, void *hint)
{
    (void) env;
    (void) hint;
    watcher_t *self = (watcher_t *) data;
    s_close (self);
    self->collected = true;
    s_free_when_done (self);
}

//  Returns the watcher in a call's first argument, or throws and returns NULL.
static watcher_t *
s_read_watcher_argument (napi_env env, napi_callback_info info)
{
    size_t count = 1;
    napi_value value;
    void *watcher = NULL;
    napi_valuetype type;
    if (napi_get_cb_info (env, info, &count, &value, NULL, NULL) != napi_ok
    ||  count < 1
    ||  napi_typeof (env, value, &type) != napi_ok
    ||  type != napi_external
    ||  napi_get_value_external (env, value, &watcher) != napi_ok)
        addon_throw (env, "not a watcher");
    return (watcher_t *) watcher;
}

static napi_value
s_start (napi_env env, napi_callback_info info)
{
    watcher_t *self = s_read_watcher_argument (env, info);
    if (self && !self->closing && uv_poll_start (&self->poll, UV_READABLE, s_on_ready) != 0)
        return addon_throw (env, "uv_poll_start failed");
    return NULL;
}

static napi_value
s_stop (napi_env env, napi_callback_info info)
{
    watcher_t *self = s_read_watcher_argument (env, info);
    if (self && !self->closing)
        uv_poll_stop (&self->poll);
    return NULL;
}

static napi_value
s_reference (napi_env env, napi_callback_info info)
{
    watcher_t *self = s_read_watcher_argument (env, info);
    if (self && !self->closing)
        uv_ref ((uv_handle_t *) &self->poll);
    return NULL;
}

static napi_value
s_unreference (napi_env env, napi_callback_info info)
{
    watcher_t *self = s_read_watcher_argument (env, info);
    if (self && !self->closing)
        uv_unref ((uv_handle_t *) &self->poll);
    return NULL;
}

static napi_value
s_close_watcher (napi_env env, napi_callback_info info)
{
    watcher_t *self = s_read_watcher_argument (env, info);
    if (self)
        s_close (self);
    return NULL;
}

static watcher_t *
s_watcher_new (instance_t *instance, uv_loop_t *loop, int64_t descriptor)
{
    watcher_t *self = (watcher_t *) calloc (1, sizeof (watcher_t));
    if (!self)
        return NULL;
    if (uv_poll_init_socket (loop, &self->poll, (uv_os_sock_t) descriptor) != 0) {
        free (self);
        return NULL;
    }
    self->instance = instance;
    self->poll.data = self;
    self->next = instance->watchers;
    self->link = &instance->watchers;
    if (self->next)
        self->next->link = &self->next;
    instance->watchers = self;
    instance->open++;
    uv_unref ((uv_handle_t *) &self->poll);
    return self;
}

static napi_value
s_watch (napi_env env, napi_callback_info info)
{
    size_t count = 2;
    napi_value arguments [2], name, external;
    instance_t *instance;
    int64_t descriptor;
    uv_loop_t *loop;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_int64 (env, arguments [0], &descriptor));
    CHECK (napi_get_uv_event_loop (env, &loop));
    CHECK (napi_create_string_utf8 (env, "czmq:socket", NAPI_AUTO_LENGTH, &name));
    watcher_t *self = instance->ending? NULL: s_watcher_new (instance, loop, descriptor);
    if (!self)
        return addon_throw (env, "the descriptor cannot be watched");
    if (napi_create_external (env, self, s_on_collected, NULL, &external) != napi_ok) {
        self->collected = true;         //  No object exists, so no finalizer will run
        s_close (self);
        return addon_throw (env, "napi_create_external failed");
    }
    if (napi_create_reference (env, arguments [1], 1, &self->callback) != napi_ok
    ||  napi_async_init (env, NULL, name, &self->context) != napi_ok) {
        s_close (self);
        return addon_throw (env, "cannot store the callback of the watcher");
    }
    return external;
}

void
watcher_close_all (instance_t *instance)
{
    while (instance->watchers)
        s_close (instance->watchers);
}

const export_t watcher_exports [] = {
    { "watch", s_watch },
    { "start", s_start },
    { "stop", s_stop },
    { "reference", s_reference },
    { "unreference", s_unreference },
    { "close", s_close_watcher },
    { NULL, NULL }
};
