import { exec } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { SecretMissing } from './errors.ts'

/** Text that no log, error, inspection or JSON shows. */
export interface Secret {
  readonly kind: 'secret'
}

interface Source {
  read(): string | Promise<string>
  /** Where it comes from: two secrets with the same origin are the same. */
  origin: readonly [kind: string, value: string]
  /** Its text, if that is known without reading anything. */
  text?: string
}

/** The texts are kept apart from the values that programs hand around. */
const sources = new WeakMap<Secret, Source>()
/** Environment variables that have secrets. */
const variables = new Set<string>()

function secretOf(source: Source): Secret {
  const made: Secret = Object.freeze({ kind: 'secret' })
  sources.set(made, source)
  return made
}

interface SecretFactory {
  (text: string): Secret
  /** The value of an environment variable. Programs that this package starts do not inherit the variable. */
  env(name: string): Secret
  /** The content of a file, without the line break at its end. */
  file(path: string): Secret
  /** What a command prints, without the line break at its end. */
  command(line: string): Secret
}

/** Makes a secret of a text. Those of `secret.env`, `secret.file` and `secret.command` are read when they are needed, once for each login. */
export const secret: SecretFactory = Object.assign(
  (text: string) => secretOf({ read: () => text, origin: ['text', text], text }),
  {
    env: (name: string) => {
      variables.add(name)
      return secretOf({ read: () => variable(name), origin: ['env', name] })
    },
    file: (path: string) =>
      secretOf({ read: async () => withoutBreak(await readFile(path, 'utf8')), origin: ['file', path] }),
    command: (line: string) => secretOf({ read: () => outputOf(line), origin: ['command', line] }),
  },
)

/** Equal for equal secrets. It may have the text of the secret in it, so it must never be shown. */
export function originOf(secret: Secret): unknown {
  return sources.get(secret)?.origin
}

/**
 * The text of a secret.
 *
 * @throws SecretMissing if it cannot be read, or has a line break
 */
export async function readSecret(wanted: Secret, what: string): Promise<string> {
  const source = sources.get(wanted)
  if (source === undefined)
    throw new SecretMissing(
      `The ${what} is not a secret. Write secret('…'), secret.env, secret.file or secret.command.`,
    )
  const text = await read(source, what)
  // Whatever follows a line break would be typed as a command
  if (/[\r\n]/.test(text)) throw new SecretMissing(`The ${what} has a line break inside.`)
  return text
}

async function read(source: Source, what: string): Promise<string> {
  try {
    return await source.read()
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new SecretMissing(`The ${what} could not be read: ${reason}`)
  }
}

/** The text of a secret, if it is known without reading anything. */
export function knownText(wanted: Secret): string | undefined {
  return sources.get(wanted)?.text
}

/** Is an environment variable a secret, or a URL with one of these? Short passwords are part of many other values, such as PATH. */
export function isSecretVariable(name: string, value: string, secrets: readonly Secret[]): boolean {
  if (variables.has(name)) return true
  return secrets.some((each) => {
    const { text } = sources.get(each) ?? {}
    if (text === undefined || text === '') return false
    return value === text || [text, encodeURIComponent(text)].some((part) => value.includes(`:${part}@`))
  })
}

function variable(name: string): string {
  const value = process.env[name]
  if (value === undefined) throw new Error(`the environment variable ${name} is not set`)
  return value
}

async function outputOf(line: string): Promise<string> {
  try {
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !variables.has(name)))
    const { stdout } = await promisify(exec)(line, { encoding: 'utf8', env })
    return withoutBreak(stdout)
  } catch (error) {
    // The message of the error has the whole command, which may have a secret itself
    const { code } = error as { code?: unknown }
    throw new Error(`its command failed with status ${code}`)
  }
}

function withoutBreak(text: string): string {
  return text.replace(/\r?\n$/, '')
}
