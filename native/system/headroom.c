//  Checks that the process can get the descriptors and threads that a context needs, because libzmq aborts if
//  it cannot.
//
//      checkHeadroom (descriptors: number, threads: number)    returns 0, or the errno of the failure
//
//  All descriptors and threads are acquired and released in one call, so a terminated worker cannot leak
//  them.

#include "../addon.h"
#include <uv.h>

enum { MAX_PROBES = 256 };

static int
s_probe_descriptors (int count)
{
    uv_file opened [MAX_PROBES + 1];
    int found = 0, reason = 0;
    while (found < count && reason == 0) {
        reason = -uv_pipe (opened + found, 0, 0);
        if (reason == 0)
            found += 2;
    }
    while (found > 0) {
        uv_fs_t request;
        uv_fs_close (NULL, &request, opened [--found], NULL);
        uv_fs_req_cleanup (&request);
    }
    return reason;
}

static void
s_wait_for_mutex (void *mutex)
{
    uv_mutex_lock ((uv_mutex_t *) mutex);
    uv_mutex_unlock ((uv_mutex_t *) mutex);
}

//  Starts `count` threads. None of them ends before all have started.
static int
s_probe_threads (int count)
{
    uv_thread_t threads [MAX_PROBES];
    uv_mutex_t mutex;
    int started = 0, reason = -uv_mutex_init (&mutex);
    if (reason != 0)
        return reason;
    uv_mutex_lock (&mutex);
    while (started < count && reason == 0) {
        reason = -uv_thread_create (&threads [started], s_wait_for_mutex, &mutex);
        if (reason == 0)
            started++;
    }
    uv_mutex_unlock (&mutex);
    while (started > 0)
        uv_thread_join (&threads [--started]);
    uv_mutex_destroy (&mutex);
    return reason;
}

static napi_value
s_check_headroom (napi_env env, napi_callback_info info)
{
    size_t count = 2;
    napi_value arguments [2], js_result;
    int32_t descriptors, threads;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, NULL));
    CHECK (napi_get_value_int32 (env, arguments [0], &descriptors));
    CHECK (napi_get_value_int32 (env, arguments [1], &threads));
    if (descriptors > MAX_PROBES || threads > MAX_PROBES)
        return addon_throw (env, "checkHeadroom can check at most 256 descriptors and 256 threads");
    int reason = s_probe_descriptors (descriptors);
    if (reason == 0)
        reason = s_probe_threads (threads);
    CHECK (napi_create_int32 (env, reason, &js_result));
    return js_result;
}

const export_t headroom_exports [] = {
    { "checkHeadroom", s_check_headroom },
    { NULL, NULL }
};
