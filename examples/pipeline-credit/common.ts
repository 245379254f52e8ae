/** The addresses, socket options, CURVE setup and journal that the pipeline's programs share. */
import { appendFileSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { CertificateStore, curveClient, curveServer, type Socket } from 'czmq'

export const VENTILATOR_ADDRESS = 'tcp://127.0.0.1:5564'
export const SINK_ADDRESS = 'tcp://127.0.0.1:5565'

/** How long a link may be silent before it is replaced. */
export const LINK_TIMEOUT_MS: number = Number(process.env.LINK_TIMEOUT_MS ?? 3000)
if (!Number.isInteger(LINK_TIMEOUT_MS) || LINK_TIMEOUT_MS < 1)
  throw new RangeError(
    `LINK_TIMEOUT_MS must be a number of milliseconds, not '${process.env.LINK_TIMEOUT_MS}'`,
  )

/** Both sides use heartbeats and a short handshake, so that a link that has gone silent is replaced. */
export const LINK_OPTIONS: Record<'heartbeatInterval' | 'heartbeatTimeout' | 'handshakeInterval', number> = {
  heartbeatInterval: 1000,
  heartbeatTimeout: LINK_TIMEOUT_MS,
  handshakeInterval: LINK_TIMEOUT_MS + 2000,
}

/**
 * Makes a socket a CURVE server for the clients in the folder. The store tolerates a directory that does not
 * exist yet.
 */
export function secureServer(socket: Socket, folder: string, name: string): void {
  curveServer(socket, {
    certificate: join(folder, name),
    allow: new CertificateStore(join(folder, 'clients')),
  })
}

/** Makes a socket a CURVE client. A rejection is final, so the program then exits. */
export function secureClient(
  socket: Socket,
  folder: string,
  names: { client: string; server: string },
): void {
  curveClient(socket, { certificate: join(folder, names.client), serverKey: join(folder, names.server) })
  socket.events.on('handshake:error:auth', () => {
    console.error(`${names.client}: the ${names.server} has rejected this certificate`)
    process.exit(1)
  })
}

/**
 * A file with one line per completed task. It survives a crash of the process; to survive a power failure,
 * add `fsync`.
 */
export class Journal {
  readonly #descriptor: number
  readonly #tasks: Set<number>

  constructor(path: string) {
    this.#descriptor = openSync(path, 'a')
    const lines = readFileSync(path, 'utf8').split('\n').filter(Boolean)
    this.#tasks = new Set(lines.map((line) => Number.parseInt(line, 10)))
  }

  has(task: number): boolean {
    return this.#tasks.has(task)
  }

  /** Records a task, unless it is recorded already. */
  add(task: number, ...details: string[]): void {
    if (this.has(task)) return
    appendFileSync(this.#descriptor, `${[task, ...details].join(' ')}\n`)
    this.#tasks.add(task)
  }
}
