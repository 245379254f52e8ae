import { binaryOptions } from '../../../src/raw/compat/zsocket-options.ts'
import {
  type OptionName,
  type OptionType,
  type SocketOption,
  socketOptions,
} from '../../../src/raw/io/socket-options.ts'
import { descriptions } from './descriptions.ts'

/** The C and TypeScript types of an option's getter and setter. */
interface Signature {
  returns: string
  takes: string
  tsResult: string
  argument: string
}

const NUMBER_SIGNATURE: Signature = { returns: 'int ', takes: 'int ', tsResult: 'number', argument: 'number' }
const TEXT_SIGNATURE: Signature = {
  returns: 'char *',
  takes: 'const char *',
  tsResult: 'string',
  argument: 'string',
}
const SIGNATURES: Record<OptionType, Signature> = {
  int: NUMBER_SIGNATURE,
  flag: NUMBER_SIGNATURE,
  int64: NUMBER_SIGNATURE,
  uint64: NUMBER_SIGNATURE,
  descriptor: NUMBER_SIGNATURE,
  text: TEXT_SIGNATURE,
  bytes: TEXT_SIGNATURE,
  key: TEXT_SIGNATURE,
  frame: { returns: '', takes: 'zframe_t *', tsResult: '', argument: "Pointer<'zframe_t'>" },
}
const optionNames = Object.keys(socketOptions) as OptionName[]

/** Returns the source of the interface that declares the option functions of `C`. */
export function emitRawInterface(): string {
  return [
    '// Made by `npm run generate` from src/raw/io/socket-options.ts and scripts/generate/options. Do not edit.\n',
    "import type { Memory, Pointer, RawSocket } from '../types.ts'\n\n",
    '/**\n * The socket options of CZMQ 2 and 3, and those of CZMQ 4 in the same form. As in C a number is an `int`,\n',
    ' * whatever libzmq has, and text ends at its first NUL. Where C ends the process, because libzmq refuses the value\n',
    ' * or the option, these throw a {@link CzmqError} with its errno.\n */\n',
    `export interface ZsocketOptionFunctions {\n${optionNames.flatMap(emitMethods).join('')}}\n`,
  ].join('')
}

function emitMethods(name: OptionName): string[] {
  const { access, type }: SocketOption = socketOptions[name]
  const { returns, takes, tsResult, argument } = SIGNATURES[type]
  const getter = `${returns}zsocket_${name}(void *zocket)`
  const setter = `void zsocket_set_${name}(void *zocket, ${takes}${name})`
  const binary = `void zsocket_set_${name}_bin(void *zocket, const byte *${name})`
  return [
    access.includes('r')
      ? `${emitComment(getter, name)}  zsocket_${name}(zocket: RawSocket): ${tsResult}\n`
      : '',
    access.includes('w')
      ? `${emitComment(setter, name)}  zsocket_set_${name}(zocket: RawSocket, ${name}: ${argument}): void\n`
      : '',
    binaryOptions.some((each) => each === name)
      ? `  /** C: \`${binary}\`; 32 bytes. */\n  zsocket_set_${name}_bin(zocket: RawSocket, ${name}: Memory): void\n`
      : '',
  ]
}

function emitComment(prototype: string, name: OptionName): string {
  const [what, , setter] = descriptions[name].text
  const text = what || (setter ?? '').charAt(0).toLowerCase() + (setter ?? '').slice(1)
  return `  /** C: \`${prototype}\`; ${text}. */\n`
}
