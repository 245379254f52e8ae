//  A process-wide table of the thread that owns each socket. It is consulted only when a thread is given a
//  socket's address, never for sending or receiving.
//
//      own (address: bigint)                makes this thread the owner, replacing any previous one
//      disown (address: bigint)             removes this thread as the owner
//      isElsewhere (address: bigint)        whether another thread is the owner

#include "../addon.h"
#include <stdlib.h>
#include <uv.h>

enum { OWNER_BUCKETS = 1024 };

typedef struct ownership_s ownership_t;
struct ownership_s {
    void *address;
    instance_t *owner;
    ownership_t *next;
};

static uv_mutex_t s_mutex;              //  Protects the table
static ownership_t *s_owners [OWNER_BUCKETS];

//  Returns the list pointer to the entry for an address, or to the position for inserting it.
static ownership_t **
s_find_link (void *address)
{
    ownership_t **link = &s_owners [((uintptr_t) address >> 4) % OWNER_BUCKETS];
    while (*link && (*link)->address != address)
        link = &(*link)->next;
    return link;
}

static napi_value
s_own (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *address;
    CHECK (addon_read_address (env, info, &instance, &address, 0, NULL));
    uv_mutex_lock (&s_mutex);
    ownership_t **link = s_find_link (address);
    if (!*link)
        *link = (ownership_t *) calloc (1, sizeof (ownership_t));
    ownership_t *self = *link;
    if (self) {
        self->address = address;
        self->owner = instance;
    }
    uv_mutex_unlock (&s_mutex);
    return self? NULL: addon_throw (env, "out of memory");
}

static napi_value
s_disown (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *address;
    CHECK (addon_read_address (env, info, &instance, &address, 0, NULL));
    uv_mutex_lock (&s_mutex);
    ownership_t **link = s_find_link (address), *found = *link;
    if (found && found->owner == instance)
        *link = found->next;
    else
        found = NULL;
    uv_mutex_unlock (&s_mutex);
    free (found);
    return NULL;
}

static napi_value
s_is_elsewhere (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    void *address;
    napi_value js_result;
    CHECK (addon_read_address (env, info, &instance, &address, 0, NULL));
    uv_mutex_lock (&s_mutex);
    ownership_t *found = *s_find_link (address);
    bool elsewhere = found && found->owner != instance;
    uv_mutex_unlock (&s_mutex);
    CHECK (napi_get_boolean (env, elsewhere, &js_result));
    return js_result;
}

void
socket_owners_end_all (instance_t *instance)
{
    uv_mutex_lock (&s_mutex);
    for (size_t index = 0; index < OWNER_BUCKETS; index++)
        for (ownership_t **link = &s_owners [index]; *link;) {
            ownership_t *each = *link;
            if (each->owner != instance) {
                link = &each->next;
                continue;
            }
            *link = each->next;
            free (each);
        }
    uv_mutex_unlock (&s_mutex);
}

bool
socket_owners_init (void)
{
    return uv_mutex_init (&s_mutex) == 0;
}

const export_t socket_owners_exports [] = {
    { "own", s_own },
    { "disown", s_disown },
    { "isElsewhere", s_is_elsewhere },
    { NULL, NULL }
};
