//  Receives frames, singly or in batches. Each function returns -errno on failure.
//
//      drain (socket: bigint, slab: Uint8Array, offset: number, frames: Int32Array, large: Buffer[], max)
//          receives up to `max` messages, and returns the number of frames
//      receiveInto (socket: bigint, target: Uint8Array, more: Int32Array)
//          receives one frame; returns its size if it fits into `target` and ends its message,
//          otherwise the frame as a Buffer
//      receiver (socket: bigint)
//          returns receive (flags: number), which returns a string, or a Buffer if the frame is too long

#include "../addon.h"
#include <string.h>

enum { FRAME_MORE = 1, FRAME_LARGE = 2 };
//  Frames up to this size are copied to the slab, which must have this much space before each receive.
enum { MAX_SLAB_FRAME_SIZE = 4096 };
//  Larger frames are decoded by JavaScript, which knows the maximum length of a string.
enum { MAX_TEXT_SIZE = 1 << 28 };
//  A drain stops after this many bytes of large frames, so that unrequested data stays in libzmq's queue.
enum { MAX_DRAIN_BYTES = 1 << 20 };

//  Frees a large frame as soon as it has been copied, instead of at the next receive.
static void
s_free_copied (instance_t *instance, size_t size)
{
    if (size <= ZERO_COPY_MIN_SIZE)
        return;
    instance->zmq.msg_close (&instance->message);
    instance->zmq.msg_init (&instance->message);
}

//  Returns the received frame as a Buffer. Frames of ZERO_COPY_MIN_SIZE or more are not copied, unless
//  several inproc subscribers share the memory, because one of them might modify it. Uses msg_size, because
//  the result of msg_recv is capped at 2 GiB.
static napi_status
s_frame_to_buffer (instance_t *instance, napi_value *buffer)
{
    napi_env env = instance->env;
    size_t size = instance->zmq.msg_size (&instance->message);
    void *data = instance->zmq.msg_data (&instance->message);
    if (size >= ZERO_COPY_MIN_SIZE && instance->zmq.msg_get (&instance->message, ZMQ_SHARED) == 0)
        return receive_pool_create_buffer (instance, buffer);
    napi_status status = napi_create_buffer_copy (env, size, data, NULL, buffer);
    s_free_copied (instance, size);
    return status;
}

typedef struct {
    uint64_t socket;
    unsigned char *slab;
    size_t capacity;
    int32_t *frames;
    size_t room;                        //  The capacity of `frames`
    napi_value large;
    int32_t offset;
    int32_t max_messages;
} drain_t;

static napi_status
s_read_drain_arguments (napi_env env, napi_callback_info info, drain_t *self, instance_t **instance)
{
    size_t count = 6;
    napi_value arguments [6];
    napi_typedarray_type type;
    bool lossless;
    napi_status status = napi_get_cb_info (env, info, &count, arguments, NULL, (void **) instance);
    if (status == napi_ok)
        status = napi_get_value_bigint_uint64 (env, arguments [0], &self->socket, &lossless);
    if (status == napi_ok)
        status = napi_get_typedarray_info (env, arguments [1], &type, &self->capacity, (void **) &self->slab, NULL, NULL);
    if (status == napi_ok && type != napi_uint8_array)
        status = napi_invalid_arg;
    if (status == napi_ok)
        status = napi_get_value_int32 (env, arguments [2], &self->offset);
    if (status == napi_ok)
        status = napi_get_typedarray_info (env, arguments [3], &type, &self->room, (void **) &self->frames, NULL, NULL);
    if (status == napi_ok && (type != napi_int32_array || self->offset < 0))
        status = napi_invalid_arg;
    self->large = arguments [4];
    if (status == napi_ok)
        status = napi_get_value_int32 (env, arguments [5], &self->max_messages);
    return status;
}

//  Receives until `max_messages` have been read, the buffers are full, or the queue is empty. Each frame adds
//  an entry `size << 2 | FRAME_LARGE | FRAME_MORE` to the array. If it stops in the middle of a message, the
//  next call continues from there.
static napi_value
s_drain (napi_env env, napi_callback_info info)
{
    drain_t self;
    instance_t *instance;
    if (s_read_drain_arguments (env, info, &self, &instance) != napi_ok || !instance->configured)
        return addon_throw (env, "drain was called with invalid arguments");
    functions_t *zmq = &instance->zmq;
    size_t offset = (size_t) self.offset;
    int32_t frames = 0, messages = 0;
    uint32_t large = 0;
    size_t large_bytes = 0;
    while (large_bytes < MAX_DRAIN_BYTES && (size_t) frames < self.room && messages < self.max_messages
    &&     offset <= self.capacity && self.capacity - offset >= MAX_SLAB_FRAME_SIZE) {
        int size = addon_receive (zmq, &instance->message, (void *) (uintptr_t) self.socket, ZMQ_DONTWAIT);
        if (size < 0) {
            int reason = zmq->error_number ();
            if (frames == 0)
                frames = -reason;
            break;
        }
        int more = zmq->msg_more (&instance->message)? FRAME_MORE: 0;
        if (size <= MAX_SLAB_FRAME_SIZE) {
            memcpy (self.slab + offset, zmq->msg_data (&instance->message), (size_t) size);
            self.frames [frames++] = size << 2 | more;
            offset += ((size_t) size + 7) & ~ (size_t) 7;
        }
        else {
            napi_value buffer;
            CHECK (s_frame_to_buffer (instance, &buffer));
            CHECK (napi_set_element (env, self.large, large++, buffer));
            self.frames [frames++] = FRAME_LARGE | more;
            large_bytes += (size_t) size;
        }
        if (!more)
            messages++;
    }
    if (large > 0)
        receive_pool_release (large_bytes);
    napi_value result;
    CHECK (napi_create_int32 (env, frames, &result));
    return result;
}

//  Copies one frame into the caller's memory, so that libzmq can reuse its own at once. A frame that does not
//  fit, or that is not the last of its message, is returned as a Buffer.
static napi_value
s_receive_into (napi_env env, napi_callback_info info)
{
    size_t count = 3, capacity, length;
    napi_value arguments [3], js_result;
    napi_typedarray_type type, flag_type;
    instance_t *instance;
    uint64_t socket;
    bool lossless;
    void *room;
    int32_t *flag;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_bigint_uint64 (env, arguments [0], &socket, &lossless));
    CHECK (napi_get_typedarray_info (env, arguments [1], &type, &capacity, &room, NULL, NULL));
    CHECK (napi_get_typedarray_info (env, arguments [2], &flag_type, &length, (void **) &flag, NULL, NULL));
    if (type != napi_uint8_array || flag_type != napi_int32_array || length == 0 || !instance->configured)
        return addon_throw (env, "receiveInto was called with invalid arguments");
    functions_t *zmq = &instance->zmq;
    message_t *message = &instance->message;
    int size = addon_receive (zmq, message, (void *) (uintptr_t) socket, ZMQ_DONTWAIT);
    if (size < 0)
        CHECK (napi_create_int32 (env, -zmq->error_number (), &js_result));
    else {
        *flag = zmq->msg_more (message)? FRAME_MORE: 0;
        if ((size_t) size > capacity || *flag || size == INT32_MAX)
            CHECK (s_frame_to_buffer (instance, &js_result));
        else {
            if (size > 0)
                memcpy (room, zmq->msg_data (message), (size_t) size);
            s_free_copied (instance, (size_t) size);
            CHECK (napi_create_int32 (env, size, &js_result));
        }
    }
    return js_result;
}

//  --------------------------------------------------------------------------
//  Text

//  Whether all bytes are ASCII; such strings are faster to create.
static bool
s_is_ascii (const unsigned char *data, size_t size)
{
    uint64_t seen = 0, eight;
    for (; size >= 8; size -= 8, data += 8) {
        memcpy (&eight, data, 8);
        seen |= eight;
    }
    for (; size > 0; size--)
        seen |= *data++;
    return (seen & 0x8080808080808080u) == 0;
}

static napi_value
s_receive (napi_env env, napi_callback_info info)
{
    size_t count = 1;
    napi_value argument, js_result;
    bound_socket_t *self;
    int32_t flags;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, (void **) &self));
    CHECK (napi_get_value_int32 (env, argument, &flags));
    instance_t *instance = self->instance;
    functions_t *zmq = &instance->zmq;
    if (!instance->configured)
        return addon_throw (env, "the environment is ending");
    int size = addon_receive (zmq, &instance->message, self->socket, flags);
    if (size < 0) {
        CHECK (napi_create_int32 (env, -zmq->error_number (), &js_result));
        return js_result;
    }
    if (size > MAX_TEXT_SIZE) {
        CHECK (s_frame_to_buffer (instance, &js_result));
        return js_result;
    }
    const char *data = (const char *) zmq->msg_data (&instance->message);
    bool ascii = s_is_ascii ((const unsigned char *) data, (size_t) size);
    CHECK ((ascii? napi_create_string_latin1: napi_create_string_utf8) (env, data, (size_t) size, &js_result));
    s_free_copied (instance, (size_t) size);
    return js_result;
}

static napi_value
s_create_receiver (napi_env env, napi_callback_info info)
{
    return addon_bind_to_socket (env, info, "receive", s_receive);
}

const export_t receive_exports [] = {
    { "drain", s_drain },
    { "receiveInto", s_receive_into },
    { "receiver", s_create_receiver },
    { NULL, NULL }
};
