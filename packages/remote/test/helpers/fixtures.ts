import assert from 'node:assert/strict'
import { liveHandles } from 'czmq'
import { until } from '../../../../test/helpers/until.ts'
import { Context, type ContextOptions, Daemon, type DaemonOptions } from '../../src/index.ts'
import { freeAddress } from './address.ts'
import { applyDefaultTransport, isLibzmqForced } from './default-transport.ts'

applyDefaultTransport()

/** With the default heartbeat timeout, a process that stalls for a few seconds loses its connections. */
const heartbeat = { timeout: 60_000 }
/** Generous timeouts for a context, because the machine may be under load. */
export const LONG_TIMEOUTS: ContextOptions = { timeout: 90_000, connectTimeout: 30_000, heartbeat }

/**
 * Returns factories whose objects are closed after each test of the calling suite. Also checks that no socket
 * leaks.
 */
export function useFixtures(): {
  daemon: (options?: Partial<DaemonOptions>) => Promise<Daemon>
  context: (options?: ContextOptions) => Context
  also: <T extends { close(): unknown }>(closable: T) => T
} {
  let closables: { close(): unknown }[] = []
  afterEach(async () => {
    for (const each of closables.reverse()) await each.close()
    closables = []
    // A socket's observer closes only after it has emitted `end`
    await until(() => liveHandles() === 0, { description: 'all sockets to be closed' })
  })
  const also = <T extends { close(): unknown }>(closable: T): T => {
    closables.push(closable)
    return closable
  }
  return {
    async daemon(options = {}) {
      const address = options.address ?? (await freeAddress())
      const daemon = also(await Daemon.start({ grace: 1000, heartbeat, ...options, address }))
      if (isLibzmqForced) assert.equal(daemon.transport, 'libzmq')
      return daemon
    },
    context: (options = {}) => also(new Context({ ...LONG_TIMEOUTS, ...options })),
    also,
  }
}

/**
 * Makes a call time out after its method has started. On a busy machine, connecting and starting take a
 * while, so the call is repeated with a doubled timeout until `hasBegun` returns true.
 */
export async function forceTimeout(
  make: (timeout: number) => PromiseLike<unknown>,
  hasBegun: () => boolean,
): Promise<void> {
  for (let timeout = 50; !hasBegun(); timeout *= 2)
    await assert.rejects(async () => make(timeout), { name: /^(Timeout|ServiceNotAvailable)$/ })
}
