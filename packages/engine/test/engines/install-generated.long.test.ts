// Random edits, installations and replacements. After each, the engine must compute what a fresh process does,
// and must have loaded exactly the changed modules and their importers again.

import { deepEqual, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { Random, SEED } from '../../../../test/helpers/random.ts'
import { type Engine, EngineDied, Engines, module } from '../../src/index.ts'
import { describeBoth } from '../failures/tasks.ts'
import { type Dialect, generateSource, INDEXES, NODE, PYTHON, type Source } from './import-graphs.ts'

const SCRIPT_COUNT = 4
const STEP_COUNT = 12

/** A program's files. At first, the engine finds all of them in its working directory. */
class Project {
  readonly workingFolder = temporaryFolder()
  /** The files as the engine should see them. */
  readonly currentFolder = temporaryFolder()
  readonly #dialect: Dialect
  readonly #random: Random
  readonly #sources: Source[] = []
  #version = 0

  constructor(dialect: Dialect, random: Random) {
    this.#dialect = dialect
    this.#random = random
    for (const index of INDEXES) this.edit(index, true)
  }

  getPath(index: number): string {
    return join(this.currentFolder, this.#dialect.getFile(index))
  }

  edit(index: number, isInWorkingFolder: boolean): void {
    const source = generateSource(this.#dialect, index, this.#version++, this.#random)
    this.#sources[index] = source
    writeFileSync(this.getPath(index), source.text)
    if (isInWorkingFolder) writeFileSync(join(this.workingFolder, this.#dialect.getFile(index)), source.text)
  }

  dependsOn(index: number, others: readonly number[]): boolean {
    return (
      others.includes(index) ||
      (this.#sources[index]?.imports ?? []).some((each) => this.dependsOn(each, others))
    )
  }
}

async function runScript(language: 'node' | 'python', seed: number): Promise<void> {
  const random = new Random(seed)
  const dialect = language === 'node' ? NODE : PYTHON
  const project = new Project(dialect, random)
  const modules = INDEXES.map((index) =>
    module<{ compute(): string; identify(): number }>(dialect.getSpecifier(index)),
  )
  const setup = modules[random.below(modules.length)]?.compute
  await using engines = await Engines.start({
    language,
    count: 1,
    cwd: project.workingFolder,
    setup,
    concurrency: random.pick(1, 3),
  })
  const engine = engines.at(0) as Engine

  const held = random.below(modules.length)
  const crash = language === 'node' ? 'process.exit(1)' : '__import__("os")._exit(1)'
  async function runAll<T>(choose: (each: (typeof modules)[number]) => () => T): Promise<T[]> {
    const results: T[] = []
    for (const each of modules) results.push((await engine.run(choose(each))) as T)
    return results
  }
  await engine.import(dialect.getSpecifier(held), 'held')
  await runAll((each) => each.compute)

  for (let step = 0; step < STEP_COUNT; step++) {
    const place = `seed ${seed}, step ${step}`
    const before = await runAll((each) => each.identify)
    const installed = INDEXES.filter(() => random.chance(35))
    const edited = installed.filter(() => random.chance(50))
    const isReplaced = random.chance(20)
    const outdated = INDEXES.filter((index) => isReplaced || project.dependsOn(index, edited))

    for (const index of edited) project.edit(index, random.chance(30))
    const paths = installed.map((index) => project.getPath(index))
    if (random.chance(50)) await engines.each.install(...paths)
    else for (const path of paths) await engine.install(path)
    if (isReplaced) {
      await rejects(engine.execute(crash), EngineDied)
      await engine.import(dialect.getSpecifier(held), 'held')
    }

    const expected = dialect.computeAfresh(project.currentFolder)
    deepEqual(await engine.ns.held.compute(), expected[held], place)
    deepEqual(await runAll((each) => each.compute), expected, place)
    const after = await runAll((each) => each.identify)
    deepEqual(
      INDEXES.filter((index) => before[index] !== after[index]),
      outdated,
      place,
    )
  }
}

describeBoth('install, with random import graphs', (language) => {
  for (let seed = SEED; seed < SEED + SCRIPT_COUNT; seed++)
    it(`runs the installed code, and keeps all other modules (seed ${seed})`, () => runScript(language, seed))
})
