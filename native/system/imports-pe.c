//  Implements imports.h for Windows by patching a module's import address tables. Addons delay-load Node's
//  functions, and delay-loaded imports have separate tables.

#include "imports.h"

#if defined (_WIN32)
#include <string.h>
#include <windows.h>

//  One thread must not make a page read-only again while another writes to it.
static SRWLOCK s_lock = SRWLOCK_INIT;

//  Returns NULL if the file has no such directory.
static void *
s_find_directory (char *file, int which)
{
    IMAGE_NT_HEADERS *headers = (IMAGE_NT_HEADERS *) (file + ((IMAGE_DOS_HEADER *) file)->e_lfanew);
    DWORD offset = headers->OptionalHeader.DataDirectory [which].VirtualAddress;
    return offset? file + offset: NULL;
}

//  `names` and `addresses` are the offsets of two parallel tables, for the imports from one library.
static uintptr_t *
s_find_in_table (char *file, DWORD names, DWORD addresses, const char *name)
{
    const uintptr_t *entries = (const uintptr_t *) (file + names);
    for (size_t index = 0; names && entries [index]; index++)
        if (!IMAGE_SNAP_BY_ORDINAL (entries [index])
        &&  strcmp ((const char *) ((IMAGE_IMPORT_BY_NAME *) (file + entries [index]))->Name, name) == 0)
            return (uintptr_t *) (file + addresses) + index;
    return NULL;
}

//  Returns the table entry that holds the address of an imported function, or NULL.
static uintptr_t *
s_find (char *file, const char *name)
{
    uintptr_t *place = NULL;
    const IMAGE_IMPORT_DESCRIPTOR *direct = s_find_directory (file, IMAGE_DIRECTORY_ENTRY_IMPORT);
    for (; !place && direct && direct->Name; direct++)
        place = s_find_in_table (file, direct->OriginalFirstThunk, direct->FirstThunk, name);
    const IMAGE_DELAYLOAD_DESCRIPTOR *delayed = s_find_directory (file, IMAGE_DIRECTORY_ENTRY_DELAY_IMPORT);
    for (; !place && delayed && delayed->DllNameRVA; delayed++)
        place = s_find_in_table (file, delayed->ImportNameTableRVA, delayed->ImportAddressTableRVA, name);
    return place;
}

static uintptr_t
s_replace (HMODULE file, replacement_t replacement)
{
    uintptr_t *place = s_find ((char *) file, replacement.name), before = 0;
    DWORD protection;
    AcquireSRWLockExclusive (&s_lock);
    if (place && *place != replacement.function && VirtualProtect (place, sizeof (*place), PAGE_READWRITE, &protection)) {
        before = __atomic_exchange_n (place, replacement.function, __ATOMIC_SEQ_CST);
        VirtualProtect (place, sizeof (*place), protection, &protection);
    }
    ReleaseSRWLockExclusive (&s_lock);
    return before;
}

void
imports_replace (const char *file, const replacement_t *replacements)
{
    HMODULE found = GetModuleHandleA (file);
    for (const replacement_t *each = replacements; found && each->name; each++)
        s_replace (found, *each);
}

uintptr_t
imports_replace_in_program (replacement_t replacement)
{
    return s_replace (GetModuleHandleW (NULL), replacement);
}

#endif
