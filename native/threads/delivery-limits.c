//  The rules for the time limits of delivery.c.

#include "delivery-limits.h"
#include "../zmq_czmq.h"

enum { EXIT_IDLE_MS = 10000, RUNNING_IDLE_MS = 600000 };

static bool
s_is_exiting (phase_t phase)
{
    return phase != PHASE_RUNNING && phase != PHASE_INTERRUPTED;
}

static bool
s_is_abnormal (phase_t phase)
{
    return phase != PHASE_RUNNING && phase != PHASE_NORMAL_EXIT;
}

bool
delivery_is_patient (int duty, phase_t phase)
{
    return duty >= ZMQ_CZMQ_DUTY_SERVES_SLOW_PEER && !s_is_abnormal (phase);
}

static int64_t
s_choose_deadline (const linger_policy_t *policy, int duty, phase_t phase)
{
    if (duty == ZMQ_CZMQ_DUTY_ABANDONS)
        return 0;
    return policy->kind == LINGER_PROMISED && s_is_exiting (phase)? policy->exit_deadline: policy->deadline;
}

//  Whether a publisher ignores the heartbeats of its subscriber, which a stuck subscriber keeps sending.
static bool
s_may_leave_subscriber (const linger_policy_t *policy, phase_t phase, bool has_unsent)
{
    if (policy->stall_limit == 0)
        return false;
    return has_unsent? policy->is_expendable || s_is_abnormal (phase): s_is_exiting (phase);
}

limit_t
delivery_choose_limit (const linger_policy_t *policy, int duty, phase_t phase, bool has_unsent)
{
    int64_t deadline = s_choose_deadline (policy, duty, phase);
    limit_t only_deadline = { deadline, SIGN_NOT_NEEDED, 0 };
    bool has_linger = policy->kind == LINGER_CHOSEN || policy->kind == LINGER_OF_NAMESPACE;
    int exit_idle_ms = policy->publishes && !has_unsent? ZMQ_CZMQ_STALL_LIMIT_MS: EXIT_IDLE_MS;

    //  A slow peer has no limit. But a DEALER's program may have given up on a server whose link is dead
    if (delivery_is_patient (duty, phase) && !has_linger) {
        bool needs_answer = phase == PHASE_NORMAL_EXIT && duty == ZMQ_CZMQ_DUTY_SERVES_SLOW_PEER;
        return needs_answer? (limit_t) { deadline, SIGN_ANSWER, EXIT_IDLE_MS }: only_deadline;
    }
    if (s_may_leave_subscriber (policy, phase, has_unsent))
        return (limit_t) { deadline, SIGN_PROGRESS, policy->stall_limit };

    //  After a failure or a signal, only a promise keeps exit waiting for a peer that takes nothing
    bool keeps_promise = policy->kind == LINGER_PROMISED && !policy->publishes;
    if (phase == PHASE_LIMITED_EXIT && !keeps_promise)
        return (limit_t) { deadline, SIGN_PROGRESS, exit_idle_ms };

    //  Unsent bytes get the whole linger. Without a linger, they wait until the process exits
    if (has_unsent && (has_linger || !(s_is_exiting (phase) || policy->is_inferred)))
        return only_deadline;

    //  A close loses messages only if the peer then sends something, so a silent peer can be left
    return (limit_t) { deadline, SIGN_INPUT, s_is_exiting (phase)? exit_idle_ms: RUNNING_IDLE_MS };
}
