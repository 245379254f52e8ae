import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { ConfigurationError } from '@czmq/remote'

const TCP = /^tcp:\/\/([^[\]:]+):([^:]+)$/

/**
 * The address to listen at, for one that has the name of this machine: sockets take only numbers and interfaces.
 *
 * @throws ConfigurationError (rejects with) for a name that is not known, or that is this machine only for itself
 */
export async function listeningAt(address: string): Promise<string> {
  const [, name = '', port] = TCP.exec(address) ?? []
  if (name === '' || name === '*' || isIP(name) || name in networkInterfaces()) return address
  const found = await lookup(name).catch(() => null)
  if (found === null) throw new ConfigurationError(`${address}: the host name ${name} could not be resolved`)
  const isOwn = /^(?:127\.|::1$)/.test(found.address)
  if (isOwn && name !== 'localhost')
    throw new ConfigurationError(
      `${address}: here ${name} is ${found.address}, to which other machines cannot connect. Use --address 'tcp://*:${port}' --advertise 'tcp://${name}:${port}'`,
    )
  return found.family === 6 ? `tcp://[${found.address}]:${port}` : `tcp://${found.address}:${port}`
}
