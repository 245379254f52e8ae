import type { Socket } from '../base/socket.ts'
import type { Context } from '../context/index.ts'

/** Whether two types are the same, `readonly` included. */
export type Same<Left, Right> =
  (<T>() => T extends Left ? 1 : 2) extends <T>() => T extends Right ? 1 : 2 ? true : false

/** The names of the properties that can be set and are not methods. */
export type SettableNames<T> = {
  [Name in keyof T]-?: T[Name] extends (...values: never) => unknown
    ? never
    : Same<{ [_ in Name]: T[Name] }, { -readonly [_ in Name]: T[Name] }> extends true
      ? Name
      : never
}[keyof T]

/** The options of a socket's constructor: its context, and any property that can be set. */
export type SocketOptions<S extends Socket> = {
  [Name in SettableNames<S>]?: S[Name] | (string extends S[Name] ? Uint8Array : never) | undefined
} & {
  /** The context of the socket; the shared {@link context} by default. */
  context?: Context | undefined
}
