import type { Configuration } from '../config/configuration.ts'
import type { Grammar } from '../config/grammar.ts'
import { type Mistake, mistakesOfLine, mistakesOfPattern } from './check-rules.ts'

const COMMANDS = [
  'show',
  'save',
  'commit',
  'confirm',
  'discard',
  'pending',
  'comment',
  'negate',
  'saveIn',
  'session',
  'commitIn',
  'accept',
  'top',
] as const
const PATTERNS = ['candidate', 'changes', 'countdown'] as const
const OTHERS = ['autosave', 'confirmsInMode', 'unconfirmed', 'answers', 'maxLineBytes']
const LISTS = {
  ignored: true,
  generated: true,
  misplaced: true,
  implied: true,
  lasting: true,
  basic: true,
  resets: true,
  single: true,
  short: true,
  owners: true,
  definitions: true,
  ordered: true,
  appended: true,
  together: true,
  numbered: true,
  lists: true,
  spans: true,
  text: true,
} satisfies Record<keyof Grammar, true>
const PAIRS: Readonly<Record<string, readonly string[]>> = {
  resets: ['line', 'lost'],
  text: ['start', 'end'],
}

/** Validates a driver's `configuration`. */
export function* mistakesOfConfiguration(configuration: Configuration): Iterable<Mistake> {
  yield* mistakesOfFields('configuration', configuration, [
    ...COMMANDS,
    ...PATTERNS,
    ...OTHERS,
    'refusals',
    'likelyRefusals',
    'grammar',
    'diff',
  ])
  const { show, commit, confirm, discard, grammar = {} } = configuration
  if (show === undefined) yield ['configuration.show', 'is missing: the command that shows the configuration']
  for (const field of COMMANDS)
    if (configuration[field] !== undefined)
      yield* mistakesOfLine(`configuration.${field}`, configuration[field])
  for (const field of PATTERNS)
    if (configuration[field] !== undefined)
      yield* mistakesOfPattern(`configuration.${field}`, configuration[field])
  for (const [index, [question, answer]] of (configuration.answers ?? []).entries()) {
    yield* mistakesOfPattern(`configuration.answers[${index}]`, question)
    yield* mistakesOfLine(`configuration.answers[${index}]`, answer)
  }
  if (configuration.unconfirmed !== undefined) {
    yield* mistakesOfLine('configuration.unconfirmed.command', configuration.unconfirmed.command)
    yield* mistakesOfPattern('configuration.unconfirmed.name', configuration.unconfirmed.name)
  }
  if (confirm !== undefined && !/%[mst]/.test(confirm))
    yield ['configuration.confirm', 'has no %m for the minutes']
  if (commit === undefined && (confirm ?? discard) !== undefined)
    yield ['configuration.commit', 'is missing, without which there is nothing to confirm or to discard']
  for (const field of ['refusals', 'likelyRefusals'] as const)
    for (const [index, each] of (configuration[field] ?? []).entries())
      yield* mistakesOfPattern(`configuration.${field}[${index}]`, each)
  if (grammar === 'set') return
  yield* mistakesOfFields('configuration.grammar', grammar, Object.keys(LISTS))
  for (const [name, patterns] of Object.entries(grammar))
    for (const [index, each] of [patterns].flat().entries())
      yield* mistakesOfEntry(`configuration.grammar.${name}[${index}]`, each, PAIRS[name])
}

/** Validates a grammar entry, which is a pattern, or an object with the two patterns that `pair` names. */
function* mistakesOfEntry(
  field: string,
  entry: unknown,
  pair: readonly string[] | undefined,
): Iterable<Mistake> {
  const isPattern =
    typeof entry !== 'object' || entry === null || (entry instanceof RegExp && pair !== PAIRS.resets)
  if (pair === undefined || isPattern) return yield* mistakesOfPattern(field, entry)
  yield* mistakesOfFields(field, entry, pair)
  for (const name of pair) yield* mistakesOfPattern(`${field}.${name}`, Reflect.get(entry, name))
}

export function* mistakesOfFields(
  name: string,
  object: unknown,
  fields: readonly string[],
): Iterable<Mistake> {
  if (typeof object !== 'object' || object === null) return yield [name, 'is not an object']
  const unknown = Object.keys(object).find((field) => !fields.includes(field))
  if (unknown !== undefined)
    yield [`${name}.${unknown}`, `is not a field. Valid fields: ${fields.join(', ')}`]
}
