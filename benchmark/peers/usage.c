//  usage PROGRAM ARGUMENTS...
//
//  Runs a program, then prints the usage of all its threads: user and system time in microseconds,
//  page faults and context switches.

#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

static double
s_microseconds (struct timeval time)
{
    return time.tv_sec * 1e6 + time.tv_usec;
}

int
main (int argc, char *argv [])
{
    if (argc < 2)
        return 2;
    pid_t child = fork ();
    if (child == 0) {
        execvp (argv [1], argv + 1);
        _exit (127);
    }
    int status;
    struct rusage used;
    if (child < 0 || wait4 (child, &status, 0, &used) < 0 || status != 0)
        return 1;
    printf ("%.0f %.0f %ld %ld\n", s_microseconds (used.ru_utime), s_microseconds (used.ru_stime),
        used.ru_minflt, used.ru_nvcsw + used.ru_nivcsw);
    return 0;
}
