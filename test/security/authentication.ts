import { zmq } from '../../src/index.ts'

/** The keys of a client, and the options by which it and a server use CURVE. */
export function keysOf(): { publicKey: string; options: { server: object; client: object } } {
  const server = zmq.curveKeypair()
  const client = zmq.curveKeypair()
  return {
    publicKey: client.publicKey,
    options: {
      server: { curveServer: true, curveSecretKey: server.secretKey },
      client: {
        curveServerKey: server.publicKey,
        curvePublicKey: client.publicKey,
        curveSecretKey: client.secretKey,
      },
    },
  }
}
