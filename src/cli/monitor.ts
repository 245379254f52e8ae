import { escapeControls } from '../../packages/shared/src/terminal.ts'
import type { Event } from '../index.ts'
import { catchSignals, interruption } from './ending.ts'
import { type EndpointOptions, type Endpoints, resolveEndpoints } from './opening.ts'
import { printLine, printNotice } from './output.ts'
import { describeEvent } from './peers.ts'
import { UsageError } from './problems.ts'
import { applySecurity } from './security.ts'
import { SOCKET_TYPES, type TypeName } from './socket-types.ts'
import { explainTimeoutWith } from './transfer.ts'

/** The options of `czmq monitor`. */
export interface MonitorOptions extends EndpointOptions {
  type: TypeName
  take?: boolean | undefined
  json?: boolean | undefined
  count?: number | undefined
}

/**
 * The socket types that may consume messages meant for other peers. SUB is not one of them, because the
 * monitor subscribes to nothing.
 */
const CONSUMING_TYPES: ReadonlySet<TypeName> = new Set(['pull', 'req', 'rep', 'dealer', 'router', 'pair'])

/** Binds or connects an ordinary socket, and prints its events as they occur. */
export async function monitor(endpoints: readonly string[], options: MonitorOptions): Promise<void> {
  catchSignals()
  const { type, take, json, count = Number.POSITIVE_INFINITY, timeout = -1 } = options
  if (CONSUMING_TYPES.has(type) && !take)
    throw new UsageError(
      `a ${type} socket would consume messages meant for other peers; use --take to allow that`,
    )

  const targets = resolveEndpoints(endpoints, options, false)
  const socket = SOCKET_TYPES[type].make()
  const { events } = socket
  try {
    socket.linger = 0
    // Without this property, a `Pull` would wait for the monitor's end mark, and fail when the monitor leaves
    if (type === 'push') socket.metadata = 'X-Monitor:1'
    if (options.maxMessageSize !== undefined) socket.maxMessageSize = options.maxMessageSize
    await applySecurity(socket, options)
    await attach(socket, targets)

    for (let seen = 0; seen < count; seen++) {
      const event = await explainTimeoutWith(
        events.receive({ timeout, signal: interruption }),
        'nothing happened',
      )
      const line = json ? eventToJson(event) : `${new Date().toISOString()} ${describeEvent(event)}`
      await printLine(escapeControls(line))
    }
  } finally {
    socket.close()
  }
}

async function attach(
  socket: { bind(address: string): Promise<string>; connect(address: string): void },
  targets: Endpoints,
): Promise<void> {
  for (const each of targets.bind) {
    const real = await socket.bind(each)
    if (real !== each) printNotice(`bound to ${real}`)
  }
  for (const each of targets.connect) socket.connect(each)
}

function eventToJson(event: Event): string {
  if (!('error' in event)) return JSON.stringify({ time: new Date().toISOString(), ...event })
  const { error, ...rest } = event
  const described = Object.assign({}, error, { message: error.message })
  return JSON.stringify({ time: new Date().toISOString(), ...rest, error: described })
}
