import { InvalidDriver } from '../target/errors.ts'
import { diffBlocks } from './diff.ts'
import type { Grammar } from './grammar.ts'
import { diffSetLines } from './set-lines.ts'

/** How a device is configured: commands, and the form of its configuration. */
export interface Configuration {
  /** Shows the running configuration. */
  show: string
  /** Keeps the configuration for the next start. */
  save?: string
  /** The mode for `save`, if it is not `start`. */
  saveIn?: string
  /** The device keeps each change for the next start by itself. So does one that has `commit` and no `save`. */
  autosave?: true
  /** Opens a candidate named `%n`, instead of the step to the mode `config`. If that has no effect, the step is used. */
  session?: string
  /** The prompt while there is a candidate, if only some versions of the device have one. */
  candidate?: RegExp
  /** The mode for `commit` and `discard`, if it is not `config`. */
  commitIn?: string
  /** Commits the candidate configuration, on devices that have one. */
  commit?: string
  /** Commits, but the device rolls back after `%m` minutes (or `%s` seconds, or `%t` as hh:mm:ss) unless `accept` follows. */
  confirm?: string
  /** Confirms such a commit; `commit` by default. */
  accept?: string
  /** The device rolls back as soon as the mode `config` is left, so the session stays in it until the commit is confirmed. */
  confirmsInMode?: true
  /** The line that the device prints above each prompt while a commit waits to be confirmed. */
  countdown?: RegExp
  /** Finds the names of candidates that wait to be confirmed: the first group of `name` in each line of the output of `command`. */
  unconfirmed?: { command: string; name: RegExp }
  /** Leads to the top level of the configuration, if `discard` needs that. */
  top?: string
  /** Answers to the questions of `commit`, `confirm`, `discard` and `save`. */
  answers?: readonly (readonly [question: RegExp, answer: string])[]
  /** Drops the candidate. */
  discard?: string
  /** Shows uncommitted changes. If there are any, another user is editing, and no line is sent. */
  pending?: string
  /** What the output of `pending` has if there are changes; by default, any output means changes. */
  changes?: RegExp
  /** Lines by which the device refuses a line of a configuration, besides those by which it refuses any command. */
  refusals?: readonly RegExp[]
  /** Lines that are usually refusals, but not always. A reply with one is unclear, and prevents the commit or the save that follows. */
  likelyRefusals?: readonly RegExp[]
  /** The longest line that the device takes whole. */
  maxLineBytes?: number
  /** What comments start with; `!` by default. */
  comment?: string
  /** The prefix that removes a line; `no` by default. */
  negate?: string
  /** Exceptions in a configuration of indented blocks; or `set`, if it consists of `set` lines, as that of Junos. */
  grammar?: Grammar | 'set'
  /** `false` if the configuration has a form that `diff` does not know, so that it refuses. */
  diff?: false
}

/**
 * The lines that lead from the configuration that runs to the wanted one.
 *
 * @throws InvalidTemplate for a line that cannot be read, or if nothing is wanted: all of the configuration would be removed
 * @throws InvalidDriver if the form of the configuration is not known
 */
export function diff(
  running: string,
  wanted: string,
  { comment = '!', negate = 'no', grammar = {}, diff: isKnown }: Configuration,
): string[] {
  if (isKnown === false)
    throw new InvalidDriver(
      'The driver has no grammar for diff, so the lines could be wrong. Those of cisco-ios, cisco-nxos, arista-eos, junos and frr have one',
    )
  return grammar === 'set'
    ? diffSetLines(running, wanted)
    : diffBlocks(running, wanted, { comment, negate, grammar })
}
