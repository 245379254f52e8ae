//  Weak references that the garbage collector clears immediately, without an event loop iteration. See
//  src/handles/sweeper.ts.
//
//      createWeak (object)                 returns a reference, as a bigint
//      isWeakCleared (reference: bigint)   returns true if the object was garbage-collected
//      deleteWeak (reference: bigint)      frees the reference
//      adjustMemory (bytes: number)        reports a change in external memory use to V8

#include "../addon.h"

static napi_status
s_read_first_argument (napi_env env, napi_callback_info info, napi_value *argument)
{
    size_t count = 1;
    return napi_get_cb_info (env, info, &count, argument, NULL, NULL);
}

static napi_status
s_read_reference_argument (napi_env env, napi_callback_info info, napi_ref *reference)
{
    napi_value argument;
    uint64_t address = 0;
    bool lossless;
    napi_status status = s_read_first_argument (env, info, &argument);
    if (status == napi_ok)
        status = napi_get_value_bigint_uint64 (env, argument, &address, &lossless);
    *reference = (napi_ref) (uintptr_t) address;
    return status;
}

static napi_value
s_create_weak (napi_env env, napi_callback_info info)
{
    napi_value object, result;
    napi_ref reference;
    CHECK (s_read_first_argument (env, info, &object));
    CHECK (napi_create_reference (env, object, 0, &reference));
    CHECK (napi_create_bigint_uint64 (env, (uintptr_t) reference, &result));
    return result;
}

static napi_value
s_is_weak_cleared (napi_env env, napi_callback_info info)
{
    napi_ref reference;
    napi_value object, result;
    CHECK (s_read_reference_argument (env, info, &reference));
    CHECK (napi_get_reference_value (env, reference, &object));
    CHECK (napi_get_boolean (env, object == NULL, &result));
    return result;
}

static napi_value
s_delete_weak (napi_env env, napi_callback_info info)
{
    napi_ref reference;
    CHECK (s_read_reference_argument (env, info, &reference));
    CHECK (napi_delete_reference (env, reference));
    return NULL;
}

static napi_value
s_adjust_memory (napi_env env, napi_callback_info info)
{
    napi_value argument;
    int64_t bytes, total;
    CHECK (s_read_first_argument (env, info, &argument));
    CHECK (napi_get_value_int64 (env, argument, &bytes));
    CHECK (napi_adjust_external_memory (env, bytes, &total));
    return NULL;
}

const export_t weak_exports [] = {
    { "createWeak", s_create_weak },
    { "isWeakCleared", s_is_weak_cleared },
    { "deleteWeak", s_delete_weak },
    { "adjustMemory", s_adjust_memory },
    { NULL, NULL }
};
