import { equal, match, rejects } from 'node:assert/strict'
import { TextTail } from '../../src/host/output.ts'
import type { EngineDied } from '../../src/index.ts'
import { range } from '../items.ts'
import { describeEngines } from '../started.ts'

const REASON = 'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory'
const HEADING = [REASON, '----- Native stack trace -----', '']

function formatStack(length: number, address: string, lineEnd: string): string {
  const frames = range(length).map(
    (index) => `${String(index + 1).padStart(2)}: ${address} v8::${'x'.repeat(99)}`,
  )
  return [...HEADING, ...frames, ''].join(lineEnd)
}

function printAndExit(text: string): void {
  process.stderr.write(text)
  process.exit(134)
}

describeEngines('an engine whose heap is full', { count: 1, output: 'ignore' }, (engines) => {
  for (const [where, text] of Object.entries({
    'on Alpine': formatStack(0, '', '\n'),
    'on Windows': formatStack(3, '00007FF600001000', '\r\n'),
    'behind a long stack': formatStack(200, '0x195e376', '\n'),
    'behind a long stack on Windows': formatStack(200, '00007FF600001000', '\r\n'),
  }))
    it(`names that reason ${where}`, () =>
      rejects(engines().run(printAndExit, text), ({ message }: EngineDied) =>
        message.endsWith(`: ${REASON}`),
      ))
})

describe('the tail of stderr', () => {
  it('keeps the reason and eight frames of a stack that arrives in pieces', () => {
    const tail = new TextTail()
    for (const piece of formatStack(200, '0x195e376', '\n').match(/.{1,70}/gs) ?? []) tail.write(piece)
    match(String(tail), /^FATAL ERROR/)
    equal(String(tail).match(/0x195e376/g)?.length, 8)
  })
})
