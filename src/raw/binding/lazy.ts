// Binds the C functions that a module uses privately. Declaring a function to koffi takes about 10 µs, and memory
// that a blocking program never gets back, so it must not happen at each call.

import { koffi, type LibraryHandle } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import type { Callable } from './declaration.ts'
import { retryOnEintr } from './eintr.ts'

/** A prototype in koffi's syntax, or a function that does the binding itself. */
type Binding = string | ((source: LibraryHandle) => Callable)

/**
 * Returns a getter for a group of functions. Its first call binds them all, so a module can also call it in
 * advance: koffi aborts the process if it binds a function while a worker is being terminated.
 *
 * @param findSource - Returns the library that exports the functions. The default is libczmq, with libzmq.
 */
export function bindLazily<Name extends string>(
  bindings: Readonly<Record<Name, Binding>>,
  findSource: () => LibraryHandle = () => library().handle,
): () => Readonly<Record<Name, Callable>> {
  let functions: Record<Name, Callable> | undefined
  return () => {
    functions ??= bindAll(bindings, findSource())
    return functions
  }
}

function bindAll<Name extends string>(
  bindings: Readonly<Record<Name, Binding>>,
  source: LibraryHandle,
): Record<Name, Callable> {
  const bindOne = (binding: Binding) => (typeof binding === 'string' ? source.func(binding) : binding(source))
  const entries = Object.entries<Binding>(bindings).map(([name, binding]) => [name, bindOne(binding)])
  return Object.fromEntries(entries) as Record<Name, Callable>
}

/** The source of the C library that libczmq uses. */
export function inLibc(): LibraryHandle {
  return library().libc
}

/** The source of the process's own functions, for which libczmq need not be loaded. Not on Windows. */
export function inProcess(): LibraryHandle {
  return koffi.load(null)
}

/** Binds a function of the C library, in a group whose other functions are libczmq's. */
export function fromLibc(prototype: string): Binding {
  return () => inLibc().func(prototype)
}

/** Binds a function that does not block, and is repeated after `EINTR`. */
export function retrying(prototype: string): Binding {
  return (source) => retryOnEintr(source.func(prototype))
}
