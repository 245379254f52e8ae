import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'

/** The built command. Loading the TypeScript sources would take most of the time. */
export const PROGRAM: string = join(import.meta.dirname, '../../dist/cli/main.js')

export interface CommandOptions {
  env?: Readonly<Record<string, string>>
  /** The text for stdin, if the command is not on a terminal. */
  input?: string
  /** Whether to run on a terminal, where both stdout and stderr go to `out`. */
  terminal?: boolean
  /** Pairs of expected output, and the text to type once it has appeared. */
  typed?: readonly (readonly [after: string, text: string])[]
  /** Nothing is typed before this resolves. */
  ready?: Promise<unknown>
}

export interface CommandResult {
  readonly code: number | null
  readonly out: string
  readonly err: string
}

/** Runs `czmq-device`. */
export async function czmqDevice(
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const { env = {}, input = '', terminal = false, typed = [] } = options
  const line = [process.execPath, PROGRAM, ...args]
  const quoted = line.map((each) => `'${each.replaceAll("'", `'\\''`)}'`).join(' ')
  const [program = '', ...rest] = terminal ? ['script', '-qefc', `exec ${quoted}`, '/dev/null'] : line
  const child = spawn(program, rest, { env: { ...process.env, ...env }, timeout: 60_000 })
  if (!terminal) child.stdin.end(input)
  const waiting = [...typed]
  let [out, err, seen] = ['', '', 0]
  let isReady = options.ready === undefined
  const look = () => {
    if (!isReady) return
    const [after, text] = waiting[0] ?? []
    if (after === undefined || !`${out}${err}`.slice(seen).includes(after)) return
    seen = `${out}${err}`.length
    waiting.shift()
    if (terminal) child.stdin.write(text)
    else child.kill('SIGINT')
    look()
  }
  void options.ready?.then(() => {
    isReady = true
    look()
  })
  child.stdout.setEncoding('utf8').on('data', (piece: string) => {
    out += piece
    look()
  })
  child.stderr.setEncoding('utf8').on('data', (piece: string) => {
    err += piece
    look()
  })
  const [code] = await once(child, 'close')
  return { code, out, err }
}
