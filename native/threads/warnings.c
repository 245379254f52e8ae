//  Passes warnings from any thread to JavaScript. They are written to stderr unless JavaScript takes them in time.
//
//      onWarning           sets the function that is called when there are warnings
//      takeWarning         returns this thread's next warning as "[CODE] text", or undefined

#include "monitor.h"
#include "../system/system.h"
#include <stdlib.h>
#include <string.h>

//  How long a warning waits for JavaScript that may block.
enum { MAX_DELAY_MS = 1000 };

typedef struct warning_s {
    const instance_t *owner;
    int64_t write_at;
    struct warning_s *next;
    char line [];
} warning_t;

uv_mutex_t warnings_mutex;
static warning_t *s_warnings;
static instance_t *s_listening;
static bool s_has_timer;

//  Writes the warnings that are due, and all of `owner`. Returns the time when the next one is due.
static int64_t
s_write (int64_t now, const instance_t *owner)
{
    int64_t next = INT64_MAX;
    for (warning_t **link = &s_warnings, *each; (each = *link);) {
        if (each->write_at > now && each->owner != owner) {
            next = each->write_at < next? each->write_at: next;
            link = &each->next;
            continue;
        }
        system_write_stderr (each->line, strlen (each->line));
        *link = each->next;
        free (each);
    }
    return next;
}

static void *
s_run_timer (void *argument)
{
    uv_mutex_lock (&warnings_mutex);
    for (int64_t now, next; (next = s_write (now = addon_now (), NULL)) != INT64_MAX;) {
        uv_mutex_unlock (&warnings_mutex);
        uv_sleep ((unsigned int) (next - now));
        uv_mutex_lock (&warnings_mutex);
    }
    s_has_timer = false;
    uv_mutex_unlock (&warnings_mutex);
    return argument;
}

static instance_t **
s_find_listening (const instance_t *instance)
{
    instance_t **link = &s_listening;
    while (*link && *link != instance)
        link = &(*link)->next_listening;
    return link;
}

const instance_t *
warnings_find_listener (void)
{
    uv_mutex_lock (&warnings_mutex);
    const instance_t *oldest = s_listening;
    while (oldest && oldest->next_listening)
        oldest = oldest->next_listening;
    uv_mutex_unlock (&warnings_mutex);
    return oldest;
}

void
warnings_add (const failures_t *source, const char *code, const char *const *parts)
{
    size_t size = sizeof ("czmq: [] \n") + strlen (code);
    for (const char *const *each = parts; *each; each++)
        size += strlen (*each);
    warning_t *self = (warning_t *) calloc (1, sizeof (warning_t) + size);
    if (!self)
        return;
    self->owner = source->owner;
    strcat (strcat (strcpy (self->line, "czmq: ["), code), "] ");
    for (; *parts; parts++)
        strcat (self->line, *parts);
    strcat (self->line, "\n");

    uv_mutex_lock (&warnings_mutex);
    warning_t **link = &s_warnings;
    while (*link)
        link = &(*link)->next;
    *link = self;
    const instance_t *owner = *s_find_listening (source->owner);
    if (!owner || napi_call_threadsafe_function (owner->warning_listener, NULL, napi_tsfn_nonblocking) != napi_ok)
        s_write (0, NULL);
    else {
        self->write_at = source->may_block? addon_now () + MAX_DELAY_MS: INT64_MAX;
        s_has_timer = s_has_timer || (source->may_block && system_start_thread (s_run_timer, NULL));
    }
    uv_mutex_unlock (&warnings_mutex);
}

void
warnings_end_all (const instance_t *instance)
{
    uv_mutex_lock (&warnings_mutex);
    instance_t **link = s_find_listening (instance);
    if (!instance)
        s_listening = NULL;
    else if (*link)
        *link = (*link)->next_listening;
    s_write (instance? 0: INT64_MAX, instance);
    uv_mutex_unlock (&warnings_mutex);
}

//  The instance may have been freed; its address is only compared.
static void
s_on_listener_end (napi_env env, void *instance, void *hint)
{
    (void) env;
    (void) hint;
    warnings_end_all ((const instance_t *) instance);
}

static napi_value
s_on_warning (napi_env env, napi_callback_info info)
{
    size_t count = 1;
    napi_value listener, name;
    napi_valuetype type;
    instance_t *instance;
    CHECK (napi_get_cb_info (env, info, &count, &listener, NULL, (void **) &instance));
    CHECK (napi_typeof (env, listener, &type));
    warnings_end_all (instance);
    if (type != napi_function)
        return NULL;
    CHECK (napi_create_string_utf8 (env, "czmq.warning", NAPI_AUTO_LENGTH, &name));
    CHECK (napi_create_threadsafe_function (env, listener, NULL, name, 0, 1, instance, s_on_listener_end, NULL, NULL,
                                            &instance->warning_listener));
    CHECK (napi_unref_threadsafe_function (env, instance->warning_listener));
    uv_mutex_lock (&warnings_mutex);
    instance->next_listening = s_listening;
    s_listening = instance;
    uv_mutex_unlock (&warnings_mutex);
    return NULL;
}

static napi_value
s_take_warning (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    napi_value result = NULL;
    CHECK (napi_get_cb_info (env, info, NULL, NULL, NULL, (void **) &instance));
    uv_mutex_lock (&warnings_mutex);
    warning_t **link = &s_warnings, *found;
    while ((found = *link) && found->owner != instance)
        link = &found->next;
    const char *text = found? strchr (found->line, '['): NULL;
    if (text && napi_create_string_utf8 (env, text, strlen (text) - 1, &result) == napi_ok) {
        *link = found->next;
        free (found);
    }
    uv_mutex_unlock (&warnings_mutex);
    return result;
}

const export_t warnings_exports [] = {
    { "onWarning", s_on_warning },
    { "takeWarning", s_take_warning },
    { NULL, NULL }
};
