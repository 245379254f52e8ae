import { integer } from '../../common/arguments.ts'
import { invalidValue } from '../../common/errors.ts'
import { type SocketOption, socketOptions } from '../../raw/io/socket-options.ts'
import type { Socket } from '../base/socket.ts'
import type { OptionValue } from '../options/access.ts'
import { classProperties, generalProperties, type OptionProperty } from '../options/table.ts'

/**
 * Access to socket options by their libzmq number, for subclasses that define their own properties. A known
 * option is checked and applied in the same way as its property. Any other option is passed to libzmq, which
 * checks it.
 */

type NamedProperty = [name: string, property: OptionProperty]
type Kind = 'flag' | 'int' | 'int64' | 'uint64' | 'bytes'

/** Reads and writes an option of a socket. */
export interface OptionAccess {
  readonly get: (socket: Socket, ...named: NamedProperty) => OptionValue
  readonly set: (socket: Socket, name: string, property: OptionProperty, value: unknown) => void
}

let propertiesByNumber: Map<number, NamedProperty> | undefined

function indexProperties(): Map<number, NamedProperty> {
  const found = new Map<number, NamedProperty>()
  const others = Object.entries(socketOptions).map(
    ([name, option]): NamedProperty => [name, propertyOf(option)],
  )
  for (const named of [
    ...Object.entries<OptionProperty>({ ...classProperties, ...generalProperties }),
    ...others,
  ]) {
    const { number } = named[1].option
    if (number !== null && !found.has(number)) found.set(number, named)
  }
  return found
}

function propertyOf(option: SocketOption): OptionProperty {
  return option === socketOptions.subscribe || option === socketOptions.unsubscribe
    ? { option, appliesImmediately: true }
    : { option }
}

function findProperty(option: unknown, type: Kind): NamedProperty {
  const number = integer('option', option, 0)
  if (number === socketOptions.connect_rid.number)
    throw invalidValue('option', 'must be passed to connect, as { routingId }')
  propertiesByNumber ??= indexProperties()
  return (
    propertiesByNumber.get(number) ?? [
      `option ${number}`,
      { option: { number, type, access: 'rw' }, appliesImmediately: true },
    ]
  )
}

/** Converts a value from its form in C to the form that the property takes. */
function toPropertyValue({ option, valueNames }: OptionProperty, value: unknown): unknown {
  if (value === null && (option === socketOptions.subscribe || option === socketOptions.unsubscribe))
    return ''
  if (valueNames && typeof value === 'number') return valueNames[value]
  if (option.type === 'flag' && typeof value === 'number') return value !== 0
  return option.type !== 'flag' && typeof value === 'boolean' ? Number(value) : value
}

/** Returns the methods for numbered options that {@link Socket} declares. */
export function numberedOptions({ get, set }: OptionAccess) {
  const setter = (type: Kind) =>
    function (this: Socket, option: number, value: unknown): void {
      const [name, property] = findProperty(option, type)
      set(this, name, property, toPropertyValue(property, value))
    }
  const numberGetter = (type: Kind) =>
    function (this: Socket, option: number): number {
      const [name, property] = findProperty(option, type)
      const value = get(this, name, property)
      return property.valueNames ? property.valueNames.indexOf(value as string | null) : Number(value)
    }

  return {
    getBoolOption(this: Socket, option: number): boolean {
      return Boolean(get(this, ...findProperty(option, 'flag')))
    },
    getStringOption(this: Socket, option: number): string | null {
      const value = get(this, ...findProperty(option, 'bytes'))
      return value === null ? null : String(value)
    },
    getInt32Option: numberGetter('int'),
    getUint32Option: numberGetter('int'),
    getInt64Option: numberGetter('int64'),
    getUint64Option: numberGetter('uint64'),
    setBoolOption: setter('flag'),
    setStringOption: setter('bytes'),
    setInt32Option: setter('int'),
    setUint32Option: setter('int'),
    setInt64Option: setter('int64'),
    setUint64Option: setter('uint64'),
  }
}
