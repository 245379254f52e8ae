import assert from 'node:assert/strict'
import { curveClient, curveKeyPair, Pull } from '../../../src/index.ts'
import { absentPeer } from '../../helpers/absent.ts'
import { type Outcome, runCode } from '../../helpers/child.ts'
import { itOnLinux } from '../../helpers/linux.ts'
import { ABSENT_PEER_LINE, LOSS_CODE } from '../../helpers/losses.ts'

const [service, ada] = [curveKeyPair(), curveKeyPair()]

/** Each creates `server`, a CURVE server with an authenticator in its own context, and `send`. */
const SERVERS = {
  'a Push': `
    const server = new Push({ context: new Context() })
    curveServer(server, { certificate: keys, allow: [allowed] })
    server.connect(address)
    const send = () => server.send('order')`,
  'a zsocket with a linger of -1': `
    const context = zctx.new()
    zctx.setLinger(context, -1)
    zauth.configureCurve(zauth.new(context), '*', [allowed])
    const server = zsocket.new(context, zmq.PUSH)
    zsocket.setCurveServer(server, 1)
    zsocket.setCurveSecretkey(server, keys.secretKey)
    zsocket.connect(server, address)
    const send = () => zstr.send(server, 'order')`,
}

/** Waits until all contexts have ended, for which exit would leave a busy machine too little time. */
const AFTER_CONTEXTS = `
  const nameOf = (id) => readFile('/proc/self/task/' + id + '/comm', 'utf8').catch(() => '')
  const listThreads = async () => Promise.all((await readdir('/proc/self/task')).map(nameOf))
  await until(async () => !(await listThreads()).some((name) => name.startsWith('ZMQbg')))`

const ENDINGS = { 'the end of the program': '', 'process.exit': 'process.exit(0)' }

interface Program {
  /** The code that creates the server and uses it. It runs three times. */
  job: string
  address?: string
  ending?: string
}

function run({ job, address = absentPeer(), ending = '' }: Program): Promise<Outcome> {
  return runCode(
    `import { readdir, readFile } from 'node:fs/promises'
    import { Context, curveServer, liveHandles, Push, zauth, zctx, zmq, zsocket, zstr } from '$src/index.ts'
    import { collectUntil } from '$test/helpers/gc.ts'
    import { until } from '$test/helpers/until.ts'
    const keys = ${JSON.stringify(service)}
    const allowed = ${JSON.stringify(ada.publicKey)}
    const address = '${address}'
    async function work() { ${job} }
    for (let count = 0; count < 3; count++) await work()
    await collectUntil(() => liveHandles('zctx') === 0)
    ${ending}`,
    { execArgv: ['--expose-gc'] },
  )
}

describe('exit after a context with a server that connects was garbage-collected', () => {
  for (const [name, server] of Object.entries(SERVERS)) {
    for (const [title, ending] of Object.entries(ENDINGS))
      it(`reports once that the messages of ${name} are discarded, at ${title}`, async () => {
        const { code, stderr } = await run({ job: `${server}; await send()`, ending })
        assert.match(stderr, ABSENT_PEER_LINE)
        assert.equal(code, LOSS_CODE)
      })

    itOnLinux(`prints nothing if ${name} has sent nothing`, async () => {
      const { code, stderr } = await run({ job: server, ending: AFTER_CONTEXTS })
      assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
    })
  }

  it('reports the messages of a context without a server, too', async () => {
    const { code, stderr } = await run({
      job: `${SERVERS['a Push']}
        const other = new Push({ context: new Context() })
        other.connect(address)
        await other.send('order')`,
    })
    assert.match(stderr, ABSENT_PEER_LINE)
    assert.equal(code, LOSS_CODE)
  })

  itOnLinux('prints nothing if the messages were delivered', async () => {
    using client = new Pull()
    curveClient(client, { serverKey: service.publicKey, certificate: ada })
    const { code, stderr } = await run({
      address: await client.bind('tcp://127.0.0.1:*'),
      ending: AFTER_CONTEXTS,
      job: `${SERVERS['a Push']}
        const isConnected = new Promise((resolve) => server.events.on('handshake', resolve))
        await send()
        await isConnected
        server.close()`,
    })
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
    for (let count = 0; count < 3; count++)
      assert.equal(String(await client.receive({ timeout: 30_000 })), 'order')
  })
})
