// Notices when code assigns a variable of `setup` after `set`. The program must then no longer repeat that call
// in new processes. It also notices which variables still have the value of `setup`, for repeated-setup.ts.
// czmq_engine/assignments.py follows the same rules.

import { KIND } from '../message/message.ts'
import { describeVariable, listNames, set } from './namespace.ts'
import { sendToHost } from './replies.ts'

let setupNames: ReadonlySet<string> = new Set()
/** The last value of `set`, for each variable of `setup` that still has it. */
const watchedValues = new Map<string, unknown>()
/** The value of `setup`, for each variable that still has it. */
let setupValues = new Map<string, unknown>()
/** The running calls of `volatile` and `install`, during which variables have temporary values. */
const volatileTasks = new Set<number>()

/** Starts to watch the variables that exist now, after `setup`. */
export function watchSetupVariables(): void {
  setupNames = new Set(listNames())
}

export function recordSetupValues(names: ReadonlySet<string>): void {
  setupValues = new Map(names.values().map((name) => [name, describeVariable(name)?.value]))
}

export function hasSetupValue(name: string): boolean {
  return setupValues.has(name) && hasValue(name, setupValues.get(name))
}

export function setAndWatch(values: Readonly<Record<string, unknown>>): void {
  set(values)
  for (const [name, value] of Object.entries(values)) {
    setupValues.delete(name)
    if (setupNames.has(name)) watchedValues.set(name, value)
  }
}

export function beginVolatile(task: number): void {
  volatileTasks.add(task)
}

/** Reports each variable that has lost its value of `set`. Called before a task's reply. */
export function reportAssignments(task: number): void {
  volatileTasks.delete(task)
  if (volatileTasks.size > 0) return
  // A value that is no longer in use may be large
  for (const [name, value] of setupValues) if (!hasValue(name, value)) setupValues.delete(name)
  for (const [name, value] of watchedValues) {
    if (hasValue(name, value)) continue
    watchedValues.delete(name)
    sendToHost({ kind: KIND.ASSIGNED, task: 0, body: JSON.stringify(name) })
  }
}

function hasValue(name: string, value: unknown): boolean {
  return Object.is(describeVariable(name)?.value, value)
}
