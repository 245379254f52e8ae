//  A pool of memory blocks for copies of large frames. libzmq's threads return a block once its frame is
//  sent.
//
//  Blocks are reused because copying into recently used memory is cheap, whereas the kernel must zero new
//  memory page by page. A sender that is faster than its connection would still need a new block for each
//  frame, up to the high-water mark. So a sender that is far enough ahead waits for a free block, for about
//  as long as new memory would have taken. It waits at most once per MiB, and rarely if no blocks are being
//  returned.

#include "../addon.h"
#include "../system/system.h"
#include <stdlib.h>

typedef struct block_s block_t;
struct block_s {
    block_t *next;
    size_t capacity;
    unsigned char data [];
};

enum {
    BLOCK_UNIT_BYTES = 65536,           //  Capacities are multiples of this
    MAX_FREE_BYTES = 8 << 20,           //  The maximum total size of free blocks
    BACKLOG_BYTES = 4 << 20,            //  Enough bytes in flight to keep libzmq's threads busy
    BATCH_BYTES = 1 << 20,              //  Bytes that a wait must free, and that are sent between waits
    WAIT_NANOSECONDS = 1000000,
    MAX_TIMEOUTS = 3                    //  After this many timeouts, peers count as slow or absent
};

static uv_mutex_t s_mutex;              //  Protects the variables below
static uv_cond_t s_block_returned;
static block_t *s_free_blocks;          //  Newest first, because it may still be in the CPU cache
static size_t s_used_bytes;
static size_t s_returned_bytes;         //  Since the last wait began
static size_t s_allocated_bytes;        //  Since the last wait began
static int s_waits_left = MAX_TIMEOUTS;

bool
send_pool_init (void)
{
    return uv_mutex_init (&s_mutex) == 0 && uv_cond_init (&s_block_returned) == 0;
}

static block_t *
s_take (size_t capacity)
{
    block_t **link = &s_free_blocks;
    while (*link && (*link)->capacity != capacity)
        link = &(*link)->next;
    block_t *self = *link;
    if (self)
        *link = self->next;
    return self;
}

static block_t *
s_wait_and_take (size_t capacity)
{
    if (s_used_bytes < BACKLOG_BYTES) {
        s_waits_left = MAX_TIMEOUTS;
        return NULL;
    }
    bool is_worth_waiting = s_waits_left > 0 || s_returned_bytes >= BACKLOG_BYTES;
    if (!SYSTEM_HAS_SHORT_WAITS || !is_worth_waiting || s_allocated_bytes < BATCH_BYTES || capacity > BACKLOG_BYTES)
        return NULL;
    s_returned_bytes = s_allocated_bytes = 0;
    bool in_time = uv_cond_timedwait (&s_block_returned, &s_mutex, WAIT_NANOSECONDS) == 0;
    if (in_time)
        s_waits_left = MAX_TIMEOUTS;
    else
    if (s_waits_left > 0)
        s_waits_left--;
    return s_take (capacity);
}

void *
send_pool_allocate (size_t size)
{
    size_t capacity = (size + BLOCK_UNIT_BYTES - 1) / BLOCK_UNIT_BYTES * BLOCK_UNIT_BYTES;
    uv_mutex_lock (&s_mutex);
    block_t *self = s_take (capacity);
    if (!self)
        self = s_wait_and_take (capacity);
    if (!self)
        self = (block_t *) malloc (sizeof (block_t) + capacity);
    if (self) {
        self->capacity = capacity;
        s_used_bytes += capacity;
        s_allocated_bytes += capacity;
    }
    uv_mutex_unlock (&s_mutex);
    return self? self->data: NULL;
}

//  Adds a block to the pool. Returns the least recently used blocks that exceed MAX_FREE_BYTES, for the
//  caller to free.
static block_t *
s_add_to_pool (block_t *self)
{
    self->next = NULL;
    if (self->capacity > MAX_FREE_BYTES)
        return self;
    self->next = s_free_blocks;
    s_free_blocks = self;
    block_t **link = &s_free_blocks;
    for (size_t kept = 0; *link && kept + (*link)->capacity <= MAX_FREE_BYTES; link = &(*link)->next)
        kept += (*link)->capacity;
    block_t *surplus = *link;
    *link = NULL;
    return surplus;
}

void
send_pool_free (void *data, void *hint)
{
    (void) hint;
    block_t *self = (block_t *) data - 1;
    uv_mutex_lock (&s_mutex);
    s_used_bytes -= self->capacity;
    s_returned_bytes += self->capacity;
    bool wakes = s_returned_bytes >= BATCH_BYTES;
    block_t *surplus = s_add_to_pool (self);
    uv_mutex_unlock (&s_mutex);
    if (wakes)
        uv_cond_broadcast (&s_block_returned);
    while (surplus) {
        block_t *next = surplus->next;
        free (surplus);
        surplus = next;
    }
}
