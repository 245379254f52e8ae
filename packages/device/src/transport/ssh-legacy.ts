import { type SshValues, sshAlgorithms } from './ssh-client.ts'

/** What old devices need, and clients no longer offer by themselves. */
export const LEGACY = {
  kex: ['diffie-hellman-group14-sha1', 'diffie-hellman-group-exchange-sha1', 'diffie-hellman-group1-sha1'],
  key: ['ssh-rsa', 'ssh-dss'],
  cipher: ['aes128-cbc', 'aes192-cbc', 'aes256-cbc', '3des-cbc'],
  mac: ['hmac-sha1', 'hmac-sha1-96', 'hmac-md5'],
} as const

/** Each option, its kind of algorithms, and what `ssh -G` may call it. */
const OPTIONS = [
  ['KexAlgorithms', 'kex'],
  ['HostKeyAlgorithms', 'key'],
  // All versions know the old name
  ['PubkeyAcceptedKeyTypes', 'key', 'pubkeyacceptedalgorithms'],
  ['Ciphers', 'cipher'],
  ['MACs', 'mac'],
] as const

/** Options that add the old algorithms to those of the user's configuration, as far as the client still has them: it refuses other names. */
export function legacyOptions(configured: SshValues): Promise<string[]> {
  return Promise.all(
    OPTIONS.map(async ([option, kind, alias = '']) => {
      const known = await sshAlgorithms(kind)
      const [own] = configured.get(option.toLowerCase()) ?? configured.get(alias) ?? []
      const names = new Set([
        ...(own?.split(',') ?? []),
        ...LEGACY[kind].filter((each) => known.includes(each)),
      ])
      // Only with "+" does ssh prefer the kind of key that it knows of a host
      return `${option} ${own === undefined || option === 'HostKeyAlgorithms' ? '+' : ''}${[...names].join(',')}`
    }),
  )
}

/** What to do if client and server have no algorithm in common. */
export function negotiationAdvice(isLegacy: boolean, otherwise: string): string {
  return isLegacy
    ? `Even the algorithms of legacy do not suffice. ${otherwise}`
    : 'Set legacy to true for old devices.'
}
