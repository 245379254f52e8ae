// What `exits.long.test.ts` tells `sender.ts` to do.

import type { Link } from './links.ts'
import type { TypeName } from './roles.ts'

/** `end` lets the event loop run out with open sockets, and `close` closes them first. */
export const ENDINGS = ['close', 'end', 'exit', 'kill'] as const

export interface Step {
  /** How many frames of the second message are sent. */
  frames: number
  /** The index of a large frame in a third message. The receiver is full, so the exit cuts that frame. */
  large?: number
}

export const STEPS: Step[] = [
  ...[0, 1, 2, 3].map((frames) => ({ frames })),
  ...[0, 1, 2].map((large) => ({ frames: 3, large })),
]

export interface Sender {
  type: TypeName
  envelope: string[]
  address: string
  step: Step
}

export interface Plan {
  /** The receivers' link. */
  link: Link
  /** The name of the first message. */
  greeting: string
  ending: (typeof ENDINGS)[number]
  senders: Sender[]
}

export const SYSTEM_BUFFER_BYTES = 32_768
const LARGE_FRAME_BYTES = 16 * SYSTEM_BUFFER_BYTES

export function framesOf(name: string, large?: number): string[] {
  return [0, 1, 2].map((index) => `m-${name}-${index}`.padEnd(index === large ? LARGE_FRAME_BYTES : 0, '.'))
}
