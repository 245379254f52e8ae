import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { temporaryFolder } from './folder.ts'
import { skipUnlessLinux } from './linux.ts'
import { skipWithout } from './skip.ts'
import { hasCompiler } from './tools.ts'

/** Delays each wake-up of libzmq's threads, as on a busy machine. Node waits with a different function. */
export const SLOW_THREADS = `
  #include <sys/epoll.h>
  #include <unistd.h>
  int epoll_wait(int poller, struct epoll_event *events, int size, int timeout) {
    usleep(2000);
    return epoll_pwait(poller, events, size, timeout, NULL);
  }`

/**
 * Compiles C functions that replace those of the C library, and returns the environment for a child process
 * that uses them. Skips the current test without Linux or a compiler.
 */
export function preload(context: Mocha.Context, source: string): NodeJS.ProcessEnv {
  skipUnlessLinux(context)
  if (!hasCompiler()) skipWithout(context, 'a C compiler')
  return { LD_PRELOAD: compileLibrary(source) }
}

/** Compiles a library for LD_PRELOAD, and returns its path. It needs Linux and a compiler. */
export function compileLibrary(source: string): string {
  const library = join(temporaryFolder(), 'preloaded.so')
  // Do not link against glibc, so that the library also loads in a Node that uses musl
  const options = ['-shared', '-fPIC', '-nostdlib', '-fno-builtin', '-fno-stack-protector']
  execFileSync('cc', [...options, '-o', library, '-xc', '-'], { input: source })
  return library
}
