//  How long delivery.c keeps the connection of a closed socket open. It needs neither Node nor a clock, so that
//  test/native/delivery-limits.test.ts can check each rule without waiting.

#ifndef DELIVERY_LIMITS_H_INCLUDED
#define DELIVERY_LIMITS_H_INCLUDED

#include <stdbool.h>
#include <stdint.h>

//  A time that never comes.
#define NO_DEADLINE INT64_MAX

typedef enum {
    LINGER_UNSET,                       //  The default of the socket classes, which exit may limit
    LINGER_OF_NAMESPACE,                //  The default of the namespaces, whose end is reported
    LINGER_CHOSEN,                      //  The program has set it, possibly to -1
    LINGER_PROMISED                     //  `end` has resolved, which replaces the linger
} linger_kind_t;

//  What was decided for a connection when its socket was closed.
typedef struct {
    linger_kind_t kind;
    int64_t deadline;                   //  When the linger ends
    int64_t exit_deadline;              //  When the timeout of `end` ends
    bool has_replies;                   //  Whether the socket's type lets the peer send messages
    bool publishes;
    bool is_inferred;                   //  Whether the linger was guessed, for an unpatched libzmq
    int stall_limit;                    //  As in zmq_linger_terms_t
    bool is_expendable;                 //  As in zmq_linger_terms_t
} linger_policy_t;

typedef enum {
    PHASE_RUNNING,
    PHASE_INTERRUPTED,                  //  After a failure or a signal, but before the last wait of exit
    PHASE_NORMAL_EXIT,
    PHASE_PROLONGED_EXIT,               //  An abnormal exit of a program that has set a long linger
    PHASE_LIMITED_EXIT                  //  Any other abnormal exit
} phase_t;

//  What shows that a peer is still worth waiting for.
typedef enum {
    SIGN_NOT_NEEDED,
    SIGN_PROGRESS,                      //  Its system acknowledges bytes
    SIGN_ANSWER,                        //  It makes progress, or its system answers TCP's probes
    SIGN_INPUT                          //  It makes progress, or sends anything
} sign_t;

//  A connection is closed at the deadline, or once the sign has been missing for `idle_ms`.
typedef struct {
    int64_t deadline;
    sign_t sign;
    int idle_ms;
} limit_t;

//  Whether the peer gets more time than a default linger. `duty` is a ZMQ_CZMQ_DUTY_.
bool
    delivery_is_patient (int duty, phase_t phase);

//  `has_unsent` says whether the peer's system still lacks bytes.
limit_t
    delivery_choose_limit (const linger_policy_t *policy, int duty, phase_t phase, bool has_unsent);

#endif
