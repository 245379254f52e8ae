import { Host } from '../host/host.ts'
import type { EngineOptions } from '../host/options.ts'
import type { Link, Receiver } from '../links/link.ts'
import type { EngineQueue } from '../schedule/engine-queue.ts'
import { checkNames, type OptionNames } from '../schedule/option-names.ts'
import { checkRecord, checkText, checkTexts } from './checks.ts'
import { LinkEngines } from './link-engines.ts'
import type { Output } from './printing.ts'

/** How engines are started. */
export interface StartOptions {
  /** The number of engines; by default one for each CPU core. */
  count?: number | undefined
  /** What they run: `'node'` by default. */
  language?: 'node' | 'python' | undefined
  /** The interpreter, that of a virtual environment for instance. By default the Node.js of this process, or `python3`. */
  command?: string | undefined
  /** Arguments for the interpreter. For Node.js by default those of this process, so a loader for TypeScript is inherited. */
  args?: readonly string[] | undefined
  /** Variables of the environment, besides those of this process. */
  env?: Readonly<Record<string, string>> | undefined
  /** The working folder, where modules are looked for. By default that of this process. */
  cwd?: string | undefined
  /** A name by which the engines can be found with `where`. */
  group?: string | undefined
  /** How many tasks of an engine may overlap while they wait for something; 1 by default. They share its variables. */
  concurrency?: number | undefined
  /**
   * The destination of their output. `'inherit'`, the default, prints each line in this process, prefixed with the engine's
   * name.
   */
  output?: Output | undefined
}

/** More are refused: each is a process. */
const MOST_ENGINES = 1024

export const START_OPTIONS: OptionNames<StartOptions> = {
  ...{ count: true, language: true, command: true, args: true, env: true, cwd: true },
  ...{ group: true, concurrency: true, output: true },
}

/**
 * @param names of all options that the caller has
 * @throws TypeError or RangeError that names the option
 */
export function checkStart(
  options: StartOptions,
  names: Readonly<Record<string, true>> = START_OPTIONS,
): void {
  checkRecord('options', options)
  checkNames(options, names)
  const { count = 1, language = 'node', concurrency = 1, output } = options
  if (language !== 'node' && language !== 'python')
    throw new TypeError(`language must be 'node' or 'python', not ${JSON.stringify(language)}`)
  for (const [name, value] of Object.entries({ count, concurrency }))
    if (!Number.isInteger(value) || value < 1 || value > MOST_ENGINES)
      throw new RangeError(`${name} must be a whole number from 1 to ${MOST_ENGINES}, not ${value}`)
  if (output !== undefined && output !== 'inherit' && output !== 'ignore' && typeof output !== 'function')
    throw new TypeError("output must be 'inherit', 'ignore' or a function")
  checkCommand(options)
}

function checkCommand({ command, args, env, cwd, group }: StartOptions): void {
  for (const [name, value] of Object.entries({ command, cwd, group }))
    if (value !== undefined) checkText(name, value)
  if (args !== undefined) checkTexts('args', args)
  if (env !== undefined) checkRecord('env', env)
  for (const [name, value] of Object.entries(env ?? {}))
    if (typeof value !== 'string') throw new TypeError(`env.${name} must be a string, not ${value}`)
}

/** Whoever starts engines: the host in this process, or the way to another one. */
export interface Starter extends Link {
  start(options: EngineOptions): number
}

/**
 * Starts engines. If one cannot start, the others are ended.
 *
 * @param connect makes the link, which gives what the engines say to the function
 */
export async function startEngines(
  options: StartOptions,
  count: number,
  connect: (receive: Receiver) => Starter,
): Promise<EngineQueue[]> {
  const { language = 'node', command, args, env, cwd, concurrency = 1, output = 'inherit' } = options
  const own: EngineOptions = { language, command, args, env, cwd, concurrency }
  const linkEngines = new LinkEngines(output)
  const link = connect((message) => linkEngines.receive(message))
  const engines = Array.from({ length: count }, () => link.start(own))
  const ready = engines.map((engine) => linkEngines.join(link, engine, language, concurrency))
  try {
    return await Promise.all(ready)
  } catch (error) {
    await Promise.allSettled([...engines.map((engine) => link.stop(engine)), ...ready])
    throw error
  }
}

/** Starts engines of this machine. */
export function startLocal(options: StartOptions, count: number): Promise<EngineQueue[]> {
  return startEngines(options, count, (receive) => new Host(receive))
}
