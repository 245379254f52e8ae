// The time for which the addon keeps the connection of a closed socket, after libzmq has written the last message.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { findProgram, thisMachine } from '../../scripts/setup/machine.mjs'
import * as additions from '../../src/raw/io/libzmq-additions.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { temporaryFolder } from '../helpers/folder.ts'

// The lists are in the order of the enums in native/threads/delivery-limits.h
const KINDS = ['unset', 'namespace', 'chosen', 'promised'] as const
const PHASES = ['running', 'interrupted', 'normal exit', 'prolonged exit', 'limited exit']
const SIGNS = ['', 'progress', 'answer', 'input']
const DEADLINES = ['at once', 'linger', 'timeout']

const USUAL = {
  kind: 'unset' as (typeof KINDS)[number],
  hasDeadline: false,
  hasTimeout: false,
  publishes: false,
  isInferred: false,
  stallLimit: 0,
  isExpendable: false,
  duty: additions.DUTY_ACCEPTS_LOSS,
  hasUnsent: false,
}
type Case = Partial<typeof USUAL>

const PUSH: Case = { duty: additions.DUTY_MUST_DELIVER, hasUnsent: true }
const DEALER: Case = { duty: additions.DUTY_SERVES_SLOW_PEER, hasUnsent: true }
const ROUTER: Case = { duty: additions.DUTY_BEST_EFFORT, hasUnsent: true }
const FEED: Case = { publishes: true, stallLimit: 8000 }
const FINITE: Case = { kind: 'chosen', hasDeadline: true }

/** Each row has the limit for each of {@link PHASES}. "input 10" ends the wait after 10 s without input. */
const TABLE: Record<string, [Case, string]> = {
  'a Push with unsent bytes': [PUSH, 'none | none | none | input 10 | progress 10'],
  'a Dealer with unsent bytes': [DEALER, 'none | none | answer 10 | input 10 | progress 10'],
  'a Router with unsent bytes': [ROUTER, 'none | none | input 10 | input 10 | progress 10'],
  'a peer whose system has everything': [{}, 'input 600 | input 600 | input 10 | input 10 | progress 10'],
  'an inferred linger with unsent bytes': [
    { isInferred: true, hasUnsent: true },
    'input 600 | input 600 | input 10 | input 10 | progress 10',
  ],
  'a failed end': [
    { duty: additions.DUTY_ABANDONS, hasUnsent: true },
    'at once | at once | at once, input 10 | at once, input 10 | at once, progress 10',
  ],

  'a finite linger with unsent bytes': [
    { ...FINITE, hasUnsent: true },
    'linger | linger | linger | linger | linger, progress 10',
  ],
  'a finite linger without unsent bytes': [
    FINITE,
    'linger, input 600 | linger, input 600 | linger, input 10 | linger, input 10 | linger, progress 10',
  ],
  "the namespaces' linger with unsent bytes": [
    { ...PUSH, kind: 'namespace', hasDeadline: true },
    'linger | linger | linger | linger | linger, progress 10',
  ],
  'a Dealer with a chosen linger of -1': [
    { ...DEALER, kind: 'chosen' },
    'none | none | none | none | progress 10',
  ],

  'end without a timeout': [{ kind: 'promised' }, 'input 600 | input 600 | input 10 | input 10 | input 10'],
  'end with a timeout': [
    { kind: 'promised', hasTimeout: true },
    'input 600 | input 600 | timeout, input 10 | timeout, input 10 | timeout, input 10',
  ],

  'a subscriber that has missed nothing, with unsent bytes': [
    { ...ROUTER, ...FEED },
    'none | progress 8 | input 10 | progress 8 | progress 8',
  ],
  'a subscriber that has missed messages, with unsent bytes': [
    { ...ROUTER, ...FEED, isExpendable: true },
    'progress 8 | progress 8 | progress 8 | progress 8 | progress 8',
  ],
  'a subscriber whose system has everything': [
    FEED,
    'input 600 | input 600 | progress 8 | progress 8 | progress 8',
  ],
  'a subscriber after end': [
    { ...FEED, kind: 'promised' },
    'input 600 | input 600 | progress 8 | progress 8 | progress 8',
  ],
  'a subscriber after end with noDrop': [
    { publishes: true, kind: 'promised' },
    'input 600 | input 600 | input 8 | input 8 | progress 8',
  ],
}

function formatCase(change: Case, phase: number): string {
  const { kind, duty, hasUnsent, ...policy } = { ...USUAL, ...change }
  return [KINDS.indexOf(kind), ...Object.values(policy), duty, phase, hasUnsent].map(Number).join(' ')
}

function describeLimit(line: string): string {
  const [deadline = 0, sign = 0, idleMs = 0] = line.split(' ').map(Number)
  const parts = [DEADLINES[deadline], SIGNS[sign] && `${SIGNS[sign]} ${idleMs / 1000}`]
  return parts.filter(Boolean).join(', ') || 'none'
}

describeWith('cc', findProgram(thisMachine(), 'cc') !== null, 'delivery_choose_limit', () => {
  it('chooses the limit of each kind of connection, in each phase of the process', () => {
    const program = join(temporaryFolder(), 'limits')
    execFileSync('cc', ['-o', program, join(import.meta.dirname, 'delivery-limits.c')])

    for (const [name, [change, expected]] of Object.entries(TABLE)) {
      const input = PHASES.map((_, phase) => formatCase(change, phase)).join('\n')
      const lines = execFileSync(program, { input, encoding: 'utf8' }).trim().split('\n')
      assert.equal(lines.map(describeLimit).join(' | '), expected, name)
    }
  })
})
