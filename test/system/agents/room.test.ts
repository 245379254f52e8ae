import assert from 'node:assert/strict'
import { runCode } from '../../helpers/child.ts'

/** A prelude that lowers the descriptor limit, and can use up all descriptors. */
const EXHAUST_DESCRIPTORS = `
  import { closeSync, openSync } from 'node:fs'
  import koffi from 'koffi'
  const RLIMIT_NOFILE = 7
  const setrlimit = koffi.load(null).func('int setrlimit(int, void *)')
  if (setrlimit(RLIMIT_NOFILE, BigUint64Array.of(200n, 200n)) !== 0) throw new Error('setrlimit failed')
  const open = []
  const takeAll = () => { try { for (;;) open.push(openSync('/dev/null')) } catch {} }
`

describe('zproxy and zgossip without enough descriptors', () => {
  it('throw EMFILE however many descriptors are missing, and work again once descriptors are free', async () => {
    const { stdout, stderr, code } = await runCode(
      `
      ${EXHAUST_DESCRIPTORS}
      import { zgossip, zmq, zproxy, zsock } from '$src/index.ts'
      zproxy.destroy(zproxy.new())
      takeAll()
      const outcomes = new Set()
      for (let free = 0; free < 24; free++) {
        for (const start of [zproxy.new, zgossip.new]) {
          try { start().destroy() } catch (error) { outcomes.add(error.code) }
        }
        closeSync(open.pop())
      }
      console.log([...outcomes].join())
      for (const each of open) closeSync(each)
      const proxy = zproxy.new()
      console.log(zproxy.frontend(proxy, zmq.PULL, 'tcp://127.0.0.1:*') > 0)`,
    )
    assert.deepEqual({ stdout, stderr, code }, { stdout: 'EMFILE\ntrue\n', stderr: '', code: 0 })
  })

  it('throw EMFILE if a socket cannot be created, and remain usable', async () => {
    const { stdout, stderr, code } = await runCode(`
      ${EXHAUST_DESCRIPTORS}
      import { zgossip, zmq, zproxy } from '$src/index.ts'
      const proxy = zproxy.new()
      const node = zgossip.new()
      takeAll()
      const attempts = [
        () => zproxy.frontend(proxy, zmq.PULL, 'tcp://127.0.0.1:*'),
        () => zproxy.capture(proxy, 'inproc://capture'),
        () => zgossip.bind(node, 'tcp://127.0.0.1:*'),
        () => zgossip.connect(node, 'inproc://node'),
      ]
      // The agents have closed sockets while they started, whose descriptors come back some time later
      const attemptNow = (attempt) => { takeAll(); attempt(); console.log('done') }
      for (const end = performance.now() + 100; performance.now() < end; takeAll()) await new Promise(setImmediate)
      for (const attempt of attempts) try { attemptNow(attempt) } catch (error) { console.log(error.code) }
      for (const each of open) closeSync(each)
      console.log(zproxy.frontend(proxy, zmq.PULL, 'tcp://127.0.0.1:*') > 0, zgossip.status(node))`)
    assert.deepEqual(
      { stdout, stderr, code },
      { stdout: `${'EMFILE\n'.repeat(4)}true 0\n`, stderr: '', code: 0 },
    )
  })
})
