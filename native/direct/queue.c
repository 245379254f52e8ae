//  Byte queues. Chunks are reused, because new memory costs a page fault for each 4 KiB.

#if defined (__linux__)
#include "direct.h"
#include <stdlib.h>
#include <string.h>

enum { CHUNK_SIZE = 65536, MAX_SPARE_CHUNKS = 256, CHUNKS_PER_TRIM = 8 };

struct chunk_s {
    chunk_t *next;
    size_t start;
    size_t end;
    uint8_t bytes [CHUNK_SIZE];
};

static pthread_mutex_t s_lock = PTHREAD_MUTEX_INITIALIZER;
static chunk_t *s_spare [MAX_SPARE_CHUNKS];
static size_t s_spare_count;

static chunk_t *
s_take_spare (void)
{
    pthread_mutex_lock (&s_lock);
    chunk_t *chunk = s_spare_count > 0? s_spare [--s_spare_count]: NULL;
    pthread_mutex_unlock (&s_lock);
    return chunk;
}

static void
s_remove_first (queue_t *self)
{
    chunk_t *chunk = self->first;
    self->first = chunk->next;
    if (!self->first)
        self->last = NULL;
    pthread_mutex_lock (&s_lock);
    if (s_spare_count < MAX_SPARE_CHUNKS)
        s_spare [s_spare_count++] = chunk;
    else
        free (chunk);
    pthread_mutex_unlock (&s_lock);
}

bool
queue_trim (void)
{
    for (int count = 0; count < CHUNKS_PER_TRIM; count++) {
        chunk_t *chunk = s_take_spare ();
        if (!chunk)
            return false;
        free (chunk);
    }
    return true;
}

struct iovec
queue_reserve (queue_t *self)
{
    if (!self->last || self->last->end == CHUNK_SIZE) {
        chunk_t *chunk = s_take_spare ();
        if (!chunk)
            chunk = (chunk_t *) malloc (sizeof (chunk_t));
        if (!chunk)
            return (struct iovec) { NULL, 0 };
        chunk->next = NULL;
        chunk->start = chunk->end = 0;
        *(self->last? &self->last->next: &self->first) = chunk;
        self->last = chunk;
    }
    return (struct iovec) { self->last->bytes + self->last->end, CHUNK_SIZE - self->last->end };
}

void
queue_commit (queue_t *self, size_t size)
{
    self->last->end += size;
    self->size += size;
    if (self->size == 0)
        s_remove_first (self);
}

bool
queue_append (queue_t *self, const void *bytes, size_t size)
{
    for (size_t done = 0; done < size;) {
        struct iovec space = queue_reserve (self);
        if (space.iov_len == 0)
            return false;
        size_t part = size - done < space.iov_len? size - done: space.iov_len;
        memcpy (space.iov_base, (const uint8_t *) bytes + done, part);
        queue_commit (self, part);
        done += part;
    }
    return true;
}

size_t
queue_peek (const queue_t *self, struct iovec *parts, size_t max_count)
{
    size_t count = 0;
    for (chunk_t *chunk = self->first; chunk && count < max_count; chunk = chunk->next)
        parts [count++] = (struct iovec) { chunk->bytes + chunk->start, chunk->end - chunk->start };
    return count;
}

size_t
queue_take (queue_t *self, uint8_t *target, size_t size)
{
    size_t done = 0;
    while (self->first) {
        chunk_t *chunk = self->first;
        size_t left = chunk->end - chunk->start;
        size_t part = size - done < left? size - done: left;
        if (target)
            memcpy (target + done, chunk->bytes + chunk->start, part);
        chunk->start += part;
        done += part;
        if (part < left)
            break;
        s_remove_first (self);
    }
    self->size -= done;
    return done;
}

#endif
