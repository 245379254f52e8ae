//  What delivery.c offers to delivery-inference.c.

#ifndef DELIVERY_H_INCLUDED
#define DELIVERY_H_INCLUDED

#include <stdbool.h>
#include <stdint.h>

//  How long a connection is kept.
typedef struct {
    int64_t deadline;                   //  When the linger time ends
    bool is_inferred;
    bool has_replies;                   //  Whether the socket's type lets the peer send messages
} terms_t;

terms_t
    delivery_terms (int linger, int type, bool is_inferred);

//  Runs on an I/O thread of libzmq. Returns false if the caller has to close the descriptor.
bool
    delivery_take (int descriptor, terms_t terms);

#endif
