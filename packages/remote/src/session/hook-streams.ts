// A stream runs in the async context of its reader. So if a hook wraps a method's stream in its own, both run in
// one context, and must be marked to tell them apart.

import { types } from 'node:util'
import type { CallContext } from '../interface/call-context.ts'
import { runAs } from '../interface/code-owner.ts'
import { overrideMethod } from './streams/override-method.ts'
import { isStream } from './streams/stream-iterators.ts'

/** Marks a stream that the hooks return instead of the method's result as their code. */
export function markHookStream(context: CallContext, outcome: unknown, result: unknown): void {
  if (outcome === result || typeof outcome !== 'object' || outcome === null) return
  if (context.stage === 'before' || !isStream(outcome)) return
  context.stage = 'wrapped'

  if (!types.isGeneratorObject(result)) return
  const next = result.next.bind(result)
  overrideMethod(result, 'next', (value: unknown) => runAs('generator', () => next(value)))
}
