//  Messages that are written to stderr when a worker ends, even if it is terminated and cannot run
//  JavaScript.
//
//      setExitMessage (id: number, text: string)   adds a message; messages are written in order of id
//      clearExitMessage (id: number)               removes a message

#include "../addon.h"
#include "../system/system.h"
#include <stdlib.h>

struct exit_message_s {
    uint32_t id;
    size_t size;
    exit_message_t *next;
    char text [];
};

//  Returns the list pointer to the message with this id, or to the position for inserting it.
static exit_message_t **
s_find_link (instance_t *instance, uint32_t id)
{
    exit_message_t **link = &instance->exit_messages [id % BUCKET_COUNT];
    while (*link && (*link)->id < id)
        link = &(*link)->next;
    return link;
}

static exit_message_t *
s_unlink (exit_message_t **link)
{
    exit_message_t *found = *link;
    *link = found->next;
    return found;
}

static napi_value
s_set_message (napi_env env, napi_callback_info info)
{
    size_t count = 2, size;
    napi_value arguments [2];
    instance_t *instance;
    uint32_t id;
    CHECK (napi_get_cb_info (env, info, &count, arguments, NULL, (void **) &instance));
    CHECK (napi_get_value_uint32 (env, arguments [0], &id));
    CHECK (napi_get_value_string_utf8 (env, arguments [1], NULL, 0, &size));
    exit_message_t *message = (exit_message_t *) malloc (sizeof (exit_message_t) + size + 1);
    if (!message)
        return addon_throw (env, "out of memory");
    if (napi_get_value_string_utf8 (env, arguments [1], message->text, size + 1, &message->size) != napi_ok) {
        free (message);
        return addon_throw (env, "cannot read the exit message");
    }
    exit_message_t **link = s_find_link (instance, id);
    message->id = id;
    message->next = *link;
    *link = message;
    return NULL;
}

static napi_value
s_clear_message (napi_env env, napi_callback_info info)
{
    size_t count = 1;
    napi_value argument;
    instance_t *instance;
    uint32_t id;
    CHECK (napi_get_cb_info (env, info, &count, &argument, NULL, (void **) &instance));
    CHECK (napi_get_value_uint32 (env, argument, &id));
    exit_message_t **link = s_find_link (instance, id);
    if (*link && (*link)->id == id)
        free (s_unlink (link));
    return NULL;
}

//  Returns the bucket that holds the message with the lowest id; NULL if there are no messages.
static exit_message_t **
s_find_lowest_id (instance_t *instance)
{
    exit_message_t **first = NULL;
    for (size_t index = 0; index < BUCKET_COUNT; index++) {
        exit_message_t **each = &instance->exit_messages [index];
        if (*each && (!first || (*each)->id < (*first)->id))
            first = each;
    }
    return first;
}

void
exit_messages_write_all (instance_t *instance)
{
    exit_message_t **link;
    while ((link = s_find_lowest_id (instance))) {
        exit_message_t *message = s_unlink (link);
        system_write_stderr (message->text, message->size);
        free (message);
    }
}

const export_t exit_messages_exports [] = {
    { "setExitMessage", s_set_message },
    { "clearExitMessage", s_clear_message },
    { NULL, NULL }
};
