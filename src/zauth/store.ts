import { isHandle } from '../handles/handle.ts'
import { clientOf, type KnownClient } from '../zap/sources.ts'
import { destroy, type Zcert } from '../zcert/index.ts'
import { certs, type Zcertstore } from '../zcertstore/index.ts'
import { zcertstoreKind } from '../zcertstore/kind.ts'

export function isStore(value: unknown): value is Zcertstore {
  return isHandle(zcertstoreKind, value)
}

/** Returns a snapshot of the clients whose certificates are in a store. */
export function listClients(store: Zcertstore): KnownClient[] {
  return certs(store).map(toClient)
}

/** Converts a certificate to a client entry, and destroys the certificate. */
function toClient(certificate: Zcert): KnownClient {
  const client = clientOf(certificate)
  destroy(certificate)
  return client
}
