//  Reports lost messages, and ends the process: the last wait, and the exit code.
//
//  The patched libzmq keeps the account of delivery (79-deliver-to-slow-peers.patch). It reports what it discards,
//  and counts the connections of closed sockets that still have messages. So this one place covers all contexts and
//  threads. With another libzmq, the waits for the contexts report a loss when they give up.
//
//      reportDiscarded ()
//          prints the line for an absent peer, unless this process has reported a loss

#include "../addon.h"
#include "../system/system.h"
#include <stdio.h>
#include <string.h>

enum { PAUSE_MS = 100, SIGNAL_RESET_DELAY_MS = 500, WARNING_DELAY_MS = 2000 };
//  The arguments of zmq_count_lingering: sessions without a finite linger, those that must deliver, and those that
//  wait for a connected peer.
enum { REPORTED_SESSIONS, OWED_SESSIONS, AWAITED_SESSIONS };

static const char s_waiting_line [] =
    "czmq: waiting for a peer to read the last messages. It must read while this process runs. "
    "The linger of their socket limits this wait.\n";

static uv_mutex_t s_mutex;              //  Protects the variables below
static bool s_has_reported, s_must_fail, s_has_announced_wait;
static int (*s_count_lingering) (int);

static bool
s_read (const bool *flag)
{
    uv_mutex_lock (&s_mutex);
    bool value = *flag;
    uv_mutex_unlock (&s_mutex);
    return value;
}

//  Sets a flag, and returns true if it was not set.
static bool
s_raise (bool *flag)
{
    uv_mutex_lock (&s_mutex);
    bool is_first = !*flag;
    *flag = true;
    uv_mutex_unlock (&s_mutex);
    return is_first;
}

static const char *
s_explain (int cause)
{
    switch (cause) {
        case ECONNRESET:
            return "their connection ended before the peer had them.";
        case ECONNABORTED:
            return "unbind or disconnect ended their connection. A socket that also receives delivers them after close or end.";
        case EACCES:
            return "a handshake was refused. Check that the server allows the client, and that its authenticator is open.";
        case EPROTO:
            return "the peer uses another security mechanism, socket type or protocol.";
        default:
            return "no peer took them. Check that the peer is running and accepts this connection. To wait longer, set linger.";
    }
}

void
losses_report (int cause, int must_fail)
{
    bool is_first = s_raise (&s_has_reported);
    if (!(must_fail? s_raise (&s_must_fail): is_first))
        return;
    char line [320];
    snprintf (line, sizeof (line), "czmq: queued messages were discarded, because %s%s\n", s_explain (cause),
        must_fail? " Without a finite linger, such a loss fails the process.": "");
    system_write_stderr (line, strlen (line));
}

bool
losses_are_counted (void)
{
    return s_count_lingering != NULL;
}

void
losses_announce_wait (void)
{
    if (!s_raise (&s_has_announced_wait))
        return;
    system_reset_signals ();
    system_write_stderr (s_waiting_line, sizeof (s_waiting_line) - 1);
}

bool
losses_has_announced_wait (void)
{
    return s_read (&s_has_announced_wait);
}

static bool
s_has_sessions (int which)
{
    return s_count_lingering && s_count_lingering (which) > 0;
}

//  The waits for the contexts have limits, so libzmq may still be sending.
static void
s_wait_for_peers (void)
{
    bool is_limited = context_end_is_limited (), is_abnormal = context_end_is_abnormal ();
    delivery_begin_exit (is_limited);
    for (int64_t start = addon_now (); ; ) {
        //  A session hands its connection over before it is no longer counted
        bool is_sending = !is_abnormal && s_has_sessions (AWAITED_SESSIONS);
        if (delivery_await (PAUSE_MS)) {
            if (!is_sending)
                return;
            uv_sleep (PAUSE_MS);
        }
        if (addon_now () - start >= SIGNAL_RESET_DELAY_MS)
            system_reset_signals ();
        if (!is_limited && addon_now () - start >= WARNING_DELAY_MS)
            losses_announce_wait ();
    }
}

static void
s_at_exit (void)
{
    default_linger_after_exit_wait ();
    s_wait_for_peers ();
    if (s_has_sessions (REPORTED_SESSIONS))
        losses_report (ETIMEDOUT, s_has_sessions (OWED_SESSIONS));
    delivery_end_exit ();
    if (s_read (&s_must_fail) && !context_end_keeps_code ())
        system_fail_exit ();
}

static napi_value
s_report_discarded (napi_env env, napi_callback_info info)
{
    (void) env;
    (void) info;
    losses_report (ETIMEDOUT, false);
    return NULL;
}

const export_t losses_exports [] = {
    { "reportDiscarded", s_report_discarded },
    { NULL, NULL }
};

bool
losses_init (void)
{
    return uv_mutex_init (&s_mutex) == 0 && system_at_last_exit (s_at_exit);
}

void
losses_configure (const functions_t *zmq)
{
    if (!zmq->count_lingering)
        return;
    s_count_lingering = zmq->count_lingering;
    zmq->set_discard_handler (losses_report);
}
