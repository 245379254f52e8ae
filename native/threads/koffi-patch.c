//  Works around a bug of koffi 3.6.0 in worker threads.
//
//      patchKoffi (own: string, usual: string, musl: string)
//          call it in a worker before koffi is loaded; the arguments are the paths of this addon, of
//          koffi's binary for this platform, and of koffi's binary for musl (or "")
//
//  It replaces some functions that koffi imports from Node. If koffi's binary is not the
//  expected one, nothing is patched. Node would unload koffi when the last worker that uses it ends, and
//  later reload it unpatched, so both koffi and this addon are kept loaded.
//
//  While a worker is being terminated, N-API calls fail. koffi then throws, which also fails, and
//  node-addon-api aborts the process unless it was compiled with NODE_API_SWALLOW_UNTHROWABLE_EXCEPTIONS.
//  Our napi_throw ignores that failure. The koffi call then returns undefined, and the worker ends at its
//  next step.

#include "../addon.h"
#include "../system/imports.h"

//  The arguments of patchKoffi
enum { ADDON_PATH, KOFFI_PATH, KOFFI_MUSL_PATH, PATH_COUNT };
enum { PATH_SIZE = 4096 };

#if defined (IMPORTS_CAN_BE_REPLACED)
#include <uv.h>

static napi_status
s_throw (napi_env env, napi_value error)
{
    napi_status status = napi_throw (env, error);
    return status == napi_pending_exception || status == napi_cannot_run_js? napi_ok: status;
}

//  If node-addon-api cannot create an object, it continues with one whose environment is NULL, and uses that
//  environment for the next error. The following functions turn creating and throwing that error into no-ops.

static napi_status
s_get_last_error_info (napi_env env, const napi_extended_error_info **result)
{
    static const napi_extended_error_info nothing;
    if (env)
        return napi_get_last_error_info (env, result);
    *result = &nothing;
    return napi_ok;
}

static napi_status
s_is_exception_pending (napi_env env, bool *result)
{
    if (env)
        return napi_is_exception_pending (env, result);
    *result = true;
    return napi_ok;
}

static napi_status
s_get_and_clear_last_exception (napi_env env, napi_value *result)
{
    if (env)
        return napi_get_and_clear_last_exception (env, result);
    *result = NULL;
    return napi_ok;
}

static napi_status
s_open_handle_scope (napi_env env, napi_handle_scope *result)
{
    if (env)
        return napi_open_handle_scope (env, result);
    *result = NULL;
    return napi_ok;
}

static napi_status
s_close_handle_scope (napi_env env, napi_handle_scope scope)
{
    return env? napi_close_handle_scope (env, scope): napi_ok;
}

static napi_status
s_open_escapable_handle_scope (napi_env env, napi_escapable_handle_scope *result)
{
    if (env)
        return napi_open_escapable_handle_scope (env, result);
    *result = NULL;
    return napi_ok;
}

static napi_status
s_close_escapable_handle_scope (napi_env env, napi_escapable_handle_scope scope)
{
    return env? napi_close_escapable_handle_scope (env, scope): napi_ok;
}

//  koffi uses the results of these calls even if they failed. N-API rejects NULL, but crashes on an
//  uninitialised value.

static napi_status
s_create_function (napi_env env, const char *name, size_t size, napi_callback callback, void *data, napi_value *result)
{
    *result = NULL;
    return napi_create_function (env, name, size, callback, data, result);
}

static napi_status
s_get_element (napi_env env, napi_value object, uint32_t key, napi_value *result)
{
    *result = NULL;
    return napi_get_element (env, object, key, result);
}

static napi_status
s_get_property (napi_env env, napi_value object, napi_value key, napi_value *result)
{
    *result = NULL;
    return napi_get_property (env, object, key, result);
}

static napi_status
s_get_named_property (napi_env env, napi_value object, const char *key, napi_value *result)
{
    *result = NULL;
    return napi_get_named_property (env, object, key, result);
}

static const replacement_t s_functions [] = {
    { "napi_create_function", (uintptr_t) s_create_function },
    { "napi_get_element", (uintptr_t) s_get_element },
    { "napi_get_property", (uintptr_t) s_get_property },
    { "napi_get_named_property", (uintptr_t) s_get_named_property },
    { "napi_throw", (uintptr_t) s_throw },
    { "napi_get_last_error_info", (uintptr_t) s_get_last_error_info },
    { "napi_is_exception_pending", (uintptr_t) s_is_exception_pending },
    { "napi_get_and_clear_last_exception", (uintptr_t) s_get_and_clear_last_exception },
    { "napi_open_handle_scope", (uintptr_t) s_open_handle_scope },
    { "napi_close_handle_scope", (uintptr_t) s_close_handle_scope },
    { "napi_open_escapable_handle_scope", (uintptr_t) s_open_escapable_handle_scope },
    { "napi_close_escapable_handle_scope", (uintptr_t) s_close_escapable_handle_scope },
    { NULL, 0 }
};

//  Loads a library unless it is already loaded, and never closes it.
static bool
s_open (const char *path)
{
    uv_lib_t library;
    if (uv_dlopen (path, &library) == 0)
        return true;
    uv_dlclose (&library);              //  Frees the error message
    return false;
}

static void
s_patch (char paths [PATH_COUNT] [PATH_SIZE])
{
#if defined (__GLIBC__) || !defined (__linux__)
    const char *koffi = paths [KOFFI_PATH];
#else
    const char *koffi = paths [KOFFI_MUSL_PATH];
#endif
    if (!s_open (paths [ADDON_PATH]))
        return;
    if (*koffi)
        s_open (koffi);
    imports_replace ("koffi.node", s_functions);
}

#else

static void
s_patch (char paths [PATH_COUNT] [PATH_SIZE])
{
    (void) paths;
}

#endif

static napi_value
s_patch_koffi (napi_env env, napi_callback_info info)
{
    size_t count = PATH_COUNT;
    napi_value arguments [PATH_COUNT];
    char paths [PATH_COUNT] [PATH_SIZE];
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, NULL));
    for (size_t index = 0; index < PATH_COUNT; index++)
        CHECK (napi_get_value_string_utf8 (env, arguments [index], paths [index], PATH_SIZE, NULL));
    s_patch (paths);
    return NULL;
}

const export_t koffi_exports [] = {
    { "patchKoffi", s_patch_koffi },
    { NULL, NULL }
};
