import assert from 'node:assert/strict'
import { C, type Pointer, zmq } from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'

describe('the handlers of C.zloop', () => {
  let loop: Pointer<'zloop_t'>
  beforeEach(() => {
    loop = C.zloop_new()
  })
  afterEach(() => C.zloop_destroy([loop]))

  it('can be added and removed more often than koffi has trampolines', () => {
    const socket = C.zsock_new(zmq.PULL)
    const item = { socket: C.zsock_resolve(socket), events: zmq.POLLIN, revents: 0 }
    let calls = 0
    const addAndEnd = () => {
      for (let count = 0; count < 9000; count++) {
        C.zloop_reader(loop, socket, () => count, null)
        C.zloop_reader_end(loop, socket)
        C.zloop_poller(loop, item, () => count, null)
        C.zloop_poller_end(loop, item)
        C.zloop_timer(loop, 0, 1, () => (++calls === 9000 ? -1 : 0), null)
      }
    }
    C.zloop_timer(loop, 0, 1, addAndEnd, null)
    assert.equal(C.zloop_start(loop), -1)
    assert.equal(calls, 9000)
    C.zsock_destroy([socket])
  })

  it('do not stop the loop when they return a non-numeric value', () => {
    const results: unknown[] = [
      true,
      false,
      'text',
      null,
      undefined,
      {},
      Number.NaN,
      5n,
      Symbol('result'),
      -1n,
    ]
    C.zloop_timer(loop, 0, 0, () => results.shift() as number, null)
    assert.equal(C.zloop_start(loop), -1)
    assert.deepEqual(results, [])
  })

  it('have parameters of the right types in TypeScript', () => {
    const item = { socket: null, fd: 0, events: 0, revents: 0 }
    assert.equal(
      C.zloop_timer(loop, 1, 1, (self, id) => C.zloop_timer_end(self, id), null),
      1,
    )
    assert.equal(
      C.zloop_poller(loop, item, (_, polled) => polled.revents, null),
      0,
    )
    // @ts-expect-error: C does not wait for a promise
    C.zloop_timer(loop, 1, 1, async () => 0, null)
  })

  it('keep their arg alive while registered, and cause one warning if they return a promise', async () => {
    const program = `
      import { setImmediate } from 'node:timers/promises'
      import { C, readString } from '$src/index.ts'
      const loop = C.zloop_new()
      const refs = []
      const text = (value) => {
        const bytes = new TextEncoder().encode(value + '\\0')
        refs.push(new WeakRef(bytes))
        return bytes
      }
      const collect = async () => {
        await setImmediate()
        gc()
        console.log(refs.map((each) => Number(Boolean(each.deref()))).join(''))
      }
      const print = async (_, id, arg) => console.log(readString(arg))
      C.zloop_timer(loop, 0, 1, print, text('once'))
      C.zloop_timer(loop, 0, 1, print, text('also once'))
      const later = C.zloop_timer(loop, 1e6, 0, print, text('ended'))
      C.zloop_timer(loop, 0, 0, () => -1, text('repeated'))
      await collect()
      C.zloop_start(loop)
      C.zloop_timer_end(loop, later)
      await collect()
      C.zloop_destroy([loop])
      await collect()`
    const { stdout, stderr } = await runCode(program, { execArgv: ['--expose-gc'] })
    assert.equal(stdout, '1111\nonce\nalso once\n0001\n0000\n', stderr)
    assert.match(stderr, /^czmq: a handler returned a promise[^\n]*\n$/)
  })
})
