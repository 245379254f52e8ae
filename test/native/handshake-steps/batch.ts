import { collectGarbage } from '../../helpers/gc.ts'
import type { Api } from './api.ts'
import { Cell } from './cell.ts'
import type { Credentials } from './credentials.ts'
import { CELL_EVENTS } from './events.ts'
import { checkOutcome } from './outcome.ts'
import { RemoteSenders } from './remote-senders.ts'
import { type EventName, isBeforeDecision, isExit, listCells, type Setup } from './scope.ts'
import { createApi } from './side.ts'
import { settle } from './waiting.ts'

/** Runs the cells of one event together, so that they share the waiting and the authenticator. */
export class Batches {
  readonly #setup: Setup
  readonly #credentials: Credentials
  readonly #api: Api
  #cells: Cell[] = []

  constructor(setup: Setup, credentials: Credentials) {
    this.#setup = setup
    this.#credentials = credentials
    this.#api = createApi(setup, credentials)
    this.#startAuthenticator()
  }

  /** Resolves to a line for each cell that fails. */
  async run(event: EventName): Promise<string[]> {
    const [started, start] = createGate()
    const [configured, admit] = createGate()
    const [released, release] = createGate()
    const settled = released.then(() => settle(this.#api))
    const stage = { api: this.#api, credentials: this.#credentials, started, configured, released, settled }
    this.#cells = listCells(this.#setup, event).map((plan) => new Cell(plan, stage))
    await this.#forEach((cell) => cell.start())
    const senders = isExit(event) ? new RemoteSenders(this.#cells, this.#credentials) : undefined
    await senders?.awaitStart()
    start()
    if (!event.startsWith('authenticator')) admit()
    await this.#forEach((cell) => cell.reachStep())
    await settle(this.#api)
    await (senders ? senders.beginExit() : this.#cause(event))
    if (event === 'authenticatorIsReplaced') admit()
    await settle(this.#api)
    release()
    await settled
    if (event === 'authenticatorCloses') await this.#restartAuthenticator().then(admit)
    await this.#forEach(checkOutcome)
    await senders?.checkExit()
    await this.#checkLeftovers()
    return this.#cells.flatMap(closeCell)
  }

  async #cause(event: EventName): Promise<void> {
    if (event === 'garbageIsCollected') collectGarbage()
    if (event === 'authenticatorCloses' || event === 'authenticatorIsReplaced') this.#api.closeAuthenticator()
    if (event === 'authenticatorIsReplaced') this.#startAuthenticator()
    await this.#forEach((cell) => CELL_EVENTS[event]?.(cell))
  }

  /** Ends the connections, after which each socket must be readable exactly while it has messages. */
  async #checkLeftovers(): Promise<void> {
    await this.#forEach((cell) => {
      for (const relay of cell.relays) relay.close()
      return cell.expect(() => cell.relays.every((relay) => relay.isDrained), 'a connection stays open')
    })
    // A peer that waits for a routing id gets it after the socket and the I/O thread have both ended the old pipe
    await settle(this.#api)
    await this.#forEach(({ readers }) => Promise.all(readers.map((reader) => reader.catchUp())))
    await settle(this.#api)
    await this.#forEach(({ readers }) => Promise.all(readers.map((reader) => reader.checkEmpty())))
  }

  async #restartAuthenticator(): Promise<void> {
    await this.#forEach((cell) => {
      const hasEnded = () => !isBeforeDecision(cell.plan) || cell.firstRelay.firstHasEnded
      return cell.expect(hasEnded, 'a handshake without an authenticator stalls')
    })
    this.#startAuthenticator()
  }

  #startAuthenticator(): void {
    this.#api.startAuthenticator(
      (request) =>
        this.#cells.find(({ domain }) => domain === request.domain)?.decide(request) ?? { status: 400 },
    )
    for (const cell of this.#cells) cell.configureAuthenticator()
  }

  async #forEach(action: (cell: Cell) => unknown): Promise<void> {
    const attempt = async (cell: Cell): Promise<void> => {
      try {
        if (cell.failure === undefined) await action(cell)
      } catch (error) {
        cell.check(false, `a call fails: ${error}`)
      }
    }
    await Promise.all(this.#cells.map(attempt))
  }
}

function createGate(): [opened: Promise<void>, open: () => void] {
  let open = (): void => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  return [opened, open]
}

function closeCell({ sides, relays, plan, failure }: Cell): string[] {
  for (const side of sides) side.quit()
  for (const relay of relays) {
    relay.close()
    relay.cut('destroy')
  }
  return failure === undefined ? [] : [`${plan.event} at ${plan.step} of ${plan.first}: ${failure}`]
}
