import { deepEqual, equal } from 'node:assert/strict'
import { fixedScript, itConcurrently, withScript } from '../bed/scripted.ts'

describe("detect() begins with the platform's own command at the prompt of", () =>
  itConcurrently(
    { 'an APC card': ['apc>', 'about'], RouterOS: ['[ops@r1] > ', '/system resource print'] },
    ([prompt = '', command]) =>
      withScript(fixedScript(prompt), {}, async ({ host, typed }) => {
        await host.detect()
        equal(typed.find(Boolean), command)
      }),
  ))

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
