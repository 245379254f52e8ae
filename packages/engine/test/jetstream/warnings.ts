import { until } from '../../../../test/helpers/until.ts'

export interface Warnings {
  readonly all: readonly string[]
  /** Waits for a matching warning. */
  expect(pattern: RegExp): Promise<void>
}

/** Collects the warnings of each test in the current suite, instead of printing them. */
export function collectWarnings(): Warnings {
  const { emitWarning } = process
  const all: string[] = []
  const clear = () => {
    all.length = 0
  }
  beforeEach(clear)
  afterEach(clear)
  before(() => {
    process.emitWarning = (warning) => void all.push(String(warning))
  })
  after(() => {
    process.emitWarning = emitWarning
  })
  const expect = (pattern: RegExp) =>
    until(() => all.some((text) => pattern.test(text)), { description: `a warning ${pattern}`, interval: 20 })
  return { all, expect }
}
