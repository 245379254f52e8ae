import { deepEqual, equal, match } from 'node:assert/strict'
import { type Box, startBox } from '../bed/box.ts'
import { czmqDevice } from '../bed/command.ts'

describe('czmq-device poll', () => {
  let box: Box
  before(async () => {
    box = await startBox({ prompt: 'r1> ' })
  })
  after(() => box.stop())

  it('prints each reply until it is interrupted', async () => {
    const args = ['poll', 'version', '--every', '10ms', '--json', '-H', `telnet://127.0.0.1:${box.port}`]
    const { out, err, code } = await czmqDevice(args, { typed: [['\n', 'Ctrl-C']] })
    const [first = ''] = out.split('\n')
    const { time, device, ok } = JSON.parse(first)
    deepEqual([device, ok, err, code], ['127.0.0.1', true, '', 130])
    match(time, /^\d{4}-\d\d-\d\dT/)
  })

  it('requires an interval', async () => {
    const { err, code } = await czmqDevice(['poll', 'version', '-H', `telnet://127.0.0.1:${box.port}`])
    match(err, /--every <time>' not specified/)
    equal(code, 2)
  })
})
