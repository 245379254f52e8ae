import { parseArgs } from 'node:util'

/** The command-line options. */
export interface Options {
  name: string
  /** The UDP port on which nodes find each other. */
  port: number
  /** The network interface, or undefined for the first one. */
  interface: string | undefined
  /** The number of other nodes to wait for. */
  peers: number
  /** The overall timeout in milliseconds. */
  patience: number
}

export const USAGE = `Usage: node main.js NAME [--peers N] [--port PORT] [--interface NAME] [--patience SECONDS]

Finds other nodes in the local network, greets them, and exits when N of them have said hello.

  --peers N           default: 1
  --port PORT         UDP port of the beacons; default: 5699
  --interface NAME    network interface; default: the first; on one machine without network: lo
  --patience SECONDS  default: 60

Exit code: 0 if all nodes were found, 1 after a timeout, 2 for a usage error.`

/** An invalid command line. */
export class UsageError extends Error {}

/** Parses the arguments. Throws a {@link UsageError} if they are invalid. */
export function readCommandLine(args: string[]): Options {
  const { values, positionals } = parse(args)
  const [name, ...others] = positionals
  if (name === undefined || others.length > 0) throw new UsageError(USAGE)
  return {
    name,
    port: parseInteger('--port', values.port, 65_535),
    interface: values.interface,
    peers: parseInteger('--peers', values.peers, 1000),
    patience: parseInteger('--patience', values.patience, 86_400) * 1000,
  }
}

function parse(args: string[]) {
  const options = {
    peers: { type: 'string', default: '1' },
    port: { type: 'string', default: '5699' },
    interface: { type: 'string' },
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
