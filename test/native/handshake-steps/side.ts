import { CzmqError } from '../../../src/index.ts'
import { type AnySocket, type Api, NEVER_MS, type SocketPlan } from './api.ts'
import { createClassesApi } from './classes.ts'
import type { Credentials, Name } from './credentials.ts'
import { createNamespacesApi } from './namespaces.ts'
import type { CellPlan, ClientName, Setup } from './scope.ts'
import { FRAME_BYTES } from './units.ts'
import { waitUntil } from './waiting.ts'

const TYPES = { up: ['PUSH', 'PULL'], down: ['PULL', 'PUSH'], echo: ['DEALER', 'ROUTER'] } as const

/** How many messages a sender queues before the event. */
const FIRST_MESSAGES = 2

export interface SidePlan extends SocketPlan {
  /** Names the socket in its messages. */
  readonly tag: string
  readonly binds: boolean
}

export function createApi(setup: Setup, credentials: Credentials): Api {
  return (setup.api === 'classes' ? createClassesApi : createNamespacesApi)(setup, credentials)
}

export function planSide(
  cell: CellPlan,
  side: { name: Name; tag: string; domain: string; listed: ClientName[] },
): SidePlan {
  const isServer = side.name === 'server'
  return {
    ...side,
    type: TYPES[cell.setup.flow][isServer ? 1 : 0],
    binds: isServer === (cell.setup.link === 'binds'),
    linger: mayWaitIndefinitely(cell, side.name) ? 500 : undefined,
    heartbeatInterval: cell.setup.extra === 'heartbeats' ? 50 : 0,
    heartbeatTimeout: cell.event === 'heartbeatExpires' ? 300 : NEVER_MS,
  }
}

/** Whether a closed socket could be right to wait for a peer that never takes its messages. */
function mayWaitIndefinitely(cell: CellPlan, name: Name): boolean {
  if (name !== 'server') return cell.setup.mechanism === 'NULL' && name === 'eve'
  return cell.setup.flow === 'echo' || cell.first === 'eve'
}

/** Returns the two frames of the message with this id. */
export function framesOf(id: string): string[] {
  return ['first', 'second'].map((part) => `${id} ${part}`.padEnd(FRAME_BYTES))
}

/** A client or a server. */
export class Side {
  readonly plan: SidePlan
  readonly socket: AnySocket
  readonly addresses: string[] = []
  /** The ids of the messages that the socket has accepted. */
  readonly sent: string[] = []
  readonly received: string[] = []
  isClosed = false
  hasQuit = false

  constructor(plan: SidePlan, socket: AnySocket) {
    this.plan = plan
    this.socket = socket
  }

  async attach(address: string): Promise<void> {
    this.addresses.push(address)
    await waitUntil(() => this.#tryAttach(address))
  }

  /** A socket that has been closed or unbound frees its port in the background. */
  async #tryAttach(address: string): Promise<boolean> {
    try {
      await this.socket.attach(this.plan.binds ? 'bind' : 'connect', address)
      return true
    } catch (error) {
      if (error instanceof CzmqError && error.code === 'EADDRINUSE') return false
      throw error
    }
  }

  async rejoin(): Promise<void> {
    for (const address of this.addresses.splice(0)) {
      await this.socket.attach(this.plan.binds ? 'unbind' : 'disconnect', address)
      await this.attach(address)
    }
  }

  /** Sends one message, if the socket accepts it. */
  send(): void {
    const id = `${this.plan.tag}:${this.sent.length}`
    try {
      if (!this.isClosed && this.socket.trySend(framesOf(id))) this.sent.push(id)
    } catch (error) {
      // A rejected client's sends fail. The outcome shows whether that rejection was right
      if ((error as { code?: string }).code !== 'EACCES') throw error
    }
  }

  sendFirstMessages(): void {
    for (let count = this.sent.length; count < FIRST_MESSAGES; count++) this.send()
  }

  close(linger?: number): void {
    if (!this.isClosed) this.socket.close(linger)
    this.isClosed = true
  }

  quit(): void {
    this.close(0)
    this.hasQuit = true
  }
}
