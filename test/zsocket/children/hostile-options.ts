/**
 * Calls every function of zctx and zsocket, and the options of zsock, with hostile arguments. Each call must
 * return or throw an Error with a code.
 */
import { CzmqError, zctx, zframe, zsock, zsocket } from '../../../src/index.ts'
import * as zsockOptions from '../../../src/zsock/options.ts'

const MISUSE_CODES = ['ERR_INVALID_ARG_TYPE', 'ERR_INVALID_ARG_VALUE', 'ERR_OUT_OF_RANGE', 'ERR_MISSING_ARGS']
/** Functions that can block indefinitely. */
const BLOCKING_FUNCTIONS = ['wait', 'poll']
/** Functions that trust their caller, as documented. */
const UNCHECKED_FUNCTIONS = ['wrap', 'shadowZmqCtx']

const context = zctx.new()
const socket = zsocket.new(context, 6)
const other = zsock.new(5)
const destroyed = zsocket.new(context, 6)
zsocket.destroy(context, destroyed)
const frame = zframe.new(Buffer.from('x'))
const detached = new Uint8Array(4)
structuredClone(detached.buffer, { transfer: [detached.buffer] })
const boom = () => {
  throw new Error('code of an argument was run')
}
const traps = new Proxy({}, { get: boom, has: boom, getPrototypeOf: boom, ownKeys: boom })
const booby = Object.defineProperties(
  {},
  { pointer: { get: boom }, kind: { get: boom }, length: { get: boom } },
)

const hostile: unknown[] = [
  undefined,
  null,
  true,
  false,
  0,
  1,
  -1,
  0.5,
  Number.NaN,
  Number.POSITIVE_INFINITY,
  2 ** 31,
  2 ** 53,
  -(2 ** 31),
  1n,
  -1n,
  2n ** 64n,
  '',
  'x',
  '%s%n',
  'a\0b',
  '\ud800',
  'x'.repeat(100_000),
  'tcp://127.0.0.1:%s%n',
  'inproc://',
  Symbol('s'),
  {},
  [],
  () => 0,
  traps,
  booby,
  new Proxy(socket, {}),
  Object.create(socket),
  new Uint8Array(0),
  Buffer.alloc(40),
  new Uint8Array(300),
  detached,
  new DataView(new ArrayBuffer(4)),
  new SharedArrayBuffer(4),
  new Date(),
  /x/,
  new Map(),
  destroyed,
  frame,
]

function attempt(name: string, call: (...args: unknown[]) => unknown, args: unknown[]): void {
  try {
    call(...args)
  } catch (error) {
    if (error instanceof CzmqError) return
    const code = (error as { code?: string }).code ?? ''
    if (!MISUSE_CODES.includes(code)) throw new Error(`${name} threw ${String(error)}`, { cause: error })
  }
}

let calls = 0
const spaces = { zctx, zsocket, zsock: zsockOptions }
for (const [space, functions] of Object.entries(spaces)) {
  for (const [name, value] of Object.entries(functions)) {
    if (typeof value !== 'function' || UNCHECKED_FUNCTIONS.includes(name)) continue
    const call = value as (...args: unknown[]) => unknown
    for (const first of hostile) {
      for (const second of [undefined, 1, 'x']) {
        attempt(`${space}.${name}`, call, [first, second])
        calls++
      }
    }
    if (name === 'destroy' || BLOCKING_FUNCTIONS.includes(name) || name === 'new') continue
    const self = space === 'zctx' ? context : space === 'zsock' ? other : socket
    for (const second of hostile) {
      // No setting may remain that blocks a later call or process exit
      attempt(`${space}.${name}`, call, [self, second])
      calls++
    }
  }
}
for (const value of hostile) {
  for (const name of ['zctx', 'zsocket'] as const)
    attempt(`${name}.wrap`, (name === 'zctx' ? zctx.shadowZmqCtx : zsocket.wrap) as never, [
      typeof value === 'bigint' ? -1n : value,
    ])
}
zframe.destroy(frame)
zsock.destroy(other)
zctx.setLinger(context, 0)
zctx.destroy(context)
console.log(calls > 10_000 ? 'survived' : `only ${calls} calls`)
