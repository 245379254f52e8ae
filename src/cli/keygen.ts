import { Certificate, CzmqError } from '../index.ts'
import { printLine } from './output.ts'
import { Failure, UsageError } from './problems.ts'

/** The options of `czmq keygen`. */
export interface KeygenOptions {
  meta?: string[] | undefined
  json?: boolean | undefined
}

/**
 * Generates a certificate and prints its public key. Only the owner can read the secret file. Both files are
 * created with O_EXCL, because checking for them first would race with another `keygen`.
 */
export async function keygen(file: string, { meta = [], json }: KeygenOptions): Promise<void> {
  const metadata = Object.fromEntries(meta.map(parseMetadata))
  const certificate = Certificate.generate({ metadata })
  await certificate.save(file, { overwrite: false }).catch((error: unknown) => {
    if (!(error instanceof CzmqError) || error.code !== 'EEXIST') throw error
    throw new Failure(`${file} or ${file}_secret already exists; remove it, or choose another name`)
  })
  const { publicKey } = certificate
  await printLine(json ? JSON.stringify({ publicKey, file, secretFile: `${file}_secret` }) : publicKey)
}

function parseMetadata(text: string): [string, string] {
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? []
  if (name === undefined || value === undefined)
    throw new UsageError(`--meta needs the form name=value, not "${text}"`)
  return [name, value]
}
