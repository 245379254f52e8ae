import assert from 'node:assert/strict'
import { curveKeyPair } from '../../../src/index.ts'
import { absentPeer } from '../../helpers/absent.ts'
import { type Outcome, type RunOptions, runCode } from '../../helpers/child.ts'
import { describeOnLinux } from '../../helpers/linux.ts'
import { ABSENT_PEER_LINE, LOSS_CODE, REFUSAL_LINE } from '../../helpers/losses.ts'
import { isPatched } from '../../helpers/patched.ts'
import { LatePeer } from './late-peer.ts'
import { MESSAGES } from './messages.ts'

const GRACE_PERIOD_MS = 5000
const STOPPED = isPatched ? ABSENT_PEER_LINE : /^(czmq: stopped waiting for a closed context.*\n)+$/
const [service, ada, eve] = [curveKeyPair(), curveKeyPair(), curveKeyPair()]
const SERVER = { curveServer: true, curveSecretKey: service.secretKey }
const CLIENT = clientOptionsOf(ada)

function clientOptionsOf({ publicKey, secretKey }: typeof ada): object {
  return { curveServerKey: service.publicKey, curvePublicKey: publicKey, curveSecretKey: secretKey }
}

interface Plan extends RunOptions {
  /** The options of the senders, each of which has its own context and authenticator. */
  senders: object[]
  /** The peer binds when the listener starts. Without one, nothing listens. */
  peer?: LatePeer
  /** The code that ends the senders. */
  listener?: string
}

/** Runs a program that sends itself SIGTERM. Its listener prints an empty line, and then how long it has taken. */
function run({ senders, peer, listener = 'closeAll()', ...options }: Plan): Promise<Outcome> {
  return runCode(
    `import { Authenticator, Context, Push } from '$src/index.ts'
    const senders = ${JSON.stringify(senders)}.map((options) => {
      const context = new Context()
      const authenticator = new Authenticator({ context, curve: [${JSON.stringify(ada.publicKey)}] })
      // With this interval, a wait that ends at once cannot reach the peer
      const socket = new Push({ context, reconnectInterval: 1000, ...options })
      socket.connect('${peer?.address ?? absentPeer()}')
      for (const each of ${JSON.stringify(MESSAGES)}) socket.trySend(each)
      return { context, authenticator, socket }
    })
    const closeAll = () => senders.forEach(({ context }) => context.close())
    process.on('SIGTERM', () => {
      console.log()
      const start = performance.now()
      ${listener}
      console.log(String(performance.now() - start))
      process.exit(0)
    })
    setInterval(() => {}, 1000)
    process.kill(process.pid)`,
    { ...options, onStart: (child) => child.stdout?.once('data', () => peer?.bind()) },
  )
}

describeOnLinux('a context that is closed in the listener of a signal', () => {
  for (const [name, sender, receiver] of [
    ['a CURVE client', CLIENT, SERVER],
    ['a server that connects', SERVER, CLIENT],
  ] as const) {
    it(`delivers the messages of ${name} to a late peer`, async () => {
      using peer = await LatePeer.create(receiver)
      const { code, stderr } = await run({ senders: [sender], peer })
      assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
      assert.deepEqual(await peer.takeMessages(), MESSAGES)
    })

    it(`reports that it gives up on the absent peer of ${name}, even with a linger of -1`, async () => {
      const { code, stderr } = await run({ senders: [{ ...sender, linger: -1 }] })
      assert.match(stderr, STOPPED)
      assert.equal(code, LOSS_CODE)
    })
  }

  it('delivers without a mechanism, although further signals arrive', async () => {
    using peer = await LatePeer.create()
    const { stderr } = await run({ senders: [{}], peer, interrupt: 'SIGTERM' })
    assert.equal(stderr, '')
    assert.deepEqual(await peer.takeMessages(), MESSAGES)
  })

  it('reports that it gives up without a mechanism, if further signals arrive', async () => {
    const { stderr } = await run({ senders: [{}], interrupt: 'SIGTERM' })
    assert.match(stderr, STOPPED)
  })

  it('keeps its authenticator, so a refused peer gets nothing', async () => {
    using peer = await LatePeer.create(clientOptionsOf(eve))
    const { code, stderr } = await run({ senders: [SERVER], peer })
    assert.match(stderr, REFUSAL_LINE)
    assert.equal(code, LOSS_CODE)
    assert.deepEqual(await peer.takeMessages(), [])
  })

  it('does not wait, nor let other contexts wait, if a server has lost its authenticator', async () => {
    const listener = 'senders[0].authenticator.close(); closeAll()'
    const { code, stdout, stderr } = await run({ senders: [SERVER, CLIENT], listener })
    assert.match(stderr, STOPPED)
    assert.equal(code, LOSS_CODE)
    assert.ok(Number(stdout) < GRACE_PERIOD_MS, stdout)
  })

  it('shares its grace period with the other contexts that the listener closes', async () => {
    const { code, stdout, stderr } = await run({ senders: [CLIENT, CLIENT, CLIENT] })
    assert.match(stderr, STOPPED)
    assert.equal(code, LOSS_CODE)
    assert.ok(Number(stdout) < 3 * GRACE_PERIOD_MS, stdout)
  })

  it('gets a new grace period at a later signal', async () => {
    const listener = `senders.pop().context.close()
      if (senders.length > 0) return setTimeout(() => process.kill(process.pid), 1)`
    const { code, stdout, stderr } = await run({ senders: [CLIENT, CLIENT], listener })
    assert.match(stderr, STOPPED)
    assert.equal(code, LOSS_CODE)
    assert.ok(Number(stdout) > GRACE_PERIOD_MS / 2, stdout)
  })
})
