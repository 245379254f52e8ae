//  Gives the threads of libzmq and libczmq an 8 MB stack on every platform. They use the default size, which
//  is 128 KB with musl, 512 KB on macOS and usually 8 MB with glibc. libzmq needs a large stack because it
//  walks its subscription tree recursively, with one call per byte. The linker binds the calls in czmq.node
//  to this pthread_create. Unused pages cost no memory.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>

#define STACK_SIZE (8 * 1024 * 1024)

int
pthread_create (pthread_t *restrict thread, const pthread_attr_t *restrict attributes, void *(*function) (void *), void *restrict argument)
{
    //  This function is not exported, so dlsym finds the system's version
    __typeof__ (pthread_create) *create = dlsym (RTLD_DEFAULT, "pthread_create");
    //  With musl and on macOS, attributes own no memory, so they can be copied and need not be destroyed
    pthread_attr_t larger;
    if (attributes)
        larger = *attributes;
    else
        pthread_attr_init (&larger);
    pthread_attr_setstacksize (&larger, STACK_SIZE);
    return create (thread, &larger, function, argument);
}
