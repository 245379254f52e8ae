import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'

/** Ports below CZMQ's dynamic range and every system's ephemeral range. They are above 10080, which `fetch` refuses. */
const PORT_RANGE = { first: 10_081, last: 32_767 }

/**
 * Returns a free local port, for a program that needs one before it listens. To reserve the number, this
 * process keeps the same port of the other protocol open until it exits.
 */
export async function freePort(protocol: 'tcp' | 'udp'): Promise<number> {
  for (;;) {
    const port = PORT_RANGE.first + Math.floor(Math.random() * (PORT_RANGE.last - PORT_RANGE.first + 1))
    const udp = createSocket('udp4')
    const tcp = createServer()
    try {
      udp.bind(port)
      await once(udp, 'listening')
      await once(tcp.listen(port), 'listening')
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
      udp.close()
      continue
    }
    const [asked, kept] = protocol === 'tcp' ? [tcp, udp] : [udp, tcp]
    kept.unref()
    asked.close()
    await once(asked, 'close')
    return port
  }
}

/** Returns the port at the end of an address such as `tcp://127.0.0.1:5555`. */
export function portOf(address: string): number {
  const port = /:(\d+)$/.exec(address)?.[1]
  if (port === undefined) throw new Error(`The address ${address} does not end with a port`)
  return Number(port)
}
