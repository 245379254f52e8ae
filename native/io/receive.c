//  Receives frames, singly or in batches. Each function returns -errno on failure.
//
//      drain (socket: bigint, slab: Uint8Array, offset: number, frames: Int32Array, large: Buffer[], max,
//             properties: string[])
//          receives up to `max` messages, appends the values of the connection's properties to each, and
//          returns the number of frames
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
//  Must match MAX_METADATA_FRAMES in src/event-loop/watcher.ts.
enum { MAX_PROPERTIES = 8 };
//  A property's name has at most 255 bytes. A longer one is still too long when it is cut to this size.
enum { PROPERTY_NAME_SIZE = 264 };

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
    size_t offset;                      //  Where the next small frame goes
    int32_t *frames;
    size_t room;                        //  The capacity of `frames`
    int32_t frame_count;
    napi_value large;
    uint32_t large_count;
    size_t large_bytes;
    int32_t max_messages;
    uint32_t property_count;
    char properties [MAX_PROPERTIES][PROPERTY_NAME_SIZE];
} drain_t;

static napi_status
s_read_property_names (napi_env env, napi_value names, drain_t *self)
{
    napi_status status = napi_get_array_length (env, names, &self->property_count);
    if (status == napi_ok && self->property_count > MAX_PROPERTIES)
        status = napi_invalid_arg;
    for (uint32_t index = 0; status == napi_ok && index < self->property_count; index++) {
        napi_value name;
        status = napi_get_element (env, names, index, &name);
        if (status == napi_ok)
            status = napi_get_value_string_utf8 (env, name, self->properties [index], PROPERTY_NAME_SIZE, NULL);
    }
    return status;
}

static napi_status
s_begin_drain (napi_env env, napi_callback_info info, drain_t *self, instance_t **instance)
{
    size_t count = 7;
    napi_value arguments [7];
    napi_typedarray_type type;
    bool lossless;
    int32_t offset = 0;
    napi_status status = napi_get_cb_info (env, info, &count, arguments, NULL, (void **) instance);
    if (status == napi_ok)
        status = napi_get_value_bigint_uint64 (env, arguments [0], &self->socket, &lossless);
    if (status == napi_ok)
        status = napi_get_typedarray_info (env, arguments [1], &type, &self->capacity, (void **) &self->slab, NULL, NULL);
    if (status == napi_ok && type != napi_uint8_array)
        status = napi_invalid_arg;
    if (status == napi_ok)
        status = napi_get_value_int32 (env, arguments [2], &offset);
    if (status == napi_ok)
        status = napi_get_typedarray_info (env, arguments [3], &type, &self->room, (void **) &self->frames, NULL, NULL);
    if (status == napi_ok && (type != napi_int32_array || offset < 0))
        status = napi_invalid_arg;
    if (status == napi_ok)
        status = napi_get_value_int32 (env, arguments [5], &self->max_messages);
    if (status == napi_ok)
        status = s_read_property_names (env, arguments [6], self);

    self->offset = (size_t) offset;
    self->frame_count = 0;
    self->large = arguments [4];
    self->large_count = 0;
    self->large_bytes = 0;
    return status;
}

static bool
s_slab_has_room (const drain_t *self, size_t size)
{
    return self->offset <= self->capacity && self->capacity - self->offset >= size;
}

//  Whether the drain can take another frame, and the properties that may follow it.
static bool
s_can_continue (const drain_t *self)
{
    return self->large_bytes < MAX_DRAIN_BYTES
        && (size_t) self->frame_count + self->property_count < self->room
        && s_slab_has_room (self, MAX_SLAB_FRAME_SIZE);
}

static void
s_add_to_slab (drain_t *self, const void *data, size_t size, int more)
{
    memcpy (self->slab + self->offset, data, size);
    self->frames [self->frame_count++] = (int32_t) size << 2 | more;
    self->offset += (size + 7) & ~ (size_t) 7;
}

//  Adds the entry of a large frame, and returns the index that its Buffer must get in `large`.
static uint32_t
s_reserve_large (drain_t *self, size_t size, int more)
{
    self->frames [self->frame_count++] = FRAME_LARGE | more;
    self->large_bytes += size;
    return self->large_count++;
}

//  Adds a frame for each property of the received message. The frame of a missing property is empty.
static napi_status
s_add_properties (instance_t *instance, drain_t *self)
{
    for (uint32_t index = 0; index < self->property_count; index++) {
        const char *value = instance->zmq.msg_gets (&instance->message, self->properties [index]);
        size_t size = value? strlen (value): 0;
        int more = index + 1 < self->property_count? FRAME_MORE: 0;
        if (s_slab_has_room (self, size)) {
            s_add_to_slab (self, value? value: "", size, more);
            continue;
        }
        napi_value buffer;
        napi_status status = napi_create_buffer_copy (instance->env, size, value? value: "", NULL, &buffer);
        if (status == napi_ok)
            status = napi_set_element (instance->env, self->large, s_reserve_large (self, size, more), buffer);
        if (status != napi_ok)
            return status;
    }
    return napi_ok;
}

//  Adds the received frame, and the properties if it is the last of its message.
static napi_status
s_add_frame (instance_t *instance, drain_t *self, size_t size, bool is_last)
{
    int more = is_last && self->property_count == 0? 0: FRAME_MORE;
    if (size <= MAX_SLAB_FRAME_SIZE) {
        s_add_to_slab (self, instance->zmq.msg_data (&instance->message), size, more);
        return is_last? s_add_properties (instance, self): napi_ok;
    }

    //  Read the properties first, because creating the Buffer empties the message
    uint32_t index = s_reserve_large (self, size, more);
    napi_status status = is_last? s_add_properties (instance, self): napi_ok;
    napi_value buffer;
    if (status == napi_ok)
        status = s_frame_to_buffer (instance, &buffer);
    return status == napi_ok? napi_set_element (instance->env, self->large, index, buffer): status;
}

//  Receives until `max_messages` have been read, the buffers are full, or the queue is empty. Each frame adds
//  an entry `size << 2 | FRAME_LARGE | FRAME_MORE` to the array. If it stops in the middle of a message, the
//  next call continues from there.
static napi_value
s_drain (napi_env env, napi_callback_info info)
{
    drain_t self;
    instance_t *instance;
    if (s_begin_drain (env, info, &self, &instance) != napi_ok || !instance->configured)
        return addon_throw (env, "drain was called with invalid arguments");

    functions_t *zmq = &instance->zmq;
    int32_t messages = 0;
    int reason = 0;
    while (messages < self.max_messages && s_can_continue (&self)) {
        int size = addon_receive (zmq, &instance->message, (void *) (uintptr_t) self.socket, ZMQ_DONTWAIT);
        if (size < 0) {
            reason = zmq->error_number ();
            break;
        }
        bool is_last = !zmq->msg_more (&instance->message);
        CHECK (s_add_frame (instance, &self, (size_t) size, is_last));
        if (is_last)
            messages++;
    }

    if (self.large_count > 0)
        receive_pool_release (self.large_bytes);
    napi_value result;
    CHECK (napi_create_int32 (env, self.frame_count > 0? self.frame_count: -reason, &result));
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
