import { types } from 'node:util'
import { isBytes, isUrl } from '../../common/realms.ts'
import { codecFor, MAX_VALUE_DEPTH, refuseRawJson } from '../../protocol/type-codecs.ts'
import { isReference } from '../../session/references/by-reference.ts'
import { isStream } from '../../session/streams/stream-iterators.ts'
import {
  Complex,
  ConvertedValue,
  type Dict,
  Float,
  isRecord,
  Keywords,
  MAX_INT_DIGITS,
  type PythonValue,
  type SerializerName,
  Tuple,
} from './python.ts'

/** Creates the Python proxy for an object or function that is passed by reference. */
export type Exporter = (value: object) => Dict

/** Converts values for a serializer. Unsupported values are rejected here, before a call is queued. */
export class Converter {
  readonly serializer: SerializerName
  readonly #exporter: Exporter | undefined

  constructor(serializer: SerializerName, exporter?: Exporter) {
    this.serializer = serializer
    this.#exporter = exporter
  }

  /**
   * Converts a JavaScript value to the form that is serialised for Python.
   *
   * @throws TypeError for a value that cannot be sent.
   */
  convert(value: unknown, depth: number = 0): PythonValue {
    switch (typeof value) {
      case 'number':
      case 'boolean':
        return value
      case 'string':
        if (this.serializer === 'msgpack' && /\p{Surrogate}/u.test(value))
          throw this.#createUnsupportedError('lone surrogates')
        return value
      case 'bigint':
        if (String(value).replace('-', '').length <= MAX_INT_DIGITS) return value
        throw new TypeError(`An integer with more than ${MAX_INT_DIGITS} digits cannot be sent to Python`)
      case 'undefined':
        return null
      case 'symbol':
        throw new TypeError('A symbol cannot be sent')
      case 'object':
      case 'function':
        return value === null ? null : this.#convertObject(value, depth + 1)
    }
  }

  #createUnsupportedError(what: string): TypeError {
    return new TypeError(`The serializer ${this.serializer} cannot send ${what}. Use serpent`)
  }

  #convertObject(value: object, depth: number): PythonValue {
    if (value instanceof Float) return value
    if (depth > MAX_VALUE_DEPTH)
      throw new TypeError(
        `A value that is circular, or has more than ${MAX_VALUE_DEPTH} levels, cannot be sent`,
      )
    if (Array.isArray(value)) return this.#convertList(value, depth)
    if (value instanceof Tuple) return new Tuple(this.#convertList(value.value, depth))
    if (value instanceof ConvertedValue) return value.value
    refuseRawJson(value)
    const codec = codecFor(Object.getPrototypeOf(value) as object)
    if (codec) return this.#convertRegistered(codec.name, codec.encode(value), depth)
    if (isRecord(value))
      return isReference(value) ? this.#convertReference(value) : this.#convertRecord(value, depth)
    return this.#convertBuiltIn(value, depth) ?? this.#convertReference(value)
  }

  #convertList(values: ArrayLike<unknown>, depth: number): PythonValue[] {
    const items: PythonValue[] = []
    for (let index = 0; index < values.length; index++) items.push(this.convert(values[index], depth))
    return items
  }

  #convertRegistered(name: string, fields: unknown, depth: number): PythonValue {
    if (isRecord(fields)) return this.#convertDict(Object.entries({ ...fields, __class__: name }), depth)
    throw new TypeError(`For Python, encode of the type "${name}" must return a plain object`)
  }

  #convertRecord(value: Readonly<Record<string, unknown>>, depth: number): PythonValue {
    const { __class__: name, real, imag } = value
    const isComplex = name === 'complex' && typeof real === 'number' && typeof imag === 'number'
    // Python cannot read a complex number from json, or from serpent if it contains NaN
    const supportsComplex =
      this.serializer === 'serpent' ? ![real, imag].includes(Number.NaN) : this.serializer !== 'json'
    return isComplex && supportsComplex
      ? new Complex([real, imag])
      : this.#convertDict(Object.entries(value), depth)
  }

  #convertDict(entries: Iterable<readonly [unknown, unknown]>, depth: number): PythonValue {
    const dict = new Map<PythonValue, PythonValue>()
    for (const [rawKey, each] of entries) {
      const key = this.#toHashable(this.convert(rawKey, depth))
      if (typeof key !== 'string' && this.serializer !== 'serpent')
        throw this.#createUnsupportedError('keys that are not strings')
      dict.set(key, this.convert(each, depth))
    }

    const name = dict.get('__class__')
    // If `__class__` names one of Pyro's classes, Python turns the dict into an object, such as a proxy that
    // connects to any address. Python also accepts the class name as bytes, so reject any name that is not a
    // string
    if (name !== undefined && (typeof name !== 'string' || name.startsWith('Pyro5.')))
      throw new TypeError('The key __class__ must be a string that does not begin with "Pyro5."')
    return dict
  }

  /** Converts a dict key or a set item to a value that Python can hash. */
  #toHashable(value: PythonValue): PythonValue {
    if (this.serializer !== 'serpent') return value
    if (Array.isArray(value) || value instanceof Tuple)
      return new Tuple((Array.isArray(value) ? value : value.value).map((each) => this.#toHashable(each)))
    const isNan = Number.isNaN(value instanceof Float ? value.value : value)
    if (value instanceof Map || value instanceof Set || isNan)
      throw new TypeError('An object, a Map, a Set or NaN cannot be a key or an item of a set in Python')
    return value
  }

  #convertBuiltIn(value: object, depth: number): PythonValue | undefined {
    if (isBytes(value) || types.isArrayBuffer(value)) {
      if (this.serializer === 'json') throw this.#createUnsupportedError('bytes')
      return isBytes(value) ? value : new Uint8Array(value)
    }
    if (types.isTypedArray(value)) {
      const isFloat = types.isFloat32Array(value) || types.isFloat64Array(value)
      return isFloat ? Array.from(value, (each) => new Float(each)) : this.#convertList(value, depth)
    }
    if (types.isMap(value)) return this.#convertDict(value, depth)
    if (types.isSet(value))
      return new Set(this.#convertList([...value], depth).map((each) => this.#toHashable(each)))
    if (!types.isDate(value)) return isUrl(value) ? value.href : undefined
    if (Number.isNaN(value.getTime())) throw new TypeError('An invalid Date cannot be sent to Python')
    return value.toISOString().replace('Z', '+00:00')
  }

  #convertReference(value: object): PythonValue {
    if (value instanceof Keywords) throw new TypeError('kwargs() must be the last argument of a call')
    if (isStream(value)) throw new TypeError('Pyro has streams only as the whole result of a single call')
    if (isReference(value) && this.#exporter) return this.#exporter(value)
    if (isReference(value))
      throw new TypeError('A handshake cannot contain objects or functions by reference')
    const name = (value.constructor as { name?: string } | undefined)?.name ?? 'an unknown class'
    throw new TypeError(
      `An instance of ${name} cannot be sent to Python: registerType() sends it by value, expose() by reference`,
    )
  }
}
