// The subcommands whose socket sends lines of stdin, or prints messages.

import { type Command, Option } from 'commander'
import { receive, send, sendAndReceive } from './exchange.ts'
import { addExecOption } from './exec-option.ts'
import { collect, parsePositive } from './parsing.ts'
import { reply, request } from './requests.ts'
import {
  addEndpointOptions,
  addFlowOptions,
  addFormatOptions,
  addInputOptions,
  addSecurityOptions,
  addTimeoutOptions,
  addWaitOption,
  createCommand,
  type Example,
  getDefaultAction,
} from './socket-command.ts'
import { SOCKET_TYPES, type TypeName } from './socket-types.ts'

export function createSocketCommands(): Command[] {
  return [
    ...['send', 'recv'].map(createGenericCommand),
    createSendCommand('push', 'Send each line to one of the connected PULL sockets.', [
      { command: 'seq 9 | czmq push tcp://127.0.0.1:5555', comment: 'sends nine messages' },
      {
        command: "czmq push tcp://127.0.0.1:5555 --exec 'zcat log.gz | sort'",
        comment: 'a stage whose failure reaches the receiver',
      },
    ]),
    createReceiveCommand('pull', 'Print the messages of PUSH sockets.', [
      { command: 'czmq pull tcp://127.0.0.1:5555 --count 9', comment: 'exits after nine messages' },
      { command: 'czmq pull tcp://127.0.0.1:5555 --senders 1', comment: 'exits after one complete input' },
    ]).addOption(createSendersOption()),
    createSendCommand('pub', 'Publish lines to all SUB sockets. Without subscribers, they are lost.', [
      { command: 'date | czmq pub tcp://127.0.0.1:5556 --wait 1', comment: 'waits for a subscriber' },
    ]),
    createReceiveCommand('sub', 'Print what PUB sockets publish.', [
      {
        command: 'czmq sub tcp://127.0.0.1:5556 --subscribe news',
        comment: 'only messages that begin with "news"',
      },
    ]).option('--subscribe <prefix>', 'receive only messages with this prefix (can be repeated)', collect),
    createRequestCommand(),
    createReplyCommand(),
    createDuplexCommand('dealer', 'Send lines and print replies, in any order.', [
      {
        command: 'seq 9 | czmq dealer tcp://127.0.0.1:5557 --count 9',
        comment: 'exits after nine replies',
      },
    ]),
    createDuplexCommand('router', 'Send and print lines that begin with the identity of the peer.', [
      { command: 'czmq router tcp://127.0.0.1:5557', comment: 'peers without an identity appear as 0x00…' },
    ]),
  ]
}

function createSendersOption(): Option {
  return new Option(
    '--senders <number>',
    'pull: exit after this many senders have ended; fail if one is lost',
  )
    .argParser(parsePositive)
    .conflicts('count')
}

const SENDING_TYPES = ['push', 'pub', 'pair', 'dealer', 'router']
const RECEIVING_TYPES = ['pull', 'sub', 'pair', 'dealer', 'router']

function createGenericCommand(name: string): Command {
  const sends = name === 'send'
  const command = sends
    ? createSendCommand('send', 'Send lines with a socket of any type that can send.', [
        {
          command: 'seq 9 | czmq send --type pair tcp://127.0.0.1:5558',
          comment: 'sends with a PAIR socket',
        },
      ])
    : createReceiveCommand('recv', 'Print messages that a socket of any type receives.', [
        { command: 'czmq recv --type pair @tcp://127.0.0.1:5558', comment: 'binds a PAIR socket' },
      ])

  const [defaultType = ''] = sends ? SENDING_TYPES : RECEIVING_TYPES
  const type = new Option('--type <type>', 'the type of the socket').choices(
    sends ? SENDING_TYPES : RECEIVING_TYPES,
  )
  if (!sends)
    command
      .option(
        '--subscribe <prefix>',
        'sub: receive only messages with this prefix (can be repeated)',
        collect,
      )
      .addOption(createSendersOption())

  return command
    .addOption(type.default(defaultType))
    .option('--identity <name>', 'the routing id of this socket, which a ROUTER sees')
    .action((endpoints, options) => (sends ? send : receive)(options.type, endpoints, options))
}

function createSendCommand(name: string, description: string, examples: Example[]): Command {
  const type = name as TypeName
  const command = addEndpointOptions(
    createCommand(name, description, ...examples),
    getDefaultAction(SOCKET_TYPES[type]),
  )
  addWaitOption(
    addFlowOptions(addExecOption(addInputOptions(addFormatOptions(command))), 'sent'),
    name === 'pub' ? 'subscriptions' : 'peers',
  )
  return addSecurityOptions(addTimeoutOptions(command)).action((endpoints, options) =>
    send(type, endpoints, options),
  )
}

function createReceiveCommand(name: string, description: string, examples: Example[]): Command {
  const type = name as TypeName
  const command = addEndpointOptions(
    createCommand(name, description, ...examples),
    getDefaultAction(SOCKET_TYPES[type]),
  )
  addFlowOptions(addFormatOptions(command), 'received')
  return addSecurityOptions(addTimeoutOptions(command)).action((endpoints, options) =>
    receive(type, endpoints, options),
  )
}

function createDuplexCommand(name: 'dealer' | 'router', description: string, examples: Example[]): Command {
  const command = addEndpointOptions(
    createCommand(name, description, ...examples),
    getDefaultAction(SOCKET_TYPES[name]),
  )
  addWaitOption(addFlowOptions(addInputOptions(addFormatOptions(command)), 'received'), 'peers')
  return addSecurityOptions(addTimeoutOptions(command))
    .option('--identity <name>', 'the routing id of this socket, which a ROUTER sees')
    .action((endpoints, options) => sendAndReceive(name, endpoints, options))
}

function createRequestCommand(): Command {
  const command = addEndpointOptions(
    createCommand('req', 'Send lines as requests, and print the reply to each.', {
      command: 'czmq req tcp://127.0.0.1:5559 --message hello --timeout 2s',
      comment: 'sends one request',
    }),
    'connect',
  )
  addWaitOption(addFlowOptions(addInputOptions(addFormatOptions(command)), 'answered'), 'peers')
  return addSecurityOptions(addTimeoutOptions(command))
    .option('--identity <name>', 'the routing id of this socket, which a ROUTER sees')
    .action(request)
}

function createReplyCommand(): Command {
  const command = addEndpointOptions(
    createCommand('rep', 'Print requests, and reply to each with a line of stdin.', {
      command: 'czmq rep tcp://127.0.0.1:5559 --echo',
      comment: 'sends each request back',
    }),
    'bind',
  )
  addFlowOptions(addInputOptions(addFormatOptions(command)), 'answered')
  return addSecurityOptions(addTimeoutOptions(command))
    .option('--echo', 'send each request back as its reply')
    .action(reply)
}
