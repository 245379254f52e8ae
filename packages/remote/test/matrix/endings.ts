import { until } from '../../../../test/helpers/until.ts'
import {
  Busy,
  type CallOptions,
  type ContextOptions,
  type DaemonOptions,
  type Hook,
  type MethodOptions,
  ping,
} from '../../src/index.ts'
import type { Cell } from './cell.ts'
import type { Payload } from './payloads.ts'
import { INTERFACE } from './service.ts'
import type { Setup } from './setup.ts'
import type { Way } from './ways.ts'

/** How a call ends. */
export interface Ending {
  /** What the caller of a two-way call must get. */
  readonly outcome: RegExp
  /** Whether the caller may get an error that matches `LOST` instead of `outcome`. */
  readonly mayBeLost?: (payload: Payload) => unknown
  /** Whether the method must not run. */
  readonly isRefused?: true
  /** Whether the method's signal must be aborted, and its upload must not be stored. */
  readonly aborts?: true
  /** Whether a one-way call must be completed, although a two-way call fails. */
  readonly delivers?: true
  /**
   * Whether the port refuses connections afterwards. The caller's session then keeps its references while it
   * tries to reconnect.
   */
  readonly closesPort?: true
  /** Limits the cells to those in which the ending can happen. */
  readonly appliesTo?: (payload: Payload, way: Way) => unknown

  /** Runs before the call. */
  readonly prepare?: (setup: Setup) => unknown
  /** Runs while the call pauses midway. */
  readonly interrupt?: (setup: Setup) => unknown
  readonly createHook?: (cell: Cell) => Hook
  readonly createExtra?: () => unknown
  readonly daemon?: Partial<DaemonOptions>
  readonly method?: MethodOptions
  readonly context?: ContextOptions
  readonly call?: CallOptions
  /** When the caller leaves the result stream. */
  readonly leaves?: 'midway' | 'at once'
  /** Whether the caller repeats a failed call with the same arguments. */
  readonly repeats?: true
  readonly timesOut?: true
  readonly methodThrows?: true
  readonly sourceThrows?: true
  readonly isFileMissing?: true
  /** Whether the caller uses a nameserver, so that it can find a second daemon. */
  readonly hasSpare?: true
}

export const SUCCESS: RegExp = /^ok /
/** Matches the errors for a lost service, including those that the gateways report. */
export const LOST: RegExp =
  /ConnectionLost|ServiceNotAvailable|SessionExpired|Gone|Moved|CommunicationError|DaemonError|refused the connection/

const isTwoWay = ({ isOneway }: Payload): boolean => !isOneway
const hasFile = ({ upload, result }: Payload): boolean => upload === 'file' || result === 'file'
const returnsAtOnce = ({ result, isLate }: Payload): boolean => result !== undefined && !isLate
const canRepeatUpload = (payload: Payload): unknown => payload.upload && isTwoWay(payload)
const waitForOutcome = ({ cell }: Setup): Promise<void> =>
  until(() => cell.outcome !== undefined, { description: 'the outcome' })

function closeDaemon({ daemon, forwarder }: Setup): Promise<void> {
  // Stop forwarding, because another server may reuse the daemon's port
  forwarder.backends = []
  return daemon.close()
}

function refuse(): never {
  throw new Error('The hook has refused')
}

function createBusyOnceHook(): Hook {
  let count = 0
  return (_, next) => {
    if (count++ === 0) throw new Busy('Not yet', { retry: 1 })
    return next()
  }
}

/**
 * Makes the daemon's session and the caller's calls expire soon after a connection is lost. The caller's
 * `linger` stays long, so its streams must fail without waiting for it.
 */
const IMPATIENT = {
  daemon: { linger: 20, heartbeat: { interval: 50, timeout: 60_000 } },
  context: { patience: 20 },
  closesPort: true,
} as const

export const ENDINGS: Readonly<Record<string, Ending>> = {
  'the method returns': { outcome: SUCCESS, interrupt: () => undefined },
  'the method throws': {
    outcome: /The method has failed/,
    methodThrows: true,
    appliesTo: (payload) => payload.result !== 'file' || payload.isLate,
  },
  'the source of the upload throws': {
    outcome: /The source has failed/,
    sourceThrows: true,
    appliesTo: ({ upload }) => upload === 'generator',
  },
  'the file is missing': { outcome: /ENOENT/, isFileMissing: true, appliesTo: hasFile },
  'the file is missing, and a hook waits after the method': {
    outcome: /ENOENT/,
    isFileMissing: true,
    createHook: (cell) => (_, next) => Promise.resolve(next()).finally(() => cell.waitForFiles()),
    appliesTo: ({ result }) => result === 'file',
  },

  'the schema refuses': {
    outcome: /Never valid/,
    isRefused: true,
    method: {
      schema: {
        args: [
          {
            '~standard': {
              version: 1,
              vendor: 'test',
              validate: () => ({ issues: [{ message: 'Never valid' }] }),
            },
          },
        ],
      },
    },
  },
  'a hook refuses': { outcome: /The hook has refused/, isRefused: true, createHook: () => refuse },
  'a hook throws after the method': {
    outcome: /The hook has refused/,
    createHook: () => (_, next) => Promise.resolve(next()).then(refuse),
  },
  'the caller is not authenticated': {
    outcome: /AccessDenied|SecurityError/,
    isRefused: true,
    daemon: { authentication: { policy: 'required', validate: () => null } },
  },
  'the daemon refuses the session': {
    outcome: /More than 0 clients/,
    isRefused: true,
    daemon: { maxInFlight: 0 },
    call: { retries: 0 },
  },
  'too many calls are in flight': {
    outcome: /calls are in flight/,
    isRefused: true,
    daemon: { maxInFlight: 1 },
    call: { retries: 0 },
    async prepare({ client, cell }) {
      client
        .bind({ timeout: cell.timeout }, 'two-way')
        .block()
        .catch(() => undefined)
      await until(() => cell.isMidway)
    },
    // A Pyro proxy makes one call at a time
    appliesTo: (_, way) => way.gateway !== 'Pyro',
  },
  'an argument is too large': {
    outcome: /^TooLarge/,
    isRefused: true,
    daemon: { maxMessageSize: 2 ** 20 },
    createExtra: () => Buffer.alloc(2 ** 21),
    appliesTo: ({ hasExtra }) => hasExtra,
  },
  'an argument cannot be sent': {
    outcome: /^TypeError/,
    isRefused: true,
    createExtra: () => Symbol('extra'),
    appliesTo: ({ hasExtra }) => hasExtra,
  },
  'there is no service': {
    outcome: /^ServiceNotAvailable/,
    isRefused: true,
    context: { connectTimeout: 20 },
    prepare: ({ forwarder }) => forwarder.cut(),
    appliesTo: (_, way) => !way.gateway,
  },

  'the call is retried after Busy': {
    outcome: SUCCESS,
    createHook: createBusyOnceHook,
    appliesTo: (payload) => isTwoWay(payload) && !payload.isBatch,
  },
  'the interface was withdrawn, and another service provides it': {
    outcome: SUCCESS,
    hasSpare: true,
    async prepare({ daemon, client, startSpare }) {
      const service = client.bind({}, 'two-way')
      await ping(service)
      await startSpare()
      daemon.unprovide(INTERFACE)
      // Wait until the client has learned of the withdrawal. One-way calls sent before that would be lost
      await ping(service)
    },
    appliesTo: (_, way) => !way.gateway,
  },
  'the caller repeats the call after Busy': {
    outcome: SUCCESS,
    repeats: true,
    createHook: createBusyOnceHook,
    call: { retries: 0 },
    appliesTo: canRepeatUpload,
  },
  'the caller repeats the call after ServiceNotAvailable': {
    outcome: /^ServiceNotAvailable/,
    isRefused: true,
    repeats: true,
    context: { connectTimeout: 20 },
    prepare: ({ forwarder }) => forwarder.cut(),
    appliesTo: canRepeatUpload,
  },

  'the caller aborts': {
    outcome: /^(Cancelled|AbortError)/,
    aborts: true,
    interrupt: ({ caller }) => caller.controller.abort(),
    appliesTo: isTwoWay,
  },
  'the call times out': {
    outcome: /Timeout/,
    aborts: true,
    timesOut: true,
    interrupt: waitForOutcome,
    appliesTo: (payload) => isTwoWay(payload) && !returnsAtOnce(payload),
  },
  'the caller leaves the loop': {
    outcome: /^left$/,
    aborts: true,
    leaves: 'midway',
    appliesTo: (payload) => payload.result && isTwoWay(payload),
  },
  'the caller leaves before the first item': {
    outcome: /^left$/,
    aborts: true,
    leaves: 'at once',
    appliesTo: (payload, way) => payload.result && isTwoWay(payload) && way.gateway !== 'HTTP',
  },
  'the caller closes': {
    outcome: LOST,
    aborts: true,
    delivers: true,
    // `close` waits for one-way calls, so it cannot be awaited during the pause
    interrupt: ({ client }) => void client.close(),
    appliesTo: (_, way) => way.gateway !== 'HTTP',
  },

  'the connection breaks and is restored': {
    outcome: SUCCESS,
    mayBeLost: ({ isLarge }) => isLarge,
    interrupt: ({ forwarder }) => forwarder.reset(),
  },
  'the daemon closes in time': {
    outcome: SUCCESS,
    mayBeLost: ({ callsAgain }) => callsAgain,
    daemon: { grace: 60_000 },
    interrupt: (setup) => void closeDaemon(setup),
  },
  'the grace period of the daemon ends': { outcome: LOST, aborts: true, interrupt: closeDaemon },
  'the gateway closes': {
    // If a body is cut, fetch reports "terminated", and drops what was not read, including the last item
    outcome: /ConnectionLost|fetch failed|TypeError: terminated|SessionExpired/,
    aborts: true,
    interrupt: ({ client }) => client.gateway?.close(),
    appliesTo: (payload, way) => way.gateway && isTwoWay(payload),
  },
  // To each end, a closed forwarder looks as if the other's process had been killed
  'the peer is dead': {
    ...IMPATIENT,
    outcome: LOST,
    aborts: true,
    interrupt: ({ forwarder }) => forwarder.close(),
  },
  'the service is dead, and another takes idempotent calls': {
    ...IMPATIENT,
    outcome: SUCCESS,
    // Batches, calls to the dead service's objects, and partly read streams cannot be retried elsewhere
    mayBeLost: ({ upload, result, readsLate, usesObject, isBatch }) =>
      (upload && !readsLate) || result || usesObject || isBatch,
    hasSpare: true,
    method: { idempotent: true },
    interrupt: ({ forwarder, startSpare }) => startSpare().then(() => forwarder.close()),
    appliesTo: (payload, way) => isTwoWay(payload) && !way.gateway,
  },
}
