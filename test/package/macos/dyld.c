//  A stand-in for dyld, so that native/system/imports-mach-o.c runs on Linux. It provides one file, which the
//  test has laid out in memory.

#include "../../../native/system/imports-mach-o.c"

static const struct mach_header *s_header;

uint32_t _dyld_image_count (void) { return 1; }
const struct mach_header *_dyld_get_image_header (uint32_t index) { return s_header; }
const char *_dyld_get_image_name (uint32_t index) { return "/app/koffi.node"; }

void
replace (const struct mach_header *header, const char *file, const char *name, uintptr_t function)
{
    s_header = header;
    imports_replace (file, (replacement_t []) { { name, function }, { NULL, 0 } });
}
