import { freePort } from '../../../../test/helpers/port.ts'

/**
 * An address for a server that a test closes, kills or restarts. A port that the system has chosen can be taken by any
 * other process as soon as it is released; this one stays reserved.
 */
export async function freeAddress(): Promise<string> {
  return `tcp://127.0.0.1:${await freePort('tcp')}`
}
