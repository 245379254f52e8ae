import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  Certificate,
  Context,
  curveClient,
  curveServer,
  type Event,
  Pull,
  Push,
  type Socket,
} from '../../src/index.ts'

const guide = readFileSync(join(import.meta.dirname, '../../docs/guide/security.md'), 'utf8')

describe('the security guide', () => {
  describe('lists the handshake events', () => {
    const own = Certificate.generate()
    const [known, stranger, other] = [Certificate.generate(), Certificate.generate(), Certificate.generate()]
    let context: Context

    beforeEach(() => {
      context = new Context()
    })

    afterEach(() => context.close())

    /** The event and code of a handshake that failed because the connection was closed. */
    const LOST = 'handshake:error:other EPIPE'

    const failureAt = async (
      { events }: Socket,
      isPassing: (failure: string) => boolean,
    ): Promise<string> => {
      for (;;) {
        const event: Event = await events.receive({ timeout: 40_000 })
        if (!event.type.startsWith('handshake:error') || !('error' in event)) continue
        const failure = `${event.type} ${'status' in event.error ? event.error.status : event.error.code}`
        if (!isPassing(failure)) return failure
      }
    }

    const failures = async (
      secure: (client: Push) => void,
      isPassing = (_: string) => false,
    ): Promise<[string, string]> => {
      const server = new Pull({ context, linger: 0 })
      curveServer(server, { certificate: own, allow: [known] })
      const client = new Push({ context, linger: 0 })
      secure(client)
      // Events are buffered from the first use on
      const seen = [failureAt(client, isPassing), failureAt(server, isPassing)] as const
      client.connect(await server.bind('tcp://127.0.0.1:*'))
      return Promise.all(seen)
    }

    /** Asserts that one row of the guide's table contains all parts. */
    const told = (...parts: string[]): void => {
      const row = guide
        .split('\n')
        .find((each) => each.startsWith('|') && parts.every((part) => each.includes(part)))
      assert.ok(row, parts.join())
    }

    it('for an unknown client key', async () => {
      const secure = (client: Push) =>
        curveClient(client, { serverKey: own.publicKey, certificate: stranger })
      const refused = 'handshake:error:auth 400'
      assert.deepEqual(await failures(secure), [refused, refused])
      told('`handshake:error:auth`, status 400 | `handshake:error:auth`, status 400', "client's key")
    })

    it('for a wrong server key', async () => {
      const secure = (client: Push) => curveClient(client, { serverKey: other.publicKey, certificate: known })
      assert.deepEqual(await failures(secure), [LOST, 'handshake:error:protocol ERR_ZMTP_CRYPTOGRAPHIC'])
      told('`EPIPE` | `handshake:error:protocol`, `ERR_ZMTP_CRYPTOGRAPHIC`', 'wrong `serverKey`')
    })

    it('for a peer that does not use CURVE', async () => {
      const mismatch = 'handshake:error:protocol ERR_ZMTP_MECHANISM_MISMATCH'
      const seen = await failures(
        () => {},
        (failure) => failure === LOST,
      )
      assert.deepEqual(seen, [mismatch, mismatch])
      told('`ERR_ZMTP_MECHANISM_MISMATCH`, perhaps after some `EPIPE` | the same', 'the other does not')
    })
  })
})
