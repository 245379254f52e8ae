//  Tracks the sockets and contexts of a worker, and closes them when the worker ends.
//
//  A terminated worker runs no more JavaScript, so each of its sockets is opened and tracked here in a single
//  call, and closed likewise. Anything still open when the environment ends is closed on other threads,
//  because the worker must not block.

#include "worker-cleanup.h"
#include "../system/system.h"
#include <stdlib.h>

enum { ZMQ_LINGER = 17 };

static uv_mutex_t s_mutex;              //  Protects s_functions
static functions_t s_functions;         //  From the latest call of configure, in any thread

//  The sockets and contexts that were still open when a worker ended.
typedef struct {
    functions_t zmq;
    tracked_t *sockets;
    context_end_t *contexts;
} open_resources_t;

void
worker_cleanup_close (functions_t *zmq, tracked_t *self)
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
s_resolve_socket (functions_t *zmq, tracked_t *self)
{
    return self->kind == ZSOCK? zmq->zsock_resolve (self->address): self->address;
}

static void
s_end_socket (functions_t *zmq, tracked_t *self)
{
    if (self->poller)
        zmq->poller_destroy (self->poller);
    if (self->linger != OWN_LINGER)
        zmq->setsockopt (s_resolve_socket (zmq, self), ZMQ_LINGER, &self->linger, sizeof (self->linger));
    if (self->linger_mode != ZMQ_CZMQ_MODE_CHOSEN)
        zmq->setsockopt (s_resolve_socket (zmq, self), ZMQ_CZMQ_LINGER_MODE,
            &self->linger_mode, sizeof (self->linger_mode));
    //  The monitored socket may already be closed and still be sending events
    if (self->kind == MONITOR)
        monitors_discard (zmq, self->address);
    else if (!monitors_close (s_resolve_socket (zmq, self), self->kind == PLAIN, false))
        worker_cleanup_close (zmq, self);
}

//  Closes the sockets, then terminates the contexts.
static void *
s_close_resources (void *argument)
{
    open_resources_t *self = (open_resources_t *) argument;
    //  Stop all monitors first: libzmq sends events with blocking calls, even to a closed socket
    for (tracked_t *each = self->sockets; each; each = each->next)
        if (each->kind != LENT && !monitors_is_watched (s_resolve_socket (&self->zmq, each)))
            self->zmq.socket_monitor (s_resolve_socket (&self->zmq, each), NULL, 0);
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
tracked_t **
worker_cleanup_find_link (instance_t *instance, void *address)
{
    tracked_t **link = &instance->tracked [((uintptr_t) address >> 6) % BUCKET_COUNT];
    while (*link && (*link)->address != address)
        link = &(*link)->next;
    return link;
}

tracked_t *
worker_cleanup_track (instance_t *instance, void *address, kind_t kind, int32_t linger)
{
    tracked_t **link = worker_cleanup_find_link (instance, address);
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
tracked_t *
worker_cleanup_unlink (instance_t *instance, void *address)
{
    tracked_t **link = worker_cleanup_find_link (instance, address), *found = *link;
    if (found)
        *link = found->next;
    return found;
}

void
worker_cleanup_forget (instance_t *instance, void *address)
{
    free (worker_cleanup_unlink (instance, address));
}

bool
worker_cleanup_init (void)
{
    return uv_mutex_init (&s_mutex) == 0;
}

void
worker_cleanup_configure (instance_t *instance)
{
    uv_mutex_lock (&s_mutex);
    s_functions = instance->zmq;
    uv_mutex_unlock (&s_mutex);
}

//  Tracks the shared context that a nested worker may have left open. That worker called configure, so
//  s_functions is set.
static void
s_track_shared_context (instance_t *instance)
{
    if (!instance->shared || *instance->shared == 0)
        return;
    if (!instance->configured) {
        uv_mutex_lock (&s_mutex);
        instance->zmq = s_functions;
        uv_mutex_unlock (&s_mutex);
    }
    worker_cleanup_track (instance, (void *) (uintptr_t) *instance->shared, WHOLE_CONTEXT, OWN_LINGER);
}

void
worker_cleanup_end_all (instance_t *instance)
{
    s_track_shared_context (instance);
    if (instance->shared_reference)
        napi_delete_reference (instance->env, instance->shared_reference);
    instance->shared_reference = NULL;
    open_resources_t *resources = NULL;
    for (size_t index = 0; index < BUCKET_COUNT; index++)
        while (instance->tracked [index]) {
            tracked_t *each = instance->tracked [index];
            if (!resources) {
                resources = (open_resources_t *) calloc (1, sizeof (open_resources_t));
                if (!resources)
                    return;
                resources->zmq = instance->zmq;
            }
            instance->tracked [index] = each->next;
            if (each->kind != WHOLE_CONTEXT) {
                each->next = resources->sockets;
                resources->sockets = each;
                continue;
            }
            context_end_t *ending = context_end_new (&instance->zmq, each->address, each->linger, false);
            if (ending) {
                ending->sibling = resources->contexts;
                resources->contexts = ending;
            }
            free (each);
        }
    if (resources && !system_start_thread (s_close_resources, resources))
        s_close_resources (resources);
}
