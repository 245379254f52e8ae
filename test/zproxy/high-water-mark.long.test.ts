import assert from 'node:assert/strict'
import { pageText } from '../docs/blocks.ts'
import { runCode } from '../helpers/child.ts'

const COUNT = 5000

/**
 * Publishes through a proxy between two zsocks, and reads only after the proxy has handled all messages. `start` must
 * create the proxy, and define `untilForwarded`. Returns the warnings and the number of received messages.
 */
async function publishThrough(start: string): Promise<string> {
  const { stdout, stderr, code } = await runCode(`
    import { zactor, zmq, zproxy, zsock, zstr, zsys } from '$src/index.ts'
    import { until } from '$test/helpers/until.ts'
    process.on('warning', ({ code, message }) => console.log(code, message))
    zsys.setSndhwm(0)
    ${start}
    const publisher = zsock.new(zmq.XPUB)
    zsock.connect(publisher, 'inproc://front')
    const subscriber = zsock.newSub('>inproc://back', 'news')
    zsock.setRcvtimeo(publisher, 30_000)
    if (zstr.recv(publisher) === null) throw new Error('The subscription has not arrived')

    for (let index = 0; index < ${COUNT}; index++) zstr.send(publisher, 'news')
    await untilForwarded()
    let count = 0
    while (zstr.recvNowait(subscriber) !== null) count++
    console.log(count, 'received')
    proxy.destroy()`)
  assert.equal(code, 0, stderr)
  return stdout
}

describe('a slow subscriber over inproc://, after zsys.setSndhwm(0),', () => {
  it('loses messages behind a zproxy, whose warning names the guide', async () => {
    const printed = await publishThrough(`
      const proxy = zproxy.new()
      zproxy.frontend(proxy, zmq.XSUB, 'inproc://front')
      zproxy.backend(proxy, zmq.XPUB, 'inproc://back')
      const untilForwarded = () => until(() => zproxy.statistics(proxy).backend.sent.messages === ${COUNT})`)
    assert.match(printed, /^CZMQ_PROXY .*For inproc:.*coming-from-c\.md.*\n2000 received\n$/)
  })

  it("receives all messages behind a Proxy in a worker, with the guide's sockets", async () => {
    const [, backEnd] = /create its sockets as in `([^`]+)`/.exec(pageText('coming-from-c.md')) ?? []
    assert.ok(backEnd)
    const frontEnd = backEnd.replace('XPublisher', 'XSubscriber').replace('XPUB', 'XSUB')
    const printed = await publishThrough(`
      const proxy = zactor.new(async (pipe) => {
        const proxy = new czmq.Proxy(${frontEnd}, ${backEnd})
        proxy.backEnd.sendHighWaterMark = ${COUNT}
        await proxy.frontEnd.bind('inproc://front')
        await proxy.backEnd.bind('inproc://back')
        const running = proxy.run()
        zsock.signal(pipe, 0)
        while (proxy.statistics.backEnd.sent.messages < ${COUNT}) await new Promise(setImmediate)
        zsock.signal(pipe, 0)
        zstr.recv(pipe)
        proxy.terminate()
        await running
      })
      const untilForwarded = () => zsock.wait(proxy)`)
    assert.equal(printed, `${COUNT} received\n`)
  })
})
