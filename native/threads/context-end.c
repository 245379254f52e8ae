//  Terminates contexts, each on its own thread. Process exit waits for them, for at most their linger time.
//
//      endAtExit (context: bigint)                      terminates a context after all JavaScript has ended; from any thread
//      hasEnded (id: number, milliseconds: number)      waits up to `milliseconds` for a context to terminate; returns whether it did
//
//  `id` is the result of endContext in worker-cleanup.c.

#include "../addon.h"
#include "../system/system.h"
#include <errno.h>
#include <stdlib.h>

static uv_mutex_t s_mutex;              //  For the two below
static uv_cond_t s_ended;
static context_end_t *s_endings;
static uint32_t s_last_id;

//  When the end of the process says that it waits, and lets signals end it.
enum { WARNING_AFTER = 500 };
//  What connections get for being closed, besides the time to linger.
enum { GRACE = 1000 };
static const char s_warning [] =
    "czmq: waiting for queued messages to be delivered. Check that the peer is running and accepts this connection. "
    "To discard the messages, set a finite linger, or the context's blocky to false.\n";

//  For how many milliseconds more the end of the process waits, which has waited for `waited`; -1 for ever.
static int64_t
s_patience (int64_t waited)
{
    int64_t patience = 0;
    for (context_end_t *each = s_endings; each; each = each->next) {
        if (each->linger < 0)
            return -1;
        int64_t left = each->linger == 0? 0: (int64_t) each->linger + GRACE - waited;
        if (left > patience)
            patience = left;
    }
    return patience;
}

static void
s_forget_ending (context_end_t *self)
{
    uv_mutex_lock (&s_mutex);
    context_end_t **link = &s_endings;
    while (*link != self)
        link = &(*link)->next;
    *link = self->next;
    uv_cond_broadcast (&s_ended);
    uv_mutex_unlock (&s_mutex);
    free (self);
}

static void *
s_terminate (void *argument)
{
    context_end_t *self = (context_end_t *) argument;
    while (self->zmq.ctx_term (self->context) != 0 && self->zmq.error_number () == EINTR);
    s_forget_ending (self);
    return NULL;
}

//  Waits for messages of workers as long as their linger says. No JavaScript runs any more, in no thread.
static void
s_at_exit (void)
{
    uint64_t start = uv_hrtime ();
    bool warned = false;
    uv_mutex_lock (&s_mutex);
    for (context_end_t *each = s_endings; each; each = each->next)
        if (each->later) {
            each->later = false;
            if (!system_start_thread (s_terminate, each))
                each->linger = 0;
        }
    for (;;) {
        int64_t waited = (int64_t) ((uv_hrtime () - start) / 1000000);
        int64_t patience = s_patience (waited);
        if (patience == 0)
            break;
        if (!warned && waited >= WARNING_AFTER) {
            warned = true;
            system_reset_signals ();
            system_complain (s_warning, sizeof (s_warning) - 1);
        }
        int64_t slice = warned? 60000: WARNING_AFTER - waited;
        if (patience > 0 && patience < slice)
            slice = patience;
        uv_cond_timedwait (&s_ended, &s_mutex, (uint64_t) slice * 1000000);
    }
    uv_mutex_unlock (&s_mutex);
}

bool
context_end_begin (void)
{
    return uv_mutex_init (&s_mutex) == 0 && uv_cond_init (&s_ended) == 0 && system_at_exit (s_at_exit);
}

context_end_t *
context_end_new (functions_t *zmq, void *context, int32_t linger, bool later)
{
    context_end_t *self = (context_end_t *) calloc (1, sizeof (context_end_t));
    if (!self)
        return NULL;
    self->zmq = *zmq;
    self->context = context;
    self->linger = linger;
    self->later = later;
    uv_mutex_lock (&s_mutex);
    self->id = ++s_last_id;
    self->next = s_endings;
    s_endings = self;
    uv_mutex_unlock (&s_mutex);
    return self;
}

bool
context_end_start (context_end_t *self)
{
    bool started = system_start_thread (s_terminate, self);
    if (!started)
        s_forget_ending (self);
    return started;
}

static napi_value
s_end_at_exit (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *context;
    int32_t linger;
    CHECK (addon_address_and_linger (env, info, &instance, &context, &linger));
    if (!context_end_new (&instance->zmq, context, linger, true))
        return addon_throw (env, "out of memory");
    return NULL;
}

static bool
s_is_ending (uint32_t id)
{
    context_end_t *each = s_endings;
    while (each && each->id != id)
        each = each->next;
    return each != NULL;
}

static napi_value
s_has_ended (napi_env env, napi_callback_info info)
{
    size_t count = 2;
    napi_value arguments [2], answer;
    uint32_t id, milliseconds;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, NULL));
    CHECK (napi_get_value_uint32 (env, arguments [0], &id));
    CHECK (napi_get_value_uint32 (env, arguments [1], &milliseconds));
    uint64_t until = uv_hrtime () + (uint64_t) milliseconds * 1000000, now;
    uv_mutex_lock (&s_mutex);
    while (s_is_ending (id) && (now = uv_hrtime ()) < until)
        uv_cond_timedwait (&s_ended, &s_mutex, until - now);
    bool ended = !s_is_ending (id);
    uv_mutex_unlock (&s_mutex);
    CHECK (napi_get_boolean (env, ended, &answer));
    return answer;
}

const export_t context_end_exports [] = {
    { "endAtExit", s_end_at_exit },
    { "hasEnded", s_has_ended },
    { NULL, NULL }
};
