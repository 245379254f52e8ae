import type { ClientHandshake } from '../protocol/handshake.ts'
import type { LinkOptions } from '../session/link.ts'
import type { ClientSocketOptions } from '../transport/client-socket.ts'
import type { Introductions } from './introductions.ts'
import type { Outbox } from './outbox.ts'

/** How connections are made; times are in milliseconds. */
export interface ChannelOptions extends ClientSocketOptions {
  connectTimeout: number
  /** How long calls that may not be made twice wait for a lost connection to be restored. */
  patience: number
  /** How long a session waits for it. */
  linger: number
  /** The interval at which the daemon is asked to send its heartbeats. */
  peerInterval?: number | undefined
  /** Whether daemons are asked to keep `float` and `tuple` apart from numbers and arrays. */
  pythonTypes?: boolean | undefined
  token?: LinkOptions['token']
  introductions: Introductions
  outbox: Outbox
  handshake: ClientHandshake | undefined
}
