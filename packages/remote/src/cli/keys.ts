import { Certificate, CzmqError } from 'czmq'
import { CommandError, UsageError } from './problems.ts'
import type { Settings } from './settings.ts'
import { printLine, type Streams } from './streams.ts'

/**
 * `keygen`: writes the two files of a certificate, and prints the public key. Only the owner can read the
 * secret file.
 */
export async function keygen(
  path: string,
  { meta = [] }: { meta?: string[] },
  streams: Streams,
): Promise<void> {
  const certificate = Certificate.generate({ metadata: Object.fromEntries(meta.map(parseMeta)) })
  await certificate.save(path, { overwrite: false }).catch((error: unknown) => {
    if (!(error instanceof CzmqError) || error.code !== 'EEXIST') throw error
    throw new CommandError(`${path} or ${path}_secret exists already; remove it, or choose another name`)
  })
  await printLine(streams, certificate.publicKey)
}

function parseMeta(text: string): [string, string] {
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? []
  if (name === undefined || value === undefined)
    throw new UsageError(`--meta needs the form name=value, not "${text}"`)
  return [name, value]
}

/**
 * If `allowExposed` is set, replaces the certificate's path in the settings with the loaded certificate. A
 * daemon or context that loads the file itself refuses a secret key that all users can read.
 */
export async function withCertificate(settings: Settings): Promise<Settings> {
  const { certificate, allowExposed } = settings
  if (!allowExposed || typeof certificate !== 'string') return settings
  return { ...settings, certificate: await Certificate.load(certificate, { allowExposed }) }
}
