import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { Script } from './scripted.ts'

/** A session recorded on a real device. Its strings hold bytes as Latin-1. */
export interface Recording {
  readonly name: string
  /** The platform, as the recording's project calls it. */
  readonly platform: string
  readonly prompt: string
  /** The pages that the device sent between each command's echo and the next prompt. */
  readonly replies: ReadonlyMap<string, readonly string[]>
}

/** Read-only commands. Other commands depend on the state in which they were recorded. */
const READ_ONLY_COMMAND = /^(show|display|get|more|cat|about|\/export|\/system .*print)\b/
const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', e: '\x1b', n: '\n', r: '\r', t: '\t' }
/** Prompts for sessions that were recorded without a terminal, and so have none. */
const PROMPTS: Readonly<Record<string, string>> = { routeros: '[ops@router] > ', junos: 'ops@router> ' }

/** Reads Oxidized's simulations and scrapli's telnet sessions from a folder. */
export function readRecordings(folder: string): Recording[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .sort()
    .flatMap((name) => {
      const read = () => parse(readFileSync(join(folder, name), 'utf8'), { uniqueKeys: false })
      if (/dummy/.test(name)) return []
      if (name.endsWith('simulation.yaml')) return parseOxidized(name, read())
      return /get_config.*-telnet\]\.yaml$/.test(name) ? parseScrapli(name, read()) : []
    })
    .filter(({ replies }) => replies.size > 0)
}

type Commands = Readonly<Record<string, unknown>>

function parseOxidized(name: string, { commands }: { commands: Commands | Commands[] }): Recording {
  const unescaped = (text: unknown) =>
    Buffer.from(String(text ?? ''))
      .toString('latin1')
      .replace(/\\(x\w\w|.)/g, (_, code: string) =>
        code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? code),
      )
  const steps = [commands].flat().flatMap((each) => Object.entries(each))
  const platform = /([a-z\d]+)#/.exec(name)?.[1] ?? ''
  return buildRecording(
    name,
    platform,
    steps.map(([typed, reply]) => [typed, unescaped(reply)]),
  )
}

interface Interaction {
  channel_output: string
  expected_channel_input: string | null
}

function parseScrapli(name: string, sessions: Record<string, { interactions: Interaction[] }>): Recording {
  const all = Object.values(sessions)[0]?.interactions ?? []
  // A command, then its echo and a return, then its output
  const steps = all.map(({ expected_channel_input: typed }, at): [string, string] => [
    `${typed}\n`,
    `${typed}${all[at + 2]?.channel_output ?? ''}`,
  ])
  return buildRecording(name, /\[(\w+)/.exec(name)?.[1] ?? '', steps)
}

function buildRecording(
  name: string,
  platform: string,
  steps: readonly [typed: string, reply: string][],
): Recording {
  const replies = new Map<string, string[]>()
  let pages: string[] = []
  for (const [typed, reply] of steps) {
    const command = typed.trim()
    if (typed !== ' ') pages = []
    if (READ_ONLY_COMMAND.test(command)) replies.set(command, pages)
    const isEchoed = command !== '' && reply.startsWith(command.slice(0, 20))
    // Drop a message after a pager, which arrived only because the recorder waited
    pages.push(reply.slice(isEchoed ? reply.indexOf('\n') + 1 : 0).replace(/(?<=--More-- \0).*/s, ''))
  }
  let prompt = PROMPTS[platform] ?? 'router#'
  for (const each of replies.values()) {
    const last = each.pop() ?? ''
    const end = last.lastIndexOf('\n') + 1
    const isPrompt = /^(<[\w-]+|[^<]*)[>#$] ?$/.test(last.slice(end))
    if (isPrompt) prompt = last.slice(end).replace(/.*[\b]/, '')
    each.push(isPrompt ? last.slice(0, end) : `${last}\n`)
  }
  return { name, platform, prompt, replies }
}

/** Finds the recorded form of a command, which may have extra filters or options. */
export function findRecordedCommand({ replies }: Recording, command: string): string | undefined {
  if (replies.has(command)) return command
  return [...replies.keys()].find((each) => each.startsWith(`${command} `) && !/\| (i|grep) \S\S/.test(each))
}

/** Returns a script that replays a recording, and prints nothing for other commands. */
export function createReplayScript(recording: Recording): Script {
  return {
    prompt: recording.prompt,
    reply: async (line, console) => {
      if (line === 'end') console.prompt = console.prompt.replace('(config)', '')
      if (line === 'configure terminal') console.prompt = recording.prompt
      const pages = recording.replies.get(findRecordedCommand(recording, line) ?? '') ?? []
      for (const page of pages.slice(0, -1)) await console.key(page)
      console.write(pages.at(-1) ?? '')
      return undefined
    },
  }
}
