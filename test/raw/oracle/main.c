//  Runs the programs that its arguments name, like main.ts. They are short-lived, and do not free their strings.

#include <czmq.h>

#include "programs/actors.c"
#include "programs/authentication.c"
#include "programs/beacon.c"
#include "programs/extended-table.c"
#include "programs/list.c"
#include "programs/list-of-lists.c"
#include "programs/loop-readers.c"
#include "programs/loop-timers.c"
#include "programs/memory.c"
#include "programs/messages.c"
#include "programs/poll-items.c"
#include "programs/poller.c"
#include "programs/signals.c"
#include "programs/table.c"

static const struct {
    const char *name;
    void (*run) (void);
} s_programs [] = {
    { "actors", actors },
    { "authentication", authentication },
    { "beacon", beacon },
    { "extended-table", extended_table },
    { "list", list },
    { "list-of-lists", list_of_lists },
    { "loop-readers", loop_readers },
    { "loop-timers", loop_timers },
    { "memory", memory },
    { "messages", messages },
    { "poll-items", poll_items },
    { "poller", poller },
    { "signals", signals },
    { "table", table },
};

int
main (int argc, char *argv [])
{
    setvbuf (stdout, NULL, _IOLBF, 0);
    for (int argument = 1; argument < argc; argument++) {
        printf ("== %s\n", argv [argument]);
        for (size_t index = 0; index < sizeof (s_programs) / sizeof (s_programs [0]); index++)
            if (streq (s_programs [index].name, argv [argument]))
                s_programs [index].run ();
    }
    return 0;
}
