//  Records how the process is exiting, and announces its waits. The files that wait all depend on this one.
//
//      limitExit ()                        records that the exit is abnormal: it follows a failure or a signal
//      noteLinger (milliseconds: number)   records a long linger that the program has set, which limitExit respects
//      announceQueues ()                   prints that exit waits for queued messages

#include "../addon.h"
#include "../system/system.h"
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

static atomic_bool s_is_abnormal, s_has_announced_wait;
static _Atomic int64_t s_longest_linger;
static int (*_Atomic s_describe_wait) (char *, size_t);
static uv_mutex_t s_mutex;              //  Protects the variables below. Its holder takes no other lock
static char s_name [WAIT_NAME_SIZE];
static const char *s_advice;

bool
exit_state_is_abnormal (void)
{
    return s_is_abnormal;
}

bool
exit_state_is_limited (void)
{
    return s_is_abnormal && s_longest_linger == 0;
}

int64_t
exit_state_get_longest_linger (void)
{
    return s_longest_linger;
}

void
exit_state_set_name (const char *name, const char *advice)
{
    uv_mutex_lock (&s_mutex);
    strcpy (s_name, name);
    s_advice = advice;
    uv_mutex_unlock (&s_mutex);
}

static void
s_print_wait (const char *what, int peer, const char *name, const char *advice)
{
    char line [WAIT_NAME_SIZE + 300];
    if (peer == ZMQ_CZMQ_WAIT_ABSENT)
        snprintf (line, sizeof (line), "czmq: waiting for %s. They are from %s, which is not connected. "
            "Check that it is running and accepts this connection, or set linger: 0 to discard them.\n", what, name);
    else
        snprintf (line, sizeof (line), "czmq: waiting for %s. They are from %s, which must read while this process runs. %s\n",
            what, *name? name: "a closed socket to its peer", advice? advice: "To limit the wait, set linger.");
    system_write_stderr (line, strlen (line));
}

void
exit_state_announce_queues (void)
{
    static const char unknown [] =
        "czmq: waiting for queued messages to be delivered. Check that the peer is running and accepts this connection. "
        "It must read while this process runs. If C code has opened a socket, close it. "
        "The linger of their socket limits this wait.\n";
    char name [WAIT_NAME_SIZE];
    int peer = s_describe_wait? s_describe_wait (name, sizeof (name)): ZMQ_CZMQ_WAIT_UNKNOWN;
    if (peer == ZMQ_CZMQ_WAIT_UNKNOWN)
        system_write_stderr (unknown, sizeof (unknown) - 1);
    else
        s_print_wait ("queued messages to be delivered", peer, name, NULL);
}

void
exit_state_announce_wait (void)
{
    if (atomic_exchange (&s_has_announced_wait, true))
        return;
    system_reset_signals ();
    char name [WAIT_NAME_SIZE];
    const char *advice = NULL;
    if (!s_describe_wait || s_describe_wait (name, sizeof (name)) != ZMQ_CZMQ_WAIT_CONNECTED) {
        uv_mutex_lock (&s_mutex);
        strcpy (name, s_name);
        advice = s_advice;
        uv_mutex_unlock (&s_mutex);
    }
    s_print_wait ("a peer to read the last messages", ZMQ_CZMQ_WAIT_CONNECTED, name, advice);
}

bool
exit_state_has_announced_wait (void)
{
    return s_has_announced_wait;
}

static napi_value
s_limit_exit (napi_env env, napi_callback_info info)
{
    (void) env;
    (void) info;
    s_is_abnormal = true;
    return NULL;
}

static napi_value
s_note_linger (napi_env env, napi_callback_info info)
{
    instance_t *instance;
    int32_t linger;
    CHECK (addon_read_arguments (env, info, &instance, 0, NULL, 1, &linger));
    int64_t longest = linger < 0? FOREVER: linger, known = s_longest_linger;
    while (longest > known && !atomic_compare_exchange_weak (&s_longest_linger, &known, longest));
    return NULL;
}

static napi_value
s_announce_queues (napi_env env, napi_callback_info info)
{
    (void) env;
    (void) info;
    exit_state_announce_queues ();
    return NULL;
}

const export_t exit_state_exports [] = {
    { "limitExit", s_limit_exit },
    { "noteLinger", s_note_linger },
    { "announceQueues", s_announce_queues },
    { NULL, NULL }
};

bool
exit_state_init (void)
{
    return uv_mutex_init (&s_mutex) == 0;
}

void
exit_state_configure (const functions_t *zmq)
{
    s_describe_wait = zmq->describe_wait;
}
