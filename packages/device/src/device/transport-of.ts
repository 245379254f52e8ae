import { behaviourOf, findDriver } from '../drivers/registry.ts'
import { Keyring } from '../session/keyring.ts'
import type { Redactor } from '../session/redact.ts'
import type { Transport } from '../session/transport.ts'
import { InvalidUrl, UnsupportedProtocol } from '../target/errors.ts'
import type { Destination, Route } from '../target/place.ts'
import { isWindows } from '../target/platform.ts'
import type { Secret } from '../target/secret.ts'
import type { Channel, Request } from '../transport/channel.ts'
import { JumpHost } from '../transport/jump-host.ts'
import { Local } from '../transport/local.ts'
import { type OpenSshTarget, openSsh, tunnel } from '../transport/openssh/transport.ts'
import { Replay } from '../transport/replay.ts'
import { sshAnswers } from '../transport/ssh-questions.ts'
import { Ssh2 } from '../transport/ssh2/transport.ts'
import type { Stream } from '../transport/stream.ts'
import { Tcp } from '../transport/tcp.ts'
import { Telnet } from '../transport/telnet.ts'
import { TypedHop } from '../transport/typed-hop.ts'

/** The settings that all transports on the route to a device share. */
export interface TransportContext {
  device: string
  /** The secrets of the device itself. */
  keyring: Keyring
  redactor: Redactor
  connectTimeout: number
  settle: number
  /** Called with each host on the route that accepts the login. */
  reached(hop: string): void
}

/** A jump host or the device itself, with its own secrets. */
interface Stop {
  to: Destination
  keyring: Keyring
}

/**
 * Builds the unopened transport to a device. It tunnels through the hosts that forward connections. From the
 * first host that does not, it types ssh or telnet commands into a shell.
 */
export function transportOf({ hops, target }: Route, context: TransportContext): Transport {
  const secrets = [...hops, target].flatMap(secretsOf)
  const stops = [
    ...hops.map((to) => ({ to, keyring: new Keyring(to.secrets, to.hop, context.redactor) })),
    { to: target, keyring: context.keyring },
  ]
  let jump: JumpHost | null = null
  let last: { stop: Stop; transport: Transport } | null = null
  for (const stop of stops) {
    if (last !== null) last = { stop, transport: typed(last.stop, last.transport, stop, context) }
    else if (stop.to !== target && leadsOn(stop.to)) jump = jumpHost(stop, { jump, secrets }, context)
    else last = { stop, transport: direct(stop, { jump, secrets }, context) }
  }
  if (last === null) throw new InvalidUrl('The list of targets does not end with a device')
  return last.transport
}

/**
 * Returns a function that connects to the device and runs a request instead of a terminal.
 *
 * @throws UnsupportedProtocol unless the device is reached by ssh, directly or through tunnels
 */
export function channelsOf(
  { hops, target }: Route,
  context: TransportContext,
): (request: Request) => Channel {
  const typedAt = hops.find((each) => !leadsOn(each))
  if (target.address.protocol !== 'ssh')
    throw new UnsupportedProtocol(
      `Files are copied over ssh, but ${context.device} is reached by ${target.address.protocol}`,
    )
  if (typedAt !== undefined)
    throw new UnsupportedProtocol(
      `Files cannot be copied through the shell of ${typedAt.hop}. A jump host has to forward connections`,
    )
  const secrets = [...hops, target].flatMap(secretsOf)
  return (request) => {
    const stopAt = (to: Destination): Stop => ({
      to,
      keyring: new Keyring(to.secrets, to.hop, context.redactor),
    })
    const jump = hops.reduce<JumpHost | null>(
      (before, to) => jumpHost(stopAt(to), { jump: before, secrets }, context),
      null,
    )
    context.keyring.begin()
    return ssh({ to: target, keyring: context.keyring }, { jump, secrets, request }, context)
  }
}

type Way = Pick<OpenSshTarget, 'jump' | 'secrets' | 'request'>

/** Returns whether a host forwards connections. */
function leadsOn({ address, onward }: Destination): boolean {
  return address.protocol === 'ssh' && onward !== 'shell'
}

function jumpHost(stop: Stop, way: Way, context: TransportContext): JumpHost {
  const { hop, transport } = stop.to
  if (transport === 'ssh2')
    throw new InvalidUrl(
      `The transport of ${hop} is ssh2, which forwards no connections. Leave it out there.`,
    )
  const reached = () => context.reached(hop)
  return new JumpHost({ ...sshTarget(stop, context), ...way }, secretsOf(stop.to), reached)
}

/** Creates a transport that connects from this machine, or through a forwarding jump host. */
function direct(stop: Stop, way: Way, context: TransportContext): Transport {
  const { address, hop } = stop.to
  const about = { device: context.device, hop }
  const { secrets } = way
  if (address.protocol === 'ssh') return ssh(stop, way, context)
  if (address.protocol === 'replay') return new Replay({ file: address.host, about, keyring: stop.keyring })
  if (address.protocol === 'local') {
    const command = address.host.split(/\s+/).filter((word) => word !== '')
    return new Local({ command, secrets, about })
  }
  return new Telnet(connector(stop, way, context)(address.host, address.port ?? 23))
}

function ssh(stop: Stop, way: Way, context: TransportContext): Channel {
  const target = { ...sshTarget(stop, context), ...way }
  if (stop.to.transport !== 'ssh2' && !isWindows) return openSsh(target)
  return new Ssh2({ ...target, connect: connector(stop, way, context) })
}

function connector(
  { to: { hop } }: Stop,
  { jump, secrets }: Way,
  { connectTimeout, device }: TransportContext,
): (host: string, port: number) => Stream {
  return (host, port) => {
    const to = { host, port, connectTimeout, about: { device, hop } }
    return jump === null ? new Tcp(to) : tunnel({ ...to, secrets, jump })
  }
}

/** Creates a transport that connects by typing a command into the previous host's shell. */
function typed(from: Stop, transport: Transport, next: Stop, context: TransportContext): Transport {
  const { device, redactor, connectTimeout, settle } = context
  const behaviour = behaviourOf(findDriver(from.to.driver))
  const { address, hostKey = 'new', hop } = next.to
  return new TypedHop({
    session: { transport, behaviour, keyring: from.keyring, redactor, connectTimeout, settle },
    hop: from.to.hop,
    address,
    isStrict: hostKey === 'known',
    answer: sshAnswers(next.keyring, hostKey, hop),
    about: { device, hop },
    reached: () => context.reached(from.to.hop),
  })
}

function sshTarget({ to, keyring }: Stop, context: TransportContext): Omit<OpenSshTarget, keyof Way> {
  const { address, hop, hostKey = 'new', legacy, identity, knownHosts, sshConfig } = to
  const { device, connectTimeout } = context
  return {
    ...{ address, hostKey, legacy, identity, knownHosts, sshConfig, connectTimeout },
    answer: sshAnswers(keyring, hostKey, hop),
    about: { device, hop },
  }
}

/** Returns a destination's secrets, except the user name, which is not confidential. */
function secretsOf({ secrets }: Destination): Secret[] {
  return Object.entries(secrets).flatMap(([name, each]) => (name === 'user' ? [] : [each]))
}
