// The fixture for one test of the matrix (see matrix.ts): its folders, servers and devices. A `Way` is the
// kind of connection through which the test reaches its device.

import { ok } from 'node:assert/strict'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Context, Nameserver } from '@czmq/remote'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { SSHD_USER } from '../../../../test/helpers/sshd-account.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Agent, type AgentOptions, devices } from '../../src/agent.ts'
import { type Device, device, Inventory, type Place } from '../../src/index.ts'
import { describeChildProcesses } from '../bed/processes.ts'
import { Router } from '../bed/router.ts'
import { Link } from './link.ts'

export type Way = 'openssh' | 'ssh2' | 'telnet' | 'jump' | 'jump-ssh2' | 'agent'
export type DriverName = 'linux' | 'cisco-ios' | 'junos'

/** The servers that all cells of a suite share. */
export interface Servers {
  readonly folder: string
  readonly sshd: { readonly port: number; readonly place: Place }
  readonly telnetd: { readonly port: number }
}

/**
 * The name of a file. While it contains a port, sshd connects each login to the mock router at that port,
 * instead of starting a shell.
 */
export const ROUTER_PORT_FILE = 'router-port'
/** Timeouts that are long enough not to expire during a test, even on a slow machine. */
const LONG_TIMEOUTS = { connectTimeout: 60_000, timeout: 60_000 }
const heartbeat = { timeout: 60_000 }
let cellCount = 0

export class Cell {
  readonly way: Way
  readonly name: string = `cell${++cellCount}x`
  /** `far` is a folder on the device, and `near` is a folder on the caller's machine. */
  readonly far: string
  readonly near: string
  readonly link: Link = new Link()
  router: Router = new Router()
  readonly agents: Agent[] = []
  readonly #servers: Servers
  readonly #cleanups: (() => unknown)[] = []
  #target: Place = { url: '' }
  #nameserver = ''
  #handover: Promise<unknown> = Promise.resolve()

  constructor(way: Way, servers: Servers) {
    this.way = way
    this.#servers = servers
    this.far = join(servers.folder, `${this.name}-far`)
    this.near = join(servers.folder, `${this.name}-near`)
    for (const each of [this.far, this.near]) mkdirSync(each)
  }

  /**
   * Starts the TCP relay and, unless the driver is `linux`, the mock router. Resolves to the device's target.
   */
  async createTarget(driver: DriverName = 'linux'): Promise<Place> {
    const { sshd, telnetd, folder } = this.#servers
    const { name, way, link } = this
    if (driver !== 'linux') {
      this.router = await new Router(driver).start()
      writeFileSync(join(folder, ROUTER_PORT_FILE), String(this.router.port))
    }
    if (way === 'telnet') {
      const port = await link.open(driver === 'linux' ? telnetd.port : this.router.port)
      return { url: `telnet://127.0.0.1:${port}`, name, driver }
    }
    const login = { ...sshd.place, knownHosts: join(folder, `known-${name}`) }
    const linked = { ...login, url: `ssh://${SSHD_USER}@127.0.0.1:${await link.open(sshd.port)}` }
    // Tests break the connection at the relay. With `jump`, the relay is between the client and the jump
    // host. With `jump-ssh2`, it is between the jump host and the device
    if (way === 'jump') return { ...login, name, driver, jump: [linked] }
    if (way === 'jump-ssh2') return { ...linked, name, driver, transport: 'ssh2', jump: [login] }
    return { ...linked, name, driver, transport: way === 'ssh2' ? 'ssh2' : 'openssh' }
  }

  /** Resolves to a device that uses the kind of connection in `this.way`. */
  async createDevice(
    driver: DriverName = 'linux',
    agentOptions: Partial<AgentOptions> = {},
  ): Promise<Device> {
    this.#target = await this.createTarget(driver)
    if (this.way !== 'agent') return this.#closeLater(device(this.#target, LONG_TIMEOUTS))
    await this.startNameserver()
    await this.startAgent(agentOptions)
    return this.createClient()
  }

  async createInventory(count: number): Promise<Inventory> {
    const target = await this.createTarget()
    const targets = Array.from({ length: count }, (_, at) => ({ ...target, name: `h${at}` }))
    const inventory = Inventory.of(targets, { defaults: LONG_TIMEOUTS })
    for (const { name } of inventory) this.#closeLater(inventory.get(name))
    return inventory
  }

  async startNameserver(): Promise<string> {
    const address = `ipc://${this.#servers.folder}/${this.name}`
    this.#nameserver = this.#closeLater(await Nameserver.start({ address, heartbeat, grace: 10 })).address
    return this.#nameserver
  }

  createContext(): Context {
    return this.#closeLater(new Context({ ...LONG_TIMEOUTS, nameserver: this.#nameserver, heartbeat }))
  }

  createClient(name: string = this.name): Device {
    return devices(this.createContext()).get(name)
  }

  async startAgent(options: Partial<AgentOptions> = {}): Promise<void> {
    const name = `${this.name}-${this.agents.length}`
    const agent = await Agent.start({
      nameserver: this.#nameserver,
      service: `/agent/${name}`,
      address: `ipc://${this.#servers.folder}/${name}`,
      devices: Inventory.of([this.#target], { defaults: LONG_TIMEOUTS }),
      ...{ grace: 1, lease: 600_000, heartbeat, ...options },
    })
    this.agents.push(this.#closeLater(agent))
    await agent.registered
  }

  /** Stops the agent, even during a command, and starts another. */
  replaceAgent(): Promise<unknown> {
    this.#handover = Promise.resolve(this.agents.at(-1)?.close()).then(() => this.startAgent())
    return this.#handover
  }

  #closeLater<T extends { close(): unknown }>(resource: T): T {
    this.#cleanups.push(() => resource.close())
    return resource
  }

  /** Closes the devices, and waits until the router has read all that was sent to it. */
  async drain(): Promise<void> {
    await this.#handover
    for (const cleanUp of this.#cleanups.splice(0).reverse()) await cleanUp()
    this.link.cutStalled()
    await until(() => this.router.sessions.size === 0)
  }

  /** Ends everything, and checks that no ssh process is left. */
  async end(): Promise<void> {
    try {
      await this.drain()
      if (isLinux)
        await until(() => !describeChildProcesses().includes(`known-${this.name}`), { interval: 50 })
    } finally {
      this.link.close()
      this.router.stop()
      for (const each of [this.far, this.near, join(this.#servers.folder, ROUTER_PORT_FILE)])
        rmSync(each, { recursive: true, force: true })
    }
  }
}

/** Resolves to the error of a call that must fail with one of these names. */
export async function failureOf(
  call: Promise<unknown>,
  ...names: string[]
): Promise<Error & { delivered: unknown }> {
  const outcome = await call.then(
    (value) => ({ name: `the result ${JSON.stringify(value)}` }),
    (error) => error,
  )
  ok(names.includes(outcome.name), `Expected ${names.join(' or ')}, not ${outcome.name}: ${outcome.message}`)
  return outcome
}
