//  The functions of worker-cleanup.c that worker-exports.c uses.

#ifndef WORKER_CLEANUP_H_INCLUDED
#define WORKER_CLEANUP_H_INCLUDED

#include "../addon.h"

//  The kinds of tracked objects:
//
//      PLAIN           a socket in any context
//      COUNTED         a socket that CZMQ counts in its own context
//      ZSOCK           a zsock_t in CZMQ's context
//      MONITOR         the PAIR of a monitor
//      LENT            a list whose destruction closes a socket
//      WHOLE_CONTEXT   a context
typedef enum { PLAIN, COUNTED, ZSOCK, MONITOR, LENT, WHOLE_CONTEXT } kind_t;

struct tracked_s {
    void *address;
    kind_t kind;
    int32_t linger;                     //  Milliseconds
    int32_t linger_mode;                //  The value of ZMQ_CZMQ_LINGER_MODE
    void *poller;                       //  A poller to destroy first (void **), or NULL
    tracked_t *next;
};

tracked_t **
    worker_cleanup_find_link (instance_t *instance, void *address);
tracked_t *
    worker_cleanup_track (instance_t *instance, void *address, kind_t kind, int32_t linger);
tracked_t *
    worker_cleanup_unlink (instance_t *instance, void *address);
void
    worker_cleanup_close (functions_t *zmq, tracked_t *self);

#endif
