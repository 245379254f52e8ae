import { BoundedMap } from '../../../shared/src/bounded-map.ts'
import type { Channel } from './channel.ts'
import type { LocateOptions } from './context-options.ts'

/** Beyond this number of homes, the oldest is forgotten. A gateway's users can cause any number of lookups. */
const MAX_HOMES = 10_000

/** Where some located proxies keep their session. */
export interface SessionHome {
  /** The service that holds the session, once there is one. */
  channel: Channel | undefined
  /** The services that the proxies have called. Sessions at other services belong to other proxies. */
  called: WeakSet<Channel>
}

const createHome = (): SessionHome => ({ channel: undefined, called: new WeakSet() })

/** Lets the proxies of a context share a session, if they have the same name, tags and `wants`. */
export class SessionHomes {
  readonly #homes = new BoundedMap<string, SessionHome>(MAX_HOMES)

  /** Returns the home for a new proxy. A proxy that chooses its services itself gets a home of its own. */
  get(name: string, { service, balance, tags = [], wants }: LocateOptions): SessionHome {
    if (service !== undefined || balance !== undefined) return createHome()
    const key = JSON.stringify([name, [...new Set(tags)].sort(), wants])
    return this.#homes.getOrInsertComputed(key, createHome)
  }
}
