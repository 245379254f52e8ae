// Encodes and decodes the message of `zsock_signal`. It is one 8-byte frame in host byte order, whose lowest
// byte is the status.

const MAGIC = 0x7766554433221100n

/** Returns the frame of a signal with a status from 0 to 255. */
export function signalFrame(status: number): Uint8Array {
  return new Uint8Array(BigInt64Array.of(MAGIC + BigInt(status)).buffer)
}

/** Returns the status of a signal; null for any other message. */
export function signalStatusOf(frames: readonly Buffer[]): number | null {
  const [frame] = frames
  if (frames.length !== 1 || frame?.length !== 8) return null
  const [value = 0n] = new BigInt64Array(new Uint8Array(frame).buffer)
  return (value & ~0xffn) === MAGIC ? Number(value & 0xffn) : null
}
