//  Hands the connections of an unpatched libzmq over to delivery.c. It hooks the library's calls to `close`,
//  and infers a connection's linger time from its port or path.
//
//      noteClosed (endpoint: string, linger: number, type: number, mode: number)
//          call it before closing a socket of an unpatched libzmq; `endpoint` is ">port" if the socket
//          connects, "<port" if it binds, or an IPC path

#include "../addon.h"

#if !defined (_WIN32)
#include "delivery.h"
#include "../system/imports.h"
#include <netinet/in.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { MAX_CLOSED_ENDPOINTS = 1024 };
//  Sockets that are closed within this interval count as closed together.
enum { CLOSE_WINDOW_MS = 1000 };

//  An endpoint of a socket that was closed.
typedef struct {
    uint64_t hash;
    int64_t closed_at;
    linger_policy_t policy;
} closed_endpoint_t;

static pthread_mutex_t s_mutex = PTHREAD_MUTEX_INITIALIZER;     //  Protects the variables below
static closed_endpoint_t s_closed [MAX_CLOSED_ENDPOINTS]; //  A ring buffer of the latest entries
static size_t s_closed_count;

//  Returns the FNV-1a hash of `first` followed by `rest`.
static uint64_t
s_hash (char first, const char *rest)
{
    uint64_t hash = (14695981039346656037u ^ (unsigned char) first) * 1099511628211u;
    for (; *rest; rest++)
        hash = (hash ^ (unsigned char) *rest) * 1099511628211u;
    return hash;
}

//  Returns the hash of a connection's address in noteClosed's format, or 0 if the descriptor has no address.
static uint64_t
s_hash_address (int descriptor, int (*get) (int, struct sockaddr *, socklen_t *), char direction)
{
    union { struct sockaddr any; struct sockaddr_in ip; struct sockaddr_un ipc; char bytes [256]; } address;
    memset (&address, 0, sizeof (address));
    socklen_t size = sizeof (address) - 1;
    if (get (descriptor, &address.any, &size) != 0)
        return 0;
    if (address.any.sa_family == AF_UNIX)
        return s_hash (address.ipc.sun_path [0]? address.ipc.sun_path [0]: '@', address.ipc.sun_path + 1);
    char text [8] = "", *port = text + sizeof (text) - 1;
    for (unsigned rest = ntohs (address.ip.sin_port); rest > 0; rest /= 10)
        *--port = (char) ('0' + rest % 10);
    return s_hash (direction, port);
}

static int
s_get_peer_name (int descriptor, struct sockaddr *address, socklen_t *size)
{
    return getpeername (descriptor, address, size);
}

static int
s_get_local_name (int descriptor, struct sockaddr *address, socklen_t *size)
{
    return getsockname (descriptor, address, size);
}

//  Returns the linger policy of the most recently closed socket with this endpoint. If several were closed
//  together, the longest linger wins.
static linger_policy_t
s_infer_policy (uint64_t peer, uint64_t own)
{
    linger_policy_t policy = { .is_inferred = true };
    int64_t since = 0;
    pthread_mutex_lock (&s_mutex);
    for (size_t age = 1; age <= s_closed_count && age <= MAX_CLOSED_ENDPOINTS; age++) {
        const closed_endpoint_t *each = &s_closed [(s_closed_count - age) % MAX_CLOSED_ENDPOINTS];
        if (each->closed_at < since)
            break;
        if (each->hash != peer && each->hash != own)
            continue;
        since = since? since: each->closed_at - CLOSE_WINDOW_MS;
        if (each->policy.deadline > policy.deadline)
            policy = each->policy;
    }
    pthread_mutex_unlock (&s_mutex);
    return policy;
}

//  Replaces libzmq's `close`. Like the original, it leaves errno unchanged on success.
static int
s_close (int descriptor)
{
    int previous_error = errno;
    uint64_t peer = s_hash_address (descriptor, s_get_peer_name, '>');
    bool is_taken = peer
        && delivery_take (descriptor, s_infer_policy (peer, s_hash_address (descriptor, s_get_local_name, '<')), NULL, "");
    errno = previous_error;
    return is_taken? 0: close (descriptor);
}

static void
s_replace_close (void)
{
#if defined (IMPORTS_CAN_BE_REPLACED)
    imports_replace ("libzmq.", (const replacement_t []) { { "close", (uintptr_t) s_close }, { NULL, 0 } });
#else
    (void) s_close;
#endif
}

static napi_value
s_note_closed (napi_env env, napi_callback_info info)
{
    size_t count = 4;
    napi_value arguments [4];
    char endpoint [128] = "";
    int32_t linger, type, mode;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, NULL));
    CHECK (napi_get_value_string_utf8 (env, arguments [0], endpoint, sizeof (endpoint), NULL));
    CHECK (napi_get_value_int32 (env, arguments [1], &linger));
    CHECK (napi_get_value_int32 (env, arguments [2], &type));
    CHECK (napi_get_value_int32 (env, arguments [3], &mode));
    linger_policy_t policy = delivery_create_policy (&(zmq_linger_terms_t) { .linger = linger, .mode = mode, .socket_type = type });
    policy.is_inferred = true;
    pthread_mutex_lock (&s_mutex);
    bool is_first = s_closed_count == 0;
    if (!is_first || linger != 0)
        s_closed [s_closed_count++ % MAX_CLOSED_ENDPOINTS] =
            (closed_endpoint_t) { s_hash (endpoint [0], endpoint + 1), addon_now (), policy };
    pthread_mutex_unlock (&s_mutex);
    if (is_first && linger != 0)
        s_replace_close ();
    return NULL;
}
#endif

const export_t delivery_inference_exports [] = {
#if !defined (_WIN32)
    { "noteClosed", s_note_closed },
#endif
    { NULL, NULL }
};
