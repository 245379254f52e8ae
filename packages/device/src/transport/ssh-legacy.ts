import { type SshValues, sshAlgorithms } from './ssh-client.ts'

/** Algorithms that old devices need, and that clients no longer offer by default. */
export const LEGACY_ALGORITHMS = {
  kex: ['diffie-hellman-group14-sha1', 'diffie-hellman-group-exchange-sha1', 'diffie-hellman-group1-sha1'],
  key: ['ssh-rsa', 'ssh-dss'],
  cipher: ['aes128-cbc', 'aes192-cbc', 'aes256-cbc', '3des-cbc'],
  mac: ['hmac-sha1', 'hmac-sha1-96', 'hmac-md5'],
} as const

/** Each option, with its kind of algorithm and any other name that `ssh -G` prints for it. */
const ALGORITHM_OPTIONS = [
  ['KexAlgorithms', 'kex'],
  ['HostKeyAlgorithms', 'key'],
  // All versions accept this old name
  ['PubkeyAcceptedKeyTypes', 'key', 'pubkeyacceptedalgorithms'],
  ['Ciphers', 'cipher'],
  ['MACs', 'mac'],
] as const

/**
 * Returns options that add the legacy algorithms to the configured ones. Algorithms that the client lacks are
 * skipped, because it rejects unknown names.
 */
export function legacyOptions(configured: SshValues): Promise<string[]> {
  return Promise.all(
    ALGORITHM_OPTIONS.map(async ([option, kind, alias = '']) => {
      const known = await sshAlgorithms(kind)
      const [own] = configured.get(option.toLowerCase()) ?? configured.get(alias) ?? []
      const names = new Set([
        ...(own?.split(',') ?? []),
        ...LEGACY_ALGORITHMS[kind].filter((each) => known.includes(each)),
      ])
      // ssh prefers the key type in known_hosts only if the list starts with "+"
      return `${option} ${own === undefined || option === 'HostKeyAlgorithms' ? '+' : ''}${[...names].join(',')}`
    }),
  )
}

/** Returns the advice for a client and server that have no algorithm in common. */
export function negotiationAdvice(isLegacy: boolean, otherwise: string): string {
  return isLegacy
    ? `Even the legacy algorithms are not enough. ${otherwise}`
    : 'Set legacy to true for old devices.'
}
