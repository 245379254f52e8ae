import type { Context, NameRecord } from '@czmq/remote'
import type { Device } from '../device/device.ts'
import { PREFIX } from './claims.ts'
import { remoteDevice } from './remote-device.ts'

/** A device that an agent drives. */
export interface Known {
  readonly name: string
  /** The name of its agent. */
  readonly agent: string
  /** What the agent has read from it. */
  readonly facts: Readonly<Record<string, unknown>>
  /** Why the facts could not be read the last time. */
  readonly problem?: string
}

/** A change: an agent drives the device now, its facts or its agent have changed, or no agent drives it. */
export interface KnownChange {
  readonly type: 'registered' | 'changed' | 'gone'
  readonly device: Known
}

/** All devices that agents drive. */
export interface Devices {
  /**
   * The device of this name, always the same. Agents are asked by its first command, which rejects with a `RangeError` if none has such a device.
   * Members that cannot be used from another program, such as `rules`, throw a `TypeError`.
   */
  get(name: string): Device
  /** The devices that are driven now. */
  list(): Promise<Known[]>
  /** Yields the current devices, then every change, until the loop ends or the signal is aborted. */
  watch(options?: { signal?: AbortSignal }): AsyncIterable<KnownChange>
}

/**
 * The devices of all agents that are registered at the nameservers of a context.
 *
 * @example
 * const all = devices(new Context({ nameserver: 'tcp://127.0.0.1:2012' }))
 * console.log(await all.get('sw7')('show clock'))
 */
export function devices(context: Context): Devices {
  const made = new Map<string, Device>()
  return {
    get: (name) => {
      if (typeof name !== 'string' || name === '')
        throw new TypeError('The name of a device must be a string')
      const device = made.get(name) ?? remoteDevice(context, name)
      made.set(name, device)
      return device
    },
    list: async () => (await context.list({ prefix: PREFIX })).map(knownOf),
    watch: async function* (options) {
      for await (const { type, record } of context.watch({ prefix: PREFIX }, options))
        yield { type, device: knownOf(record) }
    },
  }
}

/** Whatever a nameserver says may be anybody's. */
function knownOf({ service, data = {} }: NameRecord): Known {
  const { agent, facts, problem } = data
  return {
    name: service.slice(PREFIX.length),
    agent: typeof agent === 'string' ? agent : '',
    facts: typeof facts === 'object' && facts !== null ? (facts as Known['facts']) : {},
    ...(typeof problem === 'string' && { problem }),
  }
}
