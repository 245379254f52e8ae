//  The symbols of glibc that Node's program and Debian's libstdc++ need, and musl does not have. Only tests use this file.
//  It includes no headers, because those on the machine are glibc's.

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

//  What the tests can do without: destructors of thread-local variables, C++ exceptions, stack traces, OpenSSL's fibres.
int __cpu_indicator_init (void) { return 0; }
int __cxa_thread_atexit_impl (void) { return 0; }
int _dl_find_object (void) { return -1; }
int backtrace (void) { return 0; }
void *backtrace_symbols (void) { return 0; }
int getcontext (void) { return -1; }
int setcontext (void) { return -1; }
void makecontext (void) {}

//  Empty, so that npm does not take the C library for glibc
const char *gnu_get_libc_version (void) { return ""; }
