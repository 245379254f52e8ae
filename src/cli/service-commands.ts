// The subcommands proxy, monitor, beacon and bench.

import { type Command, Option } from 'commander'
import { runBeacon } from './beacon.ts'
import { runBenchmark } from './bench.ts'
import { monitor } from './monitor.ts'
import {
  collect,
  collectPrefixedEndpoints,
  parseCount,
  parsePort,
  parsePositive,
  parseTime,
} from './parsing.ts'
import { PROXY_KINDS, PROXY_SOCKETS, runProxy } from './proxy.ts'
import {
  ALLOW_EXPOSED_HELP,
  addEndpointOptions,
  addSecurityOptions,
  addTimeoutOptions,
  createCommand,
  createSizeOption,
} from './socket-command.ts'
import { SOCKET_TYPES } from './socket-types.ts'
import { parseTimeout } from './timeout.ts'

export function createServiceCommands(): Command[] {
  return [createProxyCommand(), createMonitorCommand(), createBeaconCommand(), createBenchCommand()]
}

function createProxyCommand(): Command {
  const command = createCommand('proxy', 'Forward messages between two endpoints, in both directions.', {
    command: 'czmq proxy tcp://127.0.0.1:5560 tcp://127.0.0.1:5561',
    comment: 'clients connect to 5560, workers to 5561',
  })
    .argument(
      '<front-end>',
      'the endpoint for clients; it is bound unless it starts with ">"',
      parsePrefixedEndpoint,
    )
    .argument('<back-end>', 'the endpoint for workers', parsePrefixedEndpoint)
    .addOption(
      new Option('--type <types>', 'the front-end and back-end socket types')
        .choices(PROXY_KINDS)
        .default('router-dealer'),
    )
    .option('--capture <endpoint>', 'publish a copy of every message here', parsePrefixedEndpoint)
    .addOption(createSizeOption())
    .option('-v, --verbose', 'print on stderr when peers connect and disconnect')
    .option('-q, --quiet', 'show no progress on a terminal')
    .option('--certificate <file>', 'CURVE: the certificate of this socket, made by "czmq keygen"')
    .option('--allow-exposed', ALLOW_EXPOSED_HELP)

  for (const [end, socket] of Object.entries(PROXY_SOCKETS))
    command
      .option(
        `--${end}-allow <who>`,
        `CURVE: clients allowed to connect to the ${socket}: a folder or files of certificates, or "*" (can be repeated)`,
        collect,
      )
      .option(
        `--${end}-server-key <key>`,
        `CURVE: public key of the server that the ${socket} connects to, or its file`,
      )

  return command.action(runProxy)
}

function parsePrefixedEndpoint(text: string): string {
  return collectPrefixedEndpoints(text, [])[0] ?? text
}

const MONITOR_SUMMARY =
  'Print the events of a connection to an endpoint: connected, disconnected, and why it fails.'

function createMonitorCommand(): Command {
  const command = addEndpointOptions(
    createCommand(
      'monitor',
      `${MONITOR_SUMMARY}
It connects as an ordinary peer, with a compatible socket type: push for a PULL, sub for a PUB.`,
      {
        command: 'czmq monitor tcp://127.0.0.1:5555 --type push',
        comment: 'the type must be compatible with the peer',
      },
    ),
    'connect',
  )

  const type = new Option('--type <type>', 'the type of the socket').choices(Object.keys(SOCKET_TYPES))
  return addSecurityOptions(command)
    .summary(MONITOR_SUMMARY)
    .addOption(type.makeOptionMandatory())
    .option('--take', 'allow a socket type that consumes messages meant for other peers')
    .option('-j, --json', 'print a JSON object for each event')
    .option('-n, --count <number>', 'exit after this number of events', parseCount)
    .option(
      '-t, --timeout <time>',
      'give up if there is no event for this time; attempts to connect are events, too',
      parseTimeout,
    )
    .action(monitor)
}

function createBeaconCommand(): Command {
  return createCommand('beacon', 'Broadcast text on the local network, and print other announcements.', {
    command: 'czmq beacon --port 9999 --publish "service 49152"',
    comment: 'announces once a second',
  })
    .requiredOption('-p, --port <port>', 'the UDP port', parsePort)
    .option(
      '--publish <text>',
      'announce this text; nothing is printed then, unless you also use --subscribe',
    )
    .option('--interval <time>', 'time between announcements', parseTime, 1000)
    .option('--subscribe <prefix>', 'print announcements with this prefix')
    .option('--interface <name>', 'the network interface: its name or address; "*" for all')
    .option('--group <address>', 'use this multicast group instead of broadcast')
    .option('-j, --json', 'print a JSON object for each announcement')
    .option('-x, --hex', 'print bytes as hexadecimal')
    .option('-n, --count <number>', 'exit after this number of announcements', parseCount)
    .option('-t, --timeout <time>', 'give up if nothing is announced for this time', parseTimeout)
    .action(runBeacon)
}

function createBenchCommand(): Command {
  const all = createCommand('bench', 'Measure throughput and latency against any peer.', {
    command: 'czmq bench receive tcp://127.0.0.1:5562 & czmq bench send tcp://127.0.0.1:5562',
    comment: 'measures throughput',
  })
  const roles = [
    ['send', 'Send messages with a PUSH, and measure the time until the last one is sent.', 1_000_000, false],
    ['receive', 'Receive messages with a PULL, and print messages per second.', 1_000_000, true],
    ['request', 'Send requests with a REQ, and print how long round trips take.', 10_000, false],
    ['reply', 'Reply to requests with a REP.', 10_000, true],
  ] as const

  for (const [role, description, number, binds] of roles) {
    const example = {
      command: `czmq bench ${role} tcp://127.0.0.1:5562 --json`,
      comment: 'machine-readable output',
    }
    const command = addSecurityOptions(
      addTimeoutOptions(
        addEndpointOptions(createCommand(role, description, example), binds ? 'bind' : 'connect'),
      ),
    )

    command
      .option(
        '-n, --count <number>',
        'number of messages; must be the same on both sides',
        parsePositive,
        number,
      )
      .option('--size <bytes>', 'the size of a message', parseCount, 64)
      .option('-j, --json', 'print JSON')
      .action((endpoints, options) => runBenchmark(role, endpoints, options))
    all.addCommand(command.helpOption('-h, --help', 'print this help'))
  }

  return all
}
