import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { isHandle, liveHandles } from '../../src/handles/handle.ts'
import { zframeKind, zmsgKind } from '../../src/handles/message-kinds.ts'
import * as zctx from '../../src/zctx/index.ts'
import * as zframe from '../../src/zframe/index.ts'
import * as zmsg from '../../src/zmsg/index.ts'
import { enterFreshFolder } from '../helpers/folder.ts'
import { openPair, setTimeouts } from './pair.ts'

/**
 * Calls every function of a namespace with every combination of valid and invalid values. The process must
 * survive, every error must have a code, and nothing may leak.
 */

type Factory = () => unknown

const pair = openPair()
for (const each of [pair.input, pair.output]) setTimeouts(each, 0)

function frame(): zframe.Zframe {
  return zframe.from('text')
}
function message(): zmsg.Zmsg {
  const made = zmsg.new()
  zmsg.addstr(made, 'text')
  return made
}
const lender = message()

function createAndUse<Made>(make: () => Made, use: (made: Made) => unknown): () => Made {
  return () => {
    const made = make()
    use(made)
    return made
  }
}

function giveFrame(frame: zframe.Zframe): void {
  using into = zmsg.new()
  zmsg.append(into, frame)
}
function giveMessage(message: zmsg.Zmsg): void {
  using into = zmsg.new()
  zmsg.addmsg(into, message)
}

class Trap extends Error {
  readonly code = 'TRAP'
}
function trap(): never {
  throw new Trap()
}
const traps = new Proxy({}, { get: () => trap })

function createRevokedProxy(): object {
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  return proxy
}

function createDetachedView(): Uint8Array {
  const bytes = new Uint8Array(4)
  structuredClone(bytes.buffer, { transfer: [bytes.buffer] })
  return bytes
}

function createViewWithFalseSize(): Uint8Array {
  const bytes = Buffer.from('lie')
  for (const name of ['length', 'byteLength', 'byteOffset'])
    Object.defineProperty(bytes, name, { value: 1e9 })
  Object.defineProperty(bytes, 'buffer', { get: trap })
  return bytes
}

/** Returns a factory for a handle with forged own properties. */
function withFalseProperties<Made extends object>(make: () => Made): () => Made {
  return () => {
    const made = make()
    for (const name of ['pointer', 'destroyed', 'kind', 'owner'])
      Object.defineProperty(made, name, { get: trap })
    return made
  }
}

const values: Record<string, Factory> = {
  undefined: () => undefined,
  null: () => null,
  true: () => true,
  false: () => false,
  zero: () => 0,
  one: () => 1,
  'REUSE and DONTWAIT': () => 6,
  'minus one': () => -1,
  fraction: () => 0.5,
  NaN: () => Number.NaN,
  infinite: () => Number.POSITIVE_INFINITY,
  huge: () => 2 ** 53,
  bigint: () => 10n,
  'huge bigint': () => 2n ** 70n,
  symbol: () => Symbol('text'),
  'empty string': () => '',
  string: () => 'text',
  'string with NUL': () => 'te\0xt',
  format: () => '%s%n%s%n',
  'lone surrogate': () => '\ud800',
  'long string': () => 'x'.repeat(5_000),
  array: () => [1, 2],
  object: () => ({}),
  function: () => () => 1,
  class: () => class {},
  output: () => ({ write: () => true }),
  'throwing output': () => ({ write: trap }),
  'throwing getter': () => ({
    get write() {
      return trap()
    },
  }),
  'throwing Proxy': () => new Proxy({}, traps),
  'revoked Proxy': createRevokedProxy,
  'no prototype': () => Object.create(null) as unknown,
  bytes: () => Buffer.from('bytes'),
  'no bytes': () => new Uint8Array(),
  'detached bytes': createDetachedView,
  'lying bytes': createViewWithFalseSize,
  'Proxy of bytes': () => new Proxy(new Uint8Array(4), {}),
  'shared bytes': () => new Uint8Array(new SharedArrayBuffer(4)),
  'bytes without prototype': () => Object.setPrototypeOf(new Uint8Array(4), null) as unknown,
  ArrayBuffer: () => new ArrayBuffer(4),
  Uint16Array: () => new Uint16Array(4),
  frame,
  'destroyed frame': createAndUse(frame, zframe.destroy),
  'taken frame': createAndUse(frame, giveFrame),
  'lent frame': () => zmsg.first(lender),
  'disguised frame': withFalseProperties(frame),
  'Proxy of a frame': () => new Proxy(createAndUse(frame, zframe.destroy)(), {}),
  'heir of a frame': () => Object.create(createAndUse(frame, zframe.destroy)()) as unknown,
  message,
  'empty message': () => zmsg.new(),
  'destroyed message': createAndUse(message, zmsg.destroy),
  'taken message': createAndUse(message, giveMessage),
  'disguised message': withFalseProperties(message),
  socket: () => pair.output,
  'other socket': () => pair.input,
  context: () => pair.context,
  'destroyed context': createAndUse(zctx.new, zctx.destroy),
}
const makes = Object.entries(values)

/** Calls all functions. Returns the number of calls, and the problems. */
export function attack(namespace: Record<string, unknown>): { calls: number; wrong: string[] } {
  enterFreshFolder()
  writeFileSync('text', '')
  const wrong: string[] = []
  let calls = 0
  for (const [name, member] of Object.entries(namespace)) {
    if (!isFunction(member)) continue
    let worked = 0
    for (const chosen of combinations(arity(name, member))) {
      calls++
      const problem = call(name, member, chosen)
      if (problem === null) worked++
      else if (problem !== '') wrong.push(problem)
    }
    if (worked === 0 && !DRAFTS.includes(name)) wrong.push(`${name} never worked`)
    drain()
  }
  zmsg.destroy(lender)
  zctx.destroy(pair.context)
  if (liveHandles() !== 0) wrong.push(`${liveHandles()} handles are left`)
  return { calls, wrong }
}

function isFunction(member: unknown): member is (...args: unknown[]) => unknown {
  return typeof member === 'function'
}

const DRAFTS = ['routingId', 'setRoutingId', 'group', 'setGroup']

/** Parameters with a default do not count in a function's length. */
function arity(name: string, member: { length: number }): number {
  return ['new', 'send', 'print'].includes(name) ? Math.min(member.length + 1, 3) : member.length
}

type NamedFactory = [string, Factory]

function* combinations(count: number, before: NamedFactory[] = []): Generator<NamedFactory[]> {
  if (before.length === count) {
    yield before
    return
  }
  for (const each of makes) yield* combinations(count, [...before, each])
}

/** Returns null if the call worked, an empty string if it threw correctly, and otherwise the problem. */
function call(name: string, member: (...args: unknown[]) => unknown, chosen: NamedFactory[]): string | null {
  const args = chosen.map(([, make]) => make())
  try {
    const result: unknown = Reflect.apply(member, undefined, args)
    end(result)
    return null
  } catch (error) {
    const code: unknown = error instanceof Error && 'code' in error ? error.code : undefined
    const known =
      typeof code === 'string' && /^(ERR_(INVALID_ARG|OUT_OF_RANGE|CZMQ_)|E[A-Z]+$|TRAP)/.test(code)
    return known || isRevoked(error)
      ? ''
      : `${name}(${chosen.map(([what]) => what).join(', ')}): ${String(error)}`
  } finally {
    for (const each of args) end(each)
    if (zmsg.size(lender) !== 1) refill()
  }
}

/** Detects JavaScript's own error for a revoked Proxy. */
function isRevoked(error: unknown): boolean {
  return error instanceof TypeError && error.message.includes('has been revoked')
}

function end(value: unknown): void {
  if (isHandle(zmsgKind, value) && value !== lender) value.destroy()
  if (isHandle(zframeKind, value) && !isLent(value)) value.destroy()
}

function isLent(value: zframe.Zframe): boolean {
  return zmsg.frames(lender).includes(value)
}

function refill(): void {
  while (zmsg.popstr(lender) !== null);
  zmsg.addstr(lender, 'text')
}

function drain(): void {
  for (let got = zmsg.recvNowait(pair.input); got !== null; got = zmsg.recvNowait(pair.input))
    zmsg.destroy(got)
  for (let got = zmsg.recvNowait(pair.output); got !== null; got = zmsg.recvNowait(pair.output))
    zmsg.destroy(got)
}

assert.ok(makes.length > 40)
