import { isCallback, type Parameter, type Prototype } from './headers.ts'
import type { Note } from './notes.ts'

/** Converts a C name to PascalCase: `zmsg_t` → `ZmsgT`. */
export function toPascalCase(name: string): string {
  return name.replaceAll(/(?:^|_)(\w)/g, (_, letter: string) => letter.toUpperCase())
}

/**
 * Returns the declaration of one function for the TypeScript interface. If the function takes a JavaScript
 * callback, a second overload accepts a function of `C` in its place. A single signature would not do,
 * because TypeScript cannot infer a callback's parameters from a union of function types.
 */
export function emitMethod(prototype: Prototype, note: Note): string {
  const parameters = prototype.parameters.map((each) => toTsParameter(each, prototype, note))
  if (prototype.variadic) parameters.push(`...variadic: ${toVariadicType(note)}`)
  const signature = `  ${prototype.name}(${parameters.join(', ')}): ${toTsReturnType(prototype.returns, note)}\n`
  const loose = signature.replace(/: (\w+(?:Fn|Fct)) \| Pointer/, ': NativeFunction<ReturnType<$1>>')
  const overload =
    loose === signature
      ? ''
      : `  /** Accepts a callback with other parameter types, like a cast in C. */\n${loose}`
  return emitComment(prototype, note) + signature + overload
}

const CALLBACK_NOTES: Record<NonNullable<Note['callback']>, string> = {
  'during the call': 'The callback runs only during this call.',
  'until destroyed': 'The callback is stored, and can run until the object is destroyed.',
  'foreign thread': 'The callback may run on another thread.',
}

function emitComment(prototype: Prototype, note: Note): string {
  const sentences = [`C: \`${formatDeclaration(prototype)}\`.`]
  if (prototype.draft) sentences.push('Draft API.')
  if (note.blocks) sentences.push('Can block.')
  if (note.returns) sentences.push(describeResult(prototype.returns, note.returns))
  if (note.takes) sentences.push(`Takes ownership of ${listNames(note.takes)}.`)
  if (note.logs) sentences.push("Writes to CZMQ's log, which is off unless `ZSYS_LOGSTREAM` is set.")
  if (note.keeps) sentences.push(`Keeps a pointer to ${listNames(note.keeps)}.`)
  if (note.callback) sentences.push(CALLBACK_NOTES[note.callback])
  return `  /** ${sentences.join(' ')} */\n`
}

function describeResult(type: string, ownership: 'fresh' | 'borrowed'): string {
  if (ownership === 'borrowed')
    return isText(type) ? 'Returns a copy of a borrowed string.' : 'The result is borrowed.'
  return isText(type) ? 'Returns a copy, and frees the C string.' : 'The caller owns the result.'
}

function listNames(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(' and ')
}

function formatDeclaration(prototype: Prototype): string {
  const parameters = prototype.parameters.map((each) => `${each.type} ${each.name}`.replace('* ', '*'))
  if (prototype.variadic) parameters.push('...')
  return `${prototype.returns} ${prototype.name}(${parameters.join(', ') || 'void'})`.replace('* ', '*')
}

function isText(type: string): boolean {
  return type === 'char *' || type === 'const char *'
}

function toVariadicType(note: Note): string {
  if (note.variadic === 'pointers') return '(Pointer | null)[]'
  if (note.variadic === 'strings') return '(CString | null)[]'
  if (note.variadic === 'string-refs' || note.variadic === 'matches') return '(Ref<string> | null)[]'
  return 'Variadic[]'
}

function toTsParameter(parameter: Parameter, owner: Prototype, note: Note): string {
  const nullable = note.nullable?.includes(parameter.name) ? ' | null' : ''
  return `${toTsName(parameter.name)}: ${toTsParameterType(parameter, owner, note)}${nullable}`
}

/** The names that the headers use for `void *` parameters that are sockets or contexts. */
const SOCKET_PARAMETER_NAMES =
  /^(self|dest|source|s|sock|socket|reader|frontend|backend|capture|control|context|ctx|handle|argument0)$/

/** Appends an underscore to reserved words such as `new` and `function`. */
function toTsName(name: string): string {
  return ['function', 'new', 'delete', 'default', 'in'].includes(name) ? `${name}_` : name
}

/** Returns the TypeScript type of a parameter, without `| null`. */
export function toTsParameterType({ type, name }: Parameter, owner: Prototype, note: Note): string {
  if (type === 'void *' && SOCKET_PARAMETER_NAMES.test(name)) return 'RawSocket'
  if (type === 'const char *') return isFormat(name, owner, note) ? 'string' : 'CString'
  if (isReadOnly({ type, name }, note)) return 'ConstMemory'
  if (type === 'va_list') return 'Variadic[]'
  if (/^(const )?zmq_msg_t \*$/.test(type)) return 'MessageMemory'
  if (type === 'zmq_pollitem_t *')
    return owner.name === 'zmq_poll'
      ? "(PollItem | Omit<PollItem, 'fd'>)[]"
      : "PollItem | Omit<PollItem, 'fd'>"
  if (isCallback(type)) return toCallbackType(type, note)
  if (/^(int|size_t) \*$/.test(type)) return 'Ref<number>'
  // Also accept `void *`, so that a container's destructor can pass its argument straight to a `…_destroy`
  // function
  const passed = owner.parameters.length === 1 && !owner.variadic ? " | Pointer<'void *'>" : ''
  if (/^(const )?char \*\*$/.test(type)) return owner.variadic ? 'Ref<string>' : `Ref<Pointer>${passed}`
  const reference = /^(\w+) \*\*+$/.exec(type)
  if (reference)
    return (reference[1] === 'void' ? 'Ref<Pointer>' : `Ref<Pointer<'${reference[1]}'>>`) + passed
  const pointer = /^(?:const |struct )*(\w+) \*$/.exec(type)
  if (!pointer) return toScalarType(type)
  return /^(void|byte|char|uint8_t|uint32_t)$/.test(pointer[1] ?? '') ? 'Memory' : `Pointer<'${pointer[1]}'>`
}

/**
 * Whether a parameter is a printf format or a CZMQ picture string, which the binding parses to find the types
 * of the variadic arguments.
 */
function isFormat(name: string, { parameters, variadic }: Prototype, note: Note): boolean {
  return variadic && note.variadic !== 'strings' && parameters.at(-1)?.name === name
}

/** Whether C only reads a pointer's memory, or only passes the pointer on. */
function isReadOnly({ type, name }: Parameter, note: Note): boolean {
  if (/^const (void|byte|uint8_t) \*$/.test(type) || note.literals?.includes(name)) return true
  return type === 'void *' && (name === 'item' || name === 'arg')
}

/**
 * Returns the type of a callback parameter. A callback that runs on another thread cannot be JavaScript: it
 * must be a function of `C`, such as `C.zproxy`, or an address.
 */
function toCallbackType(type: string, note: Note): string {
  const name = toPascalCase(type.replace(' *', ''))
  return note.callback === 'foreign thread' ? 'NativeFunction | Pointer' : `${name} | Pointer`
}

function toScalarType(type: string): string {
  if (type === '_Bool') return 'boolean | 0 | 1'
  if (/^(u?int64_t|size_t|time_t|off_t|ssize_t|unsigned long|long)$/.test(type)) return 'number | bigint'
  return 'number'
}

function toTsReturnType(type: string, note: Note): string {
  const nullable = note.neverNull ? '' : ' | null'
  if (isText(type)) return `string${nullable}`
  const pointer = /^(?:const )?(\w+) \*(\*?)$/.exec(type)
  if (pointer?.[1] === 'void' && !pointer[2]) return `VoidPointer${nullable}`
  if (pointer) return `Pointer<'${pointer[1]}${pointer[2] ? ' *' : ''}'>${nullable}`
  if (isCallback(type)) return `Pointer${nullable}`
  if (type === 'void') return 'void'
  return type === '_Bool' ? 'boolean' : 'number'
}
