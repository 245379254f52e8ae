import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { compilerVariables } from '../../setup/library.mjs'
import { thisMachine } from '../../setup/machine.mjs'

/** One C function as the headers declare it. */
export interface Prototype {
  name: string
  /** The CZMQ class, which is the name of its header; `zmq` for libzmq. */
  class: string
  returns: string
  parameters: Parameter[]
  variadic: boolean
  /** Whether the function is declared only if the draft API is enabled. */
  draft: boolean
}

export interface Parameter {
  name: string
  type: string
}

/** The declarations in the headers: functions, callback types and libzmq's numeric constants. */
export interface Headers {
  prototypes: Prototype[]
  callbacks: Map<string, Omit<Prototype, 'class' | 'draft' | 'variadic'>>
  constants: Map<string, number>
}

/** Whether a C type is a function type, which the headers name `…_fn`. */
export function isCallback(type: string): boolean {
  return /_(fn|fct|loader|destructor)( \*)?$/.test(type)
}

/** Draft-only classes whose headers a stable package of CZMQ does not install. */
const DRAFT_ONLY_HEADERS = [
  'zargs',
  'zhttp_client',
  'zhttp_request',
  'zhttp_response',
  'zhttp_server',
  'zhttp_server_options',
  'zosc',
  'zproc',
  'ztimerset',
  'ztrie',
]
const DRAFT_FLAGS = ['-DCZMQ_BUILD_DRAFT_API', '-DZMQ_BUILD_DRAFT_API']
/**
 * Matches the names of the constants to generate: the `ZMQ_…` macros other than build flags, and libzmq's own
 * errno values.
 */
const CONSTANT_NAME = /^((?!ZMQ_BUILD_)ZMQ_\w+|EFSM|ENOCOMPATPROTO|ETERM|EMTHREAD)$/
const EXPORT_ATTRIBUTE = /__attribute__ ?\(\(visibility ?\("default"\)\)\)/g
const ATTRIBUTE = /__attribute__ ?\(\((?:[^()]|\([^()]*\))*\)\)/g
const NON_FUNCTION_PATTERN = /\b(typedef|static|inline|__extension__)\b|[{}=]/

/**
 * Reads the headers of CZMQ and libzmq with the C preprocessor. `include` is their directory; the default is
 * the installed headers.
 */
export function readHeaders(include?: string): Headers {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'czmq-headers-'))
  const folder = temporary.path
  for (const name of DRAFT_ONLY_HEADERS) writeFileSync(join(folder, `${name}.h`), '')
  const flags = include === undefined ? [] : [`-I${include}`]
  const stable = splitDeclarations(preprocess(folder, flags))
  const all = splitDeclarations(preprocess(folder, [...flags, ...DRAFT_FLAGS]))
  const stableNames = new Set(stable.flatMap((text) => parsePrototype(text, false)?.name ?? []))
  const prototypes = all.flatMap((text) => {
    const prototype = parsePrototype(text, true)
    return prototype ? [{ ...prototype, draft: !stableNames.has(prototype.name) }] : []
  })
  return {
    prototypes: removeDuplicates(prototypes),
    callbacks: parseCallbackTypes(all),
    constants: readConstants(folder, flags),
  }
}

/** Removes duplicates, because some headers declare a function twice. */
function removeDuplicates(prototypes: Prototype[]): Prototype[] {
  return [...new Map(prototypes.map((each) => [each.name, each])).values()]
}

function runPreprocessor(folder: string, args: string[]): string {
  const source = join(folder, 'all.c')
  writeFileSync(source, '#include <czmq.h>\n')
  const env = { ...process.env, ...compilerVariables(thisMachine()) }
  return execFileSync('cc', ['-E', ...args, `-I${folder}`, source], {
    env,
    encoding: 'utf8',
    maxBuffer: 64 << 20,
  })
}

/**
 * Returns the preprocessed headers of CZMQ and libzmq, with each exported declaration prefixed by its class.
 */
function preprocess(folder: string, flags: string[]): string {
  let header = ''
  const kept: string[] = []
  for (const line of runPreprocessor(folder, flags).split('\n')) {
    const marker = /^# \d+ "(.*)"/.exec(line)
    if (marker) header = /^z\w*\.h$/.test(basename(marker[1] ?? '')) ? basename(marker[1] ?? '', '.h') : ''
    else if (header) kept.push(line.replaceAll(EXPORT_ATTRIBUTE, `@${header}@`).replaceAll(ATTRIBUTE, ''))
  }
  return kept.join(' ')
}

function splitDeclarations(text: string): string[] {
  return text
    .replaceAll(/\s+/g, ' ')
    .split(';')
    .map((each) => each.trim())
}

function parsePrototype(text: string, draft: boolean): Prototype | null {
  if (NON_FUNCTION_PATTERN.test(text)) return null
  const match = /^(?:extern )?@(\w+)@ (?:extern )?(.+?)(\w+) ?\((.*)\)$/.exec(text)
  if (!match?.[1] || !match[2] || !match[3] || match[4] === undefined) return null
  const parameters = match[4]
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each && each !== 'void')
  const variadic = parameters.at(-1) === '...'
  return {
    name: match[3],
    class: classOf(match[1], match[3]),
    returns: match[2].trim(),
    parameters: parameters.filter((each) => each !== '...').map(parseParameter),
    variadic,
    draft,
  }
}

/**
 * Returns the class of a function: `zmq` for libzmq's functions (zmq.h and zmq_utils.h), otherwise the
 * header's name.
 */
function classOf(header: string, name: string): string {
  return name.startsWith('zmq_') ? 'zmq' : header
}

function parseParameter(text: string, index: number): Parameter {
  const match = /^(.*?[\s*])(\w+)$/.exec(text)
  const unnamed = !match?.[2] || /^(int|void|char|byte|long|size_t)$/.test(match[2])
  if (unnamed) return { type: text, name: `argument${index}` }
  return { type: (match[1] ?? '').trim(), name: (match[2] ?? '').replace(/_+$/, '') }
}

/**
 * Parses function typedefs such as `typedef int (zloop_fn) (zloop_t *loop, zmq_pollitem_t *item, void *arg)`.
 */
function parseCallbackTypes(texts: string[]): Headers['callbacks'] {
  const found: Headers['callbacks'] = new Map()
  for (const text of texts) {
    const match = /typedef (.+?) ?\((\w+)\) ?\((.*)\)$/.exec(text)
    if (!match?.[1] || !match[2] || match[3] === undefined) continue
    const parameters = match[3].split(',').map((each) => parseParameter(each.trim(), 0))
    found.set(match[2], { name: match[2], returns: match[1], parameters })
  }
  return found
}

/** Returns every numeric `ZMQ_…` macro, sorted by name. */
function readConstants(folder: string, flags: string[]): Map<string, number> {
  const values = new Map<string, string>()
  for (const line of runPreprocessor(folder, ['-dM', ...flags, ...DRAFT_FLAGS]).split('\n')) {
    const match = /^#define (\w+) (.+)$/.exec(line)
    if (match?.[1] && match[2]) values.set(match[1], match[2].trim())
  }
  const constants = new Map<string, number>()
  for (const name of [...values.keys()].filter((each) => CONSTANT_NAME.test(each)).sort()) {
    const value = evaluateMacro(name, values)
    if (value !== null) constants.set(name, value)
  }
  return constants
}

/**
 * Evaluates a macro that consists of numbers, other macros, `+`, `|` and parentheses. Returns null for any
 * other macro.
 */
function evaluateMacro(name: string, values: Map<string, string>, depth = 0): number | null {
  const text = values.get(name)
  if (text === undefined || depth > 8) return null
  const terms = text.replaceAll(/[()]/g, ' ').split(/([+|])/)
  let total: number | null = null
  let operator = '+'
  for (const term of terms.map((each) => each.trim())) {
    if (term === '+' || term === '|') {
      operator = term
      continue
    }
    const value: number | null = /^(0x[\da-f]+|-?\d+)$/i.test(term)
      ? Number(term)
      : evaluateMacro(term, values, depth + 1)
    if (value === null) return null
    if (total === null) total = value
    else total = operator === '+' ? total + value : total | value
  }
  return total
}
