//  A new thread gets 128 KB of stack with musl, 512 KB on macOS, and usually 8 MB with glibc. libzmq and libczmq start their
//  threads with the default, and libzmq walks its tree of subscriptions recursively, with one call for each byte. The linker
//  binds the calls in czmq.node to this function, so these threads get 8 MB everywhere. Unused pages cost no memory.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>

#define STACK_SIZE (8 * 1024 * 1024)

int
pthread_create (pthread_t *restrict thread, const pthread_attr_t *restrict attributes, void *(*function) (void *), void *restrict argument)
{
    //  This function is not exported, so dlsym finds the system's
    __typeof__ (pthread_create) *create = dlsym (RTLD_DEFAULT, "pthread_create");
    //  On both systems attributes own no memory: they can be copied, and need not be destroyed
    pthread_attr_t larger;
    if (attributes)
        larger = *attributes;
    else
        pthread_attr_init (&larger);
    pthread_attr_setstacksize (&larger, STACK_SIZE);
    return create (thread, &larger, function, argument);
}
