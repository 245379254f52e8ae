/** Declares tests that mostly wait, and runs them at the same time. */
export function itConcurrently(cases: Record<string, () => Promise<void>>): void {
  const results = new Map<string, PromiseSettledResult<void>>()
  before(async () => {
    const start = async ([name, test]: [string, () => Promise<void>]): Promise<void> => {
      const [result] = await Promise.allSettled([test()])
      results.set(name, result)
    }
    await Promise.all(Object.entries(cases).map(start))
  })
  for (const name of Object.keys(cases)) {
    it(name, () => {
      const result = results.get(name)
      if (result?.status !== 'fulfilled') throw result?.reason
    })
  }
}
