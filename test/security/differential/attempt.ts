import { type Context, Push } from '../../../src/index.ts'
import { service } from '../scene.ts'
import { CLOSED, type Client, PEOPLE, type Result } from './model.ts'

/** A bound server, of czmq or of libczmq. */
export interface Target {
  readonly address: string
  /** Receives a message, and returns its metadata `User-Id` and `name`. */
  readonly receive: () => Promise<string[]>
}

/** Connects a client once, and sends a message if it is accepted. */
export async function attempt(context: Context, client: Client, target: Target): Promise<Result> {
  using socket = new Push({ context, linger: 0, reconnectInterval: 600_000, ...optionsOf(client) })
  const { events } = socket
  socket.connect(target.address)
  for (;;) {
    const event = await events.receive({ timeout: 60_000 })
    if (event.type === 'handshake') break
    if (event.type === 'handshake:error:auth') return { status: event.error.status }
    if (event.type.startsWith('handshake:error')) return { status: CLOSED }
  }
  await socket.send('hello')
  const [user = '', name = ''] = await target.receive()
  return { status: 200, user, name }
}

function optionsOf({ mechanism, person, password }: Client): object {
  if (mechanism === 'NULL') return {}
  if (mechanism === 'PLAIN') return { plainUsername: person, plainPassword: password }
  const { publicKey, secretKey } = PEOPLE[person]
  return { curveServerKey: service.publicKey, curvePublicKey: publicKey, curveSecretKey: secretKey }
}
