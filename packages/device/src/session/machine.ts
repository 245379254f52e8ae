import type { Secret } from '../target/secret.ts'

/**
 * What is typed: a line, to which a return is added; a single key; or a secret, by its name. A line that is answered with a key is a pager,
 * and is removed from the output. If the rule's pattern has a group `(?<pager>…)`, what stands before the group stays.
 */
export type Sending = string | { key: string } | { secret: string } | ((line: string) => string | Secret)

/**
 * What can happen besides a line that waits: nothing is received for `timeout` ms, the device ends the session, or a state is entered.
 * Silence is dealt with once, or as often as the rule's `times` says: if it goes on, it is a `Timeout`.
 */
export type Event = 'silence' | 'end' | `entered ${string}`

/** An action for certain states, triggered by the last line on the screen or by an event. */
export interface Rule {
  /** Modes, `login`, `learning`, or states to which rules lead; all by default. */
  in?: string | readonly string[]
  when: RegExp | Event
  send?: Sending
  /** For a pattern that could also match part of an output: the silence in ms before the rule is first followed in a session. */
  wait?: number
  /** For `'silence'`: how often in a row the rule is followed; once by default. */
  times?: number
  /** The question is not part of the command's output. */
  hide?: boolean
  /** The next state. Modes are entered by their prompts, so one here is only where the way leads in the end. */
  to?: string
  /** With `CommandFailed` and `send`, the device gets its answer, and the command fails when it has ended. */
  fail?: 'AuthenticationFailed' | 'ConnectionRefused' | 'CommandFailed' | 'ConnectionLost'
}

/** Rules in the order in which they count: answers of a call, those of a device, those of its driver, and so on. */
export type Rules = readonly (readonly Rule[])[]

/** How much of a line is matched: its end, because devices can send lines of any length. */
const SIGHT = 512

/** The rule for the last line in a state, or null. */
export function ruleForLine(state: string, line: string, rules: Rules): Rule | null {
  const end = line.slice(-SIGHT)
  return ruleFor(state, rules, ({ when }) => when instanceof RegExp && end.search(when) >= 0)
}

/** How many characters at the end of a line are the pager that a rule has matched. */
export function pagerLength({ when }: Rule, line: string): number {
  const end = line.slice(-SIGHT)
  const pager = when instanceof RegExp ? end.match(when)?.groups?.pager : undefined
  return pager === undefined ? line.length : end.length - end.lastIndexOf(pager)
}

/** The rule for something that happens in a state, or null. */
export function ruleForEvent(state: string, event: Event, rules: Rules): Rule | null {
  return ruleFor(state, rules, ({ when }) => when === event)
}

/** Of rules in one place, those that name the state come first. */
function ruleFor(state: string, rules: Rules, isMeant: (rule: Rule) => boolean): Rule | null {
  for (const place of rules) {
    const found =
      place.find((rule) => isIn(rule, state) && isMeant(rule)) ??
      place.find((rule) => rule.in === undefined && isMeant(rule))
    if (found !== undefined) return found
  }
  return null
}

function isIn({ in: states }: Rule, state: string): boolean {
  return typeof states === 'string' ? states === state : (states?.includes(state) ?? false)
}
