import { hasVersion } from '../interface/interface-version.ts'
import type { Channel, InterfaceMeta } from './channel.ts'

/** Selects the services that may have the wanted version of an interface. */
export class VersionFilter {
  readonly #name: string
  readonly #wants: string
  /** Whether each report fits, so that calls need not parse versions. */
  readonly #fits = new WeakMap<InterfaceMeta, boolean>()

  constructor(name: string, wants: string) {
    this.#name = name
    this.#wants = wants
  }

  /** Whether a service is known to lack the version. Without a connection, another daemon may be there. */
  excludes(channel: Channel): boolean {
    const meta = channel.isConnected ? channel.meta(this.#name) : undefined
    if (meta?.version === undefined) return false
    if (!this.#fits.has(meta)) this.#fits.set(meta, hasVersion(meta.version, this.#wants))
    return !this.#fits.get(meta)
  }

  /** Returns the channels that may fit. If none does, returns all, so that a service reports the mismatch. */
  select(channels: readonly Channel[]): readonly Channel[] {
    const fitting = channels.filter((each) => !this.excludes(each))
    return fitting.length > 0 ? fitting : channels
  }
}
