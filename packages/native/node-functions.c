//  Resolves Node's functions at load time on Windows, where the linker would otherwise need the name of the
//  executable that exports them. They are looked up in the running executable, whatever its name. If it does
//  not export them, the file still works as a plain library.

#include <windows.h>

//  The compiler calls imported functions through pointers with these names.
#define FUNCTION(name) void *__imp_##name;
#include "node-functions.h"
#undef FUNCTION

__attribute__ ((constructor)) static void
s_find (void)
{
    HMODULE module = GetModuleHandleW (NULL);
#define FUNCTION(name) __imp_##name = (void *) GetProcAddress (module, #name);
#include "node-functions.h"
#undef FUNCTION
    //  Pin the module. Node would unload it when the last worker that uses it ends, while its threads still
    //  run
    GetModuleHandleExW (GET_MODULE_HANDLE_EX_FLAG_PIN | GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS, (LPCWSTR) s_find, &module);
}
