import { setImmediate, setTimeout } from 'node:timers/promises'
import { type Activity, Closers } from '../common/closers.ts'
import { after } from '../common/timer.ts'
import { Draining } from '../interface/draining.ts'
import type { ServerSocket } from '../transport/server-socket.ts'
import type { Session } from './client-sessions.ts'

/** Milliseconds for the replies of calls that waited for the end of all others, when that has taken too long. */
const LAST_ANSWERS = 250
/** Milliseconds that a client has to confirm that it makes no more calls. */
const CONFIRMATION = 1000

/** What a {@link Shutdown} needs of the daemon. */
interface ShutdownOptions {
  socket: ServerSocket
  sessions: Iterable<Session>
  /** The calls of ZeroJSON 1.0 that run. */
  others: () => Activity[]
}

/** Resolves to whether the time was over before a promise was settled. */
async function isLate(promise: Promise<unknown>, time: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<boolean>((resolve) => {
    timer = after(time, () => resolve(true))
  })
  const settled = (): boolean => false
  return Promise.race([promise.then(settled, settled), late]).finally(() => clearTimeout(timer))
}

/** Resolves when a client has replied to a PING, or is silent. The reply may wait behind large one-way calls, so the time starts again while parts arrive. */
async function confirmation({ link }: Session): Promise<void> {
  const reply = link.allRead()
  let parts: number
  do parts = link.parts.received
  while ((await isLate(reply, CONFIRMATION)) && link.parts.received > parts)
}

/**
 * Drains a daemon, as GOAWAY of HTTP/2 does. Each client is told, and confirms that with the reply to a PING. Only then is the socket closed: a call
 * that was still on its way would reset the connection, and its caller could not know that it was not made.
 */
export class Shutdown {
  readonly draining: Draining = new Draining()
  /** Calls that wait until the daemon has ended. */
  readonly closers: Closers = new Closers(() => this.#activities, this.draining.closing)
  readonly #options: ShutdownOptions
  /** What has to happen before the daemon has all messages that clients will send. */
  readonly #awaited: Promise<unknown>[] = []

  constructor(options: ShutdownOptions) {
    this.#options = options
  }

  get #activities(): Activity[] {
    const { sessions, others } = this.#options
    return [...sessions].flatMap(({ link, address }) => link.activities(address !== null)).concat(others())
  }

  /** Stops listening, refuses new calls from now on, and tells clients and the calls that would run forever. */
  begin(): void {
    // Before the first refusal, which a call that is told may cause at once
    for (const each of this.#options.sessions) this.tell(each)
    this.draining.begin()
    this.#awaited.push(this.#options.socket.stopListening())
  }

  /** Tells a client to make its calls elsewhere. Clients of earlier versions learn that from refusals. */
  tell(session: Session): void {
    session.link.running.drain()
    if (!session.moves) return
    session.link.emit('HELLO', { draining: true })
    if (session.address) this.#awaited.push(confirmation(session))
  }

  /** Resolves when the running calls are finished and their streams read, or the time of `grace` is over. */
  async finish(grace: number): Promise<void> {
    // Calls that waited for the others learn that the time is over, and can answer
    if (await isLate(this.#drained(), grace))
      await Promise.race([this.closers.late(), setTimeout(LAST_ANSWERS)])
    // A reply is sent in the event loop iteration after its call
    await setImmediate()
  }

  async #drained(): Promise<void> {
    const { sessions, others } = this.#options
    do {
      await Promise.all(this.#awaited.splice(0))
      await Promise.all([
        // A client that is disconnected reads no streams
        ...[...sessions].map((each) => each.link.running.settled(() => each.address !== null)),
        ...others().map((each) => each.over),
      ])
      await Promise.all([...sessions].flatMap(({ link, address }) => (address ? [link.sent()] : [])))
    } while (this.#awaited.length > 0)
  }
}
