import { escapeControls } from '../common/text.ts'
import type { Event } from '../index.ts'
import { catchSignals, interruption } from './ending.ts'
import { type EndpointOptions, type Places, placesOf } from './opening.ts'
import { note, printLine } from './output.ts'
import { describedEvent } from './peers.ts'
import { UsageError } from './problems.ts'
import { secure } from './security.ts'
import { TYPES, type TypeName } from './socket-types.ts'
import { inTimeOf } from './transfer.ts'

/** The options of `czmq monitor`. */
export interface MonitorOptions extends EndpointOptions {
  type: TypeName
  take?: boolean | undefined
  json?: boolean | undefined
  count?: number | undefined
}

/**
 * The socket types that may take messages meant for other peers. SUB is absent because it subscribes to
 * nothing here.
 */
const TAKERS: ReadonlySet<TypeName> = new Set(['pull', 'req', 'rep', 'dealer', 'router', 'pair'])

/** Binds or connects an ordinary socket, and prints its events as they occur. */
export async function monitor(endpoints: readonly string[], options: MonitorOptions): Promise<void> {
  catchSignals()
  const { type, take, json, count = Number.POSITIVE_INFINITY, timeout = -1 } = options
  if (TAKERS.has(type) && !take)
    throw new UsageError(
      `a ${type} receives messages that other peers should get, and they are lost; use --take to allow that`,
    )
  const places = placesOf(endpoints, options, false)
  const socket = TYPES[type].make()
  const { events } = socket
  try {
    socket.linger = 0
    await secure(socket, options)
    await attach(socket, places)
    for (let seen = 0; seen < count; seen++) {
      const event = await inTimeOf(events.receive({ timeout, signal: interruption }), 'nothing happened')
      const line = json ? jsonOf(event) : `${new Date().toISOString()} ${describedEvent(event)}`
      await printLine(escapeControls(line))
    }
  } finally {
    socket.close()
  }
}

async function attach(
  socket: { bind(address: string): Promise<string>; connect(address: string): void },
  places: Places,
): Promise<void> {
  for (const each of places.bind) {
    const real = await socket.bind(each)
    if (real !== each) note(`bound to ${real}`)
  }
  for (const each of places.connect) socket.connect(each)
}

function jsonOf(event: Event): string {
  if (!('error' in event)) return JSON.stringify({ time: new Date().toISOString(), ...event })
  const { error, ...rest } = event
  const described = Object.assign({}, error, { message: error.message })
  return JSON.stringify({ time: new Date().toISOString(), ...rest, error: described })
}
