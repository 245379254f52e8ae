import { deepEqual, equal } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { chooseRounds } from '../../../../test/helpers/rounds.ts'
import { EngineGroup } from '../../src/host/engine-group.ts'
import type { EngineOptions } from '../../src/host/options.ts'
import { ProgramConnection as HostedProgram } from '../../src/host/program.ts'
import { type DeathBody, IMMEDIATE_KILL_BODY, type IncomingMessage, KIND } from '../../src/message/message.ts'
import { MessageReader } from '../../src/message/reader.ts'
import { pack } from '../../src/message/writer.ts'
import { HAS_PYTHON } from '../started.ts'

/**
 * A program that uses engine 1 of a group, and numbers its tasks and functions from 1, as all programs do.
 */
class Program {
  readonly #program: HostedProgram
  readonly #reader = new MessageReader()
  readonly #received: IncomingMessage[] = []
  #changed: () => void = () => {}

  constructor(group: EngineGroup, options: EngineOptions) {
    this.#program = new HostedProgram(group, (pieces) => {
      for (const piece of pieces) this.#received.push(...this.#reader.read(piece))
      this.#changed()
    })
    this.send(KIND.START, 0, options)
  }

  send(kind: number, task: number, body: unknown): void {
    for (const piece of pack({ kind, task, body: JSON.stringify(body), engine: 1 })) this.#program.read(piece)
  }

  /** Resolves to the next message of this kind. */
  async receive(kind: number): Promise<{ task: number; body: unknown }> {
    for (;;) {
      const index = this.#received.findIndex((message) => message.kind === kind)
      const [found] = index === -1 ? [] : this.#received.splice(index, 1)
      if (found !== undefined) return { task: found.task, body: JSON.parse(String(found.frames[0])) }
      await new Promise<void>((resolve) => {
        this.#changed = resolve
      })
    }
  }

  leave(): void {
    this.#program.leave()
  }
}

const LANGUAGES = {
  node: { isThere: true, double: '(x) => x * 2', square: '(x) => x * x', kind: 'source' },
  python: { isThere: HAS_PYTHON, double: 'lambda x: x * 2', square: 'lambda x: x * x', kind: 'python' },
}

for (const [language, { isThere, double, square, kind }] of Object.entries(LANGUAGES).slice(
  0,
  chooseRounds(1, 2),
))
  describeWith('python3', isThere, `Shared ${language} engines`, () => {
    const options = { language, concurrency: 1 } as EngineOptions
    const slow =
      language === 'python'
        ? 'import time; time.sleep(0.2); a = 1'
        : 'for (const end = Date.now() + 200; Date.now() < end; ); a = 1'
    let group: EngineGroup
    beforeEach(() => {
      group = new EngineGroup({ isShared: true, maxEngines: 1 })
    })
    afterEach(() => group.close())

    it('keep the task and function ids of different programs separate', async () => {
      const [one, other] = [new Program(group, options), new Program(group, options)]
      one.send(KIND.DEFINE, 1, { kind, code: double })
      other.send(KIND.DEFINE, 1, { kind, code: square })
      for (const program of [one, other]) program.send(KIND.RUN, 1, [1, [7]])
      deepEqual(await one.receive(KIND.VALUE), { task: 1, body: 14 })
      deepEqual(await other.receive(KIND.VALUE), { task: 1, body: 49 })
      equal(group.status.length, 1)
    })

    it("report an engine's death to each program, with the tasks that the program lost", async () => {
      const [one, other] = [new Program(group, options), new Program(group, options)]
      await one.receive(KIND.READY)
      one.send(KIND.CALL, 5, ['ping'])
      await one.receive(KIND.VALUE)
      const endless = language === 'python' ? 'while True: pass' : 'while (true);'
      one.send(KIND.CALL, 6, ['execute', endless, null])
      other.send(KIND.CALL, 6, ['ping'])
      process.kill(group.status[0]?.pid ?? 0, 'SIGKILL')
      deepEqual(((await one.receive(KIND.DIED)).body as DeathBody).begun, [6])
      deepEqual(((await other.receive(KIND.DIED)).body as DeathBody).begun, [])
      await one.receive(KIND.READY)
    })

    it('can be interrupted only by the program that owns the running task', async () => {
      const [one, other] = [new Program(group, options), new Program(group, options)]
      await other.receive(KIND.READY)
      one.send(KIND.CALL, 1, ['execute', slow, null])
      other.send(KIND.INTERRUPT, 0, null)
      other.send(KIND.CALL, 1, ['get', 'a'])
      deepEqual(await other.receive(KIND.VALUE), { task: 1, body: 1 })
    })

    it("ignore a program that cancels, kills or stops another program's tasks", async () => {
      const [one, other] = [new Program(group, options), new Program(group, options)]
      await other.receive(KIND.READY)
      one.send(KIND.CALL, 1, ['execute', slow, null])
      one.send(KIND.CALL, 2, ['get', 'a'])
      other.send(KIND.CANCEL, 2, null)
      other.send(KIND.KILL, 0, JSON.parse(IMMEDIATE_KILL_BODY))
      other.send(KIND.STOP, 0, null)
      await one.receive(KIND.VALUE)
      deepEqual(await one.receive(KIND.VALUE), { task: 2, body: 1 })
    })

    it('finish the running task of a disconnected program, and drop its queued tasks', async () => {
      const [one, other] = [new Program(group, options), new Program(group, options)]
      await other.receive(KIND.READY)
      one.send(KIND.CALL, 1, ['execute', slow, null])
      one.send(KIND.CALL, 2, ['set', { a: 2 }])
      one.leave()
      other.send(KIND.CALL, 1, ['get', 'a'])
      deepEqual(await other.receive(KIND.VALUE), { task: 1, body: 1 })

      // A function is kept until its task has run, even if the engine has yet to read that task
      const last = new Program(group, options)
      const code = language === 'python' ? 'lambda: globals().update(a=3)' : '() => { globalThis.a = 3 }'
      last.send(KIND.DEFINE, 1, { kind, code })
      last.send(KIND.RUN, 1, [1, []])
      last.leave()
      other.send(KIND.CALL, 2, ['get', 'a'])
      deepEqual(await other.receive(KIND.VALUE), { task: 2, body: 3 })
    })
  })
