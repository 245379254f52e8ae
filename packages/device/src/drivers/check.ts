import type { Rule } from '../session/machine.ts'
import type { Mode } from '../session/modes.ts'
import { InvalidDriver } from '../target/errors.ts'
import { mistakesOfConfiguration } from './check-configuration.ts'
import { mistakesOfFunctions } from './check-functions.ts'
import { mistakesOfModes, mistakesOfStates } from './check-graph.ts'
import { type Mistake, mistakesOfLine, mistakesOfPattern, mistakesOfRule } from './check-rules.ts'
import { mistakesOfTransfer } from './check-transfer.ts'
import type { DriverData } from './types.ts'

const FIELDS: readonly string[] = [
  'name',
  'aliases',
  'extends',
  'modes',
  'start',
  'setUp',
  'tearDown',
  'rules',
  'refusals',
  'remarks',
  'relearn',
  'logs',
  'checks',
  'configuration',
  'backup',
  'transfer',
  'detect',
  'variants',
]
const NAME = /^[a-z0-9][\w.-]*$/i

/** The modes and rules that a driver inherits. */
export interface Inherited {
  readonly modes: Readonly<Record<string, Mode>>
  readonly rules: readonly Rule[]
}

/**
 * Validates a driver.
 *
 * @throws InvalidDriver naming the first invalid field
 */
export function check(data: DriverData, inherited: Inherited): void {
  for (const [field, problem] of mistakesOf(data, inherited))
    throw new InvalidDriver(`The driver ${JSON.stringify(data.name)} is invalid: ${field} ${problem}`)
}

function* mistakesOf(data: DriverData, inherited: Inherited): Iterable<Mistake> {
  if (typeof data.name !== 'string' || !NAME.test(data.name))
    yield ['name', 'must consist of letters, digits and "-"']
  const unknown = Object.keys(data).find((field) => !FIELDS.includes(field))
  if (unknown !== undefined) yield [unknown, `is not a field. Valid fields: ${FIELDS.join(', ')}`]
  for (const [index, alias] of (data.aliases ?? []).entries())
    if (typeof alias !== 'string' || !NAME.test(alias)) yield [`aliases[${index}]`, 'is not a name']
  for (const field of ['refusals', 'remarks', 'relearn', 'logs'] as const)
    for (const [index, each] of (data[field] ?? []).entries())
      yield* mistakesOfPattern(`${field}[${index}]`, each)
  for (const field of ['setUp', 'tearDown'] as const)
    for (const [index, line] of (data[field] ?? []).entries())
      yield* mistakesOfLine(`${field}[${index}]`, line)
  for (const [name, rule] of Object.entries(data.rules ?? {})) yield* mistakesOfRule(`rules.${name}`, rule)
  if (data.configuration !== undefined) yield* mistakesOfConfiguration(data.configuration)
  if (data.transfer !== undefined) yield* mistakesOfTransfer(data.transfer)
  const modes = data.modes ?? inherited.modes
  yield* mistakesOfFunctions(data, Object.keys(modes))
  yield* mistakesOfModes(modes, data.start)
  const names = Object.keys(modes)
  yield* mistakesOfStates(data.rules ?? {}, inherited.rules, names.length === 0 ? ['exec'] : names)
}
