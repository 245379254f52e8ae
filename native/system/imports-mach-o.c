//  Implements imports.h for macOS by patching a library's lazy symbol pointers. dyld binds them at load time
//  or on the first call, and leaves them writable. A library linked with chained fixups has no such pointers,
//  and is left unchanged.

#include "imports.h"

#if defined (__APPLE__)
#include <mach-o/dyld.h>
#include <mach-o/loader.h>
#include <mach-o/nlist.h>
#include <string.h>

typedef struct {
    uintptr_t slide;                    //  Added to the addresses in the file
    const struct section_64 *pointers;
    const struct segment_command_64 *linkedit;
    const struct symtab_command *symbols;
    const struct dysymtab_command *indirect;
} image_t;

static void
s_read_segment (image_t *image, const struct mach_header_64 *header, const struct segment_command_64 *segment)
{
    const struct section_64 *sections = (const struct section_64 *) (segment + 1);
    if (strcmp (segment->segname, SEG_TEXT) == 0)
        image->slide = (uintptr_t) header - segment->vmaddr;
    if (strcmp (segment->segname, SEG_LINKEDIT) == 0)
        image->linkedit = segment;
    if (strcmp (segment->segname, SEG_DATA) == 0)
        for (uint32_t index = 0; index < segment->nsects; index++)
            if ((sections [index].flags & SECTION_TYPE) == S_LAZY_SYMBOL_POINTERS)
                image->pointers = &sections [index];
}

static image_t
s_parse_image (const struct mach_header_64 *header)
{
    image_t image = { 0 };
    const struct load_command *command = (const struct load_command *) (header + 1);
    for (uint32_t index = 0; index < header->ncmds; index++) {
        switch (command->cmd) {
            case LC_SEGMENT_64: s_read_segment (&image, header, (const struct segment_command_64 *) command); break;
            case LC_SYMTAB:     image.symbols = (const struct symtab_command *) command; break;
            case LC_DYSYMTAB:   image.indirect = (const struct dysymtab_command *) command; break;
        }
        command = (const struct load_command *) ((const char *) command + command->cmdsize);
    }
    return image;
}

static void
s_replace (image_t image, const replacement_t *replacements)
{
    if (!image.pointers || !image.linkedit || !image.symbols || !image.indirect)
        return;
    //  The tables are given as offsets in the file
    uintptr_t file = image.slide + image.linkedit->vmaddr - image.linkedit->fileoff;
    const struct nlist_64 *symbols = (const struct nlist_64 *) (file + image.symbols->symoff);
    const char *names = (const char *) (file + image.symbols->stroff);
    const uint32_t *numbers = (const uint32_t *) (file + image.indirect->indirectsymoff) + image.pointers->reserved1;
    uintptr_t *places = (uintptr_t *) (image.slide + image.pointers->addr);
    for (size_t index = 0; index < image.pointers->size / sizeof (*places); index++) {
        if (numbers [index] >= image.symbols->nsyms)
            continue;                   //  A local or absolute symbol
        const char *name = names + symbols [numbers [index]].n_un.n_strx;
        for (const replacement_t *each = replacements; each->name; each++)
            if (name [0] == '_' && strcmp (name + 1, each->name) == 0)
                __atomic_store_n (&places [index], each->function, __ATOMIC_RELAXED);
    }
}

void
imports_replace (const char *file, const replacement_t *replacements)
{
    for (uint32_t index = 0; index < _dyld_image_count (); index++) {
        const struct mach_header *header = _dyld_get_image_header (index);
        const char *path = _dyld_get_image_name (index);
        const char *name = path? strrchr (path, '/'): NULL;
        //  The indices change if another thread unloads a file
        if (header && name && strncmp (name + 1, file, strlen (file)) == 0 && header == _dyld_get_image_header (index))
            s_replace (s_parse_image ((const struct mach_header_64 *) header), replacements);
    }
}

#endif
