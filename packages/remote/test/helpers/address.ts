import { freePort } from '../../../../test/helpers/port.ts'

/**
 * Returns a reserved address for a server that a test closes, kills or restarts. A port that the system
 * chooses could be taken by another process as soon as it is released.
 */
export async function freeAddress(): Promise<string> {
  return `tcp://127.0.0.1:${await freePort('tcp')}`
}
