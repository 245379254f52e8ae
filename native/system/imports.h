//  Redirects functions that a loaded library imports to our own. Implemented in imports-elf.c,
//  imports-mach-o.c and imports-pe.c.

#ifndef IMPORTS_H_INCLUDED
#define IMPORTS_H_INCLUDED

#include <stdint.h>

#if defined (_WIN32) || defined (__APPLE__) || (defined (__linux__) && defined (__LP64__))
#define IMPORTS_CAN_BE_REPLACED
#endif

typedef struct {
    const char *name;                   //  NULL ends a list
    uintptr_t function;
} replacement_t;

//  `file` is a file name without a directory; on Linux and macOS, a prefix is enough. Does nothing if the
//  file is not loaded, and skips functions that it does not import.
void
    imports_replace (const char *file, const replacement_t *replacements);

#if defined (_WIN32)
//  Replaces an import of the running program. Returns the previous function, or 0 if nothing was replaced.
uintptr_t
    imports_replace_in_program (replacement_t replacement);
#endif

#endif
