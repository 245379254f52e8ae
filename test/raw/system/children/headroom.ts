/**
 * The argument names the scarce resource, `descriptors` or `threads`. The program creates contexts with
 * sockets until that fails, for each number of free descriptors, and prints the error codes.
 */
import { closeSync, openSync } from 'node:fs'
import koffi from 'koffi'
import { Context, CzmqError, type Handle, Push, zctx, zsocket } from '../../../../src/index.ts'
import { absentPeer } from '../../../helpers/absent.ts'

const PUSH = 8
const PULL = 7
const RLIMIT_NPROC = 6
const RLIMIT_NOFILE = 7
const NOBODY_UID = 65534
const codes = new Set<string>()
const setrlimit = koffi.load(null).func('int setrlimit(int, void *)')

function setLimit(resource: number, to: number): void {
  if (setrlimit(resource, BigUint64Array.of(BigInt(to), BigInt(to))) !== 0)
    throw new Error('setrlimit failed')
}

/** Returns the result of `step`, or null if it fails with an expected error. */
function attempt<T>(step: () => T): T | null {
  try {
    return step()
  } catch (error) {
    if (!(error instanceof CzmqError)) throw error
    codes.add(error.code)
    return null
  }
}

function makeUntilFailure(): number {
  const made: Handle[] = []
  for (;;) {
    const context = zctx.new()
    made.push(context)
    if (attempt(() => zsocket.new(context, PUSH)) === null) break
  }
  for (const each of made) each.destroy()
  return made.length
}

/** Opens files until only `free` descriptors are left. Returns the descriptors to close. */
function leaveFreeDescriptors(free: number): number[] {
  const opened: number[] = []
  try {
    for (;;) opened.push(openSync('/dev/null', 'r'))
  } catch {
    for (const each of opened.splice(0, free)) closeSync(each)
    return opened
  }
}

function useScarceDescriptors(
  free: number,
  old: { context: Handle<'zctx'>; socket: Handle<'zsocket'> },
): void {
  const opened = leaveFreeDescriptors(free)
  const context = zctx.new()
  attempt(() => zsocket.new(context, PUSH))
  attempt(() => zsocket.new(context, PULL))
  attempt(() => zsocket.new(zctx.shadow(context), PULL))
  attempt(() => zsocket.new(zctx.global(), PUSH).destroy())
  const another = attempt(() => zsocket.new(old.context, PULL))
  attempt(() => another && zsocket.bind(another, 'tcp://127.0.0.1:*'))
  attempt(() => another && zsocket.connect(another, absentPeer()))
  attempt(() => zsocket.connect(old.socket, absentPeer()))
  another?.destroy()
  context.destroy()
  const own = new Context()
  attempt(() => new Push({ context: own, linger: 0 }).close())
  attempt(() => own.close())
  attempt(() => new Push({ linger: 0 }).close())
  for (const each of opened) closeSync(each)
}

function exhaustDescriptors(): void {
  setLimit(RLIMIT_NOFILE, 256)
  const most = makeUntilFailure()
  if (makeUntilFailure() < most - 5) throw new Error('descriptors were not given back')
  const context = zctx.new()
  const socket = zsocket.new(context, PUSH)
  for (let free = 0; free < 24; free++) useScarceDescriptors(free, { context, socket })
  context.destroy()
}

function exhaustThreads(): void {
  zsocket.new(zctx.new(), PUSH).owner?.destroy()
  if (process.getuid?.() === 0) process.setuid?.(NOBODY_UID)
  setLimit(RLIMIT_NPROC, 64)
  makeUntilFailure()
}

if (process.argv[2] === 'descriptors') exhaustDescriptors()
else exhaustThreads()
process.stdout.write(`${[...codes].sort().join(' ')}\n`)
