import assert from 'node:assert/strict'
import { C } from '../../src/raw/index.ts'
import { cast } from '../../src/raw/types.ts'
import * as zmsg from '../../src/zmsg/index.ts'
import { runCode } from '../helpers/child.ts'
import { captureCOutput } from '../helpers/printed-by-c.ts'
import { messageOf } from './texts.ts'

function referenceText(message: zmsg.Zmsg): string {
  return captureCOutput((file) => C.zmsg_fprint(cast<'zmsg_t'>(message.pointer), file))
}

describe('zmsg.fprint', () => {
  for (const count of [0, 1, 10, 11]) {
    it(`shows ${count} frames as C does`, () => {
      using message = messageOf(...Array.from({ length: count }, (_, index) => `part ${index} %s%n`))
      const written: string[] = []
      zmsg.fprint(message, { write: (text) => written.push(text) })
      assert.equal(written.join(''), referenceText(message))
    })
  }

  it('refuses a target without a write method', () => {
    using message = messageOf('a')
    assert.throws(() => Reflect.apply(zmsg.fprint, null, [message, null]), { code: 'ERR_INVALID_ARG_TYPE' })
  })
})

describe('zmsg.dump', () => {
  it('writes a message or null to stderr, as C does', async () => {
    const { code, stdout, stderr } = await runCode(
      `import * as zmsg from '$src/zmsg/index.ts'
       const message = zmsg.new()
       zmsg.addstr(message, 'MDPC01')
       zmsg.addstr(message, '%s%n')
       zmsg.dump(message)
       zmsg.dump(null)
       zmsg.destroy(message)`,
    )
    using message = messageOf('MDPC01', '%s%n')
    assert.deepEqual(
      { code, stdout, stderr },
      { code: 0, stdout: '', stderr: `${referenceText(message)}NULL\n` },
    )
  })
})

describe('zmsg.print', () => {
  it("writes to CZMQ's log, and treats nothing as a format string", async () => {
    const outcome = await runCode(
      `import * as zmsg from '$src/zmsg/index.ts'
       import { C } from '$src/raw/index.ts'
       const message = zmsg.new()
       for (let count = 0; count < 12; count++) zmsg.addstr(message, 'part ' + count)
       zmsg.print(message)
       C.zmsg_print(message.pointer)
       zmsg.addstr(message, '%s%n')
       zmsg.print(message)
       zmsg.destroy(message)`,
      { env: { ZSYS_LOGSTREAM: 'stderr' } },
    )
    assert.equal(outcome.code, 0, outcome.stderr)
    const lines = outcome.stderr
      .trimEnd()
      .split('\n')
      .map((line) => line.replace(/^D: [-\d]+ [:\d]+ /, ''))
    assert.equal(lines.length, 12 + 12 + 13)
    assert.equal(lines[0], '[006] part 0')
    assert.deepEqual(lines.slice(0, 12), lines.slice(12, 24))
    assert.equal(lines.at(-1), '[004] %s%n')
    assert.equal(outcome.stdout, '')
  })
})
