import type { EventEmitter } from 'node:events'
import type { Socket } from '../sockets/base/socket.ts'
import { type Event, type EventType, Observer } from '../sockets/events/observer.ts'

/** The names of the monitor's events, by their numbers in libzmq. */
export const events: Readonly<Record<number, string>> = {
  1: 'connect',
  2: 'connect_delay',
  4: 'connect_retry',
  8: 'listen',
  16: 'bind_error',
  32: 'accept',
  64: 'accept_error',
  128: 'close',
  256: 'close_error',
  512: 'disconnect',
}

const V5_EVENT_NAMES: readonly (readonly [EventType, string])[] = [
  ['connect', 'connect'],
  ['connect:delay', 'connect_delay'],
  ['connect:retry', 'connect_retry'],
  ['bind', 'listen'],
  ['bind:error', 'bind_error'],
  ['accept', 'accept'],
  ['accept:error', 'accept_error'],
  ['close', 'close'],
  ['close:error', 'close_error'],
  ['disconnect', 'disconnect'],
]

/** Emits a socket's events under their version 5 names, until the observer is closed. */
export function startMonitor(socket: Socket, emitter: EventEmitter): Observer {
  const observer = new Observer(socket)
  for (const [type, name] of V5_EVENT_NAMES)
    observer.on(type, (event) => emitter.emit(name, ...toListenerArguments(event)))
  return observer
}

function toListenerArguments(event: Event): [value: unknown, address: unknown, error: unknown] {
  const address = 'address' in event ? event.address : undefined
  if ('error' in event) return ['errno' in event.error ? event.error.errno : 0, address, event.error]
  return ['interval' in event ? event.interval : undefined, address, undefined]
}
