import { binaryOptions } from '../../../src/raw/compat/zsocket-options.ts'
import {
  type OptionName,
  type OptionType,
  type SocketOption,
  socketOptions,
} from '../../../src/raw/io/socket-options.ts'
import { descriptions } from './descriptions.ts'

/**
 * Describes a socket namespace: the socket parameter of its functions, and how they get its libzmq socket.
 */
export interface Namespace {
  name: 'zsocket' | 'zsock'
  type: string
  parameter: string
  imports: string
  pointer: string
}

const ACCESSORS_BY_TYPE: Record<OptionType, { read: string; value: string; argument: string }> = {
  int: { read: 'readNumberOption', value: 'number', argument: 'number' },
  flag: { read: 'readNumberOption', value: 'number', argument: 'boolean | 0 | 1' },
  descriptor: { read: 'readNumberOption', value: 'number', argument: 'number' },
  int64: { read: 'readNumberOption', value: 'number', argument: 'number' },
  uint64: { read: 'readBigintOption', value: 'bigint', argument: 'bigint | number' },
  text: { read: 'readTextOption', value: 'string', argument: 'string' },
  bytes: { read: 'readTextOption', value: 'string', argument: 'string | Uint8Array' },
  key: { read: 'readTextOption', value: 'string', argument: 'string' },
  frame: { read: '', value: '', argument: 'Uint8Array' },
}
const INT_MAX = 2 ** 31 - 1
const optionNames = Object.keys(socketOptions).sort() as OptionName[]

/** Returns the source of a module with a getter and a setter for every option. */
export function emitOptionsModule(namespace: Namespace): string {
  const functions = optionNames.flatMap((name) => emitAccessors(namespace, name))
  return [
    '// Made by `npm run generate` from src/raw/io/socket-options.ts and scripts/generate/options. Do not edit.\n',
    `/**\n * The options of a ${namespace.name}, each as libzmq has it.\n */\n`,
    namespace.imports,
    namespace.pointer,
    ...functions,
  ].join('')
}

function emitAccessors(namespace: Namespace, name: OptionName): string[] {
  const { access }: SocketOption = socketOptions[name]
  return [
    access.includes('r') ? emitGetter(namespace, name) : '',
    access.includes('w') ? emitSetter(namespace, name) : '',
    isBinary(name) ? emitBinarySetter(namespace, name) : '',
  ]
}

function isBinary(name: OptionName): boolean {
  return binaryOptions.some((each) => each === name)
}

function emitGetter({ name: space, type, parameter }: Namespace, name: OptionName): string {
  const option: SocketOption = socketOptions[name]
  const { read, value } = ACCESSORS_BY_TYPE[option.type]
  const [what, values] = descriptions[name].text
  const result = option.type === 'flag' ? `1 or 0; ${values}` : values
  return [
    formatComment([
      `${capitalise(what)}: ${result}.`,
      '',
      `C: \`${space}_${name}\``,
      describeReadErrors(option),
    ]),
    `export function ${toCamelCase(name)}(${parameter}: ${type}): ${value} {\n`,
    `  return ${read}(pointer(${parameter}), '${name}')\n}\n`,
  ].join('')
}

function emitSetter({ name: space, type, parameter }: Namespace, name: OptionName): string {
  const option: SocketOption = socketOptions[name]
  const argument = toCamelCase(name)
  const call =
    name === 'connect_rid'
      ? `setRoutingId(${parameter}, pointer(${parameter}), ${argument})`
      : `setOption(pointer(${parameter}), '${name}', ${argument})`
  const remark =
    space === 'zsocket' && name === 'linger'
      ? " In a context of `zctx.new`, the context's linger overrides it. That is 0 by default; see `zctx.setLinger`."
      : ''
  return [
    formatComment([
      `${describeSetter(name)}.${remark}`,
      '',
      `C: \`${space}_set_${name}\``,
      describeLimits(option),
      describeWriteErrors(option),
    ]),
    `export function set${capitalise(argument)}(`,
    `${parameter}: ${type}, ${argument}: ${ACCESSORS_BY_TYPE[option.type].argument}): void {\n  ${call}\n}\n`,
  ].join('')
}

function emitBinarySetter({ name: space, type, parameter }: Namespace, name: OptionName): string {
  const option: SocketOption = socketOptions[name]
  const argument = toCamelCase(name)
  const isKey = option.type === 'key'
  const call = isKey
    ? `setKeyBin(pointer(${parameter}), '${name}', ${argument})`
    : `setRoutingIdBin(${parameter}, pointer(${parameter}), ${argument})`
  const values = isKey ? '32 bytes, copied' : 'as {@link setConnectRid}, from bytes only'
  return [
    formatComment([
      `Sets ${descriptions[name].text[0]}: ${values}.`,
      '',
      `C: \`${space}_set_${name}_bin\``,
      describeWriteErrors(option),
    ]),
    `export function set${capitalise(argument)}Bin(${parameter}: ${type}, ${argument}: Uint8Array): void {\n  ${call}\n}\n`,
  ].join('')
}

function describeSetter(name: OptionName): string {
  const [what, values, instead] = descriptions[name].text
  return `${instead ?? `Sets ${what}`}: ${values}`
}

function describeLimits({ type, special, min, max, successor }: SocketOption): string {
  if (successor || (min === undefined && max === undefined)) return ''
  if (type === 'int') {
    const others = special === undefined ? '' : `, unless it is ${special}`
    return `@throws RangeError \`ERR_OUT_OF_RANGE\` outside of ${min} to ${max ?? INT_MAX}${others}.`
  }
  if (type === 'int64') return `@throws RangeError \`ERR_OUT_OF_RANGE\` outside of ${min} to 2^53 - 1.`
  return `@throws TypeError \`ERR_INVALID_ARG_VALUE\` outside of ${min} to ${max} bytes.`
}

function describeReadErrors({ type, successor, unreadable, optional }: SocketOption): string {
  if (successor) return `@throws {@link CzmqError} \`ENOTSUP\`, always: use ${successor}.`
  if (unreadable) return '@throws {@link CzmqError} `ENOTSUP`, always: libzmq does not tell it.'
  if (type === 'bytes')
    return '@throws {@link CzmqError} `EILSEQ` when it is binary: the bytes are in the `frames` of the error.'
  return optional ? '@throws {@link CzmqError} `ENOTSUP` when the loaded libzmq does not have it.' : ''
}

function describeWriteErrors({ sockets, successor, optional }: SocketOption): string {
  if (successor) return `@throws {@link CzmqError} \`ENOTSUP\`, always: use ${successor}.`
  const codes = [
    sockets ? `\`ERR_CZMQ_SOCKET_TYPE\` unless the socket type is ${sockets.join(' or ')}` : '',
    optional ? '`ENOTSUP` when the loaded libzmq does not have it' : '',
  ].filter((each) => each !== '')
  return codes.length > 0 ? `@throws {@link CzmqError} ${codes.join('; ')}.` : ''
}

/** Formats a doc comment, wrapped at the formatter's line width. Empty tags are omitted. */
function formatComment([first = '', blank = '', ...tags]: string[]): string {
  const lines = [
    ...wrapText(first, ''),
    blank,
    ...tags.filter((each) => each !== '').flatMap((each) => wrapText(each, each.startsWith('@') ? '  ' : '')),
  ]
  return `\n/**\n${lines.map((each) => (each === '' ? ' *\n' : ` * ${each}\n`)).join('')} */\n`
}

function wrapText(text: string, indent: string): string[] {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines.at(-1)
    if (last !== undefined && last.length + word.length < 106) lines[lines.length - 1] = `${last} ${word}`
    else lines.push(lines.length === 0 ? word : indent + word)
  }
  return lines
}

/** Returns the names of the option functions that a namespace exports. */
export function listExportedNames(): string[] {
  return optionNames.flatMap((name) => {
    const { access }: SocketOption = socketOptions[name]
    const set = `set${capitalise(toCamelCase(name))}`
    return [
      ...(access.includes('r') ? [toCamelCase(name)] : []),
      ...(access.includes('w') ? [set] : []),
      ...(isBinary(name) ? [`${set}Bin`] : []),
    ]
  })
}

function toCamelCase(name: string): string {
  return name.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase())
}

function capitalise(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}
