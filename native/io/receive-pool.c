//  Passes large received frames to JavaScript without a copy.
//
//      freeCollected ()        frees the frames in the pool
//
//  The garbage collector releases such frames dozens at a time. If they were freed together, malloc would
//  return their memory to the system, and libzmq would receive the next frames into new pages, which the
//  kernel must zero one by one. So while frames are arriving, garbage-collected frames stay in a pool, and
//  each new frame frees as many pooled bytes as it has allocated. JavaScript calls freeCollected shortly
//  afterwards.

#include "../addon.h"
#include <stdlib.h>
#include <uv.h>

typedef struct pooled_frame_s pooled_frame_t;
struct pooled_frame_s {
    message_t message;
    int (*close) (message_t *);         //  Stored here because the frame may outlive its environment
    size_t size;
    pooled_frame_t *next;
};

//  The pool's size limit. V8 always collects garbage once external memory has grown by this much.
enum { MAX_POOL_BYTES = 64 << 20 };

static uv_mutex_t s_mutex;              //  Protects the variables below
static pooled_frame_t *s_collected;
static size_t s_collected_bytes;
static bool s_is_receiving;

bool
receive_pool_init (void)
{
    return uv_mutex_init (&s_mutex) == 0;
}

static void
s_destroy (pooled_frame_t *self)
{
    self->close (&self->message);
    free (self);
}

static void
s_free_collected (size_t bytes, bool is_receiving)
{
    uv_mutex_lock (&s_mutex);
    s_is_receiving = is_receiving;
    for (size_t freed = 0; s_collected && freed < bytes;) {
        pooled_frame_t *self = s_collected;
        s_collected = self->next;
        s_collected_bytes -= self->size;
        freed += self->size;
        s_destroy (self);
    }
    uv_mutex_unlock (&s_mutex);
}

void
receive_pool_release (size_t bytes)
{
    s_free_collected (bytes, true);
}

void
receive_pool_free_all (void)
{
    s_free_collected (SIZE_MAX, false);
}

static void
s_on_collected (napi_env env, void *data, void *hint)
{
    (void) env;
    (void) data;
    pooled_frame_t *self = (pooled_frame_t *) hint;
    uv_mutex_lock (&s_mutex);
    bool is_pooled = s_is_receiving && s_collected_bytes + self->size <= MAX_POOL_BYTES;
    if (is_pooled) {
        self->next = s_collected;
        s_collected = self;
        s_collected_bytes += self->size;
    }
    uv_mutex_unlock (&s_mutex);
    if (!is_pooled)
        s_destroy (self);
}

napi_status
receive_pool_create_buffer (instance_t *instance, napi_value *buffer)
{
    functions_t *zmq = &instance->zmq;
    pooled_frame_t *self = (pooled_frame_t *) malloc (sizeof (pooled_frame_t));
    if (!self)
        return napi_generic_failure;
    self->close = zmq->msg_close;
    self->size = zmq->msg_size (&instance->message);
    zmq->msg_init (&self->message);
    zmq->msg_move (&self->message, &instance->message);
    void *data = zmq->msg_data (&self->message);
    napi_status status = napi_create_external_buffer (instance->env, self->size, data, s_on_collected, self, buffer);
    if (status == napi_ok)
        return status;
    //  If external memory is not allowed, as in Electron, the frame is copied
    status = napi_create_buffer_copy (instance->env, self->size, data, NULL, buffer);
    s_destroy (self);
    return status;
}

static napi_value
s_free_all (napi_env env, napi_callback_info info)
{
    (void) env;
    (void) info;
    receive_pool_free_all ();
    return NULL;
}

const export_t receive_pool_exports [] = {
    { "freeCollected", s_free_all },
    { NULL, NULL }
};
