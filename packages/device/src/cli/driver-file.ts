import { readFileSync } from 'node:fs'
import { extname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { driver } from '../drivers/registry.ts'
import type { Driver, DriverData } from '../drivers/types.ts'
import { InvalidDriver } from '../target/errors.ts'

/** Fields in which a string of the form `/…/` is a regular expression, since JSON has no such type. */
const PATTERN_FIELDS = ['when', 'prompt', 'refusals', 'remarks', 'relearn', 'suCommands', 'logs']

/** Returns whether a file is JavaScript or TypeScript. Such a file holds drivers, never an inventory. */
export function isModule(file: string): boolean {
  return /^\.[cm]?[jt]s$/i.test(extname(file))
}

/**
 * Validates and registers the drivers that a module exports, or the driver in a JSON file.
 *
 * @throws InvalidDriver naming the file and the field
 */
export async function loadDrivers(file: string): Promise<Driver[]> {
  const found = isModule(file) ? await importExports(file) : [readJsonDriver(file)]
  const data = found.filter(isDriver)
  if (data.length === 0)
    throw new InvalidDriver(
      `${file} has no driver: ${isModule(file) ? 'export' : 'it must be'} an object with a name`,
    )
  return data.map(({ checked: _, ...each }) => withFileInErrors(file, () => driver(each)))
}

/** Reads the driver in a JSON file. Returns null if the file holds something else, such as an inventory. */
export function readJsonDriver(file: string): unknown {
  try {
    const content: unknown = JSON.parse(readFileSync(file, 'utf8'), revivePatterns)
    return isDriver(content) ? content : null
  } catch {
    return null
  }
}

function revivePatterns(name: string, value: unknown): unknown {
  if (!PATTERN_FIELDS.includes(name)) return value
  return Array.isArray(value) ? value.map(parsePattern) : parsePattern(value)
}

function parsePattern(value: unknown): unknown {
  const [, source, flags] = /^\/(.+)\/([a-z]*)$/s.exec(typeof value === 'string' ? value : '') ?? []
  if (source === undefined) return value
  try {
    return new RegExp(source, flags)
  } catch {
    // Keep the invalid pattern as a string. Driver validation rejects it later, and names the field
    return value
  }
}

async function importExports(file: string): Promise<unknown[]> {
  try {
    const all: object = await import(pathToFileURL(resolve(file)).href)
    return [...new Set(Object.values(all))]
  } catch (error) {
    const { code, message } = error as { code?: unknown; message?: unknown }
    const isTypeScript = code === 'ERR_UNKNOWN_FILE_EXTENSION'
    const advice = 'this version of Node.js does not run TypeScript. Use 22.18 or later, or compile the file'
    throw new InvalidDriver(`${file}: ${isTypeScript ? advice : String(message ?? error)}`, { cause: error })
  }
}

function isDriver(value: unknown): value is DriverData & { checked?: true } {
  return typeof value === 'object' && value !== null && 'name' in value && typeof value.name === 'string'
}

function withFileInErrors<T>(file: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw error instanceof InvalidDriver
      ? new InvalidDriver(`${file}: ${error.message}`, { cause: error })
      : error
  }
}
