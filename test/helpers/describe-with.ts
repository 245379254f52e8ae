import assert from 'node:assert/strict'

/**
 * `describe` for tests that need a program. Without the program they are skipped, and `body` is not called.
 * With CI=true they fail instead, because `.ci/install` has installed it.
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
  const isNeeded = process.env.CI === 'true'
  const suite = describe(title, () => {
    it(`there is no ${program}`, isNeeded ? () => assert.fail(`there is no ${program}`) : undefined)
  })
  Object.assign(suite, { need: program })
}
