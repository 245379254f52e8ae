/** The content of the first frame of a socket monitor's event. */
export interface EventHeader {
  /** One of libzmq's `EVENT_…` constants. */
  readonly event: number
  readonly value: number
}

const IS_LITTLE_ENDIAN = new Uint8Array(Uint16Array.of(1).buffer)[0] === 1
/** The frame holds a 16-bit event number and a 32-bit value, in native byte order. */
const HEADER_BYTES = 6

/** Decodes the first frame of a monitor event. Returns null if the frame is missing or has the wrong size. */
export function decodeEventHeader(frame: Uint8Array | undefined): EventHeader | null {
  if (frame?.length !== HEADER_BYTES) return null
  const view = new DataView(frame.buffer, frame.byteOffset, HEADER_BYTES)
  return { event: view.getUint16(0, IS_LITTLE_ENDIAN), value: view.getUint32(2, IS_LITTLE_ENDIAN) }
}
