//  What worker-cleanup.c offers to worker-exports.c.

#ifndef WORKER_CLEANUP_H_INCLUDED
#define WORKER_CLEANUP_H_INCLUDED

#include "../addon.h"

//  A socket of any context; a socket that CZMQ counts in its own context; a zsock_t in that context; the PAIR of a monitor;
//  a list that holds a socket; a context.
typedef enum { PLAIN, COUNTED, ZSOCK, MONITOR, LENT, WHOLE_CONTEXT } kind_t;

struct tracked_s {
    void *address;
    kind_t kind;
    int32_t linger;                     //  Milliseconds
    void *poller;                       //  A void **, or NULL
    tracked_t *next;
};

tracked_t **
    worker_cleanup_place (instance_t *instance, void *address);
tracked_t *
    worker_cleanup_keep (instance_t *instance, void *address, kind_t kind, int32_t linger);
tracked_t *
    worker_cleanup_unlink (instance_t *instance, void *address);
void
    worker_cleanup_close (functions_t *zmq, tracked_t *self);

#endif
