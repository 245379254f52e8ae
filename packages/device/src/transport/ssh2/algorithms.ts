import type { SshValues } from '../ssh-client.ts'
import { LEGACY } from '../ssh-legacy.ts'

type Kind = keyof typeof LEGACY

const OPTIONS = { kex: 'kexalgorithms', key: 'hostkeyalgorithms', cipher: 'ciphers', mac: 'macs' } as const

/** The names by which an RSA key is asked for. */
export const RSA: readonly string[] = ['rsa-sha2-512', 'rsa-sha2-256', 'ssh-rsa']
const KEYS = ['ssh-ed25519', 'ecdsa-sha2-nistp256', 'ecdsa-sha2-nistp384', 'ecdsa-sha2-nistp521', ...RSA]

/** How ssh's configuration changes a list: it adds to the usual algorithms, or allows only some. */
export interface Choice {
  readonly added: readonly string[]
  /** Null if the usual ones stay. */
  readonly only: readonly string[] | null
}

/** What is offered to a host. */
export type Choices = Readonly<Record<Kind, Choice>>

/** Compares what `ssh -G` prints with ssh's defaults, because those of the package ssh2 are others. */
export function choicesOf(values: SshValues, defaults: SshValues, isLegacy: boolean): Choices {
  const choice = (kind: Kind): Choice => {
    const [own = [], usual = []] = [values, defaults].map((each) => each.get(OPTIONS[kind])?.[0]?.split(','))
    const old = isLegacy ? LEGACY[kind] : []
    if (usual.some((each) => !own.includes(each))) return { added: [], only: [...own, ...old] }
    return { added: [...own.filter((each) => !usual.includes(each)), ...old], only: null }
  }
  return { kex: choice('kex'), key: choice('key'), cipher: choice('cipher'), mac: choice('mac') }
}

/** The kinds of host keys to ask for. */
export function keyKinds({ added, only }: Choice): string[] {
  return [...new Set(only ?? [...KEYS, ...added])].filter((each) => KEYS.includes(each) || each === 'ssh-dss')
}

/** A choice as the package ssh2 takes it. Unlike a name, a pattern may match nothing that the package has. */
export function listOf({ added, only }: Choice): Record<string, RegExp[]> {
  const patterns = (only ?? added).map((name) => new RegExp(`^${name.replaceAll('.', '\\.')}$`))
  return only === null ? { append: patterns } : { remove: [/./], append: patterns }
}
