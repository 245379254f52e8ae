import type { Secret } from '../target/secret.ts'

/**
 * The input that a rule types: a line, to which a return is added; a single key; or a secret, given by name.
 *
 * Text that is answered with a key counts as a pager prompt, and its line is removed from the output. If the
 * rule's pattern has a group `(?<pager>…)`, the text before that group is kept.
 */
export type Sending = string | { key: string } | { secret: string } | ((line: string) => string | Secret)

/**
 * An event that can trigger a rule: nothing is received for `timeout` ms, the device ends the session, or a
 * state is entered. Silence is handled once, or as often as the rule's `times` allows, and then causes a
 * `Timeout`.
 */
export type Event = 'silence' | 'end' | `entered ${string}`

/** An action for certain states, triggered by the last line on the screen or by an event. */
export interface Rule {
  /**
   * The states in which the rule applies: modes, `login`, `learning`, or states set by other rules. All by
   * default.
   */
  in?: string | readonly string[]
  /** The trigger: a pattern for the last line on the screen, or an event. */
  when: RegExp | Event
  /** The input to type when the rule fires; nothing by default. */
  send?: Sending
  /**
   * The silence in ms to wait for before the rule first fires in a session. Set it if the pattern could also
   * match ordinary output.
   */
  wait?: number
  /** How many times in a row a `'silence'` rule may fire; 1 by default. */
  times?: number
  /** Whether to remove the question from the command's output; `false` by default. */
  hide?: boolean
  /**
   * The state to enter after the rule fires. Naming a mode does not enter it, because only a prompt can do
   * that. The session then waits for the next prompt.
   */
  to?: string
  /**
   * The error to fail with. With `CommandFailed` and `send`, the answer is sent first, and the command fails
   * when it ends.
   */
  fail?: 'AuthenticationFailed' | 'ConnectionRefused' | 'CommandFailed' | 'ConnectionLost'
}

/**
 * Lists of rules in order of precedence: the call's answers, the device's rules, the driver's rules, then
 * inherited ones.
 */
export type Rules = readonly (readonly Rule[])[]

/** The number of characters at the end of a line that are matched. Devices can send lines of any length. */
const MAX_MATCH_LENGTH = 512

/**
 * A special value for a rule's `wait`: the rule waits until the command is about to time out. Once the
 * rule has fired in a session, it no longer waits.
 */
export const UNTIL_TIMEOUT: number = 2 ** 31 - 1

/** Returns whether a rule's pattern matches the last line. */
export function matchesLine({ when }: Rule, line: string): boolean {
  return when instanceof RegExp && line.slice(-MAX_MATCH_LENGTH).search(when) >= 0
}

/** Returns the length of the pager that a rule has matched at the end of a line. */
export function pagerLength({ when }: Rule, line: string): number {
  const end = line.slice(-MAX_MATCH_LENGTH)
  const pager = when instanceof RegExp ? end.match(when)?.groups?.pager : undefined
  return pager === undefined ? line.length : end.length - end.lastIndexOf(pager)
}

/** Finds the first matching rule. Within each list, rules that name the state take precedence. */
export function findRule(state: string, rules: Rules, matches: (rule: Rule) => boolean): Rule | null {
  for (const list of rules) {
    for (const rule of list) if (isIn(rule, state) && matches(rule)) return rule
    for (const rule of list) if (rule.in === undefined && matches(rule)) return rule
  }
  return null
}

function isIn({ in: states }: Rule, state: string): boolean {
  return typeof states === 'string' ? states === state : (states?.includes(state) ?? false)
}
