import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { Authenticator, Context, Pull, types } from '../../src/index.ts'
import { isMusl } from '../../src/raw/library/musl.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { itOnLinux } from '../helpers/linux.ts'
import { command, frame, greeting, property } from '../system/attacks/zmtp.ts'

/** The metadata that a handcrafted client claims. */
const CLAIMS = Buffer.concat([
  property('Socket-Type', 'PUSH'),
  property('User-Id', 'admin'),
  property('Group', 'staff'),
  property('Peer-Address', '192.0.2.1'),
])
const NAMES = ['User-Id', 'Group', 'Peer-Address']

describe('metadata that a client sends in its handshake', () => {
  let context: Context

  beforeEach(() => {
    context = new Context()
  })

  afterEach(() => context.close())

  /** Returns the metadata that the server sees on the client's message. */
  const told = async (endpoint = 'tcp://127.0.0.1:*'): Promise<(string | null)[]> => {
    const server = new Pull({ context, zapDomain: 'test', linger: 0 })
    const { port, pathname } = new URL(await server.bind(endpoint))
    const stream = port ? connect(Number(port), '127.0.0.1') : connect(pathname)
    stream.write(Buffer.concat([greeting('NULL'), command('READY', CLAIMS)]))
    for (let said = ''; !said.includes('READY'); ) said += String((await once(stream, 'data'))[0])
    stream.write(frame('hello'))
    using message = await types.Message.recv(server, { timeout: 30_000 })
    stream.destroy()
    server.close()
    return NAMES.map((name) => message.metadata(name))
  }

  it('is accepted without an authenticator, except for Peer-Address', async () => {
    assert.deepEqual(await told(), ['admin', 'staff', '127.0.0.1'])
  })

  itOnLinux('can set Peer-Address over IPC only with musl', async () => {
    const [, , address] = await told(`ipc://${temporaryFolder()}/socket`)
    assert.match(address ?? '', isMusl ? /^192\.0\.2\.1$/ : /^localhost:/)
  })

  it('cannot override User-Id with an authenticator, but can set other properties', async () => {
    using authenticator = new Authenticator({ context })
    assert.deepEqual(await told(), ['', 'staff', '127.0.0.1'])
    assert.equal(authenticator.counters.accepted, 1)
  })

  it('cannot override the metadata from a handler', async () => {
    using authenticator = new Authenticator({ context })
    authenticator.use(() => ({ status: 200, userId: 'guest', metadata: { Group: '' } }))
    assert.deepEqual(await told(), ['guest', '', '127.0.0.1'])
  })
})
