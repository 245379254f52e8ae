// A matrix of what an engine runs, how it ends, and where the engine is. In each cell, the program gets the right
// outcome, the function's resources are closed, and the engine is free again with its variables.
//
// The cells that stop work over ssh run only with ENGINE_MATRIX=all. Over ssh, the host is another process,
// whose timers the test cannot postpone. On a busy machine, that host may kill an engine that is merely slow.

import { equal, match } from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Nameserver } from '@czmq/remote'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { EngineService } from '../../src/host/service.ts'
import { type Engine, Engines, module, type StartOptions } from '../../src/index.ts'
import { COMMAND, TYPESCRIPT_FLAGS } from '../hosts/machines.ts'
import { HAS_PYTHON } from '../started.ts'
import { LONG_TIMEOUT_MS, postponeKills, type RescheduledTimers, rescheduleTimers } from '../timers.ts'

type Language = 'node' | 'python'
type Work = (log: string, mode: string) => AsyncIterable<unknown>

const OUTCOMES = {
  returns: /^200$/,
  throws: /^TaskError.*boom/,
  missing: /^TaskError.*(ENOENT|No such file)/,
  timeout: /^TimeoutError/,
  signal: /^AbortError/,
  interrupt: /nterrupt|^AbortError/,
  break: /^\d\d?$/,
  kill: /^EngineDied/,
  close: /^EngineDied/,
}

type Ending = keyof typeof OUTCOMES

interface Row {
  name: string
  call: 'run' | 'map' | 'stream' | 'evaluate'
  endings: Ending[]
}

const CANCELLED: Ending[] = ['returns', 'throws', 'timeout', 'signal', 'interrupt']
const STOPPED: Ending[] = ['timeout', 'signal', 'interrupt', 'break', 'kill']
const ROWS: Row[] = [
  { name: 'polite', call: 'run', endings: [...CANCELLED, 'kill', 'close'] },
  { name: 'slow', call: 'run', endings: CANCELLED },
  { name: 'busy', call: 'run', endings: CANCELLED },
  { name: 'busy', call: 'evaluate', endings: CANCELLED },
  { name: 'polite', call: 'map', endings: [...CANCELLED, 'break', 'kill', 'close'] },
  { name: 'busyRows', call: 'stream', endings: [...CANCELLED, 'break'] },
  { name: 'asyncRows', call: 'stream', endings: [...CANCELLED, 'break', 'kill', 'close'] },
  // This generator waits for its reader
  { name: 'rows', call: 'stream', endings: ['returns', 'signal', 'break', 'kill', 'close'] },
  { name: 'lateFile', call: 'stream', endings: [...CANCELLED, 'break'] },
  { name: 'missingFile', call: 'stream', endings: ['missing'] },
]

function findWork(language: Language, name: string): Work {
  const file = new URL(`../modules/endings.${language === 'node' ? 'ts' : 'py'}`, import.meta.url)
  const exported = language === 'node' ? name : name.replace(/[A-Z]/, (letter) => `_${letter.toLowerCase()}`)
  return module<Record<string, Work>>(file)[exported] as Work
}

/** Runs one function of the matrix. */
class Cell {
  readonly #log = join(temporaryFolder(), 'log')
  readonly #stop = new AbortController()
  #iterator: AsyncIterator<unknown> | null = null
  #isSourceOpen = false
  #isPaused = false
  #hasActed = false

  #count(what: string): number {
    const lines = existsSync(this.#log) ? readFileSync(this.#log, 'utf8').split('\n') : []
    return lines.filter((line) => line === what).length
  }

  /** Resolves to the result or the number of items, or to the error. */
  async run(engines: Engines, row: Row, ending: Ending, kills: RescheduledTimers): Promise<string> {
    // Match a range of delays, because each request of a stream gets only the rest of the stream's timeout
    using timeouts = rescheduleTimers([LONG_TIMEOUT_MS - 60_000, LONG_TIMEOUT_MS], LONG_TIMEOUT_MS)
    const engine = engines.at(0) as Engine
    let hasEnded = false
    const outcome = this.#start(engines, row, ending)
      .then(String, (error: Error) => `${error.name}: ${error.message}`)
      .finally(() => {
        hasEnded = true
      })
    await until(() => hasEnded || this.#isPaused || this.#count('midway') > 0)
    // Let a paused stream finish reading ahead, because an interrupt during that request skips `finally`
    if (this.#isPaused) await engine.idle()
    if (ending === 'timeout')
      await until(() => {
        timeouts.fire()
        return hasEnded
      })
    if (ending === 'signal') this.#stop.abort()
    if (ending === 'interrupt') await engine.interrupt()
    if (ending === 'break') {
      const left = this.#iterator?.return?.()
      // The timer that lets a generator finish its item has the same delay as the kill timer, so `kills` has
      // postponed it too. Fire it now
      kills.fire()
      await left
    }
    if (ending === 'kill') process.kill(engine.info.pid, 'SIGKILL')
    if (ending === 'close') await engines.close()
    // A cancelled stream must close even if its reader never asks for another item
    if (this.#isPaused && ending === 'signal') await this.whenClosed()
    this.#hasActed = true
    return await outcome
  }

  whenClosed(): Promise<void> {
    return until(() => this.#count('closed') >= this.#count('opened') && !this.#isSourceOpen)
  }

  async #start(engines: Engines, { name, call }: Row, ending: Ending): Promise<unknown> {
    const engine = engines.at(0) as Engine
    const language = engine.info.language as Language
    const work = findWork(language, name)
    const options = { signal: this.#stop.signal, timeout: ending === 'timeout' ? LONG_TIMEOUT_MS : undefined }
    const view = engines.with(options)
    if (call === 'run') return view.run(work, this.#log, ending)
    if (call === 'stream') return this.#read(view.stream(work, this.#log, ending), name === 'rows')
    // The test fires the timers once the blocking item is midway, so only that item can time out
    if (call === 'map') return this.#read(view.starmap(work, this.#items(ending), { ahead: 0 }), false)
    const path = join(import.meta.dirname, '../modules/endings')
    const code =
      language === 'node'
        ? `import(path + '.ts').then(({ busy }) => { globalThis.busy = busy })`
        : `globals().update(busy=__import__('runpy').run_path(path + '.py')['busy'])`
    await engine.evaluate(code, { path })
    return engine.with(options).evaluate('busy(log, mode)', { log: this.#log, mode: ending })
  }

  async *#items(ending: Ending): AsyncGenerator<[string, string]> {
    this.#isSourceOpen = true
    try {
      for (let item = 0; item < 200; item++)
        yield item === 3 ? [this.#log, ending] : [`${this.#log}-others`, 'returns']
    } finally {
      this.#isSourceOpen = false
    }
  }

  async #read(items: AsyncIterable<unknown>, pauses: boolean): Promise<number> {
    const iterator = items[Symbol.asyncIterator]()
    this.#iterator = iterator
    let count = 0
    while (!(await iterator.next()).done) {
      if (++count !== 3 || !pauses) continue
      this.#isPaused = true
      await until(() => this.#hasActed)
    }
    return count
  }
}

/**
 * Starts engines with a shell in place of ssh. For Python engines, the shell's PATH has no czmq-engine, so
 * host.py is used as the host.
 */
function startOverSsh(options: StartOptions): Promise<Engines> {
  const folder = temporaryFolder()
  const words = [process.execPath, ...TYPESCRIPT_FLAGS, COMMAND].map((word) => `'${word}'`)
  const command = `#!/bin/sh\nexec ${words.join(' ')} "$@"\n`
  if (options.language === 'node') writeFileSync(join(folder, 'czmq-engine'), command, { mode: 0o755 })
  const script = `for command; do :; done; PATH='${folder}':/usr/bin:/bin:/usr/local/bin SHELL=/bin/false; eval "$command"`
  return Engines.ssh(['n1'], { ...options, ssh: { command: '/bin/sh', args: ['-c', script] } })
}

function describeCells(place: 'local' | 'host' | 'ssh', language: Language): void {
  const options = { language, count: 1, output: 'ignore' } as const
  let services: { nameserver: Nameserver; host: EngineService } | undefined
  let engines: Engines | undefined
  const getKills = postponeKills()
  const isChosen = (ending: Ending) =>
    place !== 'ssh' || process.env.ENGINE_MATRIX === 'all' || !STOPPED.includes(ending)

  async function start(): Promise<Engines> {
    if (place !== 'host') return place === 'ssh' ? startOverSsh(options) : Engines.start(options)
    if (services === undefined) {
      const folder = temporaryFolder()
      const nameserver = await Nameserver.start({ address: `ipc://${folder}/names` })
      const host = await EngineService.start({
        address: `ipc://${folder}/host`,
        nameserver: nameserver.address,
      })
      services = { nameserver, host }
    }
    return Engines.find({
      ...options,
      nameserver: services.nameserver.address,
      connectTimeout: 50_000,
      patience: 50_000,
    })
  }

  after(async () => {
    await engines?.close()
    await services?.host.close()
    await services?.nameserver.close()
  })

  for (const row of ROWS.filter(({ name }) => name !== 'slow' || language === 'node'))
    for (const ending of row.endings.filter(isChosen))
      it(`${row.call} of ${row.name}: ${ending}`, async () => {
        if (!engines?.length) engines = await start()
        const engine = engines.at(0) as Engine
        await engine.set({ kept: ending })
        // Close engines whose work was stopped, because a late interrupt would end the next cell's task
        await using _ = STOPPED.includes(ending) ? engines : null
        const cell = new Cell()
        match(await cell.run(engines, row, ending, getKills()), OUTCOMES[ending])
        if (ending === 'kill') return
        await cell.whenClosed()
        if (ending === 'close') return
        equal(await engine.get('kept'), ending)
        await engine.idle()
      })
}

for (const place of ['local', 'host', 'ssh'] as const)
  for (const language of ['node', 'python'] as const)
    describeWith('python3', language === 'node' || HAS_PYTHON, `endings of work: ${place}, ${language}`, () =>
      describeCells(place, language),
    )
