/* SPDX-License-Identifier: MPL-2.0 */

#include "precompiled.hpp"
#include "frame_pool.hpp"

#include <stdlib.h>

#include "msg.hpp"
#include "mutex.hpp"

namespace zmq
{
namespace frame_pool
{
//  Capacities are multiples of this.
static const size_t unit = 256;
static const size_t max_free_bytes = 16 << 20;

//  Precedes the data.
struct block_t
{
    msg_t::content_t content;
    block_t *next;
    size_t units;
};

struct pool_t
{
    mutex_t sync;
    int holds = 0;
    size_t free_bytes = 0;

    //  By capacity. The newest is first, because it may be in a CPU's cache.
    block_t *free_blocks[max_size / unit + 1] = {};

    bool has_room (size_t units_) const
    {
        return free_bytes + units_ * unit <= max_free_bytes;
    }

    block_t *pop (size_t units_)
    {
        block_t *const block = free_blocks[units_];
        if (block) {
            free_blocks[units_] = block->next;
            free_bytes -= units_ * unit;
        }
        return block;
    }

    void clear ()
    {
        for (size_t units = 0; free_bytes > 0; units++)
            while (block_t *const block = pop (units))
                free (block);
    }
};

//  Never destroyed: I/O threads outlive the destructors of static objects.
static pool_t &get_pool ()
{
    static pool_t *const pool = new pool_t;
    return *pool;
}

static block_t *block_of (unsigned char *data_)
{
    return reinterpret_cast<block_t *> (data_) - 1;
}

static void free_frame (void *data_, void *)
{
    give (static_cast<unsigned char *> (data_));
}
}
}

void zmq::frame_pool::hold ()
{
    pool_t &pool = get_pool ();
    scoped_lock_t lock (pool.sync);
    pool.holds++;
}

void zmq::frame_pool::release ()
{
    pool_t &pool = get_pool ();
    scoped_lock_t lock (pool.sync);
    if (--pool.holds == 0)
        pool.clear ();
}

unsigned char *zmq::frame_pool::take (size_t size_)
{
    const size_t units = (size_ + unit - 1) / unit;
    pool_t &pool = get_pool ();
    block_t *block;
    {
        scoped_lock_t lock (pool.sync);
        block = pool.pop (units);
        //  The pool is full of other sizes, which may never be needed again.
        if (!block && !pool.has_room (units))
            pool.clear ();
    }
    if (!block)
        block = static_cast<block_t *> (malloc (sizeof *block + units * unit));
    if (!block)
        return NULL;
    block->units = units;
    return reinterpret_cast<unsigned char *> (block + 1);
}

void zmq::frame_pool::give (unsigned char *data_)
{
    if (!data_)
        return;
    block_t *const block = block_of (data_);
    pool_t &pool = get_pool ();
    {
        scoped_lock_t lock (pool.sync);
        if (pool.holds > 0 && pool.has_room (block->units)) {
            block->next = pool.free_blocks[block->units];
            pool.free_blocks[block->units] = block;
            pool.free_bytes += block->units * unit;
            return;
        }
    }
    free (block);
}

int zmq::frame_pool::init_msg (msg_t *msg_, size_t size_)
{
    //  From max_size on, a binding may pass a frame's memory on without a copy,
    //  and have a pool of its own.
    unsigned char *const data =
      size_ >= min_size && size_ < max_size ? take (size_) : NULL;
    if (!data)
        return msg_->init_size (size_);
    return msg_->init_external_storage (&block_of (data)->content, data, size_,
                                        free_frame, NULL);
}
