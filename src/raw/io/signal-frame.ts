// Encodes and decodes the message of `zsock_signal`. It is one 8-byte frame in host byte order, whose lowest
// byte is the status. All supported platforms are little-endian.

/** The frame with the status 0. */
const MAGIC = [0x00, 0x11, 0x22, 0x33, 0x44, 0x55, 0x66, 0x77]

/** Returns the frame of a signal with a status from 0 to 255. */
export function signalFrame(status: number): Uint8Array {
  const frame = Buffer.from(MAGIC)
  frame[0] = status
  return frame
}

/** Returns the status of a signal; null for any other message. */
export function signalStatusOf(frames: readonly Buffer[]): number | null {
  const [frame] = frames
  if (frames.length !== 1 || frame?.length !== MAGIC.length) return null
  return MAGIC.every((byte, index) => index === 0 || frame[index] === byte) ? frame.readUInt8() : null
}
