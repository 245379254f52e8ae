//  Prints the limit that delivery_choose_limit returns for each line of its input. A line has the numbers of a case.

#include "../../native/threads/delivery-limits.c"
#include <stdio.h>

enum { LINGER_END = 1, TIMEOUT_END = 2 };

int
main (void)
{
    int kind, has_deadline, has_timeout, publishes, is_inferred, stall_limit, is_expendable, duty, phase, has_unsent;
    while (scanf ("%d %d %d %d %d %d %d %d %d %d", &kind, &has_deadline, &has_timeout, &publishes, &is_inferred,
                  &stall_limit, &is_expendable, &duty, &phase, &has_unsent) == 10) {
        linger_policy_t policy = {
            .kind = (linger_kind_t) kind,
            .deadline = has_deadline? LINGER_END: NO_DEADLINE,
            .exit_deadline = has_timeout? TIMEOUT_END: NO_DEADLINE,
            .publishes = publishes,
            .is_inferred = is_inferred,
            .stall_limit = stall_limit,
            .is_expendable = is_expendable
        };
        limit_t limit = delivery_choose_limit (&policy, duty, (phase_t) phase, has_unsent);
        printf ("%d %d %d\n", limit.deadline == NO_DEADLINE? -1: (int) limit.deadline, (int) limit.sign, limit.idle_ms);
    }
    return 0;
}
