import type { NodeConnectionOptions } from '@nats-io/transport-node'
import { checkNames, type OptionNames } from '../common/option-names.ts'
import type { MapOptions } from '../schedule/options.ts'

/** Where a queue is kept. All options of the NATS client can be given too, such as `user`, `pass`, `token` and `tls`. */
export interface QueueOptions extends Omit<NodeConnectionOptions, 'name'> {
  /** The name of the queue: letters, digits, `-` and `_`. */
  name: string
  /** Path of a file with credentials (`.creds`). */
  creds?: string | undefined
  /** The number of servers that store the queue, for a cluster: 1 (the default), 3 or 5. It applies when the queue is created. */
  replicas?: number | undefined
  /**
   * Milliseconds after which the tasks of a silent worker run elsewhere; 30 000 by default. Workers report three times as often, however
   * long a task runs. It applies when the queue is created.
   */
  ackWait?: number | undefined
  /** The maximum bytes of the stream of tasks, and of that of results; by default no limit. It applies when the queue is created. */
  maxBytes?: number | undefined
}

/** How the results of a batch are read. */
export interface FetchOptions extends Pick<MapOptions, 'ordered' | 'signal' | 'progress'> {
  /** The maximum number of items that are submitted and whose results are not yet read; 1000 by default. */
  window?: number | undefined
}

/** How a batch of tasks is run. */
export interface BatchOptions extends FetchOptions {
  /** The name of the batch. A program that runs again with the same one continues where it was. */
  id: string
  /** Milliseconds that results are kept at least; 7 days by default. The longest time that any batch of the queue asked for applies to all. */
  keep?: number | undefined
  /** How often a task may begin again when its engine or its worker died; 3 by default. */
  retries?: number | undefined
  /** Further arguments for each call, after the item. They are stored with each task, and count towards its size. */
  args?: readonly unknown[] | undefined
  /** Milliseconds that a task may run. */
  timeout?: number | undefined
}

/** How a worker serves a queue. */
export interface ServeOptions {
  /** Stops the worker. */
  signal?: AbortSignal | undefined
  /** Milliseconds that running tasks have to finish when the worker stops; 5000 by default. Then they go back to the queue. */
  grace?: number | undefined
}

export const DEFAULTS = {
  ackWait: 30_000,
  keep: 7 * 24 * 3_600_000,
  retries: 3,
  window: 1000,
  grace: 5000,
  replicas: 1,
  /** Milliseconds for the first connection. */
  timeout: 5000,
} as const

/** The smallest values. NATS has no shorter times. */
const LEAST: Readonly<Record<string, number>> = {
  ackWait: 100,
  keep: 100,
  retries: 0,
  window: 1,
  grace: 0,
  replicas: 1,
  maxBytes: 1,
  timeout: 1,
}

export const QUEUE_OPTIONS: OptionNames<QueueOptions> = {
  ...{ name: true, servers: true, creds: true, replicas: true, ackWait: true, maxBytes: true },
  ...{ user: true, pass: true, token: true, tls: true, authenticator: true, port: true, timeout: true },
  ...{ debug: true, verbose: true, pedantic: true, noEcho: true, noRandomize: true, noAsyncTraces: true },
  ...{ pingInterval: true, maxPingOut: true, inboxPrefix: true, resolve: true, waitOnFirstConnect: true },
  ...{ reconnect: true, maxReconnectAttempts: true, reconnectTimeWait: true, reconnectToServer: true },
  ...{ reconnectJitter: true, reconnectJitterTLS: true, reconnectDelayHandler: true },
  ...{ ignoreClusterUpdates: true, ignoreAuthErrorAbort: true },
}
export const FETCH_OPTIONS: OptionNames<FetchOptions> = {
  ordered: true,
  signal: true,
  progress: true,
  window: true,
}
export const BATCH_OPTIONS: OptionNames<BatchOptions> = {
  id: true,
  args: true,
  keep: true,
  retries: true,
  timeout: true,
  ...FETCH_OPTIONS,
}
export const SERVE_OPTIONS: OptionNames<ServeOptions> = { signal: true, grace: true }

/** @throws TypeError or RangeError that names the option */
function checkNumbers(options: object): void {
  for (const [name, value] of Object.entries(options)) {
    const least = LEAST[name]
    if (least === undefined || value === undefined) continue
    if (typeof value !== 'number') throw new TypeError(`${name} must be a number, not ${typeof value}`)
    if (!Number.isSafeInteger(value) || value < least)
      throw new RangeError(`${name} must be a whole number of at least ${least}, not ${value}`)
  }
}

/** @throws TypeError or RangeError that names the option */
export function checkOptions(options: object, names: Readonly<Record<string, true>>): void {
  if (typeof options !== 'object' || options === null) throw new TypeError('The options must be an object')
  checkNames(options, names)
  checkNumbers(options)
  const { signal, progress, args } = options as BatchOptions
  if (args !== undefined && !Array.isArray(args))
    throw new TypeError('args must be an array of further arguments, such as [factor]')
  if (signal !== undefined && !(signal instanceof AbortSignal))
    throw new TypeError('signal must be an AbortSignal')
  if (progress !== undefined && typeof progress !== 'function')
    throw new TypeError('progress must be a function')
}
