import type { Arguments } from '../interface/invoke.ts'
import type { CallOptions } from '../session/route.ts'
import type { Channel } from './channel.ts'
import type { Outbox } from './outbox.ts'

/** A call of an interface as hooks of a client see it. */
export interface OutgoingCall {
  readonly interface: string
  readonly method: string
  readonly args: Arguments
  readonly options: CallOptions
}

/** A hook that wraps every call of a client. `next` runs the next hook, or makes the call. */
export type ClientHook = (call: OutgoingCall, next: () => Promise<unknown>) => Promise<unknown>

/** Where a call goes. */
export interface Instances {
  /** The channel for the next call; not one of `tried`, if there are others. Null when there is none. */
  pick(tried: ReadonlySet<Channel>): Channel | null | Promise<Channel | null>
  /** What is done around every call. */
  readonly hooks: readonly ClientHook[]
  readonly outbox: Outbox
  /** What a proxy is called. */
  readonly label: string
  /** The address, if it is always the same. */
  readonly endpoint?: string
  /** By which others find the same. */
  readonly uri: string
  /** Whether there may be more than one. */
  readonly several: boolean
  /** Whether the caller itself has others to call, and so does not wait for a daemon's successor. */
  readonly isImpatient?: boolean
  /** Whether a call that waits for this channel can go to another one. If not, it looks for one, so it is worth asking again. */
  findsOthers?(channel: Channel): boolean
  /** Whether the interface has sessions, where that is known before there is a connection. */
  readonly inSession?: boolean
}
