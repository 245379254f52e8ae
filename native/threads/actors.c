//  The native actors of a worker. Each has its own context, which is terminated when the worker ends.
//
//      startActor (addresses: BigUint64Array)
//          starts and registers a thread in one step, and returns it, or 0n on failure; `addresses` holds
//          a context, the thread's function, its argument and three sockets

#include "../addon.h"
#include "../system/system.h"
#include <errno.h>
#include <stdlib.h>

enum { ACTOR_SOCKETS = 3 };

//  A native actor with a context of its own.
struct actor_s {
    functions_t zmq;
    void *context;
    uv_thread_t thread;
    void *sockets [ACTOR_SOCKETS];
    actor_t *next;
};

//  Shuts down the actor's context, which stops the actor, and then closes its sockets.
static void *
s_end_actor (void *argument)
{
    actor_t *self = (actor_t *) argument;
    self->zmq.ctx_shutdown (self->context);
    uv_thread_join (&self->thread);
    for (size_t index = 0; index < ACTOR_SOCKETS; index++)
        self->zmq.close (self->sockets [index]);
    while (self->zmq.ctx_term (self->context) != 0 && self->zmq.error_number () == EINTR);
    free (self);
    return NULL;
}

static napi_value
s_start_actor (napi_env env, napi_callback_info info)
{
    napi_value argument, result;
    instance_t *instance;
    uint64_t *addresses = addon_read_address_array (env, info, &instance, &argument, 3 + ACTOR_SOCKETS);
    if (!addresses || !instance->configured)
        return addon_throw (env, "startActor was called with invalid arguments");
    actor_t *self = (actor_t *) calloc (1, sizeof (actor_t));
    if (!self)
        return addon_throw (env, "out of memory");
    self->zmq = instance->zmq;
    self->context = (void *) (uintptr_t) addresses [0];
    for (size_t index = 0; index < ACTOR_SOCKETS; index++)
        self->sockets [index] = (void *) (uintptr_t) addresses [3 + index];
    uint64_t thread = 0;
    if (uv_thread_create (&self->thread, (uv_thread_cb) (uintptr_t) addresses [1], (void *) (uintptr_t) addresses [2]) == 0) {
        thread = (uint64_t) (uintptr_t) self->thread;
        worker_cleanup_forget (instance, self->context);
        for (size_t index = 0; index < ACTOR_SOCKETS; index++)
            worker_cleanup_forget (instance, self->sockets [index]);
        self->next = instance->actors;
        instance->actors = self;
    }
    else
        free (self);
    CHECK (napi_create_bigint_uint64 (env, thread, &result));
    return result;
}

void
actor_forget (instance_t *instance, void *context)
{
    actor_t **link = &instance->actors;
    while (*link && (*link)->context != context)
        link = &(*link)->next;
    actor_t *found = *link;
    if (found)
        *link = found->next;
    free (found);
}

void
actor_end_all (instance_t *instance)
{
    while (instance->actors) {
        actor_t *each = instance->actors;
        instance->actors = each->next;
        if (!system_start_thread (s_end_actor, each))
            each->zmq.ctx_shutdown (each->context);
    }
}

const export_t actor_exports [] = {
    { "startActor", s_start_actor },
    { NULL, NULL }
};
