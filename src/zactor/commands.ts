import { invalidValue } from '../common/errors.ts'
import type { Zgossip, Zmonitor } from '../handles/socket-kinds.ts'
import * as zmq from '../raw/generated/constants.ts'
import * as zgossip from '../zgossip/index.ts'
import * as zmonitor from '../zmonitor/index.ts'
import * as zproxy from '../zproxy/index.ts'

/**
 * Runs a command, and returns the reply that the C actor would send. The called function validates the
 * arguments.
 */
type Command<Actor> = (self: Actor, args: readonly string[]) => readonly string[] | null

interface CommandEntry<Actor> {
  /** The minimum and maximum number of arguments. */
  readonly min: number
  readonly max: number
  readonly run: Command<Actor>
}

/** The socket types, by their names in CZMQ. */
const SOCKET_TYPES: Readonly<Record<string, number>> = {
  PAIR: zmq.PAIR,
  PUB: zmq.PUB,
  SUB: zmq.SUB,
  REQ: zmq.REQ,
  REP: zmq.REP,
  DEALER: zmq.DEALER,
  ROUTER: zmq.ROUTER,
  PULL: zmq.PULL,
  PUSH: zmq.PUSH,
  XPUB: zmq.XPUB,
  XSUB: zmq.XSUB,
}

function parseSocketType(name: string): number {
  const type = Object.hasOwn(SOCKET_TYPES, name) ? SOCKET_TYPES[name] : undefined
  if (type === undefined) throw invalidValue('args[0]', "must be the name of a socket type, such as 'PULL'")
  return type
}

function parseSide(name: string): zproxy.Side {
  if (name === 'FRONTEND') return 'frontend'
  if (name === 'BACKEND') return 'backend'
  throw invalidValue('args[0]', "must be 'FRONTEND' or 'BACKEND'")
}

function defineCommand<Actor>(
  min: number,
  max: number,
  run: (self: Actor, ...args: string[]) => unknown,
): CommandEntry<Actor> {
  return {
    min,
    max,
    run: (self, args) => {
      run(self, ...args)
      return null
    },
  }
}

function defineQuery<Actor>(name: string, ask: (self: Actor) => number): CommandEntry<Actor> {
  return { min: 0, max: 0, run: (self) => [name, String(ask(self))] }
}

type CommandTable<Actor> = Readonly<Record<string, CommandEntry<Actor>>>
const UNLIMITED = Number.POSITIVE_INFINITY

const PROXY_COMMANDS: CommandTable<zproxy.Zproxy> = {
  VERBOSE: defineCommand(0, 0, zproxy.verbose),
  FRONTEND: defineCommand(2, UNLIMITED, (self, type = '', endpoints = '', ...topics) =>
    zproxy.frontend(self, parseSocketType(type), endpoints, ...topics),
  ),
  BACKEND: defineCommand(2, UNLIMITED, (self, type = '', endpoints = '', ...topics) =>
    zproxy.backend(self, parseSocketType(type), endpoints, ...topics),
  ),
  CAPTURE: defineCommand(1, 1, zproxy.capture),
  PAUSE: defineCommand(0, 0, zproxy.pause),
  RESUME: defineCommand(0, 0, zproxy.resume),
  DOMAIN: defineCommand(2, 2, (self, side = '', name = '') => zproxy.domain(self, parseSide(side), name)),
  PLAIN: defineCommand(1, 1, (self, side = '') => zproxy.plain(self, parseSide(side))),
  CURVE: defineCommand(3, 3, (self, side = '', publicKey = '', secretKey = '') =>
    zproxy.curve(self, parseSide(side), publicKey, secretKey),
  ),
}

const GOSSIP_COMMANDS: CommandTable<Zgossip> = {
  VERBOSE: defineCommand(0, 0, zgossip.verbose),
  BIND: defineCommand(1, 1, zgossip.bind),
  CONNECT: defineCommand(1, 2, zgossip.connect),
  PUBLISH: defineCommand(2, 2, zgossip.publish),
  STATUS: defineQuery('STATUS', zgossip.status),
  PORT: defineQuery('PORT', zgossip.port),
  'SET PUBLICKEY': defineCommand(1, 1, zgossip.setPublickey),
  'SET SECRETKEY': defineCommand(1, 1, zgossip.setSecretkey),
  'ZAP DOMAIN': defineCommand(1, 1, zgossip.zapDomain),
}

const MONITOR_COMMANDS: CommandTable<Zmonitor> = {
  VERBOSE: defineCommand(0, 0, zmonitor.verbose),
  LISTEN: defineCommand(1, UNLIMITED, (self, ...events) =>
    zmonitor.listen(self, ...(events as zmonitor.ZmonitorEventName[])),
  ),
  START: defineCommand(0, 0, zmonitor.start),
}

/** The commands of each actor class. */
export const COMMANDS = { zproxy: PROXY_COMMANDS, zgossip: GOSSIP_COMMANDS, zmonitor: MONITOR_COMMANDS }

/** Runs a command. Throws if it is unknown or has the wrong number of arguments. */
export function runCommand<Actor>(
  table: CommandTable<Actor>,
  self: Actor,
  command: string,
  args: readonly string[],
): readonly string[] | null {
  const found = Object.hasOwn(table, command) ? table[command] : undefined
  if (!found) throw invalidValue('command', `must be one of ${Object.keys(table).join(', ')}`)
  if (args.length < found.min || args.length > found.max)
    throw invalidValue(
      'args',
      `must contain ${describeRange(found)} strings for ${command}, but there are ${args.length}`,
    )
  return found.run(self, args)
}

function describeRange({ min, max }: { min: number; max: number }): string {
  if (min === max) return String(min)
  return max === UNLIMITED ? `${min} or more` : `${min} to ${max}`
}
