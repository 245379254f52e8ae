/**
 * The same as `secure.c`, with czmq: `secure.ts serve|handler|pull|push MECHANISM …`. `handler` is like
 * `serve`, but a function accepts or rejects each client.
 */
import { Authenticator, curveClient, curveServer, Pull, Push, Router } from 'czmq'
import { CURVE_OPTIONS } from './curve-keys.ts'

const { server, client } = CURVE_OPTIONS
const SERVER = { publicKey: client.curveServerKey, secretKey: server.curveSecretKey }
const CLIENT = { publicKey: client.curvePublicKey, secretKey: client.curveSecretKey }

const [mode, mechanism, ...args] = process.argv.slice(2)
if (mode === 'pull') await pull(Number(args[0]))
else if (mode === 'push') await push(Number(args[0]), Number(args[1]), String(args[2]))
else await serve(mode === 'handler')

/** Waits until stdin is closed, which signals that the peer is done. */
async function waitForStdinEnd(): Promise<void> {
  for await (const _ of process.stdin);
}

async function serve(hasHandler: boolean): Promise<void> {
  const authenticator = new Authenticator({ plain: new Map([['admin', 'secret']]), curve: '*' })
  if (hasHandler) authenticator.use(async ({ accepted }) => ({ status: accepted ? 200 : 400 }))
  const router = new Router({ zapDomain: 'global', linger: 0, plainServer: mechanism === 'plain' })
  if (mechanism === 'curve') curveServer(router, { certificate: SERVER, allow: '*' })
  console.log(await router.bind('tcp://127.0.0.1:*'))
  void waitForStdinEnd().then(() => router.close())
  for await (const message of router) await router.send(message)
  authenticator.close()
}

async function pull(count: number): Promise<void> {
  const socket = new Pull()
  if (mechanism === 'curve') curveServer(socket, { certificate: SERVER, allow: '*' })
  console.log(await socket.bind('tcp://127.0.0.1:*'))
  await socket.receive()
  const start = performance.now()
  let received = 1
  for await (const _message of socket) if (++received === count) break
  console.log((performance.now() - start) / 1000)
  socket.close()
}

async function push(count: number, size: number, address: string): Promise<void> {
  const socket = new Push()
  if (mechanism === 'curve') curveClient(socket, { serverKey: SERVER.publicKey, certificate: CLIENT })
  socket.connect(address)
  const data = Buffer.alloc(size)
  for (let sent = 0; sent < count; sent++) await socket.send(data)
  await waitForStdinEnd()
  socket.close()
}
