import { join } from 'node:path'
import { temporaryFolder } from '../../helpers/folder.ts'
import { freePort } from '../../helpers/port.ts'
import type { Setup } from './scope.ts'

let folder: string | undefined
let paths = 0

/** Returns an address that no other cell gets, so that a socket that lingers reaches no later cell. */
export async function freshAddress({ transport }: Setup): Promise<string> {
  if (transport !== 'ipc')
    return `${transport}://127.0.0.1:${await freePort('tcp')}${transport === 'ws' ? '/' : ''}`
  folder ??= temporaryFolder()
  return `ipc://${join(folder, String(++paths))}`
}

/** Converts an address to options of `node:net`. */
export function netOptionsOf(address: string): { path: string } | { host: string; port: number } {
  if (address.startsWith('ipc://')) return { path: address.slice('ipc://'.length) }
  return { host: '127.0.0.1', port: Number(new URL(address).port) }
}
