import { type Command, Option } from 'commander'
import { SocketCommand } from './exec-option.ts'
import {
  collect,
  collectEndpoints,
  collectPrefixedEndpoints,
  parseCount,
  parseEscapes,
  parsePositive,
  parseRate,
  parseTime,
} from './parsing.ts'
import { parseTimeout } from './timeout.ts'

/** The options that several commands share, so that their help texts are identical. */

/** An example for a command's help. */
export interface Example {
  /** The comment that is printed after the example. */
  comment: string
  command: string
}

/** Creates a command with a description and examples. */
export function createCommand(name: string, description: string, ...examples: Example[]): Command {
  const lines = examples.map(({ comment, command }) => `  ${command}    # ${comment}`)
  return new SocketCommand(name)
    .description(description)
    .addHelpText('after', `\n${examples.length > 1 ? 'Examples' : 'Example'}:\n${lines.join('\n')}`)
}

/** Whether an endpoint without the prefix `@` or `>` is bound or connected. */
export type DefaultAction = 'bind' | 'connect' | 'bind or connect'

/** Returns whether a socket type binds or connects by default. */
export function getDefaultAction(type: { binds: boolean } | undefined): DefaultAction {
  if (type === undefined) return 'bind or connect'
  return type.binds ? 'bind' : 'connect'
}

/** Adds the endpoint arguments and options. */
export function addEndpointOptions(command: Command, action: DefaultAction): Command {
  return command
    .argument(
      '[endpoints...]',
      `the endpoints to ${action}; the prefix "@" always binds, and ">" always connects`,
      collectPrefixedEndpoints,
    )
    .option('-b, --bind <endpoint>', 'bind to this endpoint (can be repeated)', collectEndpoints)
    .option('-c, --connect <endpoint>', 'connect to this endpoint (can be repeated)', collectEndpoints)
    .option('--ipv6', 'use IPv6 addresses of host names; not needed for an address like [::1]')
    .option('-v, --verbose', 'print on stderr when peers connect and disconnect')
    .addOption(createSizeOption())
}

/** Creates `--max-message-size`. */
export function createSizeOption(): Option {
  return new Option(
    '--max-message-size <bytes>',
    'disconnect a peer that sends a larger frame; default: no limit',
  ).argParser(parsePositive)
}

/** Adds `--timeout` and `--linger`. */
export function addTimeoutOptions(command: Command): Command {
  return command
    .option(
      '-t, --timeout <time>',
      'give up if nothing is sent or received for this time: 500ms, 2s, 1m',
      parseTimeout,
    )
    .option(
      '--linger <time>',
      'how long to wait for unsent messages on exit; default: the value of --timeout',
      parseTime,
    )
}

/** The help for `--allow-exposed`. */
export const ALLOW_EXPOSED_HELP =
  'CURVE: accept a secret key that all users can read, as in a Docker or Kubernetes mount'

/** Adds the CURVE options. */
export function addSecurityOptions(command: Command): Command {
  return command
    .option('--certificate <file>', 'CURVE: the certificate of this socket, made by "czmq keygen"')
    .option('--allow-exposed', ALLOW_EXPOSED_HELP)
    .option('--server-key <key>', 'CURVE client: public key of the server, or the file with it')
    .option(
      '--allow <who>',
      'CURVE server: allowed clients: a folder or files of certificates, or "*" (can be repeated)',
      collect,
    )
}

/** Adds the options that select the message format. */
export function addFormatOptions(command: Command): Command {
  return command
    .addOption(
      new Option('-j, --json', 'each line is a JSON array of frames: ["text",{"hex":"00ff"}]').conflicts([
        'hex',
        'raw',
        'separator',
      ]),
    )
    .addOption(new Option('-x, --hex', 'each line is hexadecimal').conflicts('raw'))
    .addOption(
      new Option(
        '-r, --raw',
        'raw bytes: all of stdin is one message, and output has no line endings',
      ).conflicts('separator'),
    )
    .option(
      '-s, --separator <text>',
      'the separator between the frames of a line, such as "\\t"',
      parseEscapes,
    )
}

/** Adds `--message` and `--file`. */
export function addInputOptions(command: Command): Command {
  return command
    .addOption(
      new Option('-m, --message <text>', 'send this text instead of the lines of stdin (can be repeated)')
        .argParser(collect)
        .conflicts('file'),
    )
    .option('-f, --file <path>', 'send a file as one message; "-" is stdin (can be repeated)', collect)
}

/** Adds `--count`, `--rate` and `--quiet`. */
export function addFlowOptions(command: Command, what: string): Command {
  return command
    .option('-n, --count <number>', `exit after this number of messages has been ${what}`, parseCount)
    .option('--rate <number>', 'the maximum number of messages per second', parseRate)
    .option('-q, --quiet', 'show no progress on a terminal')
}

/** Adds `--wait`. */
export function addWaitOption(command: Command, noun: string): Command {
  return command.option(
    '-w, --wait <number>',
    `wait for this number of ${noun} before sending`,
    parsePositive,
  )
}
