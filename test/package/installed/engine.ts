import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { setInterval } from 'node:timers/promises'
import { Engines, module } from '@czmq/engine'
import { freshFolder } from '../../helpers/folder.ts'
import { failOnUnhandledRejections } from '../../helpers/rejections.ts'

failOnUnhandledRejections()

/** A program whose engine sends its pid to a port, and then computes forever. */
const BUSY_ENGINE_PROGRAM = `import('@czmq/engine').then(async ({ Engines }) => {
  const engines = await Engines.start({ count: 1 })
  await engines.run(async (port) => {
    const { connect } = await import('node:net')
    await new Promise((resolve) => connect(port, '127.0.0.1').write(String(process.pid), resolve))
    for (;;);
  }, Number(process.argv[1]))
})`

/**
 * Returns whether a process is running. A closed connection would be unreliable, because Wine sometimes keeps
 * the sockets of a killed process open.
 */
function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    assert.equal((error as NodeJS.ErrnoException).code, 'ESRCH')
    return false
  }
}

describe('the installed @czmq/engine', () => {
  const folder = freshFolder()

  it('maps items on two engines, transfers a large array and runs a module', async () => {
    await using engines = await Engines.start({ count: 2 })
    assert.deepEqual(await engines.map((value: number) => value ** 2, [1, 2, 3]).toArray(), [1, 4, 9])
    const bytes = Uint8Array.from({ length: 3_000_000 }, (_, index) => index)
    assert.deepEqual(await engines.run((same: Uint8Array) => same, bytes), bytes)
    const file = join(folder(), 'work.mjs')
    writeFileSync(file, 'export const twice = (value) => 2 * value')
    assert.equal(await engines.run(module<{ twice(value: number): number }>(file).twice, 21), 42)
  })

  it('stops a task that never returns, and runs the next one', async () => {
    await using engines = await Engines.start({ count: 1 })
    const endless = (_: number) => {
      for (;;);
    }
    await assert.rejects(engines.map(endless, [0], { timeout: 100 }).toArray(), { name: 'TimeoutError' })
    assert.equal(await engines.run(() => 42), 42)
  })

  it('stops a busy engine when the parent process is killed', async () => {
    const server = createServer().listen(0, '127.0.0.1').unref()
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const program = spawn(process.execPath, ['-e', BUSY_ENGINE_PROGRAM, String(port)], {
      cwd: import.meta.dirname,
    })
    const [engine] = (await once(server, 'connection')) as [Socket]
    const pid = Number(String(await once(engine, 'data')))
    engine.on('error', () => {}).unref()
    server.close()
    assert.ok(isRunning(pid))
    program.kill('SIGKILL')
    const signal = AbortSignal.timeout(60_000)
    for await (const _ of setInterval(10, null, { signal })) if (!isRunning(pid)) break
  })

  it('refuses Python engines on Windows', async function () {
    if (process.platform !== 'win32') this.skip()
    await assert.rejects(Engines.start({ count: 1, language: 'python' }), /do not run on Windows/)
  })
})
