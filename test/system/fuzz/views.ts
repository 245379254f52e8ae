/** Views of memory that are not what they seem. */

export function detached(): Uint8Array {
  const bytes = new Uint8Array(8)
  structuredClone(bytes.buffer, { transfer: [bytes.buffer] })
  return bytes
}

/** A view that lies outside of its buffer since that was made smaller. */
export function outOfBounds(): Uint8Array {
  const buffer: ArrayBuffer = Reflect.construct(ArrayBuffer, [16, { maxByteLength: 16 }])
  const view = new Uint8Array(buffer, 8, 8)
  Reflect.apply(Reflect.get(buffer, 'resize'), buffer, [4])
  return view
}

export function lyingAboutItsSize(): Uint8Array {
  return Object.defineProperties(new Uint8Array(4), {
    byteLength: { value: 2 ** 40 },
    length: { value: 2 ** 40 },
  })
}
