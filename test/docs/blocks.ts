import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const GUIDE = join(import.meta.dirname, '../../docs/guide')

/** A block of code on a page. */
export interface Block {
  page: string
  /** The line of the page on which it begins. */
  line: number
  language: string
  text: string
  /** The comment in the preceding line, or an empty string. */
  note: string
}

/**
 * A program on a page: a ts or js block that is not marked as a file, or all blocks marked `program: name`.
 */
export interface Program {
  /** The page and the line of the first block. Used in messages and as the file name. */
  name: string
  language: string
  text: string
  /**
   * The expected output from the text blocks that follow, or null if there are none. `…` matches anything.
   */
  output: string | null
  /** Whether it is run. A program marked `not run: reason` is only type-checked. */
  runs: boolean
  /** The environment from an `own process: …` mark, for a program that cannot share a process. */
  environment: NodeJS.ProcessEnv | null
}

/** The names of all pages of the guide. */
export function listPages(): string[] {
  return readdirSync(GUIDE).filter((each) => each.endsWith('.md'))
}

/** Returns the text of a page. */
export function pageText(page: string): string {
  return readFileSync(join(GUIDE, page), 'utf8')
}

/** The blocks of a page. */
export function blocksOf(page: string): Block[] {
  const text = pageText(page)
  return [...text.matchAll(/^(?:<!-- ([^\n]*) -->\n)?```(\w*)\n(.*?)^```$/gms)].map((match) => {
    const [, note = '', language = '', code = ''] = match
    return { page, line: text.slice(0, match.index).split('\n').length, language, text: code, note }
  })
}

/** The programs of a page. */
export function programsOf(page: string): Program[] {
  const programs = new Map<string, Program>()
  let last: Program | undefined
  for (const block of blocksOf(page)) {
    if (block.note.startsWith('file: ')) last = undefined
    else if (/^[jt]s$/.test(block.language)) last = addTo(programs, block)
    else if (block.language === 'text' && last) last.output = (last.output ?? '') + block.text
  }
  return [...programs.values()]
}

function addTo(programs: Map<string, Program>, block: Block): Program {
  const name = `${block.page}-${block.line}`
  const [, key = name] = /^program: (.*)$/.exec(block.note) ?? []
  const program = programs.get(key) ?? {
    name,
    language: block.language,
    text: '',
    output: null,
    runs: !block.note.startsWith('not run: '),
    environment: environmentOf(block.note),
  }
  program.text += block.text
  programs.set(key, program)
  return program
}

function environmentOf(note: string): NodeJS.ProcessEnv | null {
  const match = /^own process(?:: (.*))?$/.exec(note)
  if (!match) return null
  const settings = match[1]?.split(' ') ?? []
  return Object.fromEntries(settings.map((each) => each.split('='))) as NodeJS.ProcessEnv
}

/**
 * Returns the files that a page asks its reader to create, by name. They are the blocks marked `file: name`.
 */
export function filesOf(page: string): Map<string, string> {
  const named = blocksOf(page).filter(({ note }) => note.startsWith('file: '))
  return new Map(named.map(({ note, text }) => [note.slice('file: '.length), text]))
}

/** Returns whether output matches the text from a page, in which `…` matches anything within a line. */
export function matchesExpected(actual: string, said: string): boolean {
  const parts = said.split('…').map((each) => each.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  return new RegExp(`^${parts.join('.*')}$`).test(actual)
}

/** Returns the anchors of a page's headings, as the reference and Git hosts generate them. */
export function anchorsOf(text: string): string[] {
  return [...text.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}
