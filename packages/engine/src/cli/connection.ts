// The flags that configure a command's connections to nameservers and hosts.

import type { Identity } from 'czmq'

/**
 * The environment variable that lists nameserver addresses, separated by commas. `czmq-remote` and
 * `czmq-device` read it too.
 */
export const NAMESERVER_VARIABLE = 'CZMQ_REMOTE_NAMESERVER'
/** Where clients look for hosts by default. */
export const DEFAULT_NAMESERVER = 'tcp://127.0.0.1:2012'

/** The connection flags that all commands share. */
export interface ConnectionFlags {
  nameserver?: string[]
  certificate?: string
  allowExposed?: true
}

/** Returns the nameservers from the flags, or else from the environment, or undefined if there are none. */
export function resolveNameservers({ nameserver }: ConnectionFlags): string[] | undefined {
  const addresses = nameserver ?? process.env[NAMESERVER_VARIABLE]?.split(',').filter((each) => each !== '')
  return addresses?.length ? addresses : undefined
}

/**
 * Returns the certificate's path. With `--allow-exposed`, loads the certificate and returns it instead,
 * because hosts and contexts refuse a path whose secret key all users can read.
 */
export async function resolveCertificate({
  certificate,
  allowExposed,
}: ConnectionFlags): Promise<Identity | undefined> {
  if (!allowExposed || certificate === undefined) return certificate
  const { Certificate } = await import('czmq')
  return Certificate.load(certificate, { allowExposed })
}
