// The flags that say how a command reaches nameservers and hosts.

import type { Identity } from 'czmq'

/** The variable that `czmq-remote` and `czmq-device` read, too. It has commas between several addresses. */
export const VARIABLE = 'CZMQ_REMOTE_NAMESERVER'
/** Where clients look for hosts by default. */
export const DEFAULT_NAMESERVER = 'tcp://127.0.0.1:2012'

/** What all commands are told about their connections. */
export interface ConnectionFlags {
  nameserver?: string[]
  certificate?: string
  allowExposed?: true
}

/** The nameservers of the flags, or else of the environment; undefined if neither has any. */
export function nameserversOf({ nameserver }: ConnectionFlags): string[] | undefined {
  const addresses = nameserver ?? process.env[VARIABLE]?.split(',').filter((each) => each !== '')
  return addresses?.length ? addresses : undefined
}

/** With `--allow-exposed`, the certificate is loaded here, because hosts and contexts refuse the path of an exposed key. */
export async function certificateOf({
  certificate,
  allowExposed,
}: ConnectionFlags): Promise<Identity | undefined> {
  if (!allowExposed || certificate === undefined) return certificate
  const { Certificate } = await import('czmq')
  return Certificate.load(certificate, { allowExposed })
}
