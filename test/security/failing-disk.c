//  Prints the names in each directory that is flushed. While a file such as .fail-read exists in the working
//  directory, that call fails.

#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NEXT(name) ((__typeof__ (&name)) dlsym (RTLD_NEXT, #name))
#define FAIL(name, code) if (access (".fail-" #name, F_OK) == 0) return errno = code, -1

int
fsync (int fd)
{
    struct dirent **names;
    char path [32];
    snprintf (path, sizeof path, "/proc/self/fd/%d", fd);
    int count = scandir (path, &names, NULL, alphasort);
    if (count > 0) {
        dprintf (1, "flushed:");
        //  The first two are "." and ".."
        for (int index = 2; index < count; index++)
            dprintf (1, " %s", names [index]->d_name);
        dprintf (1, "\n");
    }
    return NEXT (fsync) (fd);
}

ssize_t
read (int fd, void *data, size_t size)
{
    char path [32], target [4096] = "";
    snprintf (path, sizeof path, "/proc/self/fd/%d", fd);
    if (readlink (path, target, sizeof target - 1) > 0 && strstr (target, "/keys/clients/"))
        FAIL (read, EIO);
    return NEXT (read) (fd, data, size);
}

int
link (const char *from, const char *to)
{
    if (access (from, F_OK) == 0)
        FAIL (link, EPERM);
    return NEXT (link) (from, to);
}

int
rename (const char *from, const char *to)
{
    FAIL (rename, EROFS);
    return NEXT (rename) (from, to);
}

int
unlink (const char *path)
{
    if (*path != '.')
        FAIL (unlink, EROFS);
    return NEXT (unlink) (path);
}

int
mkdir (const char *path, mode_t mode)
{
    FAIL (mkdir, ENOSPC);
    return NEXT (mkdir) (path, mode);
}
