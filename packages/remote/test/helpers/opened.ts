import assert from 'node:assert/strict'
import { liveHandles } from 'czmq'
import { Context, type ContextOptions, Daemon, type DaemonOptions } from '../../src/index.ts'
import { freeAddress } from './address.ts'

/** How long what has to come may take: the machine may be busy with other things. */
const PATIENT = { timeout: 90_000, connectTimeout: 30_000 }

/** Every test of the suite that calls this closes what it has opened, and leaves no socket behind. */
export function opened(): {
  daemon: (options?: Partial<DaemonOptions>) => Promise<Daemon>
  context: (options?: ContextOptions) => Context
  also: <T extends { close(): unknown }>(closable: T) => T
} {
  let closables: { close(): unknown }[] = []
  afterEach(async () => {
    for (const each of closables.reverse()) await each.close()
    closables = []
    assert.equal(liveHandles(), 0, 'sockets that were not closed')
  })
  const also = <T extends { close(): unknown }>(closable: T): T => {
    closables.push(closable)
    return closable
  }
  return {
    daemon: async (options = {}) =>
      also(
        await Daemon.start({ grace: 1000, ...options, address: options.address ?? (await freeAddress()) }),
      ),
    context: (options = {}) => also(new Context({ ...PATIENT, ...options })),
    also,
  }
}

/**
 * Has a call end by its time-out when it has begun, which takes a busy machine some time: until then it is made again with
 * more of that. There may not even be a connection before.
 */
export async function timedOut(
  make: (timeout: number) => PromiseLike<unknown>,
  hasBegun: () => boolean,
): Promise<void> {
  for (let timeout = 50; !hasBegun(); timeout *= 2)
    await assert.rejects(async () => make(timeout), { name: /^(Timeout|ServiceNotAvailable)$/ })
}

/** A promise, and what settles it. */
export function deferred<T = void>(): { promise: Promise<T>; resolve: (value: T) => void } {
  let resolve: (value: T) => void = () => undefined
  const promise = new Promise<T>((settle) => {
    resolve = settle
  })
  return { promise, resolve }
}
