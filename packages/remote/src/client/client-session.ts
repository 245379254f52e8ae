import { randomUUID } from 'node:crypto'
import { ConnectionLost, Moved, type RemoteError, ServiceNotAvailable } from '../common/errors.ts'
import { after } from '../common/timer.ts'
import { checkWelcome, helloOf, refusalIn } from '../protocol/handshake.ts'
import { type Header, type Packet, pack, splitAddress, unpack, VERSION } from '../protocol/messages.ts'
import type { Link } from '../session/link.ts'
import { unavailable } from '../session/pending-calls.ts'
import { Connector } from '../transport/connector.ts'
import type { ChannelOptions } from './channel-options.ts'
import { clientLink } from './client-link.ts'
import { ConnectionWait } from './connection-wait.ts'

/** What a {@link ClientSession} reports to its channel, and asks it. */
export interface SessionOwner {
  /** Whether the daemon may be shutting down. Then no call is sent before its welcome, because it could not be told whether the call was made. */
  isWary(): boolean
  /** Whether an earlier daemon at this address is still finishing calls. */
  isDraining(): boolean
  failing(): void
  /** The daemon has answered HELLO. */
  welcomed(): void
  /** The daemon has told what is special about interfaces. */
  described(meta: unknown): void
  /** Another daemon has taken the session's place, and has none of its state. */
  restarted(): void
  /** The connection broke, or the daemon has ended. */
  lost(): void
  /** The daemon is shutting down: the session takes no new calls. */
  retired(): void
  ended(): void
}

/** Node keeps random bits for many of them ready; to ask for bytes takes 70 µs. */
const newSessionId = (): string => randomUUID().replaceAll('-', '')

/** A client's session with one daemon. It restores its connection when that breaks. Once it has ended, it is not used again. */
export class ClientSession {
  /** Whether anything was sent. */
  hasBegun = false
  readonly #options: ChannelOptions
  readonly #owner: SessionOwner
  readonly #connector: Connector
  readonly #wait: ConnectionWait
  #link: Link | undefined
  /** Made here, so that a session can be resumed even when the daemon's welcome was lost. */
  #id = newSessionId()
  #boot: string | null = null
  /** Whether the daemon may know the session. */
  #isIntroduced = false
  #isUsable = false
  #isWelcome = false
  #refusal: RemoteError | undefined
  /** For `patience` and `linger`, while a connection is being restored. */
  #timers: NodeJS.Timeout[] = []

  constructor(options: ChannelOptions, owner: SessionOwner) {
    this.#options = options
    this.#owner = owner
    this.#connector = new Connector(options, {
      ready: (isProven) => this.#hello(isProven),
      received: (frames) => this.#receive(frames),
      failed: () => this.#wait.failed(),
      lost: (wasEcho) => (wasEcho ? this.#takeBack() : this.#lost()),
      refused: (error) => this.#refuse(error as RemoteError),
    })
    this.#wait = new ConnectionWait({
      calls: () => this.link.calls,
      connectTimeout: options.connectTimeout,
      error: () => this.#unreachable(),
      failing: () => owner.failing(),
      idle: () => this.#boot === null && this.end(),
    })
  }

  /** Made when it is first needed, which is while the daemon accepts the connection. */
  get link(): Link {
    if (this.#link) return this.#link
    this.#link = clientLink(this.#options, (frames) => this.#isUsable && this.#connector.send(frames))
    // Assigned directly, the function would keep the session until a full garbage collection
    const reason = (): Error | undefined => this.#connector.reason
    this.#link.calls.reason = reason
    return this.#link
  }

  /** Whether calls are sent at once. */
  get isUsable(): boolean {
    return this.#isUsable
  }

  /** Whether the daemon has answered. */
  get isConnected(): boolean {
    return this.#isUsable && this.#isWelcome
  }

  /** Whether it is connected, or trying to connect. */
  get isActive(): boolean {
    return this.#connector.isActive
  }

  /** A call needs a connection. Throws if no socket can be opened, or if the session is refused at once. */
  connect(): void {
    try {
      if (!this.#connector.isActive) this.#connector.start()
    } catch (error) {
      this.end()
      throw error
    }
    // Inside the process, a connection is usable or refused at once
    if (this.#refusal) throw this.#refusal
    if (!this.#isUsable && this.#connector.isActive) this.#wait.begin()
  }

  /** A daemon has probably started at the address: connects now, and not after the pause. */
  hasten(): void {
    if (this.#isUsable || !this.#connector.isActive) return
    this.#wait.end()
    this.#reconnect()
  }

  #reconnect(): void {
    this.#wait.begin()
    try {
      this.#connector.start()
    } catch (error) {
      this.#connector.retry(error as Error)
    }
  }

  #unreachable(): RemoteError {
    const { endpoint } = this.#options
    if (this.#owner.isDraining())
      return new Moved(`The daemon at ${endpoint} is shutting down, and has no successor yet`)
    return unavailable(`No service responds at ${endpoint}`, this.#connector.reason)
  }

  #hello(isProven: boolean): void {
    const isFirst = !this.#isIntroduced
    this.#isIntroduced = true
    const { handshake, endpoint, key, peerInterval: heartbeat, pythonTypes } = this.#options
    const header = {
      version: VERSION,
      session_id: this.#id,
      moves: true,
      smallParts: true,
      heartbeat,
      pythonTypes,
    }
    try {
      this.#connector.send(handshake ? helloOf(header, handshake, { endpoint, key }) : pack('HELLO', header))
    } catch (error) {
      this.#refuse(error as RemoteError, error as RemoteError)
      return
    }
    if (handshake || !isProven) return
    if (isFirst && !this.#owner.isWary()) this.#use(() => this.link.flush())
    else this.#wait.isAccepted = true
  }

  #use(send: () => void): void {
    this.#wait.end()
    this.#isUsable = true
    this.hasBegun = true
    send()
  }

  /** The socket had connected to itself. */
  #takeBack(): void {
    if (this.#isUsable) {
      this.link.calls.notDoneAfter(0)
      this.hasBegun = false
      this.#isIntroduced = false
    }
    this.#tryAgain(this.#connector.reason)
  }

  #disconnected(): void {
    this.#isUsable = false
    this.#isWelcome = false
    this.#wait.isAccepted = false
    this.link.lost()
  }

  #tryAgain(reason: Error | undefined): void {
    this.#disconnected()
    this.#connector.retry(reason)
    this.#wait.begin()
    this.#wait.failed()
  }

  /** The connection broke: it is made again, with the same session. */
  #lost(): void {
    if (this.link.calls.isRetired) {
      this.end()
      return
    }
    const { patience, linger } = this.#options
    if (this.#isUsable) {
      this.#clearTimers()
      this.#timers = [after(patience, () => this.link.calls.giveUp()), after(linger, () => this.end())]
    }
    if (!this.#isWelcome) {
      this.#tryAgain(this.#connector.reason)
      return
    }
    this.#disconnected()
    this.#connector.reason = undefined
    this.#owner.failing()
    this.#reconnect()
    this.#owner.lost()
  }

  #clearTimers(): void {
    for (const each of this.#timers.splice(0)) clearTimeout(each)
  }

  #receive(frames: Buffer[]): void {
    try {
      this.#dispatch(unpack(splitAddress(frames)?.body ?? []))
    } catch {
      // No correct daemon sends it, and a reply cannot be answered
    }
  }

  #dispatch(packet: Packet): void {
    const { command, header } = packet
    if (command === 'BYE') this.#farewell(header)
    else if (command === 'HELLO') this.#learn(header)
    else if (command === 'OK' && !this.#isWelcome && header.id === undefined) this.#answered(packet)
    else if (command === 'FAIL' && header.refused === true) this.#refuse(refusalIn(packet), refusalIn(packet))
    else if (command === 'FAIL' && header.code === 6) this.#unknown(header)
    else this.link.receive(packet)
  }

  #learn({ meta, draining }: Header): void {
    this.#owner.described(meta)
    if (draining !== true || this.link.calls.isRetired || !this.#isUsable) return
    this.link.calls.isRetired = true
    this.#owner.retired()
  }

  /** HELLO was answered. */
  #answered(packet: Packet): void {
    const { handshake, endpoint, key } = this.#options
    const { resumed, boot, draining } = packet.header
    const isKnown = resumed === true && boot === this.#boot
    if (draining === true && !this.#isUsable && !(resumed === true && this.hasBegun)) {
      this.#connector.endWith(pack('BYE', {}))
      this.#tryAgain(new Error('the daemon there is shutting down'))
      return
    }
    if (handshake && resumed === true && !isKnown) {
      // The answer to our handshake was lost, or there was none: only a new session has one
      this.#id = newSessionId()
      this.#lost()
      return
    }
    try {
      if (handshake && !isKnown) checkWelcome(packet, handshake, { endpoint, key })
    } catch (error) {
      this.#refuse(error as RemoteError, error as RemoteError)
      return
    }
    this.#established(packet.header)
  }

  #established(header: Header): void {
    const { session_id: id, boot, resumed } = header
    if (typeof id !== 'string' || typeof boot !== 'string') {
      const text = `${this.#options.endpoint} does not speak ZeroJSON ${VERSION}: ${header.error ?? 'no session'}`
      this.#refuse(new ServiceNotAvailable(text), new ServiceNotAvailable(text))
      return
    }
    const isSame = resumed === true && (this.#boot === null || this.#boot === boot)
    const hadBegun = this.hasBegun
    this.#id = id
    this.#boot = boot
    this.#isWelcome = true
    this.#clearTimers()
    this.link.greeted(header)
    this.#owner.welcomed()
    this.#owner.described(header.meta)
    if (!this.#isUsable) this.#use(() => (hadBegun ? this.#continue(isSame) : this.link.flush()))
    this.#learn({ draining: header.draining })
  }

  #continue(isSame: boolean): void {
    if (isSame) {
      this.link.resume()
      return
    }
    this.#owner.restarted()
    this.link.restart()
  }

  #refuse(unsent: RemoteError, sent?: RemoteError): void {
    this.#refusal = unsent
    // One-way calls do not wait for the welcome
    if (this.link.hasUnconfirmedCasts) void this.#options.outbox.addCast(Promise.reject(unsent))
    this.#owner.failing()
    this.end(unsent, sent)
  }

  /** The daemon has ended in good order. */
  #farewell({ latest }: Header): void {
    const { link } = this
    link.lost()
    if (typeof latest === 'number') link.calls.notDoneAfter(latest)
    link.calls.giveUp()
    for (const each of [...link.table.inflows.values()])
      each.fail(new ConnectionLost('The service has shut down'))
    if (link.pending > 0 || link.calls.isRetired) {
      this.#lost()
      return
    }
    this.#owner.failing()
    this.end()
    this.#owner.lost()
  }

  /** The daemon does not know the session, so it has done nothing. */
  #unknown({ id }: Header): void {
    this.link.calls.notDone(id)
    this.#lost()
  }

  /** Ends the session, and tells the daemon so. */
  close(): void {
    this.link.calls.isRetired = false
    this.link.end()
    if (this.#isIntroduced) this.#connector.endWith(pack('BYE', {}))
    this.end()
  }

  /** Ends the session; the errors are for the calls that wait. */
  end(unsent?: RemoteError, sent?: RemoteError): void {
    const error = unsent ?? (this.link.pending > 0 ? this.#unreachable() : undefined)
    this.#connector.stop()
    this.#disconnected()
    this.#wait.end()
    this.#clearTimers()
    this.#owner.ended()
    this.link.end(error, sent)
  }
}
