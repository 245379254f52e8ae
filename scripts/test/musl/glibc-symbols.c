//  The glibc symbols that Node and Debian's libstdc++ need, and that musl lacks. Only tests use this file. It
//  includes no headers, because the machine's headers belong to glibc.

typedef unsigned long size_t;
extern int fcntl (int, int, ...);
extern int getentropy (void *, size_t);
extern int pthread_atfork (void *, void *, void *);
extern size_t strftime_l (char *, size_t, const char *, const void *, void *);

char __libc_single_threaded = 0;
unsigned int __cpu_model [4];
void *__libc_stack_end;

int fcntl64 (int descriptor, int command, void *argument) { return fcntl (descriptor, command, argument); }
int __register_atfork (void *prepare, void *parent, void *child) { return pthread_atfork (prepare, parent, child); }

size_t
__strftime_l (char *text, size_t size, const char *format, const void *time, void *locale)
{
    return strftime_l (text, size, format, time, locale);
}

unsigned int
arc4random (void)
{
    unsigned int number = 0;
    getentropy (&number, sizeof (number));
    return number;
}

//  Stubs for features that the tests do not need: destructors of thread-local variables, C++ exceptions,
//  stack traces and OpenSSL's fibres.
int __cpu_indicator_init (void) { return 0; }
int __cxa_thread_atexit_impl (void) { return 0; }
int _dl_find_object (void) { return -1; }
int backtrace (void) { return 0; }
void *backtrace_symbols (void) { return 0; }
int getcontext (void) { return -1; }
int setcontext (void) { return -1; }
void makecontext (void) {}

//  Returns an empty string, so that npm does not mistake the C library for glibc
const char *gnu_get_libc_version (void) { return ""; }
