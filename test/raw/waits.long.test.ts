import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { promisify } from 'node:util'
import { type Outcome, program, runChild, runCode } from '../helpers/child.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { isLinux } from '../helpers/linux.ts'
import { describeIf } from '../helpers/skip.ts'
import { EVENT_LOOPS, hasAddon } from '../helpers/tools.ts'

const describePosix = describeIf('signals', process.platform !== 'win32')
const describeWithLinuxAddon = describeIf('Linux and the addon', isLinux && hasAddon)

function assertPrinted({ stdout, stderr, code }: Outcome, expected: unknown): void {
  assert.deepEqual({ stderr, code }, { stderr: '', code: 0 })
  assert.deepEqual(JSON.parse(stdout), expected)
}

describeIf('the addon', hasAddon)('blocking calls of C', () => {
  const RESULTS = {
    zstr_recv: 'null EAGAIN',
    zmsg_recv: 'null EAGAIN',
    zstr_recvx: '-1 EAGAIN',
    zmq_recv: '-1 EAGAIN',
    zsock_wait: '-1 EAGAIN',
    zstr_sendx: '-1 EAGAIN',
    zmq_send: '-1 EAGAIN',
    zmq_poll: '0',
    zpoller_wait: 'null true',
    zsocket_poll: 'false',
    zclock_sleep: 'undefined',
    zctx_destroy: 'undefined',
    zloop_start: '-1 1,2,3 3',
    'a signal for zstr_recvx': '-1 next',
    'out of turn': '-1 EFSM',
    timeouts: '70 70',
  }

  it('wait for their full timeout, even in a worker or under a profiler, and let a worker be terminated', async () => {
    assertPrinted(await runChild('test/raw/children/waits.ts'), {
      main: RESULTS,
      worker: RESULTS,
      proxy: ['request,1', 'request,1', 'reply', '1,8,1,5,1,5,1,8', 'held', 0],
      terminated: 7,
    })
  })
})

for (const eventLoop of EVENT_LOOPS) {
  const env = { CZMQ_EVENT_LOOP: eventLoop }
  describe(`a worker (${eventLoop})`, () => {
    it("sends like CZMQ, never sends only a message's last frame, and can be terminated inside a duplicator callback", async () => {
      assertPrinted(await runChild('test/raw/children/worker-sends.ts', { env }), {
        firstFrames: ['next message'],
        strings: [[0, 0, 0, 0], ['', 'é€', 'cut', '', 'const'], 'text'],
      })
    })
  })

  describePosix(`zsys.catchInterrupts (${eventLoop})`, () => {
    it('sets the interrupted flag without the event loop, and makes the next wait return', async () => {
      const body = `
        import { spawn } from 'node:child_process'
        import { C, zctx, zmq, zpoller, zsock, zstr, zsys } from '$src/index.ts'
        const socket = zsock.new(zmq.PULL)
        const interrupt = (signal) => {
          zsys.setInterrupted(false)
          process.kill(process.pid, signal)
        }
        const seen = []
        const undo = zsys.catchInterrupts()
        interrupt('SIGINT')
        seen.push(zsys.interrupted(), zctx.interrupted(), C.zctx_interrupted)
        interrupt('SIGTERM')
        seen.push(zstr.recv(socket))
        interrupt('SIGINT')
        seen.push(zmq.poll([zmq.pollitem({ socket })], -1))
        interrupt('SIGINT')
        seen.push(zpoller.wait(zpoller.new(socket), -1))

        zsys.setInterrupted(false)
        zsock.setRcvtimeo(socket, 100)
        spawn('true')
        seen.push(C.zstr_recv(socket.pointer), C.zmq_errno() === constants.errno.EAGAIN)
        await setImmediate()
        seen.push(zsys.interrupted())

        undo()
        C.zsys_catch_interrupts()
        const listened = once(process, 'SIGINT')
        const alive = setInterval(() => undefined, 1000)
        interrupt('SIGINT')
        await listened
        clearInterval(alive)
        seen.push(zsys.interrupted())
        console.log(JSON.stringify(seen))`
      const imports = `import { once } from 'node:events'
        import { constants } from 'node:os'
        import { setImmediate } from 'node:timers/promises'`
      const outcome = await runCode(`${imports}${body}`, { env })
      assertPrinted(outcome, [true, true, 1, null, 0, null, null, true, false, true])
    })
  })
}

describe('container callbacks that a worker triggers', () => {
  it("run in the main thread's event loop", async () => {
    const outcome = await runCode(`
      import { C, readString, zthread } from '$src/index.ts'
      const seen = []
      const alive = setInterval(() => undefined, 1000)
      const lists = ['first', 'second'].map((name) => {
        const list = C.zlistx_new()
        C.zlistx_set_destructor(list, () => seen.push(name))
        C.zlistx_add_end(list, list)
        return list
      })
      const table = C.zhash_new()
      C.zhash_insert(table, 'key', 'item')
      C.zhash_freefn(table, 'key', (item) => {
        console.log(JSON.stringify([...seen, readString(item)]))
        clearInterval(alive)
      })
      zthread.new(({ lists, table }) => {
        for (const each of lists) C.zlistx_purge(each)
        C.zhash_delete(table, 'key')
      }, { lists, table })`)
    assertPrinted(outcome, ['first', 'second', 'item'])
  })
})

describeWithLinuxAddon('a wait in a terminal', () => {
  describeWith('script', spawnSync('script', ['--version']).status === 0, 'that is resized', () => {
    it('ends only if the program has a listener for SIGWINCH', async () => {
      const CODE = program(`
        import { spawn } from 'node:child_process'
        import { getSystemErrorName } from 'node:util'
        import { C, zmq } from '$src/index.ts'
        const socket = C.zsock_new(zmq.PULL)
        const wait = (timeout) => {
          C.zsock_set_rcvtimeo(socket, timeout)
          return C.zstr_recv(socket) ?? getSystemErrorName(-C.zmq_errno())
        }
        console.log(process.stdout.isTTY ? 'terminal' : 'pipe')
        const resizing = spawn('sh', ['-c', 'while kill -WINCH $PPID; do sleep 0.02; done'])
        process.kill(process.pid, 'SIGWINCH')
        console.log(wait(100))
        process.on('SIGWINCH', () => undefined)
        console.log(wait(-1))
        resizing.kill()
        C.zsock_destroy([socket])`)
      const env = { ...process.env, CODE, NODE: process.execPath, SHELL: '/bin/sh' }
      const command = '"$NODE" --input-type=module --eval "$CODE"'
      const { stdout } = await promisify(execFile)('script', ['-qec', command, '/dev/null'], { env })
      assert.equal(stdout, 'terminal\r\nEAGAIN\r\nEINTR\r\n')
    })
  })
})
