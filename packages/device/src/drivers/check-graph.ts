import type { Rule } from '../session/machine.ts'
import type { Mode, Step } from '../session/modes.ts'
import { type FieldError, validateLine, validatePattern, validateRecord } from './check-rules.ts'

const RESERVED_STATES = ['connecting', 'login', 'learning', 'other']
const MODE_FIELDS = ['prompt', 'to', 'shell', 'above']

/** Validates a driver's modes. A login is assumed to end in the first mode. */
export function* validateModes(modes: Readonly<Record<string, Mode>>, start?: string): Iterable<FieldError> {
  const names = Object.keys(modes)
  for (const [name, mode] of Object.entries(modes)) {
    const field = `modes.${name}`
    if (RESERVED_STATES.includes(name) || !/^[\w-]+$/.test(name))
      yield [field, 'cannot be the name of a mode']
    if (typeof mode !== 'object' || mode === null) return yield [field, 'is not a mode']
    const unknown = Object.keys(mode).find((each) => !MODE_FIELDS.includes(each))
    if (unknown !== undefined)
      yield [`${field}.${unknown}`, `is not a field of a mode. Valid fields: ${MODE_FIELDS.join(', ')}`]

    yield* validatePrompt(`${field}.prompt`, mode.prompt)
    if (mode.above !== undefined) yield* validatePattern(`${field}.above`, mode.above)

    yield* validateRecord(`${field}.to`, mode.to)
    for (const [to, step] of Object.entries(mode.to ?? {})) {
      if (!names.includes(to))
        yield [`${field}.to.${to}`, `leads to a mode that does not exist. Valid modes: ${names.join(', ')}`]
      yield* validateStep(`${field}.to.${to}`, step)
    }
  }

  yield* findDuplicatePrompts(modes)
  yield* findDeadEnds(modes)
  if (start !== undefined && !names.includes(start))
    yield ['start', `is not a mode. Valid modes: ${names.join(', ')}`]
}

function* validatePrompt(field: string, prompt: unknown): Iterable<FieldError> {
  if (typeof prompt !== 'string') return yield* validatePattern(field, prompt)
  yield* validateLine(field, prompt)
  if (prompt.replace('%h', '').trim() === '')
    yield [field, 'matches only the name, so it cannot be distinguished from output']
}

function* validateStep(field: string, step: string | Step): Iterable<FieldError> {
  const { send, secret, first }: Step = typeof step === 'string' ? { send: step } : { ...step }
  if (first !== undefined) yield* validateLine(`${field}.first`, first)
  yield* validateLine(field, send)
  if (send === '') yield [field, 'sends nothing']
  if (secret !== undefined && (typeof secret !== 'string' || secret === ''))
    yield [`${field}.secret`, 'is not the name of a secret']
}

function* findDuplicatePrompts(modes: Readonly<Record<string, Mode>>): Iterable<FieldError> {
  const known = new Map<string, string>()
  for (const [name, { prompt, above }] of Object.entries(modes)) {
    const key = `${above}\n${String(prompt).trim()}`
    const other = known.get(key)
    if (other !== undefined) yield [`modes.${name}.prompt`, `is the same as the prompt of the mode ${other}`]
    known.set(key, name)
  }
}

/** Finds modes that cannot be reached or cannot be left. */
function* findDeadEnds(modes: Readonly<Record<string, Mode>>): Iterable<FieldError> {
  const [first = ''] = Object.keys(modes)
  const next = (mode: string) => Object.keys(modes[mode]?.to ?? {})
  const reached = findReachable([first], next)
  for (const [name, { to }] of Object.entries(modes)) {
    // A mode that cannot be reached from the first mode is still valid, because a session may start there.
    // But every mode needs a path back to the first mode
    const leadsToFirstMode = findReachable([name], next).has(first)
    if (!reached.has(name) && !leadsToFirstMode)
      yield [`modes.${name}`, `cannot be reached: no mode has it in "to"`]
    if (!leadsToFirstMode)
      yield [
        `modes.${name}.to`,
        `has no way back to the mode ${first}${Object.keys(to ?? {}).length > 0 ? '' : ', nor to any other'}`,
      ]
  }
}

/** Validates the states that rules refer to. `inherited` holds the rules of the parent drivers. */
export function* validateStates(
  rules: Readonly<Record<string, Rule>>,
  inherited: readonly Rule[],
  modes: readonly string[],
): Iterable<FieldError> {
  const all = [...Object.values(rules), ...inherited]
  const known = [...RESERVED_STATES, ...modes]
  const states = new Set([...known, ...all.flatMap(({ to }) => to ?? [])])
  const next = (state: string) =>
    all
      .filter((rule) => [rule.in].flat().includes(state))
      .flatMap(({ to, fail }) => [...(fail ? ['learning'] : []), ...(to ? [to] : [])])

  for (const [name, { in: where, when, to }] of Object.entries(rules)) {
    const lost = [where ?? []].flat().find((state) => !states.has(state))
    if (lost !== undefined) yield [`rules.${name}.in`, `names the state ${lost}, to which no rule leads`]
    const entered = /^entered (.*)/.exec(String(when))?.[1]
    if (entered !== undefined && !states.has(entered))
      yield [`rules.${name}.when`, `names the state ${entered}, to which no rule leads`]
    if (to !== undefined && !known.some((state) => findReachable([to], next).has(state)))
      yield [
        `rules.${name}.to`,
        `leads to the state ${to}, which has no way out. Add a rule with in: '${to}' that leads to ${modes[0]}`,
      ]
  }

  yield* findShadowedRules(Object.entries(rules))
}

/** Finds rules that never fire, because an earlier rule has the same pattern and states. */
function* findShadowedRules(rules: readonly (readonly [string, Rule])[]): Iterable<FieldError> {
  for (const [index, [name, rule]] of rules.entries()) {
    const covers = (other: Rule) =>
      String(other.when) === String(rule.when) && String(other.in) === String(rule.in)
    const before = rules.slice(0, index).find(([, other]) => covers(other))
    const what =
      typeof rule.send === 'object' && 'secret' in rule.send
        ? `, so its secret "${rule.send.secret}" is never sent`
        : ''
    if (before !== undefined)
      yield [`rules.${name}`, `is never used${what}: the rule ${before[0]} matches the same text`]
  }
}

function findReachable(
  from: readonly string[],
  next: (state: string) => readonly string[],
): ReadonlySet<string> {
  const found = new Set(from)
  // Iterating over a Set also visits the entries added during the loop
  for (const state of found) for (const each of next(state)) found.add(each)
  return found
}
