/** One element, of 8 bytes, for this many bytes of frames. More garbage gains nothing. */
const BYTES_PER_ELEMENT = 128
/** A longer array would get pages of its own. */
const MAX_ARRAY_LENGTH = 8192
/** With more garbage at once, the frames would survive several scavenges, and so count as old. */
const MAX_BYTES = 16 * 2 ** 20

/** Keeps the compiler from removing the allocation. */
const sink: { garbage: unknown } = { garbage: null }

/**
 * Makes garbage in V8's young generation, in proportion to the bytes of large frames. Their memory is libzmq's, so they
 * fill that generation too slowly to prompt a scavenge. V8 would instead mark the whole heap every 64 MiB, which
 * takes a third of a receiver's time, or more with a large heap.
 */
export function promptScavenge(bytes: number): void {
  const elements = Math.trunc(Math.min(bytes, MAX_BYTES) / BYTES_PER_ELEMENT)
  for (let left = elements; left > 0; left -= MAX_ARRAY_LENGTH)
    sink.garbage = new Array(Math.min(left, MAX_ARRAY_LENGTH))
  // If that generation has grown large, V8's count of young buffers comes first. It checks that only for a new buffer
  sink.garbage = new ArrayBuffer(1)
}
