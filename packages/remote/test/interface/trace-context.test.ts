import assert from 'node:assert/strict'
import { readTraceContext, toTrace } from '../../src/interface/trace-context.ts'

const IDS = '0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331'
const traceparent = `00-${IDS}-01`
const stateOf = (tracestate: unknown): string | undefined =>
  toTrace(readTraceContext({ traceparent, tracestate }))?.tracestate

/** Creates `count` entries of `length` characters, each with a unique key. */
const entries = (count: number, length: number, name: string = 'k'): string[] =>
  Array.from({ length: count }, (_, index) => `${name}${index}=`.padEnd(length, 'v'))

describe('W3C Trace Context', () => {
  it('forwards a version 00 traceparent unchanged, and downgrades later versions to 00', () => {
    assert.deepEqual(readTraceContext({ traceparent }), { traceparent })
    assert.deepEqual(readTraceContext({ traceparent: `00-${IDS}-03` }), { traceparent: `00-${IDS}-03` })
    for (const later of [`01-${IDS}-01`, `cc-${IDS}-01-what-comes-later`, `fe-${IDS}-ff-`])
      assert.deepEqual(readTraceContext({ traceparent: later, tracestate: 'a=1' }), {
        traceparent,
        tracestate: 'a=1',
      })
    assert.deepEqual(readTraceContext({ traceparent: `01-${IDS}-02` }), { traceparent: `00-${IDS}-00` })
  })

  it('ignores an invalid traceparent and its tracestate', () => {
    const invalid = [
      undefined,
      1,
      '',
      `ff-${IDS}-01`,
      `00-${IDS}-01-more`,
      `01-${IDS}-01more`,
      `01-${IDS}`,
      `00-${IDS.toUpperCase()}-01`,
      `00-${'0'.repeat(32)}-b7ad6b7169203331-01`,
      `00-0af7651916cd43dd8448eb211c80319c-${'0'.repeat(16)}-01`,
      `${traceparent}, ${traceparent}`,
    ]
    for (const each of invalid)
      assert.equal(readTraceContext({ traceparent: each, tracestate: 'a=1' }), undefined, String(each))
  })

  it('forwards a tracestate of up to 512 characters as it is', () => {
    for (const state of ['a=1', 'a=1, b=2,,c=3', entries(4, 127).join().padEnd(512, 'v')])
      assert.equal(stateOf(state), state)
    for (const none of ['', undefined, 7]) assert.equal(stateOf(none), undefined)
  })

  it('shortens a tracestate over 512 characters by dropping entries over 128 characters, then trailing entries', () => {
    const short = entries(10, 60)
    assert.equal(stateOf(short.join()), short.slice(0, 8).join())
    const [long = '', other = ''] = entries(2, 200, 'long')
    const some = short.slice(0, 4)
    assert.equal(stateOf([long, ...some, other].join()), [long, ...some].join())
    assert.equal(stateOf([long, ...short, other].join()), short.slice(0, 8).join())
    assert.equal(stateOf(entries(1, 600).join()), undefined)
  })

  it('forwards only the baggage entries that fit the limits and are valid in a header', () => {
    const baggageOf = (baggage: unknown): string | undefined =>
      readTraceContext({ traceparent, baggage })?.baggage
    assert.equal(baggageOf('a=1;x, b=%20,c=\n'), 'a=1;x, b=%20')
    assert.equal(baggageOf(entries(3, 4000).join()), entries(2, 4000).join())
    assert.equal(baggageOf(entries(200, 6).join()), entries(180, 6).join())
    for (const none of ['', 7, entries(1, 8193).join()]) assert.equal(baggageOf(none), undefined)
  })

  it('forwards baggage, but no tracestate, without a valid traceparent', () => {
    for (const parent of [undefined, 'invalid'])
      assert.deepEqual(readTraceContext({ traceparent: parent, tracestate: 'a=1', baggage: 'b=2' }), {
        baggage: 'b=2',
      })
  })

  it('keeps only the first 32 tracestate entries', () => {
    const many = entries(40, 5)
    assert.equal(stateOf(many.join(', ')), many.slice(0, 32).join())
  })
})
