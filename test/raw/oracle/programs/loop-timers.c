//  Timers that add and end timers, and their arguments.

static int
s_stop (zloop_t *loop, int id, void *arg)
{
    printf ("stop %d %s\n", id, (char *) arg);
    return -1;
}

static int
s_count_down (zloop_t *loop, int id, void *arg)
{
    uintptr_t left = (uintptr_t) arg;
    if (left % 5000 == 0)
        printf ("timer %d, %d left\n", id, (int) left);
    zloop_timer_end (loop, id);
    zloop_timer (loop, 0, 1, left > 1? s_count_down: s_stop, left > 1? (void *) (left - 1): "at last");
    return 0;
}

static int
s_report (zloop_t *loop, int id, void *arg)
{
    printf ("report %d %s\n", id, (char *) arg);
    return true;
}

static void
loop_timers (void)
{
    zloop_t *loop = zloop_new ();
    zloop_timer_end (loop, zloop_timer (loop, 0, 1, s_report, "ended before the start"));
    zloop_timer (loop, 0, 2, s_report, "twice");
    zloop_timer (loop, 0, 1, s_count_down, (void *) 10000);
    printf ("result %d\n", zloop_start (loop));
    zloop_set_max_timers (loop, 1);
    zloop_timer (loop, 0, 1, s_stop, "in the second run");
    printf ("above the limit %d\n", zloop_timer (loop, 0, 1, s_report, "never"));
    printf ("again %d\n", zloop_start (loop));
    zloop_destroy (&loop);
}
