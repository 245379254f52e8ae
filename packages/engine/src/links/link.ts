import type { IncomingMessage, OutgoingMessage } from '../message/message.ts'

/** A connection to a host and its engines. The host may be in this process or on another machine. */
export interface Link {
  /** The name of the remote machine, used as the prefix of its engines' names. */
  readonly host?: string
  /** Sends a message to the engine that it is addressed to. */
  send(message: OutgoingMessage): void
  /** Stops an engine. Resolves when it has exited. */
  stop(engine: number): Promise<void>
}

/** Receives the messages from a link's engines. */
export type Receiver = (message: IncomingMessage) => void
