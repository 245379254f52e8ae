import { deepEqual, rejects } from 'node:assert/strict'
import { startAgentFor } from '../bed/agent.ts'
import { startBox } from '../bed/box.ts'

describe("an agent's client", () => {
  it("gets HostKeyRefused if a router's ssh shows no key for a fingerprint", async () => {
    const gate = await startBox({
      prompt: 'gate#',
      commands: { ssh: (talk) => Object.assign(talk, { prompt: 'r1#' }) },
    })
    const jump = `telnet://127.0.0.1:${gate.port}`
    const { host, stop } = await startAgentFor({
      url: 'ssh://127.0.0.1',
      jump,
      hostKey: `SHA256:${'A'.repeat(43)}`,
    })
    try {
      await rejects(host('version'), { name: 'HostKeyRefused', changed: false, delivered: false })
      deepEqual(gate.typed.filter(Boolean), ['ssh 127.0.0.1'])
    } finally {
      await stop()
      await gate.stop()
    }
  })
})
