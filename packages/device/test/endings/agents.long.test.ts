import { deepEqual, equal } from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import type { Hook } from '@czmq/remote'
import { type AgentApi, DEVICE_INTERFACE } from '../../src/agent/messages.ts'
import { withDaemonHook } from '../bed/daemon-hook.ts'
import { failureOf } from './cell.ts'
import { describeMatrix, untilExists } from './matrix.ts'

describeMatrix('a client of agents', (scenario) => {
  scenario('that sends no state keeps its directory after a cut', ['agent'], async (cell) => {
    await cell.createDevice()
    const service = `/device/${cell.name}`
    const agent = await cell.createContext().locate<AgentApi>(DEVICE_INTERFACE, { service })
    await agent.call(cell.name, `cd ${cell.far}`)
    const running = agent.call(cell.name, 'touch began; cat').then(null, () => 'failed')
    await untilExists(`${cell.far}/began`)
    cell.link.cut()
    deepEqual([await running, (await agent.call(cell.name, 'pwd')).value], ['failed', cell.far])
  })

  scenario('looks for the next agent, however long it has waited at the last', ['agent'], async (cell) => {
    const [host, other, calls] = [await cell.createDevice(), cell.createClient(), new EventEmitter()]
    const announce: Hook = ({ method }, next) => {
      calls.emit(method)
      return next()
    }
    await withDaemonHook(announce, () => cell.replaceAgent())
    const running = failureOf(host(`touch ${cell.far}/began; cat`), 'ConnectionLost')
    await untilExists(`${cell.far}/began`)
    const [arrived, waiting] = [once(calls, 'run'), other.run('echo next')]
    await arrived
    const now = performance.now.bind(performance)
    performance.now = () => now() + 31_000
    try {
      const [{ text }] = await Promise.all([waiting, running, cell.replaceAgent()])
      equal(text, 'next')
    } finally {
      Reflect.deleteProperty(performance, 'now')
    }
  })
})
