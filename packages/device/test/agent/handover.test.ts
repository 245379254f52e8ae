import { deepEqual, equal } from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { Context, Nameserver } from '@czmq/remote'
import { until } from '../../../../test/helpers/until.ts'
import { chooseAgent } from '../../src/agent/choice.ts'
import { Agent, devices } from '../../src/agent.ts'
import { Inventory } from '../../src/index.ts'
import { type CommandContext, startBox } from '../bed/box.ts'
import { testFolder } from '../bed/folder.ts'

const SERVICES = ['/agent/first', '/agent/second']
const LIMITS = { lease: 600_000, grace: 60_000, heartbeat: { timeout: 60_000 } }

describe('an agent that shuts down', () => {
  const { path, remove } = testFolder()
  after(remove)

  it('hands over an idle device at once, and a busy device only after its command', async () => {
    const events = new EventEmitter()
    const slow = async ({ say }: CommandContext): Promise<void> => {
      events.emit('started')
      await once(events, 'finish')
      say('done\r\n')
    }
    const box = await startBox({ prompt: 'sw#', commands: { slow } })
    const [busy = '', idle = ''] = Array.from({ length: 20 }, (_, index) => `sw${index}`).filter(
      (name) => chooseAgent(name, SERVICES) === SERVICES[0],
    )
    const { heartbeat } = LIMITS
    await using names = await Nameserver.start({ address: `ipc://${path}/names`, heartbeat })
    const startAgent = (service = ''): Promise<Agent> =>
      Agent.start({
        ...LIMITS,
        service,
        nameserver: names.address,
        address: `ipc://${path}/${service.split('/').at(-1)}`,
        devices: Inventory.of([busy, idle].map((name) => ({ name, url: `telnet://127.0.0.1:${box.port}` }))),
      })
    await using first = await startAgent(SERVICES[0])
    await first.registered
    await using second = await startAgent(SERVICES[1])
    await using context = new Context({ nameserver: names.address, heartbeat })
    const all = devices(context)
    try {
      await until(() => first.driving.length === 2)
      const started = once(events, 'started')
      const reply = all.get(busy)('slow')
      await started
      const closed = first.close()
      await until(() => second.driving.includes(idle))
      await all.get(idle)('version')
      deepEqual([first.driving, second.driving], [[busy], [idle]])
      events.emit('finish')
      equal((await reply).trim(), 'done')
      await closed
      await until(() => second.driving.includes(busy))
    } finally {
      await box.stop()
    }
  })
})
