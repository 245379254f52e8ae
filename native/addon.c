//  The module, and the end of an environment.
//
//      configure (addresses: BigUint64Array)                        once a thread, in the order of functions_t

#include "addon.h"
#include <stdlib.h>
#include <string.h>
#include <uv.h>

//  Changed together with what is exported, so that no other version of the package calls it. See src/raw/library/addon-file.ts.
enum { INTERFACE = 10 };

napi_value
addon_throw (napi_env env, const char *message)
{
    bool pending = false;
    if (napi_is_exception_pending (env, &pending) == napi_ok && !pending)
        napi_throw_error (env, "ERR_CZMQ_ADDON", message);
    return NULL;
}

napi_status
addon_address_and_linger (napi_env env, napi_callback_info info, instance_t **instance, void **address, int32_t *linger)
{
    size_t count = 2;
    napi_value arguments [2];
    napi_valuetype type;
    uint64_t value = 0;
    bool lossless;
    napi_status status = napi_get_cb_info (env, info, &count, arguments, NULL, (void **) instance);
    if (status == napi_ok)
        status = napi_get_value_bigint_uint64 (env, arguments [0], &value, &lossless);
    if (status == napi_ok)
        status = napi_typeof (env, arguments [1], &type);
    *linger = OWN_LINGER;
    if (status == napi_ok && type != napi_null && type != napi_undefined)
        status = napi_get_value_int32 (env, arguments [1], linger);
    if (status == napi_ok && (value == 0 || !(*instance)->configured))
        status = napi_invalid_arg;
    *address = (void *) (uintptr_t) value;
    return status;
}

static void
s_free_bound (napi_env env, void *data, void *hint)
{
    (void) env;
    (void) hint;
    free (data);
}

napi_value
addon_bound_function (napi_env env, napi_callback_info info, const char *name, napi_callback callback)
{
    size_t count = 1;
    napi_value argument, function;
    instance_t *instance;
    uint64_t socket;
    bool lossless;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, (void **) &instance));
    CHECK (napi_get_value_bigint_uint64 (env, argument, &socket, &lossless));
    bound_t *self = instance->configured? (bound_t *) malloc (sizeof (bound_t)): NULL;
    if (!self)
        return addon_throw (env, "there is no function for the socket");
    self->instance = instance;
    self->socket = (void *) (uintptr_t) socket;
    if (napi_create_function (env, name, NAPI_AUTO_LENGTH, callback, self, &function) != napi_ok
    ||  napi_add_finalizer (env, function, self, s_free_bound, NULL, NULL) != napi_ok) {
        free (self);
        return addon_throw (env, "the function cannot be made");
    }
    return function;
}

void
addon_end_if_last (instance_t *instance)
{
    if (instance->ending && instance->open == 0 && instance->hook) {
        napi_async_cleanup_hook_handle hook = instance->hook;
        instance->hook = NULL;
        napi_remove_async_cleanup_hook (hook);
    }
}

static napi_value
s_configure (napi_env env, napi_callback_info info)
{
    size_t count = 1, length = 0;
    napi_value argument;
    napi_typedarray_type type;
    void *addresses;
    instance_t *instance;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, (void **) &instance));
    CHECK (napi_get_typedarray_info (env, argument, &type, &length, &addresses, NULL, NULL));
    if (type != napi_biguint64_array || length * sizeof (uint64_t) != sizeof (functions_t))
        return addon_throw (env, "configure was called with other arguments");
    memcpy (&instance->zmq, addresses, sizeof (functions_t));
    instance->zmq.msg_init (&instance->message);
    instance->configured = true;
    kept_configured (instance);
    return NULL;
}

//  The environment ends: libuv must be done with every watcher before it may go.
static void
s_on_ending (napi_async_cleanup_hook_handle hook, void *data)
{
    instance_t *instance = (instance_t *) data;
    instance->hook = hook;
    instance->ending = true;
    watcher_close_all (instance);
    owners_end_all (instance);
    kept_end_all (instance);
    actor_end_all (instance);
    notes_write_all (instance);
    koffi_end_all (instance);
    lent_end_all ();
    if (instance->configured)
        instance->zmq.msg_close (&instance->message);
    instance->configured = false;
    addon_end_if_last (instance);
}

static void
s_free_instance (napi_env env, void *data, void *hint)
{
    (void) env;
    (void) hint;
    free (data);
}

static const export_t s_exports [] = {
    { "configure", s_configure },
    { NULL, NULL }
};

static uv_once_t s_once = UV_ONCE_INIT;

static void
s_begin (void)
{
    if (!blocks_begin () || !lent_begin () || !ending_begin () || !owners_begin () || !kept_begin () || !koffi_begin ())
        abort ();
}

NAPI_MODULE_INIT ()
{
    uv_once (&s_once, s_begin);
    instance_t *instance = (instance_t *) calloc (1, sizeof (instance_t));
    if (!instance)
        return addon_throw (env, "out of memory");
    instance->env = env;
    if (napi_set_instance_data (env, instance, s_free_instance, NULL) != napi_ok) {
        free (instance);
        return addon_throw (env, "napi_set_instance_data failed");
    }
    CHECK (napi_add_async_cleanup_hook (env, s_on_ending, instance, NULL));
    const export_t *const exported [] = {
        s_exports, watcher_exports, receive_exports, send_exports, room_exports,
        kept_exports, ending_exports, actor_exports, owners_exports, notes_exports, koffi_exports,
        signals_exports, lent_exports, direct_exports,
    };
    for (size_t index = 0; index < sizeof (exported) / sizeof (exported [0]); index++)
        for (const export_t *each = exported [index]; each->name; each++) {
            napi_value function;
            CHECK (napi_create_function (env, each->name, NAPI_AUTO_LENGTH, each->function, instance, &function));
            CHECK (napi_set_named_property (env, exports, each->name, function));
        }
    napi_value version;
    CHECK (napi_create_int32 (env, INTERFACE, &version));
    CHECK (napi_set_named_property (env, exports, "interface", version));
    return exports;
}
