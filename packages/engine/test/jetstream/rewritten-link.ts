import { type Direction, Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { portOf } from '../../../../test/helpers/port.ts'
import type { Nats } from './nats.ts'

export interface RewrittenLink extends Disposable {
  /** The address for the option `servers`. */
  readonly servers: string
  /** Closes the current connections, so that their clients reconnect. */
  reset(): void
}

/** Forwards connections to a server, and passes whole lines of both directions to `rewrite`, which must keep the length of payloads. */
export async function openRewrittenLink(
  nats: Nats,
  rewrite: (lines: string, direction: Direction) => string,
): Promise<RewrittenLink> {
  const forwarder = new Forwarder(nats.address)
  forwarder.through = (direction) => {
    let rest = ''
    return mapChunks((chunk) => {
      const text = rest + chunk.toString('latin1')
      const end = text.lastIndexOf('\n') + 1
      rest = text.slice(end)
      return Buffer.from(rewrite(text.slice(0, end), direction), 'latin1')
    })
  }
  return {
    servers: `127.0.0.1:${portOf(await forwarder.start())}`,
    reset: () => forwarder.reset(),
    [Symbol.dispose]: () => forwarder.close(),
  }
}

/** Changes the version in a server's greeting. */
export function claimVersion(lines: string, version: string): string {
  return lines.replace(/(?<=^INFO .*"version":")[^"]+/gm, version)
}
