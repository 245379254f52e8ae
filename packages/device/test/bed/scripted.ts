import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { setTimeout } from 'node:timers/promises'
import { type Device, type DeviceOptions, device, type Place } from '../../src/index.ts'

/** One connection to a scripted device. Its strings hold bytes as Latin-1. */
export interface Console {
  prompt: string
  write(text: string): void
  /** Writes, then pauses like a slow link. */
  stall(text: string): Promise<void>
  /** Resolves to the next key, which is not echoed. */
  key(question?: string): Promise<string>
  /** Resolves to the next line, after its echo. */
  ask(question?: string): Promise<string>
  end(): void
}

export interface Script {
  prompt: string
  greet?(console: Console): unknown
  /** Writes the echo of a line with its line break. */
  echo?(line: string, console: Console): unknown
  /** Returns the output, after which the prompt is written, or null if it has written the prompt itself. */
  reply?(line: string, console: Console): string | null | undefined | Promise<string | null | undefined>
}

export interface ScriptedSession {
  readonly host: Device
  /** The lines that were typed. */
  readonly typed: string[]
  /** Ends all sessions, as an idle timer does, and resolves when the client has noticed. */
  hangUp(): Promise<void>
}

const STALL_MS = 30

/** Runs `work` with a device whose output is fully controlled by `script`. */
export async function withScript<T>(
  script: Script,
  place: Partial<Place> & { options?: DeviceOptions },
  work: (scripted: ScriptedSession) => Promise<T>,
): Promise<T> {
  const typed: string[] = []
  const sockets = new Set<Socket>()
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket.on('error', () => {}))
    serveScript(socket, script, typed).catch(() => socket.destroy())
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  const { options, ...more } = place
  const url = `telnet://ops@127.0.0.1:${typeof address === 'object' ? address?.port : 0}`
  const host = device({ url, ...more }, { connectTimeout: 30_000, ...options })
  const hangUp = async () => {
    const closed = new Promise((resolve) => host.on('state', resolve))
    for (const socket of sockets) socket.end()
    await closed
  }
  try {
    return await work({ host, typed, hangUp })
  } finally {
    await host.close()
    for (const socket of sockets) socket.destroy()
    server.close()
  }
}

/** Runs a script on one connection. Rejects when the client leaves. */
export async function serveScript(socket: Duplex, script: Script, typed: string[] = []): Promise<void> {
  const keys = readKeys(socket)
  const { greet, reply = () => undefined, echo = (line) => console.write(`${line}\r\n`) } = script
  const console: Console = {
    prompt: script.prompt,
    write: (text) => void socket.write(text.replace(/(?<!\r)\n/g, '\r\n'), 'latin1'),
    stall: async (text) => {
      console.write(text)
      await setTimeout(STALL_MS)
    },
    key: async (question = '') => {
      console.write(question)
      const { value } = await keys.next()
      if (value === undefined) throw new Error('The client has left')
      return value
    },
    ask: async (question = '') => {
      let line = ''
      for (let key = await console.key(question); key !== '\r'; key = await console.key())
        line = key === '\x15' ? '' : line + key
      typed.push(line)
      await echo(line, console)
      return line
    },
    end: () => socket.end(),
  }
  await greet?.(console)
  console.write(`\n${console.prompt}`)
  for (;;) {
    const output = await reply(await console.ask(), console)
    if (output !== null) console.write(`${output ? `${output}\n` : ''}${console.prompt}`)
  }
}

async function* readKeys(socket: Duplex): AsyncGenerator<string, undefined> {
  for await (const bytes of socket) yield* (bytes as Buffer).toString('latin1').replaceAll('\0', '')
}

/**
 * Returns a script with fixed outputs, whose prompt changes after certain lines. The keys are line prefixes.
 */
export function fixedScript(
  prompt: string,
  outputs: Readonly<Record<string, string>> = {},
  prompts: Readonly<Record<string, string>> = {},
): Script {
  const find = (all: Readonly<Record<string, string>>, line: string) =>
    all[line] ?? Object.entries(all).find(([start]) => line.startsWith(`${start} `))?.[1]
  return {
    prompt,
    reply: (line, console) => {
      console.prompt = find(prompts, line) ?? console.prompt
      return find(outputs, line)
    },
  }
}

/** Defines one test per case, and runs the cases concurrently, because they mostly wait. */
export function itConcurrently<Case>(
  cases: Readonly<Record<string, Case>>,
  check: (each: Case) => Promise<unknown>,
): void {
  let running: Map<string, Promise<unknown>> | undefined
  for (const name of Object.keys(cases))
    it(name, async () => {
      running ??= new Map(Object.entries(cases).map(([key, each]) => [key, check(each)]))
      await Promise.allSettled(running.values())
      await running.get(name)
    })
}
