import type { Rule } from '../session/machine.ts'
import { slowPart } from './repetition.ts'

/** An invalid field of a driver, and a description of the problem. */
export type Mistake = readonly [field: string, problem: string]

const FIELDS = ['in', 'when', 'send', 'to', 'fail', 'wait', 'times', 'hide']
const FAILURES = ['AuthenticationFailed', 'ConnectionRefused', 'CommandFailed', 'ConnectionLost']
/** The states of a login, before the session has a mode. */
const LOGIN = ['connecting', 'login', 'learning']

export function* mistakesOfPattern(field: string, pattern: unknown): Iterable<Mistake> {
  if (!(pattern instanceof RegExp)) return yield [field, 'is not a regular expression']
  if (pattern.global || pattern.sticky) yield [field, 'may not have the flags g or y']
  const slow = slowPart(pattern)
  if (slow !== null)
    yield [
      field,
      `has nested quantifiers in ${slow}, which can take forever. Do not repeat a group that contains a repetition`,
    ]
}

export function* mistakesOfLine(field: string, line: unknown): Iterable<Mistake> {
  if (typeof line !== 'string' || /[\r\n]/.test(line)) yield [field, 'is not one line of text']
}

/** Validates a single rule, independently of the others. */
export function* mistakesOfRule(field: string, rule: Rule): Iterable<Mistake> {
  if (typeof rule !== 'object' || rule === null) return yield [field, 'is not a rule']
  const unknown = Object.keys(rule).find((each) => !FIELDS.includes(each))
  if (unknown !== undefined)
    yield [`${field}.${unknown}`, `is not a field of a rule. Valid fields: ${FIELDS.join(', ')}`]
  yield* mistakesOfWhen(field, rule)
  yield* mistakesOfSend(field, rule)
  for (const name of ['wait', 'times'] as const)
    if (rule[name] !== undefined && !(Number.isInteger(rule[name]) && rule[name] > 0 && rule[name] < 2 ** 31))
      yield [`${field}.${name}`, 'is not a positive whole number']
  if (rule.fail !== undefined && !FAILURES.includes(rule.fail))
    yield [`${field}.fail`, `is not one of ${FAILURES.join(', ')}`]
  if (rule.fail === 'CommandFailed' && [rule.in].flat().some((state) => LOGIN.includes(String(state))))
    yield [`${field}.fail`, 'is CommandFailed, but no command runs during a login']
}

function* mistakesOfWhen(field: string, { when, send }: Rule): Iterable<Mistake> {
  if (typeof when === 'string') {
    if (!/^(silence|end|entered .+)$/.test(when))
      yield [`${field}.when`, "is not a regular expression, 'silence', 'end' or 'entered' and a state"]
    return
  }
  yield* mistakesOfPattern(`${field}.when`, when)
  if (!(when instanceof RegExp)) return
  if (''.search(when) >= 0) yield [`${field}.when`, 'matches every line']
  if (typeof send === 'string' && send.search(when) >= 0)
    yield [`${field}.when`, 'matches what the rule sends, so its echo would be answered again']
}

function* mistakesOfSend(field: string, { when, send }: Rule): Iterable<Mistake> {
  if (send === undefined || typeof send === 'function') return
  if (when === 'end') yield [`${field}.send`, 'cannot be sent after the end of a session']
  if (typeof send === 'string') return yield* mistakesOfLine(`${field}.send`, send)
  const [value] = Object.values(send ?? {})
  const isKnown = typeof send === 'object' && ('key' in send || 'secret' in send)
  if (!isKnown || typeof value !== 'string' || value === '')
    yield [`${field}.send`, 'is not text, a key, the name of a secret or a function']
}
