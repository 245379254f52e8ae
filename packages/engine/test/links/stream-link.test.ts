import { deepEqual, equal, rejects } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { Engine } from '../../src/engines/engine.ts'
import { startEngines } from '../../src/engines/start.ts'
import { HostSession } from '../../src/host/session.ts'
import { EngineDied, Engines } from '../../src/index.ts'
import { StreamLink } from '../../src/links/stream-link.ts'

/** A program and a host that exchange bytes in memory, in place of a network. */
class Connection {
  readonly #links: StreamLink[] = []
  /** The host's data that is held back while delivery is paused. */
  #held: Buffer[] | null = null
  #changed: () => void = () => {}
  readonly session = new HostSession((pieces) => {
    for (const piece of pieces) setImmediate(() => this.#arrive(piece))
  })

  async start(count: number): Promise<Engines> {
    const engineQueues = await startEngines({}, count, (receive) => {
      const write = (pieces: Buffer[]) => {
        for (const piece of pieces) setImmediate(() => this.session.read(piece))
      }
      this.#links.push(new StreamLink(write, receive))
      return this.#links[0] as StreamLink
    })
    return new Engines(engineQueues.map((engineQueue) => Engine.of(engineQueue)))
  }

  #arrive(piece: Buffer): void {
    if (this.#held === null) this.#links[0]?.read(piece)
    else this.#held.push(piece)
    this.#changed()
  }

  /** Holds back the host's data, and resolves once it contains the text. */
  async hold(text: string): Promise<void> {
    this.#held = []
    while (!this.#held.some((piece) => piece.includes(text)))
      await new Promise<void>((resolve) => {
        this.#changed = resolve
      })
  }

  release(): void {
    const held = this.#held ?? []
    this.#held = null
    for (const piece of held) this.#arrive(piece)
  }

  lose(): void {
    this.#links[0]?.reportLoss('Its host is out of reach')
  }
}

describe('StreamLink', () => {
  it('runs tasks on the engines of another host', async () => {
    const connection = new Connection()
    const engines = await connection.start(2)
    deepEqual(await engines.map((value: number) => value + 1, [1, 2, 3]).toArray(), [2, 3, 4])
    for (const engine of engines) await engine.close()
    await connection.session.close()
  })

  it('fails the tasks of a lost host', async () => {
    const connection = new Connection()
    const engines = await connection.start(1)
    const endless = engines.run(() => new Promise(() => {}))
    connection.lose()
    await rejects(endless, EngineDied)
    await connection.session.close()
  })

  it('runs a task only once if it was sent after its engine had died', async () => {
    const folder = temporaryFolder()
    const connection = new Connection()
    const engines = await connection.start(1)
    const replaced = connection.hold('"language"')
    process.kill(engines.at(0)?.info.pid ?? 0, 'SIGKILL')
    await replaced
    const noted = engines.run(async (file: string) => {
      const { appendFileSync } = await import('node:fs')
      appendFileSync(file, 'ran ')
    }, `${folder}/notes`)
    // If the host forwarded this task, it would reach the new process
    for (let turn = 0; turn < 5; turn++) await new Promise((resolve) => setImmediate(resolve))
    connection.release()
    await noted
    equal(readFileSync(`${folder}/notes`, 'utf8'), 'ran ')
    await connection.session.close()
  })
})
