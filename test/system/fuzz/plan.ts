import { Socket } from '../../../src/index.ts'
import { Random } from '../../helpers/random.ts'
import {
  argumentsFor,
  hasReceiver,
  object,
  pickPlausibleSpec,
  receiverFor,
  type Spec,
  type Step,
} from './arguments.ts'
import { SKIPPED_OPERATIONS } from './exceptions.ts'
import { hostileNames } from './hostile.ts'
import { classes, type Operation, operations } from './surface.ts'

/** Plans the calls. Each case depends only on the seed and its index. */

const MAX_STEPS = 10
const PLAUSIBLE_CALL_COUNT = 60

/** The value of `only` that selects the classes, and the functions that are not in a namespace of CZMQ. */
export const CLASSES = 'classes'

/** Returns the names of CZMQ's namespaces that have operations to try. */
export function namespaceNames(): string[] {
  return [...new Set(selectOperations().map(({ group }) => group))].filter(isNamespaceName)
}

function isNamespaceName(group: string): boolean {
  return group.startsWith('z')
}

/** Returns the operations to try, in a fixed order. `only` selects them by name prefix or group. */
export function selectOperations(only = ''): Operation[] {
  const wanted = operations().filter(({ name }) => !(name in SKIPPED_OPERATIONS))
  // Shared methods are tried with the first class, so that class must be constructible
  const missing = missingClasses()
  const all = [
    ...wanted.filter(({ group }) => !missing.has(group)),
    ...wanted.filter(({ group }) => missing.has(group)),
  ]
  if (only === '') return all
  if (only === CLASSES) return all.filter(({ group }) => !isNamespaceName(group))
  const exact = all.filter(({ name, group }) => group === only || name === only)
  return exact.length > 0 ? exact : all.filter(({ name }) => name.includes(only))
}

/** Returns the socket classes that the library cannot offer. */
function missingClasses(): Set<string> {
  const missing = [...classes()].filter(([, each]) => {
    if (!(each.prototype instanceof Socket)) return false
    try {
      ;(Reflect.construct(each, []) as Socket).close()
      return false
    } catch (error) {
      return ['ERR_CZMQ_SYMBOL', 'ENOTSUP'].includes(Reflect.get(Object(error), 'code'))
    }
  })
  return new Set(missing.map(([name]) => name))
}

/** Returns the random case with this index. */
export function randomCase(seed: number, index: number, all: readonly Operation[]): Step[] {
  const random = new Random(Math.imul(seed ^ 0x9e3779b9, index + 1) ^ index)
  const group = all[random.below(all.length)]?.group
  const near = all.flatMap((each, at) => (each.group === group ? [at] : []))
  return Array.from({ length: 1 + random.below(MAX_STEPS) }, () => {
    const operation = random.chance(60) ? (near[random.below(near.length)] ?? 0) : random.below(all.length)
    return stepOf(random, all, operation)
  })
}

export function stepOf(random: Random, all: readonly Operation[], operation: number): Step {
  const found = all[operation] as Operation
  return { operation, self: receiverFor(random, found), args: argumentsFor(random, found) }
}

/** Returns calls with plausible arguments and live objects. The operation may still refuse any of them. */
export function plausibleCalls(index: number, all: readonly Operation[]): Step[] {
  const operation = all[index] as Operation
  const random = new Random(index + 1)
  return Array.from({ length: PLAUSIBLE_CALL_COUNT }, () => ({
    operation: index,
    self: hasReceiver(operation) ? alive(object(random, operation.group)) : null,
    args: operation.parameters.map((each) => alive(pickPlausibleSpec(random, operation, each))),
  }))
}

function alive(spec: Spec): Spec {
  if ('list' in spec) return { list: spec.list.map(alive) }
  return 'object' in spec ? { ...spec, state: spec.state === 'fresh' ? 'fresh' : 'used', again: false } : spec
}

/**
 * Returns variants of a call: one without arguments, and one for each hostile value in each position.
 * @param some - Limits the number of values for a position. Other positions get other values.
 */
export function hostileCalls(base: Step, all: readonly Operation[], some = hostileNames.length): Step[] {
  const positions = isKnown(base.operation, all) ? [] : [...base.args.keys()]
  const argumentLists = positions.flatMap((position) =>
    Array.from({ length: some }, (_, count) => {
      const hostile =
        hostileNames[(base.operation * 7 + position * 13 + count) % hostileNames.length] ?? 'null'
      return base.args.with(position, { hostile })
    }),
  )
  return [[], ...argumentLists].map((args) => ({ ...base, args }))
}

/** Returns whether an earlier class has the same method. */
export function isKnown(index: number, all: readonly Operation[]): boolean {
  return all.findIndex(({ call }) => call === all[index]?.call) < index
}
