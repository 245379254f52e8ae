import { Command, Option } from 'commander'
import { count, duration, endpoints, escaped, markedEndpoint, positive, rate, several } from './parsing.ts'

/** Options that several commands have, each with the same words. */

/** An example of a command, for its help. */
export interface Example {
  /** What it does. */
  what: string
  command: string
}

/** A command with its sentence and its example. */
export function command(name: string, sentence: string, ...examples: Example[]): Command {
  const lines = examples.map(({ what, command }) => `  ${command}    # ${what}`)
  return new Command(name)
    .description(sentence)
    .addHelpText('after', `\n${examples.length > 1 ? 'Examples' : 'Example'}:\n${lines.join('\n')}`)
}

/** What is done with an endpoint that has no mark. */
export type Way = 'bind' | 'connect' | 'be: the type binds or connects'

/** {@link Way} of a type; where the type is chosen, it depends. */
export function wayOf(type: { binds: boolean } | undefined): Way {
  if (type === undefined) return 'be: the type binds or connects'
  return type.binds ? 'bind' : 'connect'
}

/** Adds where a socket is. */
export function withEndpoints(command: Command, way: Way): Command {
  return command
    .argument(
      '[endpoints...]',
      `where to ${way}; "@" before an endpoint binds it, ">" connects it`,
      markedEndpoint,
    )
    .option('-b, --bind <endpoint>', 'bind to this endpoint (can be repeated)', endpoints)
    .option('-c, --connect <endpoint>', 'connect to this endpoint (can be repeated)', endpoints)
    .option('--ipv6', 'use IPv6 addresses of host names; not needed for an address like [::1]')
    .option('-v, --verbose', 'print on stderr when peers connect and disconnect')
}

/** Adds how long things may take. */
export function withTimes(command: Command): Command {
  return command
    .option(
      '-t, --timeout <time>',
      'give up if nothing is sent or received for this time: 500ms, 2s, 1m',
      duration,
    )
    .option(
      '--linger <time>',
      'how long to wait for unsent messages at the end; default: as --timeout',
      duration,
    )
}

/** The help for `--allow-exposed`. */
export const ALLOW_EXPOSED =
  'CURVE: accept a secret key that all users can read, as on a mount of Docker or Kubernetes'

/** Adds CURVE. */
export function withSecurity(command: Command): Command {
  return command
    .option('--certificate <file>', 'CURVE: the certificate of this socket, made by "czmq keygen"')
    .option('--allow-exposed', ALLOW_EXPOSED)
    .option('--server-key <key>', 'CURVE client: public key of the server, or the file with it')
    .option(
      '--allow <who>',
      'CURVE server: allowed clients: a folder or files of certificates, or "*" (can be repeated)',
      several,
    )
}

/** Adds how messages are written. */
export function withFormat(command: Command): Command {
  return command
    .addOption(
      new Option('-j, --json', 'a line is a JSON array of frames: ["text",{"hex":"00ff"}]').conflicts([
        'hex',
        'raw',
        'separator',
      ]),
    )
    .addOption(new Option('-x, --hex', 'a line is hexadecimal').conflicts('raw'))
    .addOption(
      new Option(
        '-r, --raw',
        'unchanged bytes: all of stdin is one message, and stdout has no line ends',
      ).conflicts('separator'),
    )
    .option('-s, --separator <text>', 'the separator between the frames of a line, such as "\\t"', escaped)
}

/** Adds where the messages to send come from. */
export function withInput(command: Command): Command {
  return command
    .addOption(
      new Option('-m, --message <text>', 'send this text instead of the lines of stdin (can be repeated)')
        .argParser(several)
        .conflicts('file'),
    )
    .option('-f, --file <path>', 'send a file as one message; "-" is stdin (can be repeated)', several)
}

/** Adds how many, and how fast. */
export function withFlow(command: Command, what: string): Command {
  return command
    .option('-n, --count <number>', `end after this number of messages was ${what}`, count)
    .option('--rate <number>', 'the maximum number of messages per second', rate)
    .option('-q, --quiet', 'show no progress on a terminal')
}

/** Adds whom to wait for. */
export function withWait(command: Command, whom: string): Command {
  return command.option('-w, --wait <number>', `wait for this number of ${whom} before sending`, positive)
}
