import { type AnyHandle, fieldsOf } from './handle.ts'

/**
 * Holds one value for each handle, as long as the handle lives. Use it instead of a `WeakMap` if the value may
 * refer to the handle: a minor garbage collection keeps all values of a `WeakMap`, and so would keep the handle.
 */
export class HandleField<Value> {
  get(handle: AnyHandle): Value | undefined {
    return fieldsOf(handle)?.get(this) as Value | undefined
  }

  /** Stores a value, and returns it. */
  set(handle: AnyHandle, value: Value): Value {
    fieldsOf(handle, true)?.set(this, value)
    return value
  }

  delete(handle: AnyHandle): void {
    fieldsOf(handle)?.delete(this)
  }
}
