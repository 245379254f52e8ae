import type { AuthenticationHandler } from '../../../src/index.ts'
import { freshAddress } from './addresses.ts'
import type { Api } from './api.ts'
import type { Credentials, Name } from './credentials.ts'
import { Reader } from './reader.ts'
import { Relay } from './relay.ts'
import { type CellPlan, type ClientName, hasHandler, isBeforeDecision, isExit, isIdle } from './scope.ts'
import { planSide, Side, type SidePlan } from './side.ts'
import { waitUntil } from './waiting.ts'

const DEADLINE_MS = 60_000

/** What the cells of one event share. */
export interface Stage {
  readonly api: Api
  readonly credentials: Credentials
  /** Resolves when the first sockets have been bound. */
  readonly started: Promise<void>
  /** Resolves when the authenticator that decides on later connections has all its settings. */
  readonly configured: Promise<void>
  /** Resolves when the held connections and decisions continue. */
  readonly released: Promise<void>
  /** Resolves when libzmq has caught up with that. */
  readonly settled: Promise<void>
}

let cellCount = 0

/** A server, its clients, and a relay for each client. */
export class Cell {
  readonly plan: CellPlan
  readonly stage: Stage
  readonly domain = `domain${++cellCount}`
  /** The plans of all sockets, including that of a sender in another process. */
  readonly plans: SidePlan[] = []
  readonly sides: Side[] = []
  readonly readers: Reader[] = []
  readonly relays: Relay[] = []
  /** The clients that the server may accept, and those that it may reject. */
  readonly mayPass = new Set<Name>(['ada'])
  readonly mayFail = new Set<Name>(['eve'])
  /** The socket that sends first, if it is in another process. */
  remote: { plan: SidePlan; address: string } | undefined
  /** The ids of the messages that were sent before the event. */
  queued: string[] = []
  failure: string | undefined
  #allowed: ClientName[] = ['ada']
  #serverAddress = ''
  #isHeld = false

  constructor(plan: CellPlan, stage: Stage) {
    this.plan = plan
    this.stage = stage
  }

  get server(): Side {
    return found(this.sides.findLast(({ plan }) => plan.name === 'server'))
  }

  get firstClient(): Side {
    return found(this.sides.find(({ plan }) => plan.name !== 'server'))
  }

  get firstRelay(): Relay {
    return found(this.relays[0])
  }

  /** The socket that sends first, if it is in this process. */
  get origin(): Side | undefined {
    return this.sides.find(({ plan }) => this.#isOrigin(plan))
  }

  /** With a handler, the list has both clients, and the handler decides. */
  get #listed(): ClientName[] {
    return hasHandler(this.plan) ? ['ada', 'eve'] : this.#allowed
  }

  relayOf({ addresses: [address] }: Side): Relay {
    return found(this.relays.find((relay) => relay.address === address || relay.target === address))
  }

  /** Records the cell's first failure. */
  check(isRight: boolean, failure: string): void {
    if (!isRight) this.failure ??= failure
  }

  async expect(condition: () => boolean, failure: string): Promise<void> {
    const deadline = performance.now() + DEADLINE_MS
    await waitUntil(() => {
      if (this.failure !== undefined || condition()) return true
      this.check(performance.now() < deadline, failure)
      return false
    })
  }

  readonly decide: AuthenticationHandler = async ({ mechanism, userId }) => {
    const isAllowed =
      mechanism === 'NULL'
        ? this.plan.first === 'ada'
        : !hasHandler(this.plan) ||
          this.#allowed.some((name) => this.stage.credentials.userIdOf(name) === userId)
    if (hasHandler(this.plan)) await this.#hold()
    return { status: isAllowed ? 200 : 400 }
  }

  #hold(): Promise<void> {
    this.#isHeld = true
    return this.stage.released
  }

  configureAuthenticator(): void {
    this.stage.api.allow(this.domain, this.#listed)
  }

  /** Allows the first client if it was not allowed, and the reverse. */
  toggleKey(): void {
    const { first, setup } = this.plan
    const [before, after] = first === 'ada' ? [this.mayPass, this.mayFail] : [this.mayFail, this.mayPass]
    this.#allowed = first === 'ada' ? [] : ['ada', 'eve']
    after.add(first)
    if (isBeforeDecision(this.plan)) before.delete(first)
    if (setup.extra === 'files') this.stage.credentials.writeFiles(this.domain, this.#listed)
    else this.configureAuthenticator()
  }

  async start(): Promise<void> {
    const { setup, first, step } = this.plan
    if (setup.extra === 'files') this.stage.credentials.writeFiles(this.domain, this.#listed)
    // curveServer does this itself
    if (setup.api !== 'classes' || setup.mechanism !== 'CURVE') this.configureAuthenticator()
    if (setup.link === 'binds') this.#serverAddress = await freshAddress(setup)
    const relay = await this.#addRelay(step)
    if (setup.link === 'binds') await this.startServer()
    await this.startClient(first, relay)
    if (setup.link === 'connects') await this.startServer()
  }

  async reachStep(): Promise<void> {
    await this.expect(() => {
      if (!isIdle(this.plan)) this.origin?.sendFirstMessages()
      // On a busy machine, a heartbeat can expire before the step
      return this.#isHeld || (this.plan.event === 'heartbeatExpires' && this.firstRelay.firstHasEnded)
    }, 'the step is not reached')
    this.queued = [...(this.origin?.sent ?? [])]
  }

  startServer(): Promise<void> {
    return this.#open(
      'server',
      this.plan.setup.link === 'binds' ? this.#serverAddress : this.firstRelay.address,
    )
  }

  startClient(name: ClientName, relay: Relay): Promise<void> {
    return this.#open(name, this.plan.setup.link === 'binds' ? relay.address : relay.target)
  }

  /** Starts a client with a relay of its own. */
  async addClient(name: ClientName): Promise<void> {
    const relay = await this.#addRelay('')
    await this.startClient(name, relay)
    if (this.plan.setup.link === 'connects') await this.server.attach(relay.address)
  }

  async #addRelay(step: string): Promise<Relay> {
    const { setup } = this.plan
    const { started, configured, settled } = this.stage
    const relay = new Relay({
      setup,
      step,
      address: await freshAddress(setup),
      target: setup.link === 'binds' ? this.#serverAddress : await freshAddress(setup),
      hold: () => this.#hold(),
      admission: {
        first: started,
        later: step === 'zap.early' ? settled.then(() => configured) : configured,
      },
    })
    this.relays.push(relay)
    await relay.listen()
    return relay
  }

  async #open(name: Name, address: string): Promise<void> {
    const tag = `${name}${this.plans.length}`
    const plan = planSide(this.plan, { name, tag, domain: this.domain, listed: this.#listed })
    this.plans.push(plan)
    if (isExit(this.plan.event) && this.#isOrigin(plan)) {
      this.remote = { plan, address }
      return
    }
    const side = new Side(plan, this.stage.api.open(plan, hasHandler(this.plan) ? this.decide : undefined))
    this.sides.push(side)
    if (plan.type !== 'PUSH') this.readers.push(new Reader(this, side))
    await side.attach(address)
  }

  #isOrigin({ name }: SidePlan): boolean {
    return (name === 'server') === (this.plan.setup.flow === 'down')
  }
}

function found<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('The cell has no such part')
  return value
}
