//  Tracks the sockets and contexts of a worker, and closes them when the worker ends.
//
//  A terminated worker runs no more JavaScript. So its sockets are opened and closed here, each in one call. Whatever is still open
//  when its environment ends is closed on other threads, because the worker must not block.
//
//      openSocket (kind: number, context: bigint, type: number, linger)
//                                                   returns a socket, or -errno; `kind` is a kind_t; context 0n is CZMQ's own
//      closeSocket (socket: bigint)                 closes a tracked socket; returns false for any other
//      keepSocket (socket: bigint, poller: bigint | null)
//                                                   tracks a socket that was opened elsewhere; `poller` is the void ** of a poller
//                                                   to destroy before the socket
//      keepLent (socket: bigint, list: bigint)      tracks, in place of a socket, the zlist_t ** whose destruction closes it
//      openContext (linger)                         returns a context, or -errno
//      keepShared (address: BigUint64Array)         tracks the context whose address is in this memory when the worker ends, if any
//      setLinger (address: bigint, linger)          changes the linger of a tracked socket or context
//      endContext (context: bigint, linger)         starts to terminate it; returns an id for hasEnded, or 0 if no thread can start
//      forget (address: bigint)                     stops tracking a socket that another thread now owns, or an actor's context
//
//  `linger` is in milliseconds; null means each socket's own.

#include "../addon.h"
#include "../system/system.h"
#include <stdlib.h>

enum { ZMQ_LINGER = 17 };

static uv_mutex_t s_mutex;              //  Protects s_functions
static functions_t s_functions;         //  From the latest call of configure, in any thread

//  A socket of any context; a socket that CZMQ counts in its own context; a zsock_t in that context; the PAIR of a monitor;
//  a list that holds a socket; a context.
typedef enum { PLAIN, COUNTED, ZSOCK, MONITOR, LENT, WHOLE_CONTEXT } kind_t;

struct tracked_s {
    void *address;
    kind_t kind;
    int32_t linger;                     //  Milliseconds
    void *poller;                       //  A void **, or NULL
    tracked_t *next;
};

//  The sockets and contexts that were still open when a worker ended.
typedef struct {
    functions_t zmq;
    tracked_t *sockets;
    context_end_t *contexts;
} remains_t;

static void
s_close_kept (functions_t *zmq, tracked_t *self)
{
    if (self->kind == COUNTED)
        zmq->zsys_close (self->address, NULL, 0);
    else if (self->kind == ZSOCK) {
        void *socket = self->address;
        zmq->zsock_destroy (&socket);
    }
    else if (self->kind == LENT)
        zmq->zlist_destroy (self->address);
    else
        zmq->close (self->address);
}

static void *
s_socket_of (functions_t *zmq, tracked_t *self)
{
    return self->kind == ZSOCK? zmq->zsock_resolve (self->address): self->address;
}

static void
s_end_socket (functions_t *zmq, tracked_t *self)
{
    if (self->poller)
        zmq->poller_destroy (self->poller);
    if (self->linger != OWN_LINGER)
        zmq->setsockopt (self->address, ZMQ_LINGER, &self->linger, sizeof (self->linger));
    //  Its socket may have been closed earlier, and still send events
    if (self->kind == MONITOR)
        monitors_discard (zmq, self->address);
    else if (!monitors_close (s_socket_of (zmq, self), self->kind == PLAIN, false))
        s_close_kept (zmq, self);
}

//  Closes the sockets, then terminates the contexts.
static void *
s_settle (void *argument)
{
    remains_t *self = (remains_t *) argument;
    //  Stop all monitors first: libzmq sends events by blocking calls, even to a closed socket
    for (tracked_t *each = self->sockets; each; each = each->next)
        if (each->kind != LENT && !monitors_is_watched (s_socket_of (&self->zmq, each)))
            self->zmq.socket_monitor (s_socket_of (&self->zmq, each), NULL, 0);
    while (self->sockets) {
        tracked_t *each = self->sockets;
        self->sockets = each->next;
        s_end_socket (&self->zmq, each);
        free (each);
    }
    while (self->contexts) {
        context_end_t *each = self->contexts;
        self->contexts = each->sibling;
        context_end_start (each);
    }
    free (self);
    return NULL;
}

//  Returns the list pointer to the entry for an address, or to the position for inserting it.
static tracked_t **
s_place (instance_t *instance, void *address)
{
    tracked_t **link = &instance->tracked [((uintptr_t) address >> 6) % BUCKETS];
    while (*link && (*link)->address != address)
        link = &(*link)->next;
    return link;
}

static tracked_t *
s_keep (instance_t *instance, void *address, kind_t kind, int32_t linger)
{
    tracked_t **link = s_place (instance, address);
    if (!*link) {
        *link = (tracked_t *) calloc (1, sizeof (tracked_t));
        if (!*link)
            return NULL;
        (*link)->address = address;
        (*link)->kind = kind;
        (*link)->linger = linger;
    }
    return *link;
}

//  Removes an entry and returns it, for the caller to free; NULL if the address is not tracked.
static tracked_t *
s_unlink (instance_t *instance, void *address)
{
    tracked_t **link = s_place (instance, address), *found = *link;
    if (found)
        *link = found->next;
    return found;
}

void
worker_cleanup_forget (instance_t *instance, void *address)
{
    free (s_unlink (instance, address));
}

bool
worker_cleanup_begin (void)
{
    return uv_mutex_init (&s_mutex) == 0;
}

void
worker_cleanup_configured (instance_t *instance)
{
    uv_mutex_lock (&s_mutex);
    s_functions = instance->zmq;
    uv_mutex_unlock (&s_mutex);
}

//  Tracks the shared context that a nested worker may have left. That worker called configure, so s_functions is set.
static void
s_keep_shared_context (instance_t *instance)
{
    if (!instance->shared || *instance->shared == 0)
        return;
    if (!instance->configured) {
        uv_mutex_lock (&s_mutex);
        instance->zmq = s_functions;
        uv_mutex_unlock (&s_mutex);
    }
    s_keep (instance, (void *) (uintptr_t) *instance->shared, WHOLE_CONTEXT, OWN_LINGER);
}

void
worker_cleanup_end_all (instance_t *instance)
{
    s_keep_shared_context (instance);
    if (instance->shared_reference)
        napi_delete_reference (instance->env, instance->shared_reference);
    instance->shared_reference = NULL;
    remains_t *remains = NULL;
    for (size_t index = 0; index < BUCKETS; index++)
        while (instance->tracked [index]) {
            tracked_t *each = instance->tracked [index];
            if (!remains) {
                remains = (remains_t *) calloc (1, sizeof (remains_t));
                if (!remains)
                    return;
                remains->zmq = instance->zmq;
            }
            instance->tracked [index] = each->next;
            if (each->kind != WHOLE_CONTEXT) {
                each->next = remains->sockets;
                remains->sockets = each;
                continue;
            }
            context_end_t *ending = context_end_new (&instance->zmq, each->address, each->linger, false);
            if (ending) {
                ending->sibling = remains->contexts;
                remains->contexts = ending;
            }
            free (each);
        }
    if (remains && !system_start_thread (s_settle, remains))
        s_settle (remains);
}

static void *
s_socket (functions_t *zmq, kind_t kind, void *context, int type)
{
    if (kind == COUNTED)
        return zmq->zsys_socket (type, NULL, 0);
    return kind == ZSOCK? zmq->zsock_new (type): zmq->socket (context, type);
}

static napi_value
s_open_socket (napi_env env, napi_callback_info info)
{
    size_t count = 4;
    napi_value arguments [4], answer;
    napi_valuetype linger_type;
    instance_t *instance;
    uint64_t context;
    int32_t kind, type, linger = OWN_LINGER;
    bool lossless;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_int32 (env, arguments [0], &kind));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [1], &context, &lossless));
    CHECK (napi_get_value_int32 (env, arguments [2], &type));
    CHECK (napi_typeof (env, arguments [3], &linger_type));
    if (linger_type != napi_null)
        CHECK (napi_get_value_int32 (env, arguments [3], &linger));
    if (!instance->configured || kind < PLAIN || kind > MONITOR)
        return addon_throw (env, "openSocket was called with other arguments");
    void *socket = s_socket (&instance->zmq, (kind_t) kind, (void *) (uintptr_t) context, type);
    if (!socket) {
        CHECK (napi_create_int32 (env, -instance->zmq.error_number (), &answer));
        return answer;
    }
    if (!s_keep (instance, socket, (kind_t) kind, linger))
        return addon_throw (env, "out of memory");
    CHECK (napi_create_bigint_uint64 (env, (uint64_t) (uintptr_t) socket, &answer));
    return answer;
}

static napi_value
s_close_socket (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *socket;
    int32_t none;
    napi_value answer;
    CHECK (addon_address_and_linger (env, info, &instance, &socket, &none));
    tracked_t *kept = s_unlink (instance, socket);
    if (kept)
        s_close_kept (&instance->zmq, kept);
    CHECK (napi_get_boolean (env, kept != NULL, &answer));
    free (kept);
    return answer;
}

static napi_value
s_keep_socket (napi_env env, napi_callback_info info)
{
    size_t count = 2;
    napi_value arguments [2];
    napi_valuetype type;
    instance_t *instance;
    uint64_t socket, poller = 0;
    bool lossless;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [0], &socket, &lossless));
    CHECK (napi_typeof (env, arguments [1], &type));
    if (type != napi_null)
        CHECK (napi_get_value_bigint_uint64 (env, arguments [1], &poller, &lossless));
    if (!instance->configured || socket == 0 || (poller && !instance->zmq.poller_destroy))
        return addon_throw (env, "keepSocket was called with other arguments");
    tracked_t *kept = s_keep (instance, (void *) (uintptr_t) socket, PLAIN, OWN_LINGER);
    if (!kept)
        return addon_throw (env, "out of memory");
    kept->poller = (void *) (uintptr_t) poller;
    return NULL;
}

static napi_value
s_keep_lent (napi_env env, napi_callback_info info)
{
    size_t count = 2;
    napi_value arguments [2];
    instance_t *instance;
    uint64_t socket, list;
    bool lossless;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [0], &socket, &lossless));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [1], &list, &lossless));
    if (!s_keep (instance, (void *) (uintptr_t) list, LENT, OWN_LINGER))
        return addon_throw (env, "out of memory");
    worker_cleanup_forget (instance, (void *) (uintptr_t) socket);
    return NULL;
}

static napi_value
s_open_context (napi_env env, napi_callback_info info)
{
    size_t count = 1;
    napi_value argument, result;
    napi_valuetype type;
    instance_t *instance;
    int32_t linger = OWN_LINGER;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, (void **) &instance));
    CHECK (napi_typeof (env, argument, &type));
    if (type != napi_null)
        CHECK (napi_get_value_int32 (env, argument, &linger));
    if (!instance->configured)
        return addon_throw (env, "openContext was called before configure");
    void *context = instance->zmq.ctx_new ();
    if (!context) {
        CHECK (napi_create_int32 (env, -instance->zmq.error_number (), &result));
        return result;
    }
    if (!s_keep (instance, context, WHOLE_CONTEXT, linger))
        return addon_throw (env, "out of memory");
    CHECK (napi_create_bigint_uint64 (env, (uint64_t) (uintptr_t) context, &result));
    return result;
}

static napi_value
s_keep_shared (napi_env env, napi_callback_info info)
{
    size_t count = 1, length = 0;
    napi_value argument;
    napi_typedarray_type type;
    instance_t *instance;
    void *memory;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, (void **) &instance));
    CHECK (napi_get_typedarray_info (env, argument, &type, &length, &memory, NULL, NULL));
    if (type != napi_biguint64_array || length != 1)
        return addon_throw (env, "keepShared was called with other arguments");
    //  Keeps the memory alive as long as the environment
    CHECK (napi_create_reference (env, argument, 1, &instance->shared_reference));
    instance->shared = (uint64_t *) memory;
    return NULL;
}

static napi_value
s_set_linger (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *address;
    int32_t linger;
    CHECK (addon_address_and_linger (env, info, &instance, &address, &linger));
    tracked_t *kept = *s_place (instance, address);
    if (kept)
        kept->linger = linger;
    return NULL;
}

static napi_value
s_end_context (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *context;
    int32_t linger;
    napi_value answer;
    CHECK (addon_address_and_linger (env, info, &instance, &context, &linger));
    context_end_t *ending = context_end_new (&instance->zmq, context, linger, false);
    uint32_t id = ending? ending->id: 0;
    free (s_unlink (instance, context));
    if (ending && !context_end_start (ending))
        id = 0;
    CHECK (napi_create_uint32 (env, id, &answer));
    return answer;
}

static napi_value
s_forget (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *address;
    int32_t none;
    CHECK (addon_address_and_linger (env, info, &instance, &address, &none));
    free (s_unlink (instance, address));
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
