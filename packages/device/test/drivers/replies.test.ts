import { deepEqual } from 'node:assert/strict'
import { fixedScript, withScript } from '../bed/scripted.ts'

describe("a router's reply", () => {
  const runEach = (outputs: Record<string, string>) =>
    withScript(fixedScript('r1#', outputs), { driver: 'ios' }, ({ host }) =>
      Promise.all(Object.keys(outputs).map((command) => host.run(command))),
    )

  it('keeps all its log messages if it has more than ten', async () => {
    const withLogs = (count: number) => `a\n${'%SYS-5-CONFIG_I: Configured\n'.repeat(count)}b`
    const replies = await runEach({ ten: withLogs(10), eleven: withLogs(11) })
    deepEqual(
      replies.map(({ text }) => text),
      [withLogs(0), withLogs(11)],
    )
  })

  it("is a refusal in another wording than the driver's only if it has at most three lines", async () => {
    const replies = await runEach({
      short: 'a\nb\nError: bad',
      long: 'a\nb\nc\nError: bad',
      known: 'a\nb\nc\n% Invalid input detected',
    })
    deepEqual(
      replies.map(({ ok }) => ok),
      [false, true, false],
    )
  })
})
