import { zmq } from '../../src/index.ts'

/** Generates a client key, and the CURVE options for that client and a server. */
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

/** Creates the options for a server and a client, by mechanism. */
export const MECHANISMS = {
  NULL: () => ({ server: {}, client: {} }),
  PLAIN: () => ({ server: { plainServer: true }, client: { plainUsername: 'ada', plainPassword: 'secret' } }),
  CURVE: () => keysOf().options,
}
