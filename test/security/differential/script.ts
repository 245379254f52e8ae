import assert from 'node:assert/strict'
import {
  type AuthenticationHandler,
  Authenticator,
  type Certificate,
  Context,
  curveServer,
  Pull,
  types,
} from '../../../src/index.ts'
import { isPatched } from '../../helpers/patched.ts'
import type { Random } from '../../helpers/random.ts'
import { service } from '../scene.ts'
import { attempt, type Target } from './attempt.ts'
import { type AnyAuthenticator, type Level, openInC, openZauth, wrapObject } from './authenticators.ts'
import { Files, PASSWORDS } from './files.ts'
import {
  type Client,
  type Clients,
  deniesAllowed,
  entriesOf,
  expectedResult,
  needsAuthenticator,
  PEOPLE,
  type Person,
  type RANGES,
  type Server,
  type State,
} from './model.ts'

/** Sends a command to `zauth.c`, and returns the fields of its reply. */
export type AskC = (...fields: (string | number)[]) => Promise<string[]>

/** What the scripts have tried, so that the test can check that they reach the interesting cases. */
export interface Counts {
  attempts: number
  accepted: number
  comparedWithC: number
  inSharedDomain: number
}

export interface ScriptOptions {
  readonly level: Level
  readonly random: Random
  readonly folder: string
  /**
   * Null for the level `classes`, which cannot be compared with libczmq, because libczmq lacks domains and
   * handlers.
   */
  readonly askC: AskC | null
  readonly counts: Counts
}

interface OpenServer extends Server {
  readonly id: number
  readonly socket: Pull
  readonly ours: Target
  readonly theirs: Target | null
}

const STEP_COUNT = 16
const MAX_SERVERS = 3

/** A random series of configuration changes. After each change, clients try to connect to all servers. */
export class Script {
  readonly #options: ScriptOptions
  readonly #random: Random
  readonly #files: Files
  readonly #context = new Context()
  readonly #clientContext = new Context()
  readonly #servers: OpenServer[] = []
  readonly #state: State = {
    authenticator: null,
    folders: new Map(),
    passwords: new Map(),
  }
  readonly #log: string[] = []
  #authenticator: AnyAuthenticator | null = null
  #lastServerId = 0

  constructor(options: ScriptOptions) {
    this.#options = options
    this.#random = options.random
    this.#files = new Files(options.folder, this.#state, options.random)
  }

  async run(): Promise<void> {
    const files = this.#files
    try {
      this.#log.push(files.replaceFolder('A', false), files.replaceFolder('B', false))
      this.#log.push(files.putPassword('P'), files.putPassword('Q'), await this.#open())
      for (let count = 0; count < STEP_COUNT; count++) {
        const line = await this.#pickStep()()
        if (line !== null) this.#log.push(line)
        const isComparable = await this.#refreshC()
        for (const server of this.#servers) await this.#probe(server, isComparable)
      }
    } finally {
      while (this.#servers.length > 0) await this.#closeServer()
      await this.#close()
      for (const each of [this.#context, this.#clientContext]) each.close()
    }
  }

  #pickStep(): () => string | null | Promise<string | null> {
    const files = this.#files
    if (this.#servers.length === 0 || this.#random.chance(20)) return () => this.#serve()
    if (!this.#authenticator && this.#random.chance(60)) return () => this.#open()
    if (this.#random.chance(25))
      return this.#random.pick(
        () => this.#setCurve(),
        () => this.#setCurve(),
        () => this.#setPlain(),
      )
    return this.#random.pick<() => string | null | Promise<string | null>>(
      () => this.#close(),
      async () => `${await this.#close()}; ${await this.#open()}`,
      () => this.#closeServer(),
      () => this.#addRange(),
      () => this.#setHandler(),
      () => files.putKey(),
      () => files.removeKey(),
      () => files.replaceFolder(),
      () => (this.#random.chance(20) ? files.removePasswords() : files.putPassword()),
    )
  }

  async #open(): Promise<string> {
    const context = this.#context
    const open = { C: openInC, zauth: openZauth, classes: () => wrapObject(new Authenticator({ context })) }
    this.#adopt(open[this.#options.level](context))
    await this.#options.askC?.('open')
    const settings = [this.#setPlain, this.#setCurve].filter(() => this.#random.chance(60))
    return ['open', ...settings.map((each) => each.call(this))].join('; ')
  }

  #adopt(authenticator: AnyAuthenticator): void {
    this.#authenticator = authenticator
    this.#state.authenticator ??= {
      rules: [],
      plain: new Map(),
      curve: new Map(),
      rejects: null,
    }
  }

  async #close(): Promise<string> {
    this.#authenticator?.close()
    if (this.#authenticator && isPatched) for (const each of this.#servers) each.hasLostAuthenticator = true
    this.#authenticator = this.#state.authenticator = null
    for (const { own } of this.#servers) if (own) own.allow = null
    await this.#options.askC?.('close')
    return 'close'
  }

  async #addRange(): Promise<string | null> {
    const state = this.#state.authenticator
    if (!state) return null
    const list = this.#random.pick<'allow' | 'deny'>('allow', 'deny')
    const { askC } = this.#options
    // Use single addresses when comparing with libczmq, which does not support ranges
    const range: keyof typeof RANGES =
      askC || this.#random.chance(50)
        ? this.#random.pick('127.0.0.1', '192.0.2.1')
        : this.#random.pick('127.0.0.0/30', '127.0.0.2/31')
    this.#authenticator?.[list](range)
    state.rules.push({ action: list, range })
    await askC?.(list.toUpperCase(), range)
    return `${list} ${range}`
  }

  #pickDomain(): string {
    if (this.#options.askC || this.#random.chance(50)) return '*'
    return this.#random.pick('x', 'y', ...this.#servers.map(({ domain }) => domain)) || '*'
  }

  #setPlain(): string | null {
    const [domain, file] = [this.#random.pick('*', this.#pickDomain()), this.#random.pick('P', 'Q')]
    if (!this.#authenticator || !this.#state.passwords.has(file)) return null
    this.#authenticator.plain(domain, this.#files.path(file))
    this.#state.authenticator?.plain.set(domain, file)
    return `plain ${file} for ${domain}`
  }

  #setCurve(): string | null {
    if (!this.#authenticator) return null
    const [domain, { clients, argument }] = [this.#pickDomain(), this.#pickClients()]
    if (domain === '*' && this.#isBypassed()) {
      assert.throws(() => this.#authenticator?.curve(domain, argument), { code: 'ERR_INVALID_ARG_VALUE' })
      return null
    }
    this.#authenticator.curve(domain, argument)
    this.#state.authenticator?.curve.set(domain, clients)
    for (const each of this.#servers) if (each.own && each.domain === domain) each.own.allow = clients
    return `curve ${JSON.stringify(clients)} for ${domain}`
  }

  /** Whether a setting for all domains would miss the sockets of `curveServer`, and reach no other. */
  #isBypassed(): boolean {
    const isReached = ({ own, mechanism, domain }: Server) =>
      !own && mechanism === 'CURVE' && !this.#state.authenticator?.curve.has(domain)
    return this.#servers.some(({ own }) => own) && !this.#servers.some(isReached)
  }

  #pickClients(): { clients: Clients; argument: string | Certificate[] } {
    const folder = this.#random.pick('A', 'B')
    if (this.#random.chance(25) || !this.#state.folders.has(folder))
      return { clients: { any: true }, argument: '*' }
    if (this.#options.askC || this.#random.chance(50))
      return { clients: { folder }, argument: this.#files.path(folder) }
    const entry = this.#files.newEntry()
    return {
      clients: { list: [entry] },
      argument: [PEOPLE[entry.person].toPublic().withMetadata({ name: entry.name })],
    }
  }

  #setHandler(): string | null {
    const [object, state] = [this.#authenticator?.object, this.#state.authenticator]
    if (!object || !state) return null
    state.rejects = this.#random.chance(30) ? null : this.#files.pickPerson()
    object.use(null).use(state.rejects && rejecting(state.rejects))
    return `the handler rejects ${state.rejects}`
  }

  async #serve(): Promise<string> {
    if (this.#servers.length === MAX_SERVERS) this.#log.push(await this.#closeServer())
    const mechanism = this.#random.pick('NULL', 'PLAIN', 'CURVE', 'CURVE', 'CURVE', 'CURVE')
    const name = this.#random.pick('', 'x', 'x', 'x', 'y')
    // Beside address rules, a server without a mechanism or domain must say that it is open
    const zapDomain = name || (mechanism === 'NULL' ? '' : null)
    const socket = new Pull({ context: this.#context, linger: 0, zapDomain })
    // The CURVE servers of a domain are all set up by `curveServer`, or none is
    const peer = this.#servers.find((each) => each.mechanism === 'CURVE' && name && each.domain === name)
    const mayBeOwn = this.#options.level === 'classes' && mechanism === 'CURVE'
    const isOwn = mayBeOwn && (peer ? peer.own !== null : this.#random.chance(60))
    const enforces = isOwn || (name !== '' && this.#random.chance(50))
    const own = isOwn ? this.#callCurveServer(socket) : null
    socket.zapEnforceDomain = enforces
    if (mechanism === 'PLAIN') socket.plainServer = true
    if (mechanism === 'CURVE' && !own)
      Object.assign(socket, { curveSecretKey: service.secretKey, curveServer: true })
    const server: Server & { id: number } = {
      id: ++this.#lastServerId,
      mechanism,
      domain: socket.zapDomain ?? '',
      enforces,
      hasLostAuthenticator: false,
      own,
    }
    this.#servers.push({ ...server, socket, ours: await bind(socket), theirs: await this.#serveInC(server) })
    return `serve ${JSON.stringify(server)}`
  }

  #callCurveServer(socket: Pull): Server['own'] {
    const { clients, argument } = this.#pickClients()
    const rejects = this.#random.chance(50) ? this.#files.pickPerson() : null
    const handler = rejects ? rejecting(rejects) : undefined
    this.#adopt(wrapObject(curveServer(socket, { certificate: service, allow: argument, handler })))
    return { allow: clients, rejects }
  }

  async #serveInC({ id, mechanism, domain, enforces }: Server & { id: number }): Promise<Target | null> {
    const { askC } = this.#options
    if (!askC) return null
    const [port] = await askC('serve', id, mechanism, domain, Number(enforces), service.secretKey ?? '')
    return { address: `tcp://127.0.0.1:${port}`, receive: () => askC('receive', id) }
  }

  async #closeServer(): Promise<string> {
    const [server] = this.#servers.splice(this.#random.below(this.#servers.length), 1)
    server?.socket.close()
    await this.#options.askC?.('end', server?.id ?? 0)
    return `close server ${server?.id}`
  }

  /**
   * Makes libczmq read its files again, because it notices changes only after a second. Returns false if
   * there is no libczmq to compare with, if it would ignore a denial, or if it would abort: for a damaged
   * certificate, or for two with the same key.
   */
  async #refreshC(): Promise<boolean> {
    const { askC } = this.#options
    const { authenticator } = this.#state
    if (!askC || (authenticator && deniesAllowed(authenticator))) return false
    const { plain, curve } = authenticator ?? {}
    const [file, clients] = [plain?.get('*'), curve?.get('*')]
    const entries = (clients && entriesOf(this.#state, clients)) || []
    if (new Set(entries.flatMap((each) => (each === 'damaged' ? [] : each.person))).size < entries.length)
      return false
    if (file) await askC('PLAIN', this.#files.path(file))
    if (clients) await askC('CURVE', 'folder' in clients ? this.#files.path(clients.folder) : '*')
    return true
  }

  async #probe(server: OpenServer, isComparable: boolean): Promise<void> {
    const { counts } = this.#options
    const client = this.#pickClient(server)
    // Skip this case, because libzmq leaves the handshake open until it times out after 30 s
    if (server.mechanism === 'NULL' && needsAuthenticator(server) && !this.#state.authenticator) return
    const ours = await attempt(this.#clientContext, client, server.ours)
    const describe = (judge: string, result: object) =>
      `${this.#log.join('\n')}\n${JSON.stringify(client)} to server ${server.id}: ${JSON.stringify(ours)}; ${judge}: ${JSON.stringify(result)}`
    const expected = expectedResult(this.#state, server, client)
    assert.deepEqual(ours, expected, describe('the guide', expected))
    counts.attempts++
    if (ours.status === 200) counts.accepted++
    const sharesDomain = (each: Server) =>
      each !== server && each.mechanism === 'CURVE' && each.domain === server.domain
    if (server.mechanism === 'CURVE' && this.#servers.some(sharesDomain)) counts.inSharedDomain++
    if (!isComparable || !server.theirs) return
    // libczmq's server has the system's libzmq, with which it opens when its authenticator ends
    if (server.hasLostAuthenticator && !this.#state.authenticator) return
    let theirs = await attempt(this.#clientContext, client, server.theirs)
    counts.comparedWithC++
    // Allow for two known differences: libczmq never uses status 300, and sets no User-Id if it allows any
    // key
    if (ours.status !== 200 && theirs.status !== 200) return
    const allowsAny =
      server.mechanism === 'CURVE' && 'any' in (this.#state.authenticator?.curve.get('*') ?? {})
    if (allowsAny && 'user' in theirs)
      theirs = { ...theirs, user: theirs.user || PEOPLE[client.person].publicKey }
    assert.deepEqual(ours, theirs, describe('libczmq', theirs))
  }

  #pickClient(server: Server): Client {
    const mechanism = this.#random.chance(93) ? server.mechanism : this.#random.pick('NULL', 'PLAIN', 'CURVE')
    const person = this.#random.chance(20) ? 'eve' : this.#files.pickPerson()
    const known = [...this.#state.passwords.values()].flat().filter(([user]) => user === person)
    const password = this.#random.pick(this.#random.pick(...PASSWORDS), ...known.map(([, each]) => each))
    return { mechanism, person, password }
  }
}

function rejecting(person: Person): AuthenticationHandler {
  return async ({ userId }) => ({
    status: userId === person || userId === PEOPLE[person].publicKey ? 400 : 200,
  })
}

async function bind(socket: Pull): Promise<Target> {
  const address = await socket.bind('tcp://127.0.0.1:*')
  // Wait until `bind` has stopped monitoring the socket, which takes one event loop iteration. Without an
  // authenticator, a monitor can stall a handshake
  for (const _ of [1, 2]) await new Promise(setImmediate)
  const receive = async () => {
    using message = await types.Message.recv(socket, { timeout: 60_000 })
    return ['User-Id', 'name'].map((each) => message.metadata(each) ?? '')
  }
  return { address, receive }
}
