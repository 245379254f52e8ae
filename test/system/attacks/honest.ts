import { Context, Dealer, Request, zmq } from '../../../src/index.ts'
import { HONEST, PASSWORDS, type Target } from './victims/report.ts'

/** Milliseconds for which an honest client waits for a reply, and before it first resends to a REP. */
const REPLY_TIMEOUT_MS = 90_000
const RETRY_INTERVAL_MS = 3000

type Exchange = (target: Target) => Promise<void>

/** Honest clients that keep sending requests to every replying server during the attack. */
export class HonestClients {
  readonly #context = new Context()
  readonly #keys = zmq.curveKeypair()
  readonly #running: Promise<void>[] = []
  #stopped = false
  /** Aborted when the attack is over, to stop waiting for a reply that the attack has lost. */
  readonly #over = new AbortController()
  /** The number of replies that each client has received. */
  readonly answers: Map<string, number> = new Map()
  /** Reports of clients that were no longer served. */
  readonly complaints: string[] = []
  /** The number of replies that a REP has lost. */
  lost = 0
  /** The longest wait for a reply, in milliseconds. */
  slowest = 0

  get publicKey(): string {
    return this.#keys.publicKey
  }

  /** Starts a client for each server that replies. */
  begin(targets: readonly Target[]): void {
    const exchanges: Record<string, Exchange> = {
      Reply: (target) => this.#byRequest(target),
      Router: (target) => this.#byDealer(target),
    }
    for (const each of targets) {
      const exchange = exchanges[each.type]
      if (exchange) this.#running.push(this.#repeat(each, exchange))
    }
  }

  /** Waits for the last replies. */
  async end(): Promise<void> {
    this.#stopped = true
    this.#over.abort()
    await Promise.all(this.#running)
    this.#context.close()
  }

  async #repeat(target: Target, exchange: Exchange): Promise<void> {
    try {
      while (!this.#stopped) await exchange(target)
    } catch (error) {
      this.complaints.push(`${target.type} ${target.mechanism} ${target.address}: ${error}`)
    }
  }

  /** Sends requests with a DEALER. Every tenth uses a new connection, so that handshakes are tested, too. */
  async #byDealer(target: Target): Promise<void> {
    using socket = new Dealer({ context: this.#context, linger: 0, ...this.#credentials(target) })
    socket.connect(target.address)
    for (let count = 0; count < 10 && !this.#stopped; count++)
      await this.#exchange(socket, target, REPLY_TIMEOUT_MS)
  }

  /**
   * Sends requests with a REQ, and resends: libzmq's REP loses a reply if a peer sends a request without an
   * envelope and disconnects.
   */
  async #byRequest(target: Target): Promise<void> {
    const end = performance.now() + REPLY_TIMEOUT_MS
    for (let patience = RETRY_INTERVAL_MS; ; patience *= 2) {
      const signal = this.#stopped ? undefined : this.#over.signal
      using socket = new Request({ context: this.#context, linger: 0, ...this.#credentials(target) })
      socket.connect(target.address)
      try {
        for (let count = 0; count < 10; count++) await this.#exchange(socket, target, patience, signal)
        return
      } catch (error) {
        if (performance.now() > end) throw error
        this.lost++
      }
    }
  }

  async #exchange(
    socket: Request | Dealer,
    { address }: Target,
    timeout: number,
    signal?: AbortSignal,
  ): Promise<void> {
    const start = performance.now()
    const question = `question at ${start}`
    await socket.send(question, { timeout })
    const [answer] = await socket.receive({ timeout, signal })
    if (String(answer) !== question) throw new Error(`${address} has answered ${answer}`)
    this.slowest = Math.max(this.slowest, performance.now() - start)
    this.answers.set(address, (this.answers.get(address) ?? 0) + 1)
    await new Promise((resolve) => setTimeout(resolve, 5))
  }

  #credentials({ mechanism, serverKey }: Target): object {
    if (mechanism === 'PLAIN') return { plainUsername: HONEST, plainPassword: PASSWORDS.get(HONEST) }
    if (mechanism === 'NULL') return {}
    const { publicKey, secretKey } = this.#keys
    const curveServerKey = zmq.z85Encode(Buffer.from(serverKey, 'hex'))
    return { curveServerKey, curvePublicKey: publicKey, curveSecretKey: secretKey }
  }
}
