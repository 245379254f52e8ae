import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { type CertificatePaths, getClientPath } from './certificates.ts'

/** The service's child process. */
export interface Service {
  address: string
  /** Stops the service and waits for it to exit. */
  stop: () => Promise<void>
}

/** Starts another program of this folder. */
function start(program: string, args: string[]): ChildProcess {
  const file = join(import.meta.dirname, `${program}.ts`)
  return spawn(process.execPath, [...process.execArgv, file, ...args], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  })
}

/** Starts the service, and waits until it has sent its address. */
export async function startService({ server, clients }: CertificatePaths): Promise<Service> {
  const child = start('service', [server, clients])
  const ended = once(child, 'exit')
  const address = await Promise.race([once(child, 'message'), ended.then(() => ['', null])])
  if (address[1] === null) throw new Error('the service did not start')
  return {
    address: String(address[0]),
    stop: async () => {
      child.disconnect()
      await ended
    },
  }
}

/** Runs a client and waits for it to exit. */
export async function runClient(paths: CertificatePaths, address: string, name: string): Promise<void> {
  const child = start('client', [address, paths.serverPublic, getClientPath(paths, name), name])
  const [code] = (await once(child, 'exit')) as [number | null]
  if (code !== 0 && code !== 3) throw new Error(`${name} ended with exit code ${code}`)
}
