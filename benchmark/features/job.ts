import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** The files of a built checkout that jobs import. */
interface Modules {
  'dist/index.js': typeof import('czmq')
  'packages/remote/dist/index.js': typeof import('@czmq/remote')
  'packages/remote/dist/http.js': typeof import('@czmq/remote/http')
  'packages/engine/dist/index.js': typeof import('@czmq/engine')
  'packages/device/dist/index.js': typeof import('@czmq/device')
}

/** What a job runs with. */
export interface Trial {
  /** The folder of the checkout to measure. */
  readonly root: string
  readonly size: number
  /** Measures a part of the job. A job calls it once. */
  readonly measure: (work: () => Promise<unknown>) => Promise<void>
}

/** A program that uses one feature, and throws if its result is wrong. */
export interface Job {
  /** A small and a large amount of work, in the unit that the job's name ends with. */
  readonly sizes: readonly [small: number, large: number]
  run(trial: Trial): Promise<void>
}

export const ANY_PORT = 'tcp://127.0.0.1:*'

/** Imports a package of the checkout. */
export function load<Path extends keyof Modules>(root: string, path: Path): Promise<Modules[Path]> {
  return import(pathToFileURL(join(root, path)).href) as Promise<Modules[Path]>
}

/** Returns the numbers from 0 to `size - 1`. */
export function range(size: number): number[] {
  return Array.from({ length: size }, (_, index) => index)
}
