import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { skipWithout } from '../helpers/skip.ts'

/**
 * Each call would wait longer than the test. The signal is repeated, because one may arrive before the wait.
 */
const program = `
  import { spawn } from 'node:child_process'
  import * as zframe from '$src/zframe/index.ts'
  import * as zmsg from '$src/zmsg/index.ts'
  import { openUnconnected, setTimeouts } from '$src/../test/zmsg/pair.ts'
  import { messageOf } from '$src/../test/zmsg/texts.ts'
  const { socket } = openUnconnected()
  setTimeouts(socket, 60_000)
  const answers = []
  process.on('SIGINT', () => {
    console.log(JSON.stringify(answers))
    killer.kill()
    process.exit()
  })
  const killer = spawn('sh', ['-c', 'while kill -INT ' + process.pid + '; do sleep 0.05; done'])
  const calls = [
    () => zframe.recv(socket),
    () => zmsg.recv(socket),
    () => zframe.send(zframe.from('x'), socket),
    () => zmsg.send(messageOf('x'), socket),
  ]
  for (const call of calls) {
    try {
      answers.push(call())
    } catch (error) {
      answers.push([error.code, error.syscall])
    }
  }`

describe('A signal with a listener', () => {
  it('makes a receive return null, and a send throw EINTR', async function () {
    if (process.platform === 'win32') skipWithout(this, 'a POSIX system')
    const outcome = await runCode(program)
    const expected = [null, null, ['EINTR', 'zframe_send'], ['EINTR', 'zmsg_send']]
    assert.deepEqual(JSON.parse(outcome.stdout || '[]'), expected, outcome.stderr)
  })
})
