// Makes the attempts of a test's child process to start other programs fail.

import type { ChildProcess } from 'node:child_process'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { denyDescriptors } from './descriptors.ts'

/** Runs instead of Node's `spawn`, which it can call with the same or another file. */
type Interceptor = (file: string, spawn: (file: string) => unknown, child: ChildProcess) => unknown

/** Intercepts the start of every program. Returns a function that ends this. */
function interceptSpawns(interceptor: Interceptor): () => void {
  const listener = (message: unknown): void => {
    const child = (message as { process: ChildProcess }).process
    const spawn = Reflect.get(child, 'spawn')
    Reflect.set(child, 'spawn', (options: { file: string }) =>
      interceptor(options.file, (file) => spawn.call(child, { ...options, file }), child),
    )
  }
  subscribe('child_process', listener)
  return () => void unsubscribe('child_process', listener)
}

/** Denies descriptors to the next `count` attempts to start `file`, and to nothing else. */
export function failSpawns(file: string, count: number): void {
  let remaining = count
  interceptSpawns((each, spawn) => {
    const restore = each === file && remaining-- > 0 ? denyDescriptors() : undefined
    try {
      return spawn(each)
    } finally {
      restore?.()
    }
  })
}

/**
 * Simulates a lack of processes or memory for each attempt to start `file`. Returns a function that ends this.
 * The real limit of processes counts all processes of the user, and does not apply to root.
 */
export function simulateSpawnError(file: string, code: 'EAGAIN' | 'ENOMEM'): () => void {
  const fields = { code, message: `spawn ${code}` }
  return interceptSpawns((each, spawn, child) => {
    if (each !== file) return spawn(each)
    // Node throws ENOMEM, but emits EAGAIN, as it does for a missing file
    if (code === 'ENOMEM') throw Object.assign(new Error(), fields)
    child.prependListener('error', (error) => Object.assign(error, fields))
    return spawn('/missing')
  })
}
