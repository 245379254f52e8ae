//  Helper functions shared by the other files of the addon.

#include "addon.h"
#include <stdlib.h>
#include <uv.h>

int64_t
addon_now (void)
{
    return (int64_t) (uv_hrtime () / 1000000);
}

napi_value
addon_throw (napi_env env, const char *message)
{
    bool pending = false;
    if (napi_is_exception_pending (env, &pending) == napi_ok && !pending)
        napi_throw_error (env, "ERR_CZMQ_ADDON", message);
    return NULL;
}

napi_status
addon_read_arguments (napi_env env, napi_callback_info info, instance_t **instance, size_t addresses, void **address, size_t numbers, int32_t *number)
{
    size_t count = 5;
    napi_value arguments [5];
    napi_status status = napi_get_cb_info (env, info, &count, arguments, NULL, (void **) instance);
    for (size_t index = 0; status == napi_ok && index < addresses; index++) {
        uint64_t value = 0;
        bool lossless;
        status = napi_get_value_bigint_uint64 (env, arguments [index], &value, &lossless);
        address [index] = (void *) (uintptr_t) value;
    }
    for (size_t index = 0; status == napi_ok && index < numbers; index++) {
        napi_valuetype type;
        number [index] = OWN_LINGER;
        status = napi_typeof (env, arguments [addresses + index], &type);
        if (status == napi_ok && type != napi_null)
            status = napi_get_value_int32 (env, arguments [addresses + index], &number [index]);
    }
    return status == napi_ok && (count != addresses + numbers || !(*instance)->configured)? napi_invalid_arg: status;
}

napi_status
addon_read_address (napi_env env, napi_callback_info info, instance_t **instance, void **address, size_t numbers, int32_t *number)
{
    napi_status status = addon_read_arguments (env, info, instance, 1, address, numbers, number);
    return status == napi_ok && !*address? napi_invalid_arg: status;
}

uint64_t *
addon_read_address_array (napi_env env, napi_callback_info info, instance_t **instance, napi_value *array, size_t length)
{
    size_t count = 1, actual_length;
    napi_typedarray_type type;
    void *elements;
    if (napi_get_cb_info (env, info, &count, array, NULL, (void **) instance) != napi_ok
    ||  napi_get_typedarray_info (env, *array, &type, &actual_length, &elements, NULL, NULL) != napi_ok)
        return NULL;
    return type == napi_biguint64_array && actual_length == length? (uint64_t *) elements: NULL;
}

static void
s_free_bound (napi_env env, void *data, void *hint)
{
    (void) env;
    (void) hint;
    free (data);
}

napi_value
addon_bind_to_socket (napi_env env, napi_callback_info info, const char *name, napi_callback callback)
{
    instance_t *instance;
    void *socket;
    napi_value function;
    CHECK (addon_read_arguments (env, info, &instance, 1, &socket, 0, NULL));
    bound_socket_t *self = (bound_socket_t *) malloc (sizeof (bound_socket_t));
    if (!self)
        return addon_throw (env, "out of memory");
    self->instance = instance;
    self->socket = socket;
    if (napi_create_function (env, name, NAPI_AUTO_LENGTH, callback, self, &function) != napi_ok
    ||  napi_add_finalizer (env, function, self, s_free_bound, NULL, NULL) != napi_ok) {
        free (self);
        return addon_throw (env, "cannot create a function for the socket");
    }
    return function;
}

void
addon_finish_cleanup (instance_t *instance)
{
    if (instance->ending && instance->open == 0 && instance->hook) {
        napi_async_cleanup_hook_handle hook = instance->hook;
        instance->hook = NULL;
        napi_remove_async_cleanup_hook (hook);
    }
}
