//  Replacements for the string functions that, in Apple's C library, kill the process if source and
//  destination overlap. memcpy is not replaced, because Apple's version allows an overlap.

#include <stddef.h>
#include <stdint.h>

static size_t
s_length (const char *text, size_t limit)
{
    size_t length = 0;
    while (length < limit && text [length])
        length++;
    return length;
}

//  Copies at most `limit` characters, and fills the rest of `size` bytes with zeros. Returns the string's end.
static char *
s_copy (char *to, size_t size, const char *from, size_t limit)
{
    size_t length = s_length (from, limit);
    size_t read = length < limit? length + 1: length;
    if ((uintptr_t) to < (uintptr_t) from + read && (uintptr_t) from < (uintptr_t) to + size)
        __builtin_trap ();
    for (size_t index = 0; index < size; index++)
        to [index] = index < length? from [index]: 0;
    return to + length;
}

char *
stpcpy (char *to, const char *from)
{
    return s_copy (to, s_length (from, SIZE_MAX) + 1, from, SIZE_MAX);
}

char *
strcpy (char *to, const char *from)
{
    stpcpy (to, from);
    return to;
}

char *
stpncpy (char *to, const char *from, size_t size)
{
    return s_copy (to, size, from, size);
}

char *
strncpy (char *to, const char *from, size_t size)
{
    stpncpy (to, from, size);
    return to;
}

char *
strncat (char *to, const char *from, size_t limit)
{
    s_copy (to + s_length (to, SIZE_MAX), s_length (from, limit) + 1, from, limit);
    return to;
}

char *
strcat (char *to, const char *from)
{
    return strncat (to, from, SIZE_MAX);
}
