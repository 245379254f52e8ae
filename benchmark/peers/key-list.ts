/** Gives an authenticator lists of public keys, and counts the keys: `key-list.ts KEYS-IN-A-LIST`. */
import { serveTurns } from '../method/turns.ts'

const { zauth, zctx, zmq }: typeof import('czmq') = await import(process.env.CZMQ_ENTRY ?? 'czmq')

const keys = Array.from({ length: Number(process.argv[2]) }, () => zmq.curveKeypair().publicKey)
const context = zctx.new()
const authenticator = zauth.new(context)
await serveTurns((count) => {
  for (let done = 0; done < count; done += keys.length) zauth.configureCurve(authenticator, '*', keys)
})
zauth.destroy(authenticator)
zctx.destroy(context)
