import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { itOnLinux } from '../helpers/linux.ts'

describe('an interrupt of zmq.poll', () => {
  for (const [form, args, result] of [
    ["C's form", '1, -1', -1],
    ['the short form', '-1', 0],
  ] as const)
    itOnLinux(`returns ${result} in ${form}, whether it arrives before or during the call`, async () => {
      const start = `
        import { writeSync } from 'node:fs'
        import { C, zmq, zsock, zsys } from '$src/index.ts'
        zsys.catchInterrupts()
        const items = [{ ...zmq.pollitem({ socket: zsock.new(zmq.PULL) }), revents: 1 }]
        writeSync(1, 'ready\\n')`
      const end = `writeSync(1, zmq.poll(items, ${args}) + ' ' + items[0].revents + '\\n')`
      const during = await runCode(`${start}; ${end}`, { interrupt: 'SIGINT' })
      const before = await runCode(`${start}; process.kill(process.pid, 'SIGTERM'); ${end}`)
      for (const { stdout } of [during, before]) assert.equal(stdout, `ready\n${result} 0\n`)
    })
})
