//  Reads the turns that createRunner in ../method/programs.ts requests from a C program.

#include <stdio.h>

//  Prints the count of the finished turn, if any, and returns the next count on stdin. Returns 0 when stdin closes.
static long
s_next_turn (void)
{
    static long count = 0;
    if (count > 0) {
        printf ("%ld\n", count);
        fflush (stdout);
    }
    return scanf ("%ld", &count) == 1? count: 0;
}

//  Returns whether to do another `step` operations. At the end of a turn, it waits for the next turn.
static inline int
s_has_work (long step)
{
    static long left = 0;
    if (left <= 0 && (left = s_next_turn ()) == 0)
        return 0;
    left -= step;
    return 1;
}
