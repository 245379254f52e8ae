import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { AccessDenied, type Hook, MethodNotFound } from '@czmq/remote'
import type { Device } from '../../src/index.ts'
import { startAgentFor } from '../bed/agent.ts'
import { type Box, startBox } from '../bed/box.ts'
import { withDaemonHook } from '../bed/daemon-hook.ts'

describe("an agent's client", () => {
  let box: Box
  beforeEach(async () => {
    box = await startBox({ prompt: 'r1#' })
  })
  afterEach(() => box.stop())

  /** Runs `work` with the device of an agent whose method `version` is `getVersion`. */
  async function withVersion(getVersion: () => unknown, work: (host: Device) => Promise<void>) {
    const hook: Hook = async ({ method }, next) => (method === 'version' ? getVersion() : next())
    const { host, stop } = await withDaemonHook(hook, () =>
      startAgentFor({ url: `telnet://127.0.0.1:${box.port}` }),
    )
    await work(host).finally(stop)
  }

  for (const [title, getOldVersion] of Object.entries({
    'has a lower version': (): number => 5,
    'has no version': () => Promise.reject(new MethodNotFound('There is no method version')),
  }))
    it(`sends nothing to an agent that ${title}, until it is updated`, () => {
      let isUpdated = false
      return withVersion(
        () => (isUpdated ? 6 : getOldVersion()),
        async (host) => {
          await rejects(host('reload'), {
            name: 'TypeError',
            message: 'The agent that drives host is too old. Update it to 0.6.0 or later',
          })
          deepEqual(box.typed, [])
          isUpdated = true
          match(await host('version'), /^Version 1/)
        },
      )
    })

  it('asks for the version once, and uses an agent whose rules deny that', () => {
    let count = 0
    const deny = () => {
      count++
      throw new AccessDenied('The caller may not call version')
    }
    return withVersion(deny, async (host) => {
      await host.open()
      match(await host('version'), /^Version 1/)
      equal(count, 1)
    })
  })

  it('reports that nothing was delivered if a call is cancelled while it asks for the version', () => {
    const controller = new AbortController()
    const cancel = () => {
      controller.abort()
      return 6
    }
    return withVersion(cancel, (host) =>
      rejects(host('reload', { signal: controller.signal }), { name: 'Cancelled', delivered: false }),
    )
  })
})
