import assert from 'node:assert/strict'
import { runInNewContext } from 'node:vm'
import { recycleSnapshot, takeSnapshot } from '../../src/tasks/snapshots.ts'
import { encode } from '../../src/tasks/values.ts'
import {
  FormatError,
  formatOrder,
  formatReply,
  MAX_SLOTS,
  parseOrder,
  parseReply,
  VersionError,
} from '../../src/tasks/wire.ts'
import { fc } from '../helpers/fast-check.ts'

const toBuffers = (frames: (string | Uint8Array)[]): Buffer[] => frames.map((each) => Buffer.from(each))
const parseText = (...frames: string[]) => parseReply(toBuffers(frames))

const TRICKY_TEXTS = ['{"$bytes":0}', '$bytes', '"', '\\', '\uFFFD', '\uD800', '__proto__', '0', '7', '$&']
const texts = fc.oneof(fc.string({ unit: 'binary', maxLength: 8 }), fc.constantFrom(...TRICKY_TEXTS))
const { value: values } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.oneof(texts, fc.boolean(), fc.constant(null)),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((each) => each + 0),
    fc.uint8Array({ maxLength: 8 }).map((each) => Buffer.from(each)),
    fc.array(tie('value'), { maxLength: 4 }),
    fc
      .array(
        fc.tuple(
          texts.filter((key) => key !== '$bytes'),
          tie('value'),
        ),
        { maxLength: 4 },
      )
      .map((entries) => Object.fromEntries(entries)),
  ),
}))

/** Asserts that a reply is either refused with a FormatError, or has only what the scheduler expects. */
function assertRefusedOrValid(frames: Buffer[]): void {
  let reply: ReturnType<typeof parseReply>
  try {
    reply = parseReply(frames)
  } catch (error) {
    assert.ok(error instanceof FormatError, String(error))
    return
  }
  const { id, results, slots = 1, time = 0, running = false, end = false, error } = reply
  assert.ok(id === null || typeof id === 'string')
  assert.ok(Array.isArray(results))
  assert.ok(Number.isInteger(slots) && slots >= 0 && slots <= MAX_SLOTS)
  assert.ok(Number.isFinite(time) && time >= 0)
  assert.deepEqual(
    [typeof running, typeof end, typeof (error?.message ?? '')],
    ['boolean', 'boolean', 'string'],
  )
  assert.doesNotMatch(JSON.stringify(results), /[{,]"\$bytes":/)
}

describe('the wire format of tasks', () => {
  it('carries any values unchanged, in both directions', async () => {
    await fc.assert(
      fc.property(fc.array(values, { maxLength: 4 }), (list) => {
        const payloads = list.map((each) => encode(each, 'task'))
        assert.deepEqual(parseOrder(toBuffers(formatOrder({ id: 'a', tasks: payloads }))).tasks, list)
        assert.deepEqual(parseReply(toBuffers(formatReply({ id: 'a', results: payloads }))).results, list)
      }),
      { numRuns: 300 },
    )
  })

  it('refuses or understands a reply with any keys', async () => {
    const reference = fc.record({
      $bytes: fc.oneof(fc.integer({ min: -1, max: 2 }), fc.constantFrom('length', 0.5, null)),
    })
    const anything = fc.oneof(
      fc.jsonValue({ maxDepth: 1 }),
      fc.constantFrom(1, MAX_SLOTS + 1, true, { message: 5 }),
    )
    const model = {
      id: fc.oneof(texts, texts, anything),
      results: fc.oneof(fc.array(fc.oneof(reference, anything), { maxLength: 2 }), anything),
    }
    const keys = fc.constantFrom('slots', 'time', 'running', 'end', 'error', 'version', 'unknown')
    const frames = fc.array(fc.uint8Array({ maxLength: 2 }), { maxLength: 2 })
    await fc.assert(
      fc.property(fc.record(model), keys, anything, frames, (reply, key, value, more) =>
        assertRefusedOrValid(toBuffers([JSON.stringify({ ...reply, [key]: value }), ...more])),
      ),
      { numRuns: 1000 },
    )
  })

  it('refuses or understands a reply that is damaged or cut', async () => {
    await fc.assert(
      fc.property(values, fc.nat(), fc.nat(255), fc.boolean(), (value, place, byte, isCut) => {
        const reply = { id: 'a', results: [encode(value, 'result')], slots: 100, time: 1 }
        const [head = Buffer.alloc(0), ...frames] = toBuffers(formatReply(reply))
        head[place % head.length] = byte
        assertRefusedOrValid([isCut ? head.subarray(0, place % head.length) : head, ...frames])
      }),
      { numRuns: 500 },
    )
  })

  it('numbers the frames of bytes across a batch', () => {
    const tasks = [{ 2: Buffer.from('b'), 1: Buffer.from('a') }, 'text', [Buffer.from('c')]]
    assert.deepEqual(
      formatOrder({ id: 'x', budget: 20, tasks: tasks.map((each) => encode(each, 'task')) }).map(String),
      [
        '{"id":"x","budget":20,"tasks":[{"1":{"$bytes":0},"2":{"$bytes":1}},"text",[{"$bytes":2}]]}',
        ...'abc',
      ],
    )
  })

  it('ignores unknown keys, and takes null for a missing one', () => {
    const { slots, error, results } = parseText('{"id":"a","results":[1],"slots":null,"error":null,"new":1}')
    assert.deepEqual([slots, error, results], [undefined, undefined, [1]])
  })

  it('refuses text that is not UTF-8, and nesting that exceeds the stack', () => {
    assert.throws(() => parseReply([Buffer.from('{"id":"a","results":["\xe9"]}', 'latin1')]), /UTF-8/)
    const nested = `{"id":"a","results":${'['.repeat(100_000)}${']'.repeat(100_000)}}`
    assert.throws(() => parseText(nested, 'bytes'), FormatError)
  })

  it('names another version, whatever its other keys are', () => {
    assert.throws(() => parseText('{"version":2}'), VersionError)
    assert.throws(() => parseOrder(toBuffers(['{"version":2,"id":[]}'])), /version 2 .* instead of 1/)
  })
})

describe('the values of tasks', () => {
  const circular: unknown[] = []
  circular.push({ self: circular })
  const refused: [unknown, RegExp][] = [
    [Number.NaN, /^task is NaN\./],
    [{ rows: [1, new Date()] }, /^task\.rows\[1\] is an instance of Date\./],
    [{ a: new Map() }, /^task\.a is an instance of Map\./],
    [[new Float64Array(1)], /^task\[0\] is an instance of Float64Array\./],
    [[undefined], /^task\[0\] is undefined\./],
    [{ id: 1n }, /^task\.id is a bigint\./],
    [{ toJSON: () => 1 }, /^task\.toJSON is a function\./],
    [{ $bytes: 0 }, /^task\.\$bytes has a reserved name\./],
    [circular, /^task\[0\]\.self\[0\].{80,100}… is circular/],
  ]
  for (const [value, message] of refused)
    it(`fail with ${message.source}`, () => {
      assert.throws(() => encode(value, 'task'), {
        name: 'TypeError',
        code: 'ERR_INVALID_ARG_VALUE',
        message,
      })
    })

  it('may be undefined, have undefined properties, and come from another realm', () => {
    const given = [undefined, { a: undefined }, runInNewContext('({ a: [1] })'), Object.create(null)]
    assert.deepEqual(
      given.map((each) => encode(each, 'task').text),
      ['null', '{}', '{"a":[1]}', '{}'],
    )
  })

  it('are not changed by encoding', () => {
    const value = Object.freeze({ list: Object.freeze([Buffer.of(1)]) })
    assert.equal(encode(value, 'task').text, '{"list":[{"$bytes":0}]}')
  })

  it('reuse the memory of a large snapshot only after it is recycled', () => {
    const snapshot = (byte: number) => takeSnapshot(encode(Buffer.alloc(300_000 + byte, byte), 'task'))
    const [first, second] = [snapshot(1), snapshot(2)]
    recycleSnapshot(first)
    const third = snapshot(3)
    assert.equal(third.frames[0]?.buffer, first.frames[0]?.buffer)
    assert.ok(Buffer.alloc(300_002, 2).equals(second.frames[0] ?? Buffer.of()))
    assert.ok(Buffer.alloc(300_003, 3).equals(third.frames[0] ?? Buffer.of()))
  })
})
