import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

/**
 * Runs `sends` on a Stream with a plain TCP peer, in a child process, because the warning is given only once.
 * Resolves to what the peer has received until the connection ended, followed by the codes of the warnings.
 */
async function runSends(sends: string): Promise<unknown> {
  const { code, stdout, stderr } = await runCode(`
    import { connect } from 'node:net'
    import { text } from 'node:stream/consumers'
    import { Stream } from '$src/index.ts'
    const warnings = []
    process.removeAllListeners('warning').on('warning', ({ code }) => warnings.push(code))
    const stream = new Stream()
    const { hostname, port } = new URL(await stream.bind('tcp://127.0.0.1:*'))
    const received = text(connect(Number(port), hostname))
    const [id] = await stream.receive()
    ${sends}
    console.log(JSON.stringify([await received, ...warnings]))
    stream.close()`)
  assert.deepEqual([code, stderr], [0, ''])
  return JSON.parse(stdout)
}

describe('a Stream that gets an odd number of frames', () => {
  it('warns once, and sends only the pairs before the last frame', async () => {
    const outcome = await runSends(`
      await stream.send([id, 'head ', 'body '])
      // Later messages are dropped or fail
      await Promise.allSettled([stream.send([id, 'next']), stream.send([id, 'a', 'b'])])
      stream.close()`)
    assert.deepEqual(outcome, ['head ', 'CZMQ_UNPAIRED_FRAME'])
  })

  it("loses nothing with the warning's remedy, which also ends the connection", async () => {
    const outcome = await runSends(`
      await stream.send([id, 'head ' + 'body '])
      await stream.send([id, 'next'])
      await stream.send([id, ''])
      // libzmq closes the connection on the next use of the socket
      stream.receive().catch(() => {})`)
    assert.deepEqual(outcome, ['head body next'])
  })

  it('does not warn of several pairs in one call', async () => {
    assert.deepEqual(await runSends("await stream.send([id, 'a', id, 'b']); stream.close()"), ['ab'])
  })
})
