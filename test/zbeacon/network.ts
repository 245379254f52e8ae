import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import koffi from 'koffi'
import { C, zmq } from '../../src/index.ts'
import { describeOnLinux, isLinux } from '../helpers/linux.ts'
import { describeIf } from '../helpers/skip.ts'

/** Isolated test networks, made of network namespaces on a bridge. */

/** One host: a network namespace. */
export interface Host {
  /** For `ip netns exec`. */
  readonly name: string
  readonly address: string
}

/** The interface that connects a host to the others. Its only other one is `lo`. */
export const INTERFACE = 'net0'
export const BROADCAST = '10.77.0.255'
const HUB = 0
const CLONE_NEWNET = 0x40000000

function ip(...args: string[]): void {
  execFileSync('ip', args, { stdio: ['ignore', 'ignore', 'pipe'] })
}

function nameOf(host: number): string {
  return `czmq-${process.pid}-${host}`
}

/** Returns why this machine cannot create networks, or null if it can. */
function findSkipReason(): string | null {
  if (!isLinux) return 'network namespaces exist on Linux only'
  if (process.getuid?.() !== 0) return 'making network namespaces needs root'
  try {
    const network = makeNetwork(1)
    network.remove()
    return null
  } catch (error) {
    return `network namespaces cannot be made: ${error instanceof Error ? error.message.trim() : error}`
  }
}

/** An isolated network. */
export interface Network {
  readonly hosts: Host[]
  remove: () => void
}

/** Creates a network of `count` hosts: 10.77.0.1, 10.77.0.2, … */
export function makeNetwork(count: number): Network {
  const names = Array.from({ length: count + 1 }, (_, index) => nameOf(index))
  const remove = () => names.forEach(removeNamespace)
  remove()
  try {
    for (const name of names) ip('netns', 'add', name)
    ip('-n', nameOf(HUB), 'link', 'add', 'bridge', 'type', 'bridge')
    ip('-n', nameOf(HUB), 'link', 'set', 'bridge', 'up')
    const hosts = Array.from({ length: count }, (_, index) => connect(index + 1))
    return { hosts, remove }
  } catch (error) {
    remove()
    throw error
  }
}

function removeNamespace(name: string): void {
  try {
    ip('netns', 'del', name)
  } catch {
    // The namespace was not created
  }
}

function connect(number: number): Host {
  const [name, port] = [nameOf(number), `port${number}`]
  const address = `10.77.0.${number}`
  const pair = ['link', 'add', INTERFACE, 'netns', name, 'type', 'veth', 'peer', 'name', port]
  ip(...pair, 'netns', nameOf(HUB))
  ip('-n', nameOf(HUB), 'link', 'set', port, 'master', 'bridge', 'up')
  ip('-n', name, 'addr', 'add', `${address}/24`, 'brd', BROADCAST, 'dev', INTERFACE)
  ip('-n', name, '-6', 'addr', 'add', `fd77::${number}/64`, 'nodad', 'dev', INTERFACE)
  for (const each of ['lo', INTERFACE]) ip('-n', name, 'link', 'set', each, 'up')
  return { name, address }
}

/** Deletes a host's interface. */
export function unplug(host: Host): void {
  ip('-n', host.name, 'link', 'del', INTERFACE)
}

/** Restores a host's interface. */
export function plugIn(host: Host): void {
  connect(Number(host.name.split('-').at(-1)))
}

/**
 * Moves this thread to a host, including the sockets and processes that it creates from now on. Returns a
 * function that moves it back. libzmq's I/O threads do not move, so those of the shared context are started
 * first.
 */
export function enter(host: Host): () => void {
  C.zsock_destroy([C.zsock_new(zmq.PAIR)])
  const home = openSync('/proc/thread-self/ns/net', 'r')
  setNamespace(`/run/netns/${host.name}`)
  return () => {
    moveTo(home)
    closeSync(home)
  }
}

/** Runs the calling suite on the first host of a new network. Returns a function that returns the network. */
export function useNetwork(hostCount = 1): () => Network {
  let network: Network
  let leave: () => void
  before(() => {
    network = makeNetwork(hostCount)
    leave = enter(network.hosts[0] ?? assert.fail())
  })
  after(() => {
    leave()
    network.remove()
  })
  return () => network
}

function setNamespace(path: string): void {
  const descriptor = openSync(path, 'r')
  try {
    moveTo(descriptor)
  } finally {
    closeSync(descriptor)
  }
}

function moveTo(descriptor: number): void {
  const setns = koffi.load(null).func('int setns(int, int)')
  if (setns(descriptor, CLONE_NEWNET) !== 0) throw new Error(`setns: errno ${koffi.errno()}`)
}

const reason = findSkipReason()

export const canMakeNetworks: boolean = reason === null

/** `describe` for tests that need networks; they are skipped if none can be created. */
export function describeNetwork(title: string, body: (this: Mocha.Suite) => void): void {
  if (isLinux) describeIf(`network namespaces (${reason})`, canMakeNetworks)(title, body)
  else describeOnLinux(title, body)
}
