/* SPDX-License-Identifier: MPL-2.0 */

#ifndef __ZMQ_FRAME_POOL_HPP_INCLUDED__
#define __ZMQ_FRAME_POOL_HPP_INCLUDED__

#include <stddef.h>

namespace zmq
{
class msg_t;

//  Reuses the memory of received frames. malloc would return it to the system
//  whenever a queue empties, and most frames would then take a page fault.
//
//  There is one pool in the process, because a frame may outlive its context,
//  and any thread may close it. The pool keeps blocks only while it is held.
namespace frame_pool
{
const size_t min_size = 512;
const size_t max_size = 65536;

void hold ();

//  Ends a hold. The last one frees all blocks in the pool.
void release ();

//  Returns a block of min_size to max_size bytes, or NULL without memory.
unsigned char *take (size_t size_);

//  Takes back a block, or NULL.
void give (unsigned char *data_);

//  Like init_size, but with a block if the size suits the pool.
int init_msg (msg_t *msg_, size_t size_);
}
}

#endif
