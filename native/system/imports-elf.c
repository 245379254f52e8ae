//  Implements imports.h for Linux by patching a library's global offset table.

#define _GNU_SOURCE                     //  For dl_iterate_phdr
#include "imports.h"

#if defined (__linux__) && defined (IMPORTS_CAN_BE_REPLACED)
#include <elf.h>
#include <link.h>
#include <pthread.h>
#include <stdbool.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

typedef struct {
    const char *file;
    const replacement_t *replacements;
} request_t;

//  Returns an address from the dynamic section. glibc has relocated these values already; musl has not.
static uintptr_t
s_relocate (const struct dl_phdr_info *file, uintptr_t value)
{
    return value < file->dlpi_addr? file->dlpi_addr + value: value;
}

//  Returns true if the loader has made a page read-only. It protects only pages that end within the RELRO
//  segment.
static bool
s_is_protected (const struct dl_phdr_info *file, uintptr_t page, uintptr_t page_size)
{
    for (size_t index = 0; index < file->dlpi_phnum; index++) {
        const ElfW (Phdr) *part = &file->dlpi_phdr [index];
        uintptr_t start = file->dlpi_addr + part->p_vaddr;
        if (part->p_type == PT_GNU_RELRO && page + page_size > start && page + page_size <= start + part->p_memsz)
            return true;
    }
    return false;
}

//  Overwrites a table entry. The lock stops another thread from making the page read-only during the write.
static void
s_write (const struct dl_phdr_info *file, uintptr_t place, uintptr_t value)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    uintptr_t page_size = (uintptr_t) sysconf (_SC_PAGESIZE), page = place & ~(page_size - 1);
    bool is_protected = s_is_protected (file, page, page_size);
    pthread_mutex_lock (&mutex);
    if (!is_protected || mprotect ((void *) page, page_size, PROT_READ | PROT_WRITE) == 0)
        __atomic_store_n ((uintptr_t *) place, value, __ATOMIC_RELAXED);
    if (is_protected)
        mprotect ((void *) page, page_size, PROT_READ);
    pthread_mutex_unlock (&mutex);
}

//  Whether a relocation outside the procedure linkage table is for a call, as in a file that was compiled
//  with -fno-plt.
static bool
s_is_direct_call (const ElfW (Rela) *relocation)
{
#if defined (__x86_64__)
    return ELF64_R_TYPE (relocation->r_info) == R_X86_64_GLOB_DAT;
#elif defined (__aarch64__)
    return ELF64_R_TYPE (relocation->r_info) == R_AARCH64_GLOB_DAT;
#else
    (void) relocation;
    return false;
#endif
}

static void
s_replace (const struct dl_phdr_info *file, const ElfW (Dyn) *entry, const replacement_t *replacements)
{
    const ElfW (Rela) *calls = NULL, *others = NULL;
    const ElfW (Sym) *symbols = NULL;
    const char *names = NULL;
    size_t call_count = 0, other_count = 0;
    bool has_addends = true;
    for (; entry->d_tag != DT_NULL; entry++)
        switch (entry->d_tag) {
            case DT_JMPREL:   calls = (const ElfW (Rela) *) s_relocate (file, entry->d_un.d_ptr); break;
            case DT_RELA:     others = (const ElfW (Rela) *) s_relocate (file, entry->d_un.d_ptr); break;
            case DT_SYMTAB:   symbols = (const ElfW (Sym) *) s_relocate (file, entry->d_un.d_ptr); break;
            case DT_STRTAB:   names = (const char *) s_relocate (file, entry->d_un.d_ptr); break;
            case DT_PLTRELSZ: call_count = entry->d_un.d_val / sizeof (*calls); break;
            case DT_RELASZ:   other_count = entry->d_un.d_val / sizeof (*others); break;
            case DT_PLTREL:   has_addends = entry->d_un.d_val == DT_RELA; break;
        }
    if (!symbols || !names || !has_addends)
        return;
    for (size_t index = 0; index < call_count + other_count; index++) {
        const ElfW (Rela) *relocation = index < call_count? &calls [index]: &others [index - call_count];
        if (index >= call_count && !s_is_direct_call (relocation))
            continue;
        const char *name = names + symbols [ELF64_R_SYM (relocation->r_info)].st_name;
        for (const replacement_t *each = replacements; each->name; each++)
            if (strcmp (name, each->name) == 0)
                s_write (file, file->dlpi_addr + relocation->r_offset, each->function);
    }
}

static int
s_patch_if_named (struct dl_phdr_info *file, size_t size, void *argument)
{
    (void) size;
    const request_t *request = (const request_t *) argument;
    const char *name = strrchr (file->dlpi_name, '/');
    if (!name || strncmp (name + 1, request->file, strlen (request->file)) != 0)
        return 0;
    for (size_t index = 0; index < file->dlpi_phnum; index++)
        if (file->dlpi_phdr [index].p_type == PT_DYNAMIC)
            s_replace (file, (const ElfW (Dyn) *) (file->dlpi_addr + file->dlpi_phdr [index].p_vaddr), request->replacements);
    return 0;
}

void
imports_replace (const char *file, const replacement_t *replacements)
{
    request_t request = { file, replacements };
    dl_iterate_phdr (s_patch_if_named, &request);
}

#endif
