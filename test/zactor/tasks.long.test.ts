import assert from 'node:assert/strict'
import { C } from '../../src/index.ts'
import { type Outcome, runCode } from '../helpers/child.ts'
import { skipWithout } from '../helpers/skip.ts'

/** Runs a program in which `attempt` prints the code and the message of an error. */
async function run(body: string): Promise<Outcome> {
  return runCode(`
    import { C, zactor, zctx, zframe, zmsg, zsock, zsocket, zstr, zthread } from '$src/index.ts'
    const attempt = (call) => { try { call() } catch (error) { console.log(error.code, error.message) } }
    const moduleOf = (text) => 'data:text/javascript,' + encodeURIComponent(text)
    ${body}`)
}

describe('starting an actor task', () => {
  it('fails if the task uses an outer variable that is named like an export, but not its own', async () => {
    const { code, stdout } = await run(`
      const version = 'mine'
      attempt(() => zactor.new((pipe) => { const socket = pipe; zstr.send(socket, version) }))
      const task = (pipe, mine) => { zsock.signal(pipe, 0); zstr.send(pipe, mine + ' ' + typeof czmq.version) }
      console.log(zstr.recv(zactor.new(task, version)))
      process.exit()`)
    assert.equal(code, 0)
    assert.match(stdout, /version is not defined.*as args, or write czmq\.version.*\nmine string\n$/s)
  })

  it('says how to start an actor of C, and why a relative import fails', async () => {
    const { stdout } = await run(`
      attempt(() => zactor.new(C.zauth, null))
      attempt(() => zactor.new(() => import('./absent.js')))`)
    assert.match(stdout, /^ERR_INVALID_ARG_VALUE .*C\.zactor_new.*cannot import relative to your module/s)
  })

  it('throws, without printing, if the task fails to load or fails before zsock.signal', async () => {
    const { code, stdout, stderr } = await run(`
      const outer = 1
      const recursive = moduleOf('import { zthread } from "$src/index.ts"; zthread.new(() => 0)')
      attempt(() => zactor.new(() => outer))
      attempt(() => zactor.new(() => process.exit(3)))
      attempt(() => zactor.new(() => new Request()))
      attempt(() => zthread.fork(zctx.new(), new URL(moduleOf('export {}') + '#absent')))
      attempt(() => zthread.new(new URL(recursive)))`)
    assert.equal(code, 0)
    assert.doesNotMatch(stderr, /has failed/)
    const [, ...errors] = stdout.split(/^ERR_CZMQ_ACTOR An actor has failed: /m)
    const expected = [
      /outer is not defined.*sees only globals/s,
      /exited with code 3/,
      /write czmq\.Request/,
      /exports no function 'absent'/,
      /starts actors when it is imported/,
    ]
    assert.equal(errors.length, expected.length)
    for (const [index, each] of expected.entries()) assert.match(errors[index] ?? '', each)
  })

  it("accepts a method, a module export and C's thread functions", async () => {
    const { code, stdout } = await run(`
      const tasks = { greet(pipe) { zsock.signal(pipe, 255); zstr.send(pipe, 'method') } }
      console.log(zstr.recv(zactor.new(tasks.greet)))
      const url = moduleOf('import { C } from "$src/index.ts"; export const task = (args, ctx, pipe) => C.zstr_send(pipe, args + typeof ctx)')
      const context = C.zctx_new()
      console.log(C.zstr_recv(C.zthread_fork(context, new URL(url + '#task'), 'export ')))
      C.zctx_destroy([context])
      const sink = zsock.newPull('inproc://sink')
      console.log(C.zthread_new((args) => zstr.send(zsock.newPush('inproc://sink'), String(args)), null), zstr.recv(sink))`)
    assert.deepEqual({ code, stdout }, { code: 0, stdout: 'method\nexport bigint\n0 null\n' })
  })
})

describe('an actor task that throws after startup', () => {
  const FAILING = `(pipe) => { zsock.signal(pipe, 0); zstr.recv(pipe); throw new Error('too late') }`

  it('prints the error and signals status 255; zactor.destroy rethrows the error', async () => {
    const { code, stdout, stderr } = await run(`
      const actor = zactor.new(${FAILING})
      zstr.send(actor, 'go')
      console.log(zsock.wait(actor))
      attempt(() => zactor.destroy(actor))
      attempt(() => zactor.destroy(actor))`)
    assert.equal(code, 0)
    assert.match(stdout, /^255\nERR_CZMQ_ACTOR An actor has failed: Error: too late\n(\s+at .*\n)+$/)
    assert.equal(stderr.match(/czmq: an actor has failed: Error: too late/g)?.length, 1)
  })

  it('makes every sender and receiver throw, after its earlier messages', async () => {
    const { code, stdout } = await run(`
      const codeOf = (call) => { try { return call() } catch (error) { return error.code } }
      const actor = zactor.new((pipe) => { zsock.signal(pipe, 0); zstr.sendx(pipe, 'a', 'b'); throw new Error('too late') })
      const pipe = zthread.fork(zctx.new(), () => { throw new Error('too late') })
      console.log(String(zstr.recvx(actor)))
      const calls = [
        zstr.recv, zstr.recvNowait, zstr.recvx, zmsg.recv, zmsg.recvNowait, zframe.recv, zframe.recvNowait,
        (each) => zsock.recv(each, 's'), (each) => zstr.send(each, 'a'), (each) => zstr.sendx(each, 'a', 'b'),
        (each) => zsock.signal(each, 0), (each) => zmsg.send(zmsg.new(), each), (each) => zframe.send(zframe.new(), each),
      ]
      const results = [actor, pipe, zactor.sock(actor)].flatMap((each) => calls.map((call) => codeOf(() => call(each))))
      results.push(codeOf(() => zsocket.wait(pipe)), codeOf(() => zactor.recv(actor)))
      console.log(...new Set(results), zsock.wait(actor), codeOf(() => zactor.destroy(actor)))`)
    assert.deepEqual({ code, stdout }, { code: 0, stdout: 'a,b\nERR_CZMQ_ACTOR 255 ERR_CZMQ_ACTOR\n' })
  })

  it('ends a send that waits at the high-water mark, and a receive that gets no signal', async () => {
    const { stdout } = await run(`
      const slow = zactor.new((pipe) => { zsock.signal(pipe, 0); C.zclock_sleep(500); throw new Error('too late') })
      attempt(() => { for (;;) zstr.send(slow, 'more') })
      const mute = zactor.new((pipe) => { zsock.signal(pipe, 0); zstr.recv(pipe); pipe.destroy(); throw new Error('too late') })
      zstr.send(mute, 'go')
      attempt(() => zstr.recv(mute))`)
    assert.equal(stdout.match(/^ERR_CZMQ_ACTOR An actor has failed: Error: too late/gm)?.length, 2)
  })

  for (const [where, body] of [
    ['at exit', `zactor.new(${FAILING})`],
    ['in a forked thread', `zstr.recv(zthread.fork(zctx.new(), () => { throw new Error('too late') }))`],
    ['in a nested actor', `zactor.destroy(zactor.new(() => { zactor.new(${FAILING}).destroy() }))`],
  ] as const)
    it(`sets the exit code to 1 when it fails ${where}`, async () => {
      const { code, stderr } = await run(body)
      assert.equal(code, 1)
      assert.equal(stderr.match(/czmq: an actor has failed: Error: too late/g)?.length, 1)
    })
})

describe('actor shutdown', () => {
  it("closes the task's sockets before zactor.destroy returns", async () => {
    // CZMQ allows this call only while no socket is open
    const { code, stderr } = await run(`
      zactor.destroy(zactor.new((pipe) => { zsock.newPull('inproc://name'); zsock.signal(pipe, 0); zstr.recv(pipe) }))
      C.zsys_set_max_sockets(0)`)
    assert.equal(code, 0, stderr)
  })

  it("runs the task's exit listeners before zactor.destroy returns", async () => {
    const { code, stdout, stderr } = await run(`
      const done = new Int32Array(new SharedArrayBuffer(4))
      zactor.destroy(zactor.new((pipe, done) => {
        process.on('exit', () => { Atomics.wait(done, 0, 0, 200); Atomics.store(done, 0, 1) })
        zsock.signal(pipe, 0)
        zstr.recv(pipe)
      }, done))
      console.log(Atomics.load(done, 0))
      C.zsys_set_max_sockets(0)`)
    assert.deepEqual([code, stdout], [0, '1\n'], stderr)
  })

  it('is forced at process exit, even if the task is blocked', async () => {
    const { code, stdout, stderr } = await run(`
      zactor.new((pipe) => { zsock.signal(pipe, 0); for (;;) zstr.recv(pipe) })
      zactor.new((pipe) => { zsock.signal(pipe, 0); console.log(zstr.recv(pipe)) })
      zthread.fork(zctx.global(), (_, context, pipe) => { for (;;) zstr.recv(pipe) })
      zthread.new(() => { zstr.recv(zsock.newPull('inproc://silent')) })`)
    assert.deepEqual({ code, stdout }, { code: 0, stdout: '$TERM\n' })
    assert.match(stderr, /^czmq: an actor has not returned after "\$TERM", and is terminated\.\n$/m)
    assert.doesNotMatch(stderr, /dangling/)
  })

  it('uses the destructor set with zactor_set_destructor', async function () {
    if (!('zactor_set_destructor' in C)) skipWithout(this, 'draft functions in CZMQ')
    const { code, stdout } = await run(`
      const actor = C.zactor_new((pipe) => { C.zsock_signal(pipe, 0); console.log(C.zstr_recv(pipe)) }, null)
      C.zactor_set_destructor(actor, (self) => { C.zstr_send(self, 'goodbye'); C.zsock_wait(self) })
      C.zactor_destroy([actor])
      console.log('destroyed')`)
    assert.deepEqual({ code, stdout }, { code: 0, stdout: 'goodbye\ndestroyed\n' })
  })

  it('warns about a task that ignores $TERM, and stops waiting on SIGINT', async function () {
    if (process.platform === 'win32') skipWithout(this, 'POSIX signals')
    const { stdout, stderr } = await runCode(
      `import { zactor, zsock, zstr } from '$src/index.ts'
      process.on('SIGINT', () => {})
      const actor = zactor.new((pipe) => { zsock.signal(pipe, 0); for (;;) zstr.recv(pipe) })
      console.log('destroying')
      zactor.destroy(actor)
      console.log('interrupted')`,
      { interrupt: 'SIGINT' },
    )
    assert.equal(stdout, 'destroying\ninterrupted\n')
    assert.match(stderr, /waiting for an actor that has not returned after "\$TERM"/)
  })
})
