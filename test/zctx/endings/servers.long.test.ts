import assert from 'node:assert/strict'
import { zmq } from '../../../src/index.ts'
import { REFUSAL_LINE } from '../../helpers/losses.ts'
import { describePatched } from '../../helpers/patched.ts'
import { LatePeer } from './late-peer.ts'
import { MESSAGES } from './messages.ts'
import type { Server, ServersPlan } from './servers-program.ts'
import { startUntilEnd } from './start.ts'

type Client = ServersPlan['allowed'] & { readonly secretKey: string }

const SERVERS: Record<string, Omit<Server, 'address'>> = {
  CURVE: { mechanism: 'CURVE', enforcesDomain: false },
  'CURVE with zapEnforceDomain': { mechanism: 'CURVE', enforcesDomain: true },
  PLAIN: { mechanism: 'PLAIN', enforcesDomain: false },
}

const ENDINGS: ServersPlan['ending'][] = [
  'context.close()',
  'zctx.destroy',
  'a normal end, with the default context',
  'process.exit, with a zctx',
]

/** Exit prints this line if the peers take more than half a second. */
const WAITING_LINE = /^czmq: waiting for queued messages.*\n/m

function createClient(username: string): Client {
  return { ...zmq.curveKeypair(), username, password: `password of ${username}` }
}

describePatched('a server that connects, and whose peer starts after the end has begun,', () => {
  let service: { publicKey: string; secretKey: string }
  let allowed: Client

  before(() => {
    service = zmq.curveKeypair()
    allowed = createClient('ada')
  })

  function optionsOf({ publicKey, secretKey, username, password }: Client, mechanism: string): object {
    if (mechanism === 'PLAIN') return { plainUsername: username, plainPassword: password }
    return { curveServerKey: service.publicKey, curvePublicKey: publicKey, curveSecretKey: secretKey }
  }

  /** Asserts that the peer of each server receives exactly `expected`, and resolves to the program's reports. */
  async function assertReceives(
    client: Client,
    expected: readonly string[],
    plan: Pick<ServersPlan, 'ending' | 'hasHandler'>,
  ): Promise<string> {
    const pairs = await Promise.all(
      Object.entries(SERVERS).map(async ([name, server]) => {
        const peer = await LatePeer.create(optionsOf(client, server.mechanism))
        return { name, peer, server: { ...server, address: peer.address } }
      }),
    )
    try {
      const servers = pairs.map(({ server }) => server)
      const wholePlan: ServersPlan = { ...plan, servers, secretKey: service.secretKey, allowed }
      const { outcome } = await startUntilEnd('servers-program.ts', wholePlan)
      for (const { peer } of pairs) peer.bind()
      const { code, stderr } = await outcome
      assert.equal(code, expected.length > 0 ? 0 : 1, stderr)
      for (const { name, peer } of pairs)
        assert.deepEqual({ [name]: await peer.takeMessages() }, { [name]: expected })
      return stderr.replace(WAITING_LINE, '')
    } finally {
      for (const { peer } of pairs) peer[Symbol.dispose]()
    }
  }

  for (const ending of ENDINGS) {
    it(`sends all messages to an allowed peer, after ${ending}`, async () => {
      assert.equal(await assertReceives(allowed, MESSAGES, { ending, hasHandler: false }), '')
    })

    it(`sends nothing to a denied peer and reports the loss, after ${ending}`, async () => {
      assert.match(await assertReceives(createClient('eve'), [], { ending, hasHandler: false }), REFUSAL_LINE)
    })
  }

  it('sends nothing to a peer that needs a handler and reports the loss, after context.close()', async () => {
    assert.match(
      await assertReceives(allowed, [], { ending: 'context.close()', hasHandler: true }),
      REFUSAL_LINE,
    )
  })
})
