import { method, provides } from '../interface/expose.ts'

/** The interface that every daemon provides, so that clients can find its other interfaces. */
export const DAEMON = 'org.czmq.daemon'

/** The methods by which a daemon describes itself. */
export interface DaemonApi {
  /** Returns the name of the daemon's service, and the interfaces that it provides. */
  about(): { service: string; interfaces: string[] }
}

/** Implements the interface by which clients list a daemon's interfaces. */
@provides(DAEMON)
export class DaemonService implements DaemonApi {
  readonly #daemon: { readonly service: string; readonly interfaces: readonly string[] }

  constructor(daemon: { readonly service: string; readonly interfaces: readonly string[] }) {
    this.#daemon = daemon
  }

  @method({ args: [], idempotent: true })
  about(): { service: string; interfaces: string[] } {
    const { service, interfaces } = this.#daemon
    return { service, interfaces: [...interfaces] }
  }
}
