import { isCallback, type Parameter, type Prototype } from './headers.ts'
import type { Note } from './notes.ts'
import { toTsParameterType } from './typescript-types.ts'

/** Maps C types that koffi does not know to types with the same representation. */
export const KOFFI_TYPE_ALIASES: Record<string, string> = {
  _Bool: 'bool',
  byte: 'uint8_t',
  uint: 'unsigned int',
  time_t: 'int64_t',
  off_t: 'int64_t',
  ssize_t: 'int64_t',
  mode_t: 'unsigned int',
  SOCKET: 'int',
  zmq_fd_t: 'int',
}

/** Returns the declaration that koffi parses when the function is first used. */
export function toKoffiPrototype(prototype: Prototype, note: Note): string {
  const parameters = prototype.parameters.map((each) => toKoffiParameter(each, prototype, note))
  if (prototype.variadic) parameters.push('...')
  return `${toKoffiReturnType(prototype.returns, note)} ${prototype.name}(${parameters.join(', ')})`
}

export function toKoffiReturnType(type: string, note: Note): string {
  if (type === 'const char *' || (type === 'char *' && note.returns === 'borrowed')) return 'const char *'
  if (type === 'char *') return 'str!'
  if (type.endsWith('*') || isCallback(type)) return 'void *'
  return KOFFI_TYPE_ALIASES[type] ?? type
}

/**
 * Returns a parameter in koffi's syntax. koffi ignores parameter names, so prefixes on the name, such as
 * `null_`, can carry metadata for `src/raw/binding/parameters.ts`.
 */
function toKoffiParameter(parameter: Parameter, owner: Prototype, note: Note): string {
  const { type, name } = parameter
  const isNullable = note.nullable?.includes(name) ? 'null_' : ''
  return `${toKoffiParameterType(type, owner)} ${isNullable}${chooseMemoryPrefix(parameter, owner, note)}${name}`
}

function chooseMemoryPrefix(parameter: Parameter, owner: Prototype, note: Note): string {
  const type = toTsParameterType(parameter, owner, note)
  if (type === 'ConstMemory') return note.literals?.includes(parameter.name) ? 'literal_' : 'text_'
  return /Memory/.test(type) ? 'memory_' : ''
}

function toKoffiParameterType(type: string, owner: Prototype): string {
  if (type === 'const char *') return 'const char *'
  if (type === 'zmq_pollitem_t *') return '_Inout_ czmq_pollitem *'
  if (isCallback(type)) return 'void *'
  if (/^(int|size_t) \*$/.test(type)) return `_Inout_ ${type}`
  if (/\*\*+$/.test(type)) return owner.variadic ? 'void *' : '_Inout_ void **'
  if (type.endsWith('*')) return 'void *'
  return KOFFI_TYPE_ALIASES[type] ?? type
}
