//  What a worker wants to have said when it is terminated and runs no more JavaScript.
//
//      leaveNote (id: number, text: string)                         written to stderr at the end of the worker, in the order of ids,
//      takeNote (id: number)                                        unless it is taken back

#include "../addon.h"
#include "../system/system.h"
#include <stdlib.h>

struct note_s {
    uint32_t id;
    size_t size;
    note_t *next;
    char text [];
};

//  What points to the first note that is not before this one.
static note_t **
s_place (instance_t *instance, uint32_t id)
{
    note_t **link = &instance->notes [id % BUCKETS];
    while (*link && (*link)->id < id)
        link = &(*link)->next;
    return link;
}

static note_t *
s_let_go (note_t **link)
{
    note_t *found = *link;
    *link = found->next;
    return found;
}

static napi_value
s_leave_note (napi_env env, napi_callback_info info)
{
    size_t count = 2, size;
    napi_value arguments [2];
    instance_t *instance;
    uint32_t id;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_uint32 (env, arguments [0], &id));
    CHECK (napi_get_value_string_utf8 (env, arguments [1], NULL, 0, &size));
    note_t *note = (note_t *) malloc (sizeof (note_t) + size + 1);
    if (!note)
        return addon_throw (env, "out of memory");
    if (napi_get_value_string_utf8 (env, arguments [1], note->text, size + 1, &note->size) != napi_ok) {
        free (note);
        return addon_throw (env, "the note cannot be read");
    }
    note_t **link = s_place (instance, id);
    note->id = id;
    note->next = *link;
    *link = note;
    return NULL;
}

static napi_value
s_take_note (napi_env env, napi_callback_info info)
{
    size_t count = 1;
    napi_value argument;
    instance_t *instance;
    uint32_t id;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, (void **) &instance));
    CHECK (napi_get_value_uint32 (env, argument, &id));
    note_t **link = s_place (instance, id);
    if (*link && (*link)->id == id)
        free (s_let_go (link));
    return NULL;
}

//  The bucket whose first note was left first; NULL when there is none.
static note_t **
s_first (instance_t *instance)
{
    note_t **first = NULL;
    for (size_t index = 0; index < BUCKETS; index++) {
        note_t **each = &instance->notes [index];
        if (*each && (!first || (*each)->id < (*first)->id))
            first = each;
    }
    return first;
}

void
notes_write_all (instance_t *instance)
{
    note_t **link;
    while ((link = s_first (instance))) {
        note_t *note = s_let_go (link);
        system_complain (note->text, note->size);
        free (note);
    }
}

const export_t notes_exports [] = {
    { "leaveNote", s_leave_note },
    { "takeNote", s_take_note },
    { NULL, NULL }
};
