import assert from 'node:assert/strict'
import { isLinux } from './linux.ts'
import { itIf, type TestBody } from './skip.ts'

/**
 * Whether tests fail, instead of being skipped, if a program that they need is missing. That applies only in
 * CI on Linux, where `.ci/install` installs the programs.
 */
export const areProgramsRequired: boolean = process.env.CI === 'true' && isLinux

/**
 * `describe` for tests that need a program. Without the program they are skipped, and `body` is not called.
 * With CI=true on Linux, they fail instead.
 */
export function describeWith(
  program: string,
  isThere: boolean,
  title: string,
  body: (this: Mocha.Suite) => void,
): void {
  if (isThere) {
    describe(title, body)
    return
  }
  const suite = describe(title, () => {
    it(
      `there is no ${program}`,
      areProgramsRequired ? () => assert.fail(`there is no ${program}`) : undefined,
    )
  })
  Object.assign(suite, { need: program })
}

/** Like `describeWith`, for one test. */
export function itWith(program: string, isThere: boolean): (title: string, body: TestBody) => Mocha.Test {
  if (isThere || !areProgramsRequired) return itIf(program, isThere)
  return (title) => it(title, () => assert.fail(`there is no ${program}`))
}
