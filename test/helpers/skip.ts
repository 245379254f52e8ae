// Skips tests with the name of what they need. The runner groups skipped tests by that name.

/** The function of a test. Unlike the union of mocha's two types, it gives `this` a type. */
export type TestBody = (this: Mocha.Context, done: Mocha.Done) => unknown

/** Skips the current test, or in a `before` hook its suite. */
export function skipWithout(context: Mocha.Context, need: string): never {
  const runnable = context.runnable()
  const isHook = 'type' in runnable && runnable.type === 'hook'
  Object.assign((isHook && runnable.parent) || runnable, { need })
  context.skip()
}

/** Returns `describe`, or a function that defines a skipped suite. */
export function describeIf(need: string, isMet: boolean): Mocha.PendingSuiteFunction {
  return isMet
    ? describe
    : (title, body) => Object.assign(describe.skip(title, body) as Mocha.Suite, { need })
}

/** Returns `it`, or a function that defines a skipped test. */
export function itIf(need: string, isMet: boolean): (title: string, body: TestBody) => Mocha.Test {
  return isMet ? it : (title) => Object.assign(it.skip(title), { need })
}
