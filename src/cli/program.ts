import { Command, Option } from 'commander'
import { beacon } from './beacon.ts'
import { bench } from './bench.ts'
import { converse, receive, send } from './exchange.ts'
import { info } from './info.ts'
import { keygen } from './keygen.ts'
import { monitor } from './monitor.ts'
import { ownVersion } from './own-version.ts'
import { count, duration, markedEndpoint, port, positive, several } from './parsing.ts'
import { ENDS, PROXY_KINDS, proxy } from './proxy.ts'
import { reply, request } from './requests.ts'
import {
  ALLOW_EXPOSED,
  command,
  type Example,
  wayOf,
  withEndpoints,
  withFlow,
  withFormat,
  withInput,
  withSecurity,
  withTimes,
  withWait,
} from './socket-command.ts'
import { TYPES, type TypeName } from './socket-types.ts'

/** Builds the `czmq` command with all its subcommands. */
export function program(): Command {
  const czmq = new Command('czmq')
    .description('ZeroMQ in the shell: sockets whose messages are lines of stdin and stdout')
    .version(ownVersion(), '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    // Otherwise a subcommand's option value that starts with -V, such as a key, would print the version
    .enablePositionalOptions()
    .showHelpAfterError('(--help lists all options)')
    .addHelpText('after', AFTERWORD)
  for (const each of [...tools(), ...socketCommands(), ...services()])
    czmq.addCommand(each.copyInheritedSettings(czmq).helpOption('-h, --help', 'print this help'))
  return exiting(czmq)
}

const AFTERWORD = `
Examples:
  seq 1000 | czmq push tcp://127.0.0.1:5555    # each line is a message
  czmq pull tcp://127.0.0.1:5555 > lines       # receives the lines

Exit codes: 0, 1 after a failure, 2 for wrong usage; a signal ends it like any other program.`

/** Makes a command and all its subcommands throw instead of calling `process.exit`. */
function exiting(each: Command): Command {
  each.exitOverride()
  for (const inner of each.commands) exiting(inner)
  return each
}

function tools(): Command[] {
  return [
    command('info', 'Print versions, the library that was loaded, and what it can do.', {
      command: 'czmq info --json',
      what: 'for programs',
    })
      .option('-j, --json', 'as JSON')
      .action(info),
    command('keygen', 'Make a CURVE certificate: FILE with the public key, FILE_secret with both.', {
      command: 'czmq keygen keys/ada --meta name=Ada',
      what: 'keys/ada and keys/ada_secret (mode 0600)',
    })
      .argument('<file>', 'the public file; existing ones are not overwritten')
      .option('--meta <name=value>', 'metadata of the certificate (can be repeated)', several)
      .option('-j, --json', 'print JSON instead of the public key')
      .action(keygen),
  ]
}

function socketCommands(): Command[] {
  return [
    ...['send', 'recv'].map(general),
    sender('push', 'Send each line to one of the connected PULL sockets.', [
      { command: 'seq 9 | czmq push tcp://127.0.0.1:5555', what: 'nine messages' },
    ]),
    receiver('pull', 'Print the messages of PUSH sockets.', [
      { command: 'czmq pull tcp://127.0.0.1:5555 --count 9', what: 'nine messages, then it ends' },
    ]),
    sender('pub', 'Publish lines to all SUB sockets. Without subscribers, they are lost.', [
      { command: 'date | czmq pub tcp://127.0.0.1:5556 --wait 1', what: 'waits for a subscriber' },
    ]),
    receiver('sub', 'Print what PUB sockets publish.', [
      { command: 'czmq sub tcp://127.0.0.1:5556 --subscribe news', what: 'what begins with "news"' },
    ]).option('--subscribe <prefix>', 'only messages that begin with this (can be repeated)', several),
    requester(),
    replier(),
    conversation('dealer', 'Send lines and print replies, in any order.', [
      {
        command: 'seq 9 | czmq dealer tcp://127.0.0.1:5557 --count 9',
        what: 'until nine replies were received',
      },
    ]),
    conversation('router', 'Send and print lines that begin with the identity of the peer.', [
      { command: 'czmq router tcp://127.0.0.1:5557', what: 'peers without a name are called 0x00…' },
    ]),
  ]
}

const SENDING = ['push', 'pub', 'pair', 'dealer', 'router']
const RECEIVING = ['pull', 'sub', 'pair', 'dealer', 'router']

function general(name: string): Command {
  const sends = name === 'send'
  const made = sends
    ? sender('send', 'Send lines with a socket of any type that can send.', [
        { command: 'seq 9 | czmq send --type pair tcp://127.0.0.1:5558', what: 'by a PAIR' },
      ])
    : receiver('recv', 'Print messages that a socket of any type receives.', [
        { command: 'czmq recv --type pair @tcp://127.0.0.1:5558', what: 'by a PAIR that binds' },
      ])
  const [standard = ''] = sends ? SENDING : RECEIVING
  const type = new Option('--type <type>', 'the type of the socket').choices(sends ? SENDING : RECEIVING)
  if (!sends)
    made.option('--subscribe <prefix>', 'sub: only messages that begin with this (can be repeated)', several)
  return made
    .addOption(type.default(standard))
    .option('--identity <name>', 'the routing id of this socket, which a ROUTER sees')
    .action((endpoints, options) => (sends ? send : receive)(options.type, endpoints, options))
}

function sender(name: string, sentence: string, examples: Example[]): Command {
  const type = name as TypeName
  const made = withEndpoints(command(name, sentence, ...examples), wayOf(TYPES[type]))
  withWait(withFlow(withInput(withFormat(made)), 'sent'), name === 'pub' ? 'subscriptions' : 'peers')
  return withSecurity(withTimes(made)).action((endpoints, options) => send(type, endpoints, options))
}

function receiver(name: string, sentence: string, examples: Example[]): Command {
  const type = name as TypeName
  const made = withEndpoints(command(name, sentence, ...examples), wayOf(TYPES[type]))
  withFlow(withFormat(made), 'received')
  return withSecurity(withTimes(made)).action((endpoints, options) => receive(type, endpoints, options))
}

function conversation(name: 'dealer' | 'router', sentence: string, examples: Example[]): Command {
  const made = withEndpoints(command(name, sentence, ...examples), wayOf(TYPES[name]))
  withWait(withFlow(withInput(withFormat(made)), 'received'), 'peers')
  return withSecurity(withTimes(made))
    .option('--identity <name>', 'the routing id of this socket, which a ROUTER sees')
    .action((endpoints, options) => converse(name, endpoints, options))
}

function requester(): Command {
  const made = withEndpoints(
    command('req', 'Send lines as requests, and print the reply to each.', {
      command: 'czmq req tcp://127.0.0.1:5559 --message hello --timeout 2s',
      what: 'one request',
    }),
    'connect',
  )
  withWait(withFlow(withInput(withFormat(made)), 'answered'), 'peers')
  return withSecurity(withTimes(made))
    .option('--identity <name>', 'the routing id of this socket, which a ROUTER sees')
    .action(request)
}

function replier(): Command {
  const made = withEndpoints(
    command('rep', 'Print requests, and reply to each with a line of stdin.', {
      command: 'czmq rep tcp://127.0.0.1:5559 --echo',
      what: 'sends each request back',
    }),
    'bind',
  )
  withFlow(withInput(withFormat(made)), 'answered')
  return withSecurity(withTimes(made)).option('--echo', 'send each request back as its reply').action(reply)
}

function services(): Command[] {
  return [proxyCommand(), monitorCommand(), beaconCommand(), benchCommand()]
}

function proxyCommand(): Command {
  const made = command('proxy', 'Forward messages between two endpoints, in both directions.', {
    command: 'czmq proxy tcp://127.0.0.1:5560 tcp://127.0.0.1:5561',
    what: 'clients and workers connect',
  })
    .argument('<front-end>', 'where clients connect; ">" before it connects instead of binding', markedOne)
    .argument('<back-end>', 'where workers connect', markedOne)
    .addOption(
      new Option('--type <types>', 'the types of its sockets').choices(PROXY_KINDS).default('router-dealer'),
    )
    .option('--capture <endpoint>', 'publish a copy of every message here', markedOne)
    .option('-v, --verbose', 'print on stderr when peers connect and disconnect')
    .option('-q, --quiet', 'show no progress on a terminal')
    .option('--certificate <file>', 'CURVE: the certificate of this socket, made by "czmq keygen"')
    .option('--allow-exposed', ALLOW_EXPOSED)
  for (const [end, socket] of Object.entries(ENDS))
    made
      .option(
        `--${end}-allow <who>`,
        `CURVE: clients allowed to connect to the ${socket}: a folder or files of certificates, or "*" (can be repeated)`,
        several,
      )
      .option(
        `--${end}-server-key <key>`,
        `CURVE: public key of the server that the ${socket} connects to, or its file`,
      )
  return made.action(proxy)
}

function markedOne(text: string): string {
  return markedEndpoint(text, [])[0] ?? text
}

const MONITOR = 'Print the events of a connection to an endpoint: connected, disconnected, and why it fails.'

function monitorCommand(): Command {
  const made = withEndpoints(
    command(
      'monitor',
      `${MONITOR}
It connects as an ordinary peer, with a compatible socket type: push for a PULL, sub for a PUB.`,
      {
        command: 'czmq monitor tcp://127.0.0.1:5555 --type push',
        what: 'the type must be compatible with the peer',
      },
    ),
    'connect',
  )
  const type = new Option('--type <type>', 'the type of its socket').choices(Object.keys(TYPES))
  return withSecurity(made)
    .summary(MONITOR)
    .addOption(type.makeOptionMandatory())
    .option('--take', 'allow a type that receives messages of other peers, which are lost')
    .option('-j, --json', 'a JSON object for each event')
    .option('-n, --count <number>', 'end after this number of events', count)
    .option(
      '-t, --timeout <time>',
      'give up if there is no event for this time; attempts to connect are events, too',
      duration,
    )
    .action(monitor)
}

function beaconCommand(): Command {
  return command('beacon', 'Announce a text in the local network, and print the announcements of others.', {
    command: 'czmq beacon --port 9999 --publish "service 49152"',
    what: 'once a second',
  })
    .requiredOption('-p, --port <port>', 'the UDP port', port)
    .option(
      '--publish <text>',
      'announce this text; nothing is printed then, unless you also use --subscribe',
    )
    .option('--interval <time>', 'time between announcements', duration, 1000)
    .option('--subscribe <prefix>', 'print announcements that begin with this')
    .option('--interface <name>', 'the network interface: its name or address; "*" for all')
    .option('--group <address>', 'use this multicast group instead of broadcast')
    .option('-j, --json', 'a JSON object for each announcement')
    .option('-x, --hex', 'print bytes as hexadecimal')
    .option('-n, --count <number>', 'end after this number of announcements', count)
    .option('-t, --timeout <time>', 'give up if nothing is announced for this time', duration)
    .action(beacon)
}

function benchCommand(): Command {
  const all = command('bench', 'Measure throughput and latency against any peer.', {
    command: 'czmq bench receive tcp://127.0.0.1:5562 & czmq bench send tcp://127.0.0.1:5562',
    what: 'throughput',
  })
  const roles = [
    ['send', 'Send messages with a PUSH, until the system of the peer has the last one.', 1_000_000, false],
    ['receive', 'Receive messages with a PULL, and print messages per second.', 1_000_000, true],
    ['request', 'Send requests with a REQ, and print how long round trips take.', 10_000, false],
    ['reply', 'Reply to requests with a REP.', 10_000, true],
  ] as const
  for (const [role, sentence, number, binds] of roles) {
    const example = { command: `czmq bench ${role} tcp://127.0.0.1:5562 --json`, what: 'for programs' }
    const made = withSecurity(
      withTimes(withEndpoints(command(role, sentence, example), binds ? 'bind' : 'connect')),
    )
    made
      .option('-n, --count <number>', 'number of messages; must be the same on both sides', positive, number)
      .option('--size <bytes>', 'the size of a message', count, 64)
      .option('-j, --json', 'print JSON')
      .action((endpoints, options) => bench(role, endpoints, options))
    all.addCommand(made.helpOption('-h, --help', 'print this help'))
  }
  return all
}
