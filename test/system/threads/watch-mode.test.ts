import assert from 'node:assert/strict'
import { runCode } from '../../helpers/child.ts'

describe("worker threads in Node's watch mode", () => {
  it('do not take the reports of imported files for warnings', async () => {
    // With WATCH_REPORT_DEPENDENCIES, workers in recent versions of Node post a message for their imports.
    // The program also emits such a message itself, to cover older versions
    const { code, stdout, stderr } = await runCode(
      `import { Authenticator, Gossip } from '$src/index.ts'
      process.on('worker', (worker) => console.log(worker.emit('message', { 'watch:import': ['a.js'] })))
      const services = [new Authenticator(), new Gossip()]
      await services[1].bind('tcp://127.0.0.1:*')
      setImmediate(() => services.forEach((each) => each.close()))`,
      { env: { WATCH_REPORT_DEPENDENCIES: '1' } },
    )
    assert.deepEqual({ code, stdout, stderr }, { code: 0, stdout: 'true\ntrue\n', stderr: '' })
  })
})
