import type { CzmqError, Push } from '../../src/index.ts'
import { isPatched } from './patched.ts'

/** A system's libzmq only has no connection to queue a message for, so the send times out. */
const REFUSAL_CODES = isPatched ? ['EACCES', 'EPROTO'] : ['EAGAIN']

/** Whether a send has failed because its server refused the client. A first send may also succeed before that. */
export function isRefusal(error: unknown): boolean {
  return REFUSAL_CODES.includes((error as { code?: string }).code ?? '')
}

/** Queues a client's first message. On a busy machine, its rejection can come first. */
export function queueUnlessRejected(client: Push, message: string): void {
  try {
    client.trySend(message)
  } catch (error) {
    if ((error as CzmqError).code !== 'EACCES') throw error
  }
}
