// The section "Typical mistakes" of docs/guide/curve-recipes.md.

import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

const SETUP = `import { zauth, zcert, zctx, zmonitor, zmq, zsock } from '$src/index.ts'
  const [service, worker] = [zcert.new(), zcert.new()]
  const [server, client] = [zsock.new(zmq.PUSH), zsock.new(zmq.PULL)]
  const auth = zauth.new(zctx.global())
  zcert.apply(service, server)
  zsock.setCurveServer(server, true)
  zsock.setZapDomain(server, 'global')
  zsock.setZapEnforceDomain(server, true)
  zcert.apply(worker, client)
  function connect(allowed, serverCertificate) {
    zauth.configureCurve(auth, '*', allowed)
    zsock.setCurveServerkey(client, zcert.publicTxt(serverCertificate))
    zsock.connect(client, 'tcp://127.0.0.1:' + zsock.bind(server, 'tcp://127.0.0.1:0'))
  }`
const WRONG_KEY = "connect('*', worker)"
const MISSING_DIRECTORY = "connect('/nonexistent/allowed', service)"

async function stderrUntilClientWarns(mistake: string): Promise<string> {
  const { stderr } = await runCode(`${SETUP}\n${mistake}\nzsock.recv(client, 's')`, {
    onStart: (child) =>
      child.stderr?.on('data', (chunk) => {
        if (String(chunk).includes('CZMQ_HANDSHAKE')) child.kill('SIGKILL')
      }),
  })
  return stderr
}

describe('a CURVE client of the namespaces', () => {
  it('reports a wrong server key to a monitor that listens to ALL', async () => {
    const { stdout } = await runCode(`${SETUP}
      const monitor = zmonitor.new(client)
      zmonitor.listen(monitor, 'ALL')
      zmonitor.start(monitor)
      ${WRONG_KEY}
      let event = ''
      while (!event.startsWith('HANDSHAKE')) event = zmonitor.recv(monitor).event
      console.log(event)`)
    assert.equal(stdout, 'HANDSHAKE_FAILED_NO_DETAIL\n')
  })

  it('reports no wrong server key to a monitor that listens to other events', async () => {
    const { stdout } = await runCode(`${SETUP}
      const monitor = zmonitor.new(client)
      zmonitor.listen(monitor, 'HANDSHAKE_SUCCEEDED', 'HANDSHAKE_FAILED_AUTH', 'DISCONNECTED')
      zmonitor.start(monitor)
      ${WRONG_KEY}
      console.log(zmonitor.recv(monitor).event)`)
    assert.equal(stdout, 'DISCONNECTED\n')
  })

  it('warns about a wrong server key or a missing directory, which a blocked server reports first', async function () {
    this.timeout(120_000)
    const [wrongKey, missingDirectory] = await Promise.all([
      stderrUntilClientWarns(WRONG_KEY),
      stderrUntilClientWarns(MISSING_DIRECTORY),
    ])
    assert.match(wrongKey, /^czmq: \[CZMQ_HANDSHAKE\].* for 20 s/)
    assert.match(missingDirectory, /\[CZMQ_AUTHENTICATION\].*\nczmq: \[CZMQ_HANDSHAKE\].* for 20 s/s)
  })
})
