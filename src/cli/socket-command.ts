import { Command, Option } from 'commander'
import { count, duration, endpoints, escaped, markedEndpoint, positive, rate, several } from './parsing.ts'

/** The options that several commands share, so that their help texts are identical. */

/** An example for a command's help. */
export interface Example {
  /** The comment that is printed after the example. */
  what: string
  command: string
}

/** Creates a command with a description and examples. */
export function command(name: string, sentence: string, ...examples: Example[]): Command {
  const lines = examples.map(({ what, command }) => `  ${command}    # ${what}`)
  return new Command(name)
    .description(sentence)
    .addHelpText('after', `\n${examples.length > 1 ? 'Examples' : 'Example'}:\n${lines.join('\n')}`)
}

/** Whether an endpoint without the prefix `@` or `>` is bound or connected. */
export type Way = 'bind' | 'connect' | 'be: the type binds or connects'

/** Returns the default {@link Way} of a socket type. */
export function wayOf(type: { binds: boolean } | undefined): Way {
  if (type === undefined) return 'be: the type binds or connects'
  return type.binds ? 'bind' : 'connect'
}

/** Adds the endpoint arguments and options. */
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

/** Adds `--timeout` and `--linger`. */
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

/** Adds the CURVE options. */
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

/** Adds the options that select the message format. */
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

/** Adds `--message` and `--file`. */
export function withInput(command: Command): Command {
  return command
    .addOption(
      new Option('-m, --message <text>', 'send this text instead of the lines of stdin (can be repeated)')
        .argParser(several)
        .conflicts('file'),
    )
    .option('-f, --file <path>', 'send a file as one message; "-" is stdin (can be repeated)', several)
}

/** Adds `--count`, `--rate` and `--quiet`. */
export function withFlow(command: Command, what: string): Command {
  return command
    .option('-n, --count <number>', `end after this number of messages was ${what}`, count)
    .option('--rate <number>', 'the maximum number of messages per second', rate)
    .option('-q, --quiet', 'show no progress on a terminal')
}

/** Adds `--wait`. */
export function withWait(command: Command, whom: string): Command {
  return command.option('-w, --wait <number>', `wait for this number of ${whom} before sending`, positive)
}
