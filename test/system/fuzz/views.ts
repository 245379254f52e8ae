/** Returns a view of a detached buffer. */

export function createDetachedView(): Uint8Array {
  const bytes = new Uint8Array(8)
  structuredClone(bytes.buffer, { transfer: [bytes.buffer] })
  return bytes
}

/** Returns a view that is out of bounds because its buffer has shrunk. */
export function createOutOfBoundsView(): Uint8Array {
  const buffer: ArrayBuffer = Reflect.construct(ArrayBuffer, [16, { maxByteLength: 16 }])
  const view = new Uint8Array(buffer, 8, 8)
  Reflect.apply(Reflect.get(buffer, 'resize'), buffer, [4])
  return view
}

export function createViewWithFalseSize(): Uint8Array {
  return Object.defineProperties(new Uint8Array(4), {
    byteLength: { value: 2 ** 40 },
    length: { value: 2 ** 40 },
  })
}
