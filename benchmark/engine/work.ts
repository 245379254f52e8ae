// The types and functions that the contestants of the engine benchmark share.

import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** A started contestant, within its own process. */
export interface Work {
  /** Submits `count` tasks at once, and checks their results. */
  run(count: number): Promise<unknown>
  close(): unknown
}

/** The Python for all contestants. The default is the system's, which has the distribution's packages. */
export const PYTHON: string = process.env.CZMQ_JOBLIB_PYTHON ?? '/usr/bin/python3'

/** The task of most rows. */
export const twice = (value: number): number => value * 2

/** Returns the integers from 0 to `count - 1`. */
export const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

/** Imports a package that only this benchmark installs, and whose types are therefore unavailable. */
export function importUntyped<Shape>(name: string): Promise<Shape> {
  return import(name) as Promise<Shape>
}

/** Imports an entry of @czmq/engine, from the checkout in CZMQ_ENGINE_CHECKOUT or from this one. */
export function importEngines<Shape = typeof import('@czmq/engine')>(entry = 'index'): Promise<Shape> {
  const checkout = process.env.CZMQ_ENGINE_CHECKOUT ?? join(import.meta.dirname, '../..')
  return importUntyped(pathToFileURL(join(checkout, `packages/engine/dist/${entry}.js`)).href)
}
