import { isIP } from 'node:net'
import { parseArgs } from 'node:util'

/** The command-line options. */
export interface Options {
  name: string
  /** The UDP port on which nodes find each other. */
  port: number
  /** The network interface, or undefined for the first one. */
  interface: string | undefined
  /** The multicast group, or undefined for broadcasts. */
  group: string | undefined
  /** The number of other nodes to wait for. */
  peers: number
  /** The overall timeout in milliseconds. */
  patience: number
}

export const USAGE = `Usage: node main.ts NAME [--peers N] [--port PORT] [--interface NAME] [--group ADDRESS] [--patience SECONDS]

Finds other nodes in the local network, greets them, and exits when N of them have said hello.

  --peers N           default: 1
  --port PORT         UDP port of the beacons; default: 5699
  --interface NAME    name or address of a network interface; default: the first
  --group ADDRESS     multicast group, such as 239.255.7.7; default: broadcast
  --patience SECONDS  default: 60

Exit code: 0 if all nodes were found, 1 after a timeout, 2 for a usage error.`

/** An invalid command line. */
export class UsageError extends Error {}

/** Parses the arguments. Throws a {@link UsageError} if they are invalid. */
export function readCommandLine(args: string[]): Options {
  const { values, positionals } = parse(args)
  const [name, ...others] = positionals
  if (name === undefined || others.length > 0) throw new UsageError(USAGE)
  if (values.group !== undefined && !/^(22[4-9]\.|23\d\.|ff)/i.test(isIP(values.group) ? values.group : ''))
    throw new UsageError(`--group must be a multicast address, not ${JSON.stringify(values.group)}`)
  return {
    name,
    port: parseInteger('--port', values.port, 65_535),
    interface: values.interface,
    group: values.group,
    peers: parseInteger('--peers', values.peers, 1000),
    patience: parseInteger('--patience', values.patience, 86_400) * 1000,
  }
}

function parse(args: string[]) {
  const options = {
    peers: { type: 'string', default: '1' },
    port: { type: 'string', default: '5699' },
    interface: { type: 'string' },
    group: { type: 'string' },
    patience: { type: 'string', default: '60' },
  } as const
  try {
    return parseArgs({ args, options, allowPositionals: true })
  } catch (error) {
    throw new UsageError(`${error instanceof Error ? error.message : error}\n\n${USAGE}`)
  }
}

function parseInteger(name: string, text: string, max: number): number {
  const value = /^\d+$/.test(text) ? Number(text) : 0
  if (value >= 1 && value <= max) return value
  throw new UsageError(`${name} must be a whole number from 1 to ${max}, not ${JSON.stringify(text)}`)
}
