/** Overrides a method of one object. Returns a function that restores the method. */
export function overrideMethod(object: object, name: string, value: unknown): () => void {
  const original = Reflect.getOwnPropertyDescriptor(object, name)
  Reflect.defineProperty(object, name, { value, configurable: true, writable: true })
  return () => {
    if (original) Reflect.defineProperty(object, name, original)
    else Reflect.deleteProperty(object, name)
  }
}
