//  Direct sockets for JavaScript; see direct.h.
//
//      directSockets ()        the functions, which src/direct/reactor.ts describes; only on Linux

#include "../addon.h"
#include <stddef.h>

#if defined (__linux__)
#include "direct.h"
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>

enum { MAX_ARGUMENTS = 5 };

//  The handle that JavaScript holds. A lingering socket outlives its handle.
typedef struct {
    direct_t *socket;                   //  NULL after close
} handle_t;

//  The arguments of a call. The first argument is always a socket.
typedef struct {
    napi_value values [MAX_ARGUMENTS];
    handle_t *handle;
    direct_t *socket;
} call_t;

static napi_status
s_read_arguments (napi_env env, napi_callback_info info, call_t *call)
{
    size_t count = MAX_ARGUMENTS;
    if (napi_get_cb_info (env, info, &count, call->values, NULL, NULL) != napi_ok
    ||  napi_get_value_external (env, call->values [0], (void **) &call->handle) != napi_ok)
        return napi_invalid_arg;
    call->socket = call->handle->socket;
    return call->socket? napi_ok: napi_invalid_arg;
}

static napi_status
s_get_bytes (napi_env env, napi_value value, struct iovec *bytes)
{
    return napi_get_buffer_info (env, value, &bytes->iov_base, &bytes->iov_len);
}

static napi_value
s_create_number (napi_env env, int64_t number)
{
    napi_value value;
    CHECK (napi_create_int64 (env, number, &value));
    return value;
}

static napi_value
s_create_boolean (napi_env env, bool flag)
{
    napi_value value;
    CHECK (napi_get_boolean (env, flag, &value));
    return value;
}

//  Closes the socket of a garbage-collected handle. Also runs when a worker ends, after its watchers have
//  been closed.
static void
s_on_collected (napi_env env, void *data, void *hint)
{
    (void) env;
    (void) hint;
    direct_t *socket = ((handle_t *) data)->socket;
    if (socket)
        io_thread_close (socket, socket->settings.linger);
    free (data);
}

//  Wraps a socket in a JavaScript handle, which takes ownership of it.
static napi_value
s_wrap (napi_env env, direct_t *socket)
{
    napi_value external;
    handle_t *handle = (handle_t *) malloc (sizeof (handle_t));
    if (!handle || napi_create_external (env, handle, s_on_collected, NULL, &external) != napi_ok) {
        free (handle);
        io_thread_close (socket, 0);
        return s_create_number (env, -ENOMEM);
    }
    handle->socket = socket;
    return external;
}

static napi_value
s_open_notifier (napi_env env, napi_callback_info info)
{
    (void) info;
    int descriptor = eventfd (0, EFD_NONBLOCK | EFD_CLOEXEC);
    direct_t *socket = descriptor < 0? NULL: io_thread_open (NOTIFIER, descriptor, NULL, &(settings_t) { .linger = 0 });
    return socket? s_wrap (env, socket): s_create_number (env, -errno);
}

static napi_status
s_get_int_property (napi_env env, napi_value object, const char *name, int32_t *number)
{
    napi_value value;
    napi_status status = napi_get_named_property (env, object, name, &value);
    return status == napi_ok? napi_get_value_int32 (env, value, number): status;
}

static napi_value
s_open (napi_env env, napi_callback_info info, direct_kind_t kind)
{
    call_t call;
    char host [256];
    int32_t port;
    struct iovec opening;
    settings_t settings = { .linger = 0 };
    CHECK (s_read_arguments (env, info, &call));
    CHECK (napi_get_value_string_utf8 (env, call.values [1], host, sizeof (host), NULL));
    CHECK (napi_get_value_int32 (env, call.values [2], &port));
    CHECK (s_get_bytes (env, call.values [3], &opening));
    CHECK (s_get_int_property (env, call.values [4], "heartbeatInterval", &settings.interval));
    CHECK (s_get_int_property (env, call.values [4], "heartbeatTimeout", &settings.timeout));
    CHECK (s_get_int_property (env, call.values [4], "heartbeatTimeToLive", &settings.time_to_live));
    CHECK (s_get_int_property (env, call.values [4], "linger", &settings.linger));
    CHECK (s_get_int_property (env, call.values [4], "awaited", &settings.awaited));
    if (opening.iov_len > sizeof (settings.opening))
        return addon_throw (env, "the greeting is too long");
    memcpy (settings.opening, opening.iov_base, opening.iov_len);
    settings.opening_size = opening.iov_len;
    int descriptor = kind == LISTENER? address_listen (host, port): address_connect (host, port);
    if (descriptor < 0)
        return s_create_number (env, descriptor);
    direct_t *socket = io_thread_open (kind, descriptor, call.socket, &settings);
    return socket? s_wrap (env, socket): s_create_number (env, -errno);
}

static napi_value
s_listen (napi_env env, napi_callback_info info)
{
    return s_open (env, info, LISTENER);
}

static napi_value
s_connect (napi_env env, napi_callback_info info)
{
    return s_open (env, info, CONNECTION);
}

static napi_value
s_accept (napi_env env, napi_callback_info info)
{
    call_t call;
    CHECK (s_read_arguments (env, info, &call));
    direct_t *socket = io_thread_accept (call.socket);
    return socket? s_wrap (env, socket): s_create_number (env, -errno);
}

static napi_value
s_list_ready (napi_env env, napi_callback_info info)
{
    call_t call;
    struct iovec list;
    CHECK (s_read_arguments (env, info, &call));
    CHECK (s_get_bytes (env, call.values [1], &list));
    return s_create_number (env, (int64_t) io_thread_list_ready (call.socket, (int32_t *) list.iov_base, list.iov_len / sizeof (int32_t)));
}

static napi_value
s_get_descriptor (napi_env env, napi_callback_info info)
{
    call_t call;
    CHECK (s_read_arguments (env, info, &call));
    return s_create_number (env, call.socket->descriptor);
}

static napi_value
s_get_port (napi_env env, napi_callback_info info)
{
    call_t call;
    CHECK (s_read_arguments (env, info, &call));
    return s_create_number (env, address_local_port (call.socket->descriptor));
}

static napi_value
s_get_peer_address (napi_env env, napi_callback_info info)
{
    call_t call;
    char text [64];
    napi_value value;
    CHECK (s_read_arguments (env, info, &call));
    address_of_peer (call.socket->descriptor, text, sizeof (text));
    CHECK (napi_create_string_utf8 (env, text, NAPI_AUTO_LENGTH, &value));
    return value;
}

static napi_value
s_read (napi_env env, napi_callback_info info)
{
    call_t call;
    struct iovec target;
    int64_t offset;
    CHECK (s_read_arguments (env, info, &call));
    CHECK (s_get_bytes (env, call.values [1], &target));
    CHECK (napi_get_value_int64 (env, call.values [2], &offset));
    if ((uint64_t) offset >= target.iov_len)
        return addon_throw (env, "the offset is outside the buffer");
    pthread_mutex_lock (&call.socket->lock);
    ssize_t size = connection_read (call.socket, (uint8_t *) target.iov_base + offset, target.iov_len - (size_t) offset);
    pthread_mutex_unlock (&call.socket->lock);
    return s_create_number (env, size);
}

static napi_value
s_get_wait_time (napi_env env, napi_callback_info info)
{
    call_t call;
    CHECK (s_read_arguments (env, info, &call));
    return s_create_number (env, (int64_t) call.socket->waited);
}

static bool
s_write_locked (direct_t *socket, struct iovec *parts, size_t count)
{
    pthread_mutex_lock (&socket->lock);
    bool is_held = connection_write (socket, parts, count);
    pthread_mutex_unlock (&socket->lock);
    return is_held;
}

static napi_value
s_write (napi_env env, napi_callback_info info)
{
    call_t call;
    struct iovec bytes;
    uint32_t size;
    CHECK (s_read_arguments (env, info, &call));
    CHECK (s_get_bytes (env, call.values [1], &bytes));
    CHECK (napi_get_value_uint32 (env, call.values [2], &size));
    if (size > bytes.iov_len)
        return addon_throw (env, "the size is larger than the buffer");
    bytes.iov_len = size;
    return s_create_boolean (env, s_write_locked (call.socket, &bytes, 1));
}

static napi_value
s_write_parts (napi_env env, napi_callback_info info)
{
    call_t call;
    uint32_t count;
    CHECK (s_read_arguments (env, info, &call));
    CHECK (napi_get_array_length (env, call.values [1], &count));
    struct iovec *parts = (struct iovec *) calloc (count, sizeof (struct iovec));
    bool is_valid = parts != NULL;
    for (uint32_t index = 0; is_valid && index < count; index++) {
        napi_value part;
        is_valid = napi_get_element (env, call.values [1], index, &part) == napi_ok && s_get_bytes (env, part, &parts [index]) == napi_ok;
    }
    bool is_held = is_valid && s_write_locked (call.socket, parts, count);
    free (parts);
    return is_valid? s_create_boolean (env, is_held): addon_throw (env, "writeParts needs an array of Buffers, or ran out of memory");
}

static napi_value
s_flush (napi_env env, napi_callback_info info)
{
    call_t call;
    CHECK (s_read_arguments (env, info, &call));
    pthread_mutex_lock (&call.socket->lock);
    if (!call.socket->blocked)
        connection_flush (call.socket);
    pthread_mutex_unlock (&call.socket->lock);
    return NULL;
}

static napi_value
s_get_position (napi_env env, napi_callback_info info)
{
    call_t call;
    bool with_queued;
    CHECK (s_read_arguments (env, info, &call));
    CHECK (napi_get_value_bool (env, call.values [1], &with_queued));
    pthread_mutex_lock (&call.socket->lock);
    uint64_t position = call.socket->sent + (with_queued? call.socket->output.size: 0);
    pthread_mutex_unlock (&call.socket->lock);
    return s_create_number (env, (int64_t) position);
}

static napi_value
s_on_ping (napi_env env, napi_callback_info info)
{
    call_t call;
    uint32_t time_to_live;
    CHECK (s_read_arguments (env, info, &call));
    CHECK (napi_get_value_uint32 (env, call.values [1], &time_to_live));
    pthread_mutex_lock (&call.socket->lock);
    bool needs_pong = connection_on_ping (call.socket, time_to_live);
    pthread_mutex_unlock (&call.socket->lock);
    return s_create_boolean (env, needs_pong);
}

static napi_value
s_set_heartbeat (napi_env env, napi_callback_info info)
{
    call_t call;
    int32_t interval, time_to_live;
    CHECK (s_read_arguments (env, info, &call));
    CHECK (napi_get_value_int32 (env, call.values [1], &interval));
    CHECK (napi_get_value_int32 (env, call.values [2], &time_to_live));
    pthread_mutex_lock (&call.socket->lock);
    call.socket->settings.interval = interval;
    call.socket->settings.time_to_live = time_to_live;
    pthread_mutex_unlock (&call.socket->lock);
    return NULL;
}

static napi_value
s_close (napi_env env, napi_callback_info info)
{
    call_t call;
    int32_t linger;
    CHECK (s_read_arguments (env, info, &call));
    CHECK (napi_get_value_int32 (env, call.values [1], &linger));
    call.handle->socket = NULL;
    io_thread_close (call.socket, linger);
    return NULL;
}

static const export_t s_functions [] = {
    { "notifier", s_open_notifier },
    { "news", s_list_ready },
    { "listen", s_listen },
    { "accept", s_accept },
    { "connect", s_connect },
    { "descriptor", s_get_descriptor },
    { "port", s_get_port },
    { "peer", s_get_peer_address },
    { "read", s_read },
    { "waited", s_get_wait_time },
    { "write", s_write },
    { "writeParts", s_write_parts },
    { "flush", s_flush },
    { "position", s_get_position },
    { "pinged", s_on_ping },
    { "setHeartbeat", s_set_heartbeat },
    { "close", s_close },
    { NULL, NULL }
};

//  Creates the functions on demand, so that they add no startup time to programs without @czmq/remote.
static napi_value
s_create_functions (napi_env env, napi_callback_info info)
{
    (void) info;
    napi_value functions, function;
    CHECK (napi_create_object (env, &functions));
    for (const export_t *each = s_functions; each->name; each++) {
        CHECK (napi_create_function (env, each->name, NAPI_AUTO_LENGTH, each->function, NULL, &function));
        CHECK (napi_set_named_property (env, functions, each->name, function));
    }
    return functions;
}
#endif

const export_t direct_exports [] = {
#if defined (__linux__)
    { "directSockets", s_create_functions },
#endif
    { NULL, NULL }
};
