import type { Pointer } from '../raw/types.ts'

/** A frame that an {@link ActorPipe} returns in place of a frame from the socket. */
export interface ActorFrame {
  readonly data: Buffer
  readonly hasMore: boolean
}

/** The frames that a namespace function, such as `zstr.send`, is about to send. */
export interface Outgoing {
  /** Returns the frames without sending them. `CommandPipe` parses them as a command. */
  frames(): readonly (string | Uint8Array)[]
  /** Whether more frames of the message follow. */
  readonly hasMore?: boolean
  /** Whether the call must not block. */
  readonly isNonblocking?: boolean
  /** Sends the frames to a socket, or throws. */
  send(socket: Pointer): void
}

/**
 * Intercepts the sends and receives on an actor's handle, to emulate the pipe of a CZMQ actor when a plain
 * socket would behave differently. Functions such as `zstr.send` and `zmsg.recv` look for this object with
 * `actorPipeOf` before they use the socket.
 */
export interface ActorPipe {
  send(outgoing: Outgoing): void
  /**
   * Returns the next frame, or null with errno set if none has arrived. Returns undefined if the caller must
   * receive from the socket itself; that never happens in the middle of a message.
   *
   * @param flags - 0 or `DONTWAIT`.
   * @param isSignalExpected - Whether the caller is `zsock.wait`.
   */
  receive(flags: number, isSignalExpected?: boolean): ActorFrame | null | undefined
  /** Discards the remaining frames of a partly received message. */
  flush?(): void
}

/** Like {@link ActorPipe.receive}, for a whole message. */
export function receiveFromActor(
  pipe: ActorPipe | null,
  flags: number,
  isSignalExpected = false,
): Buffer[] | null | undefined {
  let frame = pipe?.receive(flags, isSignalExpected)
  if (!frame) return frame
  const frames = [frame.data]
  while (frame.hasMore) {
    frame = pipe?.receive(flags, isSignalExpected)
    if (!frame) return null
    frames.push(frame.data)
  }
  return frames
}
