import { isThenable } from '../../../shared/src/thenable.ts'

/** A computation that yields values which may be promises, and gets their results back. */
export type Steps<Step, Result> = Generator<Step | PromiseLike<Step>, Result, Step>

/** Runs steps synchronously until one yields a promise. Only then does it return a promise. */
export function runSteps<Step, Result>(
  steps: Steps<Step, Result>,
  first: IteratorResult<Step | PromiseLike<Step>, Result> = steps.next(),
): Result | Promise<Result> {
  let step = first
  while (!step.done) {
    const { value } = step
    if (isThenable(value))
      return Promise.resolve(value).then((each) => runSteps(steps, steps.next(each as Step)))
    step = steps.next(value as Step)
  }
  return step.value
}
