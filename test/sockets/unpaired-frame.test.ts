import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

/**
 * Runs each of `programs` on a new Stream with a plain TCP peer. They run in a child process, because the warning
 * is given only once. Resolves to what each peer has received, followed by the codes of the warnings.
 */
async function runSends(...programs: string[]): Promise<unknown> {
  const { code, stdout, stderr } = await runCode(`
    import { connect } from 'node:net'
    import { text } from 'node:stream/consumers'
    import { Stream } from '$src/index.ts'
    const warnings = []
    process.removeAllListeners('warning').on('warning', ({ code }) => warnings.push(code))

    const texts = []
    for (const send of [${programs.map((each) => `async (stream, id) => { ${each} }`).join(', ')}]) {
      const stream = new Stream()
      const { hostname, port } = new URL(await stream.bind('tcp://127.0.0.1:*'))
      const received = text(connect(Number(port), hostname))
      const [id] = await stream.receive()
      await send(stream, id)
      texts.push(await received)
      stream.close()
    }
    console.log(JSON.stringify([...texts, ...warnings]))`)
  assert.deepEqual([code, stderr], [0, ''])
  return JSON.parse(stdout)
}

const UNPAIRED_SENDS = `
  await stream.send([id, 'head ', 'body '])
  // Later messages are dropped or fail
  await Promise.allSettled([stream.send([id, 'next']), stream.send([id, 'a', 'b'])])
  stream.close()`

const PAIRED_SENDS = `
  await stream.send([id, 'head ' + 'body '])
  await stream.send([id, 'next'])
  await stream.send([id, ''])
  // libzmq closes the connection on the next use of the socket
  stream.receive().catch(() => {})`

describe('a Stream that gets an odd number of frames', () => {
  it('warns once, and a new socket with pairs loses nothing', async () => {
    const outcome = await runSends(UNPAIRED_SENDS, PAIRED_SENDS)
    assert.deepEqual(outcome, ['head ', 'head body next', 'CZMQ_UNPAIRED_FRAME'])
  })

  it('does not warn of pairs, even of several in one call', async () => {
    const outcome = await runSends(PAIRED_SENDS, "await stream.send([id, 'a', id, 'b']); stream.close()")
    assert.deepEqual(outcome, ['head body next', 'ab'])
  })
})
